package io.ashlar.chunkstore;

import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.PageFile;
import io.ashlar.chunkstore.rocks.NoSpace;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A file without contents that holds disk space, so that other programs cannot take it before its
 * owner needs it. It holds none on a file system that cannot preallocate. One thread changes it;
 * any may ask for its size.
 */
public final class PreallocatedFile {
    private final Path path;
    private volatile long bytes;

    /** The file need not exist. */
    public PreallocatedFile(Path path) throws IOException {
        this.path = path;
        this.bytes = Files.exists(path) ? Files.size(path) : 0;
    }

    public long bytes() {
        return bytes;
    }

    /** Grows to the size if it is smaller, or as far as there is space. */
    public void growTo(long size) throws IOException {
        long pages = (size - bytes) / PageFile.PAGE_BYTES;
        if (pages <= 0) {
            return;
        }
        try (DiskFile file = DiskFile.openOrCreate(path)) {
            file.extend(file.pages(), Math.toIntExact(pages));
            bytes = Files.size(path);
        } catch (IOException e) {
            if (!NoSpace.isCauseOf(e)) {
                throw e;
            }
        }
    }

    /** Gives the file system what lies beyond the size; false if that is nothing. */
    public boolean shrinkTo(long size) throws IOException {
        if (size >= bytes) {
            return false;
        }
        if (!Files.exists(path)) { // an operator has deleted it
            bytes = 0;
            return false;
        }
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            file.truncate(size);
            file.force(true); // ext4 reuses freed blocks only after its journal has committed
        }
        bytes = size;
        return true;
    }
}

package io.ashlar.chunkstore;

import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.PageFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An empty file that reserves disk space, so that other programs cannot use it before its owner
 * needs it. It reserves nothing on a file system without preallocation. One thread modifies it; any
 * thread may read its size.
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

    /** Grows the file to this size, if there is space. */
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

    /** Shrinks the file to this size. Returns false if no space was released. */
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

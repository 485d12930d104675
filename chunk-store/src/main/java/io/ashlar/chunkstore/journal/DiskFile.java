package io.ashlar.chunkstore.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Pages in a file, through the system's cache: what was read or written lately is read from memory,
 * and there is no other cache of data to be sized. Only what is written in large pieces goes to the
 * disk at once: to find memory for it and to copy it there takes more time than all else, and it
 * would push out what is read again. Safe for use by any thread.
 */
public final class DiskFile implements PageFile {
    /** From so many bytes on, pieces pass the cache by. */
    private static final int DIRECT_BYTES_MIN = 64 * 1024;

    private final Path path;
    private final FileChannel channel;
    private final FileSpace room;
    private @Nullable ReadDescriptors readDescriptors;

    /** Passes the cache by; null where the file system cannot do that. */
    private volatile @Nullable FileChannel direct;

    private DiskFile(Path path, StandardOpenOption... options) throws IOException {
        this.path = path;
        channel = FileChannel.open(path, options);
        try {
            room = new FileSpace(path);
            direct = openDirect(path, StandardOpenOption.WRITE);
        } catch (IOException | RuntimeException | Error e) {
            channel.close();
            throw e;
        }
    }

    /** Makes a file that is not there yet. */
    public static DiskFile create(Path path) throws IOException {
        return new DiskFile(
                path,
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
    }

    /** Opens a file that may be there already. */
    public static DiskFile openOrCreate(Path path) throws IOException {
        return new DiskFile(
                path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    public static DiskFile open(Path path) throws IOException {
        return new DiskFile(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static @Nullable FileChannel openDirect(Path path, OpenOption how) throws IOException {
        if (PAGE_BYTES % Files.getFileStore(path).getBlockSize() != 0) {
            return null;
        }
        try {
            // Java has it, and would rather not see it named in sources.
            Object option =
                    Class.forName("com.sun.nio.file.ExtendedOpenOption")
                            .getField("DIRECT")
                            .get(null);
            return FileChannel.open(path, how, (OpenOption) option);
        } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
            return null;
        }
    }

    @Override
    public void write(long page, ByteBuffer data) throws IOException {
        long at = page * PAGE_BYTES;
        FileChannel passing = direct;
        if (passing != null
                && data.remaining() >= DIRECT_BYTES_MIN
                && data.isDirect()
                && data.alignmentOffset(data.position(), PAGE_BYTES) == 0) {
            at += writeDirect(passing, at, data);
        }
        while (data.hasRemaining()) {
            at += channel.write(data, at);
        }
    }

    /** Writes as much as the disk takes in whole pages; the rest goes through the cache. */
    private int writeDirect(FileChannel passing, long at, ByteBuffer data) throws IOException {
        int begun = data.position();
        try {
            while (data.remaining() >= PAGE_BYTES && (data.position() - begun) % PAGE_BYTES == 0) {
                passing.write(data, at + data.position() - begun);
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("Invalid argument")) {
                throw e;
            }
            direct = null; // its sectors are larger than pages
            passing.close();
        }
        return data.position() - begun;
    }

    @Override
    public void read(long page, ByteBuffer into) throws IOException {
        long at = page * PAGE_BYTES;
        while (into.hasRemaining()) {
            int count = channel.read(into, at);
            if (count < 0) {
                into.put(new byte[into.remaining()]);
            }
            at += count;
        }
    }

    /** Opened on first use, since only the payload file needs them. */
    synchronized ReadDescriptors readDescriptors() throws IOException {
        if (readDescriptors == null) {
            readDescriptors = ReadDescriptors.open(path, direct != null);
        }
        return readDescriptors;
    }

    /**
     * Reads a page from the disk, and not from memory; false where that cannot be done.
     *
     * @param into begins at a multiple of a page
     */
    public boolean readFromDisk(long page, ByteBuffer into) throws IOException {
        try (FileChannel passing = openDirect(path, StandardOpenOption.READ)) {
            return passing != null && passing.read(into, page * PAGE_BYTES) > 0;
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("Invalid argument")) {
                return false; // its sectors are larger than pages
            }
            throw e;
        }
    }

    @Override
    public void force() throws IOException {
        channel.force(false);
    }

    @Override
    public long pages() throws IOException {
        return channel.size() / PAGE_BYTES;
    }

    @Override
    public boolean extend(long first, int count) throws IOException {
        long at = first * PAGE_BYTES;
        long bytes = (long) count * PAGE_BYTES;
        if (!room.take(at, bytes)) {
            return false;
        }
        if (channel.size() < at + bytes) { // a file system that takes no room before
            channel.write(ByteBuffer.allocate(1), at + bytes - 1);
        }
        return true;
    }

    @Override
    public boolean release(long first, int count) throws IOException {
        return room.give(first * PAGE_BYTES, (long) count * PAGE_BYTES);
    }

    @Override
    public boolean isAllocated(long first, int count) throws IOException {
        return room.isAllocated(first * PAGE_BYTES, (long) count * PAGE_BYTES);
    }

    @Override
    public synchronized void close() throws IOException {
        if (readDescriptors != null) {
            readDescriptors.close();
            readDescriptors = null;
        }
        room.close();
        FileChannel passing = direct;
        if (passing != null) {
            passing.close();
        }
        channel.close();
    }
}

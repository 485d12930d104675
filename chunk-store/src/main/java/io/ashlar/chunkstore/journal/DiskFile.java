package io.ashlar.chunkstore.journal;

import io.ashlar.common.files.DirectIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * A page file that uses the page cache, so there is no separate data cache to size. Large writes
 * use direct I/O: allocating and copying to cache pages would dominate their cost, and would evict
 * data that is read again. So does {@link #writeDirect}. Thread-safe.
 */
public final class DiskFile implements PageFile {
    /** Writes of at least this size bypass the page cache. */
    private static final int DIRECT_BYTES_MIN = 64 * 1024;

    private final Path path;
    private final FileChannel channel;
    private final FileSpace space;

    /**
     * Excludes buffered writes from direct ones. With 64 KiB pages or large folios, neighbouring
     * blocks share a page of the page cache. The kernel cannot invalidate such a page if it is
     * dirtied during a direct write, and would later write its stale blocks back.
     */
    private final ReadWriteLock modes = new ReentrantReadWriteLock();

    private @Nullable ReadDescriptors readDescriptors;
    private @Nullable DirectWriter directWriter;

    /** The O_DIRECT channel, or null if the file system does not support it. */
    private volatile @Nullable FileChannel direct;

    private DiskFile(Path path, StandardOpenOption... options) throws IOException {
        this.path = path;
        channel = FileChannel.open(path, options);
        try {
            space = new FileSpace(path);
            direct = DirectIo.open(path, StandardOpenOption.WRITE);
        } catch (IOException | RuntimeException | Error e) {
            channel.close();
            throw e;
        }
    }

    /** Creates a new file. */
    public static DiskFile create(Path path) throws IOException {
        return new DiskFile(
                path,
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
    }

    /** Opens a file, creating it if necessary. */
    public static DiskFile openOrCreate(Path path) throws IOException {
        return new DiskFile(
                path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    public static DiskFile open(Path path) throws IOException {
        return new DiskFile(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public void write(long page, ByteBuffer data) throws IOException {
        write(page, data, data.remaining() >= DIRECT_BYTES_MIN);
    }

    private void write(long page, ByteBuffer data, boolean prefersDirect) throws IOException {
        long at = page * PAGE_BYTES;
        FileChannel directChannel = direct;
        if (directChannel != null
                && prefersDirect
                && data.isDirect()
                && data.alignmentOffset(data.position(), PAGE_BYTES) == 0) {
            modes.readLock().lock();
            try {
                at += writePastCache(directChannel, at, data);
            } finally {
                modes.readLock().unlock();
            }
        }
        if (data.hasRemaining()) {
            modes.writeLock().lock();
            try {
                while (data.hasRemaining()) {
                    at += channel.write(data, at);
                }
            } finally {
                modes.writeLock().unlock();
            }
        }
    }

    @Override
    public void writeAlone(long page, ByteBuffer data) throws IOException {
        write(page, data, true);
    }

    /**
     * Writes as many whole pages as possible with direct I/O. The caller writes the rest through
     * the page cache.
     */
    private int writePastCache(FileChannel directChannel, long at, ByteBuffer data)
            throws IOException {
        int begun = data.position();
        try {
            while (data.remaining() >= PAGE_BYTES && (data.position() - begun) % PAGE_BYTES == 0) {
                directChannel.write(data, at + data.position() - begun);
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("Invalid argument")) {
                throw e;
            }
            direct = null; // the disk's sectors are larger than a page
            directChannel.close();
        }
        return data.position() - begun;
    }

    /**
     * Enables {@link #writeDirect}. Blocks until no write of an earlier process is in flight, so
     * call it before the first read.
     */
    public synchronized void openForCommits() throws IOException {
        directWriter = new DirectWriter(path, direct != null);
    }

    @Override
    public void writeDirect(List<PageWrite> writes) throws IOException {
        List<PageWrite> incomplete;
        modes.readLock().lock();
        try {
            incomplete = directWriter == null ? writes : directWriter.write(writes);
        } finally {
            modes.readLock().unlock();
        }
        write(incomplete);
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
     * Reads a page with direct I/O. Returns false if that is not supported.
     *
     * @param into page-aligned
     */
    public boolean readFromDisk(long page, ByteBuffer into) throws IOException {
        try (FileChannel directChannel = DirectIo.open(path, StandardOpenOption.READ)) {
            return directChannel != null && directChannel.read(into, page * PAGE_BYTES) > 0;
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("Invalid argument")) {
                return false; // the disk's sectors are larger than a page
            }
            throw e;
        }
    }

    @Override
    public void fsync() throws IOException {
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
        if (!space.allocate(at, bytes)) {
            return false;
        }
        if (channel.size() < at + bytes) { // the file system does not preallocate
            channel.write(ByteBuffer.allocate(1), at + bytes - 1);
        }
        return true;
    }

    @Override
    public boolean release(long first, int count) throws IOException {
        return space.punchHole(first * PAGE_BYTES, (long) count * PAGE_BYTES);
    }

    @Override
    public boolean isAllocated(long first, int count) throws IOException {
        return space.isAllocated(first * PAGE_BYTES, (long) count * PAGE_BYTES);
    }

    @Override
    public synchronized void close() throws IOException {
        if (readDescriptors != null) {
            readDescriptors.close();
            readDescriptors = null;
        }
        if (directWriter != null) {
            directWriter.close();
            directWriter = null;
        }
        space.close();
        FileChannel directChannel = direct;
        if (directChannel != null) {
            directChannel.close();
        }
        channel.close();
    }
}

package io.ashlar.chunkstore.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A file on which every fsync fails once one has failed.
 *
 * <p>Linux reports a write-back error once per open file and marks the lost pages clean. If a
 * checkpoint's fsync consumed the error, the write thread's would succeed and acknowledge lost
 * data. So fsyncs run one at a time, and the first error is kept.
 */
final class FailStopFile implements PageFile {
    private final PageFile file;
    private final ReentrantLock syncing = new ReentrantLock();

    /** Guarded by {@link #syncing}. */
    private @Nullable IOException failure;

    FailStopFile(PageFile file) {
        this.file = file;
    }

    @Override
    public void fsync() throws IOException {
        syncing.lock();
        try {
            if (failure != null) {
                throw new IOException("an earlier fsync failed: " + failure.getMessage(), failure);
            }
            try {
                file.fsync();
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        } finally {
            syncing.unlock();
        }
    }

    @Override
    public void writeAlone(long page, ByteBuffer data) throws IOException {
        file.writeAlone(page, data);
    }

    @Override
    public void write(long page, ByteBuffer data) throws IOException {
        file.write(page, data);
    }

    @Override
    public void writeDirect(List<PageWrite> writes) throws IOException {
        file.writeDirect(writes);
    }

    @Override
    public void read(long page, ByteBuffer into) throws IOException {
        file.read(page, into);
    }

    @Override
    public long pages() throws IOException {
        return file.pages();
    }

    @Override
    public boolean extend(long first, int count) throws IOException {
        return file.extend(first, count);
    }

    @Override
    public boolean release(long first, int count) throws IOException {
        return file.release(first, count);
    }

    @Override
    public boolean isAllocated(long first, int count) throws IOException {
        return file.isAllocated(first, count);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

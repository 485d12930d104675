package io.ashlar.chunkstore.rocks.space;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.PreallocatedFile;
import java.io.IOException;

/**
 * The part of a device's reserve that is held in a {@link PreallocatedFile}. It is truncated when
 * RocksDB needs space to open or to flush on a full file system, and grows back when space is free.
 * One thread modifies it; any thread may read its size.
 */
public final class ReserveFile {
    public static final String FILE = "reserve";

    private static final int RESERVE_PART = 4;

    /** Enough for the memtables of a full journal. */
    private static final long BYTES_MAX = 128L << 20;

    /** Released for each attempt to open RocksDB, which writes a MANIFEST and an OPTIONS file. */
    private static final long OPEN_BYTES = 1L << 20;

    /** Flushes leave this much, or half of a smaller file, for later starts. */
    private static final long KEPT_FOR_OPEN_BYTES = 16L << 20;

    private final PreallocatedFile file;
    private final long target;
    private final long keptForOpen;

    /** How much of that the file had at startup. */
    private final long foundForOpen;

    public ReserveFile(DeviceConfig config) throws IOException {
        this.file = new PreallocatedFile(IndexLink.directory(config.directory()).resolve(FILE));
        this.target = Math.min(config.reserveBytes() / RESERVE_PART, BYTES_MAX);
        this.keptForOpen = Math.min(KEPT_FOR_OPEN_BYTES, target / 2);
        this.foundForOpen = Math.min(keptForOpen, file.bytes());
    }

    public long bytes() {
        return file.bytes();
    }

    /**
     * Grows the file towards its full size while space is plentiful. The part for opening that this
     * start used is reclaimed from any free space, so that restarts do not exhaust it.
     */
    public void refill(SpaceGauge gauge) throws IOException {
        long takenBack = Math.min(foundForOpen, bytes() + gauge.indexFileSystemFreeBytes());
        file.growTo(Math.max(takenBack, Math.min(target, bytes() + gauge.reserveGrowableBytes())));
    }

    /** Releases enough to open RocksDB once; false if nothing is left. */
    public boolean releaseForOpen() throws IOException {
        return file.shrinkTo(Math.max(0, bytes() - OPEN_BYTES));
    }

    /** Releases up to {@code wantedBytes} for a flush; false if nothing can be spared. */
    boolean releaseForFlush(long wantedBytes) throws IOException {
        return file.shrinkTo(Math.max(keptForOpen, bytes() - wantedBytes));
    }
}

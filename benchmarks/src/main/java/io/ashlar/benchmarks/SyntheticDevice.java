package io.ashlar.benchmarks;

import io.ashlar.chunkstore.DeviceConfig;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.rocks.DeviceDirectory;
import io.ashlar.chunkstore.rocks.db.Batch;
import io.ashlar.chunkstore.rocks.db.Keys;
import io.ashlar.chunkstore.rocks.db.RocksStore;
import io.ashlar.chunkstore.rocks.index.BlockIndex;
import io.ashlar.chunkstore.rocks.index.Unit;
import io.ashlar.chunkstore.service.RocksChunkDevice;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.RocksDBException;

/**
 * Creates a large device for benchmarks without writing its data: a real index over a sparse
 * payload file. Consecutive blocks are in distant pages, which is the worst case for index,
 * allocator and page map. It is in the chunk store's package because it writes the index's internal
 * format.
 */
@NullMarked
public final class SyntheticDevice {
    private static final int UNITS_PER_CHUNK = 64;
    private static final int CHUNK_BLOCKS = UNITS_PER_CHUNK * Unit.BLOCKS;
    private static final int FULL_PERCENT = 90;
    private static final long REGION_PAGES = 4096;

    /** Multiples of this fraction spread most evenly over an interval. */
    private static final double GOLDEN_RATIO = 0.6180339887;

    private final RocksStore store;
    private final long firstPage;
    private final long pages;

    /** Coprime to {@link #pages}, so that no page is used twice. */
    private final long stride;

    private long position;

    private SyntheticDevice(RocksStore store, long firstPage, long pages) {
        this.store = store;
        this.firstPage = firstPage;
        this.pages = pages;
        long step = (long) (pages * GOLDEN_RATIO);
        while (!BigInteger.valueOf(step).gcd(BigInteger.valueOf(pages)).equals(BigInteger.ONE)) {
            step++;
        }
        this.stride = step;
    }

    /**
     * Formats a device whose groups hold this many bytes in total, in a file that is 90 % full. It
     * has no page map yet, and its blocks read as corrupt.
     *
     * @return the size of its index in bytes
     */
    public static long create(DeviceConfig config, List<PgId> groups, long bytes)
            throws IOException, RocksDBException {
        RocksChunkDevice.format(config, RandomSource.system());
        long blocks = bytes / PayloadStore.BLOCK_BYTES;
        long pages = Math.ceilDiv(blocks * 100 / FULL_PERCENT, REGION_PAGES) * REGION_PAGES;
        long firstPage;
        Path payloads = config.directory().resolve(DeviceDirectory.BLOCKS);
        try (RandomAccessFile file = new RandomAccessFile(payloads.toFile(), "rw")) {
            firstPage = file.length() / PayloadStore.BLOCK_BYTES;
            file.setLength((firstPage + pages) * PayloadStore.BLOCK_BYTES);
        }
        Path database = config.directory().resolve(DeviceDirectory.DATABASE);
        try (RocksStore store = new RocksStore(config, database, false, Optional.empty())) {
            SyntheticDevice device = new SyntheticDevice(store, firstPage, pages);
            for (PgId group : groups) {
                device.addGroup(group, blocks / CHUNK_BLOCKS / groups.size());
            }
            return store.fileBytes();
        }
    }

    private void addGroup(PgId group, long chunks) throws RocksDBException {
        Batch batch = new Batch();
        for (long index = 0; index < chunks; index++) {
            ChunkId chunk = new ChunkId(new VolumeId(1), 1, index);
            for (int unit = 0; unit < UNITS_PER_CHUNK; unit++) {
                byte[] key = Keys.block(group, chunk, unit * Unit.BLOCKS);
                batch.put(store.placesFamily(), key, BlockIndex.value(key, nextUnit()));
            }
            store.write(batch);
            batch.clear();
        }
        store.flush();
    }

    private Unit nextUnit() {
        Unit.Draft unit = new Unit.Draft(Unit.EMPTY);
        for (int block = 0; block < Unit.BLOCKS; block++) {
            position = (position + stride) % pages;
            int anyChecksum = Long.hashCode(position);
            unit.set(block, (int) (firstPage + position), anyChecksum);
        }
        return unit.done();
    }
}

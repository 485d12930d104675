package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDigest;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.Crc32c;
import io.ashlar.common.Payload;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Reads the contents of chunks. For reader threads, each with a scratch of its own. */
final class ChunkReader {
    /** Blocks of the largest chunk. */
    static final int BLOCKS_MAX = Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES;

    /** Blocks that are read at a time. */
    private static final int SLOTS = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;

    /** Keeps the digest of a bad block apart from any good one's. */
    private static final long BAD_BLOCK = 0xBADB_10C0_BADB_10C1L;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final ReadOptions readOptions;
    private final PayloadStore payloads;
    private final BlockIndex index;
    private final PackedBlocks packed;

    private final IndexGate gate;

    ChunkReader(
            RocksDB db,
            ColumnFamilyHandle family,
            ReadOptions readOptions,
            PayloadStore payloads,
            BlockIndex index,
            PackedBlocks packed,
            IndexGate gate) {
        this.db = db;
        this.family = family;
        this.readOptions = readOptions;
        this.payloads = payloads;
        this.index = index;
        this.packed = packed;
        this.gate = gate;
    }

    /** A reader's own memory. */
    static final class Scratch {
        final PackedBlocks.Scratch packed = new PackedBlocks.Scratch();
        final ByteBuffer pages = ByteBuffer.allocateDirect(Sizes.PAYLOAD_BYTES_MAX);
    }

    /** Verified contents of one layer as of one instant. Never throws for what lies on the disk. */
    ReadResult read(Scratch scratch, PgId pg, BlockRange range) {
        Reading reading = new Reading(scratch, pg, range, true);
        reading.run();
        return reading.firstBad < 0
                ? new ReadResult.Ok(new Blocks(Payload.of(reading.data), reading.checksums))
                : new ReadResult.Corrupt(range.chunk(), reading.firstBad, reading.reason);
    }

    /** Checksums and damage as of one instant. Never throws for what lies on the disk. */
    Inspection inspect(Scratch scratch, PgId pg, BlockRange range) {
        Reading reading = new Reading(scratch, pg, range, false);
        reading.run();
        return new Inspection(reading.checksums, reading.bad);
    }

    /**
     * See {@link io.ashlar.chunkstore.ChunkDigest}. Of what the device really holds: a block that
     * is damaged or cannot be read makes the digest another than a good copy's.
     */
    long digest(Scratch scratch, PgId pg, ChunkId chunk) throws RocksDBException {
        int end = endOf(pg, chunk);
        if (end == 0) {
            return ChunkDigest.OF_ZEROS;
        }
        Reading reading = new Reading(scratch, pg, new BlockRange(chunk, 0, end), false);
        reading.run();
        return reading.digest();
    }

    /** A block after all that the chunk has. */
    private int endOf(PgId pg, ChunkId chunk) throws RocksDBException {
        int end = 0;
        byte[] first = Keys.block(pg, chunk, 0);
        try (RocksIterator iterator = db.newIterator(family, readOptions)) {
            iterator.seekForPrev(Keys.afterChunk(pg, chunk));
            iterator.status();
            if (iterator.isValid()) {
                byte[] key = iterator.key();
                if (Arrays.equals(key, 0, Keys.CHUNK_BYTES, first, 0, Keys.CHUNK_BYTES)) {
                    end = Math.min(Keys.blockOf(key) + Unit.BLOCKS, BLOCKS_MAX);
                }
            }
        }
        Optional<byte[]> unnamed = packed.firstUnnamed(first);
        boolean hasUnnamed =
                unnamed.isPresent()
                        && Arrays.equals(
                                unnamed.get(), 0, Keys.CHUNK_BYTES, first, 0, Keys.CHUNK_BYTES);
        return hasUnnamed ? BLOCKS_MAX : end;
    }

    /** One read on its way: gathers blocks and the first problem. */
    private final class Reading implements PackedBlocks.Found {
        private final Scratch scratch;
        private final PgId pg;
        private final BlockRange range;
        private final boolean isKept;

        /** All blocks, or one after the other if they are only looked at. */
        private final byte[] data;

        private final int[] checksums;
        private final BitSet present = new BitSet();
        private final BitSet bad = new BitSet();
        private int firstBad = -1;
        private String reason = "";

        Reading(Scratch scratch, PgId pg, BlockRange range, boolean isKept) {
            this.scratch = scratch;
            this.pg = pg;
            this.range = range;
            this.isKept = isKept;
            this.data = new byte[(isKept ? range.count() : 1) * Sizes.BLOCK_BYTES];
            this.checksums = new int[range.count()];
            if (range.chunk().isOfFirstLayer()) {
                Arrays.fill(checksums, Crc32c.OF_ZERO_BLOCK);
            } // else they are Blocks.ABSENT
        }

        void run() {
            int entered = payloads.enter();
            try {
                List<Unit> units = index.find(pg, range);
                if (units.stream().anyMatch(Unit::hasPacked)) {
                    runWithPacked();
                } else {
                    read(units, null);
                }
            } catch (RocksDBException | io.ashlar.common.WireFormatException e) {
                for (int i = 0; i < range.count(); i++) {
                    bad(i, "the index cannot be read: " + e.getMessage());
                }
            } finally {
                payloads.leave(entered);
            }
        }

        private void runWithPacked() throws RocksDBException {
            List<Unit> units;
            PackedBlocks.View view;
            gate.lock(); // what is shown and what RocksDB has are the same now
            try {
                units = index.find(pg, range);
                view = packed.new View();
            } finally {
                gate.unlock();
            }
            try (view) {
                read(units, view);
            }
        }

        private void read(List<Unit> units, PackedBlocks.@Nullable View view) {
            List<Integer> packedBlocks = new ArrayList<>();
            int i = 0;
            while (i < range.count()) {
                int place = place(units, i);
                if (Unit.isPage(place)) {
                    int count = 1;
                    while (i + count < range.count()
                            && count < SLOTS
                            && place(units, i + count) == place + count
                            && Unit.isPage(place + count)) {
                        count++;
                    }
                    readPages(units, i, place, count);
                    i += count;
                    continue;
                }
                switch (place) {
                    case Unit.ZEROS -> accept(i, Crc32c.OF_ZERO_BLOCK);
                    case Unit.LOST ->
                            bad(i, "lost: no replica had it intact when it was copied here");
                    case Unit.PACKED -> packedBlocks.add(range.first() + i);
                    default -> {
                        // absent: as it was made
                    }
                }
                i++;
            }
            for (int from = 0; view != null && from < packedBlocks.size(); from += SLOTS) {
                int to = Math.min(from + SLOTS, packedBlocks.size());
                int[] blocks =
                        packedBlocks.subList(from, to).stream()
                                .mapToInt(Integer::intValue)
                                .toArray();
                view.read(scratch.packed, pg, range.chunk(), blocks, this);
            }
            for (int block : packedBlocks) {
                int at = block - range.first();
                if (!present.get(at) && !bad.get(at)) {
                    bad(at, "its record is missing");
                }
            }
        }

        private Unit unit(List<Unit> units, int i) {
            int first = range.first() / Unit.BLOCKS;
            return units.get((range.first() + i) / Unit.BLOCKS - first);
        }

        private int place(List<Unit> units, int i) {
            return unit(units, i).place((range.first() + i) % Unit.BLOCKS);
        }

        private int dataAt(int i) {
            return isKept ? i * Sizes.BLOCK_BYTES : 0;
        }

        private void accept(int i, int checksum) {
            checksums[i] = checksum;
            present.set(i);
        }

        private void readPages(List<Unit> units, int from, int page, int count) {
            ByteBuffer pages = scratch.pages.clear().limit(count * Sizes.BLOCK_BYTES);
            try {
                payloads.read(page, pages);
            } catch (IOException e) {
                if (count > 1) { // which one is it?
                    for (int i = 0; i < count; i++) {
                        readPages(units, from + i, page + i, 1);
                    }
                    return;
                }
                bad(from, "the disk does not give it: " + e.getMessage());
                return;
            }
            pages.flip();
            for (int i = from; i < from + count; i++) {
                int checksum = unit(units, i).checksum((range.first() + i) % Unit.BLOCKS);
                accept(i, checksum);
                pages.get(data, dataAt(i), Sizes.BLOCK_BYTES);
                if (Crc32c.of(data, dataAt(i), Sizes.BLOCK_BYTES) != checksum) {
                    bad(i, "data does not match its checksum");
                }
            }
        }

        @Override
        public void block(int block, BlockRecord found, int valueBytes) {
            int i = block - range.first();
            found.copyData(valueBytes, data, dataAt(i));
            accept(i, found.blockChecksum());
            String problem = found.problem(valueBytes, data, dataAt(i));
            if (!problem.isEmpty()) {
                bad(i, problem);
            }
        }

        @Override
        public void damaged(int block, String problem) {
            bad(block - range.first(), problem);
        }

        private void bad(int i, String problem) {
            bad.set(i);
            if (firstBad < 0 || range.first() + i < firstBad) {
                firstBad = range.first() + i;
                reason = problem;
            }
        }

        /** What these blocks add to the digest of their chunk. */
        long digest() {
            long digest = ChunkDigest.OF_ZEROS;
            for (int i = 0; i < range.count(); i++) {
                if (bad.get(i)) {
                    digest += ChunkDigest.ofBlock(range.first() + i, ~checksums[i]) ^ BAD_BLOCK;
                } else if (present.get(i)) {
                    digest += ChunkDigest.ofBlock(range.first() + i, checksums[i]);
                }
            }
            return digest;
        }
    }

    /** Chunks that have any block, in order. */
    List<ChunkId> chunks(PgId pg, Optional<ChunkId> after, int max) throws RocksDBException {
        List<ChunkId> chunks = new ArrayList<>();
        byte[] group = Keys.group(pg);
        byte[] from = after.map(chunk -> Keys.afterChunk(pg, chunk)).orElse(group);
        try (RocksIterator units = db.newIterator(family, readOptions)) {
            while (chunks.size() < max) {
                Optional<byte[]> key = firstFrom(units, from);
                if (key.isEmpty() || !Keys.isOfGroup(key.get(), group)) {
                    break;
                }
                ChunkId chunk = Keys.chunkOf(key.get());
                chunks.add(chunk);
                from = Keys.afterChunk(pg, chunk);
            }
        }
        return chunks;
    }

    /** Whether the chunk has any block. The bound keeps the seek off other chunks' tombstones. */
    boolean hasAnyBlock(PgId pg, ChunkId chunk) throws RocksDBException {
        byte[] end = Keys.afterChunk(pg, chunk);
        try (Slice bound = new Slice(end);
                ReadOptions bounded = new ReadOptions(readOptions).setIterateUpperBound(bound);
                RocksIterator units = db.newIterator(family, bounded)) {
            return firstFrom(units, Keys.block(pg, chunk, 0))
                    .filter(key -> Arrays.compareUnsigned(key, end) < 0)
                    .isPresent();
        }
    }

    /** The groups that have chunks. */
    Set<PgId> groups() throws RocksDBException {
        Set<PgId> groups = new HashSet<>();
        try (RocksIterator units = db.newIterator(family, readOptions)) {
            Optional<byte[]> key = firstFrom(units, new byte[Keys.BLOCK_BYTES]);
            while (key.isPresent()) {
                PgId pg = Keys.groupOf(key.get());
                groups.add(pg);
                key = firstFrom(units, Keys.afterGroup(pg));
            }
        }
        return groups;
    }

    private Optional<byte[]> firstFrom(RocksIterator units, byte[] from) throws RocksDBException {
        Optional<byte[]> unnamed = packed.firstUnnamed(from);
        units.seek(from);
        units.status();
        if (!units.isValid()) {
            return unnamed;
        }
        byte[] key = units.key();
        return unnamed.isPresent() && Arrays.compareUnsigned(unnamed.get(), key) < 0
                ? unnamed
                : Optional.of(key);
    }
}

package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.BlockHashes;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDigest;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.journal.PageReader;
import io.ashlar.chunkstore.rocks.db.BlockRecord;
import io.ashlar.chunkstore.rocks.index.PackedBlocks;
import io.ashlar.chunkstore.rocks.index.Unit;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An in-progress read of a range, which collects and verifies its blocks. Not thread-safe. */
final class BlockRead implements PackedBlocks.Found {
    /** The most compressed blocks read at a time. */
    private static final int PACKED_MAX = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;

    /** Distinguishes a corrupt block's digest from any intact block's. */
    private static final long BAD_BLOCK = 0xBADB_10C0_BADB_10C1L;

    /** What the caller needs of the blocks. */
    enum Purpose {
        CONTENTS,
        CHECKSUMS,
        HASHES
    }

    private final ChunkReader.Scratch scratch;
    private final PgId pg;
    private final BlockRange range;
    private final boolean isKept;
    private final boolean isHashed;
    private final Consumer<BlockRead> done;

    /** All blocks, or a buffer for one if they are only verified. */
    private byte @Nullable [] data;

    private final int[] checksums;
    private final BitSet present = new BitSet();
    private final BitSet bad = new BitSet();
    private int firstBad = -1;
    private String reason = "";

    private List<Unit> units = List.of();

    /** The extents in flight, plus one until {@link #release}. */
    private int holds = 1;

    BlockRead(
            ChunkReader.Scratch scratch,
            PgId pg,
            BlockRange range,
            Purpose purpose,
            Consumer<BlockRead> done) {
        this.scratch = scratch;
        this.pg = pg;
        this.range = range;
        this.isKept = purpose == Purpose.CONTENTS;
        this.isHashed = purpose == Purpose.HASHES;
        this.done = done;

        this.checksums = new int[range.count()];
        if (range.chunk().isOfFirstLayer()) {
            Arrays.fill(checksums, Crc32c.OF_ZERO_BLOCK);
        } // otherwise they stay Blocks.ABSENT
    }

    /** Queues the reads of all blocks that are in pages. A scrub always reads from the disk. */
    void readPages(List<Unit> found, CacheAdmission cache) {
        units = found;
        boolean isFirst = true;
        boolean bypassesCache = true;
        int i = 0;
        while (i < range.count()) {
            int place = place(i);
            int count = 1;
            if (Unit.isPage(place)) {
                while (i + count < range.count()
                        && count < PageReader.PAGES_MAX
                        && place(i + count) == place + count
                        && Unit.isPage(place + count)) {
                    count++;
                }
                if (isFirst && isKept) {
                    bypassesCache = bypassesCache(cache, i, count);
                }
                isFirst = false;
                queue(i, count, bypassesCache);
            } else if (place == Unit.ZEROS) {
                accept(i, Crc32c.OF_ZERO_BLOCK);
            } else if (place == Unit.LOST) {
                bad(i, "lost: no replica had it intact when it was copied here");
            }
            i += count;
        }
    }

    /** The first extent identifies the whole read. */
    private boolean bypassesCache(CacheAdmission cache, int from, int count) {
        int page = place(from);
        return cache.bypassesCache(
                page ^ checksum(from), range.count(), () -> scratch.pages.mayBeCached(page, count));
    }

    private void queue(int from, int count, boolean bypassesCache) {
        holds++;
        scratch.pages.add(new Pages(from, count, bypassesCache));
    }

    /** Reads the blocks that are stored in RocksDB. Must follow {@link #readPages}. */
    void readPacked(PackedBlocks.View view) {
        List<Integer> packed = new ArrayList<>();
        for (int i = 0; i < range.count(); i++) {
            if (place(i) == Unit.PACKED) {
                packed.add(range.first() + i);
            }
        }
        for (int from = 0; from < packed.size(); from += PACKED_MAX) {
            int to = Math.min(from + PACKED_MAX, packed.size());
            int[] blocks = packed.subList(from, to).stream().mapToInt(Integer::intValue).toArray();
            view.read(scratch.packed, pg, range.chunk(), blocks, this);
        }
        for (int block : packed) {
            int at = block - range.first();
            if (!present.get(at) && !bad.get(at)) {
                bad(at, "its record is missing");
            }
        }
    }

    /** Marks all blocks as bad. */
    void fail(String problem) {
        for (int i = 0; i < range.count(); i++) {
            bad(i, problem);
        }
    }

    /** Called once all extents are queued. The callback runs when the last has been read. */
    void release() {
        if (--holds == 0) {
            done.accept(this);
        }
    }

    private final class Pages extends PageReader.Extent {
        private final int from;
        private final int count;

        Pages(int from, int count, boolean bypassesCache) {
            super(place(from), count, bypassesCache);
            this.from = from;
            this.count = count;
        }

        @Override
        protected void onRead(ByteBuffer buffer, int offset) {
            for (int i = from; i < from + count; i++) {
                int checksum = checksum(i);
                accept(i, checksum);
                int at = offset + (i - from) * Sizes.BLOCK_BYTES;
                buffer.get(at, data(), dataAt(i), Sizes.BLOCK_BYTES);
                if (Crc32c.of(data(), dataAt(i), Sizes.BLOCK_BYTES) != checksum) {
                    bad(i, "data does not match its checksum");
                }
                hashIfWanted(i);
            }
            release();
        }

        @Override
        protected void onError(IOException e) {
            if (count == 1) {
                bad(from, "read error: " + e.getMessage());
            } else {
                for (int i = from; i < from + count; i++) {
                    queue(i, 1, false); // to find the bad ones
                }
            }
            release();
        }
    }

    private Unit unit(int i) {
        return units.get((range.first() + i) / Unit.BLOCKS - range.first() / Unit.BLOCKS);
    }

    private int place(int i) {
        return unit(i).place((range.first() + i) % Unit.BLOCKS);
    }

    private int checksum(int i) {
        return unit(i).checksum((range.first() + i) % Unit.BLOCKS);
    }

    /**
     * Allocated on first use, so that the zeroed array is still in the CPU's cache when it is
     * filled.
     */
    private byte[] data() {
        if (data == null) {
            data = new byte[(isKept ? range.count() : 1) * Sizes.BLOCK_BYTES];
        }
        return data;
    }

    private int dataAt(int i) {
        return isKept ? i * Sizes.BLOCK_BYTES : 0;
    }

    private void accept(int i, int checksum) {
        checksums[i] = checksum;
        present.set(i);
    }

    @Override
    public void block(int block, BlockRecord found, int valueBytes) {
        int i = block - range.first();
        found.copyData(valueBytes, data(), dataAt(i));
        accept(i, found.blockChecksum());
        String problem = found.problem(valueBytes, data(), dataAt(i));
        if (!problem.isEmpty()) {
            bad(i, problem);
        }
        hashIfWanted(i);
    }

    private void hashIfWanted(int i) {
        if (isHashed) {
            checksums[i] = BlockHashes.shortOf(data(), dataAt(i));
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

    /** Returns the units that the range touches, as they were read. */
    List<Unit> units() {
        return units;
    }

    ReadResult result() {
        return firstBad < 0
                ? new ReadResult.Ok(new Blocks(Payload.of(data()), checksums))
                : new ReadResult.Corrupt(range.chunk(), firstBad, reason);
    }

    Inspection inspection() {
        return new Inspection(checksums, bad);
    }

    /** Returns these blocks' contribution to their chunk's digest. */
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

package io.ashlar.chunkstore.rocks.db;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import java.nio.ByteBuffer;

/**
 * The keys of all column families. Numbers are big-endian and non-negative, so that RocksDB's byte
 * order is the order of {@link PgId}, {@link ChunkId} and block, or of sequence and epoch.
 *
 * <pre>
 * group   pool 4, index 4
 * chunk   group, volume 8, chunk index 8, layer 8
 * block   chunk, block 4
 * entry   group, sequence 8, epoch 8     sequences rise across epochs, so this is the log's order
 * state   group, field 1
 * cover   group, field 1, volume 8, chunk index 8, layer 8
 * </pre>
 */
public final class Keys {
    public static final int GROUP_BYTES = 8;
    public static final int CHUNK_BYTES = GROUP_BYTES + 24;
    public static final int BLOCK_BYTES = CHUNK_BYTES + 4;
    public static final int ENTRY_BYTES = GROUP_BYTES + 16;
    public static final int STATE_BYTES = GROUP_BYTES + 1;
    private static final int COVER_BYTES = STATE_BYTES + 24;

    /**
     * The field of {@link io.ashlar.chunkstore.rocks.index.LayerBitmaps}; {@link
     * io.ashlar.chunkstore.rocks.index.GroupRecords} and {@link
     * io.ashlar.chunkstore.rocks.index.ChangeRecords} have the others.
     */
    private static final byte COVER_FIELD = 3;

    private Keys() {}

    public static ByteBuffer putGroup(ByteBuffer out, PgId pg) {
        return out.putInt(pg.pool()).putInt(pg.index());
    }

    public static ByteBuffer putChunk(ByteBuffer out, PgId pg, ChunkId chunk) {
        return putGroup(out, pg)
                .putLong(chunk.volume().value())
                .putLong(chunk.index())
                .putLong(chunk.layer());
    }

    public static ByteBuffer putBlock(ByteBuffer out, PgId pg, ChunkId chunk, int block) {
        return putChunk(out, pg, chunk).putInt(block);
    }

    public static byte[] group(PgId pg) {
        return putGroup(ByteBuffer.allocate(GROUP_BYTES), pg).array();
    }

    /** Returns the lowest key above all of the group's keys. */
    public static byte[] afterGroup(PgId pg) {
        return ByteBuffer.allocate(GROUP_BYTES)
                .putInt(pg.pool())
                .putInt(pg.index() + 1) // MAX_VALUE becomes 0x80000000: still greater as bytes
                .array();
    }

    public static byte[] block(PgId pg, ChunkId chunk, int block) {
        return putBlock(ByteBuffer.allocate(BLOCK_BYTES), pg, chunk, block).array();
    }

    /** Returns a key above all of the chunk's keys, and below the next chunk's. */
    public static byte[] afterChunk(PgId pg, ChunkId chunk) {
        return block(pg, chunk, -1);
    }

    public static byte[] entry(PgId pg, long sequence, long epoch) {
        return putGroup(ByteBuffer.allocate(ENTRY_BYTES), pg)
                .putLong(sequence)
                .putLong(epoch)
                .array();
    }

    /** Returns a key above all entries with this sequence number, and below the next one's. */
    public static byte[] afterEntries(PgId pg, long sequence) {
        return entry(pg, sequence, -1);
    }

    public static byte[] state(PgId pg, byte field) {
        return putGroup(ByteBuffer.allocate(STATE_BYTES), pg).put(field).array();
    }

    public static byte[] cover(PgId pg, ChunkId chunk) {
        return putGroup(ByteBuffer.allocate(COVER_BYTES), pg)
                .put(COVER_FIELD)
                .putLong(chunk.volume().value())
                .putLong(chunk.index())
                .putLong(chunk.layer())
                .array();
    }

    public static long layerOfCover(byte[] key) {
        return ByteBuffer.wrap(key).getLong(COVER_BYTES - Long.BYTES);
    }

    public static boolean isOfGroup(byte[] key, byte[] group) {
        return key.length >= GROUP_BYTES
                && java.util.Arrays.equals(key, 0, GROUP_BYTES, group, 0, GROUP_BYTES);
    }

    /** Returns the group of any key, which must be long enough. */
    public static PgId groupOf(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key);
        return new PgId(in.getInt(), in.getInt());
    }

    public static int blockOf(byte[] key) {
        return ByteBuffer.wrap(key).getInt(CHUNK_BYTES);
    }

    /** The chunk of a chunk or block key. */
    public static ChunkId chunkOf(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key, GROUP_BYTES, CHUNK_BYTES - GROUP_BYTES);
        VolumeId volume = new VolumeId(in.getLong());
        long index = in.getLong();
        return new ChunkId(volume, in.getLong(), index);
    }
}

package io.ashlar.replication;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * A group's reply to {@link PgRequest.ListChanges} or {@link PgRequest.ListOwn}.
 *
 * @param chunks in ascending order; chunks without changes are left out
 * @param next index of the group's first chunk that this page does not cover
 */
public record ChunkPage(List<ChunkChanges> chunks, long next) {
    /** Allocated chunks that a group examines for one page, so that it fits in a message. */
    public static final int CHUNKS_MAX = 256;

    private static final int MAP_BYTES_MAX = Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES / Byte.SIZE;

    /**
     * The count to request for a group's chunks from {@code first} up to {@code end}, exclusive.
     *
     * @param groups how many the pool has
     */
    public static int count(long first, long end, int groups) {
        return (int) Math.min(Integer.MAX_VALUE, Math.ceilDiv(end - first, groups));
    }

    /**
     * {@code next} in 8 bytes, then each chunk: its index in 8 bytes, and both sets as a length of
     * 2 bytes and the bits.
     */
    public Payload encode() {
        int chunkBytesMax = Long.BYTES + 2 * (2 + MAP_BYTES_MAX);
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES + chunks.size() * chunkBytesMax);
        out.putLong(next);
        for (ChunkChanges chunk : chunks) {
            out.putLong(chunk.index());
            write(out, chunk.data());
            write(out, chunk.zeros());
        }
        byte[] bytes = new byte[out.position()];
        out.flip().get(bytes);
        return Payload.of(bytes);
    }

    private static void write(ByteBuffer out, BitSet set) {
        byte[] bits = set.toByteArray();
        out.putShort((short) bits.length).put(bits);
    }

    /**
     * @throws WireFormatException if the payload is malformed
     */
    public static ChunkPage decode(Payload payload) {
        ByteBuffer in = ByteBuffer.wrap(payload.array(), payload.offset(), payload.length());
        long next = readIndex(in);
        List<ChunkChanges> chunks = new ArrayList<>();
        while (in.hasRemaining()) {
            if (chunks.size() == CHUNKS_MAX) {
                throw new WireFormatException("a page of more than " + CHUNKS_MAX + " chunks");
            }
            chunks.add(new ChunkChanges(readIndex(in), read(in), read(in)));
        }
        return new ChunkPage(chunks, next);
    }

    private static long readIndex(ByteBuffer in) {
        if (in.remaining() < Long.BYTES) {
            throw new WireFormatException("a chunk index of " + in.remaining() + " bytes");
        }
        return in.getLong();
    }

    private static BitSet read(ByteBuffer in) {
        int bytes = in.remaining() < 2 ? -1 : in.getShort();
        if (bytes < 0 || bytes > MAP_BYTES_MAX || bytes > in.remaining()) {
            throw new WireFormatException("a set of blocks of " + bytes + " bytes");
        }
        BitSet set = BitSet.valueOf(in.slice(in.position(), bytes));
        in.position(in.position() + bytes);
        return set;
    }
}

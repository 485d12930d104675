package io.ashlar.replication.wire;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkLayers;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.coding.Fragment;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The fragments of one chunk on one device: a count, then the number (8 bytes) and the
 * description's blocks (1 byte) of each, padded to whole blocks.
 *
 * @param descriptions by the fragment's number, the blocks of its description; 0 if it has none
 */
public record FragmentList(SortedMap<Long, Integer> descriptions) {
    private static final int ENTRY_BYTES = Long.BYTES + 1;
    private static final int ENTRIES_MAX = (Sizes.PAYLOAD_BYTES_MAX - Integer.BYTES) / ENTRY_BYTES;

    /** From the layers of a chunk in a fragment home. */
    public static FragmentList of(ChunkLayers stored) {
        TreeMap<Long, Integer> descriptions = new TreeMap<>();
        stored.above()
                .forEach((number, blocks) -> {
                    if (blocks.get(0) && descriptions.size() < ENTRIES_MAX) {
                        descriptions.put(
                                number,
                                Math.clamp(
                                        blocks.length() - Fragment.BLOCKS_MAX,
                                        0,
                                        Fragment.DESCRIPTION_BLOCKS_MAX));
                    }
                });
        return new FragmentList(descriptions);
    }

    public Blocks encode() {
        int bytes = Integer.BYTES + descriptions.size() * ENTRY_BYTES;
        ByteBuffer out =
                ByteBuffer.allocate(Math.ceilDiv(bytes, Sizes.BLOCK_BYTES) * Sizes.BLOCK_BYTES)
                        .putInt(descriptions.size());
        descriptions.forEach((number, blocks) -> out.putLong(number).put(blocks.byteValue()));
        return Blocks.checksummed(Payload.of(out.array()));
    }

    /** Empty if the blocks are corrupt, or are not a list. */
    public static Optional<FragmentList> decode(Blocks blocks) {
        ByteBuffer in = ByteBuffer.wrap(blocks.data().toByteArray());
        int count = blocks.count() == 0 || blocks.firstMismatch() >= 0 ? -1 : in.getInt();
        if (count < 0 || count > in.remaining() / ENTRY_BYTES) {
            return Optional.empty();
        }
        TreeMap<Long, Integer> descriptions = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            descriptions.put(
                    in.getLong(), Math.clamp(in.get(), 0, Fragment.DESCRIPTION_BLOCKS_MAX));
        }
        return Optional.of(new FragmentList(descriptions));
    }
}

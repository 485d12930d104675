package io.ashlar.simulation.workload;

import io.ashlar.common.Sizes;
import io.ashlar.replication.ChunkChanges;
import io.ashlar.replication.ChunkPage;
import io.ashlar.simulation.check.Violation;
import java.util.BitSet;
import java.util.List;

/** Compares a group's list of changed blocks with a full scan of two snapshots in the model. */
final class DiffCheck {
    private DiffCheck() {}

    /**
     * @param regions of one chunk
     * @param differing the positions in {@code regions} whose contents differ
     */
    static void check(Object request, ChunkPage page, List<Region> regions, BitSet differing) {
        BitSet listed = new BitSet();
        for (ChunkChanges chunk : page.chunks()) {
            listed.or(chunk.data());
            listed.or(chunk.zeros());
        }
        for (int i = differing.nextSetBit(0); i >= 0; i = differing.nextSetBit(i + 1)) {
            Region region = regions.get(i);
            int first = region.offset() / Sizes.BLOCK_BYTES;
            if (listed.nextClearBit(first) < Math.ceilDiv(region.end(), Sizes.BLOCK_BYTES)) {
                throw new Violation(
                        "layers",
                        "%s lists %s, but %s differs"
                                .formatted(request, listed, region.register()));
            }
        }
    }
}

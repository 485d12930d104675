package io.ashlar.replication;

import java.util.BitSet;

/**
 * Where a chunk of a snapshot may differ from what it is compared with. Blocks that are in neither
 * set are the same.
 *
 * @param index of the chunk
 * @param data blocks that have other data; zeros, too, if somebody wrote or discarded them
 * @param zeros blocks that read as zeros, and had data
 */
public record ChunkChanges(long index, BitSet data, BitSet zeros) {
    public boolean isEmpty() {
        return data.isEmpty() && zeros.isEmpty();
    }
}

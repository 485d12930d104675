package io.ashlar.replication;

import java.util.BitSet;

/**
 * The blocks in which a chunk of a snapshot may differ from the base of a diff. Blocks in neither
 * set are unchanged.
 *
 * @param index of the chunk
 * @param data blocks with other data, including zeros that were written or discarded
 * @param zeros blocks that had data, and now read as zeros
 */
public record ChunkChanges(long index, BitSet data, BitSet zeros) {
    public boolean isEmpty() {
        return data.isEmpty() && zeros.isEmpty();
    }
}

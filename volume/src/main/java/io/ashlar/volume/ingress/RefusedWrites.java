package io.ashlar.volume.ingress;

import io.ashlar.volume.ingress.order.WriteRange;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes that were returned to the host of one connection for a retry. A host sends the same
 * write again only after it has received the refusal, so the retry completes a round trip (ADR 28).
 * Owned by the association's shard.
 */
final class RefusedWrites {
    /** The maximum queue depth. An evicted write is rejected once more. */
    private static final int ENTRIES_MAX = 1024;

    private record Key(WriteRange range, int data) {}

    private final SequencedMap<Key, RoundTrip> refused = new LinkedHashMap<>();

    /**
     * @param checksums of the write's data
     * @param start a moment before the refusal is sent
     */
    void add(WriteRange range, int[] checksums, RoundTrip start) {
        refused.putLast(new Key(range, Arrays.hashCode(checksums)), start);
        if (refused.size() > ENTRIES_MAX) {
            refused.pollFirstEntry();
        }
    }

    /** The round trip that this write completes; null if it is not a retry. */
    @Nullable RoundTrip takeRetry(WriteRange range, int[] checksums) {
        return refused.isEmpty()
                ? null
                : refused.remove(new Key(range, Arrays.hashCode(checksums)));
    }
}

package io.ashlar.metadata.mirrors;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A user's snapshot, as the source of its mirror describes it.
 *
 * @param id the same on both clusters
 */
public record MirrorSnapshot(
        UUID id, String name, long millis, boolean isProtected, SortedMap<String, String> labels) {
    public MirrorSnapshot {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /**
     * Identifies its contents between the clusters. The id alone does not, because a cluster that
     * is restored from older disks reuses ids.
     */
    public UUID reference() {
        return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits() ^ millis);
    }
}

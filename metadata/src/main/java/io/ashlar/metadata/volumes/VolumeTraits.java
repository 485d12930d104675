package io.ashlar.metadata.volumes;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Attributes of a volume that its data does not depend on.
 *
 * @param labels set by operators, by key
 * @param trashed present while it is in the trash, unmapped but with its data
 * @param durability the guarantee behind an acknowledged write; it can only be increased
 * @param origin the id of the snapshot, or the identity of the volume, that it was cloned from
 * @param isDeleted whether its deletion is deferred; {@code trashed} is present then
 */
@RecordBuilder
public record VolumeTraits(
        SortedMap<String, String> labels,
        Optional<Trashed> trashed,
        Durability durability,
        Optional<UUID> origin,
        boolean isDeleted)
        implements VolumeTraitsBuilder.With {
    public static final VolumeTraits NONE =
            new VolumeTraits(Collections.emptySortedMap(), Optional.empty(), Durability.SYNC);

    /**
     * A volume's state in the trash.
     *
     * @param millis since 1970, when it was trashed, by the wall clock of the node that received
     *     the request; for display
     * @param anyHostLun the LUN under which it was mapped to every host, or -1
     * @param leftMillis its minimum remaining time, as of the last checkpoint
     * @param hosts its former mappings to hosts, with their LUNs
     * @param groups its former mappings to host groups
     */
    public record Trashed(
            long millis,
            int anyHostLun,
            long leftMillis,
            SortedMap<String, Integer> hosts,
            SortedMap<String, Integer> groups) {
        public Trashed {
            hosts = Collections.unmodifiableSortedMap(new TreeMap<>(hosts));
            groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        }

        public Trashed withLeft(long newLeftMillis) {
            return new Trashed(millis, anyHostLun, newLeftMillis, hosts, groups);
        }

        public Trashed withMappings(
                SortedMap<String, Integer> toHosts, SortedMap<String, Integer> toGroups) {
            return new Trashed(millis, anyHostLun, leftMillis, toHosts, toGroups);
        }

        public int mappings() {
            return hosts.size() + groups.size();
        }
    }

    public VolumeTraits {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /** Without an origin, and not deleted. */
    public VolumeTraits(
            SortedMap<String, String> labels, Optional<Trashed> trashed, Durability durability) {
        this(labels, trashed, durability, Optional.empty(), false);
    }

    public VolumeTraits deleted() {
        return withIsDeleted(true);
    }
}

package io.ashlar.metadata.engine;

import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Names the generations of a cluster (docs/dev/protocol.md, "Generations"). A generation's id is
 * its Raft group and the cluster id of its transport, so nodes of different generations exchange
 * nothing. Generation 0 has the cluster's own id.
 */
public final class Generation {
    private Generation() {}

    public static UUID id(UUID cluster, long generation) {
        return generation == 0 ? cluster : new UUID(prefix(cluster), generation);
    }

    /** The inverse of {@link #id}; empty if the id is of another cluster. */
    public static OptionalLong of(UUID cluster, UUID id) {
        if (id.equals(cluster)) {
            return OptionalLong.of(0);
        }
        return id.getMostSignificantBits() == prefix(cluster)
                ? OptionalLong.of(id.getLeastSignificantBits())
                : OptionalLong.empty();
    }

    private static long prefix(UUID cluster) {
        byte[] name = ("ashlar-generation " + cluster).getBytes(StandardCharsets.US_ASCII);
        return UUID.nameUUIDFromBytes(name).getMostSignificantBits();
    }
}

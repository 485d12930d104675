package io.ashlar.replication;

import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import org.jspecify.annotations.Nullable;

/**
 * Messages of a stream that stay in order among themselves (docs/protocol.md, "Streams"). A message
 * may overtake those of other flows while they are queued at the sender.
 *
 * @param key the same for all messages of the flow
 * @param volume whose share of the link this message uses; null for the share of everything else
 */
public record Flow(Object key, @Nullable VolumeId volume) {
    private enum Kind {
        REQUESTS,
        DATA_REPLIES,
        OTHER_REPLIES,
        PARTS,
        PART_REPLIES,
        FRAGMENTS,
        PROBES
    }

    private record OfVolume(Kind kind, VolumeId volume) {}

    /** Primaries' replies with data. Owners match replies by id, so they need no order. */
    public static final Flow DATA_REPLIES = new Flow(Kind.DATA_REPLIES, null);

    public static final Flow OTHER_REPLIES = new Flow(Kind.OTHER_REPLIES, null);

    /** Owners' replies to parts that have succeeded. */
    public static final Flow PART_REPLIES = new Flow(Kind.PART_REPLIES, null);

    public static final Flow FRAGMENTS = new Flow(Kind.FRAGMENTS, null);

    /** Latency probes and their replies. */
    public static final Flow PROBES = new Flow(Kind.PROBES, null);

    /** All messages between two replicas of a group. */
    public static Flow ofGroup(PgId pg, @Nullable VolumeId volume) {
        return new Flow(pg, volume);
    }

    /** An owner's requests for one volume, to any group. */
    public static Flow ofRequests(VolumeId volume) {
        return new Flow(new OfVolume(Kind.REQUESTS, volume), volume);
    }

    /** An ingress's parts for one volume. */
    public static Flow ofParts(VolumeId volume) {
        return new Flow(new OfVolume(Kind.PARTS, volume), volume);
    }
}

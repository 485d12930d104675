package io.ashlar.replication;

import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;

/**
 * Messages of a stream that stay in order among themselves (docs/dev/protocol.md, "Streams"). A
 * message may overtake those of other flows while they are queued at the sender.
 *
 * @param key the same for all messages of the flow
 * @param share the volume, or kind of traffic, whose turns on the link this message uses
 */
public record Flow(Object key, Object share) {
    private enum Kind {
        REQUESTS,
        PARTS,
        EMPTY_REPLIES,
        SMALL_REPLIES,
        LARGE_REPLIES,
        FRAGMENTS,
        PROBES,
        BACKGROUND
    }

    private record OfVolume(Kind kind, VolumeId volume) {}

    private static final int SMALL_REPLY_BYTES_MAX = 64 << 10;

    private static final Flow EMPTY_REPLIES = new Flow(Kind.EMPTY_REPLIES, Kind.EMPTY_REPLIES);
    private static final Flow SMALL_REPLIES = new Flow(Kind.SMALL_REPLIES, Kind.SMALL_REPLIES);
    private static final Flow LARGE_REPLIES = new Flow(Kind.LARGE_REPLIES, Kind.LARGE_REPLIES);

    public static final Flow FRAGMENTS = new Flow(Kind.FRAGMENTS, Kind.FRAGMENTS);

    /** Latency probes and queries of statistics, with their replies. */
    public static final Flow PROBES = new Flow(Kind.PROBES, Kind.PROBES);

    /** A message between two replicas of a group that has no entry. */
    public static Flow ofGroup(PgId pg) {
        return new Flow(pg, Kind.BACKGROUND);
    }

    /** An entry, which is in the same flow as its group's other messages. */
    public static Flow ofGroup(PgId pg, VolumeId volume) {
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

    /**
     * A primary's reply, or an owner's reply to a part that has succeeded. They are matched by id,
     * and do not name their volume.
     */
    public static Flow ofReply(int dataBytes) {
        if (dataBytes == 0) {
            return EMPTY_REPLIES;
        }
        return dataBytes > SMALL_REPLY_BYTES_MAX ? LARGE_REPLIES : SMALL_REPLIES;
    }
}

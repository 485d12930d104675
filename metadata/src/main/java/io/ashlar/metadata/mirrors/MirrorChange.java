package io.ashlar.metadata.mirrors;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/** What a {@link MirrorCommand.ChangeMirror} does (docs/dev/protocol.md, "Mirrors"). */
public sealed interface MirrorChange {
    /** A change for which the owners of all the mirror's volumes must hold I/O. */
    sealed interface BehindBarrier extends MirrorChange {}

    /** Replaces the settings. */
    record Configure(Mirror.Settings settings) implements MirrorChange {}

    /**
     * Replaces a source's volumes; those that stay keep their keys. A destination can only take out
     * waiting volumes.
     */
    record SetVolumes(SortedMap<VolumeId, UUID> volumes) implements MirrorChange {}

    /** Creates one of a destination's volumes. */
    record AddCopy(UUID key, Command creation) implements MirrorChange {}

    /** Takes a point on the source. */
    record TakePoint(UUID id, long millis) implements BehindBarrier {}

    /**
     * Records that the destination exists, and deletes the points that it no longer needs.
     *
     * @param point the newest one that both clusters have
     */
    record Acknowledge(Optional<UUID> point) implements MirrorChange {}

    /**
     * Starts to receive a point, in place of any other.
     *
     * @param sizes of the point's volumes
     * @param incremental the volumes that start from the base; the others start empty
     */
    record Begin(
            Mirror.Transfer transfer,
            SortedMap<VolumeId, Long> sizes,
            SortedSet<VolumeId> incremental)
            implements BehindBarrier {}

    /**
     * Records up to where a transfer is durable.
     *
     * @param bytes received since the last such command
     */
    record Progress(UUID stream, Mirror.Cursor done, long bytes) implements MirrorChange {}

    /** Makes a transfer a complete point, on all volumes. */
    record Finish(UUID stream, long bytes) implements BehindBarrier {}

    /** Stops serving hosts, and takes the final point of a planned failover. */
    record Demote(UUID id, long millis) implements BehindBarrier {}

    /** Allows the peer, which has the final point, to become the source. */
    record Release() implements MirrorChange {}

    /** Makes a former source the destination. */
    record Follow() implements MirrorChange {}

    /**
     * Serves hosts from the newest complete point.
     *
     * @param from the role in which that was decided
     */
    record Promote(Mirror.Role from) implements BehindBarrier {}

    /** Keeps the present contents as snapshots, and becomes the destination. */
    record Resync(UUID id, long millis) implements BehindBarrier {}

    /** Clones all volumes from the newest point. */
    record Rehearse(String suffix) implements MirrorChange {}

    /** Records the worker's view of the mirror's health. */
    record Note(Mirror.Problems problems) implements MirrorChange {}

    /** Starts, advances or ends a verification. */
    record Verify(Mirror.Verification verification) implements MirrorChange {}

    /**
     * Deletes this side of the mirror; its volumes become ordinary ones.
     *
     * @param from the role in which that was decided
     */
    record Delete(Mirror.Role from) implements BehindBarrier {}

    /** Like {@link Begin}, with what the transfer carries besides data. */
    record BeginWith(Begin begin, MirrorIncoming incoming) implements BehindBarrier {}

    /** Asks the source for a newer point, because the transfer keeps failing. */
    record Stall(UUID stream) implements MirrorChange {}

    /**
     * Deletes the source's pending points that the destination has skipped.
     *
     * @param receiving the point whose transfer it has begun
     */
    record Supersede(UUID receiving) implements MirrorChange {}

    /** Records the worker's observations. */
    record Observe(MirrorObservations observed) implements MirrorChange {}

    /** Sets whether users' snapshots are mirrored. */
    record SetSnapshots(boolean areMirrored) implements MirrorChange {}

    /**
     * Brings the snapshots of a destination's volume in line with the source's.
     *
     * @param present by their layer here, snapshots that the source has too
     * @param deleted the layers of those that it has deleted
     */
    record AlignSnapshots(
            VolumeId volume, SortedMap<Long, MirrorSnapshot> present, SortedSet<Long> deleted)
            implements MirrorChange {}

    /** Sets the pool of a destination's future copies to that of its present ones. */
    record SetPool(String pool) implements MirrorChange {}

    /** Clears the mismatch of a source that was promoted despite it. */
    record Accept() implements MirrorChange {}
}

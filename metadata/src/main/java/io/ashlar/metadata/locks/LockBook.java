package io.ashlar.metadata.locks;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.SortedMaps;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * All locks, and the clock that ends them.
 *
 * @param clockMillis time that Raft leaders have measured with their monotonic clocks, while
 *     something waited for it. Neither the wall clock nor a request changes it
 * @param snapshots the locked ones, by volume and layer
 * @param trash volumes that may not be purged yet
 * @param pending oldest first
 */
@RecordBuilder
public record LockBook(
        long clockMillis,
        LockSettings settings,
        SortedMap<VolumeId, SortedMap<Long, Deadline>> snapshots,
        SortedMap<VolumeId, Deadline> trash,
        List<PendingChange> pending,
        List<ReleaseVote> votes)
        implements LockBookBuilder.With {
    /**
     * The most that the clock advances at once. Each deadline gets this much more, since the step
     * in progress began before it.
     */
    public static final long STEP_MILLIS_MAX = 60_000;

    public static final LockBook EMPTY =
            new LockBook(
                    0,
                    LockSettings.DEFAULT,
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    List.of(),
                    List.of());

    /**
     * A command that the cluster lock delays.
     *
     * @param id the log index of its request
     */
    public record PendingChange(long id, Command change, String description, Deadline due) {}

    /**
     * Root on a server has asked to end locks early.
     *
     * @param volume empty for all locks, and the cluster lock
     */
    public record ReleaseVote(NodeId node, Optional<VolumeId> volume, Deadline end) {}

    public LockBook {
        pending = List.copyOf(pending);
        votes = List.copyOf(votes);
    }

    /** A deadline that is this far from now. */
    public Deadline after(long nowMillis, long millis) {
        return new Deadline(nowMillis + millis, clockMillis + millis + STEP_MILLIS_MAX);
    }

    /** The inverse of {@link #after}. */
    public long secondsUntil(Deadline deadline) {
        return (deadline.clockMillis() - clockMillis - STEP_MILLIS_MAX) / 1000;
    }

    public boolean hasPassed(Deadline deadline) {
        return deadline.clockMillis() <= clockMillis;
    }

    /** Whether anything is protected against an administrator's token. */
    public boolean isInForce() {
        return !snapshots.isEmpty() || settings.isClusterLocked();
    }

    public boolean needsClock() {
        return !(snapshots.isEmpty() && trash.isEmpty() && pending.isEmpty() && votes.isEmpty());
    }

    public SortedMap<Long, Deadline> of(VolumeId volume) {
        return snapshots.getOrDefault(volume, Collections.emptySortedMap());
    }

    public boolean isLocked(VolumeId volume, long layer) {
        return of(volume).containsKey(layer);
    }

    /** Locks a snapshot, and shortens no lock that it has. */
    public LockBook extended(VolumeId volume, long layer, Deadline wanted) {
        Deadline former = of(volume).getOrDefault(layer, wanted);
        return with(
                volume,
                SortedMaps.with(
                        of(volume),
                        layer,
                        new Deadline(
                                Math.max(wanted.wallMillis(), former.wallMillis()),
                                Math.max(wanted.clockMillis(), former.clockMillis()))));
    }

    /** Replaces the locks of a volume's snapshots. */
    public LockBook with(VolumeId volume, SortedMap<Long, Deadline> locks) {
        return withSnapshots(
                locks.isEmpty()
                        ? SortedMaps.without(snapshots, volume)
                        : SortedMaps.with(snapshots, volume, locks));
    }
}

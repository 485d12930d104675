package io.ashlar.metadata.state;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobKind.MovePool;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Queries about volumes that are moving to another pool. */
public final class PoolMoves {
    private PoolMoves() {}

    /** The job that moves a volume now; empty if none does, or if the move is complete. */
    public static Optional<JobRecord> of(ControlState state, VolumeId volume) {
        return state.jobs()
                .open()
                .filter(job ->
                        job.kind() instanceof MovePool move
                                && move.volume().equals(volume)
                                && isInProgress(state, move))
                .findFirst();
    }

    /** Whether the volume is still in its former pool. */
    public static boolean isInProgress(ControlState state, MovePool move) {
        VolumeRecord volume = state.volumes().get(move.volume());
        return volume != null && volume.pool() != move.pool();
    }

    /**
     * Whether the owner that froze the volume's last layer must keep holding I/O, since the volume
     * may switch pools at any moment. Once this has been false it stays so for that access epoch,
     * unless the owner lets another layer be frozen.
     */
    public static boolean isHeld(ControlState state, VolumeRecord volume) {
        return of(state, volume.id())
                .filter(job ->
                        job.isRunning()
                                && job.kind() instanceof MovePool move
                                && holds(volume, move))
                .isPresent();
    }

    private static boolean holds(VolumeRecord volume, MovePool move) {
        return move.held() == volume.accessEpoch() && volume.layer() == move.frozen() + 1;
    }

    /**
     * Why a move may not complete now, with the remedy. The former pool frees the data, so the new
     * one must have all its replicas, and be no weaker if snapshots were locked meanwhile.
     */
    public static Optional<String> obstacle(ControlState state, MovePool move) {
        VolumeRecord volume = state.volumes().get(move.volume());
        Pool from = volume == null ? null : state.pools().get(volume.pool());
        Pool to = state.pools().get(move.pool());
        if (volume == null || from == null || to == null) {
            return Optional.empty();
        }
        boolean hasLocks = !state.locks().of(move.volume()).isEmpty();
        if (hasLocks && to.isWeakerThan(from)) {
            return Optional.of(
                    "the volume has locked snapshots, and pool %s survives fewer failures; strengthen it, or cancel this"
                            .formatted(to.name()));
        }
        if (hasLocks
                && !to.coding().left().isEmpty()
                && to.coding().parityMin() < from.failuresSurvived()) {
            return Optional.of(
                    "the volume has locked snapshots, and waits until pool %s has changed its code; wait, or cancel this"
                            .formatted(to.name()));
        }
        if (from.damage().groups().values().stream()
                .anyMatch(damage ->
                        damage.mayDiffer(volume.id())
                                || volume.layers().sources().stream()
                                        .anyMatch(damage::mayDiffer))) {
            return Optional.of(
                    "the volume has blocks whose replicas differ, and the move would keep only one copy; see 'ashlar health', or cancel this");
        }
        long incomplete =
                state.groupsOf(to.id()).stream()
                        .filter(group -> group.members().size() < to.replicas())
                        .count();
        return incomplete == 0
                ? Optional.empty()
                : Optional.of(
                        "waits until %s groups of pool %s have all their replicas; start or uncordon nodes, or cancel this"
                                .formatted(incomplete, to.name()));
    }

    /** How many layers a volume's move has copied or started to copy; 0 if it is not moving. */
    public static long layers(ControlState state, VolumeId volume) {
        return of(state, volume)
                .map(job ->
                        job.kind() instanceof MovePool move && move.first() > 0
                                ? Math.max(0, move.frozen() - move.first())
                                : 0L)
                .orElse(0L);
    }

    /**
     * The ids of all moves in progress. A move that disappears from this set may have left data
     * behind.
     */
    public static Set<Long> inProgress(ControlState state) {
        return state.jobs()
                .open()
                .filter(job -> job.kind() instanceof MovePool move && isInProgress(state, move))
                .map(JobRecord::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether a pool may hold data of a volume: it is there, or is being moved there. */
    public static boolean mayBeIn(ControlState state, VolumeRecord volume, int pool) {
        return volume.pool() == pool
                || of(state, volume.id())
                        .filter(job -> job.kind() instanceof MovePool move && move.pool() == pool)
                        .isPresent();
    }

    /** Whether a move is copying a frozen layer, or uses it as the base of a difference. */
    public static boolean needs(ControlState state, VolumeId volume, long layer) {
        return of(state, volume)
                .filter(job -> job.kind() instanceof MovePool move && move.needs(layer))
                .isPresent();
    }
}

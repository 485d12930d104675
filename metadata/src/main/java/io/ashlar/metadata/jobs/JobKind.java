package io.ashlar.metadata.jobs;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/** The kinds of jobs. */
public sealed interface JobKind {
    /** Moves all replicas, primary roles and volumes off a node. */
    record Drain(NodeId node) implements JobKind {}

    /**
     * Rebuilds an unresponsive node's replicas on other nodes.
     *
     * @param process the one that is away; a new process of the node ends the job
     */
    record Rebuild(ProcessId process) implements JobKind {}

    /**
     * Spreads replicas evenly over the nodes.
     *
     * @param layout a hash of the nodes and pools; a cancelled rebalance does not restart
     *     automatically while it is unchanged
     */
    record Rebalance(long layout) implements JobKind {}

    /**
     * Compares all replicas.
     *
     * @param volume the volume to scrub; empty for all
     * @param deep whether every block is read
     */
    record Scrub(Optional<VolumeId> volume, boolean deep) implements JobKind {}

    /**
     * Copies all inherited blocks into a volume, which then depends on no other layers and no
     * {@code ExternalBase}.
     *
     * @param since {@code VolumeLayers.since}, which detects a rollback during the job
     */
    record Flatten(VolumeId volume, long since) implements JobKind {}

    /**
     * Moves a volume's contents and snapshots to another pool (ADR 18). Each layer is copied as its
     * difference from the one before; {@code pool} and {@code base} are the destination.
     *
     * @param base the placement group of chunk 0 there
     * @param first the oldest layer there; 0 before the first is copied
     * @param copied the newest layer that all groups there have; 0 before the first
     * @param copying the layer being copied; 0 if none
     * @param frozen the newest layer frozen for this job; 0 before the first
     * @param held the access epoch at which the owner has been holding I/O since that freeze; 0 if
     *     it is not holding
     */
    @RecordBuilder
    record MovePool(
            VolumeId volume,
            int pool,
            int base,
            long first,
            long copied,
            long copying,
            long frozen,
            long held)
            implements JobKind, JobKindMovePoolBuilder.With {
        /** A move that has not started. */
        public static MovePool to(VolumeId volume, int pool, int base) {
            return new MovePool(volume, pool, base, 0, 0, 0, 0, 0);
        }

        /** The oldest frozen layer that remains to be copied; 0 if there is none. */
        public long due(VolumeRecord now) {
            long due = frozen > copied ? frozen : 0;
            for (long snapshot : now.layers().snapshots().keySet()) {
                if (snapshot > copied && (due == 0 || snapshot < due)) {
                    due = snapshot;
                }
            }
            return due;
        }

        public boolean needs(long layer) {
            return layer == copied || layer == copying || layer == frozen;
        }

        public MovePool onCopied() {
            long oldest = first == 0 ? copying : first;
            return with().first(oldest).copied(copying).copying(0).build();
        }

        public MovePool onFrozen(long layer, long epoch) {
            return with().frozen(layer).held(epoch).build();
        }

        /** The owner may have resumed, so newer writes may be in no frozen layer. */
        public MovePool released() {
            return withHeld(0);
        }
    }

    /** Whether primaries execute it, reporting each group once. */
    default boolean isPerGroup() {
        return this instanceof Scrub || this instanceof Flatten || this instanceof MovePool;
    }

    /** Whether an open job of this kind conflicts with another one. */
    default boolean excludes(JobKind other) {
        return switch (this) {
            case Drain(var node) -> other instanceof Drain(var theirs) && node.equals(theirs);
            case Rebuild(var process) ->
                    other instanceof Rebuild(var theirs) && process.node().equals(theirs.node());
            case Rebalance _ -> other instanceof Rebalance;
            case Scrub _ -> equals(other);
            case Flatten(var volume, _) ->
                    other instanceof Flatten(var theirs, _) && volume.equals(theirs);
            case MovePool move ->
                    other instanceof MovePool theirs && move.volume.equals(theirs.volume);
        };
    }
}

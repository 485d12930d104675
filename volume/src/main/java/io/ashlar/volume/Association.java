package io.ashlar.volume;

import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.volume.statistics.VolumeTotals;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/** A host's session with this node. All methods are called on the association's shard. */
public interface Association extends HostConnections {
    AssociationId id();

    /**
     * Returns a handle for connections that another shard serves. Closing the association fences
     * them too. The resets below are ordered only with commands from the association's own shard.
     */
    HostConnections on(Shard shard);

    /**
     * Handles the abort of a command that was never submitted because its data had not arrived. The
     * host may have sent the same command on another path before, so {@code done} runs only once
     * nothing that it previously sent to the volume on other paths can take effect.
     */
    void abortUnsubmitted(VolumeId volume, Runnable done);

    /**
     * LOGICAL UNIT RESET, or a target reset for one volume: aborts every association's commands for
     * the volume, on all nodes. Other associations receive {@link AssociationEvent.VolumeReset}.
     * {@code done} runs once none of the commands can take effect.
     */
    void reset(VolumeId volume, Reset reset, Runnable done);

    /**
     * CLEAR TASK SET: like {@link #reset}, but resets no other state. Other associations only see
     * their commands fail with {@link IoError#ABORTED}.
     */
    void clear(VolumeId volume, Runnable done);

    /**
     * I_T NEXUS RESET: aborts this association's commands, and releases its SPC-2 reservations of
     * these volumes. {@code done} runs once nothing that the host previously sent to them, on any
     * path, can take effect. The association stays open.
     */
    void resetNexus(Collection<VolumeId> volumes, Runnable done);

    /**
     * Whether the reservations in this node's view allow this kind of access. For commands that do
     * not reach the volume's owner, which checks all others.
     */
    boolean isPermitted(VolumeId volume, AccessKind kind);

    /**
     * Reads the volume's reservations, linearizably.
     *
     * @param done called once; empty if the cluster is unreachable or the volume was deleted
     */
    void reservations(VolumeId volume, Consumer<Optional<ReservationTable>> done);

    /**
     * Looks up a copy point. The volume need not be mapped to the host.
     *
     * @param number the {@link CopyPoint}'s number
     * @param done called once; empty if it never existed, expired long ago, or the cluster is
     *     unreachable
     */
    void copyPoint(VolumeId volume, long number, Consumer<Optional<CopyPoint>> done);

    /**
     * Collects the volume's I/O totals from all nodes.
     *
     * @param done called once, within half a second; nodes that have not replied by then are
     *     omitted
     */
    void totals(VolumeId volume, Consumer<VolumeTotals> done);

    /**
     * Moves the volume's ownership to a node at the host's request, without errors for any host.
     * The move is not subject to {@link #abort}, and continues if the association closes.
     *
     * @param done called once, when that node serves the volume or the move has failed
     */
    void move(VolumeId volume, NodeId target, Consumer<MoveResult> done);

    /**
     * Closes the association. Its unadmitted commands will never be admitted. {@code done} runs
     * once the admitted ones have completed.
     */
    void close(Runnable done);

    /**
     * Like {@link #close}, after the host has ended its session of its own accord. That is evidence
     * that it has dropped its devices (docs/dev/protocol.md, "Stale views").
     */
    default void logOut(Runnable done) {
        close(done);
    }

    /**
     * Records that the host has a device for a volume, before it has sent any I/O.
     *
     * @param done called once; empty if the use is recorded
     */
    default void use(VolumeId volume, Consumer<Optional<IoError>> done) {
        done.accept(Optional.empty());
    }

    /** Reports a command to a LUN or namespace id at which the host sees no volume. Thread-safe. */
    default void onUnknownUnit(long address) {}

    /** Reports a TEST UNIT READY to any LUN. Thread-safe. */
    default void onProbe() {}

    /** Reports a command that did not arrive on one of this association's connections. */
    default void onHeard() {}
}

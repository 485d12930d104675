package io.ashlar.metadata.volumes.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.LegacyReservation;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.common.reservation.ReservationVerdict;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.projects.rules.BoundedCollection;
import io.ashlar.metadata.projects.rules.Shares;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTotals.Sum;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Changes of reservations (docs/dev/protocol.md, "Reservations"). Conditional on the access epoch,
 * so that an owner whose view has reached the index at which it became owner knows every
 * reservation that was ever answered, and no late command of a former owner changes them.
 */
public final class ReservationCommands {
    private ReservationCommands() {}

    static Result change(Step step, VolumeCommand.ChangeReservations command) {
        return change(
                step,
                command,
                result ->
                        Shares.hasRoom(step, BoundedCollection.REGISTRATIONS, result.state())
                                ? result.with(withBoundedNotices(result.state(), command.volume()))
                                : step.applied(step.state(), ReservationVerdict.NO_ROOM.code()));
    }

    /** As above, with the function that bounds a project's registrations and all notices. */
    public static Result change(
            Step step, VolumeCommand.ChangeReservations command, UnaryOperator<Result> bound) {
        ControlState state = step.state();
        VolumeRecord volume = step.volume(command.volume(), command.expectedAccessEpoch());
        List<Integer> targetPorts =
                state.servers().stream().map(node -> node.id().value()).toList();
        ReservationTable before = withoutEndedSession(state, volume.reservations());
        ReservationTable.Result result = before.apply(command.change(), targetPorts);
        ReservationTable after = result.table();
        int added = after.registrations().size() - before.registrations().size();
        if (added > 0
                && state.volumeTable().total(Sum.REGISTRATIONS) + added
                        > Limits.REGISTRATIONS_MAX) {
            return step.applied(state, ReservationVerdict.NO_ROOM.code());
        }
        ControlState next =
                after.equals(volume.reservations())
                        ? state
                        : state.withVolume(volume.withReservations(after));
        return bound.apply(step.applied(next, result.verdict().code()));
    }

    /** An SPC-2 reservation ends with its session, at the latest with the ingress process. */
    private static ReservationTable withoutEndedSession(
            ControlState state, ReservationTable table) {
        LegacyReservation held = table.legacy();
        return held == null || state.isRegistered(held.ingress())
                ? table
                : table.apply(new ReservationChange.LegacyEnd(held), List.of()).table();
    }

    /**
     * A notice outlives its registration, and a preemption must never be refused. So if there are
     * too many, the volumes with the most lose theirs, until half are left. They only cause unit
     * attentions.
     *
     * @param spared the volume whose notices are new
     */
    private static ControlState withBoundedNotices(ControlState state, VolumeId spared) {
        if (state.volumeTable().total(Sum.NOTICES) <= Limits.NOTICES_MAX) {
            return state;
        }
        Iterator<VolumeRecord> mostFirst =
                state.volumes().values().stream()
                        .filter(volume -> !volume.id().equals(spared))
                        .sorted(
                                Comparator.comparingInt(
                                        volume -> -volume.reservations().notices().size()))
                        .iterator();
        ControlState next = state;
        while (next.volumeTable().total(Sum.NOTICES) > Limits.NOTICES_MAX / 2
                && mostFirst.hasNext()) {
            VolumeRecord volume = mostFirst.next();
            ReservationTable table = volume.reservations();
            next =
                    next.withVolume(
                            volume.withReservations(
                                    new ReservationTable(
                                            table.generation(),
                                            table.registrations(),
                                            table.reservation(),
                                            table.legacy(),
                                            table.noticeCount(),
                                            Collections.emptySortedMap(),
                                            table.last(),
                                            table.protection())));
        }
        return next;
    }
}

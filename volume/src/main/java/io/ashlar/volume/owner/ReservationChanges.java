package io.ashlar.volume.owner;

import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.LegacyReservation;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.Registration;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.common.reservation.ReservationVerdict;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.volume.IoError;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.owner.parts.HostFence;
import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.wire.ToIngress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes one volume's reservation changes at its owner (docs/dev/protocol.md, "Reservations").
 * Owned by the volume shard.
 *
 * <pre>
 * queued --its turn--> submitted --the view shows it--> draining --nothing forbidden is left--> answered
 * </pre>
 *
 * <p>Changes are submitted one at a time, so that the preceding table is known. A change is
 * resubmitted until its outcome is known; the resubmission is a later command of this node, after
 * which the first can no longer apply. If the volume moves meanwhile, the access epoch invalidates
 * the change, and the host may retry. Admission checks the view's table, so nothing that a change
 * forbids is admitted once the view includes it. Parts admitted earlier are dropped, or awaited if
 * they are in flight.
 */
final class ReservationChanges {
    private static final Logger LOG = LoggerFactory.getLogger(ReservationChanges.class);

    private record Queued(
            ReservationChange change, BiConsumer<ReservationTable, ReservationVerdict> done) {}

    /**
     * An applied change that is waiting for forbidden parts to drain.
     *
     * @param admission parts up to this number were admitted before it applied
     * @param aborted the nexuses whose parts are all aborted
     */
    private record Draining(OwnedPart part, long admission, Set<Nexus> aborted) {}

    private final OwnedVolume volume;
    private final OwnerContext context;
    private final PartIssuer issuer;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private final List<Draining> draining = new ArrayList<>();
    private boolean isSubmitted;
    private boolean isOver;

    ReservationChanges(OwnedVolume volume, OwnerContext context, PartIssuer issuer) {
        this.volume = volume;
        this.context = context;
        this.issuer = issuer;
    }

    /** Submits a host's change. */
    void submit(OwnedPart part, ReservationChange change) {
        boolean waits = context.rules().has(Rule.RESERVATION_SHOWN);
        queue.add(
                new Queued(
                        change,
                        (before, verdict) -> {
                            if (waits) {
                                onApplied(part, change, before, verdict);
                            }
                        }));
        next();
        if (!waits) {
            issuer.decide(part, part.done(Payload.EMPTY, new int[0]));
        }
    }

    /**
     * Releases the SPC-2 reservation, if there is one that matches.
     *
     * @param then runs once it is released, unless this owner is deposed first
     * @return whether there is one
     */
    boolean endLegacy(Predicate<LegacyReservation> matches, Runnable then) {
        LegacyReservation held = volume.record().reservations().legacy();
        if (held == null || !matches.test(held)) {
            return false;
        }
        end(new ReservationChange.LegacyEnd(held), then);
        return true;
    }

    /** Like {@link #endLegacy}, for write protection, which a volume reset clears. */
    boolean endProtection(Runnable then) {
        if (!volume.record().reservations().protection().isSet()) {
            return false;
        }
        end(new ReservationChange.Unprotect(true), then);
        return true;
    }

    private void end(ReservationChange change, Runnable then) {
        queue.add(new Queued(change, (_, _) -> then.run()));
        next();
    }

    private void next() {
        Queued first = queue.peek();
        if (first != null && !isSubmitted && !isOver) {
            isSubmitted = true;
            submitToRaft(first, volume.record().reservations());
        }
    }

    /**
     * @param before the table before the first submission
     */
    private void submitToRaft(Queued queued, ReservationTable before) {
        context.metadata()
                .submit(
                        new VolumeCommand.ChangeReservations(
                                volume.id, volume.accessEpoch, queued.change()),
                        context.shard(),
                        outcome -> onOutcome(queued, before, outcome));
    }

    private void onOutcome(Queued queued, ReservationTable before, Outcome outcome) {
        context.readView().run();
        if (isOver) {
            return;
        }
        switch (outcome) {
            case Outcome.Applied(_, long verdict) -> {
                queue.remove();
                isSubmitted = false;
                queued.done().accept(before, ReservationVerdict.of(verdict));
                next();
            }
            case Outcome.Rejected(_, _, String message) ->
                    // The access epoch has changed, so this owner is deposed.
                    LOG.error("{} was refused a change of reservations: {}", volume.id, message);
            case Outcome.Unknown(String message) -> {
                LOG.warn("a change of reservations of {} is resubmitted: {}", volume.id, message);
                context.shard()
                        .schedule(
                                context.settings().busyRetry().toNanos(),
                                () -> {
                                    if (!isOver) {
                                        submitToRaft(queued, before);
                                    }
                                });
            }
        }
    }

    private void onApplied(
            OwnedPart part,
            ReservationChange change,
            ReservationTable before,
            ReservationVerdict verdict) {
        IoError error = error(verdict);
        if (error != null) {
            issuer.decide(part, part.failed(error));
            return;
        }
        Draining applied = new Draining(part, volume.admissions(), aborted(change, before));
        draining.add(applied);
        drop(applied);
        answerReady();
    }

    private static @Nullable IoError error(ReservationVerdict verdict) {
        return switch (verdict) {
            case DONE -> null;
            case CONFLICT -> IoError.RESERVATION_CONFLICT;
            case INVALID_RELEASE -> IoError.INVALID_RELEASE;
            case INVALID -> IoError.INVALID_RESERVATION;
            case NO_ROOM -> IoError.TOO_MANY_REGISTRATIONS;
            case NOT_RESERVED -> IoError.NOT_RESERVED;
        };
    }

    /** Returns the nexuses whose commands a preemption aborts (SPC-4 section 5.13.11.5). */
    private static Set<Nexus> aborted(ReservationChange change, ReservationTable before) {
        Set<Nexus> aborted = new TreeSet<>();
        if (change instanceof ReservationChange.Preempt preempt && preempt.abort()) {
            for (Map.Entry<Nexus, Registration> each : before.registrations().entrySet()) {
                boolean matches =
                        preempt.victimKey() == 0 || each.getValue().key() == preempt.victimKey();
                if (matches && !each.getKey().equals(preempt.nexus())) {
                    aborted.add(each.getKey());
                }
            }
        }
        return aborted;
    }

    /** Drops the parts that a change forbids and that are not in flight. */
    private void drop(Draining applied) {
        if (!applied.aborted().isEmpty()) {
            dropWaiting(applied);
        }
        for (OwnedPart part : List.copyOf(issuer.undecided())) {
            if (part.state == OwnedPart.State.ADMITTED && covers(applied, part)) {
                issuer.decide(part, dropped(applied, part));
            }
        }
    }

    private void dropWaiting(Draining applied) {
        for (HostFence host : volume.fence().hosts()) {
            for (HostFence.Lane lane : host.lanes.values()) {
                for (OwnedPart part : List.copyOf(lane.waiting)) {
                    if (applied.aborted().contains(part.nexus())) {
                        lane.waiting.remove(part);
                        volume.answer(part, dropped(applied, part));
                    }
                }
            }
        }
    }

    private boolean covers(Draining applied, OwnedPart part) {
        return part.admission <= applied.admission()
                && !part.isChangeOfReservations()
                && context.rules().has(Rule.RESERVATION_DRAIN)
                && (applied.aborted().contains(part.nexus()) || volume.obstacle(part) != null);
    }

    private ToIngress dropped(Draining applied, OwnedPart part) {
        IoError obstacle = volume.obstacle(part);
        return part.failed(
                obstacle == null || applied.aborted().contains(part.nexus())
                        ? IoError.ABORTED
                        : obstacle);
    }

    /** Returns the reply for a part that a change forbids, or null. */
    @Nullable ToIngress answerIfDropped(OwnedPart part) {
        for (Draining applied : draining) {
            if (covers(applied, part)) {
                return dropped(applied, part);
            }
        }
        return null;
    }

    /** Completes the changes that have drained. Called when a part completes. */
    void answerReady() {
        if (draining.isEmpty()) {
            return;
        }
        for (Draining applied : List.copyOf(draining)) {
            if (!isAwaiting(applied) && draining.remove(applied)) {
                issuer.decide(applied.part(), applied.part().done(Payload.EMPTY, new int[0]));
            }
        }
    }

    private boolean isAwaiting(Draining applied) {
        for (OwnedPart part : issuer.undecided()) {
            if (covers(applied, part)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Called when this owner is deposed. A submitted change has either applied already or never
     * will.
     */
    void cancelAll() {
        isOver = true;
        queue.clear();
        draining.clear();
    }
}

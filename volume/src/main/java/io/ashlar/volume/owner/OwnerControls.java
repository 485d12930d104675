package io.ashlar.volume.owner;

import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.reservation.LegacyReservation;
import io.ashlar.volume.IoError;
import io.ashlar.volume.Reset;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.owner.parts.HostFence;
import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.owner.parts.PendingControl;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.statistics.VolumeCounters.Refusal;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one volume's aborts, resets, connection and association closes, and settle requests at
 * its owner (docs/dev/protocol.md, "Sessions" and "Aborts"). Covered parts that are not in flight
 * are dropped immediately, and the reply waits for the rest to complete. A reply that guarantees to
 * a host that a command will not take effect also requires proof that this process was still the
 * owner afterwards.
 */
final class OwnerControls {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerControls.class);

    /** Hosts expect an abort to complete within this time. */
    static final long LATE_NANOS = 1_000_000_000L;

    private final OwnedVolume volume;
    private final OwnerContext context;
    private final PartIssuer issuer;
    private final Flushes flushes;
    private final Admission admission;
    private final ReservationChanges changes;
    private final ResetPropagation resets;
    private final List<PendingControl> controls = new ArrayList<>();

    OwnerControls(
            OwnedVolume volume,
            OwnerContext context,
            PartIssuer issuer,
            Flushes flushes,
            Admission admission,
            ReservationChanges changes,
            ResetPropagation resets) {
        this.volume = volume;
        this.context = context;
        this.issuer = issuer;
        this.flushes = flushes;
        this.admission = admission;
        this.changes = changes;
        this.resets = resets;
    }

    void onControl(ProcessId from, ToOwner.Control message, long admission) {
        for (PendingControl control : controls) {
            if (control.from.equals(from) && control.message.id() == message.id()) {
                return; // a resend; the reply is pending
            }
        }
        PendingControl control =
                new PendingControl(from, message, admission, context.clock().nanos());
        if (!volume.isServing()) {
            answer(control, false);
            return;
        }
        noteAbort(control);
        controls.add(control);
        drop(control);
        answerReady();
    }

    /** Drops the covered parts that are not in flight. */
    private void drop(PendingControl control) {
        for (HostFence host : volume.fence().hosts()) {
            for (HostFence.Lane lane : host.lanes.values()) {
                for (OwnedPart part : List.copyOf(lane.waiting)) {
                    if (control.covers(part)) {
                        lane.waiting.remove(part);
                        if (lane.isPinged()) {
                            context.counters().refused(volume.id, Refusal.UNPROVEN);
                        }
                        volume.answer(part, dropped(control, part));
                    }
                }
            }
        }
        flushes.take(control).forEach(flush -> volume.answer(flush, dropped(control, flush)));
        for (OwnedPart part : List.copyOf(issuer.undecided())) {
            if (part.state == OwnedPart.State.ADMITTED && control.covers(part)) {
                issuer.decide(part, dropped(control, part));
            }
        }
        admission.advanceAll();
    }

    /** Invalidates tickets from before the abort on other paths. */
    private void noteAbort(PendingControl control) {
        if (control.isAbort() && context.rules().has(Rule.ABORT_MARK)) {
            volume.fence()
                    .noteAbort(
                            control.message.host(),
                            control.from,
                            control.message.scope().isOfAll());
        }
    }

    /** Returns the reply for a part that a pending request drops, or null. */
    @Nullable ToIngress answerIfDropped(OwnedPart part) {
        for (PendingControl control : controls) {
            if (control.covers(part) && part.admission <= control.admission) {
                return dropped(control, part);
            }
        }
        return null;
    }

    /** A settled part was not aborted, so its host may retry it. */
    private ToIngress dropped(PendingControl control, OwnedPart part) {
        return control.message.scope() == ToOwner.Scope.SETTLE
                ? part.refused(volume.accessEpoch, true, context.ticks().fresh())
                : part.failed(IoError.ABORTED);
    }

    /** Completes the requests that are ready. Called when a part completes. */
    void answerReady() {
        if (controls.isEmpty()) {
            return;
        }
        for (PendingControl control : List.copyOf(controls)) {
            boolean waits = !control.isAbort() || context.rules().has(Rule.ABORT_WAITS);
            if (control.isProving || (waits && isAwaiting(control))) {
                continue;
            }
            if (control.isAbort() && context.rules().has(Rule.PROOF)) {
                control.isProving = true;
                noteAbort(control);
                context.proof().afterBarrier(() -> finish(control));
            } else {
                finish(control);
            }
        }
    }

    private boolean isAwaiting(PendingControl control) {
        for (OwnedPart part : issuer.undecided()) {
            if (control.waitsFor(part, context.rules())) {
                return true;
            }
        }
        return false;
    }

    /**
     * A reset or a nexus loss also releases an SPC-2 reservation (SPC-2 section 5.5.1). A reset
     * also clears write protection, since mode parameters revert to their defaults (SPC-4 section
     * 5.10).
     */
    private void finish(PendingControl control) {
        if (volume.isServing()
                && (changes.endLegacy(held -> endsWith(control, held), () -> finish(control))
                        || (control.message.scope().reset() != null
                                && changes.endProtection(() -> finish(control))))) {
            control.isProving = true;
            return;
        }
        if (!volume.isServing() || !controls.contains(control)) {
            return;
        }
        Reset reset = control.message.scope().reset();
        if (reset == null) {
            conclude(control);
        } else {
            // The requester may immediately check through another node, and expects the unit
            // attention there.
            control.isProving = true;
            resets.broadcast(control, reset, () -> conclude(control));
        }
    }

    private void conclude(PendingControl control) {
        if (volume.isServing() && controls.remove(control)) {
            answer(control, true);
        }
    }

    private static boolean endsWith(PendingControl control, LegacyReservation held) {
        return control.message.scope().reset() != null
                || (control.message.scope() == ToOwner.Scope.NEXUS
                        && held.ingress().equals(control.from)
                        && held.association() == control.message.association());
    }

    /** Logs why an abort is late. */
    void onTimer() {
        long now = context.clock().nanos();
        for (PendingControl control : controls) {
            if (control.isAbort() && !control.isExplained && now - control.nanos >= LATE_NANOS) {
                control.isExplained = true;
                LOG.warn(
                        "{}: {} asked by {} for {} is not done after {} s: {}",
                        volume.id,
                        control.message.scope(),
                        control.from,
                        control.message.host(),
                        TimeUnit.NANOSECONDS.toSeconds(now - control.nanos),
                        reason(control));
            }
        }
    }

    private String reason(PendingControl control) {
        if (control.isProving) {
            return "Raft has not confirmed yet that this node still owns the volume";
        }
        SortedSet<PgId> groups = new TreeSet<>();
        int parts = 0;
        for (OwnedPart part : issuer.undecided()) {
            if (control.waitsFor(part, context.rules())) {
                parts++;
                groups.add(issuer.group(part));
            }
        }
        return parts + " requests are in flight at placement groups " + groups;
    }

    /** Redirects all requests to the next owner, since this one is deposed or about to be. */
    void cancelAll() {
        controls.forEach(control -> answer(control, false));
        controls.clear();
    }

    private void answer(PendingControl control, boolean isDone) {
        context.post()
                .send(
                        control.from.node(),
                        new ToIngress.ControlDone(
                                control.from.incarnation(), control.message.id(), isDone));
    }
}

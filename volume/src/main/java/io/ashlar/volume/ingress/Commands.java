package io.ashlar.volume.ingress;

import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.ingress.context.Servings;
import io.ashlar.volume.ingress.management.CopyPoints;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.rules.Visibility;
import io.ashlar.volume.wire.Action;
import io.ashlar.volume.wire.Stamp;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Forwards commands to their owners and collects the replies. Owned by the volume shard.
 *
 * <p>A command completes only when all of its parts have: executed or rejected by the owner, or
 * settled by a control request after a broken stream or an owner change. So no part of a completed
 * command remains anywhere, and aborting its retry is sufficient.
 */
final class Commands {
    /** A part that was sent to an owner. */
    private static final class SentPart {
        final long number;
        final PendingCommand command;
        final int index;
        final Action action;
        final ProcessId owner;
        final long accessEpoch;
        boolean isSettling;

        /** When its owner was first seen to have handed the volume over, or 0. */
        long movedNanos;

        SentPart(
                long number,
                PendingCommand command,
                int index,
                Action action,
                VolumeRecord volume) {
            this.number = number;
            this.command = command;
            this.index = index;
            this.action = action;
            this.owner = volume.owner();
            this.accessEpoch = volume.accessEpoch();
        }
    }

    /**
     * A part that its owner returned during a move, waiting for the view to show the next owner.
     */
    private record MovedPart(PendingCommand command, int index, Action action, long accessEpoch) {}

    private final IngressContext context;
    private final Controls controls;
    private final Servings servings;
    private final InFlight inFlight;
    private final UseGate uses;
    private final WriteGate gate;
    private final CopyPoints copyPoints;
    private final CopyReads copyReads;

    /** Runs a task once this node's hosts have received all events issued so far. */
    private final Consumer<Runnable> afterEventsDelivered;

    /** In the order of their numbers. */
    private final Map<Long, SentPart> sent = new LinkedHashMap<>();

    private final List<MovedPart> moved = new ArrayList<>();

    /** Rejected commands, delayed until a retry can succeed. */
    private final List<PendingCommand> held = new ArrayList<>();

    Commands(
            IngressContext context,
            Controls controls,
            Servings servings,
            CopyPoints copyPoints,
            CopyReads copyReads,
            NodeLoad load,
            UseGate uses,
            Consumer<Runnable> afterEventsDelivered) {
        this.afterEventsDelivered = afterEventsDelivered;
        this.copyPoints = copyPoints;
        this.copyReads = copyReads;
        this.uses = uses;
        this.context = context;
        this.controls = controls;
        this.servings = servings;
        this.inFlight =
                new InFlight(
                        context,
                        load,
                        this::resume,
                        command -> reject(command, IoError.OVERLOADED));
        this.gate = new WriteGate(context, this::forward, this::refuse);
    }

    WriteGate gate() {
        return gate;
    }

    // ---- from the host

    void submit(PendingCommand command) {
        IoError refusal = check(command);
        if (refusal == null && !inFlight.tryAdd()) {
            refusal = IoError.OVERLOADED;
        }
        if (refusal != null) {
            answer(command, new IoResult.Failed(refusal));
            return;
        }
        command.association().commands.put(command.number, command);
        boolean isWrite = command.writeRange != null;
        if (!uses.isOpen(command.association(), command.volume(), isWrite)) {
            uses.await(
                    command.association(),
                    command.volume(),
                    ViewReport.Access.of(isWrite),
                    error -> onUseRecorded(command, error));
        } else if (inFlight.reserve(command)) {
            gate.submit(command);
        }
    }

    private void onUseRecorded(PendingCommand command, @Nullable IoError error) {
        if (command.isEnding) {
            return; // the abort or close completes it
        }
        if (error != null) {
            reject(command, error);
        } else if (inFlight.reserve(command)) {
            resume(command);
        }
    }

    private @Nullable IoError check(PendingCommand command) {
        AssociationState association = command.association();
        ControlState view = context.metadata().state();
        VolumeRecord volume = view.volumes().get(command.volume());
        if (association.isClosing) {
            return IoError.ABORTED;
        }
        if (volume == null || !association.sees(view, volume)) {
            return IoError.NO_SUCH_VOLUME;
        }
        IoError invalid = CommandChecks.check(command.request, volume);
        return invalid != null
                ? invalid
                : Visibility.refusal(view, association.id.host(), volume, command.request);
    }

    /** Continues a command that has waited. The view may have changed meanwhile. */
    private void resume(PendingCommand command) {
        IoError refusal = check(command);
        if (refusal == null) {
            gate.submit(command);
        } else {
            reject(command, refusal);
        }
    }

    private void reject(PendingCommand command, IoError error) {
        fail(command, error);
        conclude(command);
    }

    private void refuse(PendingCommand command) {
        reject(command, IoError.FENCED);
    }

    private void forward(PendingCommand command) {
        VolumeRecord volume = context.metadata().state().volumes().get(command.volume());
        if (volume == null) {
            reject(command, IoError.NO_SUCH_VOLUME);
        } else if (command.request instanceof IoRequest.WriteCopy copy) {
            readCopy(command, copy, volume);
        } else {
            begin(command, volume);
        }
    }

    /** Reads a copy's source, then writes it. The write keeps the command's original stamp. */
    private void readCopy(PendingCommand command, IoRequest.WriteCopy copy, VolumeRecord volume) {
        copyReads.read(
                copy,
                () -> !command.isEnding && !command.isConcluded,
                data -> {
                    IoRequest write =
                            data.isZero()
                                    ? new IoRequest.Zero(
                                            copy.volume(), copy.offset(), copy.length(), true)
                                    : new IoRequest.Write(
                                            copy.volume(), copy.offset(), data, false);
                    command.plan =
                            new PartPlan(
                                    write,
                                    null,
                                    PartPlan.knownChecksums(copy.offset(), data),
                                    volume.chunkBytes());
                    sendMore(command);
                },
                error -> {
                    fail(command, error);
                    sendMore(command);
                });
    }

    private void begin(PendingCommand command, VolumeRecord volume) {
        command.plan =
                new PartPlan(
                        command.request,
                        command.comparison,
                        command.checksums,
                        volume.chunkBytes());
        sendMore(command);
    }

    private void sendMore(PendingCommand command) {
        PartPlan plan = command.plan;
        while (plan != null
                && plan.hasNext()
                && command.error == null
                && !command.isEnding
                && command.inFlight < context.settings().commandPartsMax()) {
            send(command, command.partCount++, plan.next(), command.stamp);
        }
        if (command.inFlight > 0) {
            return;
        }
        boolean isDone = command.error == null && (plan == null || !plan.hasNext());
        if (isDone && !command.isFlushSent && needsFlush(command)) {
            command.isFlushSent = true;
            send(command, command.partCount++, new Action.Flush(), command.stamp);
            if (command.inFlight > 0) {
                return;
            }
            isDone = false; // the flush could not be sent
        }
        if (isDone || (command.error != null && !command.isEnding)) {
            conclude(command);
        }
    }

    /** Whether the command is a FUA write that still needs a flush. */
    private boolean needsFlush(PendingCommand command) {
        VolumeRecord volume = context.metadata().state().volumes().get(command.volume());
        return command.request instanceof IoRequest.Write write
                && write.forceUnitAccess()
                && volume != null
                && volume.traits().durability() == Durability.REPLICATED;
    }

    private void send(PendingCommand command, int index, Action action, long stamp) {
        ControlState view = context.metadata().state();
        VolumeRecord volume = view.volumes().get(command.volume());
        if (volume == null) {
            fail(command, IoError.NO_SUCH_VOLUME);
            return;
        }
        ProcessId owner = volume.owner();
        SentPart part = new SentPart(context.numbers().next(), command, index, action, volume);
        ConnectionState connection = command.connection;
        boolean isSent =
                context.post()
                        .send(
                                owner.node(),
                                new ToOwner.Part(
                                        part.number,
                                        command.association().number,
                                        connection.number,
                                        command.number,
                                        command.association().id.host(),
                                        command.association().id.initiatorPort(),
                                        command.volume(),
                                        index == 0,
                                        stamp(owner, stamp, command),
                                        former(volume, stamp, command),
                                        action));
        if (isSent) {
            sent.put(part.number, part);
            command.inFlight++;
        } else if (context.metadata().isInTouch()) {
            command.neededEpoch = Math.max(command.neededEpoch, volume.accessEpoch());
            fail(command, IoError.FENCED);
        } else {
            fail(command, IoError.UNREACHABLE);
        }
    }

    private Stamp stamp(ProcessId issuer, long stamp, PendingCommand command) {
        long tick = context.tickets().tick(issuer, stamp);
        // A late command that changes no data is harmless, and is not rejected.
        boolean needsRoundTrip =
                command.answersPings
                        || (command.writeRange != null && context.rules().has(Rule.ROUND_TRIP));
        long proven = needsRoundTrip ? command.connection.proven.tick(issuer) : tick;
        return new Stamp(issuer, tick, proven, command.answersPings);
    }

    /**
     * Returns the previous owner's ticket, if that owner handed the volume over and the ticket may
     * be needed.
     */
    private @Nullable Stamp former(VolumeRecord volume, long stamp, PendingCommand command) {
        ProcessId former = volume.former();
        if (former == null || !volume.isHandedOver()) {
            return null;
        }
        long servingTick = servings.tick(volume);
        Stamp own = stamp(volume.owner(), stamp, command);
        boolean isPast =
                servingTick > 0 && own.tick() >= servingTick && own.provenTick() >= servingTick;
        return isPast ? null : stamp(former, stamp, command);
    }

    /** Records the first error. */
    private static void fail(PendingCommand command, IoError error) {
        if (command.error == null) {
            command.error = error;
        }
    }

    // ---- from the owner

    void onDone(ProcessId from, ToIngress.PartDone answer) {
        SentPart part = take(from, answer.incarnation(), answer.part());
        if (part != null) {
            if (part.action instanceof Action.Read
                    || part.action instanceof Action.FindCopyPoint
                    || part.action instanceof Action.CompareAndWrite) {
                part.command.results.put(part.index, answer);
            }
            sendMore(part.command);
        }
    }

    void onFailed(ProcessId from, ToIngress.PartFailed answer) {
        SentPart part = take(from, answer.incarnation(), answer.part());
        if (part != null) {
            fail(part.command, answer.error());
            sendMore(part.command);
        }
    }

    void onRefused(ProcessId from, ToIngress.PartRefused answer) {
        SentPart part = take(from, answer.incarnation(), answer.part());
        if (part != null) {
            onRefused(part, answer.accessEpoch());
        }
    }

    /**
     * Fails the command; only its host may retry it (docs/dev/protocol.md, "No retries for hosts").
     */
    private void onRefused(SentPart part, long accessEpoch) {
        PendingCommand command = part.command;
        command.neededEpoch = Math.max(command.neededEpoch, accessEpoch);
        fail(command, IoError.FENCED);
        sendMore(command);
    }

    /**
     * Handles a part that its owner returned unadmitted, because the volume was moving. The part is
     * forwarded to the next owner with its original stamp. This is not a retry on the host's behalf
     * (docs/dev/protocol.md, "No retries for hosts"): only one instance exists, no owner has
     * executed it, and the same age checks apply at the next owner. A command that is aborted
     * meanwhile is not forwarded.
     */
    void onMoved(ProcessId from, ToIngress.PartMoved answer) {
        SentPart part = sent.get(answer.part());
        if (part != null && answer.accessEpoch() <= part.accessEpoch) {
            part = take(from, answer.incarnation(), answer.part());
            if (part != null) {
                onRefused(part, answer.accessEpoch()); // the owner's view is older than ours
            }
            return;
        }
        part = take(from, answer.incarnation(), answer.part());
        if (part != null) {
            part.command.inFlight++; // until it is sent again
            moved.add(new MovedPart(part.command, part.index, part.action, answer.accessEpoch()));
            sendMoved();
        }
    }

    private void sendMoved() {
        if (moved.isEmpty()) {
            return;
        }
        ControlState view = context.metadata().state();
        for (MovedPart part : List.copyOf(moved)) {
            PendingCommand command = part.command;
            VolumeRecord volume = view.volumes().get(command.volume());
            boolean isDue = volume == null || volume.accessEpoch() >= part.accessEpoch;
            if (!isDue || !moved.remove(part)) {
                continue;
            }
            command.inFlight--;
            if (command.isEnding) {
                fail(command, IoError.ABORTED); // never executed, and never will be
            } else if (command.error == null) {
                context.counters().forwarded.increment();
                boolean keepsStamp = context.rules().has(Rule.FORWARD_STAMP);
                send(
                        command,
                        part.index,
                        part.action,
                        keepsStamp ? command.stamp : context.tickets().arrivals());
            }
            sendMore(command);
        }
    }

    private @Nullable SentPart take(ProcessId from, long incarnation, long number) {
        SentPart part = sent.get(number);
        if (part == null
                || incarnation != context.post().self().incarnation()
                || !part.owner.equals(from)) {
            return null;
        }
        sent.remove(number);
        part.command.inFlight--;
        return part;
    }

    // ---- stream and owner changes

    /** Settles the parts sent to a peer, since they or their replies may be lost. */
    void onStreamLost(ProcessId peer) {
        settle(part -> part.owner.equals(peer));
    }

    void onView(ControlState view) {
        sendMoved();
        settleDeposed(view);
        releaseHeld();
    }

    /** Called frequently, since a previous owner may crash before returning all parts. */
    void onTimer() {
        settleDeposed(context.metadata().state());
        releaseHeld();
        gate.review();
    }

    private void settleDeposed(ControlState view) {
        long now = context.clock().nanos();
        long timeoutNanos = context.settings().moves().holdMax().toNanos();
        settle(part -> {
            VolumeRecord volume = view.volumes().get(part.command.volume());
            if (volume == null) {
                return true;
            }
            // An owner that handed the volume over is still up, and replies to each part.
            boolean isMoved =
                    volume.isHandedOver()
                            && part.owner.equals(volume.former())
                            && part.accessEpoch == volume.accessEpoch() - 1
                            && servings.isConnected(part.owner);
            if (isMoved && part.movedNanos == 0) {
                part.movedNanos = now;
            }
            boolean isAnswering = isMoved && now - part.movedNanos < timeoutNanos;
            return !volume.owner().equals(part.owner) && !isAnswering;
        });
    }

    /** Waits until these parts can no longer take effect, then treats them as rejected. */
    private void settle(Predicate<SentPart> isLost) {
        SortedMap<VolumeId, List<SentPart>> byVolume = new TreeMap<>();
        for (SentPart part : sent.values()) {
            if (!part.isSettling && isLost.test(part)) {
                part.isSettling = true;
                byVolume.computeIfAbsent(part.command.volume(), _ -> new ArrayList<>()).add(part);
            }
        }
        byVolume.forEach((volume, parts) ->
                controls.request(
                        volume,
                        ToOwner.Scope.SETTLE,
                        "",
                        0,
                        parts.getLast().number,
                        () -> onSettled(parts)));
    }

    private void onSettled(List<SentPart> parts) {
        for (SentPart part : parts) {
            if (sent.remove(part.number, part)) {
                part.command.inFlight--;
                onRefused(part, 0);
            }
        }
    }

    // ---- responses

    private void conclude(PendingCommand command) {
        if (command.isConcluded) {
            return;
        }
        if (command.error == null && command.request instanceof IoRequest.TakeCopyPoint take) {
            onCopyPointLookup(command, take);
            return;
        }
        if (command.error == null
                && command.request instanceof IoRequest.ChangeReservations
                && !command.areHostsNotified) {
            command.areHostsNotified = true;
            afterEventsDelivered.accept(() -> {
                if (!command.isEnding) {
                    conclude(command);
                }
            });
            return;
        }
        command.isConcluded = true;
        gate.review();
        IoError error = command.error;
        if (error == null) {
            answer(command);
        } else if (error == IoError.FENCED) {
            hold(command);
        } else {
            answer(command, new IoResult.Failed(error));
        }
    }

    /** Handles the owner's reply on whether an existing copy point can be reused. */
    private void onCopyPointLookup(PendingCommand command, IoRequest.TakeCopyPoint take) {
        Payload found = command.results.firstEntry().getValue().data();
        if (found.length() == 0) {
            freeze(command, take);
            return;
        }
        long number = ByteBuffer.wrap(found.toByteArray()).getLong();
        copyPoints.find(
                take.volume(),
                number,
                context.shard(),
                point -> {
                    if (point.isPresent() && !point.get().isExpired()) {
                        onTaken(command, new IoResult.CopyPointTaken(point.get()));
                    } else {
                        freeze(command, take);
                    }
                });
    }

    private void freeze(PendingCommand command, IoRequest.TakeCopyPoint take) {
        copyPoints.freeze(
                take.volume(), () -> retryLookup(command), result -> onTaken(command, result));
    }

    private void retryLookup(PendingCommand command) {
        VolumeRecord volume = context.metadata().state().volumes().get(command.volume());
        if (command.isEnding || command.isConcluded) {
            return;
        }
        if (volume == null) {
            onTaken(command, new IoResult.Failed(IoError.NO_SUCH_VOLUME));
            return;
        }
        command.partCount = 0;
        command.results.clear();
        begin(command, volume);
    }

    private void onTaken(PendingCommand command, IoResult result) {
        if (!command.isEnding && !command.isConcluded) {
            command.isConcluded = true;
            // The freeze bypasses admission, so it may have captured data written after an unmap.
            // This view includes the freeze, and therefore any unmap before it.
            ControlState view = context.metadata().state();
            VolumeRecord volume = view.volumes().get(command.volume());
            boolean isMapped =
                    volume != null
                            && Visibility.isVisible(view, command.association().id.host(), volume);
            answer(command, isMapped ? result : new IoResult.Failed(IoError.NO_SUCH_VOLUME));
        }
    }

    /**
     * Delays a rejection until the host's retry can succeed, since initiators retry only a few
     * times. A command that changes data is never retried on the host's behalf.
     */
    private void hold(PendingCommand command) {
        command.heldUntilNanos =
                context.clock().nanos() + context.settings().answerHoldMax().toNanos();
        held.add(command);
        releaseHeld();
    }

    void releaseHeld() {
        if (held.isEmpty()) {
            return;
        }
        long now = context.clock().nanos();
        ControlState view = context.metadata().state();
        for (PendingCommand command : List.copyOf(held)) {
            VolumeRecord volume = view.volumes().get(command.volume());
            boolean isServed = volume != null && servings.isServed(volume, command.neededEpoch);
            boolean isDue = volume == null || isServed || now - command.heldUntilNanos >= 0;
            if (!isDue || !held.remove(command)) {
                continue;
            }
            if (volume != null && isServed && isRetryable(command, view, volume)) {
                retry(command, volume);
            } else {
                forget(command);
                command.connection
                        .port
                        .shard()
                        .execute(() -> command.connection.port.refuse(command));
            }
        }
    }

    private static boolean isRetryable(
            PendingCommand command, ControlState view, VolumeRecord volume) {
        return command.request instanceof IoRequest.Read
                && !command.isRetried
                && Visibility.isVisible(view, command.association().id.host(), volume);
    }

    /**
     * Retries a rejected read once, with current tickets. This is harmless even if the host has
     * abandoned it. Boot firmware that reads over a different path than the last one treats BUSY as
     * a disk failure.
     */
    private void retry(PendingCommand command, VolumeRecord volume) {
        command.isRetried = true;
        command.isConcluded = false;
        command.error = null;
        command.partCount = 0;
        command.results.clear();
        command.stamp = context.tickets().arrivals();
        begin(command, volume);
    }

    private void answer(PendingCommand command) {
        forget(command);
        command.connection.port.shard().execute(() -> command.answer(command.assemble()));
    }

    private void answer(PendingCommand command, IoResult result) {
        forget(command);
        command.connection.port.shard().execute(() -> command.answer(result));
    }

    private void forget(PendingCommand command) {
        if (command.association().commands.remove(command.number, command)) {
            inFlight.remove(command);
        }
    }

    /** Completes a command that a control request has aborted. */
    void end(PendingCommand command) {
        command.isEnding = true;
        sent.values().removeIf(part -> part.command == command);
        moved.removeIf(part -> part.command == command);
        held.remove(command);
        gate.review();
        if (!command.isConcluded || command.error == IoError.FENCED) {
            command.isConcluded = true;
            answer(command, new IoResult.Failed(IoError.ABORTED));
        }
    }
}

package io.ashlar.volume.ingress.management;

import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Coordinates layer changes, from any node (docs/dev/protocol.md, "Barriers"). The owners of all
 * affected volumes drain and hold. One Raft command then changes the layers, conditional on the
 * access epochs at which they hold. Owned by the volume shard.
 */
public final class LayerChanges {
    /** Maximum concurrent changes. Further ones are rejected. */
    private static final int CHANGES_MAX = 256;

    private static final class Change {
        final List<VolumeId> volumes;
        final Function<SortedMap<VolumeId, Long>, Command> command;
        final Consumer<Outcome> done;
        final long deadlineNanos;

        /** The access epochs at which owners hold, for this attempt. */
        final SortedMap<VolumeId, Long> held = new TreeMap<>();

        long attempt;
        long attemptNanos;
        String problem = "no owner answers";

        Change(
                List<VolumeId> volumes,
                Function<SortedMap<VolumeId, Long>, Command> command,
                Consumer<Outcome> done,
                long deadlineNanos) {
            this.volumes = volumes;
            this.command = command;
            this.done = done;
            this.deadlineNanos = deadlineNanos;
        }
    }

    private final IngressContext context;

    /** Changes that are waiting for their owners, by attempt id. */
    private final SortedMap<Long, Change> awaitingOwners = new TreeMap<>();

    private int count;

    public LayerChanges(IngressContext context) {
        this.context = context;
    }

    /**
     * Starts a change.
     *
     * @param volumes the affected volumes, distinct
     * @param command builds the Raft command from the access epochs at which the owners hold
     * @param done called once. Also receives a rejection if no command was submitted
     */
    public void change(
            List<VolumeId> volumes,
            Function<SortedMap<VolumeId, Long>, Command> command,
            Consumer<Outcome> done) {
        if (count >= CHANGES_MAX) {
            done.accept(refused("too many snapshots are being taken; try again"));
            return;
        }
        count++;
        long deadline = context.clock().nanos() + context.settings().moves().requestMax().toNanos();
        attempt(
                new Change(
                        volumes,
                        command,
                        outcome -> {
                            count--;
                            done.accept(outcome);
                        },
                        deadline));
    }

    private static Outcome refused(String message) {
        return new Outcome.Rejected(0, Reason.STALE, message);
    }

    private void attempt(Change change) {
        change.attempt = context.numbers().next();
        change.attemptNanos = context.clock().nanos();
        change.held.clear();
        awaitingOwners.put(change.attempt, change);
        ControlState view = context.metadata().state();
        for (VolumeId id : change.volumes) {
            VolumeRecord volume = view.volumes().get(id);
            if (volume == null && id.value() >= view.nextVolumeId()) {
                change.problem = "this node does not know " + id + " yet";
                retry(change);
                return;
            }
            if (volume == null) {
                release(change);
                change.done.accept(
                        new Outcome.Rejected(
                                0, Reason.NOT_FOUND, "there is no " + id + " any more"));
                return;
            }
            send(change, volume, false);
        }
        long attempt = change.attempt;
        long timeoutNanos =
                context.settings().moves().offerMax().toNanos()
                        + context.settings().moves().drainMax().toNanos();
        context.shard()
                .schedule(
                        timeoutNanos,
                        () -> {
                            if (awaitingOwners.containsKey(attempt)) {
                                retry(change);
                            }
                        });
    }

    public void onAnswer(ProcessId from, ToIngress.BarrierAnswer answer) {
        Change change = awaitingOwners.get(answer.id());
        if (change == null || answer.incarnation() != context.post().self().incarnation()) {
            return;
        }
        if (answer.accessEpoch() == 0) {
            VolumeRecord volume = context.metadata().state().volumes().get(answer.volume());
            change.problem =
                    "volume "
                            + (volume == null ? answer.volume() : volume.name())
                            + ": "
                            + answer.problem();
            retry(change);
            return;
        }
        change.held.put(answer.volume(), answer.accessEpoch());
        if (change.held.size() == change.volumes.size()) {
            submit(change);
        }
    }

    private void submit(Change change) {
        awaitingOwners.remove(change.attempt);
        context.metadata()
                .submit(
                        change.command.apply(
                                Collections.unmodifiableSortedMap(new TreeMap<>(change.held))),
                        context.shard(),
                        outcome -> {
                            if (outcome
                                    instanceof Outcome.Rejected(_, Reason reason, var message)) {
                                if (reason == Reason.STALE) {
                                    change.problem = message;
                                    retry(change);
                                    return;
                                }
                                release(change);
                            }
                            // Owners see an applied change in their view. After an unknown outcome,
                            // they make sure that it can no longer apply.
                            change.done.accept(outcome);
                        });
    }

    /**
     * Releases the barriers, and retries after a delay as long as the attempt took, since one
     * volume that cannot drain may have stalled the hosts of all others.
     */
    private void retry(Change change) {
        release(change);
        long now = context.clock().nanos();
        if (now > change.deadlineNanos) {
            change.done.accept(refused(change.problem + "; try again"));
        } else {
            long pause =
                    Math.max(context.settings().busyRetry().toNanos(), now - change.attemptNanos);
            context.shard().schedule(pause, () -> attempt(change));
        }
    }

    /** Releases the barriers of an attempt that was abandoned or rejected. */
    private void release(Change change) {
        awaitingOwners.remove(change.attempt);
        for (VolumeId id : change.volumes) {
            VolumeRecord volume = context.metadata().state().volumes().get(id);
            if (volume != null) {
                send(change, volume, true);
            }
        }
    }

    private void send(Change change, VolumeRecord volume, boolean isOver) {
        context.post()
                .send(
                        volume.owner().node(),
                        new ToOwner.Barrier(change.attempt, volume.id(), isOver));
    }
}

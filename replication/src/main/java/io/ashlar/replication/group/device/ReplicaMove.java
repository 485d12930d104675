package io.ashlar.replication.group.device;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.MoveOutcome;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.ChangeCursor;
import io.ashlar.replication.group.replica.ChangeRecord;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves a member's replica to another device of its node, while it stays a member
 * (docs/dev/protocol.md, "Moves between devices"). Confined to the group's shard.
 *
 * <pre>
 *   COPYING ──target complete──▶ PROPOSED ──newer configuration──▶ ENDED, on the device that it names
 *      └──────────cancelled or failed─────────────────────────────▶ ENDED, on the source
 * </pre>
 *
 * A proposal cannot be withdrawn. To cancel it, the source is proposed at the same epoch, and at
 * most one of the two applies.
 */
final class ReplicaMove implements Mirror.Listener {
    /** Half of the time after which the group would remove a member that stores nothing. */
    private static final long DELAY_NANOS_MAX = 5_000_000_000L;

    private static final long COPY_NANOS_MAX = 60_000_000_000L;

    /** For the writes before and after the copy, and for a listing, which is slow on a busy HDD. */
    private static final long IDLE_NANOS_MAX = 300_000_000_000L;

    private enum State {
        COPYING,
        PROPOSED,
        ENDED
    }

    private final GroupContext group;
    private final GroupEnvironment environment;
    private final ReplicaDevice device;
    private final ChunkDevice target;
    private final Consumer<MoveOutcome> done;
    private final Mirror mirror;
    private final ChunkCopier copier;
    private State state = State.COPYING;

    /** Why the move is being cancelled, or null. */
    private @Nullable String problem;

    private long epoch;
    private long submittedNanos;
    private long delayedWrite = -1;
    private long delayedNanos;
    private long progressBytes = -1;
    private long progressNanos;

    /**
     * @param epoch of the current configuration, of which this process is a member
     */
    ReplicaMove(
            GroupContext group,
            ReplicaDevice device,
            ChunkDevice target,
            long epoch,
            Consumer<MoveOutcome> done) {
        this.group = group;
        this.environment = group.environment();
        this.device = device;
        this.target = target;
        this.epoch = epoch;
        this.done = done;
        this.mirror =
                device.mirrorTo(target, group.environment().rules().has(Rule.MOVE_MIRRORED), this);
        this.copier = new ChunkCopier(group, device, mirror, this::checkSpace, this::onCopied);
    }

    /** Until the copy is complete, the target is marked like a learner that may lack any block. */
    void start(Replica replica) {
        LearnState incomplete =
                environment.rules().has(Rule.MOVE_MARKED) ? LearnState.INCOMPLETE : null;
        mirror.writeToTarget(
                List.of(
                        new StoreOp.PutState(group.id(), LearnState.encode(incomplete)),
                        new StoreOp.ReplaceLog(group.id(), replica.logAsSubmitted())),
                () -> {});
        // Completes after all earlier writes, which were not mirrored.
        mirror.write(
                List.of(new StoreOp.Committed(group.id(), replica.committed())),
                false,
                _ -> startCopy(replica));
    }

    /** If the source has refused an earlier entry, the target's log lists data that is missing. */
    private void startCopy(Replica replica) {
        String failure = replica.failure();
        if (failure != null) {
            cancel(failure);
        } else if (environment.rules().has(Rule.RECORD_MOVES)) {
            copyChanges(
                    replica.changes(), replica.changes().cursor(), replica.changes().generation());
        } else {
            copier.start();
        }
    }

    /**
     * Copies the change record before the chunks. Newer ranges reach the target by the mirror, and
     * so does the record's deletion.
     */
    private void copyChanges(ChangeRecord record, ChangeCursor cursor, long generation) {
        cursor.next(page -> {
            if (state != State.COPYING) {
                return;
            }
            Optional<StoreOp> history = record.storedHistory();
            if (record.generation() != generation || history.isEmpty()) {
                copier.start();
                return;
            }
            mirror.writeToTarget(
                    List.of(new StoreOp.NoteChanges(group.id(), page, true), history.get()),
                    cursor.isAtEnd()
                            ? copier::start
                            : () -> copyChanges(record, cursor, generation));
        });
    }

    @Override
    public void onWrite(List<StoreOp> ops) {
        copier.onWrite(ops);
    }

    @Override
    public void onRefused(ChunkDevice refusing) {
        cancel("device " + refusing.id() + " is full or has failed");
    }

    /** Cancels the move unless the target has its headroom. */
    private boolean checkSpace() {
        boolean fits = environment.rules().hasHeadroom(target.space());
        if (!fits) {
            cancel("device " + target.id() + " has too little free space");
        }
        return fits;
    }

    /**
     * The copier skips blocks that mirrored writes overwrite, and the target may still refuse those
     * writes. This empty write completes after them.
     */
    private void onCopied() {
        mirror.writeToTarget(
                List.of(new StoreOp.TrimLog(group.id(), 0)),
                () -> {
                    if (state == State.COPYING) {
                        removeMark();
                    }
                });
    }

    private void removeMark() {
        mirror.writeToTarget(
                List.of(new StoreOp.PutState(group.id(), LearnState.encode(null))),
                () -> {
                    if (state == State.COPYING) {
                        state = State.PROPOSED;
                        submit();
                    }
                });
    }

    /** The outcome is ignored: only a newer configuration shows that no submission can apply. */
    private void submit() {
        submittedNanos = environment.clock().nanos();
        environment
                .metadata()
                .submit(
                        new ClusterCommand.MoveReplica(
                                group.id(),
                                epoch,
                                environment.self(),
                                problem == null ? target.id() : device.id()),
                        group.shard(),
                        _ -> {});
    }

    /** Call for each configuration with a higher epoch, before the group acts on it. */
    void onConfig(PgConfig next) {
        epoch = next.epoch();
        settle(next);
        if (state == State.PROPOSED) {
            submit();
        }
    }

    /** Ends the move if a newer configuration has decided it. */
    void settle(PgConfig next) {
        Member self = next.members().get(environment.self().node());
        if (self == null || !next.isMember(environment.self())) {
            end("this node has left the group");
        } else if (state == State.PROPOSED && self.device().equals(target.id())) {
            device.switchTo(target);
            end(null);
        } else if (problem != null) {
            end(problem);
        }
    }

    void onTick(long nowNanos) {
        long delayed = mirror.delayedWrite();
        if (delayed < 0 || delayed != delayedWrite) {
            delayedWrite = delayed;
            delayedNanos = nowNanos;
        }
        if (copier.copiedBytes() != progressBytes) {
            progressBytes = copier.copiedBytes();
            progressNanos = nowNanos;
        }
        if (target.failure().isPresent() || device.failure().isPresent()) {
            cancel("a device has failed");
        } else if (nowNanos - delayedNanos > DELAY_NANOS_MAX
                || environment
                        .faults()
                        .slowness()
                        .hangs()
                        .isHung(environment.self().node(), target.id())) {
            cancel("device " + target.id() + " delays writes");
        } else if (copier.isStalled(nowNanos, COPY_NANOS_MAX) || waitsForHungDevice(nowNanos)) {
            cancel("a device hangs");
        }
        if (state == State.PROPOSED
                && nowNanos - submittedNanos > 2 * environment.settings().resendNanos()) {
            submit();
        }
        copier.proceed();
    }

    /** Also with no piece in flight. A stuck read of another replica does not end this move. */
    private boolean waitsForHungDevice(long nowNanos) {
        return state == State.COPYING
                && (copier.isIdle(nowNanos, IDLE_NANOS_MAX)
                        || (device.stalledNanos() > COPY_NANOS_MAX
                                && nowNanos - progressNanos > DELAY_NANOS_MAX));
    }

    /** Ends the move as soon as that is safe. It may still succeed. */
    void cancel(String reason) {
        if (state == State.COPYING) {
            end(reason);
        } else if (state == State.PROPOSED && problem == null) {
            problem = reason;
            submit();
        }
    }

    /**
     * Ends the move at once. The configuration must be unable to name another device than the
     * current one.
     *
     * @param reason null for success
     */
    void end(@Nullable String reason) {
        if (state != State.ENDED) {
            state = State.ENDED;
            copier.cancel();
            mirror.end(reason == null);
            environment.counters().moved.add(reason == null ? 1 : 0);
            done.accept(
                    reason == null
                            ? new MoveOutcome.Moved(copier.copiedBytes())
                            : new MoveOutcome.NotMoved(reason));
        }
    }

    boolean hasEnded() {
        return state == State.ENDED;
    }
}

package io.ashlar.replication.group.catchup;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ProcessId;
import io.ashlar.replication.CatchUpMethod;
import io.ashlar.replication.group.shared.CopyBudget;
import io.ashlar.replication.wire.CatchUpMessage.Join;
import io.ashlar.replication.wire.CatchUpProgress;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalLong;

/** A primary's state for one learner. Owned by the group's shard. */
public final class Learner {
    /**
     * Commits wait for a learner with more than this many unacknowledged entry bytes. Otherwise a
     * slow node that catches up on all groups at once would run out of memory.
     */
    private static final long BACKLOG_BYTES_MAX = 1 << 20;

    public final ProcessId process;

    /** The device that holds the learner's replica. Its membership will be bound to that device. */
    public final DeviceId device;

    /** The index of the targets under which it joined. */
    public final long targetsIndex;

    /** The bytes that it allows this process to have in flight, across all groups. */
    final long copyBytesMax;

    final long learnId;
    final CatchUpMethod method;

    /** The first chunk that is compared, or copied in a rebuild, like all after it. */
    private final Optional<ChunkId> comparedFrom;

    /** The sequence number of the first entry sent to it. */
    final long firstSequence;

    final CopyPlan plan = new CopyPlan();

    /** Whether the catch-up is over, by a promotion, an abort or the end of the term. */
    boolean isEnded;

    /** The work that this catch-up has done before {@link #comparedFrom}. */
    long missedBytesDone;

    /** The work that this and earlier catch-ups have done from there on. */
    long comparedBytes;

    /** The pace of its newest copy. */
    CopyBudget.Pace pace = CopyBudget.Pace.YIELDING;

    /** When its node last asked for the minimum rate, if it has. */
    private OptionalLong yieldNanos = OptionalLong.empty();

    /** Bytes read or sent that the learner has not acknowledged. */
    int bytesInFlight;

    /** When it began, or its device last completed a request of the catch-up. */
    long copiedNanos;

    /** When the last keepalive was sent. */
    long keepaliveNanos;

    /** Bytes of copies sent to it so far. */
    long copiedBytes;

    /** Whether LearnDone has been sent. */
    boolean doneSent;

    /** Whether it has caught up, durably. */
    boolean isCaughtUp;

    /** All entries from its start up to this one are durable on it. */
    long durable;

    /** Unacknowledged entries and their data sizes. */
    private final ArrayDeque<Sent> backlog = new ArrayDeque<>();

    private long backlogBytes;

    long progressNanos;

    private record Sent(long sequence, int bytes) {}

    Learner(
            ProcessId process,
            Join join,
            long learnId,
            CatchUpMethod method,
            CatchUpProgress progress,
            long nextSequence,
            long nowNanos) {
        this.process = process;
        this.device = join.device();
        this.targetsIndex = join.targetsIndex();
        this.copyBytesMax = join.copyBytesMax();
        this.learnId = learnId;
        this.method = method;
        this.comparedFrom = progress.unknownFrom();
        this.comparedBytes = progress.comparedBytes();
        this.firstSequence = nextSequence;
        this.durable = nextSequence - 1;
        this.progressNanos = nowNanos;
        this.keepaliveNanos = nowNanos;
        this.copiedNanos = nowNanos;
    }

    void onCompleted(ChunkId chunk, int bytes) {
        if (comparedFrom.isPresent() && chunk.compareTo(comparedFrom.get()) >= 0) {
            comparedBytes += bytes;
        } else {
            missedBytesDone += bytes;
        }
    }

    long completedBytes() {
        return missedBytesDone + comparedBytes;
    }

    void onYieldRequest(long nowNanos) {
        yieldNanos = OptionalLong.of(nowNanos);
    }

    /** Whether its node has asked for the minimum rate within this time. */
    boolean hasAskedToYield(long nowNanos, long withinNanos) {
        return yieldNanos.isPresent() && nowNanos - yieldNanos.getAsLong() < withinNanos;
    }

    void onSent(long sequence, int bytes) {
        backlog.addLast(new Sent(sequence, bytes));
        backlogBytes += bytes;
    }

    /** Handles the acknowledgement of all entries up to a sequence number. */
    void onDurable(long sequence) {
        durable = Math.max(durable, sequence);
        while (!backlog.isEmpty() && backlog.getFirst().sequence() <= durable) {
            backlogBytes -= backlog.removeFirst().bytes();
        }
    }

    /** Whether it has left many entries unacknowledged. */
    boolean isBehind() {
        return backlogBytes > BACKLOG_BYTES_MAX;
    }
}

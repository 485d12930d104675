package io.ashlar.replication.group.catchup;

import io.ashlar.common.BlockRange;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ProcessId;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** A primary's state for one learner. Owned by the group's shard. */
public final class Learner {
    public final ProcessId process;

    /** The device that holds the learner's replica. Its membership will be bound to that device. */
    public final DeviceId device;

    /** The index of the targets under which it joined. */
    public final long targetsIndex;

    /** The bytes that it allows this process to have in flight, across all groups. */
    final long copyBytesMax;

    final long learnId;
    final boolean full;

    /** Whether it already has a replica, and is missing only recent writes. */
    final boolean returns;

    /** The sequence number of the first entry sent to it. */
    final long firstSequence;

    /** Ranges still to be copied. */
    final ArrayDeque<BlockRange> copies = new ArrayDeque<>();

    /** The full comparison, if the logs do not overlap. */
    @Nullable ChunkMatch comparison;

    /** Whether all missing ranges have been queued in {@link #copies}. */
    boolean listed;

    /** The number of copies being read. */
    int reading;

    /** Bytes read or sent that the learner has not acknowledged. */
    int bytesInFlight;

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
            DeviceId device,
            long targetsIndex,
            long copyBytesMax,
            long learnId,
            boolean full,
            boolean returns,
            long nextSequence,
            long nowNanos) {
        this.process = process;
        this.device = device;
        this.targetsIndex = targetsIndex;
        this.copyBytesMax = copyBytesMax;
        this.learnId = learnId;
        this.full = full;
        this.returns = returns;
        this.listed = !full;
        this.firstSequence = nextSequence;
        this.durable = nextSequence - 1;
        this.progressNanos = nowNanos;
        this.keepaliveNanos = nowNanos;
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

    /** Returns the bytes of unacknowledged entries. */
    long backlogBytes() {
        return backlogBytes;
    }
}

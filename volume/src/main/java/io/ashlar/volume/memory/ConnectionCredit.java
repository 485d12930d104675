package io.ashlar.volume.memory;

import io.ashlar.common.Shard;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Admits one host connection's commands against its own limit and the node's {@link MemoryBudget}.
 * Commands that do not fit wait in FIFO order; the protocol's queue depth bounds their number.
 * Owned by the connection's shard.
 *
 * <p>A connection that holds memory tries again when it releases some. One that holds none waits in
 * the budget's line, so busy connections cannot starve it. While the budget is contended, a slow
 * reader runs one large command at a time.
 */
public final class ConnectionCredit {
    /** What a slow reader may hold in small commands. */
    private static final long SLOW_BYTES_MAX = 4L * MemoryBudget.SMALL_BYTES;

    /** A command that needs memory. */
    public interface Holder {
        boolean isOver();

        /** The command now holds these bytes, and must {@link #release} them. */
        void credited(int bytes);
    }

    private record Request(Holder holder, int bytes, Runnable next) {}

    private final long bytesMax;
    private final MemoryBudget.Share memory;
    private final MemoryBudget budget;
    private final HostOutput output;
    private final ArrayDeque<Request> waiting = new ArrayDeque<>(0);
    private final Runnable wake;
    private long used;
    private @Nullable WaitingLine line;

    /** The command that counts against the slow readers' half, until its response is sent. */
    private @Nullable Holder slowHolder;

    private int slowBytes;

    /**
     * @param bytesMax the limit of the connection; a single command may exceed it
     * @param output is charged to {@code memory} from now on. Its owner must call {@link #admit}
     *     when it becomes writable or drained
     */
    public ConnectionCredit(
            long bytesMax, MemoryBudget.Share memory, HostOutput output, Shard shard) {
        this.bytesMax = bytesMax;
        this.memory = memory;
        this.budget = memory.budget();
        this.output = output;
        AtomicBoolean isWaking = new AtomicBoolean();
        this.wake =
                () -> {
                    if (isWaking.compareAndSet(false, true)) {
                        shard.execute(() -> {
                            isWaking.set(false);
                            admit();
                        });
                    }
                };
        output.chargeTo(memory);
    }

    /** Acquires memory only if it is available immediately. */
    public boolean tryTake(Holder holder, int bytes) {
        if (!waiting.isEmpty() || !acquire(holder, bytes, false)) {
            return false;
        }
        holder.credited(bytes);
        return true;
    }

    /** Acquires memory, waiting if necessary, and then runs {@code next}. */
    public void take(Holder holder, int bytes, Runnable next) {
        if (tryTake(holder, bytes)) {
            next.run();
        } else {
            waiting.add(new Request(holder, bytes, next));
            if (waiting.size() == 1) {
                admit();
            }
        }
    }

    /** Acquires memory for data that is already arriving, beyond any limit. */
    public void overdraw(Holder holder, int bytes) {
        memory.take(bytes);
        used += bytes;
        holder.credited(bytes);
    }

    /** Whether the connection's or the node's limit is exceeded. */
    public boolean isOverdrawn() {
        return used > bytesMax || memory.isOverdrawn();
    }

    /** Releases memory, and admits waiting commands. Call it for every command that ends. */
    public void release(int bytes) {
        used -= bytes;
        memory.release(bytes);
        admit();
    }

    public int waitingCount() {
        return waiting.size();
    }

    /** Removes a completed command from the queue. */
    public void forget(Holder holder) {
        waiting.removeIf(each -> each.holder == holder);
    }

    /** Admits waiting commands while memory is available. */
    public void admit() {
        if (slowHolder != null && (used == 0 || slowHolder.isOver()) && output.isDrained()) {
            slowHolder = null;
            budget.releaseSlow(slowBytes);
        }
        for (Request first = waiting.peek(); first != null; first = waiting.peek()) {
            if (first.holder.isOver()) {
                waiting.remove();
            } else if (acquire(first.holder, first.bytes, true)) {
                waiting.remove();
                first.holder.credited(first.bytes);
                first.next.run();
            } else {
                return;
            }
        }
        leaveLine();
    }

    private boolean acquire(Holder holder, int bytes, boolean mayWait) {
        boolean isSmall = bytes <= MemoryBudget.SMALL_BYTES;
        // A connection keeps its place in a line, although its output has recovered meanwhile.
        boolean isSlow =
                line != null ? line == budget.line(true) : budget.isContended() && output.isSlow();
        boolean isTaken;
        if (used == 0 && slowHolder == null && output.isDrained() && output.isWritable()) {
            isTaken = isSmall && memory.tryTakeWhole(bytes);
            if (!isTaken && !takeInTurn(holder, bytes, isSlow, mayWait)) {
                return false;
            }
            isTaken = true;
        } else {
            boolean fits =
                    isSlow
                            ? output.isDrained() && isSmall && used + bytes <= SLOW_BYTES_MAX
                            : used == 0 || used + bytes <= bytesMax;
            isTaken = fits && output.isWritable() && memory.tryTake(bytes);
        }
        leaveLine();
        if (isTaken) {
            used += bytes;
        }
        return isTaken;
    }

    /** Takes memory for the connection's only command, after those that have waited longer. */
    private boolean takeInTurn(Holder holder, int bytes, boolean isSlow, boolean mayWait) {
        WaitingLine wanted = budget.line(isSlow);
        if (mayWait && line == null) {
            // Join before the attempt, so that a release in between is not missed.
            line = wanted;
            wanted.join(wake);
        }
        if (!wanted.isTurnOf(wake) || !memory.tryTakeFirst(bytes, isSlow)) {
            return false;
        }
        if (isSlow) {
            slowHolder = holder;
            slowBytes = bytes;
        }
        return true;
    }

    private void leaveLine() {
        WaitingLine former = line;
        if (former != null) {
            line = null;
            former.leave(wake);
        }
    }
}

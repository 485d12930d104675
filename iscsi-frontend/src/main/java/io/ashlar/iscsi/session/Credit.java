package io.ashlar.iscsi.session;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * Limits the in-flight bytes of one connection. Requests that do not fit wait in FIFO order; the
 * command window bounds their number. Owned by the connection's shard.
 */
final class Credit {
    private record Waiting(Task task, long bytes, Runnable next) {}

    private final long bytesMax;
    private final BooleanSupplier isWritable;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long used;

    /**
     * @param isWritable whether the initiator is reading its responses; if not, no request is
     *     admitted
     */
    Credit(long bytesMax, BooleanSupplier isWritable) {
        this.bytesMax = bytesMax;
        this.isWritable = isWritable;
    }

    /** Acquires credit only if it is available immediately. */
    boolean tryTake(long bytes) {
        if (!waiting.isEmpty() || !fits(bytes)) {
            return false;
        }
        used += bytes;
        return true;
    }

    /** Acquires credit, waiting if necessary, and then runs {@code next}. */
    void take(Task task, long bytes, Runnable next) {
        if (tryTake(bytes)) {
            task.credited(bytes);
            next.run();
        } else {
            waiting.add(new Waiting(task, bytes, next));
        }
    }

    void release(long bytes) {
        used -= bytes;
        admit();
    }

    int waitingCount() {
        return waiting.size();
    }

    /** Removes a completed task from the queue. */
    void forget(Task task) {
        waiting.removeIf(each -> each.task() == task);
    }

    /** Admits waiting tasks while credit is available. */
    void admit() {
        Waiting first = waiting.peek();
        while (first != null && (first.task().isOver() || fits(first.bytes()))) {
            waiting.remove();
            if (!first.task().isOver()) {
                used += first.bytes();
                first.task().credited(first.bytes());
                first.next().run();
            }
            first = waiting.peek();
        }
    }

    /** One command always fits, however large. */
    private boolean fits(long bytes) {
        return isWritable.getAsBoolean() && (used == 0 || used + bytes <= bytesMax);
    }
}

package io.ashlar.common.load;

import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs workloads on one volume, over the protocol of a subclass. Not thread-safe. */
public abstract class Initiator implements AutoCloseable {
    /** The result of {@link #answer} for a PDU that completes no command. */
    static final int NONE = 0xFFFF_FFFF;

    static final int TIMEOUT_MILLIS = 30_000;

    /** The largest command. */
    static final int BYTES_MAX = 1 << 20;

    /**
     * A workload.
     *
     * @param writePercent the share of writes; the other commands are reads
     * @param bytes per command
     * @param depth the queue depth
     * @param inOrder sequential from offset 0, or random
     * @param span how many of the volume's bytes are used
     */
    public record Load(int writePercent, int bytes, int depth, boolean inOrder, long span) {}

    /** A command in flight. */
    record Task(boolean isWrite, long offset, int bytes, long beganNanos) {
        /** Whether the command may be sent again at the target's request. */
        boolean mayRepeat() {
            return System.nanoTime() - beganNanos < TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        }
    }

    /** The data of every write. */
    final byte[] payload = new byte[BYTES_MAX];

    private final SplittableRandom random = new SplittableRandom(1);

    private final AtomicLong completed = new AtomicLong();

    Initiator() {
        random.nextBytes(payload);
    }

    /** The number of completed commands of all workloads. Thread-safe. */
    public final long completed() {
        return completed.get();
    }

    /** Whether the target accepts another command. */
    abstract boolean maySend();

    /** Sends a command; it may stay buffered until {@link #flush}. */
    abstract void command(int tag, Task task) throws IOException;

    abstract void flush() throws IOException;

    /**
     * Handles one PDU; returns the tag of the command that it completes, or {@link #NONE}.
     *
     * @param tasks by tag
     */
    abstract int answer(Task[] tasks) throws IOException;

    @Override
    public abstract void close() throws IOException;

    /**
     * Runs a workload for the given time.
     *
     * @return each command's latency in nanoseconds, in completion order
     */
    public final long[] run(Load load, long nanos) throws IOException {
        return run(load, nanos, Long.MAX_VALUE);
    }

    /** Like {@link #run(Load, long)}, but also ends after a number of commands. */
    public final long[] run(Load load, long nanos, long commandsMax) throws IOException {
        Task[] tasks = new Task[load.depth];
        long[] took = new long[1 << 12];
        int ended = 0;
        int underWay = 0;
        long places = load.span / load.bytes;
        long started = 0;
        long end = System.nanoTime() + nanos;
        while (true) {
            for (int tag = 0; tag < tasks.length && System.nanoTime() - end < 0; tag++) {
                if (tasks[tag] == null && started < commandsMax && maySend()) {
                    long place = load.inOrder ? started % places : random.nextLong(places);
                    boolean isWrite = random.nextInt(100) < load.writePercent;
                    tasks[tag] =
                            new Task(isWrite, place * load.bytes, load.bytes, System.nanoTime());
                    command(tag, tasks[tag]);
                    started++;
                    underWay++;
                }
            }
            flush();
            if (underWay == 0) {
                return Arrays.copyOf(took, ended);
            }
            int tag = answer(tasks);
            if (tag != NONE) {
                took = ended == took.length ? Arrays.copyOf(took, 2 * ended) : took;
                took[ended++] = System.nanoTime() - tasks[tag].beganNanos;
                tasks[tag] = null;
                underWay--;
                completed.lazySet(completed.get() + 1);
            }
        }
    }
}

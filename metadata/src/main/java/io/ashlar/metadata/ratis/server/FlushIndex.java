package io.ashlar.metadata.ratis.server;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIndex;

/**
 * A log's flush index, without the entries that are being truncated. Ratis replaces conflicting
 * entries in memory at once, but lowers its index only when the file is truncated. Meanwhile the
 * new entries would count as durable, in acknowledgements, commits and a leader's majority.
 *
 * <p>Ratis's own index keeps the value, since the log's thread may be updating it when this wrapper
 * replaces it. Ratis uses only the three methods that are overridden here.
 */
public final class FlushIndex extends RaftLogIndex {
    private final RaftLogIndex flushed;

    /** The last index that each pending truncation keeps, in their order. */
    private final Queue<Long> truncations = new ArrayDeque<>();

    FlushIndex(RaftLogIndex flushed) {
        super("flushIndex", RaftLog.INVALID_LOG_INDEX);
        this.flushed = flushed;
    }

    /** Installs the wrapper if necessary. The caller must hold the log's write lock. */
    public static FlushIndex of(RaftLog log) {
        try {
            Object worker = field(log, "fileLogWorker").get(log);
            Field index = field(worker, "flushIndex");
            RaftLogIndex present = (RaftLogIndex) index.get(worker);
            FlushIndex wrapper = present instanceof FlushIndex own ? own : new FlushIndex(present);
            index.set(worker, wrapper);
            return wrapper;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of Ratis", e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Call it before Ratis queues the truncation of the entries from {@code first} on. */
    public synchronized void onTruncation(long first) {
        truncations.add(first - 1);
    }

    @Override
    public synchronized long get() {
        long index = flushed.get();
        for (long kept : truncations) {
            index = Math.min(index, kept);
        }
        return index;
    }

    @Override
    public boolean updateIncreasingly(long index, Consumer<Object> log) {
        return flushed.updateIncreasingly(index, log);
    }

    /** Ends the oldest truncation, or follows a received snapshot, which drops all queued tasks. */
    @Override
    public synchronized boolean setUnconditionally(long index, Consumer<Object> log) {
        Long kept = truncations.poll();
        if (kept == null || kept != index) {
            truncations.clear();
        }
        return flushed.setUnconditionally(index, log);
    }
}

package org.apache.ratis.server.raftlog.segmented;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.raftlog.RaftLog;

/** Blocks the thread that writes a log, as a hung disk does. Ratis's tasks are package-private. */
public final class HungLog extends SegmentedRaftLog.Task {
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private HungLog() {}

    /** Running the result ends the hang. */
    public static Runnable hang(RaftLog log) throws ReflectiveOperationException {
        Field worker = SegmentedRaftLog.class.getDeclaredField("fileLogWorker");
        Method add =
                SegmentedRaftLogWorker.class.getDeclaredMethod(
                        "addIOTask", SegmentedRaftLog.Task.class);
        worker.setAccessible(true);
        add.setAccessible(true);
        HungLog task = new HungLog();
        add.invoke(worker.get(log), task);
        return () -> task.released.complete(null);
    }

    @Override
    void execute() {
        released.join();
    }

    @Override
    long getEndIndex() {
        return RaftLog.INVALID_LOG_INDEX;
    }
}

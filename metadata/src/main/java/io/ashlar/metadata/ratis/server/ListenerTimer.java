package io.ashlar.metadata.ratis.server;

import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.RaftServer;

/**
 * Stops the thread of a listener's election timer, which never starts an election. The append that
 * gives the node a vote waits for that thread under Ratis's lock, and deadlocks if the thread has
 * just woken up and waits for the lock. Ratis starts a new timer for the voter.
 */
final class ListenerTimer {
    private ListenerTimer() {}

    /** Does nothing to a voter. The caller must not hold Ratis's lock. */
    static void stop(RaftServer.Division division) {
        Optional<Object> stopped;
        synchronized (division) {
            if (!division.getInfo().isListener()) {
                return;
            }
            var timer = (Optional<?>) call(call(division, "getRole"), "getFollowerState");
            stopped = timer.map(each -> call(each, "stopRunning"));
        }
        stopped.ifPresent(future -> ((CompletableFuture<?>) future).join());
    }

    private static Object call(Object owner, String name) {
        try {
            Method method = owner.getClass().getDeclaredMethod(name);
            method.setAccessible(true);
            return method.invoke(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of Ratis", e);
        }
    }
}

package io.ashlar.metadata.ratis;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Who sends the log to followers, while this node leads. Ratis makes them by its factory and
 * commits on another thread; this is how the one hears of the other. Safe for use by any thread.
 */
final class Appenders {
    private final Set<LogAppender> running = ConcurrentHashMap.newKeySet();
    private final LeadConfirmations lead = new LeadConfirmations(running);
    private volatile boolean hasRestarted;

    /** Adds this to a server's parameters, which hand it to the factory. */
    Parameters addTo(Parameters parameters) {
        parameters.put(Appenders.class.getName(), this, Appenders.class);
        return parameters;
    }

    /** Those of the server that is made with these parameters; of a mere client, new ones. */
    static Appenders of(Parameters parameters) {
        Appenders appenders =
                parameters == null
                        ? null
                        : parameters.get(Appenders.class.getName(), Appenders.class);
        return appenders == null ? new Appenders() : appenders;
    }

    void add(LogAppender appender) {
        running.add(appender);
    }

    void remove(LogAppender appender) {
        running.remove(appender);
    }

    /** Those whose threads run. */
    List<LogAppender> running() {
        return running.stream().filter(LogAppender::isRunning).toList();
    }

    void onRestart() {
        hasRestarted = true;
    }

    /** Whether Ratis has replaced a failed appender since {@link #forgetRestarts}. */
    boolean hasRestarted() {
        return hasRestarted;
    }

    void forgetRestarts() {
        hasRestarted = false;
    }

    /** What stands before every read. */
    LeadConfirmations lead() {
        return lead;
    }

    /** Wakes each, to tell its follower what is committed. */
    void onCommitted() {
        running.forEach(LogAppender::notifyLogAppender);
    }
}

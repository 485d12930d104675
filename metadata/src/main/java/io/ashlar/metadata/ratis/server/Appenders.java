package io.ashlar.metadata.ratis.server;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.server.leader.LogAppender;

/**
 * The leader's log appenders. Ratis creates them through its factory and commits on another thread;
 * this class connects the two. Thread-safe.
 */
public final class Appenders {
    private final Set<LogAppender> running = ConcurrentHashMap.newKeySet();
    private final LeadershipCheck lead = new LeadershipCheck(running);

    /** Adds this to a server's parameters, which hand it to the factory. */
    public Parameters addTo(Parameters parameters) {
        parameters.put(Appenders.class.getName(), this, Appenders.class);
        return parameters;
    }

    /** The instance of the server with these parameters; a new one for a client. */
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

    /** The appenders whose threads are running. */
    public List<LogAppender> running() {
        return running.stream().filter(LogAppender::isRunning).toList();
    }

    /** The leadership check that precedes every read. */
    public LeadershipCheck lead() {
        return lead;
    }

    /** Wakes each appender to send the new commit index. */
    public void onCommitted() {
        running.forEach(LogAppender::notifyLogAppender);
    }
}

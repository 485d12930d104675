package io.ashlar.metadata.ratis;

import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.metadata.engine.Voter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the leader to add this node as a listener, until that is known to be committed. The node's
 * own log is no proof: its newest configuration may be one that a deposed leader never committed,
 * or an old one from before the node lost its log. Thread-safe.
 */
final class Join {
    private static final Logger LOG = LoggerFactory.getLogger(Join.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final EngineConfig config;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private volatile boolean isComplete;

    /**
     * @param current the directory of Ratis's log, before Ratis starts
     */
    Join(EngineConfig config, Path current) {
        this.config = config;
        this.isComplete =
                config.voters().stream().anyMatch(voter -> voter.node().equals(config.node()))
                        || FirstStart.isMember(AppliedConfiguration.read(current), config.node());
    }

    /**
     * Whether this node has been a member. Only then does its absence from the leader's
     * configuration mean that it was removed.
     */
    boolean isComplete() {
        return isComplete;
    }

    /** Sends a request, unless one is in flight or none is needed. Does not block. */
    void attempt(LeaderClient leaders) {
        if (isComplete || !isAsking.compareAndSet(false, true)) {
            return;
        }
        leaders.follow(config.voters(), new Voter(config.node(), config.raftAddress()), TIMEOUT)
                .whenComplete((_, error) -> {
                    if (error == null) {
                        isComplete = true;
                    } else {
                        LOG.info(
                                "not added to the Raft configuration yet: {}",
                                RatisEngine.rootCause(error));
                    }
                    isAsking.set(false);
                });
    }
}

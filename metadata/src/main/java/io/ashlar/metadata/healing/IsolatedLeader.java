package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.planning.Links;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Detects that the Raft leader is isolated: its messages arrive, so followers keep it as leader,
 * but no request reaches it and the cluster cannot change. It then transfers leadership, trying
 * each other voter in turn, and tries again only after it has received from a majority or after a
 * delay. The delay keeps leadership from circulating when only the liveness paths, which are
 * separate from Raft's, are broken; the retry covers a transfer that no node could accept at first.
 *
 * <p>Pure; safety does not depend on it. Owned by one shard.
 */
public final class IsolatedLeader {
    /** A brief outage should cost less than an election. */
    static final Duration GRACE = Duration.ofMillis(500);

    /** After this time all voters are tried again. */
    static final Duration ROUND = Duration.ofSeconds(30);

    private final NodeId self;
    private final TreeSet<NodeId> asked = new TreeSet<>();
    private boolean wasConnected;
    private long isolatedSinceNanos = Long.MAX_VALUE;
    private long roundNanos;

    public IsolatedLeader(NodeId self) {
        this.self = self;
    }

    /**
     * Checks once; call it often, on every node.
     *
     * @param leads whether this node is the leader
     * @param isIsolated whether it receives from no majority of the voters
     * @return the node to transfer leadership to now, if any
     */
    public Optional<NodeId> check(
            List<NodeId> voters, boolean leads, boolean isIsolated, long nowNanos) {
        return check(voters, leads, isIsolated, GRACE, nowNanos);
    }

    /**
     * The same for a leader that has better successors. A broken link has already been confirmed,
     * and the node at its other end can change nothing, so there is no grace period then.
     */
    public Optional<NodeId> checkSuccessors(
            List<NodeId> successors, boolean leads, Links links, long nowNanos) {
        Duration grace = links.missing(self).isEmpty() ? GRACE : Duration.ZERO;
        return check(successors, leads, !successors.isEmpty(), grace, nowNanos);
    }

    private Optional<NodeId> check(
            List<NodeId> voters, boolean leads, boolean isIsolated, Duration grace, long nowNanos) {
        if (!isIsolated) {
            wasConnected = true;
            asked.clear();
            isolatedSinceNanos = Long.MAX_VALUE;
            return Optional.empty();
        }
        if (isolatedSinceNanos == Long.MAX_VALUE) {
            isolatedSinceNanos = nowNanos;
        }
        if (!leads || !wasConnected || nowNanos - isolatedSinceNanos < grace.toNanos()) {
            return Optional.empty();
        }
        if (!asked.isEmpty() && nowNanos - roundNanos >= ROUND.toNanos()) {
            asked.clear();
        }
        if (asked.isEmpty()) {
            roundNanos = nowNanos;
        }
        Optional<NodeId> next =
                voters.stream()
                        .filter(node -> !node.equals(self) && !asked.contains(node))
                        .findFirst();
        next.ifPresent(asked::add);
        return next;
    }
}

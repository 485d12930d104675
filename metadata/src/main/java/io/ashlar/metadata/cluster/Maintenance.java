package io.ashlar.metadata.cluster;

import io.ashlar.common.NodeId;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The reservation of a node's planned stop (docs/dev/protocol.md, "Maintenance").
 *
 * @param beganMillis since 1970; when it began, or was last extended
 * @param hosts those that had a path to the node; the end waits for these paths
 */
public record Maintenance(long beganMillis, long untilMillis, SortedSet<String> hosts) {
    public static final Duration DURATION_MAX = Duration.ofDays(1);
    public static final int HOSTS_MAX = 1024;

    /** The longest IQN or NQN. */
    public static final int HOST_NAME_MAX = 223;

    public Maintenance {
        hosts = Collections.unmodifiableSortedSet(new TreeSet<>(hosts));
    }

    /** Also true for a clock that is far behind, which would otherwise postpone the expiry. */
    public boolean hasExpired(long nowMillis) {
        return Math.abs(nowMillis - beganMillis) >= untilMillis - beganMillis;
    }

    /** The ids of the nodes that are in maintenance. */
    public static SortedSet<NodeId> nodesIn(Map<NodeId, NodeRecord> nodes) {
        return nodes.values().stream()
                .filter(NodeRecord::isInMaintenance)
                .map(NodeRecord::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Whether a group lacks a replica that is not on a node in maintenance.
     *
     * @param working the members that are in sync and work
     */
    public static boolean hasOtherFailure(
            PgConfig group, Pool pool, Collection<NodeId> working, Set<NodeId> inMaintenance) {
        Set<NodeId> accounted = new TreeSet<>(working);
        inMaintenance.stream()
                .filter(node -> group.targets().contains(node) || group.members().containsKey(node))
                .forEach(accounted::add);
        return accounted.size() < Math.min(pool.replicas(), group.targets().size());
    }
}

package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Tracks since when nodes have been unresponsive, while this process is the leader. Owned by one
 * shard.
 */
public final class Downtime {
    private final TreeMap<NodeId, Long> sinceNanos = new TreeMap<>();

    /** The unresponsive nodes, and those among them that have exceeded the away timeout. */
    public record Absent(SortedSet<NodeId> silent, SortedSet<NodeId> away) {}

    /** Resets the timers, because observations made as a follower are unreliable. */
    public void restart() {
        sinceNanos.clear();
    }

    /**
     * Updates the timers.
     *
     * @param isReachable whether a process has responded recently
     */
    public Absent update(ControlState state, Predicate<ProcessId> isReachable, long nowNanos) {
        long awayNanos = state.settings().away().toNanos();
        sinceNanos.keySet().retainAll(state.nodes().keySet());
        TreeSet<NodeId> silent = new TreeSet<>();
        TreeSet<NodeId> away = new TreeSet<>();
        for (NodeRecord node : state.nodes().values()) {
            if (isReachable.test(node.process())) {
                sinceNanos.remove(node.id());
                continue;
            }
            silent.add(node.id());
            long since = sinceNanos.computeIfAbsent(node.id(), _ -> nowNanos);
            if (nowNanos - since > awayNanos) {
                away.add(node.id());
            }
        }
        return new Absent(silent, away);
    }
}

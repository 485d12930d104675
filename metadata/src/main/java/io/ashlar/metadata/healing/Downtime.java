package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.Maintenance;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Tracks the {@link Absence} of all nodes, while this process is the leader. Owned by one shard.
 */
public final class Downtime {
    private final TreeMap<NodeId, Absence> absences = new TreeMap<>();

    /** The unresponsive nodes, and those among them that have exceeded the away timeout. */
    public record Absent(SortedSet<NodeId> silent, SortedSet<NodeId> away) {
        /** A node in maintenance is not away, but its time counts if the maintenance ends first. */
        Absent exceptMaintenance(ControlState state) {
            TreeSet<NodeId> unplanned = new TreeSet<>(away);
            unplanned.removeAll(Maintenance.nodesIn(state.nodes()));
            return new Absent(silent, unplanned);
        }
    }

    /** Resets the timers, because observations made as a follower are unreliable. */
    public void restart() {
        absences.clear();
    }

    /**
     * Updates the timers.
     *
     * @param isReachable whether a process has responded recently
     */
    public Absent update(ControlState state, Predicate<ProcessId> isReachable, long nowNanos) {
        absences.keySet().retainAll(state.nodes().keySet());
        TreeSet<NodeId> silent = new TreeSet<>();
        TreeSet<NodeId> away = new TreeSet<>();
        for (NodeRecord node : state.nodes().values()) {
            boolean isAbsent = !isReachable.test(node.process());
            if (isAbsent) {
                silent.add(node.id());
            }
            if (node.isInMaintenance() && !isAbsent) {
                absences.remove(node.id()); // a planned stop does not add to later outages
            }
            if (absences.computeIfAbsent(node.id(), _ -> new Absence())
                    .exceeds(state.settings().away(), isAbsent, nowNanos)) {
                away.add(node.id());
            }
        }
        return new Absent(silent, away);
    }
}

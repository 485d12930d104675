package io.ashlar.metadata.cluster;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the control state knows about its own past (docs/dev/protocol.md, "Diverged histories").
 *
 * @param segments of its {@link Timeline}
 * @param diverged nodes that have applied other commands, and keep their data; each until it
 *     registers again
 * @param restored the processes that have started with a disk that lacked committed entries; the
 *     newest of each node
 * @param highestRemovedId of the nodes that were removed since that is recorded, or 0
 */
public record History(
        List<Timeline.Segment> segments,
        SortedSet<NodeId> diverged,
        SortedSet<ProcessId> restored,
        int highestRemovedId) {
    public static final History NONE =
            new History(List.of(), Collections.emptySortedSet(), Collections.emptySortedSet(), 0);

    private static final long ID_MULTIPLIER = 0x9E3779B97F4A7C15L;

    public History {
        segments = List.copyOf(segments);
        diverged = Collections.unmodifiableSortedSet(new TreeSet<>(diverged));
        restored = Collections.unmodifiableSortedSet(new TreeSet<>(restored));
    }

    /** Whether the last command was of this Raft term. */
    public boolean isIn(long term) {
        return !segments.isEmpty() && segments.getLast().term() == term;
    }

    /**
     * Begins a segment.
     *
     * @param hash of its first command, which includes a random value
     */
    public History beginning(long term, long index, long hash) {
        long before = segments.isEmpty() ? 0 : segments.getLast().id();
        List<Timeline.Segment> next = new ArrayList<>(segments);
        next.add(new Timeline.Segment(term, index, before * ID_MULTIPLIER + hash));
        return new History(
                next.subList(Math.max(0, next.size() - Timeline.SEGMENTS_MAX), next.size()),
                diverged,
                restored,
                highestRemovedId);
    }

    public History withDiverged(NodeId node, boolean isDiverged) {
        TreeSet<NodeId> nodes = new TreeSet<>(diverged);
        boolean changes = isDiverged ? nodes.add(node) : nodes.remove(node);
        return changes ? new History(segments, nodes, restored, highestRemovedId) : this;
    }

    public History withRestored(ProcessId process) {
        TreeSet<ProcessId> processes = restoredBesides(process.node());
        processes.add(process);
        return new History(segments, diverged, processes, highestRemovedId);
    }

    private TreeSet<ProcessId> restoredBesides(NodeId node) {
        TreeSet<ProcessId> processes = new TreeSet<>(restored);
        processes.removeIf(process -> process.node().equals(node));
        return processes;
    }

    public History withRemoved(NodeId node) {
        return new History(
                segments,
                diverged,
                restoredBesides(node),
                Math.max(highestRemovedId, node.value()));
    }
}

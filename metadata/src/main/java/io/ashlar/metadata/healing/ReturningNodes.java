package io.ashlar.metadata.healing;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.state.ControlState;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Detects that a node under rebuild has returned. A node that has just died still counts as
 * responsive for some seconds, during which an operator may rightly request its rebuild, so it
 * counts as back only after responding for longer than that. Owned by one shard.
 */
final class ReturningNodes {
    /** More than twice the failure detection time. */
    private static final long NANOS = 10_000_000_000L;

    /** By rebuild job id: since when its node has been responding. */
    private final TreeMap<Long, Long> heardSinceNanos = new TreeMap<>();

    /** Returns the nodes that are back. */
    SortedSet<NodeId> update(ControlState state, SortedSet<NodeId> silent, long nowNanos) {
        Map<Long, NodeId> heard = new TreeMap<>();
        state.jobs()
                .open()
                .forEach(job -> {
                    if (job.kind() instanceof JobKind.Rebuild(var process)
                            && !silent.contains(process.node())) {
                        heard.put(job.id(), process.node());
                    }
                });
        heardSinceNanos.keySet().retainAll(heard.keySet());
        TreeSet<NodeId> back = new TreeSet<>();
        heard.forEach((job, node) -> {
            if (nowNanos - heardSinceNanos.computeIfAbsent(job, _ -> nowNanos) >= NANOS) {
                back.add(node);
            }
        });
        return back;
    }
}

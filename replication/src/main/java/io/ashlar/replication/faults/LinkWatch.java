package io.ashlar.replication.faults;

import io.ashlar.common.NodeId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.planning.Links.Link;
import io.ashlar.metadata.state.Sides;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Detects broken links: pairs of live nodes that cannot reach each other (docs/dev/protocol.md,
 * "Broken links"). Each heartbeat lists the nodes that its sender receives nothing from. A node is
 * live if any node receives from it.
 *
 * <p>Each method is one short critical section. {@link #links} may be called from any thread.
 */
public final class LinkWatch {
    /** The nodes that a peer could not receive from, as of its last heartbeat. */
    private record Report(SortedSet<NodeId> unheard, long atNanos) {}

    /** Two nodes, the lower id first. */
    private record Pair(NodeId one, NodeId other) {
        static Pair of(Link link) {
            return link.from().compareTo(link.to()) < 0
                    ? new Pair(link.from(), link.to())
                    : new Pair(link.to(), link.from());
        }
    }

    private final NodeId self;
    private final Clock clock;
    private final Supplier<FailoverTimers> timers;
    private final Map<NodeId, Report> reports = new TreeMap<>();

    /** Since when each node has been continuously live. */
    private final Map<NodeId, Long> aliveNanos = new TreeMap<>();

    private final Map<Pair, Verdict> verdicts = new LinkedHashMap<>();
    private long updatedNanos;
    private volatile Links links = Links.INTACT;

    LinkWatch(NodeId self, Clock clock, Supplier<FailoverTimers> timers) {
        this.self = self;
        this.clock = clock;
        this.timers = timers;
        this.updatedNanos = clock.nanos();
    }

    /** Returns the link states as of the last update. */
    public Links links() {
        return links;
    }

    /** Records a heartbeat, with the nodes that its sender receives nothing from. */
    public synchronized void onHeartbeat(NodeId from, Collection<NodeId> unheard) {
        reports.put(from, new Report(new TreeSet<>(unheard), clock.nanos()));
    }

    /**
     * Updates the link states. Called before each heartbeat.
     *
     * @param nodes all registered nodes
     * @param brokenData the directions that {@link DataLinks} has found broken; they count at once
     * @return the nodes that this one receives nothing from, to be sent in the heartbeat
     */
    public synchronized List<NodeId> update(
            Collection<NodeId> nodes, Sides sides, Collection<Link> brokenData) {
        long now = clock.nanos();
        long pausedNanos = now - updatedNanos - 2 * timers.get().heartbeatNanos();
        updatedNanos = now;
        if (pausedNanos > 0) {
            // This process was paused or late, so the peers' heartbeats may still be unread.
            reports.replaceAll(
                    (_, report) -> new Report(report.unheard, report.atNanos + pausedNanos));
            verdicts.values().removeIf(verdict -> verdict.holdDownNanos() == 0);
        }
        reports.keySet().retainAll(nodes);
        aliveNanos.keySet().retainAll(nodes);
        verdicts.keySet()
                .removeIf(pair -> !nodes.contains(pair.one) || !nodes.contains(pair.other));
        reports.remove(self);
        TreeSet<NodeId> unheard = new TreeSet<>(nodes);
        unheard.remove(self);
        unheard.removeIf(this::isHeard);
        reports.put(self, new Report(unheard, now));
        updateLiveNodes(nodes, now);
        TreeSet<Link> lost = lost();
        lost.addAll(brokenData);
        links = evaluate(lost, brokenData.stream().map(Pair::of).toList(), sides, now);
        return new ArrayList<>(unheard);
    }

    /** Whether any node received from this one, as of the last update. */
    synchronized boolean isAlive(NodeId node) {
        return aliveNanos.containsKey(node);
    }

    /** Whether this node itself received from that one, as of the last update. */
    synchronized boolean isHeard(NodeId node) {
        Report report = reports.get(node);
        return report != null && updatedNanos - report.atNanos < timers.get().silenceNanos();
    }

    private void updateLiveNodes(Collection<NodeId> nodes, long now) {
        for (NodeId node : nodes) {
            boolean lives = false;
            for (NodeId other : reports.keySet()) {
                lives |= isHeard(other) && (other.equals(node) || hears(other, node));
            }
            if (lives) {
                aliveNanos.putIfAbsent(node, now);
            } else {
                aliveNanos.remove(node);
            }
        }
    }

    private boolean hears(NodeId node, NodeId other) {
        Report report = reports.get(node);
        return report != null && !report.unheard.contains(other);
    }

    /** Returns the directions between live nodes in which nothing arrives. */
    private TreeSet<Link> lost() {
        TreeSet<Link> lost = new TreeSet<>();
        reports.forEach((to, report) -> {
            if (isHeard(to)) {
                for (NodeId from : report.unheard) {
                    if (aliveNanos.containsKey(from)) {
                        lost.add(new Link(from, to));
                    }
                }
            }
        });
        return lost;
    }

    private Links evaluate(TreeSet<Link> lost, List<Pair> confirmed, Sides sides, long now) {
        lost.forEach(link ->
                verdicts.computeIfAbsent(Pair.of(link), _ -> new Verdict(Symptom.SILENT_LINK)));
        TreeSet<Link> counting = new TreeSet<>();
        TreeSet<Link> restored = new TreeSet<>();
        verdicts.forEach((pair, verdict) -> {
            Link there = new Link(pair.one, pair.other);
            Link back = new Link(pair.other, pair.one);
            boolean isLost = lost.contains(there) || lost.contains(back);
            boolean areAlive = isAlive(pair.one) && isAlive(pair.other);
            if (confirmed.contains(pair)) {
                verdict.observe(Observation.FAULTY, 0, now);
            } else if (verdict.isHeldDown()) {
                verdict.observe(
                        isLost || areAlive ? Observation.faultyIf(isLost) : Observation.UNKNOWN,
                        now);
            } else {
                // Peers do not all notice a crashed node in the same heartbeat interval.
                long limitNanos = 2 * timers.get().heartbeatNanos();
                verdict.observe(
                        Observation.faultyIf(isLost && isSettled(pair, now)), limitNanos, now);
            }
            if (verdict.isHeldDown() && isLost) {
                counting.addAll(List.of(there, back));
            } else if (verdict.isHeldDown() && areAlive) {
                restored.add(there);
            }
        });
        verdicts.values().removeIf(Verdict::isBlank);
        counting.retainAll(lost);
        return counting.isEmpty() && restored.isEmpty()
                ? Links.INTACT
                : new Links(counting, restored, sides);
    }

    /** A node that has just started does not reach all peers at the same moment. */
    private boolean isSettled(Pair pair, long now) {
        return now - aliveNanos.getOrDefault(pair.one, now) > 2 * timers.get().leaseNanos()
                && now - aliveNanos.getOrDefault(pair.other, now) > 2 * timers.get().leaseNanos();
    }
}

package io.ashlar.replication.lease;

import io.ashlar.common.Clock;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.planning.Links.Link;
import io.ashlar.replication.ReplicationSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Detects broken links: pairs of live nodes that cannot reach each other (docs/protocol.md, "Broken
 * links"). Each heartbeat lists the nodes that its sender receives nothing from. A node is live if
 * any node receives from it.
 *
 * <p>To prevent flapping, a link counts as broken until it has been up for a hold-down time, which
 * doubles each time it breaks again soon.
 *
 * <p>Each method is one short critical section. {@link #links} may be called from any thread.
 */
public final class LinkWatch {
    /** The initial hold-down time. */
    static final long CALM_NANOS_MIN = 10_000_000_000L;

    static final long CALM_NANOS_MAX = 300_000_000_000L;

    /** A link's history is dropped after it has been up for this many hold-down times. */
    private static final int CALMS_KEPT = 10;

    private static final long NEVER = Long.MIN_VALUE;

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

    /** The history of a link that has been broken. */
    private static final class Trouble {
        long brokenNanos = NEVER;
        long wholeNanos = NEVER;
        long calmNanos;
        boolean counts;
    }

    private final NodeId self;
    private final Clock clock;
    private final long silenceNanos;
    private final long beaconNanos;
    private final Map<NodeId, Report> reports = new TreeMap<>();

    /** Since when each node has been continuously live. */
    private final Map<NodeId, Long> aliveNanos = new TreeMap<>();

    private final Map<Pair, Trouble> troubles = new LinkedHashMap<>();
    private long lookedNanos;
    private volatile Links links = Links.WHOLE;

    public LinkWatch(NodeId self, Clock clock, ReplicationSettings settings) {
        this.self = self;
        this.clock = clock;
        this.silenceNanos = settings.leaseNanos();
        this.beaconNanos = settings.beaconNanos();
        this.lookedNanos = clock.nanos();
    }

    /** Returns the link states as of the last update. */
    public Links links() {
        return links;
    }

    /** Records a heartbeat, with the nodes that its sender receives nothing from. */
    public synchronized void onBeacon(NodeId from, Collection<NodeId> unheard) {
        reports.put(from, new Report(new TreeSet<>(unheard), clock.nanos()));
    }

    /**
     * Updates the link states. Called before each heartbeat.
     *
     * @param nodes all registered nodes
     * @return the nodes that this one receives nothing from, to be sent in the heartbeat
     */
    public synchronized List<NodeId> look(Collection<NodeId> nodes) {
        long now = clock.nanos();
        long stood = now - lookedNanos - 2 * beaconNanos;
        lookedNanos = now;
        if (stood > 0) {
            // This process was paused or late, so the peers' heartbeats may still be unread.
            reports.replaceAll((_, report) -> new Report(report.unheard, report.atNanos + stood));
            troubles.values().forEach(trouble -> trouble.brokenNanos = NEVER);
        }
        reports.keySet().retainAll(nodes);
        aliveNanos.keySet().retainAll(nodes);
        troubles.keySet()
                .removeIf(pair -> !nodes.contains(pair.one) || !nodes.contains(pair.other));
        reports.remove(self);
        TreeSet<NodeId> unheard = new TreeSet<>(nodes);
        unheard.remove(self);
        unheard.removeIf(this::isHeard);
        reports.put(self, new Report(unheard, now));
        noteWhoLives(nodes, now);
        links = judge(lost(), now);
        return new ArrayList<>(unheard);
    }

    private boolean isHeard(NodeId node) {
        Report report = reports.get(node);
        return report != null && lookedNanos - report.atNanos < silenceNanos;
    }

    private void noteWhoLives(Collection<NodeId> nodes, long now) {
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

    private Links judge(TreeSet<Link> lost, long now) {
        lost.forEach(link -> troubles.computeIfAbsent(Pair.of(link), _ -> new Trouble()));
        TreeSet<Link> counting = new TreeSet<>();
        TreeSet<Link> mended = new TreeSet<>();
        troubles.entrySet()
                .removeIf(each -> {
                    Pair pair = each.getKey();
                    Link there = new Link(pair.one, pair.other);
                    Link back = new Link(pair.other, pair.one);
                    boolean isLost = lost.contains(there) || lost.contains(back);
                    boolean areAlive =
                            aliveNanos.containsKey(pair.one) && aliveNanos.containsKey(pair.other);
                    Trouble trouble = each.getValue();
                    look(trouble, isLost, areAlive, isSettled(pair, now), now);
                    if (trouble.counts && isLost) {
                        counting.addAll(List.of(there, back));
                    } else if (trouble.counts && areAlive) {
                        mended.add(there);
                    }
                    return isForgotten(trouble, now);
                });
        counting.retainAll(lost);
        return counting.isEmpty() && mended.isEmpty() ? Links.WHOLE : new Links(counting, mended);
    }

    /** A node that has just started does not reach all peers at the same moment. */
    private boolean isSettled(Pair pair, long now) {
        return now - aliveNanos.getOrDefault(pair.one, now) > 2 * silenceNanos
                && now - aliveNanos.getOrDefault(pair.other, now) > 2 * silenceNanos;
    }

    private void look(
            Trouble trouble, boolean isLost, boolean areAlive, boolean areSettled, long now) {
        if (!isLost) {
            trouble.brokenNanos = NEVER;
            if (!areAlive) {
                trouble.wholeNanos = NEVER;
            } else if (trouble.wholeNanos == NEVER) {
                trouble.wholeNanos = now;
            }
            trouble.counts &=
                    trouble.wholeNanos == NEVER || now - trouble.wholeNanos < trouble.calmNanos;
            return;
        }
        if (trouble.counts) {
            trouble.wholeNanos = NEVER;
            return;
        }
        // Peers do not all notice a crashed node in the same heartbeat interval.
        if (trouble.brokenNanos == NEVER || !areSettled) {
            trouble.brokenNanos = now;
        } else if (now - trouble.brokenNanos >= 2 * beaconNanos) {
            trouble.counts = true;
            trouble.wholeNanos = NEVER;
            trouble.calmNanos = Math.clamp(2 * trouble.calmNanos, CALM_NANOS_MIN, CALM_NANOS_MAX);
        }
    }

    private static boolean isForgotten(Trouble trouble, long now) {
        return !trouble.counts
                && trouble.brokenNanos == NEVER
                && (trouble.wholeNanos == NEVER
                        || now - trouble.wholeNanos >= CALMS_KEPT * trouble.calmNanos);
    }
}

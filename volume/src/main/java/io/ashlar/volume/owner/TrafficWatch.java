package io.ashlar.volume.owner;

import io.ashlar.common.NodeId;
import io.ashlar.volume.MoveSettings;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Samples the ingresses of a volume's commands, and decides whether its ownership should follow
 * them (docs/dev/protocol.md, "Moves"). A volume moves when one other node has had a clear majority
 * of both commands and bytes for several consecutive intervals. Hosts on different nodes produce no
 * such majority, and a host that alternates breaks the run. A single host that spreads its commands
 * over other nodes, and sends none to the owner, has no path to the owner: the volume moves to one
 * of those nodes, which the host then prefers.
 *
 * <p>After each owner change, the volume stays for a dwell time. That time doubles with each
 * implicit move that closely follows the previous one, which damps flapping, and resets after a
 * long stay. Owned by the volume shard.
 */
final class TrafficWatch {
    /** A stay of this many dwell times resets the dwell time. */
    private static final int SETTLED_DWELLS = 4;

    private static final class Share {
        long commands;
        long bytes;
    }

    private final MoveSettings settings;
    private final NodeId self;
    private final SortedMap<NodeId, Share> slice = new TreeMap<>();
    private @Nullable String sliceHost;
    private boolean hasSeveralHosts;

    /** The target of the last attempt that failed. */
    private @Nullable NodeId refusing;

    private long sliceNanos;
    private long dwellNanos;
    private long servingNanos;
    private long notBeforeNanos;
    private @Nullable NodeId candidateNode;
    private int streak;

    TrafficWatch(MoveSettings settings, NodeId self) {
        this.settings = settings;
        this.self = self;
    }

    /**
     * Called when this owner starts serving.
     *
     * @param dwell the minimum stay; 0 for a volume's first owner
     */
    void onServing(long now, long dwell) {
        servingNanos = now;
        sliceNanos = now;
        dwellNanos = Math.clamp(dwell, 0, settings.dwellMax().toNanos());
        notBeforeNanos = now + dwellNanos;
    }

    void onAdmitted(String host, NodeId ingress, int bytes) {
        hasSeveralHosts |= sliceHost != null && !sliceHost.equals(host);
        sliceHost = host;
        Share share = slice.computeIfAbsent(ingress, _ -> new Share());
        share.commands++;
        share.bytes += bytes;
    }

    /** Records a failed attempt, and delays the next one. */
    void onFailed(long now) {
        streak = 0;
        refusing = candidateNode;
        notBeforeNanos = Math.max(notBeforeNanos, now + settings.dwellMin().toNanos());
    }

    /** Closes the current interval if it is over. Returns the node to move to, or null. */
    @Nullable NodeId chooseTarget(long now) {
        if (now - sliceNanos < settings.slice().toNanos()) {
            return null;
        }
        sliceNanos = now;
        NodeId busiest = candidate();
        slice.clear();
        sliceHost = null;
        hasSeveralHosts = false;
        streak = busiest != null && busiest.equals(candidateNode) ? streak + 1 : 1;
        candidateNode = busiest;
        boolean isDue =
                settings.isImplicit()
                        && busiest != null
                        && !busiest.equals(self)
                        && streak >= settings.slices()
                        && now - notBeforeNanos >= 0;
        return isDue ? busiest : null;
    }

    private @Nullable NodeId candidate() {
        long commands = 0;
        long bytes = 0;
        for (Share share : slice.values()) {
            commands += share.commands;
            bytes += share.bytes;
        }
        if (commands < settings.commandsMin()) {
            return null;
        }
        for (Map.Entry<NodeId, Share> entry : slice.entrySet()) {
            Share share = entry.getValue();
            if (share.commands * 100 >= commands * settings.majorityPercent()
                    && share.bytes * 100 >= bytes * settings.majorityPercent()) {
                return entry.getKey();
            }
        }
        if (hasSeveralHosts || slice.containsKey(self)) {
            return null;
        }
        // The lowest id, not the busiest node, so that the choice is stable across intervals.
        return slice.keySet().stream()
                .filter(node -> !node.equals(refusing))
                .findFirst()
                .orElse(null);
    }

    /** Returns the dwell time for the next owner. */
    long nextDwellNanos(long now, boolean isImplicit) {
        long least = settings.dwellMin().toNanos();
        boolean isSettled = now - servingNanos > SETTLED_DWELLS * Math.max(dwellNanos, least);
        return isImplicit && !isSettled && dwellNanos > 0
                ? Math.clamp(2 * dwellNanos, least, settings.dwellMax().toNanos())
                : least;
    }
}

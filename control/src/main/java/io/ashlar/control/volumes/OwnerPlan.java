package io.ashlar.control.volumes;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Chooses moves of volumes from busy owners to less busy ones. Pure. */
final class OwnerPlan {
    /** A node is relieved only if its load exceeds the receiver's by this factor. */
    private static final double RATIO_MIN = 1.25;

    /** Smaller differences, such as three idle volumes, are not worth a move. */
    private static final double GAP_MIN = 3.5;

    /**
     * @param load 1 for an idle volume
     * @param candidates the nodes that may take it; empty if it must stay
     */
    record Volume(VolumeId id, NodeId owner, double load, Set<NodeId> candidates) {}

    private final Map<NodeId, Double> loads = new TreeMap<>();
    private final List<Volume> movable = new ArrayList<>();

    private OwnerPlan(List<Volume> volumes) {
        for (Volume volume : volumes) {
            loads.merge(volume.owner, volume.load, Double::sum);
            if (!volume.candidates.isEmpty()) {
                movable.add(volume);
            }
        }
    }

    /** Returns at most {@code max} moves, each of which makes the loads more even. */
    static Map<VolumeId, NodeId> moves(List<Volume> volumes, int max) {
        OwnerPlan plan = new OwnerPlan(volumes);
        Map<VolumeId, NodeId> moves = new LinkedHashMap<>();
        while (moves.size() < max && plan.addBest(moves)) {
            // each volume moves at most once
        }
        return moves;
    }

    private double load(NodeId node) {
        return loads.getOrDefault(node, 0.0);
    }

    /** Adds the move that lowers the sum of the squared loads most. */
    private boolean addBest(Map<VolumeId, NodeId> moves) {
        Volume best = null;
        NodeId receiver = null;
        double bestGain = 0;
        for (Volume volume : movable) {
            NodeId to =
                    volume.candidates.stream()
                            .min(
                                    Comparator.comparingDouble(this::load)
                                            .thenComparing(Comparator.naturalOrder()))
                            .orElseThrow();
            double gap = load(volume.owner) - load(to);
            double gain = volume.load * (gap - volume.load);
            // A move that merely reverses the difference would be undone by the next fluctuation.
            if (gap > GAP_MIN
                    && load(volume.owner) > RATIO_MIN * load(to)
                    && RATIO_MIN * volume.load < gap
                    && gain > bestGain) {
                best = volume;
                receiver = to;
                bestGain = gain;
            }
        }
        if (best == null || receiver == null) {
            return false;
        }
        movable.remove(best);
        loads.merge(best.owner, -best.load, Double::sum);
        loads.merge(receiver, best.load, Double::sum);
        moves.put(best.id, receiver);
        return true;
    }
}

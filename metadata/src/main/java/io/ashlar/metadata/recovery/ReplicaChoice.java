package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.recovery.Survey.Replica;
import io.ashlar.metadata.state.Recovery.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The replicas with which a placement group continues (docs/dev/protocol.md, "Recovered members").
 *
 * @param members with equal logs, each on another node; never empty
 * @param isInSync whether they have every acknowledged write of which the disks or the state know
 */
record ReplicaChoice(List<Found> members, Position position, boolean isInSync) {
    private static final Comparator<Found> BY_LOG =
            Comparator.comparingLong((Found found) -> found.replica.epoch())
                    .thenComparingLong(found -> found.replica.sequence());

    /** A replica and its node. */
    record Found(NodeId node, Replica replica) {
        /** Whether it has committed entries that the group's history lacks. */
        boolean isKeptIn(PgConfig group) {
            return group.restarts().exceededBy(replica.epoch(), replica.committed()).isPresent();
        }

        boolean isMemberOf(PgConfig group) {
            return group.members().values().stream()
                    .anyMatch(member -> member.device().equals(replica.device()));
        }

        static Found empty(NodeId node, PgId group, DeviceId device) {
            return new Found(node, new Replica(group, device, 0, 0, 0, false, List.of(), 0));
        }
    }

    /**
     * @param found all replicas of the group on the surveyed nodes
     * @param nodes the surveyed nodes; the first has a device
     * @param prefersKept which side continues if some replicas are kept; the two cannot be merged
     */
    static ReplicaChoice of(
            PgConfig group, List<Found> found, List<NodeRecord> nodes, boolean prefersKept) {
        if (found.stream().noneMatch(each -> each.isKeptIn(group))) {
            return of(group, found, nodes);
        }
        List<Found> side =
                found.stream().filter(each -> each.isKeptIn(group) == prefersKept).toList();
        ReplicaChoice own = of(group, side.isEmpty() ? found : side, nodes);
        return new ReplicaChoice(own.members, own.position, false);
    }

    private static ReplicaChoice of(PgConfig group, List<Found> found, List<NodeRecord> nodes) {
        boolean wasReconfigured =
                found.stream().anyMatch(each -> each.replica.epoch() > group.epoch());
        // Only a member or a learner gets entries of an epoch, so the logs outrank an older state.
        List<Found> candidates = wasReconfigured ? found : configured(group, found, nodes);
        List<Found> newest =
                newest(candidates.stream().filter(each -> !each.replica.isLearning()).toList());
        if (!newest.isEmpty()) {
            Position position = position(group, newest);
            if (found.stream().noneMatch(each -> each.replica.isAheadOf(position))) {
                return new ReplicaChoice(newest, position, true);
            }
        }
        Found best =
                found.stream()
                        .max(
                                Comparator.comparing((Found each) ->
                                                !each.replica.isLearning()
                                                        && each.replica.sequence() > 0)
                                        .thenComparing(BY_LOG))
                        .orElseGet(() -> anywhere(group.id(), nodes.getFirst()));
        return new ReplicaChoice(
                List.of(best), new Position(best.replica.epoch(), best.replica.sequence()), false);
    }

    /** A member's device has nothing of a group that was never written. */
    private static List<Found> configured(
            PgConfig group, List<Found> found, List<NodeRecord> nodes) {
        List<Found> members = new ArrayList<>();
        for (NodeRecord node : nodes) {
            Member member = group.members().get(node.id());
            if (member != null && node.devices().contains(member.device())) {
                members.add(
                        found.stream()
                                .filter(each -> each.replica.device().equals(member.device()))
                                .findFirst()
                                .orElseGet(
                                        () -> Found.empty(node.id(), group.id(), member.device())));
            }
        }
        return members;
    }

    private static List<Found> newest(List<Found> candidates) {
        Optional<Found> best = candidates.stream().max(BY_LOG);
        Set<NodeId> seen = new HashSet<>();
        return candidates.stream()
                .filter(each ->
                        BY_LOG.compare(each, best.orElseThrow()) == 0 && seen.add(each.node))
                .limit(Limits.MEMBERS_MAX)
                .toList();
    }

    private static Position position(PgConfig group, List<Found> members) {
        Replica replica = members.getFirst().replica;
        return new Position(Math.max(group.epoch(), replica.epoch()), replica.sequence());
    }

    private static Found anywhere(PgId group, NodeRecord node) {
        return Found.empty(
                node.id(), group, node.devices().get(group.index() % node.devices().size()));
    }

    Replica replica() {
        return members.getFirst().replica;
    }
}

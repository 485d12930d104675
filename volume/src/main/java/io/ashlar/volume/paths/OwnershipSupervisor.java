package io.ashlar.volume.paths;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.VolumeSettings;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reassigns the volumes of failed owners to live nodes (docs/dev/protocol.md, "One owner"), and
 * those of owners with broken links to better connected ones ("Broken links"). Runs on every node
 * but acts only on the Raft leader; if there are two, the compare-and-set on the access epoch
 * decides. Owned by the volume shard.
 */
public final class OwnershipSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(OwnershipSupervisor.class);

    private final Clock clock;
    private final Shard shard;
    private final MetadataClient metadata;
    private final BooleanSupplier isIsolated;
    private final Predicate<ProcessId> staysIsolated;
    private final Supplier<Links> links;
    private final Liveness liveness;
    private final VolumeSettings settings;

    /** Volumes with a proposal in flight, and their proposed owners. */
    private final SortedMap<VolumeId, NodeId> proposals = new TreeMap<>();

    /**
     * Since when each node has not been following the Raft log. Such a node may be reachable but
     * have a stale view.
     */
    private final SortedMap<NodeId, Long> lostSinceNanos = new TreeMap<>();

    private long checkedNanos;

    public OwnershipSupervisor(
            Clock clock,
            Shard shard,
            MetadataClient metadata,
            BooleanSupplier isIsolated,
            Predicate<ProcessId> staysIsolated,
            Supplier<Links> links,
            Liveness liveness,
            VolumeSettings settings) {
        this.clock = clock;
        this.shard = shard;
        this.metadata = metadata;
        this.isIsolated = isIsolated;
        this.staysIsolated = staysIsolated;
        this.links = links;
        this.liveness = liveness;
        this.settings = settings;
        this.checkedNanos = clock.nanos();
    }

    /**
     * Called between two calls of {@link #onTimer}, so that their interval is not mistaken for a
     * pause.
     */
    public void onLightTick() {
        checkStall(clock.nanos());
    }

    private void checkStall(long now) {
        boolean wasStalled = now - checkedNanos > silenceMaxNanos() / 2;
        checkedNanos = now;
        if (wasStalled) {
            // This process was paused, so the peers' messages may still be unread.
            liveness.restart();
            lostSinceNanos.clear();
        }
    }

    /** Called about every heartbeat interval. */
    public void onTimer() {
        long now = clock.nanos();
        checkStall(now);
        if (!metadata.isLeader() || isIsolated.getAsBoolean()) {
            lostSinceNanos.clear();
            return; // every node tracks liveness, so a new leader already knows which nodes are
            // down
        }
        ControlState view = metadata.state();
        trackFollowers(view, now);
        Hindrances hindrances = new Hindrances(links.get(), view);
        SortedMap<NodeId, Integer> load = new TreeMap<>();
        for (VolumeRecord volume : view.volumes().values()) {
            String reason = reasonToMove(volume, view);
            int hindrance = hindrances.of(volume.owner().node(), volume.pool());
            if ((reason == null && hindrance == 0) || proposals.containsKey(volume.id())) {
                continue;
            }
            if (load.isEmpty()) {
                view.volumes()
                        .values()
                        .forEach(each -> load.merge(nextOwner(each), 1, Integer::sum));
            }
            load.merge(nextOwner(volume), -1, Integer::sum);
            NodeRecord successor = successor(volume, view, hindrances, load);
            if (successor != null && reason != null) {
                propose(volume, successor, reason);
            } else if (successor != null
                    && hindrances.of(successor.id(), volume.pool()) < hindrance) {
                NodeId owner = volume.owner().node();
                propose(volume, successor, links.get().describe(owner));
            }
            load.merge(nextOwner(volume), 1, Integer::sum);
        }
    }

    private long silenceMaxNanos() {
        return settings.ownerSilenceNanos(metadata.timers());
    }

    private NodeId nextOwner(VolumeRecord volume) {
        return proposals.getOrDefault(volume.id(), volume.owner().node());
    }

    /** Caches how badly each node's broken links affect each pool. */
    private static final class Hindrances {
        private final Links links;
        private final ControlState view;
        private final SortedMap<Integer, SortedMap<NodeId, Integer>> known = new TreeMap<>();

        Hindrances(Links links, ControlState view) {
            this.links = links;
            this.view = view;
        }

        int of(NodeId node, int pool) {
            return links.areIntact()
                    ? 0
                    : known.computeIfAbsent(pool, _ -> new TreeMap<>())
                            .computeIfAbsent(node, n -> links.penalty(n, pool, view));
        }
    }

    private void trackFollowers(ControlState view, long now) {
        lostSinceNanos.keySet().retainAll(view.nodes().keySet());
        for (NodeId node : view.nodes().keySet()) {
            if (metadata.isFollowing(node)) {
                lostSinceNanos.remove(node);
            } else {
                lostSinceNanos.putIfAbsent(node, now);
            }
        }
    }

    /** Returns why the volume needs a new owner, or null. */
    private @Nullable String reasonToMove(VolumeRecord volume, ControlState view) {
        ProcessId owner = volume.owner();
        NodeRecord node = view.nodes().get(owner.node());
        if (node == null) {
            return "its node is not registered";
        }
        if (!node.process().equals(owner)) {
            return "its node has restarted";
        }
        if (clock.nanos() - lostSinceNanos.getOrDefault(owner.node(), clock.nanos())
                > settings.ownerSilenceMax().toNanos()) {
            return "its node does not follow the control log";
        }
        if (staysIsolated.test(owner)) {
            return "its node is isolated";
        }
        long silent = liveness.silentNanos(owner);
        return silent > silenceMaxNanos() ? "silent for " + silent / 1_000_000 + " ms" : null;
    }

    /**
     * Chooses the healthy node least affected by broken links, then one in the volume's site, then
     * the one with the fewest volumes, then the previous owner's node.
     */
    private @Nullable NodeRecord successor(
            VolumeRecord volume,
            ControlState view,
            Hindrances hindrances,
            SortedMap<NodeId, Integer> load) {
        NodeRecord best = null;
        String home = Topology.homeOf(view, volume);
        // When a site fails, its other nodes reach their timeouts just after the owner.
        Comparator<NodeRecord> order =
                Comparator.comparing((NodeRecord node) ->
                                !liveness.isHeard(node.process(), silenceMaxNanos() / 2))
                        .thenComparingInt(node -> hindrances.of(node.id(), volume.pool()));
        for (NodeRecord node : view.nodes().values()) {
            if (!node.takesVolumes()
                    || node.process().equals(volume.owner())
                    || !liveness.isHeard(node.process(), silenceMaxNanos())
                    || staysIsolated.test(node.process())
                    || lostSinceNanos.containsKey(node.id())) {
                continue;
            }
            int fewer = best == null ? -1 : order.compare(node, best);
            if (best == null
                    || fewer < 0
                    || (fewer == 0 && isBetter(node, best, home, load, volume))) {
                best = node;
            }
        }
        return best;
    }

    private static boolean isBetter(
            NodeRecord node,
            NodeRecord best,
            String home,
            SortedMap<NodeId, Integer> load,
            VolumeRecord volume) {
        if (node.isIn(home) != best.isIn(home)) {
            return node.isIn(home);
        }
        int loadOfNode = load.getOrDefault(node.id(), 0);
        int loadOfBest = load.getOrDefault(best.id(), 0);
        if (loadOfNode != loadOfBest) {
            return loadOfNode < loadOfBest;
        }
        return node.id().equals(volume.owner().node());
    }

    private void propose(VolumeRecord volume, NodeRecord successor, String reason) {
        LOG.info(
                "ownership of {} moves from {} to {} at access epoch {}: {}",
                volume.id(),
                volume.owner(),
                successor.process(),
                volume.accessEpoch() + 1,
                reason);
        proposals.put(volume.id(), successor.id());
        metadata.submit(
                new VolumeCommand.TakeOwnership(
                        volume.id(), volume.accessEpoch(), successor.process()),
                shard,
                outcome -> onOutcome(volume.id(), outcome));
    }

    private void onOutcome(VolumeId volume, Outcome outcome) {
        proposals.remove(volume);
        switch (outcome) {
            case Outcome.Applied _ -> {}
            case Outcome.Rejected(_, _, String message) ->
                    LOG.info("ownership of {} did not move: {}", volume, message);
            case Outcome.Unknown(String message) ->
                    LOG.info("ownership of {}: outcome unknown: {}", volume, message);
        }
    }
}

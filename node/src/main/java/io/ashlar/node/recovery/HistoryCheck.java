package io.ashlar.node.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.ControlPlaneRepair;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.node.exit.OperatorException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a starting node's history with that of the running nodes, before its engine takes part
 * in Raft (docs/protocol.md, "Diverged histories" and "Voters that go back in time").
 */
final class HistoryCheck {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCheck.class);

    /** The maximum number of peers whose states are compared if there is no leader. */
    private static final int VIEWS_MAX = 4;

    private final NodeId self;
    private final ControlPlaneRepair repair;
    private final ControlState newestExported;
    private final List<DiskExports.OnDisk> exports;
    private final List<Timeline> own;

    HistoryCheck(NodeId self, ControlPlaneRepair repair, DiskExports found) {
        this.self = self;
        this.repair = repair;
        this.newestExported = found.newest();
        // Exports from before a recovery say nothing about the generation of the Raft log.
        long generation = repair.storedGeneration().orElse(newestExported.recovery().generation());
        this.exports =
                found.working().stream().filter(each -> each.generation() == generation).toList();
        this.own =
                Stream.concat(
                                Stream.of(repair.storedTimeline()),
                                exports.stream().map(DiskExports.OnDisk::timeline))
                        .filter(timeline -> !timeline.segments().isEmpty())
                        .toList();
    }

    /** Whether this node has a timeline to compare. */
    boolean hasHistory() {
        return !own.isEmpty();
    }

    boolean divergesFrom(ControlState state) {
        return own.stream().anyMatch(state.timeline()::divergesFrom);
    }

    /**
     * Asks the leader, or else some of these nodes.
     *
     * @throws OperatorException if one has another history
     */
    void checkPeers(long generation, List<Voter> running) {
        if (!hasHistory()) {
            return;
        }
        List<Voter> asked =
                repair.leader(generation, running)
                        .map(List::of)
                        .orElse(running.subList(0, Math.min(VIEWS_MAX, running.size())));
        for (Voter peer : asked) {
            try {
                check(generation, peer, repair.stateOf(generation, peer));
            } catch (IOException e) {
                LOG.debug("cannot read the state of {}: {}", peer, e.toString());
            }
        }
    }

    /**
     * @throws OperatorException if the peer's state has another history. The divergence is reported
     *     to its cluster first
     */
    void check(long generation, Voter peer, ControlState state) {
        if (!divergesFrom(state)) {
            return;
        }
        try {
            if (!state.history().diverged().contains(self)) {
                repair.submit(generation, peer, state, new ClusterCommand.ReportDivergence(self));
            }
        } catch (IOException e) {
            LOG.warn("the cluster has not learned that this node has newer data: {}", e.toString());
        }
        throw OperatorException.start(
                "this node has newer data, and its history has diverged from that of node "
                        + peer.node().value()
                        + ": a voter was restored from an earlier image, or a recovery left it out. Nothing was"
                        + " changed. To keep that data, stop the other nodes and run 'ashlar recovery start' here;"
                        + " to lose it, run 'ashlar node rejoin --discard-newer-data'. If most nodes report this error, stop node "
                        + peer.node().value()
                        + " until the others have started");
    }

    /**
     * A replica that the cluster still lists as a member is not overwritten by a catch-up. It is
     * usable only if both histories agree on its pool's groups, volumes and layers.
     *
     * @param devices this node's working ones
     * @throws OperatorException if this node has such a replica, and they do not agree
     */
    void checkMayDiscard(ControlState cluster, Set<DeviceId> devices) {
        if (!divergesFrom(cluster)) {
            return;
        }
        for (Pool pool : cluster.pools().values()) {
            List<PgConfig> needed =
                    cluster.groupsOf(pool.id()).stream()
                            .filter(group -> deviceIn(group).filter(devices::contains).isPresent())
                            .toList();
            if (!needed.isEmpty() && !agreesOn(pool, needed, cluster)) {
                throw OperatorException.start(
                        "the cluster still needs this node's replicas of pool "
                                + pool.name()
                                + ", but their volumes, snapshots or groups differ between the two histories. Nothing"
                                + " was changed. If other nodes of the cluster have replicas of that pool, start them. Otherwise keep this node's data with 'ashlar recovery start', or delete the pool");
            }
        }
    }

    private boolean agreesOn(Pool pool, List<PgConfig> groups, ControlState cluster) {
        Pool ownPool = newestExported.pools().get(pool.id());
        Map<PgId, PgConfig> ownGroups = newestExported.placementGroups();
        return ownPool != null
                && ownPool.pgCount() == pool.pgCount()
                && layersIn(pool, newestExported).equals(layersIn(pool, cluster))
                && groups.stream()
                        .allMatch(group ->
                                Optional.ofNullable(ownGroups.get(group.id()))
                                        .flatMap(this::deviceIn)
                                        .equals(deviceIn(group)));
    }

    /**
     * A member that a recovery chose has incarnation 0. Its survey has accounted for its chunks.
     */
    private Optional<DeviceId> deviceIn(PgConfig group) {
        return Optional.ofNullable(group.members().get(self))
                .filter(member -> member.incarnation() != 0)
                .map(Member::device);
    }

    private static Map<VolumeId, VolumeLayers> layersIn(Pool pool, ControlState state) {
        Map<VolumeId, VolumeLayers> layers = new HashMap<>();
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.pool() == pool.id()) {
                layers.put(volume.id(), volume.layers());
            }
        }
        return layers;
    }

    /** The directories whose exports would refuse the next start in this cluster. */
    List<ExportDirectory> exportsOfOtherHistory(ControlState cluster) {
        return exports.stream()
                .filter(each -> cluster.timeline().divergesFrom(each.timeline()))
                .map(DiskExports.OnDisk::directory)
                .toList();
    }

    /** Whether the Raft log lacks entries that this node is known to have committed. */
    boolean hasGoneBack(long generation, List<Voter> running) {
        long committed =
                Math.max(
                        repair.commitIndexKnownTo(generation, running),
                        exports.stream()
                                .mapToLong(each -> each.timeline().index())
                                .max()
                                .orElse(0));
        OptionalLong last =
                committed > 0 ? repair.lastStoredIndex(generation) : OptionalLong.empty();
        if (last.isEmpty() || last.getAsLong() >= committed) {
            return false;
        }
        LOG.warn(
                "the Raft log of {} ends at index {}, but the node had committed {}: it was restored from an earlier image",
                self,
                last.getAsLong(),
                committed);
        return true;
    }
}

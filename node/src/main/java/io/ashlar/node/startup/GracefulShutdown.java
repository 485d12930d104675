package io.ashlar.node.startup;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.group.shared.HandOvers.ShutdownStage;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.statistics.IoSample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands off a node's roles before it stops, so that hosts barely notice. It moves its volumes,
 * transfers its primary roles, leaves its placement groups so that they do not wait for it, and
 * transfers Raft leadership. Each step has a timeout of a few seconds; ordinary failover covers the
 * rest. It returns at once if no node can take over, as when the whole cluster stops.
 */
record GracefulShutdown(
        ProcessId self,
        MetadataClient metadata,
        MetadataServer server,
        ReplicationNode groups,
        VolumeMoves moves,
        LongSupplier clockNanos) {
    private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);

    /** Concurrent moves; each pauses its hosts' I/O briefly. */
    private static final int MOVES_MAX = 8;

    private static final Duration VOLUMES_MAX = Duration.ofSeconds(10);
    private static final Duration GROUPS_MAX = Duration.ofSeconds(5);
    private static final Duration CONTROL_MAX = Duration.ofSeconds(2);
    private static final Duration SEAL_MAX = Duration.ofSeconds(5);
    private static final long POLL_MILLIS = 20;

    /** Time to learn that other nodes are shutting down too. */
    private static final long ANNOUNCE_MILLIS = 300;

    /**
     * Returns when all roles are handed off and the devices are sealed, or the timeouts have
     * passed.
     */
    void run() {
        handOff();
        var sealed = new CountDownLatch(1);
        groups.sealFragments(sealed::countDown);
        try {
            if (!sealed.await(SEAL_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "a device was not sealed in time; its fragments will be verified after the next start");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void handOff() {
        groups.leave(ShutdownStage.ANNOUNCED);
        if (hasNothingToHandOff()) {
            return;
        }
        long began = clockNanos.getAsLong();
        try {
            Thread.sleep(ANNOUNCE_MILLIS);
            if (successors().isEmpty()) {
                return;
            }
            groups.leave(ShutdownStage.HANDING_OVER);
            int volumes = moveVolumes();
            await(GROUPS_MAX, () -> primaryCount() == 0 || successors().isEmpty());
            groups.leave(ShutdownStage.LEAVING_GROUPS);
            await(GROUPS_MAX, () -> !isNeededMember() || successors().isEmpty());
            transferLeadership();
            LOG.info(
                    "handed off {} volumes in {} ms; still primary of {} groups",
                    volumes,
                    (clockNanos.getAsLong() - began) / 1_000_000,
                    primaryCount());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean hasNothingToHandOff() {
        NodeRecord record = metadata.state().nodes().get(self.node());
        return !metadata.isInTouch()
                || record == null
                || record.incarnation() != self.incarnation()
                || successors().isEmpty();
    }

    /**
     * The nodes that can take over: reachable, active and not shutting down. Those in this site
     * come first.
     */
    private List<NodeRecord> successors() {
        return metadata.state().nodes().values().stream()
                .filter(node -> !node.id().equals(self.node()))
                .filter(NodeRecord::takesVolumes)
                .filter(node ->
                        groups.isReachable(node.process()) && !groups.isLeaving(node.process()))
                .sorted(
                        Comparator.comparing(
                                node -> !node.isIn(metadata.state().siteOf(self.node()))))
                .toList();
    }

    private long primaryCount() {
        return metadata.state().placementGroups().values().stream()
                .filter(group -> group.isPrimary(self))
                .count();
    }

    /** Whether this node is still a member of a group that could do without it. */
    private boolean isNeededMember() {
        ControlState state = metadata.state();
        return state.placementGroups().values().stream()
                .filter(group -> group.isMember(self))
                .anyMatch(group -> {
                    Pool pool = state.pools().get(group.id().pool());
                    return pool != null && group.members().size() > pool.inSyncMin();
                });
    }

    private void await(Duration most, BooleanSupplier condition) throws InterruptedException {
        long end = clockNanos.getAsLong() + most.toNanos();
        while (!condition.getAsBoolean() && clockNanos.getAsLong() < end) {
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** Moves the volumes, active ones first; returns how many moved. */
    private int moveVolumes() throws InterruptedException {
        long end = clockNanos.getAsLong() + VOLUMES_MAX.toNanos();
        SortedMap<VolumeId, IoSample> used = moves.statistics();
        List<VolumeId> left = new ArrayList<>(owned(metadata.state()));
        left.sort(Comparator.comparing(volume -> !used.containsKey(volume)));
        int given = 0;
        while (!left.isEmpty() && clockNanos.getAsLong() < end) {
            List<NodeRecord> successors = successors();
            if (successors.isEmpty()) {
                break;
            }
            List<VolumeId> next = left.subList(0, Math.min(MOVES_MAX, left.size()));
            given += move(next, successors, end);
            next.clear();
        }
        return given;
    }

    private List<VolumeId> owned(ControlState state) {
        return state.volumes().values().stream()
                .filter(volume -> volume.owner().equals(self) && !volume.isTrashed())
                .map(VolumeRecord::id)
                .toList();
    }

    private int move(List<VolumeId> volumes, List<NodeRecord> successors, long endNanos)
            throws InterruptedException {
        Map<NodeId, Integer> shares = new TreeMap<>();
        successors.forEach(successor -> shares.put(successor.id(), 0));
        for (VolumeRecord volume : metadata.state().volumes().values()) {
            shares.computeIfPresent(volume.owner().node(), (_, count) -> count + 1);
        }
        List<CompletableFuture<MoveResult>> results = new ArrayList<>();
        for (VolumeId volume : volumes) {
            ControlState state = metadata.state();
            VolumeRecord record = state.volumes().get(volume);
            String home = record == null ? "" : Topology.homeOf(state, record);
            NodeId successor =
                    successors.stream()
                            .min(
                                    Comparator.comparing((NodeRecord node) -> !node.isIn(home))
                                            .thenComparing(
                                                    NodeRecord::id,
                                                    Comparator.comparingInt(shares::get)))
                            .orElseThrow()
                            .id();
            shares.merge(successor, 1, Integer::sum);
            var result = new CompletableFuture<MoveResult>();
            moves.move(volume, successor, Runnable::run, result::complete);
            results.add(result);
        }
        int given = 0;
        for (CompletableFuture<MoveResult> result : results) {
            try {
                long nanos = Math.max(0, endNanos - clockNanos.getAsLong());
                given +=
                        result.get(nanos, TimeUnit.NANOSECONDS).code() == MoveResult.Code.MOVED
                                ? 1
                                : 0;
            } catch (TimeoutException | ExecutionException e) {
                LOG.debug("a volume was not moved and will fail over: {}", e.toString());
            }
        }
        return given;
    }

    /** Avoids an election timeout, during which the control plane would stall. */
    private void transferLeadership() throws InterruptedException {
        if (!metadata.isLeader()) {
            return;
        }
        for (NodeRecord successor : successors()) {
            if (metadata.voters().contains(successor.id())) {
                try {
                    server.transferLeadership(successor.id())
                            .get(CONTROL_MAX.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException | ExecutionException e) {
                    LOG.debug("the control plane will elect another leader: {}", e.toString());
                }
                return;
            }
        }
    }
}

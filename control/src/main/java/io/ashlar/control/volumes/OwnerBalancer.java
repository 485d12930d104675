package io.ashlar.control.volumes;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.HostPaths;
import io.ashlar.api.Schemas.IoCounts;
import io.ashlar.api.Schemas.OwnerCounts;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.time.Clock;
import io.ashlar.control.core.Peers;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.VolumeMoves;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spreads the volumes' owners over the nodes by load, with planned moves. It acts on the Raft
 * leader. A volume moves only to a node to which all its connected hosts have a path.
 */
public final class OwnerBalancer {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerBalancer.class);

    static final Duration INTERVAL = Duration.ofMinutes(1);

    /** How long a volume stays with an owner that has taken it over. */
    private static final Duration AFTER_TAKEOVER = Duration.ofMinutes(2);

    /** The same after a planned move, which an operator or the volume's hosts may have caused. */
    private static final Duration AFTER_MOVE = Duration.ofMinutes(15);

    /**
     * The same if it has left the owner chosen here in a planned move: its hosts prefer another.
     */
    private static final Duration AFTER_RETURN = Duration.ofDays(1);

    private static final int MOVES_MAX = 64;

    /** These many commands per second count as much as one idle volume. */
    private static final double COMMANDS_PER_UNIT = 100;

    /** These many bytes count as one command. */
    private static final double BYTES_PER_COMMAND = 64 * 1024;

    /**
     * One ownership of a volume, as this leader has seen it.
     *
     * @param movableNanos when it may move
     */
    private record Stay(long accessEpoch, long movableNanos) {}

    private final MetadataClient metadata;
    private final Peers peers;
    private final VolumeMoves moves;
    private final Supplier<Links> links;
    private final Clock clock;

    private final Map<VolumeId, Stay> stays = new HashMap<>();

    /** The access epoch that each volume got by its last move from here. */
    private final Map<VolumeId, Long> moved = new HashMap<>();

    /** Commands per second, averaged over the last few rounds. */
    private final Map<VolumeId, Double> rates = new HashMap<>();

    private Map<NodeId, OwnerCounts> counts = Map.of();

    public OwnerBalancer(
            MetadataClient metadata,
            Peers peers,
            VolumeMoves moves,
            Supplier<Links> links,
            Clock clock) {
        this.metadata = metadata;
        this.peers = peers;
        this.moves = moves;
        this.links = links;
        this.clock = clock;
    }

    public Task task() {
        return Task.every("owner balancing", INTERVAL, this::balance).onLeader(metadata::isLeader);
    }

    /** One round: measures, and moves some volumes. */
    void balance() throws InterruptedException {
        ControlState state = metadata.state();
        // With explicit ALUA, hosts choose the owners.
        if (!state.settings().rebalances() || state.settings().explicitAlua()) {
            return;
        }
        Collection<NodeRecord> nodes = state.servers();
        measure(state, peers.get(nodes, OwnerCounts.class));
        Map<NodeId, HostPaths> paths = peers.get(nodes, HostPaths.class);
        for (var move : OwnerPlan.moves(volumes(state, paths), MOVES_MAX).entrySet()) {
            Task.noteProgress();
            var results = new ArrayBlockingQueue<MoveResult>(1);
            moves.move(move.getKey(), move.getValue(), Runnable::run, results::add);
            MoveResult result = results.take(); // every move has a timeout
            LOG.info(
                    "balancing owners: {} to {}: {}",
                    move.getKey(),
                    move.getValue(),
                    result.code());
            if (result.code() != MoveResult.Code.MOVED) {
                return;
            }
            moved.put(move.getKey(), result.accessEpoch());
        }
    }

    private void measure(ControlState state, Map<NodeId, OwnerCounts> newer) {
        rates.keySet().retainAll(state.volumes().keySet());
        rates.replaceAll((_, rate) -> rate / 2);
        newer.forEach((node, now) -> {
            OwnerCounts before = counts.get(node);
            if (before != null
                    && before.incarnation().equals(now.incarnation())
                    && now.nanos() > before.nanos()) {
                double seconds = (now.nanos() - before.nanos()) / 1e9;
                Map<VolumeId, Double> earlier = commands(before);
                for (var total : commands(now).entrySet()) {
                    double added = total.getValue() - earlier.getOrDefault(total.getKey(), 0.0);
                    rates.merge(total.getKey(), added / seconds / 2, Double::sum);
                }
            }
        });
        counts = newer;
    }

    private static Map<VolumeId, Double> commands(OwnerCounts owner) {
        Map<VolumeId, Double> commands = new HashMap<>();
        for (Schemas.VolumeCounts volume : owner.volumes()) {
            double sum =
                    commands(volume.reads())
                            + commands(volume.writes())
                            + commands(volume.others());
            commands.put(new VolumeId(volume.volume()), sum);
        }
        return commands;
    }

    /** The buckets are pairs of a latency and a count. */
    private static double commands(IoCounts counts) {
        double commands = counts.bytes() / BYTES_PER_COMMAND;
        for (int i = 1; i < counts.buckets().size(); i += 2) {
            commands += counts.buckets().get(i);
        }
        return commands;
    }

    private List<OwnerPlan.Volume> volumes(ControlState state, Map<NodeId, HostPaths> paths) {
        Links known = links.get();
        Set<NodeId> usable = new TreeSet<>(paths.keySet());
        usable.removeIf(id -> {
            NodeRecord node = state.nodes().get(id);
            return node == null || !node.takesVolumes() || known.yields(id);
        });
        Map<String, Set<NodeId>> reached = new HashMap<>();
        paths.forEach((node, ofNode) ->
                ofNode.paths()
                        .forEach(path ->
                                reached.computeIfAbsent(path.host(), _ -> new TreeSet<>())
                                        .add(node)));
        Map<VolumeId, Set<NodeId>> ofMapped = new HashMap<>();
        Set<NodeId> ofAll = new TreeSet<>(usable);
        reached.forEach((host, nodes) -> {
            ofAll.retainAll(nodes);
            state.mappingsOf(host)
                    .values()
                    .forEach(mapping ->
                            ofMapped.computeIfAbsent(mapping.volume(), _ -> new TreeSet<>(usable))
                                    .retainAll(nodes));
        });
        stays.keySet().retainAll(state.volumes().keySet());
        moved.keySet().retainAll(state.volumes().keySet());
        List<OwnerPlan.Volume> volumes = new ArrayList<>();
        for (VolumeRecord volume : state.volumes().values()) {
            if (!volume.isTrashed()) {
                NodeId owner = volume.owner().node();
                Set<NodeId> candidates =
                        volume.anyHostLun() >= 0
                                ? ofAll
                                : ofMapped.getOrDefault(volume.id(), usable);
                boolean mayMove = hasStayed(volume) && paths.containsKey(owner);
                double load =
                        1 + Math.max(0, rates.getOrDefault(volume.id(), 0.0)) / COMMANDS_PER_UNIT;
                Set<NodeId> allowed =
                        mayMove
                                ? inSite(state, candidates, Topology.homeOf(state, volume))
                                : Set.of();
                volumes.add(new OwnerPlan.Volume(volume.id(), owner, load, allowed));
            }
        }
        return volumes;
    }

    private static Set<NodeId> inSite(ControlState state, Set<NodeId> nodes, String site) {
        return site.isEmpty()
                ? nodes
                : nodes.stream()
                        .filter(node -> state.siteOf(node).equals(site))
                        .collect(Collectors.toSet());
    }

    private boolean hasStayed(VolumeRecord volume) {
        Stay stay = stays.get(volume.id());
        if (stay == null || stay.accessEpoch != volume.accessEpoch()) {
            boolean hasReturned =
                    Long.valueOf(volume.accessEpoch() - 1).equals(moved.get(volume.id()));
            Duration time =
                    !volume.isHandedOver()
                            ? AFTER_TAKEOVER
                            : hasReturned ? AFTER_RETURN : AFTER_MOVE;
            stay = new Stay(volume.accessEpoch(), clock.nanos() + time.toNanos());
            stays.put(volume.id(), stay);
        }
        return clock.nanos() - stay.movableNanos >= 0;
    }
}

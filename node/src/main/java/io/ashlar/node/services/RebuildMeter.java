package io.ashlar.node.services;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.Clock;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.control.views.CopyingViews;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.service.ReplicationNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Estimates how much this node's primaries have yet to copy to learners, and measures how fast they
 * do. A replica is taken to be as large as the mean of its pool on this node. Confined to one
 * shard, except for {@link #current}.
 */
public final class RebuildMeter {
    private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();

    /** The rate is the mean over this many ticks. */
    private static final int SAMPLES_MAX = 60;

    private record Sample(long nanos, long copiedBytes) {}

    private final NodeId self;
    private final Supplier<ControlState> view;
    private final Supplier<List<ChunkDevice>> devices;
    private final ReplicationNode groups;
    private final Clock clock;
    private final Shard shard;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    /** Each device's last answer, by pool. */
    private final Map<DeviceId, Map<Integer, Long>> blocks = new HashMap<>();

    private volatile Optional<Schemas.Copying> current = Optional.empty();
    private volatile boolean isStopped;

    public RebuildMeter(
            NodeId self,
            Supplier<ControlState> view,
            Supplier<List<ChunkDevice>> devices,
            ReplicationNode groups,
            Clock clock,
            Shard shard) {
        this.self = self;
        this.view = view;
        this.devices = devices;
        this.groups = groups;
        this.clock = clock;
        this.shard = shard;
    }

    /** Returns an action that stops it. */
    public Runnable start() {
        shard.schedule(TICK_NANOS, this::onTick);
        return () -> isStopped = true;
    }

    /** Empty while no replica is missing on a node that is up. Thread-safe. */
    public Optional<Schemas.Copying> current() {
        return current;
    }

    private void onTick() {
        if (isStopped) {
            return;
        }
        ControlState state = view.get();
        boolean isCopying =
                state.placementGroups().values().stream().anyMatch(g -> missing(state, g) > 0);
        if (!isCopying) {
            samples.clear();
            blocks.clear();
        } else if (samples.size() == SAMPLES_MAX) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(clock.nanos(), groups.counters().copiedBytes.sum()));
        current = isCopying && !blocks.isEmpty() ? Optional.of(estimate(state)) : Optional.empty();
        if (isCopying) {
            List<ChunkDevice> working = devices.get();
            blocks.keySet().retainAll(working.stream().map(ChunkDevice::id).toList());
            for (ChunkDevice device : working) {
                device.blocksOfPools(
                        state.pools().keySet(), shard, counts -> blocks.put(device.id(), counts));
            }
        }
        shard.schedule(TICK_NANOS, this::onTick);
    }

    /** The replicas that this node has to copy as the group's primary. */
    private int missing(ControlState state, PgConfig group) {
        int missing = 0;
        if (group.primary().equals(self)) {
            for (NodeId target : group.targets()) {
                NodeRecord node = state.nodes().get(target);
                if (node != null
                        && !group.members().containsKey(target)
                        && groups.isReachable(node.process())) {
                    missing++;
                }
            }
        }
        return missing;
    }

    private Schemas.Copying estimate(ControlState state) {
        Map<Integer, Long> replicaBytes = replicaBytesByPool(state);
        int replicas = 0;
        long total = 0;
        long bytesLeft = 0;
        for (GroupStatus status : groups.groups()) {
            PgConfig group = state.placementGroups().get(status.pg());
            int missing = group == null ? 0 : missing(state, group);
            long bytes = missing * replicaBytes.getOrDefault(status.pg().pool(), 0L);
            replicas += missing;
            total += bytes;
            bytesLeft += Math.max(0, bytes - status.learnBytesDone());
        }
        Sample first = samples.getFirst();
        Sample last = samples.getLast();
        double seconds = Math.max(1, (last.nanos - first.nanos) / 1e9);
        long rate = (long) ((last.copiedBytes - first.copiedBytes) / seconds);
        return CopyingViews.estimate(replicas, total, bytesLeft, rate);
    }

    private Map<Integer, Long> replicaBytesByPool(ControlState state) {
        Map<Integer, Integer> replicas = new HashMap<>();
        for (PgConfig group : state.placementGroups().values()) {
            Member member = group.members().get(self);
            if (member != null && blocks.containsKey(member.device())) {
                replicas.merge(group.id().pool(), 1, Integer::sum);
            }
        }
        Map<Integer, Long> bytes = new HashMap<>();
        replicas.forEach((pool, count) -> {
            long all = blocks.values().stream().mapToLong(of -> of.getOrDefault(pool, 0L)).sum();
            bytes.put(pool, all * Sizes.BLOCK_BYTES / count);
        });
        return bytes;
    }
}

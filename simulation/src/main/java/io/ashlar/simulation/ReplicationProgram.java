package io.ashlar.simulation;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.healing.ControlLoop;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.planning.Links;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ExternalImages;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.ScrubSettings;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.VolumeCiphers;
import io.ashlar.replication.group.PlacementGroup;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.workload.SimImages;
import io.ashlar.simulation.world.SimKeys;
import io.ashlar.simulation.world.SimMetadata;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimTransport;
import io.ashlar.simulation.world.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The production placement groups, driven by a simulated owner. */
public final class ReplicationProgram implements NodeProgram {
    private static final Duration LOOP_TICK = Duration.ofMillis(200);

    private final PgRules rules;
    private final ReplicationSettings settings;
    private final @Nullable HealingRules healing;
    private Duration loopTick = LOOP_TICK;
    private Predicate<ProcessId> warmsUp = _ -> false;
    private boolean measuresLatency;
    private boolean scrubsOnRequest;
    private BiFunction<SimProcess, SimMetadata, ExternalImages> images =
            (process, _) -> new SimImages(process);

    /** Without a control loop: targets change only by injected commands. */
    public ReplicationProgram(PgRules rules, ReplicationSettings settings) {
        this(rules, settings, null);
    }

    /**
     * @param healing the control loop's rules; null for no control loop
     */
    public ReplicationProgram(
            PgRules rules, ReplicationSettings settings, @Nullable HealingRules healing) {
        this.rules = rules;
        this.settings = settings;
        this.healing = healing;
    }

    /** Makes the nodes detect slow components. Call before the first node starts. */
    public ReplicationProgram measuringLatency() {
        measuresLatency = true;
        return this;
    }

    /** Gives the nodes the shipped scrub schedule, of days. Call before the first node starts. */
    public ReplicationProgram scrubbingOnRequest() {
        scrubsOnRequest = true;
        return this;
    }

    /** Sets the control loop's interval. Call before the first node starts. */
    public ReplicationProgram withLoopTick(Duration tick) {
        loopTick = tick;
        return this;
    }

    /** Makes these processes warm up until a group needs them. */
    public ReplicationProgram warmingUp(Predicate<ProcessId> processes) {
        warmsUp = processes;
        return this;
    }

    /** Replaces the model of external images. Call before the first node starts. */
    public ReplicationProgram withImages(
            BiFunction<SimProcess, SimMetadata, ExternalImages> others) {
        images = others;
        return this;
    }

    /** A control loop for half of the seeds. */
    public static boolean heals(long seed) {
        return new SimRandom(seed ^ 0x6C62272EL).chance(0.5);
    }

    /** Cluster settings with short timeouts. */
    static ClusterSettings healing(long seed) {
        SimRandom random = new SimRandom(seed ^ 0x1F83D9ABL);
        return new ClusterSettings(
                random.pick(List.of(Duration.ofSeconds(3), Duration.ofMinutes(10))),
                1 + random.nextInt(2),
                random.chance(0.8),
                random.pick(List.of(256L << 10, 1L << 20)),
                random.pick(List.of(1L << 20, 1L << 30)));
    }

    @Override
    public boolean limitsChangeRecords() {
        return settings.changedRangesMax() < ReplicationSettings.DEFAULT.changedRangesMax();
    }

    /** The production timeouts, with limits small enough to be reached. */
    public static ReplicationSettings settings(long seed) {
        SimRandom random = new SimRandom(seed ^ 0x2545F491L);
        ReplicationSettings shipped = ReplicationSettings.DEFAULT;
        return shipped.withLimits(
                        random.pick(List.of(16, 4, shipped.logEntriesMax())),
                        random.pick(List.of(8 * 1024, shipped.copyBytes())),
                        random.pick(List.of(16 * 1024, shipped.copyBytesInFlight())))
                .withStableNanos(random.pick(List.of(100_000_000L, shipped.stableNanos())))
                .withLearnBytesInFlight(
                        random.pick(List.of(16L << 10, shipped.learnBytesInFlight())))
                .withPatienceNanos(random.pick(List.of(0L, 0L, shipped.patienceNanos())));
    }

    /** Random scrub settings: continuous or on request, with various piece sizes. */
    private static ScrubSettings scrub(long seed) {
        SimRandom random = new SimRandom(seed ^ 0x6A09E667L);
        long lightNanos = random.pick(List.of(1L, 5L, 1_000L)) * SimWorld.SECOND;
        return new ScrubSettings(
                lightNanos,
                3 * lightNanos,
                SimWorld.SECOND,
                64 << 20,
                64 << 20,
                random.pick(List.of(200L, 1_000L)) * SimWorld.MILLI,
                random.pick(List.of(4096, 16_384, 262_144)),
                2);
    }

    /** A node's event loops. */
    static List<SimShard> loops(SimProcess process) {
        int count = 1 + process.random().nextInt(2);
        List<SimShard> loops = new java.util.ArrayList<>();
        for (int i = 0; i < count; i++) {
            loops.add(process.shard("loop" + i));
        }
        return loops;
    }

    @Override
    public Running start(
            SimProcess process,
            SimTransport transport,
            SimMetadata metadata,
            List<ChunkDevice> devices,
            Consumer<String> fatal) {
        return start(process, transport, metadata, devices, loops(process), fatal);
    }

    RunningGroups start(
            SimProcess process,
            SimTransport transport,
            SimMetadata metadata,
            List<ChunkDevice> devices,
            List<SimShard> loops,
            Consumer<String> fatal) {
        ReplicationNode node =
                new ReplicationNode(
                        process.clock(),
                        settings,
                        scrubsOnRequest ? ScrubSettings.DEFAULT : scrub(process.world().seed()),
                        rules,
                        transport,
                        metadata,
                        new VolumeCiphers(() -> SimKeys.CLUSTER),
                        images.apply(process, metadata),
                        devices,
                        List.copyOf(loops),
                        process.shard("liveness"),
                        process.shard("loader"),
                        fatal);
        loops.forEach(loop -> loop.afterEachTask(node::checkInvariants));
        return new RunningGroups(
                node, metadata, () -> begin(process, metadata, node), Optional.empty());
    }

    private void begin(SimProcess process, SimMetadata metadata, ReplicationNode node) {
        if (warmsUp.test(process.id())) {
            node.joinDelay().begin();
        }
        node.start();
        if (measuresLatency) {
            node.latencies().start(Map::of); // bandwidth is not simulated
        }
        if (healing != null) {
            Shard shard = process.shard("control");
            new ControlLoop(
                            process.id().node(),
                            process.clock(),
                            () -> process.clock().nanos() / SimWorld.MILLI,
                            shard,
                            metadata,
                            node.faults(),
                            ControlLoop.byForce(metadata, shard),
                            loopTick,
                            healing)
                    .start();
        }
    }

    record RunningGroups(
            ReplicationNode node, SimMetadata metadata, Runnable onBegin, Optional<Volumes> volumes)
            implements Running {
        Running serving(Volumes above) {
            return new RunningGroups(node, metadata, onBegin, Optional.of(above));
        }

        @Override
        public void begin() {
            onBegin.run();
            volumes.ifPresent(above -> above.node().start());
        }

        @Override
        public BlockGroups groups() {
            return node;
        }

        @Override
        public Optional<ReplicationCounters> counters() {
            return Optional.of(node.counters());
        }

        @Override
        public boolean holdsFullLease(PgId pg) {
            return node.group(pg).map(PlacementGroup::servesReads).orElse(false);
        }

        @Override
        public Optional<DeviceId> readsNear(PgId pg) {
            return node.group(pg).filter(PlacementGroup::servesLocalReads).isPresent()
                    ? node.deviceOf(pg).map(ChunkDevice::id)
                    : Optional.empty();
        }

        @Override
        public boolean isDeaf() {
            return node.isIsolated();
        }

        @Override
        public Links links() {
            return node.links();
        }

        @Override
        public boolean isTeaching() {
            return metadata.state().placementGroups().keySet().stream()
                    .flatMap(pg -> node.group(pg).stream())
                    .anyMatch(group -> !group.status().learners().isEmpty());
        }

        @Override
        public Optional<List<ScrubStatus>> scrubs() {
            return Optional.of(node.scrubs());
        }

        @Override
        public String describe() {
            return node.groups().toString();
        }
    }
}

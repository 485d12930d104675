package io.ashlar.simulation;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.simulation.workload.Region;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The initial state of a cluster: the first commands of its log, applied before any node runs.
 *
 * @param volumes the workload's volumes
 * @param regions their regions
 * @param foughtOver a small volume for COMPARE AND WRITE contention, if enabled
 * @param kept a volume for the reservation workload
 * @param remapped a volume that is remapped from host to host
 */
record Founding(
        List<VolumeId> volumes,
        List<Region> regions,
        @Nullable VolumeId foughtOver,
        @Nullable VolumeId kept,
        @Nullable VolumeId remapped) {
    static final int CHUNK_BYTES = 64 * 1024;

    /** Initial size of volumes that grow. */
    static final long GROWTH_BYTES = 24 * 1024;

    static final String POOL = "pool";

    private static final PoolLayout TIERED =
            new PoolLayout(List.of(), Optional.of(DeviceClass.SSD), Optional.of(DeviceClass.HDD));

    /** Final size of a workload volume. */
    static long fullBytes(Options options) {
        return (long) options.load().chunksPerVolume() * CHUNK_BYTES;
    }

    static Founding of(
            Options options,
            int site,
            SimWorld world,
            SimControlLog log,
            Collection<SimNode> nodes) {
        log.applySurely(new ClusterCommand.InitializeCluster(new UUID(site, world.seed())));
        ClusterSettings settings = ReplicationProgram.healing(world.seed());
        log.applySurely(
                new JobCommand.ChangeSettings(
                        ClusterSettings.VERSION_1,
                        // a node that is away that long has lost its cache too
                        options.cached() ? settings.withAway(Duration.ofMinutes(10)) : settings));
        List<SimNode> owners = nodes.stream().filter(node -> !node.isWitness()).toList();
        for (SimNode node : owners) {
            log.applySurely(
                    new ClusterCommand.Announce(
                            new ClusterCommand.RegisterNode(node.record()), node.build()));
        }
        log.applySurely(new ClusterCommand.FinalizeUpgrade(options.operation().firstFormat()));
        if (options.cluster().layout() != Options.Layout.ONE_ROOM) {
            nodes.forEach(node -> log.applySurely(node.registration(node.record(), node.build())));
        }
        switch (options.cluster().layout()) {
            case TWO_SITES -> createPool(options.cluster(), PoolLayout.in(Options.SITES), log);
            case CLASSES -> createPool(options.cluster(), TIERED, log);
            case ONE_ROOM, TWO_SERVERS ->
                    createPools(options, world, log, owners.stream().map(SimNode::id).toList());
        }
        List<VolumeId> volumes = new ArrayList<>();
        List<Region> regions = new ArrayList<>();
        for (int i = 0; i < options.load().volumes(); i++) {
            var create =
                    new VolumeCommand.CreateVolume(
                            "volume" + i,
                            POOL,
                            options.load().growing() ? GROWTH_BYTES : fullBytes(options),
                            CHUNK_BYTES,
                            512,
                            world.random().nextInt(options.cluster().groups()),
                            owners.get(i % owners.size()).record().process(),
                            i);
            boolean isCached = options.cached() && i == 0;
            VolumeId volume =
                    created(log, isCached ? create.withDurability(Durability.REPLICATED) : create);
            volumes.add(volume);
            for (int chunk = 0; chunk < options.load().chunksPerVolume(); chunk++) {
                regions.addAll(Region.ofChunk(volume, chunk));
            }
        }
        SimNode first = owners.getFirst();
        return new Founding(
                List.copyOf(volumes),
                List.copyOf(regions),
                options.load().rivals() ? createSmall(log, "fought-over", first) : null,
                options.load().keepers() ? createSmall(log, "kept", first) : null,
                options.load().remaps() ? createUnmapped(log, first) : null);
    }

    private static void createPool(Options.Cluster shape, PoolLayout layout, SimControlLog log) {
        List<Placement> groups =
                Planner.place(shape.groups(), shape.replicas(), layout, log.newest().servers());
        log.applySurely(
                new ClusterCommand.CreatePoolWithLayout(
                        new ClusterCommand.CreatePool(
                                POOL, shape.replicas(), shape.inSyncMin(), groups),
                        layout));
    }

    private static void createPools(
            Options options, SimWorld world, SimControlLog log, List<NodeId> nodes) {
        int replicas = options.cluster().replicas();
        int inSyncMin = options.cluster().inSyncMin();
        List<Placement> groups = new ArrayList<>();
        for (int i = 0; i < options.cluster().groups(); i++) {
            SortedSet<NodeId> targets = new TreeSet<>();
            for (int j = 0; j < replicas; j++) {
                targets.add(nodes.get((i + j) % nodes.size()));
            }
            groups.add(new Placement(nodes.get(i % nodes.size()), targets));
        }
        log.applySurely(new ClusterCommand.CreatePool(POOL, replicas, inSyncMin, groups));
        if (options.load().changesPools()) {
            List<Placement> others = new ArrayList<>(groups.reversed());
            if (world.random().chance(0.5)) {
                others.addAll(List.copyOf(others));
            }
            log.applySurely(new ClusterCommand.CreatePool("other", replicas, inSyncMin, others));
        }
    }

    /** A volume of one chunk, mapped to every host after the workload's volumes. */
    private static VolumeId createSmall(SimControlLog log, String name, SimNode owner) {
        return created(
                log,
                new VolumeCommand.CreateVolume(
                        name,
                        POOL,
                        CHUNK_BYTES,
                        CHUNK_BYTES,
                        512,
                        0,
                        owner.record().process(),
                        log.newest().volumes().size()));
    }

    private static VolumeId createUnmapped(SimControlLog log, SimNode owner) {
        VolumeId volume = createSmall(log, "remapped", owner);
        log.applySurely(new HostCommand.UnmapFromEveryHost(volume));
        return volume;
    }

    private static VolumeId created(SimControlLog log, Command create) {
        return new VolumeId(log.applySurely(create).value());
    }
}

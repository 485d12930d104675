package io.ashlar.simulation;

import io.ashlar.common.NodeId;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.simulation.faults.FaultInjector;
import io.ashlar.simulation.faults.FaultKind;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.workload.CloneWorkload.Focus;
import io.ashlar.simulation.workload.Region;
import io.ashlar.simulation.workload.SimulatedOwner;
import io.ashlar.simulation.world.ControlFlaw;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.EnumSet;
import java.util.List;

/**
 * The parameters of one run, all derived from the seed.
 *
 * @param cluster the topology
 * @param load the workload
 * @param cached whether the first volume has replicated durability, and is flushed
 * @param watched whether every node reads the volumes; only if their layers do not change
 * @param limited whether the QoS limits of volumes and their pool keep changing
 * @param clockDriftMax how far a clock's rate may be from 1
 * @param network the network model
 * @param disk the disk model
 * @param log the control log model
 * @param faults the injected faults
 * @param operation upgrades, the control loop and recoveries
 * @param faultNanos duration of the fault phase, in true time
 * @param endWithPowerCut whether all nodes lose power at once after the cluster has healed
 */
@RecordBuilder
public record Options(
        Cluster cluster,
        Load load,
        boolean cached,
        boolean watched,
        boolean limited,
        double clockDriftMax,
        SimNetwork.Settings network,
        SimDisk.Settings disk,
        SimControlLog.Settings log,
        FaultInjector.Settings faults,
        Operation operation,
        long faultNanos,
        boolean endWithPowerCut)
        implements OptionsBuilder.With {
    static final List<String> SITES = List.of("east", "west");

    private static final long MICRO = SimWorld.MICRO;
    private static final long MILLI = SimWorld.MILLI;

    /** The largest drift that the protocol's grace allows for: see {@code ReplicationSettings}. */
    static final double DRIFT_BOUND = 0.01;

    /**
     * The topology of a run.
     *
     * @param nodes how many nodes
     * @param devicesPerNode disks of each
     * @param replicas wanted members of a group
     * @param inSyncMin below it a group takes no writes
     * @param groups placement groups, a power of two
     */
    @RecordBuilder
    public record Cluster(
            int nodes, int devicesPerNode, int replicas, int inSyncMin, int groups, Layout layout)
            implements OptionsClusterBuilder.With {
        public Cluster(int nodes, int devicesPerNode, int replicas, int inSyncMin, int groups) {
            this(nodes, devicesPerNode, replicas, inSyncMin, groups, Layout.ONE_ROOM);
        }

        public static Cluster twoServers(int devicesPerNode, int groups) {
            return new Cluster(3, devicesPerNode, 2, 1, groups, Layout.TWO_SERVERS);
        }

        public static Cluster twoSites(int serversPerSite, int groups) {
            return new Cluster(2 * serversPerSite + 1, 1, 4, 2, groups, Layout.TWO_SITES);
        }

        /** Replicas on SSDs and fragments on HDDs. Each node has both. */
        public static Cluster classes(int nodes, int devicesPerNode, int groups) {
            return new Cluster(nodes, devicesPerNode, 3, 2, groups, Layout.CLASSES);
        }

        public boolean hasWitness() {
            return layout == Layout.TWO_SERVERS || layout == Layout.TWO_SITES;
        }

        /** The witness is the last node. */
        public boolean isWitness(NodeId node) {
            return hasWitness() && node.value() == nodes;
        }

        /** Servers belong to the sites in turn; empty for none. */
        public String siteOf(NodeId node) {
            return layout != Layout.TWO_SITES || isWitness(node)
                    ? ""
                    : SITES.get((node.value() - 1) % 2);
        }
    }

    /** See docs/layouts.md. */
    public enum Layout {
        ONE_ROOM,
        TWO_SERVERS,
        TWO_SITES,
        CLASSES;
    }

    /**
     * How a cluster is operated.
     *
     * @param firstFormat the format version of the nodes' first build: the previous or the newest
     * @param hasControlLoop whether a control loop runs; otherwise only faults change the targets
     * @param recovers whether the cluster is recovered during the faults
     * @param encodes whether pools get erasure codes, which needs the control loop
     * @param hasSmallDisks whether disks have small and unequal capacities during the faults
     * @param checksPromises whether the claims of health are verified, and the run ends with
     *     disasters
     */
    @RecordBuilder
    public record Operation(
            int firstFormat,
            boolean hasControlLoop,
            boolean recovers,
            boolean encodes,
            boolean hasSmallDisks,
            boolean checksPromises)
            implements OptionsOperationBuilder.With {
        static final Operation PLAIN =
                new Operation(FormatVersion.NEWEST.number(), false, false, false, false, false);
        static final Operation HEALING = PLAIN.withHasControlLoop(true);
        static final Operation ENCODING = HEALING.withEncodes(true);
    }

    /**
     * The workload of a run.
     *
     * @param volumes how many volumes
     * @param hosts how many hosts, where volumes are served
     * @param style how the first host behaves
     * @param neighbours how the others do
     * @param chunksPerVolume chunks of 64 KiB
     * @param clients of each volume, or of each host
     * @param thinkNanosMax longest pause of a client
     * @param writeShare of its requests
     * @param patienceNanos a host's timeout before it switches paths
     * @param overlapShare how often a host issues overlapping requests
     * @param rivals whether two hosts contend for an extra volume with reservations
     * @param compareShare the share of a host's one-sector writes that are COMPARE AND WRITE; only
     *     where logs are long enough to keep the marks
     * @param orShare the share of a host's writes that are ORWRITE
     * @param growing whether volumes start small and keep growing
     * @param snapshots whether snapshots are taken, where volumes are served
     * @param grafts whether the clone and rollback workload runs
     * @param changesPools whether volumes move between two pools
     * @param keepers whether two hosts take turns write-protecting an extra volume
     * @param remaps whether an extra volume is remapped from host to host
     * @param focus what the clone workload favours
     */
    @RecordBuilder
    public record Load(
            int volumes,
            int hosts,
            HostStyle style,
            HostStyle neighbours,
            int chunksPerVolume,
            int clients,
            long thinkNanosMax,
            double writeShare,
            long patienceNanos,
            double overlapShare,
            boolean rivals,
            double compareShare,
            double orShare,
            boolean growing,
            boolean snapshots,
            boolean grafts,
            boolean changesPools,
            boolean keepers,
            boolean remaps,
            Focus focus)
            implements OptionsLoadBuilder.With {
        /** With busier clients. */
        public Load busy(int manyClients, long thinkNanos, double writes, long patience) {
            return with().clients(manyClients)
                    .thinkNanosMax(thinkNanos)
                    .writeShare(writes)
                    .patienceNanos(patience)
                    .build();
        }

        /** Two small volumes that nothing uses. */
        public static Load idle() {
            return new Load(
                    2,
                    0,
                    HostStyle.MULTIPATH,
                    HostStyle.MULTIPATH,
                    3,
                    0,
                    MILLI,
                    0,
                    SimWorld.SECOND,
                    0,
                    false,
                    0,
                    0,
                    false,
                    false,
                    false,
                    false,
                    false,
                    false,
                    Focus.NONE);
        }

        /** With volumes that are filled from external bases. */
        public Load restoring() {
            return withGrafts(true).withFocus(Focus.RESTORES);
        }

        /** With clones that are flattened under continuous I/O. */
        public Load flattening() {
            return withGrafts(true).withFocus(Focus.FLATTENS);
        }

        /** With hosts that send COMPARE AND WRITE. */
        public Load comparing(int manyHosts, double compares) {
            return with().hosts(manyHosts).compareShare(compares).build();
        }

        /** With hosts that send ORWRITE. */
        public Load settingBits(int manyHosts, double share) {
            return with().hosts(manyHosts).orShare(share).build();
        }

        /** With volumes that grow to this many chunks. */
        public Load growingTo(int chunks) {
            return with().chunksPerVolume(chunks).growing(true).build();
        }

        /** With another style for all hosts. */
        public Load from(HostStyle other) {
            return with().style(other).neighbours(other).build();
        }
    }

    /** Draws random parameters from the seed. */
    public static Options random(long seed) {
        SimRandom random = new SimRandom(seed ^ 0x5DEECE66DL);
        return new Options(
                randomCluster(random),
                randomLoad(random, seed),
                false,
                false,
                false,
                random.pick(List.of(0.0, 0.001, DRIFT_BOUND)),
                new SimNetwork.Settings(
                        30 * MICRO,
                        random.pick(List.of(150 * MICRO, 500 * MICRO, 3 * MILLI)),
                        random.pick(List.of(0.0, 0.002, 0.02)),
                        random.pick(List.of(20 * MILLI, 300 * MILLI, 2_000 * MILLI)),
                        7,
                        true),
                new SimDisk.Settings(
                        10 * MICRO,
                        200 * MICRO,
                        100 * MICRO,
                        random.pick(List.of(1 * MILLI, 5 * MILLI)),
                        random.pick(List.of(0.0, 0.002, 0.02)),
                        random.pick(List.of(50 * MILLI, 500 * MILLI)),
                        SimDisk.Flaw.NONE),
                new SimControlLog.Settings(
                        300 * MICRO,
                        10 * MILLI,
                        random.pick(List.of(0.0, 0.05, 0.2)),
                        3_000 * MILLI,
                        random.pick(List.of(0.0, 0.02, 0.1)),
                        random.pick(List.of(3 * MILLI, 50 * MILLI, 500 * MILLI)),
                        ControlFlaw.NONE),
                FaultInjector.Settings.random(random),
                Operation.PLAIN,
                random.between(12_000, 25_000) * MILLI,
                random.chance(0.4));
    }

    private static Cluster randomCluster(SimRandom random) {
        int nodes = random.chance(0.7) ? 3 : 3 + random.nextInt(3);
        int replicas = random.chance(0.65) ? 3 : random.chance(0.7) ? 2 : Math.min(nodes, 4);
        int inSyncMin = random.chance(0.6) ? 1 : 2;
        return new Cluster(
                nodes,
                random.chance(0.7) ? 1 : 2,
                replicas,
                inSyncMin,
                random.pick(List.of(1, 1, 2, 4)));
    }

    private static Load randomLoad(SimRandom random, long seed) {
        boolean keepsMarks = ReplicationProgram.settings(seed).logEntriesMax() > 1_000;
        int volumes = random.chance(0.7) ? 1 : 2;
        int hosts = 1 + random.nextInt(2);
        // RDMA has its own scenario: a longer list would change what the saved seeds replay.
        HostStyle style =
                random.pick(List.copyOf(EnumSet.complementOf(EnumSet.of(HostStyle.NVME_RDMA))));
        return Load.idle()
                .with()
                .volumes(volumes)
                .hosts(hosts)
                .style(style)
                .neighbours(seed % 3 == 0 ? style.otherKind() : style)
                .chunksPerVolume(2)
                .clients(2 + random.nextInt(4))
                .thinkNanosMax(random.pick(List.of(20 * MILLI, 60 * MILLI, 200 * MILLI)))
                .writeShare(0.3 + 0.5 * random.fraction())
                .patienceNanos(random.pick(List.of(200 * MILLI, 700 * MILLI, 2_000 * MILLI)))
                .overlapShare(random.pick(List.of(0.0, 0.1, 0.5)))
                .compareShare(keepsMarks ? 0.3 : 0)
                .build();
    }

    /** With other numbers of nodes, replicas and groups. */
    public Options on(int nodes, int replicas, int inSyncMin, int groups) {
        return on(new Cluster(nodes, cluster.devicesPerNode, replicas, inSyncMin, groups));
    }

    public Options on(Cluster other) {
        return withCluster(other);
    }

    public Options under(Load other) {
        return withLoad(other);
    }

    public Options with(FaultInjector.Settings others) {
        return withFaults(others);
    }

    /** With these faults, at a rate that lets each take effect. */
    public Options withFaults(long gapNanosMax, long lengthNanosMax, FaultKind... kinds) {
        return withFaults(FaultInjector.Settings.of(gapNanosMax, lengthNanosMax, kinds));
    }

    public Options with(Operation other) {
        return withOperation(other);
    }

    public Options with(SimNetwork.Settings other) {
        return withNetwork(other);
    }

    public Options with(SimDisk.Settings other) {
        return withDisk(other);
    }

    public Options with(SimControlLog.Settings other) {
        return withLog(other);
    }

    SimulatedOwner.Settings owner(List<Region> regions) {
        return new SimulatedOwner.Settings(
                regions,
                load.clients,
                200 * MICRO,
                load.thinkNanosMax,
                load.writeShare,
                load.patienceNanos,
                load.overlapShare,
                load.compareShare,
                load.orShare);
    }
}

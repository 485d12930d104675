package io.ashlar.simulation.progress;

import static io.ashlar.simulation.world.SimWorld.MICRO;
import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.LeaderTransfers;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.workload.SnapshotWorkload;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One fault and its repair, in a calm cluster with the shipped timers. The run checks how long the
 * commands of Linux hosts wait (docs/dev/simulation.md). The seed chooses the victim, whether it is
 * the Raft leader, and when snapshots are taken.
 */
final class ProgressRun {
    static final long BOUND_NANOS = 3 * SECOND;

    private static final long CHECK_NANOS = 20 * MILLI;
    private static final long IN_TOUCH_NANOS = 4 * SECOND;
    private static final int GROUPS = 4;

    /** The clusters that the check covers. */
    enum Shape {
        THREE_NODES(new Options.Cluster(3, 1, 3, 2, GROUPS)),
        FIVE_NODES(new Options.Cluster(5, 1, 3, 2, 2 * GROUPS)),
        TWO_DISKS(new Options.Cluster(3, 2, 3, 2, GROUPS)),
        ENCODED(new Options.Cluster(6, 1, 3, 2, 2 * GROUPS)),
        CLASSES(Options.Cluster.classes(4, 2, GROUPS)),
        TWO_SERVERS(Options.Cluster.twoServers(1, GROUPS)),
        TWO_SITES(Options.Cluster.twoSites(2, GROUPS)),
        /** Writes need every replica, so only a fault of Raft leaves a serving majority. */
        NO_SPARE_REPLICA(new Options.Cluster(3, 1, 3, 3, GROUPS));

        @SuppressWarnings("ImmutableEnumChecker") // a record of numbers
        final Options.Cluster cluster;

        Shape(Options.Cluster cluster) {
            this.cluster = cluster;
        }
    }

    final SimulatedCluster cluster;
    final SimRandom random;
    final List<NodeId> servers;
    final NodeId victim;
    final NodeId peer;
    final List<LinuxHost> hosts = new ArrayList<>();
    final Set<NodeId> unpowered = new HashSet<>();
    final Set<NodeId> warmingUp = new HashSet<>();

    private final Shape shape;
    private final SimWorld world;
    private final List<VolumeId> volumes = new ArrayList<>();
    long patienceNanos;
    private long faultNanos;
    private long repairNanos = Long.MAX_VALUE;
    private long longestNanos;

    ProgressRun(long seed, Shape shape, PgRules groupRules, FenceRules volumeRules) {
        this.shape = shape;
        Options options =
                CalmOptions.of(seed, shape.cluster)
                        .under(Options.Load.idle())
                        .with(new SimNetwork.Settings(30 * MICRO, 150 * MICRO, 0, MILLI, 7, true));
        ReplicationProgram groups =
                new ReplicationProgram(groupRules, ReplicationSettings.DEFAULT, HealingRules.ALL)
                        .measuringLatency()
                        .scrubbingOnRequest()
                        .withLoopTick(Duration.ofSeconds(1))
                        .warmingUp(process -> warmingUp.contains(process.node()));
        cluster =
                new SimulatedCluster(
                        seed,
                        options,
                        new VolumeProgram(groups, volumeRules, SessionRules.ALL),
                        Boolean.getBoolean("sim.trace"));
        world = cluster.world();
        random = world.random().split();
        servers = cluster.nodes().stream().filter(node -> !shape.cluster.isWitness(node)).toList();
        victim = random.pick(servers);
        peer = random.pick(servers.stream().filter(node -> !node.equals(victim)).toList());
        cluster.log().stayInTouchFor(IN_TOUCH_NANOS);
        cluster.log()
                .applySurely(
                        new JobCommand.ChangeSettings(
                                cluster.newest().settings(), ClusterSettings.DEFAULT));
        if (!shape.cluster.hasWitness()) {
            new LeaderTransfers(cluster).tick();
        }
    }

    List<NodeId> allBut(List<NodeId> some) {
        return cluster.nodes().stream().filter(node -> !some.contains(node)).toList();
    }

    Collection<PgConfig> groups() {
        return cluster.newest().placementGroups().values();
    }

    boolean isWhole() {
        return groups().stream()
                .allMatch(group -> group.members().size() >= shape.cluster.replicas());
    }

    /** The longest present wait of a multipath host's command that met no silent node. */
    long waitNanos() {
        return hosts.stream()
                .filter(host -> !host.hasOnePath())
                .flatMap(host -> host.openCommands().stream())
                .filter(command -> !command.metSilence)
                .mapToLong(command -> world.nowNanos() - command.beganNanos)
                .max()
                .orElse(0);
    }

    /** The servers of the victim's site. */
    List<NodeId> site() {
        return servers.stream()
                .filter(node -> shape.cluster.siteOf(node).equals(shape.cluster.siteOf(victim)))
                .toList();
    }

    /**
     * @return the longest wait of a multipath host's command that met no silent node
     * @throws Violation if a command waits too long, or fails
     */
    long run(SingleFault fault) {
        try {
            startHosts();
            fault.prepare(this);
            patienceNanos = fault.patienceNanos(shape.cluster);
            chooseLeader();
            world.runFor(random.between(0, 500 * MILLI));
            faultNanos = world.nowNanos();
            world.trace(
                    "progress: %s of %s, peer %s, leader %s",
                    fault, victim, peer, cluster.log().leader());
            fault.begin(this);
            if (random.chance(0.7)) {
                world.after(random.between(0, 2 * SECOND), () -> takeSnapshots("first"));
                world.after(random.between(2 * SECOND, 5 * SECOND), () -> takeSnapshots("second"));
            }
            watch();
            world.runFor(SingleFault.NANOS + patienceNanos);
            repair();
            world.runFor(LinuxHost.RECONNECT_DELAY + 2 * BOUND_NANOS + SECOND);
            return longestNanos;
        } finally {
            world.traceLines().forEach(System.out::println);
        }
    }

    void startHosts() {
        world.runFor(SECOND);
        List<NodeId> owners =
                Stream.concat(Stream.of(victim, peer), servers.stream())
                        .distinct()
                        .limit(3)
                        .toList();
        owners.forEach(owner -> addHost(owner, servers));
        addHost(victim, List.of(victim));
        world.runFor(500 * MILLI);
        hosts.forEach(LinuxHost::start);
        world.runFor(2_500 * MILLI);
        if (shape == Shape.ENCODED) {
            cluster.log()
                    .applySurely(
                            new ClusterCommand.SetCoding(
                                    cluster.newest().pools().firstKey(),
                                    Optional.of(new ErasureCode(4, 2)),
                                    1));
            takeSnapshots("encoded");
            world.runFor(5 * SECOND);
        }
    }

    private void addHost(NodeId owner, List<NodeId> portals) {
        int number = cluster.newest().volumes().size();
        var create =
                new VolumeCommand.CreateVolume(
                        "progress" + number,
                        "pool",
                        (long) shape.cluster.groups() * LinuxHost.CHUNK_BYTES,
                        LinuxHost.CHUNK_BYTES,
                        512,
                        0,
                        cluster.newest().nodes().get(owner).process(),
                        number);
        VolumeId volume = new VolumeId(cluster.log().applySurely(create).value());
        volumes.add(volume);
        hosts.add(new LinuxHost("host" + number, cluster, volume, portals, unpowered));
    }

    /** With a witness, the layout decides where the leader is. */
    void chooseLeader() {
        if (!shape.cluster.hasWitness()) {
            cluster.log()
                    .handOver(random.pick(List.of(victim, victim, peer, random.pick(servers))));
        }
    }

    void takeSnapshots(String name) {
        for (VolumeId volume : volumes) {
            SnapshotWorkload.Access access = cluster.access();
            if (access != null) {
                access.snapshots()
                        .change(
                                List.of(volume),
                                held -> SnapshotCommand.TakeSnapshots.at(held, name, 0),
                                access.shard(),
                                outcome ->
                                        world.trace(
                                                "progress: snapshot of %s: %s", volume, outcome));
            }
        }
    }

    private void repair() {
        world.trace("progress: repair");
        repairNanos = world.nowNanos();
        cluster.network().healAll();
        cluster.log().unblockAll();
        unpowered.clear();
        for (NodeId node : cluster.nodes()) {
            if (cluster.isUp(node)) {
                cluster.resume(node);
            } else {
                cluster.restart(node);
            }
        }
    }

    /** Checks the open commands from now on. */
    private void watch() {
        for (LinuxHost host : hosts) {
            for (LinuxHost.Command command : host.openCommands()) {
                if (host.hasOnePath()) {
                    // Its only node may be unable to serve for as long as the fault lasts.
                    check(command, repairNanos, LinuxHost.RECONNECT_DELAY + BOUND_NANOS);
                } else if (command.metSilence) {
                    check(
                            command,
                            faultNanos,
                            Math.max(LinuxHost.KEEP_ALIVE_NANOS, patienceNanos) + BOUND_NANOS);
                } else {
                    longestNanos =
                            Math.max(
                                    longestNanos,
                                    check(command, faultNanos, patienceNanos + BOUND_NANOS));
                }
            }
        }
        world.after(CHECK_NANOS, this::watch);
    }

    private long check(LinuxHost.Command command, long sinceNanos, long boundNanos) {
        long waitedNanos = world.nowNanos() - Math.max(command.beganNanos, sinceNanos);
        if (waitedNanos > boundNanos) {
            throw new Violation(
                    "progress",
                    "no answer within %d ms: %s; the fault of %s began at %d ms"
                            .formatted(boundNanos / MILLI, command, victim, faultNanos / MILLI));
        }
        return waitedNanos;
    }
}

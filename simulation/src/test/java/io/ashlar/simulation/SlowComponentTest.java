package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.SlowComponent;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.check.Operation;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.volume.rules.FenceRules;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node, link or disk that is far slower than its peers (docs/dev/protocol.md, "Slow components").
 */
final class SlowComponentTest {
    private static final NodeId SLOW = new NodeId(1);
    private static final NodeId OTHER = new NodeId(2);
    private static final long DETECTION = 30 * SECOND;
    private static final long REACTION = 10 * SECOND;
    private static final long AWAY = 30 * SECOND;
    private static final long LONG = 120 * SECOND;

    private SimulatedCluster cluster;
    private boolean isHealed;

    @ParameterizedTest
    @CsvSource({"1, 3, 0", "3, 6, 3"})
    @Tag("long")
    void aSlowNodeIsNamedAndAvoided(long seed, int nodes, int leader) {
        // Protects every volume from one node that stops for 0.7 s of each second.
        start(seed, new Options.Cluster(nodes, 1, 3, 2, 4));
        cluster.log().handOver(cluster.nodes().get(leader));
        stutter(SLOW);

        awaitNamed(new SlowComponent.Node(SLOW));
        assertThat(groups()).noneMatch(group -> group.members().containsKey(SLOW));
        assertThat(cluster.volumes()).noneMatch(volume -> cluster.owner(volume).equals(SLOW));
        assertThat(writesIn(8 * SECOND)).isPositive();
        assertStable();
        healAndVerify();
    }

    @Test
    void aSlowNodeStaysInSyncIfThePoolNeedsIt() {
        // Protects availability: without the node, the groups would refuse writes.
        start(5, new Options.Cluster(3, 1, 3, 3, 4));
        stutter(SLOW);
        awaitNamed(new SlowComponent.Node(SLOW));
        assertThat(groups()).allMatch(g -> g.members().size() == 3 && !g.primary().equals(SLOW));
        healAndVerify();
    }

    @Test
    void aSlowNodeRejoinsWhenAnotherFails() {
        // Protects availability: a slow second replica is better than none.
        // Five nodes have a Raft majority without both.
        start(6, new Options.Cluster(5, 1, 3, 2, 8));
        setAwayTime(10 * LONG);
        stutter(SLOW);
        awaitNamed(new SlowComponent.Node(SLOW));
        cluster.kill(OTHER);
        cluster.world().runFor(2 * REACTION);
        assertThat(groups())
                .filteredOn(group -> group.targets().containsAll(List.of(SLOW, OTHER)))
                .isNotEmpty()
                .allMatch(group -> group.members().containsKey(SLOW));
        assertThat(writesIn(5 * SECOND)).isPositive();
        healAndVerify();
    }

    @Test
    void onlyTheReplicasOfASlowDiskLeave() {
        // Protects the redundancy of the groups on the node's other disk.
        start(7, new Options.Cluster(3, 2, 3, 2, 4));
        setAwayTime(10 * LONG);
        SimDisk disk = cluster.simNode(SLOW).disks().getFirst();
        List<PgConfig> before = List.copyOf(groups());
        List<PgId> stored =
                before.stream().map(PgConfig::id).filter(pg -> disk.lastSequence(pg) > 0).toList();
        assertThat(stored).isNotEmpty();
        disk.slowDown(300 * MILLI);

        awaitNamed(new SlowComponent.Device(SLOW, disk.id()));

        assertThat(groups())
                .allMatch(
                        group -> isWholeWithout(group, disk, stored.contains(group.id()) ? 2 : 3));
        assertStable();
        healAndVerify();
    }

    @ParameterizedTest
    @CsvSource({"3, 2, 3", "4, 1, 2"})
    void aDiskThatStaysSlowIsReplacedAfterTheAwayTime(int nodes, int disks, int replicas) {
        // Protects redundancy: its replicas are rebuilt on another disk, or else on another node.
        SimDisk disk =
                startWithSlowDisk(new Options.Cluster(nodes, disks, replicas, replicas - 1, 4));
        // The second replica stays in sync until it is replaced.
        assertThat(groups().stream().mapToInt(group -> group.members().size()).min()).hasValue(2);

        assertThat(cluster.world().runUntil(() -> isWholeWithout(disk, replicas), AWAY + REACTION))
                .isTrue();
        healAndVerify();
    }

    @Test
    void aDrainOfASlowDiskDoesNotWaitForTheAwayTime() {
        // Protects an operator who wants to replace the disk: its replicas are not in sync.
        SimDisk disk = startWithSlowDisk(new Options.Cluster(3, 2, 3, 2, 4));
        cluster.log().applySurely(new ClusterCommand.DrainDevice(SLOW, disk.id(), true));

        assertThat(
                        cluster.world()
                                .runUntil(
                                        () -> isWholeWithout(disk, 3) && disk.groups().isEmpty(),
                                        REACTION))
                .isTrue();
    }

    @Test
    void newReplicasAvoidASlowDisk() {
        // Protects a new pool from starting out degraded.
        SimDisk disk = startWithSlowDisk(new Options.Cluster(3, 2, 3, 2, 4));
        PgConfig first = groups().iterator().next();
        PgId added = new PgId(cluster.newest().nextPoolId(), 0);
        var placement = new Placement(OTHER, first.targets());
        cluster.log()
                .applySurely(
                        new ClusterCommand.CreatePool(
                                "new", 3, 2, Collections.nCopies(4, placement)));
        cluster.world().runFor(REACTION);

        assertThat(cluster.newest().groupsOf(added.pool()))
                .allMatch(group -> isWholeWithout(group, disk, 3));
    }

    @Test
    void theReplicasOfANodeWhoseOnlyDiskHasFailedAreRebuiltElsewhere() {
        // Protects redundancy: the node still responds, so it is never away.
        start(11, new Options.Cluster(4, 1, 2, 1, 4));
        setAwayTime(AWAY);
        SimDisk disk = cluster.simNode(SLOW).disks().getFirst();
        disk.fail("I/O error");

        assertThat(cluster.world().runUntil(() -> isWholeWithout(disk, 2), AWAY + 2 * REACTION))
                .isTrue();
    }

    private SimDisk startWithSlowDisk(Options.Cluster shape) {
        start(7, shape);
        setAwayTime(AWAY);
        SimDisk disk = cluster.simNode(SLOW).disks().getFirst();
        disk.slowDown(300 * MILLI);
        awaitNamed(new SlowComponent.Device(SLOW, disk.id()));
        return disk;
    }

    private void setAwayTime(long nanos) {
        ClusterSettings settings = cluster.newest().settings();
        cluster.log()
                .applySurely(
                        new JobCommand.ChangeSettings(
                                settings, settings.withAway(Duration.ofNanos(nanos))));
    }

    private boolean isWholeWithout(SimDisk disk, int replicas) {
        return groups().stream().allMatch(group -> isWholeWithout(group, disk, replicas));
    }

    private static boolean isWholeWithout(PgConfig group, SimDisk disk, int replicas) {
        return group.members().size() == replicas
                && group.members().values().stream()
                        .noneMatch(member -> member.device().equals(disk.id()));
    }

    @Test
    void rolesAvoidASlowLinkAndAllReplicasStay() {
        // Protects redundancy: the third node reaches both ends at full speed.
        start(8, new Options.Cluster(3, 1, 3, 2, 4));
        cluster.network().slowDown(SLOW, OTHER, 200 * MILLI);
        awaitNamed(new SlowComponent.Link(SLOW, OTHER));
        NodeId third = cluster.nodes().getLast();
        assertThat(groups()).allMatch(g -> g.members().size() == 3 && g.primary().equals(third));
        assertThat(cluster.volumes()).allMatch(volume -> cluster.owner(volume).equals(third));
        assertStable();
        healAndVerify();
    }

    @Test
    void nothingHappensWhenAllAreEquallySlow() {
        // Protects an overloaded cluster from losing replicas too.
        start(9, new Options.Cluster(3, 2, 3, 2, 4));
        slowDownEverything(150 * MILLI);
        assertNothingIsNamedFor(60 * SECOND);
        assertThat(groups()).allMatch(group -> group.members().size() == 3);
    }

    @Test
    void aLongPauseIsAFailureAndNotSlowness() {
        // Protects a node from staying out of sync after it has resumed.
        start(10, new Options.Cluster(3, 1, 3, 2, 4));
        cluster.pause(SLOW);
        assertNothingIsNamedFor(20 * SECOND);
        cluster.resume(SLOW);
        assertNothingIsNamedFor(20 * SECOND);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.slowSeeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void dataSurvivesRandomFaultsWhileANodeIsSlow(long seed) {
        // Protects the invariants while slow replicas are removed, kept out and readmitted.
        cluster = create(seed, Options.random(seed));
        cluster.world().runFor(10 * SECOND);
        stutter(SLOW);
        cluster.world().runFor(12 * SECOND);
        cluster.runWithFaults();
        healAndVerify();
    }

    /** Starts a cluster without latency spikes, and waits until its nodes have measurements. */
    private void start(long seed, Options.Cluster shape) {
        Options calm = CalmOptions.of(seed, shape);
        cluster =
                create(
                        seed,
                        calm.under(
                                calm.load()
                                        .from(HostStyle.MULTIPATH)
                                        .busy(4, 100 * MILLI, 0.7, 30 * SECOND)));
        cluster.world().runFor(22 * SECOND);
        cluster.convergence().await(LONG);
    }

    private static SimulatedCluster create(long seed, Options options) {
        var groups =
                new ReplicationProgram(
                        PgRules.ALL, ReplicationProgram.settings(seed), HealingRules.ALL);
        var program =
                new VolumeProgram(groups.measuringLatency(), FenceRules.ALL, SessionRules.ALL);
        return new SimulatedCluster(seed, options, program, false);
    }

    private void stutter(NodeId node) {
        if (!isHealed) {
            cluster.pause(node);
            cluster.world().after(700 * MILLI, () -> cluster.resume(node));
            cluster.world().after(SECOND, () -> stutter(node));
        }
    }

    private void slowDownEverything(long nanos) {
        for (NodeId node : cluster.nodes()) {
            cluster.simNode(node).disks().forEach(disk -> disk.slowDown(nanos));
            cluster.nodes().forEach(other -> cluster.network().slowDown(node, other, nanos));
        }
    }

    private Collection<PgConfig> groups() {
        return cluster.newest().placementGroups().values();
    }

    /** The slow components, as the last node knows them. */
    private List<SlowComponent.Id> named() {
        SimNode.Life life =
                Objects.requireNonNull(cluster.simNode(cluster.nodes().getLast()).life());
        return ((ReplicationNode) life.program().groups())
                .latencies().slowness().components().stream().map(SlowComponent::id).toList();
    }

    private void awaitNamed(SlowComponent.Id id) {
        cluster.world().runUntil(() -> !named().isEmpty(), DETECTION);
        assertThat(named()).containsExactly(id);
        cluster.world().runFor(REACTION);
    }

    private void assertNothingIsNamedFor(long nanos) {
        cluster.world().runUntil(() -> !named().isEmpty(), nanos);
        assertThat(named()).isEmpty();
    }

    /** No group changes for several hold-down times, also under another Raft leader. */
    private void assertStable() {
        List<Long> epochs = groups().stream().map(PgConfig::epoch).toList();
        cluster.log().handOver(cluster.nodes().getLast());
        cluster.world().runFor(50 * SECOND);
        assertThat(groups().stream().map(PgConfig::epoch)).isEqualTo(epochs);
    }

    private long writesIn(long nanos) {
        long since = cluster.ledger().history().now();
        cluster.world().runFor(nanos);
        return cluster.ledger().history().registers().values().stream()
                .flatMap(Collection::stream)
                .filter(each -> each.isWrite() && each.begin() > since)
                .filter(each -> each.outcome() == Operation.Outcome.DONE)
                .count();
    }

    private void healAndVerify() {
        isHealed = true;
        slowDownEverything(0);
        cluster.healAllFaults();
        cluster.convergence().await(LONG);
        cluster.convergence().quiesce(LONG);
        cluster.convergence().await(LONG);
        cluster.convergence().verifyEverything(LONG);
    }
}

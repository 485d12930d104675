package io.ashlar.simulation.links;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.NodeId;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.healing.HealingRules;
import io.ashlar.metadata.planning.Links.Link;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.Program;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.Run;
import io.ashlar.simulation.Scenario;
import io.ashlar.simulation.ScriptedVolume;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.volume.rules.FenceRules;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Heartbeats pass, and data does not (docs/dev/protocol.md, "Broken data lanes"). */
final class BrokenDataLaneTest {
    private static final long LONG = 30 * SECOND;
    private static final long PAUSE_MAX = 3 * SECOND;

    /** Longer than a stream's timeout, and than the limit for a hung member. */
    private static final long FAULT_NANOS = 13 * SECOND;

    enum Fault {
        BLOCKED,
        BLOCKED_IN,
        BLOCKED_OUT,
        SMALL_MTU,
        SMALL_MTU_IN,
        SMALL_MTU_OUT;

        void between(SimNetwork network, NodeId node, NodeId other) {
            BiConsumer<NodeId, NodeId> block =
                    name().startsWith("BLOCKED")
                            ? (from, to) -> network.blockLane(Lane.DATA, from, to)
                            : network::lowerMtu;
            if (!name().endsWith("_IN")) {
                block.accept(node, other);
            }
            if (!name().endsWith("_OUT")) {
                block.accept(other, node);
            }
        }
    }

    enum Shape {
        THREE(servers(3)),
        /** Most links of a node carry no data, so only probes can test them. */
        TWELVE(servers(12)),
        TWO_SITES(Options.Cluster.twoSites(2, 2));

        private final Options.Cluster cluster;

        Shape(Options.Cluster cluster) {
            this.cluster = cluster;
        }

        private static Options.Cluster servers(int count) {
            return Options.random(1).on(count, 3, 2, 2).cluster();
        }
    }

    private SimulatedCluster cluster;
    private ScriptedVolume volume;
    private List<NodeId> servers;

    @ParameterizedTest
    @CsvSource({
        "THREE, BLOCKED",
        "THREE, BLOCKED_IN",
        "THREE, SMALL_MTU_OUT",
        "TWELVE, SMALL_MTU",
        "TWO_SITES, SMALL_MTU"
    })
    void aFaultyPrimaryResignsAndRemovesNobody(Shape shape, Fault fault) {
        breakPrimary(1, shape, fault, PgRules.ALL);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void itDoesSoInEveryShape(Fault fault) {
        for (Shape shape : Shape.values()) {
            breakPrimary(2, shape, fault, PgRules.ALL);
        }
    }

    @Test
    void withoutProbesItWouldRemoveTheHealthyMembers() {
        assertThatThrownBy(() ->
                        breakPrimary(
                                1,
                                Shape.THREE,
                                Fault.SMALL_MTU,
                                PgRules.without(PgRules.Rule.PROBE_DATA)))
                .hasMessageContaining("members");
    }

    @Test
    void aBusyEventLoopIsNoBrokenLink() {
        start(1, Shape.THREE.cluster, PgRules.ALL);
        var before = group();
        cluster.network().delayProbes(before.primary(), FAULT_NANOS);

        longestPause(servers.subList(0, 2), () -> assertThat(isolated()).isEmpty());

        assertThat(group()).isEqualTo(before);
    }

    @Test
    void aBusyEventLoopDoesNotHealABrokenLink() {
        start(1, Shape.THREE.cluster, PgRules.ALL);
        NodeId faulty = group().primary();
        List<NodeId> healthy = allBut(List.of(faulty));
        cluster.log().handOver(healthy.getFirst());
        healthy.forEach(other -> Fault.BLOCKED.between(cluster.network(), faulty, other));
        longestPause(healthy, () -> {});

        cluster.network().delayProbes(faulty, SECOND);

        longestPause(healthy, () -> assertThat(isolated()).containsExactly(faulty));
    }

    private void breakPrimary(long seed, Shape shape, Fault fault, PgRules rules) {
        start(seed, shape.cluster, rules);
        NodeId faulty = group().primary();
        List<NodeId> healthy = allBut(List.of(faulty));
        Set<NodeId> staying = new TreeSet<>(group().members().keySet());
        staying.remove(faulty);
        cluster.log().handOver(healthy.getFirst()); // ProgressTest covers a faulty leader
        healthy.forEach(other -> fault.between(cluster.network(), faulty, other));

        cluster.world().after(0, () -> volume.start(faulty, volume.writeOf(0)));
        long pause =
                longestPause(
                        healthy.subList(0, 2),
                        () -> {
                            assertThat(group().members().keySet())
                                    .as("members")
                                    .containsAll(staying);
                            assertThat(isolated()).isSubsetOf(faulty);
                        });

        assertThat(pause).as("seed %s, %s, %s", seed, shape, fault).isLessThan(PAUSE_MAX);
        assertThat(isolated()).containsExactly(faulty);
        assertThat(cluster.newest().volumes().values())
                .noneMatch(each -> each.owner().node().equals(faulty));
        healAndAwaitReplicas();
    }

    @ParameterizedTest
    @CsvSource({"BLOCKED_IN", "SMALL_MTU"})
    void oneBadPairIsABrokenLink(Fault fault) {
        start(1, Shape.THREE.cluster, PgRules.ALL);
        NodeId primary = group().primary();
        List<NodeId> others = allBut(List.of(primary));
        fault.between(cluster.network(), primary, others.getFirst());

        long pause =
                longestPause(List.of(others.getLast()), () -> assertThat(isolated()).isEmpty());

        assertThat(pause).isLessThan(PAUSE_MAX);
        assertThat(node(others.getLast()).links().lost())
                .contains(new Link(others.getFirst(), primary));
        assertThat(group().primary()).isEqualTo(others.getLast());
        assertThat(group().members()).hasSize(3);
        assertThat(node(primary).brokenDataLanes()).containsOnlyKeys(others.getFirst());
        healAndAwaitReplicas();
    }

    static Stream<Options.Cluster> twoSides() {
        return Stream.of(Options.Cluster.twoServers(1, 2), Options.Cluster.twoSites(2, 2));
    }

    @ParameterizedTest
    @MethodSource("twoSides")
    void theWinningSideContinuesIfNoDataPassesBetweenTheSides(Options.Cluster shape) {
        start(1, shape, PgRules.ALL);
        List<NodeId> winners = List.copyOf(node(servers.getFirst()).sides().winners());
        List<NodeId> losers = allBut(winners);
        winners.forEach(one ->
                losers.forEach(other -> Fault.SMALL_MTU.between(cluster.network(), one, other)));

        long pause =
                longestPause(
                        winners, () -> assertThat(group().members().keySet()).containsAll(winners));

        long patienceNanos =
                shape.replicas() == 2 ? ReplicationSettings.DEFAULT.patienceNanos() : 0;
        assertThat(pause).isBetween(patienceNanos, patienceNanos + PAUSE_MAX);
        assertThat(isolated()).isEqualTo(losers);
        healAndAwaitReplicas();
    }

    @Test
    void nothingMovesIfAllLinksAreEquallyBad() {
        start(1, Shape.THREE.cluster, PgRules.ALL);
        ControlState before = cluster.newest();
        servers.forEach(cluster.network()::lowerMtu);

        cluster.world().runFor(FAULT_NANOS);

        assertThat(isolated()).isEmpty();
        assertThat(cluster.newest().placementGroups()).isEqualTo(before.placementGroups());
        assertThat(cluster.newest().volumes()).isEqualTo(before.volumes());
        assertThat(servers).allMatch(server -> node(server).brokenDataLanes().size() == 2);
        healAndAwaitReplicas();
    }

    @Test
    void serversWithoutReplicasDoNotOutvoteThoseWithTheData() {
        // Protects a cluster from new servers behind a misconfigured switch.
        start(1, new Options.Cluster(7, 1, 3, 2, 1), PgRules.ALL);
        List<NodeId> members = List.copyOf(group().members().keySet());
        cluster.log().handOver(members.getFirst());
        for (NodeId added : allBut(members)) {
            members.forEach(member -> Fault.SMALL_MTU.between(cluster.network(), added, member));
        }

        long pause =
                longestPause(
                        members, () -> assertThat(isolated()).doesNotContainAnyElementsOf(members));

        assertThat(pause).isLessThan(100 * MILLI);
        assertThat(group().members()).containsOnlyKeys(members);
        assertThat(cluster.newest().volumes().values())
                .allMatch(each -> members.contains(each.owner().node()));
    }

    @Test
    void aShortOutageMovesNothing() {
        start(1, Shape.THREE.cluster, PgRules.ALL);
        PgConfig before = group();
        cluster.network().blockLane(Lane.DATA, before.primary());
        cluster.world().runFor(600 * MILLI);
        cluster.network().healLanes();

        cluster.world().runFor(2 * PAUSE_MAX);

        assertThat(group()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource(Program.class)
    @Tag("long")
    void randomFaultsOfLanesLoseNoData(Program program) {
        for (long seed = 1; seed <= 4; seed++) {
            new Run(seed, program, Scenario.BROKEN_LANES, null).execute();
        }
    }

    private void start(long seed, Options.Cluster shape, PgRules rules) {
        start(seed, CalmOptions.of(seed, shape), rules);
    }

    private void start(long seed, Options options, PgRules rules) {
        var groups =
                new ReplicationProgram(rules, ReplicationSettings.DEFAULT, HealingRules.ALL)
                        .scrubbingOnRequest();
        cluster =
                new SimulatedCluster(
                        seed,
                        options.under(Options.Load.idle()),
                        new VolumeProgram(groups, FenceRules.ALL, SessionRules.ALL),
                        false);
        volume = new ScriptedVolume(cluster, 2);
        servers =
                cluster.nodes().stream()
                        .filter(node -> !options.cluster().isWitness(node))
                        .toList();
        cluster.world().runFor(5 * SECOND + cluster.world().random().between(0, SECOND));
    }

    /**
     * Writes through some nodes while the fault lasts, and returns the longest wait for a success.
     */
    private long longestPause(List<NodeId> writers, Runnable check) {
        long longest = 0;
        long end = cluster.world().nowNanos() + FAULT_NANOS;
        while (cluster.world().nowNanos() < end) {
            long begun = cluster.world().nowNanos();
            for (NodeId writer : writers) {
                AtomicReference<PgReply> reply = volume.start(writer, volume.writeOf(0));
                while (!(reply.get() instanceof PgReply.Done)
                        && cluster.world().nowNanos() < end + PAUSE_MAX) {
                    if (reply.get() != null) {
                        reply = volume.start(writer, volume.writeOf(0));
                    }
                    cluster.world().runFor(20 * MILLI);
                    check.run();
                }
            }
            longest = Math.max(longest, cluster.world().nowNanos() - begun);
            cluster.world().runFor(100 * MILLI);
        }
        return longest;
    }

    private PgConfig group() {
        return cluster.newest().placementGroups().get(volume.groupOf(0));
    }

    private ReplicationNode node(NodeId id) {
        return volume.groupsOf(id);
    }

    private List<NodeId> isolated() {
        return servers.stream().filter(server -> node(server).isIsolated()).toList();
    }

    private List<NodeId> allBut(List<NodeId> some) {
        return servers.stream().filter(server -> !some.contains(server)).toList();
    }

    private void healAndAwaitReplicas() {
        cluster.healAllFaults();
        assertThat(
                        cluster.world()
                                .runUntil(
                                        () ->
                                                cluster.newest().placementGroups().values().stream()
                                                        .allMatch(group ->
                                                                group.members()
                                                                        .keySet()
                                                                        .containsAll(
                                                                                group.targets())),
                                        LONG))
                .as("all replicas return")
                .isTrue();
        cluster.world().runFor(SECOND);
        assertThat(isolated()).isEmpty();
        assertThat(servers).allMatch(server -> node(server).brokenDataLanes().isEmpty());
    }
}

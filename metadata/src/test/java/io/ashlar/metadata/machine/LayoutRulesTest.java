package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.healing.Downtime;
import io.ashlar.metadata.healing.Votes;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A layout that cannot survive what it promises is refused, whichever change would lead to it. */
class LayoutRulesTest {
    private static final PoolLayout BOTH = PoolLayout.in(List.of("east", "west"));
    private static final NodeId WITNESS = new NodeId(5);
    private final Fixture cluster = new Fixture();

    @BeforeEach
    void addTwoSites() {
        cluster.applied(new ClusterCommand.InitializeCluster(Fixture.CLUSTER));
        for (int id = 1; id <= 4; id++) {
            cluster.applied(
                    Fixture.server(
                            id, id % 2 == 1 ? "east" : "west", DeviceClass.SSD, DeviceClass.HDD));
        }
    }

    private Command pool(int replicas, int minimum, PoolLayout layout) {
        return new ClusterCommand.CreatePoolWithLayout(
                new ClusterCommand.CreatePool(
                        "p",
                        replicas,
                        minimum,
                        Planner.place(8, replicas, layout, cluster.state().servers())),
                layout);
    }

    private void spanBothSites() {
        cluster.applied(Fixture.witness(5, ""));
        cluster.applied(pool(4, 2, BOTH));
    }

    private String refused(Command command) {
        return cluster.rejected(Outcome.Reason.INVALID, command);
    }

    private void lockASnapshot() {
        spanBothSites();
        VolumeId db = new VolumeId(cluster.applied(cluster.volume("db", 0)));
        cluster.applied(
                new LockCommand.TakeLocked(
                        SnapshotCommand.TakeSnapshots.at(new TreeMap<>(Map.of(db, 1L)), "s", 0),
                        600));
    }

    private long vote(int node) {
        return cluster.applied(new LockCommand.VoteRelease(new NodeId(node), Optional.empty(), 0));
    }

    @Test
    void oneSiteAndTheWitnessReleaseLocks() {
        lockASnapshot();

        assertThat(List.of(vote(5), vote(1))).containsExactly(2L, 1L);
        assertThat(cluster.state().locks().snapshots()).isNotEmpty();
        assertThat(vote(3)).isZero();
        assertThat(cluster.state().locks().snapshots()).isEmpty();
    }

    @Test
    void witnessesOnlyBreakATieOfTheServers() {
        lockASnapshot();
        cluster.applied(Fixture.witness(6, ""));

        assertThat(List.of(vote(5), vote(6), vote(1))).containsExactly(2L, 2L, 1L);
    }

    @Test
    void aPoolWithLocksStopsSpanningOnlyASiteThatHasNoneOfItsReplicas() {
        lockASnapshot();
        assertThat(cluster.apply(inSite("east", 2))).isInstanceOf(Outcome.Rejected.class);
        for (PgConfig group : cluster.state().placementGroups().values()) {
            cluster.applied(
                    new ClusterCommand.ReconfigureGroup(
                            group.id(),
                            group.epoch(),
                            group.members().get(group.primary()).process(),
                            new ClusterCommand.ReconfigureGroup.Change.Remove(
                                    Fixture.nodes(2, 4))));
        }

        assertThat(cluster.apply(inSite("west", 2))).isInstanceOf(Outcome.Rejected.class);
        assertThat(cluster.apply(inSite("east", 1))).isInstanceOf(Outcome.Rejected.class);
        cluster.applied(inSite("east", 2));
    }

    private static Command inSite(String site, int replicas) {
        return new ClusterCommand.SetLayout(
                new ClusterCommand.SetReplicas(1, replicas, 1), PoolLayout.in(List.of(site)));
    }

    @Test
    void twoSitesNeedAVoterInAThird() {
        assertThat(refused(pool(4, 2, BOTH))).contains("a voter in a third");
        cluster.applied(Fixture.witness(5, "east"));
        assertThat(refused(pool(4, 2, BOTH))).contains("a voter in a third");

        cluster.applied(new ClusterCommand.SetNodeSite(WITNESS, "north"));
        cluster.applied(pool(4, 2, BOTH));

        assertThat(cluster.state().placementGroups().values())
                .allMatch(group -> cluster.state().siteOf(group.primary()).equals("east"));
    }

    @Test
    void noLaterChangeTakesThePromiseAway() {
        spanBothSites();

        assertThat(refused(new ClusterCommand.SetReplicas(1, 4, 3))).contains("would stop writes");
        assertThat(refused(new ClusterCommand.SetReplicas(1, 3, 1)))
                .contains("half of its replicas");
        assertThat(refused(new ClusterCommand.SetCoding(1, Optional.of(new ErasureCode(2, 2)), 60)))
                .contains("would lose erasure-coded data");
        assertThat(refused(new ClusterCommand.SetVoters(1))).contains("at least three voters");
        assertThat(refused(new ClusterCommand.RemoveNode(WITNESS))).contains("a voter in a third");
        assertThat(refused(new ClusterCommand.SetNodeSite(WITNESS, "west")))
                .contains("a voter in a third");
        assertThat(refused(new ClusterCommand.SetNodeSite(new NodeId(2), "east")))
                .contains("needs 2 failure domains in site west");
        assertThat(
                        refused(
                                new ClusterCommand.SetNode(
                                        new NodeId(2), OptionalInt.empty(), Optional.of("host1"))))
                .contains("is in both");
    }

    @Test
    void aPoolKeepsTheDevicesOfItsClass() {
        var ssd = new PoolLayout(List.of("east"), Optional.of(DeviceClass.SSD), Optional.empty());
        cluster.applied(pool(2, 1, ssd));
        assertThat(cluster.group().members().values())
                .allMatch(
                        member -> member.device().equals(Fixture.device(member.node().value(), 0)));

        assertThat(
                        refused(
                                new ClusterCommand.SetDeviceClass(
                                        new NodeId(1),
                                        Fixture.device(1, 0),
                                        Optional.of(DeviceClass.HDD))))
                .contains("with ssd devices");
        assertThat(
                        refused(
                                new ClusterCommand.DrainDevice(
                                        new NodeId(1), Fixture.device(1, 0), true)))
                .contains("with ssd devices");
        cluster.applied(
                new ClusterCommand.SetDeviceClass(
                        new NodeId(2), Fixture.device(2, 0), Optional.of(DeviceClass.HDD)));
    }

    @Test
    void aWitnessOwnsNoVolumeAndStaysAWitness() {
        spanBothSites();

        assertThat(
                        cluster.apply(
                                new VolumeCommand.CreateVolume(
                                        "v",
                                        "p",
                                        1 << 30,
                                        4 << 20,
                                        512,
                                        3,
                                        Fixture.process(5, 50),
                                        -1)))
                .isInstanceOf(Outcome.Rejected.class);
        assertThat(refused(Fixture.server(5, "east", DeviceClass.SSD)))
                .contains("is registered as a witness");
    }

    @Test
    void votesSpreadUntilEitherSiteMayBeLost() {
        spanBothSites();
        cluster.applied(Fixture.server(6, "east", DeviceClass.SSD));
        for (int wanted : List.of(3, 5)) {
            cluster.applied(new ClusterCommand.SetVoters(wanted));
            List<Voter> voters =
                    IntStream.of(1, 3, 6)
                            .mapToObj(id -> new Voter(new NodeId(id), "10.0.0.1:3"))
                            .toList();
            for (int step = 0; step < 10; step++) {
                if (Votes.next(
                                cluster.state(),
                                voters,
                                new NodeId(1),
                                new Downtime.Absent(Fixture.nodes(), Fixture.nodes()))
                        instanceof Votes.Step.Change(var next)) {
                    voters = next;
                }
            }

            assertThat(
                            voters.stream()
                                    .collect(
                                            Collectors.groupingBy(
                                                    voter -> cluster.state().siteOf(voter.node()),
                                                    Collectors.counting())))
                    .isEqualTo(Map.of("east", wanted / 2L, "west", wanted / 2L, "", 1L));
        }
    }
}

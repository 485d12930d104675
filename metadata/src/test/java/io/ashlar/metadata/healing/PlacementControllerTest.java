package io.ashlar.metadata.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What moves when nodes come and go: as little as can be, never at once, and nothing in vain. */
class PlacementControllerTest {
    private static final int MOVES_MAX = 4;
    private static final ClusterSettings SETTINGS =
            new ClusterSettings(Duration.ofSeconds(600), MOVES_MAX, true, 1 << 20, 1 << 30);
    private static final JobStamp LOOP = new JobStamp(new NodeId(1), 5, false);
    private static final long SECOND = 1_000_000_000L;

    /** Steps, of a second each, after which a node that is heard again counts as back. */
    private static final int SOON = 12;

    private final Fixture cluster = new Fixture();
    private final Set<NodeId> voters = new TreeSet<>();
    private final PlacementController steward =
            new PlacementController(HealingRules.ALL, voters::contains);
    private final Set<NodeId> silent = new TreeSet<>();
    private long nowNanos;
    private int replicasMoved;

    private void found(int nodes, int replicas) {
        cluster.applied(new ClusterCommand.InitializeCluster(Fixture.CLUSTER));
        List<NodeRecord> records = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            records.add(Fixture.node(id, 1, "host" + id, 1));
        }
        records.forEach(node -> cluster.applied(new ClusterCommand.RegisterNode(node)));
        cluster.applied(
                new ClusterCommand.CreatePool(
                        "p", replicas, 1, Planner.place(64, replicas, records)));
        cluster.applied(new JobCommand.ChangeSettings(cluster.state().settings(), SETTINGS));
    }

    private PlacementController.Plan step() {
        nowNanos += SECOND;
        PlacementController.Plan plan =
                steward.step(cluster.state(), this::hears, Links.INTACT, nowNanos, LOOP);
        plan.jobs().forEach(cluster::applied);
        return plan;
    }

    /** Protects tokens until their time is up, and the space that they hold after that. */
    @Test
    void snapshotsBehindTokensEndByThemselves() {
        found(3, 3);
        VolumeId volume =
                new VolumeId(
                        cluster.applied(
                                new VolumeCommand.CreateVolume(
                                        "v",
                                        "p",
                                        1 << 30,
                                        4 << 20,
                                        512,
                                        3,
                                        Fixture.process(1, 1),
                                        -1)));
        Secret key = Secret.of("k".repeat(CopyPointRecord.KEY_BYTES));
        long layer =
                cluster.applied(
                        new SnapshotCommand.TakeCopyPoint(volume, 1, new CopyPointKey.Clear(key)));
        long kept = CopyPointRecord.KEPT.toSeconds();
        step();
        steward.restart(); // another leader counts anew
        for (int second = 0; second < kept; second++) {
            step();
        }
        assertThat(layers(volume).readable(layer)).isNotNull();
        step();
        assertThat(layers(volume).readable(layer)).isNull();
        for (int second = 0; second <= kept; second++) {
            assertThat(layers(volume).copyPoints()).containsKey(layer);
            step();
        }
        assertThat(layers(volume).copyPoints()).isEmpty();
    }

    private VolumeLayers layers(VolumeId volume) {
        return cluster.state().volumes().get(volume).layers();
    }

    private VolumeId trashed() {
        VolumeId volume =
                new VolumeId(
                        cluster.applied(
                                new VolumeCommand.CreateVolume(
                                        "old",
                                        "p",
                                        1 << 30,
                                        4 << 20,
                                        512,
                                        3,
                                        Fixture.process(1, 1),
                                        -1)));
        // By the clock of a node that is years behind.
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 5_000));
        return volume;
    }

    private boolean isThere(VolumeId volume) {
        return cluster.state().volumes().containsKey(volume);
    }

    /** Steps far apart: no clock but the monotonic one tells how long. */
    private void pass(Duration time) {
        for (Duration left = time; !left.isZero(); left = left.minusMinutes(5)) {
            nowNanos += Duration.ofMinutes(5).toNanos() - SECOND;
            step();
        }
    }

    /** Protects volumes from wrong wall clocks, and the room on disks from what nobody wants. */
    @Test
    void volumesLeaveTheTrashWhenTheirTimeIsUp() {
        found(3, 3);
        VolumeId volume = trashed();
        step();
        Duration kept = cluster.state().settings().trash();
        pass(kept.minusMinutes(5));
        assertThat(isThere(volume)).isTrue();
        pass(Duration.ofMinutes(5));
        assertThat(isThere(volume)).isFalse();
    }

    /** Protects what was promised: another leader goes on counting, and never counts twice. */
    @Test
    void anotherLeaderGivesTheTrashALittleMoreTime() {
        found(3, 3);
        VolumeId volume = trashed();
        Duration kept = cluster.state().settings().trash();
        step();
        pass(kept.dividedBy(2).plusMinutes(5));
        steward.restart();
        step();
        pass(kept.dividedBy(2).minusMinutes(5));
        assertThat(isThere(volume)).isTrue();
        pass(TrashTimes.NOTED_EVERY);
        assertThat(isThere(volume)).isFalse();
    }

    /** Protects volumes that were deleted while there was more time. */
    @Test
    void aShorterTrashIsForLaterDeletions() {
        found(3, 3);
        VolumeId volume = trashed();
        ClusterSettings settings = cluster.state().settings();
        cluster.applied(new JobCommand.ChangeSettings(settings, settings.withTrash(Duration.ZERO)));
        step();
        pass(Duration.ofDays(6));
        assertThat(isThere(volume)).isTrue();
    }

    /** Protects the log from a command a second, and a restored volume from time before that. */
    @Test
    void timeInTheTrashIsNotedNowAndThen() {
        found(3, 3);
        VolumeId volume = trashed();
        step();
        long before = cluster.state().index();
        pass(Duration.ofHours(1));
        assertThat(cluster.state().index() - before).isEqualTo(6);
        cluster.applied(new VolumeCommand.RestoreVolume(volume, "old"));
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 5_000));
        step();
        pass(cluster.state().settings().trash().minusMinutes(5));
        assertThat(isThere(volume)).isTrue();
    }

    private boolean hears(ProcessId process) {
        return !silent.contains(process.node());
    }

    /** Steps until nothing is wanted any more; primaries do their part between the steps. */
    private void settle() {
        for (int i = 0; i < 500; i++) {
            PlacementController.Plan plan = step();
            plan.retargets().forEach(cluster::applied);
            assertThat(busiest(cluster.state())).isLessThanOrEqualTo(MOVES_MAX);
            if (plan.retargets().isEmpty() && !reconfigureOnce() && plan.jobs().isEmpty()) {
                return;
            }
        }
        throw new AssertionError("it goes on for ever");
    }

    private boolean reconfigureOnce() {
        boolean any = false;
        for (PgConfig group : List.copyOf(cluster.state().placementGroups().values())) {
            TreeSet<NodeId> missing = new TreeSet<>(group.targets());
            missing.removeAll(group.members().keySet());
            missing.removeAll(silent);
            TreeSet<NodeId> extra = new TreeSet<>(group.members().keySet());
            extra.removeAll(group.targets());
            if (!missing.isEmpty()) {
                NodeRecord node = cluster.state().nodes().get(missing.first());
                change(
                        group,
                        new Change.Add(
                                new Member(node.id(), 1, node.bootId(), node.devices().getFirst()),
                                group.targetsIndex()));
                replicasMoved++;
                any = true;
            } else if (!group.primary().equals(group.preferred())
                    && group.members().containsKey(group.preferred())) {
                change(group, new Change.HandOver(group.preferred()));
                any = true;
            } else if (!extra.isEmpty() && !extra.contains(group.primary())) {
                change(group, new Change.Remove(extra));
                any = true;
            }
        }
        return any;
    }

    private void change(PgConfig group, Change change) {
        cluster.applied(
                new ClusterCommand.ReconfigureGroup(
                        group.id(), group.epoch(), new ProcessId(group.primary(), 1), change));
    }

    private int busiest(ControlState state) {
        TreeMap<NodeId, Integer> busy = new TreeMap<>();
        for (PgConfig group : state.placementGroups().values()) {
            SortedSet<NodeId> missing = new TreeSet<>(group.targets());
            missing.removeAll(group.members().keySet());
            missing.removeAll(silent);
            missing.forEach(node -> busy.merge(node, 1, Integer::sum));
        }
        return busy.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    }

    private TreeMap<NodeId, Integer> count(boolean primaries) {
        TreeMap<NodeId, Integer> counts = new TreeMap<>();
        for (PgConfig group : cluster.state().placementGroups().values()) {
            if (primaries) {
                counts.merge(group.primary(), 1, Integer::sum);
            } else {
                group.members().keySet().forEach(node -> counts.merge(node, 1, Integer::sum));
            }
        }
        return counts;
    }

    @Test
    void aFourthNodeGetsItsShareInSmallBatchesAndAllEndsEven() {
        // Data moves once, no more of it than the new node's share, and not all at the same time.
        found(3, 3);
        assertThat(step().retargets()).isEmpty();
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(4, 1, "host4", 1)));
        settle();
        assertThat(count(false).values()).containsOnly(48);
        assertThat(count(true).values()).containsOnly(16);
        assertThat(replicasMoved).isEqualTo(48);
    }

    @Test
    void byDefaultANodeReceivesTwoGroupsForEachOfItsDisks() {
        found(6, 3);
        cluster.applied(new JobCommand.ChangeSettings(SETTINGS, ClusterSettings.DEFAULT));
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(7, 1, "host7", 12)));
        step(); // starts the rebalance
        step().retargets().forEach(cluster::applied);
        assertThat(busiest(cluster.state())).isEqualTo(24);
    }

    @Test
    void aDrainedNodeEndsEmptyAndComesBackByUncordon() {
        found(4, 3);
        cluster.applied(
                new ClusterCommand.SetAdminState(
                        new NodeId(2), AdminState.DRAINING, Fixture.STAMP));
        settle();
        assertThat(count(false)).doesNotContainKey(new NodeId(2));
        assertThat(count(false).values()).containsOnly(64);
        assertThat(replicasMoved).isEqualTo(48);
        cluster.applied(new ClusterCommand.RemoveNode(new NodeId(2)));
    }

    @Test
    void aNodeThatIsAwayIsReplacedAfterItsTimeAndNotBefore() {
        found(4, 2);
        silent.add(new NodeId(3));
        for (int i = 0; i < 600; i++) {
            assertThat(step().retargets()).isEmpty();
        }
        nowNanos += 2 * SECOND;
        step(); // the rebuild begins as a job
        assertThat(step().retargets()).isNotEmpty();
        cluster.applied(
                new JobCommand.ChangeJob(only().id(), JobCommand.ChangeJob.Wish.CANCEL, LOOP));
        steward.restart();
        assertThat(step().retargets()).isEmpty(); // another leader counts from its own start
    }

    @Test
    void withNowhereToGoNothingMovesButLeads() {
        // Three nodes, three replicas: a drain can give away leads, never a replica.
        found(3, 3);
        silent.add(new NodeId(1));
        nowNanos += 700 * SECOND;
        step();
        nowNanos += 700 * SECOND;
        step();
        step();
        assertThat(only().note()).contains("wants 3 replicas");
        for (ClusterCommand.RetargetGroup retarget : step().retargets()) {
            assertThat(retarget.wanted().targets()).isEqualTo(Fixture.nodes(1, 2, 3));
        }
    }

    @Test
    void volumesOfADrainingNodeGoToWhoOwnsFewest() {
        found(3, 3);
        for (int i = 0; i < 3; i++) {
            cluster.applied(
                    new VolumeCommand.CreateVolume(
                            "v" + i, "p", 1 << 30, 4 << 20, 512, 0, Fixture.process(1, 1), -1));
        }
        cluster.applied(
                new ClusterCommand.SetAdminState(
                        new NodeId(1), AdminState.DRAINING, Fixture.STAMP));
        assertThat(step().volumes().values())
                .containsExactly(new NodeId(2), new NodeId(3), new NodeId(2));
    }

    private JobRecord only() {
        assertThat(cluster.state().jobs().all()).hasSize(1);
        return cluster.state().jobs().all().firstEntry().getValue();
    }

    private JobRecord last() {
        return cluster.state().jobs().all().lastEntry().getValue();
    }

    private void wish(JobRecord job, JobCommand.ChangeJob.Wish wish) {
        cluster.applied(new JobCommand.ChangeJob(job.id(), wish, Fixture.STAMP));
    }

    @Test
    void aDrainTellsHowFarItIsAndEndsWhenTheNodeIsEmpty() {
        // Protects operators from a drain of which nobody knows whether it gets on.
        found(4, 3);
        NodeId drained = new NodeId(2);
        cluster.applied(new JobCommand.StartJob(new JobKind.Drain(drained), Fixture.STAMP));
        step();
        assertThat(only().total()).isEqualTo(48);
        assertThat(only().done()).isZero();
        for (int i = 0; i < 5; i++) {
            step().retargets().forEach(cluster::applied);
            reconfigureOnce();
        }
        step();
        assertThat(only().done()).isBetween(1L, 47L);
        steward.restart(); // another leader goes on where this one was
        settle();
        assertThat(only().state()).isEqualTo(JobRecord.State.DONE);
        assertThat(only().done()).isEqualTo(48);
        assertThat(cluster.state().nodes().get(drained).adminState())
                .isEqualTo(AdminState.DRAINING);
    }

    @Test
    void aPausedDrainChangesNoTargetsAndACancelledOneGivesThemBack() {
        found(4, 3);
        NodeId drained = new NodeId(2);
        cluster.applied(new JobCommand.StartJob(new JobKind.Drain(drained), Fixture.STAMP));
        step().retargets().forEach(cluster::applied);
        wish(only(), JobCommand.ChangeJob.Wish.PAUSE);
        for (int i = 0; i < 20; i++) {
            reconfigureOnce(); // copies under way end
            for (ClusterCommand.RetargetGroup retarget : step().retargets()) {
                assertThat(retarget.wanted().targets()).isEqualTo(retarget.expected().targets());
                assertThat(retarget.wanted().primary()).isNotEqualTo(drained);
                cluster.applied(retarget);
            }
        }
        assertThat(step().retargets()).isEmpty();
        assertThat(count(false).get(drained)).isBetween(1, 47);
        wish(only(), JobCommand.ChangeJob.Wish.RESUME);
        assertThat(step().retargets()).isNotEmpty();
        wish(only(), JobCommand.ChangeJob.Wish.CANCEL);
        settle();
        assertThat(count(false).values()).containsOnly(48);
        assertThat(last().kind()).isInstanceOf(JobKind.Rebalance.class);
        assertThat(last().state()).isEqualTo(JobRecord.State.DONE);
    }

    @Test
    void missingReplicasAreAddedToAnUnevenPoolWithoutARebalance() {
        found(3, 2);
        cluster.applied(
                new JobCommand.ChangeSettings(
                        SETTINGS,
                        new ClusterSettings(
                                Duration.ofSeconds(600), MOVES_MAX, false, 1 << 20, 1 << 30)));
        for (int id = 4; id <= 12; id++) {
            cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(id, 1, "host" + id, 1)));
        }
        Map<PgId, PgConfig> before = cluster.state().placementGroups();

        cluster.applied(new ClusterCommand.SetReplicas(cluster.state().pools().firstKey(), 3, 1));
        settle();

        assertThat(cluster.state().placementGroups().values())
                .allSatisfy(group ->
                        assertThat(group.targets())
                                .hasSize(3)
                                .containsAll(before.get(group.id()).targets()));
    }

    @Test
    void aDrainIsNotDoneWhileTheNodeVotes() {
        found(4, 3);
        voters.add(new NodeId(2));
        cluster.applied(new JobCommand.StartJob(new JobKind.Drain(new NodeId(2)), Fixture.STAMP));
        settle();
        assertThat(count(false)).doesNotContainKey(new NodeId(2));
        assertThat(only().state()).isEqualTo(JobRecord.State.RUNNING);
        assertThat(only().note()).contains("vote");
        voters.clear();
        step();
        assertThat(only().state()).isEqualTo(JobRecord.State.DONE);
    }

    @Test
    void aDrainWithNowhereToGoSaysSo() {
        found(3, 3);
        cluster.applied(new JobCommand.StartJob(new JobKind.Drain(new NodeId(2)), Fixture.STAMP));
        step();
        assertThat(only().state()).isEqualTo(JobRecord.State.RUNNING);
        assertThat(only().note()).contains("wants 3 replicas").contains("add a node");
    }

    @Test
    void evennessIsAJobThatCanBePausedAndCancelled() {
        found(3, 3);
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(4, 1, "host4", 1)));
        assertThat(step().retargets()).isEmpty();
        assertThat(step().retargets()).isNotEmpty();
        assertThat(only().total()).isEqualTo(48);
        wish(only(), JobCommand.ChangeJob.Wish.PAUSE);
        assertThat(step().retargets()).isEmpty();
        wish(only(), JobCommand.ChangeJob.Wish.CANCEL);
        for (int i = 0; i < 10; i++) {
            assertThat(step().retargets()).isEmpty(); // not again while nodes are the same
        }
        cluster.applied(new JobCommand.StartJob(new JobKind.Rebalance(0), Fixture.STAMP));
        settle();
        assertThat(last().state()).isEqualTo(JobRecord.State.DONE);
        assertThat(count(false).values()).containsOnly(48);
    }

    @Test
    void withoutAutomaticRebalanceANewNodeStaysEmptyUntilAsked() {
        found(3, 3);
        cluster.applied(
                new JobCommand.ChangeSettings(
                        SETTINGS,
                        new ClusterSettings(SETTINGS.away(), MOVES_MAX, false, 1 << 20, 1 << 30)));
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(4, 1, "host4", 1)));
        settle();
        assertThat(cluster.state().jobs().all()).isEmpty();
        assertThat(count(false)).doesNotContainKey(new NodeId(4));
    }

    @Test
    void aRebuildBeginsAtOnceWhenAskedForAndEndsWhenTheNodeComesBack() {
        found(4, 2);
        NodeId lost = new NodeId(3);
        silent.add(lost);
        step();
        cluster.applied(
                new JobCommand.StartJob(new JobKind.Rebuild(Fixture.process(3, 1)), Fixture.STAMP));
        step().retargets().forEach(cluster::applied);
        assertThat(only().total()).isEqualTo(32);
        silent.clear();
        steps(SOON);
        JobRecord rebuild = cluster.state().jobs().all().firstEntry().getValue();
        assertThat(rebuild.state()).isEqualTo(JobRecord.State.CANCELLED);
        assertThat(rebuild.note()).contains("is back");
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            step().retargets().forEach(cluster::applied);
        }
    }

    /** Protects copies: who has just died was heard a moment ago, which is no return. */
    @Test
    void aRebuildThatIsAskedForAtOnceIsNotCalledOff() {
        found(4, 2);
        step();
        cluster.applied(
                new JobCommand.StartJob(new JobKind.Rebuild(Fixture.process(3, 1)), Fixture.STAMP));
        steps(4);
        assertThat(only().isRunning()).isTrue();
        silent.add(new NodeId(3));
        assertThat(step().retargets()).isNotEmpty();
        assertThat(only().isRunning()).isTrue();
    }

    /** Protects copies of a node that came back for a while: nobody has said not to rebuild it. */
    @Test
    void aNodeThatIsAwayForTheSecondTimeIsRebuiltAgain() {
        found(4, 2);
        NodeId lost = new NodeId(3);
        silent.add(lost);
        step();
        cluster.applied(
                new JobCommand.StartJob(new JobKind.Rebuild(Fixture.process(3, 1)), Fixture.STAMP));
        silent.clear();
        steps(SOON);
        assertThat(count(false)).containsKey(lost);
        silent.add(lost);
        step();
        nowNanos += SETTINGS.away().toNanos();
        steps(2);
        assertThat(cluster.state().jobs().openLike(new JobKind.Rebuild(Fixture.process(3, 1))))
                .isPresent();
    }

    @Test
    void aRebuildEndsWhenAllHasItsCopiesAgain() {
        found(4, 2);
        silent.add(new NodeId(3));
        step();
        cluster.applied(
                new JobCommand.StartJob(new JobKind.Rebuild(Fixture.process(3, 1)), Fixture.STAMP));
        for (PgConfig group : List.copyOf(cluster.state().placementGroups().values())) {
            loseIts(group, new NodeId(3));
        }
        settle();
        assertThat(only().state()).isEqualTo(JobRecord.State.DONE);
        assertThat(count(false)).doesNotContainKey(new NodeId(3));
        assertThat(count(false).values().stream().mapToInt(n -> n).sum()).isEqualTo(128);
    }

    /** What its members do when one falls silent. */
    private void loseIts(PgConfig group, NodeId gone) {
        if (group.primary().equals(gone)) {
            NodeId backup =
                    group.members().keySet().stream()
                            .filter(node -> !node.equals(gone))
                            .findFirst()
                            .orElseThrow();
            cluster.applied(
                    new ClusterCommand.ReconfigureGroup(
                            group.id(),
                            group.epoch(),
                            new ProcessId(backup, 1),
                            new Change.Petition()));
        } else if (group.members().containsKey(gone)) {
            change(group, new Change.Remove(new TreeSet<>(Set.of(gone))));
        }
    }
}

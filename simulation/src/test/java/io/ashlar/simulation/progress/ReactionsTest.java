package io.ashlar.simulation.progress;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.ScriptedVolume;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.progress.ProgressRun.Shape;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.volume.rules.FenceRules;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No reaction costs more than its fault (docs/dev/protocol.md, "Faults and reactions"). */
class ReactionsTest {
    private static final long SAMPLE_NANOS = 20 * MILLI;
    private static final long HICCUP_NANOS = 1_500 * MILLI;

    private ProgressRun run;
    private SimulatedCluster cluster;
    private long longestWaitNanos;
    private long degradedNanos;
    private long beganNanos;
    private long lastWaitNanos;

    @Test
    void theOtherServerServesAfterTheHiccupsOfItsDisk() {
        start(Shape.TWO_SERVERS);
        repeat(3, () -> cluster.hangDisk(run.victim, HICCUP_NANOS), 12 * SECOND);
        assertThat(degradedNanos).isZero();

        cluster.kill(run.peer);
        measure(8 * SECOND);

        assertThat(longestWaitNanos).isLessThan(ProgressRun.BOUND_NANOS);
    }

    @Test
    void aHeldDownDiskRejoinsAtOnceWhenItsGroupsHaveOneReplica() {
        start(Shape.TWO_SERVERS);
        cluster.hangDisk(run.victim, 14 * SECOND);
        measure(14 * SECOND);
        assertThat(run.isWhole()).isFalse();

        assertThat(cluster.world().runUntil(run::isWhole, 2 * SECOND)).isTrue();
    }

    @Test
    void theFirstServerToReturnFromAPowerFailureWaitsForTheOther() {
        start(Shape.TWO_SERVERS);
        cluster.nodes().forEach(cluster::cutPower);
        run.allBut(List.of(run.victim)).forEach(cluster::restart);
        measure(8 * SECOND);

        cluster.restart(run.victim);
        measure(6 * SECOND);

        assertThat(degradedNanos).isZero();
        assertThat(run.waitNanos()).isLessThan(SECOND);
    }

    @Test
    void anOperatorWhoChoosesTheFastTimersGetsFastFailovers() {
        start(Shape.TWO_SERVERS);
        cluster.submit(new ClusterCommand.SetFailover(FailoverMode.FAST));
        measure(3 * SECOND);

        cluster.cutPower(run.victim);
        measure(6 * SECOND);

        assertThat(longestWaitNanos).isLessThan(ProgressRun.BOUND_NANOS);
    }

    @Test
    void aHiccupEachMinuteCostsTheThirdReplicaForSecondsAlsoAfterASeries() {
        start(Shape.THREE_NODES);
        repeat(4, () -> cluster.hangDisk(run.victim, HICCUP_NANOS), 25 * SECOND);
        measure(35 * SECOND);
        degradedNanos = 0;

        repeat(5, () -> cluster.hangDisk(run.victim, HICCUP_NANOS), 60 * SECOND);

        assertThat(degradedNanos).isBetween(SECOND, 5 * 8 * SECOND);
    }

    @Test
    void aFlappingNodePausesHostsTwiceAndReturnsWhenItIsSteady() {
        start(Shape.THREE_NODES);

        assertThat(pausesInEightRounds()).isBetween(1, 2);
        assertThat(cluster.newest().volumes().values())
                .noneMatch(volume -> volume.owner().node().equals(run.victim));
        assertThat(cluster.world().runUntil(run::isWhole, 10 * SECOND)).isTrue();
        assertThat(cluster.world().runUntil(this::hasPrimaryOnVictim, 10 * SECOND)).isTrue();
    }

    @Test
    void withoutItsHoldDownAFlappingNodePausesHostsInEachRound() {
        start(Shape.THREE_NODES, PgRules.without(PgRules.Rule.HOLD_DOWN_NODES));

        assertThat(pausesInEightRounds()).isEqualTo(8);
    }

    private int pausesInEightRounds() {
        int pauses = 0;
        for (int round = 0; round < 8; round++) {
            longestWaitNanos = 0;
            flap(cluster::pause, 3 * SECOND, cluster::resume, 5 * SECOND);
            pauses += longestWaitNanos > SECOND ? 1 : 0;
        }
        return pauses;
    }

    @Test
    void aFlappingNodeThatIsNeededStaysAMemberWithoutRoles() {
        start(Shape.TWO_SERVERS);

        for (int round = 0; round < 4; round++) {
            flap(cluster::pause, 3 * SECOND, cluster::resume, 4 * SECOND);
        }

        assertThat(degradedNanos).isZero();
        assertThat(hasPrimaryOnVictim()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK_STALL", "PAUSE", "ISOLATION"})
    void theOtherServerTakesOverFromOneThatHardlyWorks(RepeatedFault fault) {
        start(Shape.TWO_SERVERS);

        hardlyWork(fault, 9, () -> {});

        assertThat(lastWaitNanos - beganNanos).isLessThan(60 * SECOND);
        assertThat(run.groups()).noneMatch(group -> group.members().containsKey(run.victim));
        assertThat(cluster.world().runUntil(run::isWhole, 15 * SECOND)).isTrue();
    }

    @Test
    void unlessItsStallsAddUpHostsWaitForADiskThatHardlyWorks() {
        start(Shape.TWO_SERVERS, PgRules.without(PgRules.Rule.FAULTS_ADD_UP));

        hardlyWork(RepeatedFault.DISK_STALL, 8, () -> {});

        assertThat(lastWaitNanos - beganNanos).isGreaterThan(70 * SECOND);
    }

    @Test
    void disksThatHardlyWorkTogetherKeepTwoCopies() {
        start(Shape.TWO_SERVERS);

        hardlyWork(RepeatedFault.DISK_STALL, 8, () -> cluster.hangDisk(run.peer, 8 * SECOND));

        assertThat(degradedNanos).isZero();
    }

    @Test
    void aShortFaultAfterALongOneIsWaitedOut() {
        start(Shape.TWO_SERVERS);
        repeat(1, () -> cluster.hangDisk(run.victim, 60 * SECOND), 63 * SECOND);
        degradedNanos = 0;

        hardlyWork(RepeatedFault.DISK_STALL, 1, () -> {});

        assertThat(degradedNanos).isZero();
    }

    /** Each round has eight seconds of the fault, and one without. */
    private void hardlyWork(RepeatedFault fault, int rounds, Runnable eachRound) {
        repeat(
                rounds,
                () -> {
                    fault.begin(run, 8 * SECOND, () -> {});
                    eachRound.run();
                },
                9 * SECOND);
    }

    /** A node that restarts with a view from before the dead one joined does not list it. */
    @Test
    void aDeadNodeIsNotFlappingWhenAnotherRestarts() {
        start(Shape.FIVE_NODES);
        cluster.kill(run.victim);
        measure(5 * SECOND);
        NodeId observer = run.allBut(List.of(run.victim, run.peer)).getFirst();
        var faults = ScriptedVolume.groupsOf(cluster, observer).faults();

        cluster.kill(run.peer);
        repeat(4, () -> faults.linkWatch().onHeartbeat(run.peer, List.of()), 250 * MILLI);
        cluster.restart(run.peer);
        measure(5 * SECOND);

        assertThat(faults.flapping()).doesNotContain(run.victim);
    }

    @Test
    void aNodeThatReturnsOnlyForSecondsIsRebuilt() {
        start(Shape.FIVE_NODES);
        setAway(30);

        for (int round = 0; round < 2; round++) {
            flap(cluster::kill, 25 * SECOND, cluster::restart, 2 * SECOND);
        }

        assertThat(run.isWhole()).isTrue();
        assertThat(run.groups()).noneMatch(group -> group.targets().contains(run.victim));
    }

    @Test
    void rareOutagesDoNotAddUpToARebuild() {
        start(Shape.FIVE_NODES);
        setAway(15);

        for (int round = 0; round < 3; round++) {
            flap(cluster::kill, 10 * SECOND, cluster::restart, 45 * SECOND);
        }

        assertThat(cluster.newest().jobs().all().values())
                .noneMatch(job -> job.kind() instanceof JobKind.Rebuild);
    }

    @ParameterizedTest
    @EnumSource(names = {"FIVE_NODES", "TWO_DISKS"})
    void aDiskThatStaysHeldDownIsReplaced(Shape shape) {
        start(shape);
        setAway(20);
        SimDisk disk = cluster.disksOf(run.victim).getFirst();
        assertThat(membersOn(disk)).isPositive();

        repeat(12, () -> disk.hang(HICCUP_NANOS), 4 * SECOND);

        assertThat(run.isWhole()).isTrue();
        assertThat(membersOn(disk)).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 4 * SECOND})
    void hiccupsOfAllDisksReplaceNoneAndDelayNoRebuild(long apartNanos) {
        start(Shape.FIVE_NODES);
        setAway(40);
        List<NodeId> others = run.allBut(List.of(run.victim));

        for (int round = 0; round < 9; round++) {
            for (NodeId node : others) {
                cluster.hangDisk(node, HICCUP_NANOS);
                measure(apartNanos);
            }
            measure(20 * SECOND - others.size() * apartNanos);
            if (round == 4) {
                cluster.kill(run.victim);
            }
        }

        assertThat(run.isWhole()).isTrue();
        assertThat(cluster.newest().jobs().all().values())
                .extracting(JobRecord::kind)
                .filteredOn(JobKind.Rebuild.class::isInstance)
                .containsExactly(
                        new JobKind.Rebuild(cluster.newest().nodes().get(run.victim).process()));
    }

    @Test
    void pausesOfAllNodesInTurnKeepNoneOut() {
        start(Shape.THREE_NODES);

        for (int round = 0; round < 12; round++) {
            NodeId node = run.servers.get(round % 3);
            cluster.pause(node);
            measure(2_500 * MILLI);
            cluster.resume(node);
            measure(4 * SECOND);
        }

        assertThat(run.isWhole()).isTrue();
    }

    @Test
    void aShortPauseOfAServerThatLacksRaftLeavesTwoCopies() {
        start(Shape.TWO_SERVERS);
        SingleFault.RAFT_IN.begin(run);
        measure(15 * SECOND);

        flap(cluster::pause, 2 * SECOND, cluster::resume, 5 * SECOND);

        assertThat(degradedNanos).isZero();
    }

    @Test
    void theLastDiskToRecoverFromASharedStallIsNotSlow() {
        start(Shape.THREE_NODES);
        measure(20 * SECOND);
        cluster.nodes().forEach(node -> cluster.hangDisk(node, 15 * SECOND));
        cluster.hangDisk(run.victim, 18 * SECOND);
        measure(26 * SECOND);
        assertThat(run.isWhole()).isTrue();

        assertThat(cluster.world().runUntil(() -> !run.isWhole(), 20 * SECOND)).isFalse();
    }

    @Test
    void aFollowerWhoseLogStallsKeepsItsReplicas() {
        start(Shape.THREE_NODES);

        RepeatedFault.LOG_STALL.begin(run, 4 * SECOND, () -> {});
        run.takeSnapshots("stalled");
        measure(10 * SECOND);

        assertThat(degradedNanos).isZero();
        assertThat(longestWaitNanos).isLessThan(ProgressRun.BOUND_NANOS);
    }

    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "TWO_SERVERS"})
    void aSplitDoesNotWaitForeverForAMemberWithoutRaft(Shape shape) {
        start(shape);
        SingleFault.RAFT_IN.begin(run);
        measure(3 * SECOND);
        int groups = run.groups().size();

        cluster.planner().split();
        measure(16 * SECOND);

        assertThat(run.groups()).hasSizeGreaterThan(groups);
        assertThat(run.waitNanos()).isLessThan(SECOND);
        assertThat(longestWaitNanos)
                .isLessThan(shape == Shape.TWO_SERVERS ? 13 * SECOND : 3 * SECOND);
    }

    @Test
    void aFormerLearnerRejoinsAtOnceAfterItsNextRemoval() {
        start(Shape.THREE_NODES);
        for (int round = 0; round < 2; round++) {
            measure(30 * SECOND);
            flap(cluster::pause, 2_500 * MILLI, cluster::resume, 0);
            assertThat(run.isWhole()).isFalse();

            assertThat(cluster.world().runUntil(run::isWhole, 1_500 * MILLI)).isTrue();
        }
    }

    private void start(Shape shape) {
        start(shape, PgRules.ALL);
    }

    private void start(Shape shape, PgRules rules) {
        run = new ProgressRun(1, shape, rules, FenceRules.ALL);
        cluster = run.cluster;
        run.startHosts();
        if (!shape.cluster.hasWitness()) {
            cluster.log().handOver(run.peer);
        }
        beganNanos = cluster.world().nowNanos();
    }

    private void setAway(int seconds) {
        ClusterSettings settings = cluster.newest().settings();
        cluster.log()
                .applySurely(
                        new JobCommand.ChangeSettings(
                                settings, settings.withAway(Duration.ofSeconds(seconds))));
    }

    private void repeat(int rounds, Runnable fault, long periodNanos) {
        for (int round = 0; round < rounds; round++) {
            fault.run();
            measure(periodNanos);
        }
    }

    private void flap(Consumer<NodeId> down, long downNanos, Consumer<NodeId> up, long upNanos) {
        down.accept(run.victim);
        measure(downNanos);
        up.accept(run.victim);
        measure(upNanos);
    }

    private void measure(long nanos) {
        for (long left = nanos; left > 0; left -= SAMPLE_NANOS) {
            cluster.world().runFor(SAMPLE_NANOS);
            longestWaitNanos = Math.max(longestWaitNanos, run.waitNanos());
            lastWaitNanos = run.waitNanos() > SECOND ? cluster.world().nowNanos() : lastWaitNanos;
            degradedNanos += run.isWhole() ? 0 : SAMPLE_NANOS;
        }
    }

    private boolean hasPrimaryOnVictim() {
        return cluster.primaries().contains(run.victim);
    }

    private long membersOn(SimDisk disk) {
        return run.groups().stream()
                .flatMap(group -> group.members().values().stream())
                .filter(member -> member.device().equals(disk.id()))
                .count();
    }
}

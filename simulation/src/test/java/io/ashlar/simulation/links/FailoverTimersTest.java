package io.ashlar.simulation.links;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.failover.TimerChoice;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.CalmOptions;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.volume.rules.FenceRules;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The choice of the failover timers, and what a kill costs (docs/dev/protocol.md, "Failover
 * timers").
 */
final class FailoverTimersTest {
    private static final Options.Cluster SHAPE = new Options.Cluster(3, 1, 3, 2, 4);

    @ParameterizedTest
    @CsvSource({"1,true", "2,true", "3,true", "4,false", "5,false", "6,false"})
    void aKillCostsLessThanASecondWithTheFastTimers(long seed, boolean isLeader) {
        // Protects hosts from a long pause, also if the owner was the Raft leader.
        SimulatedCluster cluster = withHosts(seed, FailoverMode.FAST);
        killOwner(cluster, isLeader);
        assertThat(Served.during(cluster, SECOND)).containsAll(Served.all(cluster));
        assertThat(cluster.log().timers()).containsExactly(FailoverTimers.FAST);
    }

    @Test
    void itCostsMoreWithTheStandardTimers() {
        // Protects the test above: its measure notices a longer pause.
        SimulatedCluster cluster = withHosts(1, FailoverMode.STANDARD);
        killOwner(cluster, false);
        assertThat(Served.during(cluster, SECOND)).hasSizeLessThan(Served.all(cluster).size());
    }

    @Test
    void autoEndsTheFastTimersAtAPauseBeforeOneCausesAFailover() {
        // Protects a cluster whose machines become busy from false failovers.
        SimulatedCluster cluster = idle();
        cluster.world().runFor(TimerChoice.WAIT_NANOS_MIN - 10 * SECOND);
        assertThat(cluster.log().timers()).containsExactly(FailoverTimers.STANDARD);
        cluster.world().runFor(15 * SECOND);
        assertThat(cluster.log().timers()).containsExactly(FailoverTimers.FAST);

        ControlState before = cluster.log().newest();
        for (long millis : List.of(220L, 900L)) {
            cluster.pause(cluster.nodes().getFirst());
            cluster.world().runFor(millis * MILLI);
            cluster.resume(cluster.nodes().getFirst());
            cluster.world().runFor(SECOND);
            assertThat(cluster.log().timers()).containsExactly(FailoverTimers.STANDARD);
        }
        assertNoFailover(cluster, before);
    }

    @ParameterizedTest
    @ValueSource(longs = {220, 450})
    void aLinkThatIsTooSlowForTheFastTimersOverridesTheSetting(long millis) {
        // Protects a cluster from a setting under which it could neither serve nor change it back.
        SimulatedCluster cluster = idle();
        cluster.world().runFor(3 * SECOND);
        NodeId far = cluster.nodes().getFirst();
        cluster.nodes().forEach(other -> cluster.network().slowDown(far, other, millis * MILLI));
        cluster.world().runFor(2 * SECOND);
        cluster.submit(new ClusterCommand.SetFailover(FailoverMode.FAST));
        ControlState before = cluster.log().newest();
        cluster.world().runFor(30 * SECOND);
        assertThat(cluster.log().timers()).containsExactly(FailoverTimers.STANDARD);
        assertNoFailover(cluster, before);
    }

    @Test
    void changesOfTheSettingCauseNoFailover() {
        // Protects hosts from a pause while some nodes use one set of timers, and some the other.
        SimulatedCluster cluster = withHosts(7, FailoverMode.STANDARD);
        ControlState before = cluster.log().newest();
        for (int i = 0; i < 12; i++) {
            cluster.submit(
                    new ClusterCommand.SetFailover(
                            i % 2 == 0 ? FailoverMode.FAST : FailoverMode.STANDARD));
            cluster.world().runFor((130 + 70 * i) * MILLI);
        }
        assertNoFailover(cluster, before);
    }

    private static void assertNoFailover(SimulatedCluster cluster, ControlState before) {
        ControlState after = cluster.log().newest();
        assertThat(after.placementGroups()).isEqualTo(before.placementGroups());
        cluster.volumes()
                .forEach(volume ->
                        assertThat(cluster.owner(volume))
                                .isEqualTo(before.volumes().get(volume).owner().node()));
    }

    private static void killOwner(SimulatedCluster cluster, boolean isLeader) {
        NodeId owner = cluster.owner(cluster.volumes().getFirst());
        cluster.log()
                .handOver(
                        cluster.nodes().stream()
                                .filter(node -> node.equals(owner) == isLeader)
                                .findFirst()
                                .orElseThrow());
        cluster.kill(owner);
    }

    private static SimulatedCluster withHosts(long seed, FailoverMode mode) {
        Options calm = CalmOptions.of(seed, SHAPE);
        Options options =
                calm.under(
                        calm.load()
                                .from(HostStyle.NVME_WITH_ABORT)
                                .busy(8, 10 * MILLI, 0.5, 5 * SECOND));
        var program =
                new VolumeProgram(
                        new ReplicationProgram(PgRules.ALL, ReplicationSettings.DEFAULT),
                        FenceRules.ALL,
                        SessionRules.ALL);
        SimulatedCluster cluster = new SimulatedCluster(seed, options, program, false);
        // The pauses are those of the cluster; a host's own failure detection is left out.
        cluster.network().makeHostsPrompt();
        cluster.submit(new ClusterCommand.SetFailover(mode));
        cluster.world().runFor(4 * SECOND + seed * 17 * MILLI);
        return cluster;
    }

    private static SimulatedCluster idle() {
        SimulatedCluster cluster =
                new SimulatedCluster(
                        1,
                        CalmOptions.of(1, SHAPE),
                        new ReplicationProgram(PgRules.ALL, ReplicationSettings.DEFAULT),
                        false);
        cluster.setWorking(false);
        return cluster;
    }
}

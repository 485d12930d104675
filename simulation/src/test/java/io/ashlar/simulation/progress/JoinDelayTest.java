package io.ashlar.simulation.progress;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.progress.ProgressRun.Shape;
import io.ashlar.volume.rules.FenceRules;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's warm-up ends for another node's failure, but not for a delay of its own. */
class JoinDelayTest {
    private ProgressRun run;
    private SimulatedCluster cluster;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theWarmUpContinuesIfTheHeartbeatStreamsOpenLate(long seed) {
        restartVictim(seed);
        cluster.network().blockLane(Lane.LIVENESS, run.victim);
        cluster.world().runFor(900 * MILLI);
        cluster.network().healLanes();
        cluster.network().blockLane(Lane.LIVENESS, run.peer, run.victim);
        cluster.world().runFor(600 * MILLI);
        cluster.network().healLanes();

        assertJoinsOnlyWhenPeerFails();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theWarmUpContinuesAfterAPauseOfTheProcess(long seed) {
        restartVictim(seed);
        cluster.world().runFor(3 * SECOND);
        cluster.pause(run.victim);
        cluster.world().runFor(1_500 * MILLI);
        cluster.resume(run.victim);

        assertJoinsOnlyWhenPeerFails();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aNodeJoinsIfAMemberFailedBeforeItsStart(long seed) {
        restartVictim(seed);
        run.unpowered.add(run.peer);
        cluster.cutPower(run.peer);

        assertThat(cluster.world().runUntil(this::isVictimMember, 5 * SECOND)).isTrue();
    }

    private void restartVictim(long seed) {
        run = new ProgressRun(seed, Shape.THREE_NODES, PgRules.ALL, FenceRules.ALL);
        cluster = run.cluster;
        run.startHosts();
        cluster.kill(run.victim);
        cluster.world().runFor(3 * SECOND);
        run.warmingUp.add(run.victim);
        cluster.restart(run.victim);
    }

    private void assertJoinsOnlyWhenPeerFails() {
        assertThat(cluster.world().runUntil(this::isVictimMember, 8 * SECOND)).isFalse();
        cluster.kill(run.peer);
        assertThat(cluster.world().runUntil(this::isVictimMember, ProgressRun.BOUND_NANOS))
                .isTrue();
    }

    private boolean isVictimMember() {
        return run.groups().stream().anyMatch(group -> group.members().containsKey(run.victim));
    }
}

package io.ashlar.simulation.stalls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.replication.MoveOutcome;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.ScriptedVolume;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group's only replica stays on its hung disk, so only a deadline ends its move. */
final class MoveOffHungDiskTest {
    private static final long SEED = 1;
    private static final long LONG = 90 * SimWorld.SECOND;

    @Test
    void theMoveFailsAndTheDataSurvives() {
        assertMoveFails(SimDisk::hang, LONG);
    }

    @Test
    @Tag("long")
    void alsoIfTheDiskReportsNoStall() {
        assertMoveFails(SimDisk::keepBusy, 310 * SimWorld.SECOND);
    }

    private static void assertMoveFails(ObjLongConsumer<SimDisk> fault, long withinNanos) {
        SimulatedCluster cluster =
                new SimulatedCluster(
                        SEED,
                        Options.random(SEED).on(new Options.Cluster(3, 2, 1, 1, 1)),
                        new ReplicationProgram(PgRules.ALL, ReplicationProgram.settings(SEED)),
                        false);
        SimWorld world = cluster.world();
        world.runFor(3 * SimWorld.SECOND);
        cluster.convergence().await(LONG);
        cluster.convergence().quiesce(LONG);
        PgConfig group = cluster.log().newest().placementGroups().values().iterator().next();
        assertThat(group.members()).hasSize(1);
        Member member = group.members().get(group.primary());
        ReplicationNode groups = new ScriptedVolume(cluster, 1).groupsOf(member.node());
        Map<Boolean, List<SimDisk>> isSource =
                cluster.disksOf(member.node()).stream()
                        .collect(Collectors.partitioningBy(d -> d.id().equals(member.device())));

        fault.accept(isSource.get(true).getFirst(), withinNanos + SimWorld.SECOND);
        List<MoveOutcome> outcomes = new ArrayList<>();
        groups.moveReplica(group.id(), isSource.get(false).getFirst().id(), outcomes::add);
        world.runFor(withinNanos);

        assertThat(outcomes).containsExactly(new MoveOutcome.NotMoved("a device hangs"));
        cluster.convergence().await(LONG);
        cluster.convergence().verifyEverything(LONG);
    }
}

package io.ashlar.simulation.stalls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind.MovePool;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules;
import io.ashlar.simulation.Options;
import io.ashlar.simulation.ReplicationProgram;
import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.VolumeProgram;
import io.ashlar.simulation.initiator.HostStyle;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.rules.FenceRules;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A volume moves to another pool on machines that are so busy that everything takes its time. */
final class SlowMoveTest {
    private static final long SEED = 18;
    private static final int SECONDS_MAX = 300;
    private static final JobStamp STAMP = new JobStamp(new NodeId(1), 0, true);

    @Test
    void aMoveEndsThoughTheLastLayerTakesLongerThanHostsAreHeld() {
        // Protects an operator who waits for it: a layer is copied when every group has said so,
        // and that may take longer than a second however little there is to copy.
        Options drawn = Options.random(SEED).on(3, 2, 1, 2).withEndWithPowerCut(false);
        SimControlLog.Settings log = drawn.log();
        Options options =
                drawn.under(
                                drawn.load()
                                        .from(HostStyle.MULTIPATH)
                                        .busy(1, 1_000 * SimWorld.SECOND, 0.5, SimWorld.SECOND))
                        .with(
                                new SimControlLog.Settings(
                                        500 * SimWorld.MILLI,
                                        550 * SimWorld.MILLI,
                                        0,
                                        SimWorld.SECOND,
                                        0,
                                        50 * SimWorld.MILLI,
                                        log.flaw()))
                        .with(
                                new SimDisk.Settings(
                                        150 * SimWorld.MILLI,
                                        250 * SimWorld.MILLI,
                                        50 * SimWorld.MILLI,
                                        150 * SimWorld.MILLI,
                                        1,
                                        400 * SimWorld.MILLI,
                                        SimDisk.Flaw.NONE));
        SimulatedCluster cluster =
                new SimulatedCluster(
                        SEED,
                        options,
                        new VolumeProgram(
                                new ReplicationProgram(
                                        PgRules.ALL, ReplicationProgram.settings(SEED)),
                                FenceRules.ALL,
                                SessionRules.ALL),
                        false);
        SimWorld world = cluster.world();
        world.runFor(5 * SimWorld.SECOND);
        VolumeId volume = cluster.volumes().getFirst();
        int pool = createPool(cluster);
        assertThat(cluster.submit(new JobCommand.StartJob(MovePool.to(volume, pool, 0), STAMP)))
                .isInstanceOf(Outcome.Applied.class);
        long rounds = record(cluster, volume).layer();
        for (int i = 0; i < SECONDS_MAX && record(cluster, volume).pool() != pool; i++) {
            world.runFor(SimWorld.SECOND);
            endCopyPoints(cluster, volume);
        }
        assertThat(record(cluster, volume).pool())
                .as("its pool after %s layers", record(cluster, volume).layer() - rounds)
                .isEqualTo(pool);
    }

    private static VolumeRecord record(SimulatedCluster cluster, VolumeId volume) {
        return Objects.requireNonNull(cluster.log().newest().volumes().get(volume));
    }

    private static int createPool(SimulatedCluster cluster) {
        ControlState state = cluster.log().newest();
        Pool like = state.pools().firstEntry().getValue();
        List<Placement> groups =
                state.placementGroups().values().stream().map(PgConfig::placement).toList();
        cluster.submit(
                new ClusterCommand.CreatePool("other", like.replicas(), like.inSyncMin(), groups));
        return cluster.log().newest().pools().lastKey();
    }

    /** As the control loop does some minutes later. */
    private static void endCopyPoints(SimulatedCluster cluster, VolumeId volume) {
        for (CopyPointRecord point : record(cluster, volume).layers().copyPoints().values()) {
            cluster.submit(
                    new SnapshotCommand.EndCopyPoint(
                            volume, point.contents().layer(), point.isOver()));
        }
    }
}

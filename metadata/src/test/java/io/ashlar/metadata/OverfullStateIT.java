package io.ashlar.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with more jobs than release 0.4.0 could load restarts from its snapshots. */
@Tag("cluster")
class OverfullStateIT {
    private static final int JOBS = 2600;
    private static final int BATCH = 200;

    @TempDir Path root;

    @Test
    void allNodesRestartWithThePausedJobsOfDeletedClones() {
        try (LocalCluster cluster = LocalCluster.ofThree(root, 50, 10)) {
            int leader = cluster.leader();
            cluster.preparePool(leader);
            VolumeCommand.CreateVolume creation = LocalCluster.volume("source");
            var source = new VolumeId(cluster.applied(leader, creation));
            cluster.applied(leader, Tenants.snapshot(source, "s"));
            for (int done = 0; done < JOBS; done += BATCH) {
                long[] clones =
                        applied(
                                cluster,
                                leader,
                                i ->
                                        new SnapshotCommand.CloneVolume(
                                                "c" + i, source, 1, creation.owner(), -1));
                long[] jobs =
                        applied(cluster, leader, i -> Tenants.flatten(new VolumeId(clones[i])));
                applied(
                        cluster,
                        leader,
                        i ->
                                new JobCommand.ChangeJob(
                                        jobs[i], JobCommand.ChangeJob.Wish.PAUSE, Fixture.STAMP));
                applied(
                        cluster,
                        leader,
                        i -> new VolumeCommand.DeleteVolume(new VolumeId(clones[i]), 1));
            }
            IntStream.rangeClosed(1, 3).forEach(cluster::barrierHeld);
            ControlState expected = cluster.client(1).state();
            assertThat(expected.jobs().open().count()).isEqualTo(JOBS);
            IntStream.rangeClosed(1, 3).forEach(cluster::stop);

            for (int node = 1; node <= 3; node++) {
                MetadataServer server = cluster.start(node, false);
                assertThat(server.status().snapshotIndex())
                        .isGreaterThanOrEqualTo(expected.index());
                assertThat(server.snapshotProblem()).isEmpty();
            }
            cluster.applied(cluster.leader(), LocalCluster.volume("after"));
            assertThat(cluster.client(1).state().jobs().equals(expected.jobs())).isTrue();
            assertThat(cluster.halts).isEmpty();
        }
    }

    private static long[] applied(LocalCluster cluster, int node, IntFunction<Command> command) {
        return IntStream.range(0, BATCH)
                .mapToObj(i -> cluster.submit(node, command.apply(i)))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .mapToLong(outcome -> ((Outcome.Applied) outcome).value())
                .toArray();
    }
}

package io.ashlar.metadata.healing;

import static io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish.PAUSE;
import static io.ashlar.metadata.machine.Tenants.GIB;
import static io.ashlar.metadata.machine.Tenants.acme;
import static io.ashlar.metadata.machine.Tenants.flatten;
import static io.ashlar.metadata.machine.Tenants.job;
import static io.ashlar.metadata.machine.Tenants.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.planning.Links;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No job outlives its volume, and a cluster that has too many of them still starts. */
class OrphanedJobsTest {
    /** What release 0.4.0 decodes. */
    private static final int JOBS_DECODED_BEFORE = 2321;

    /** Returns the job, which is paused and whose volume is deleted. */
    private static long orphan(Tenants tenants, String project, VolumeId source, long layer) {
        VolumeId clone =
                tenants.created(
                        Tenants.of(
                                project,
                                new SnapshotCommand.CloneVolume(
                                        "c", source, layer, Tenants.OWNER, -1)));
        long job = tenants.cluster.applied(Tenants.of(project, flatten(clone)));
        tenants.cluster.applied(Tenants.of(project, job(job, PAUSE)));
        tenants.cluster.applied(Tenants.of(project, new VolumeCommand.DeleteVolume(clone, 1)));
        return job;
    }

    private static Tenants withOrphans(int format, int count) {
        var tenants = new Tenants(format);
        String project = format < 2 ? "" : "acme";
        VolumeId source = tenants.created(Tenants.of(project, volume("db", GIB)));
        long layer = tenants.takeSnapshot(project, source, "s");
        for (int i = 0; i < count; i++) {
            orphan(tenants, project, source, layer);
        }
        return tenants;
    }

    @Test
    void aClusterWithMoreJobsThanWereDecodedLoadsItsSnapshot() {
        for (int format = 1; format <= 2; format++) {
            ControlState state = withOrphans(format, 1).state();
            // Copies of one job; OverfullStateIT makes them all by commands.
            JobRecord job = state.jobs().open().findFirst().orElseThrow();
            var jobs = new TreeMap<Long, JobRecord>();
            for (long id = 1; id <= JOBS_DECODED_BEFORE + 1; id++) {
                jobs.put(
                        id,
                        JobRecord.begun(
                                id,
                                job.kind(),
                                job.total(),
                                job.left(),
                                job.started(),
                                job.index()));
            }
            Tenants.assertRoundTrip(state.withJobs(new JobBoard(jobs.lastKey() + 1, jobs)));
        }
    }

    @Test
    void finalizingEndsTheJobsOfDeletedVolumes() {
        Tenants tenants = withOrphans(2, 3);
        assertThat(tenants.state().jobs().open()).hasSize(3);
        tenants.finalizeUpgrade();
        assertThat(tenants.state().jobs().open()).isEmpty();
    }

    @Test
    void beforeThatTheControlLoopCancelsThem() {
        Tenants tenants = withOrphans(2, 3);
        new PlacementController(HealingRules.ALL, _ -> false)
                .step(tenants.state(), _ -> true, Links.INTACT, 0, Fixture.STAMP).jobs().stream()
                        .filter(JobCommand.ChangeJob.class::isInstance)
                        .forEach(tenants.cluster::applied);
        assertThat(tenants.state().jobs().open()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "trash", "defer"})
    void everyKindOfJobEndsWithItsVolume(String how) {
        var tenants = new Tenants(3);
        Fixture cluster = tenants.cluster;
        cluster.applied(
                new ClusterCommand.CreatePool("q", 3, 2, List.of(cluster.group().placement())));
        VolumeId moved = tenants.created(acme(volume("moved", GIB)));
        VolumeId clone =
                tenants.created(
                        acme(Tenants.clone("c", tenants.created(acme(volume("db", GIB))), 0)));
        for (JobKind kind :
                List.of(
                        JobKind.MovePool.to(moved, 2, 0),
                        new JobKind.Flatten(clone, 2),
                        new JobKind.Scrub(Optional.of(clone), false))) {
            cluster.applied(
                    job(cluster.applied(new JobCommand.StartJob(kind, Fixture.STAMP)), PAUSE));
        }
        for (VolumeId id : List.of(moved, clone)) {
            cluster.applied(
                    acme(
                            switch (how) {
                                case "delete" -> new VolumeCommand.DeleteVolume(id, 1);
                                case "trash" -> new VolumeCommand.TrashVolume(id, 1, 5);
                                default -> new VolumeCommand.DeferVolumeDeletion(id, 1, 5);
                            }));
        }
        if (how.equals("trash")) {
            assertThat(cluster.state().jobs().open().map(JobRecord::kind))
                    .singleElement()
                    .isInstanceOf(JobKind.Scrub.class);
            cluster.applied(acme(new VolumeCommand.PurgeVolume(clone, 5)));
        }
        assertThat(cluster.state().jobs().all().values())
                .hasSize(3)
                .allSatisfy(job -> {
                    assertThat(job.state()).isEqualTo(JobRecord.State.FAILED);
                    assertThat(job.note()).isEqualTo("the volume was deleted");
                });
    }
}

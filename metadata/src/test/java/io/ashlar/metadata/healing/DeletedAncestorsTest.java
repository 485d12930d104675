package io.ashlar.metadata.healing;

import static io.ashlar.metadata.machine.Tenants.ANY;
import static io.ashlar.metadata.machine.Tenants.GIB;
import static io.ashlar.metadata.machine.Tenants.acme;
import static io.ashlar.metadata.machine.Tenants.job;
import static io.ashlar.metadata.machine.Tenants.volume;
import static io.ashlar.metadata.model.Outcome.Reason.QUOTA;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ProjectUsage;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Repeated snapshot-and-restore in a project: the cluster flattens instead of refusing. */
class DeletedAncestorsTest {
    private static final JobStamp LOOP = new JobStamp(Tenants.OWNER.node(), 5, false);

    private final Tenants tenants = new Tenants(3);
    private final Fixture cluster = tenants.cluster;
    private VolumeId live;

    DeletedAncestorsTest() {
        cluster.applied(
                new ProjectCommand.SetQuotas("acme", new ProjectAmounts(100 * GIB, ANY, ANY, ANY)));
        live = tenants.created(acme(volume("v", 40 * GIB)));
    }

    private void restore(int round) {
        VolumeId former = live;
        long layer = tenants.takeSnapshot("acme", former, "s");
        live = tenants.created(acme(Tenants.clone("v" + round, former, layer)));
        cluster.applied(acme(new SnapshotCommand.DeferSnapshotDeletion(former, layer)));
        cluster.applied(acme(new VolumeCommand.DeferVolumeDeletion(former, 1, 5)));
    }

    /** Runs the control loop and its flattens to their end; returns the number of flattens. */
    private int settle() {
        int flattens = 0;
        for (List<Command> due;
                !(due = DeletedVolumes.step(cluster.state(), LOOP, 10)).isEmpty(); ) {
            for (Command command : due) {
                long job = cluster.applied(command);
                if (command instanceof JobCommand.StartJob) {
                    flattens++;
                    cluster.state()
                            .placementGroups()
                            .keySet()
                            .forEach(group ->
                                    cluster.applied(new JobCommand.FinishGroup(job, group)));
                    JobRecord record = cluster.state().jobs().all().get(job);
                    cluster.applied(
                            new JobCommand.AdvanceJob(
                                    job,
                                    record.index(),
                                    JobRecord.State.DONE,
                                    record.total(),
                                    record.total(),
                                    "",
                                    LOOP));
                }
            }
        }
        return flattens;
    }

    @Test
    void noRestoreIsRefusedAndTheProjectReturnsToTwiceItsQuota() {
        int flattens = 0;
        for (int round = 0; round < 40; round++) {
            restore(round);
            flattens += settle();
            assertThat(ProjectUsage.of(cluster.state()).get("acme").total().bytes())
                    .isLessThanOrEqualTo(200 * GIB);
        }
        assertThat(flattens).isEqualTo(8);
    }

    @Test
    void withoutFlattensARestoreIsRefusedMuchLaterWithAdviceThatWorks() {
        for (int round = 0; round < 19; round++) {
            restore(round);
        }
        Command clone = acme(Tenants.clone("more", live, 0));
        assertThat(cluster.rejected(QUOTA, clone))
                .contains("ashlar volume flatten")
                .doesNotContain("delete the snapshots and clones");
        settle();
        cluster.applied(clone);
    }
}

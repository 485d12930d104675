package io.ashlar.metadata.machine;

import static io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish.CANCEL;
import static io.ashlar.metadata.machine.Tenants.GIB;
import static io.ashlar.metadata.machine.Tenants.acme;
import static io.ashlar.metadata.machine.Tenants.flatten;
import static io.ashlar.metadata.machine.Tenants.job;
import static io.ashlar.metadata.machine.Tenants.request;
import static io.ashlar.metadata.machine.Tenants.volume;
import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.QUOTA;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.state.ProjectView;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One project's activity leaves room for the administrators and for other projects. */
class SharesTest {
    private final Tenants tenants = new Tenants(3);
    private final Fixture cluster = tenants.cluster;

    @Test
    void aProjectHasAShareOfTheJobs() {
        VolumeId source = tenants.created(acme(volume("db", GIB)));
        for (int i = 0; i < Limits.VOLUME_JOBS_MAX / Limits.PROJECT_SHARE_DIVISOR; i++) {
            cluster.applied(
                    acme(flatten(tenants.created(acme(Tenants.clone("c" + i, source, 0))))));
        }
        VolumeId last = tenants.created(acme(Tenants.clone("last", source, 0)));
        assertThat(cluster.rejected(QUOTA, acme(flatten(last))))
                .contains("256 open flattens", "cancel some");
        cluster.applied(
                Tenants.of("beta", flatten(tenants.created(Tenants.clone("beta:c", source, 0)))));
        cluster.applied(flatten(tenants.created(Tenants.clone("c", source, 0))));
    }

    @Test
    void allProjectsTogetherLeaveAReserve() {
        int created = 0;
        for (int project = 0; project < 14; project++) {
            cluster.applied(new ProjectCommand.CreateProject("p" + project, Tenants.UNLIMITED));
            for (int i = 0; i < Limits.GROUPS_AND_SCHEDULES_PER_PROJECT_MAX; i++, created++) {
                cluster.applied(new HostCommand.CreateHostGroup("p" + project + ":g" + i));
            }
        }
        assertThat(cluster.rejected(QUOTA, acme(new HostCommand.CreateHostGroup("g"))))
                .contains("all projects together may have " + created);
        cluster.applied(new HostCommand.CreateHostGroup("g"));
    }

    @Test
    void aProjectCannotDisplaceTheAuditEntriesOrKeysOfOthers() {
        Command admins = new AccessCommand.Administer(request("root", "a", 0), volume("db", GIB));
        Command betas =
                new AccessCommand.Administer(
                        request("beta:ci", "b", 0), Tenants.of("beta", volume("db", GIB)));
        List<Long> results = List.of(cluster.applied(admins), cluster.applied(betas));
        for (int i = 0; i < Limits.AUDIT_ENTRIES_MAX + 10; i++) {
            String key = i < Limits.KEYED_REQUESTS_MAX + 10 ? "k" + i : "";
            cluster.applied(new AccessCommand.ConcludeRequest(request("acme:ci", key, 0), 200, ""));
        }
        assertThat(List.of(cluster.applied(admins), cluster.applied(betas))).isEqualTo(results);
        assertThat(cluster.state().administration().requests()).hasSize(Limits.KEYED_REQUESTS_MAX);
        assertThat(ProjectView.of(cluster.state(), "beta").administration().audit()).hasSize(1);
        assertThat(ProjectView.of(cluster.state(), "acme").administration().audit())
                .hasSize(Limits.AUDIT_ENTRIES_MAX);
        assertThat(cluster.state().administration().wholeAudit().getFirst().token())
                .isEqualTo("root");
        Tenants.assertRoundTrip(cluster.state());
    }

    @Test
    void aProjectCannotDisplaceTheRecordOfACancelledRebalance() {
        long rebalance =
                cluster.applied(new JobCommand.StartJob(new JobKind.Rebalance(1), Fixture.STAMP));
        cluster.applied(job(rebalance, CANCEL));
        VolumeId source = tenants.created(acme(volume("db", GIB)));
        VolumeId clone = tenants.created(acme(Tenants.clone("clone", source, 0)));
        for (int i = 0; i < Limits.JOBS_ENDED_MAX + 10; i++) {
            cluster.applied(acme(job(cluster.applied(acme(flatten(clone))), CANCEL)));
        }
        assertThat(cluster.state().jobs().all())
                .hasSize(Limits.JOBS_ENDED_MAX)
                .containsKey(rebalance);
    }

    @Test
    void aRequestWithAKeyHasALimitedNumberOfSteps() {
        Command change = new HostCommand.CreateHost("h");
        for (int step = 0; step < Limits.STEPS_PER_REQUEST_MAX; step++) {
            cluster.applied(new AccessCommand.Administer(request("root", "k", step), change));
        }
        assertThat(
                        cluster.rejected(
                                INVALID,
                                new AccessCommand.Administer(
                                        request("root", "k", Limits.STEPS_PER_REQUEST_MAX),
                                        change)))
                .contains("repeat it with a new key");
    }
}

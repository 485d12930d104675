package io.ashlar.metadata.machine;

import static io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish.CANCEL;
import static io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish.PAUSE;
import static io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish.RESUME;
import static io.ashlar.metadata.machine.Tenants.GIB;
import static io.ashlar.metadata.machine.Tenants.acme;
import static io.ashlar.metadata.machine.Tenants.flatten;
import static io.ashlar.metadata.machine.Tenants.job;
import static io.ashlar.metadata.machine.Tenants.volume;
import static io.ashlar.metadata.model.Outcome.Reason.FORBIDDEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A project cannot remove or loosen what an administrator has set on its objects. */
class SettingRulesTest {
    private static final String HOST = "iqn.host";
    private static final QosLimits LIMITS = new QosLimits(1000, 8 << 20, 5);

    private Tenants tenants;
    private Fixture cluster;
    private VolumeId volume;
    private long layer;

    SettingRulesTest() {
        start(3);
    }

    private void start(int format) {
        tenants = new Tenants(format);
        cluster = tenants.cluster;
        volume = tenants.created(acme(volume("db", GIB)));
        layer = tenants.takeSnapshot("acme", volume, "s");
        cluster.applied(acme(new HostCommand.CreateHost(HOST)));
    }

    private Command limit(QosLimits limits) {
        return new VolumeCommand.LimitVolume(volume, limits);
    }

    private Command protect(boolean isProtected) {
        return new SnapshotCommand.ChangeSnapshot(
                volume, layer, Optional.empty(), Optional.of(isProtected));
    }

    private static Command fence(boolean isFenced) {
        return new HostCommand.FenceHost(HOST, isFenced);
    }

    private Command schedule(String name, int keep) {
        return new SnapshotCommand.SetSchedule(
                new SnapshotSchedule(name, new TreeSet<>(List.of(volume)), 3600, 0, keep, 0));
    }

    @Test
    void aProjectChangesLimitsOnlyWithinTheAdministrators() {
        cluster.applied(limit(LIMITS));
        for (QosLimits looser :
                List.of(
                        QosLimits.NONE,
                        new QosLimits(1001, 8 << 20, 5),
                        new QosLimits(10, 0, 5),
                        new QosLimits(0, 1 << 20, 5),
                        new QosLimits(1000, 8 << 20, 6))) {
            assertThat(cluster.rejected(FORBIDDEN, acme(limit(looser))))
                    .contains("1000 commands per second", "ask an administrator");
        }
        cluster.applied(acme(limit(new QosLimits(100, 1 << 20, 0))));
        cluster.rejected(FORBIDDEN, acme(new HostCommand.KeepMappings(limit(QosLimits.NONE))));
        cluster.applied(acme(limit(LIMITS)));
        cluster.applied(limit(QosLimits.NONE));
        cluster.applied(acme(limit(new QosLimits(5000, 0, 0))));
        cluster.applied(acme(limit(QosLimits.NONE)));
    }

    @Test
    void aProjectChangesNoPriorityAndNoLatencyTarget() {
        var high = new VolumePriority(1000, 5000);
        cluster.rejected(FORBIDDEN, acme(new VolumeCommand.PrioritizeVolume(volume, high)));
        cluster.applied(new VolumeCommand.PrioritizeVolume(volume, new VolumePriority(10, 0)));
        int pool = cluster.state().volume(volume).pool();
        assertThat(cluster.state().qos().latencyTarget(pool)).isPositive();
        cluster.rejected(
                FORBIDDEN,
                acme(new VolumeCommand.PrioritizeVolume(volume, VolumePriority.DEFAULT)));
        cluster.rejected(FORBIDDEN, acme(new ClusterCommand.SetPoolLatency(pool, 0)));

        VolumeId other = tenants.created(acme(volume("other", GIB)));
        cluster.applied(new VolumeCommand.PrioritizeVolume(other, high));
        cluster.applied(acme(new VolumeCommand.DeleteVolume(other, 1)));
        assertThat(cluster.state().qos().priorities()).containsOnlyKeys(volume);
    }

    @Test
    void aProjectRemovesItsOwnSettings() {
        List.of(limit(LIMITS), protect(true), fence(true), schedule("own", 5))
                .forEach(command -> cluster.applied(acme(command)));
        Tenants.assertRoundTrip(cluster.state());
        List.of(
                        limit(QosLimits.NONE),
                        protect(false),
                        fence(false),
                        new SnapshotCommand.DeleteSchedule("own"))
                .forEach(command -> cluster.applied(acme(command)));
    }

    @Test
    void aSettingThatBothHaveMadeIsTheAdministratorsInEitherOrder() {
        for (List<String> senders : List.of(List.of("acme", ""), List.of("", "acme"))) {
            start(3);
            for (String sender : senders) {
                List.of(limit(LIMITS), protect(true), fence(true))
                        .forEach(command -> cluster.applied(Tenants.of(sender, command)));
            }
            assertAdministratorsOnly();
        }
    }

    @Test
    void aSettingFromBeforeFormatVersion3IsTheAdministrators() {
        start(2);
        List.of(limit(LIMITS), protect(true), fence(true)).forEach(cluster::applied);
        cluster.applied(acme(fence(false))); // as released
        cluster.applied(acme(fence(true)));
        cluster.applied(schedule("acme:hourly", 5));
        tenants.finalizeUpgrade();
        assertAdministratorsOnly();
        cluster.applied(acme(new SnapshotCommand.DeleteSchedule("hourly")));
    }

    @Test
    void theNextProjectOfAnObjectDoesNotOwnItsSettings() {
        List.of(limit(LIMITS), protect(true), fence(true))
                .forEach(command -> cluster.applied(acme(command)));
        cluster.applied(new VolumeCommand.RenameVolume(volume, "acme:db", "beta:db"));
        cluster.applied(new ProjectCommand.AssignHost("acme", HOST, false));
        cluster.applied(new ProjectCommand.AssignHost("beta", HOST, true));
        List.of(limit(QosLimits.NONE), protect(false), fence(false))
                .forEach(command -> cluster.rejected(FORBIDDEN, Tenants.of("beta", command)));
    }

    private void assertAdministratorsOnly() {
        List<Command> removals = List.of(limit(QosLimits.NONE), protect(false), fence(false));
        removals.forEach(command -> cluster.rejected(FORBIDDEN, acme(command)));
        removals.forEach(cluster::applied);
    }

    @Test
    void anInitiatorCannotLeaveItsFencedHost() {
        cluster.applied(acme(new HostCommand.SetNqn(HOST, "nqn.host", true)));
        cluster.applied(fence(true));
        cluster.rejected(FORBIDDEN, acme(new HostCommand.DeleteHost(HOST)));
        cluster.rejected(FORBIDDEN, acme(new HostCommand.SetNqn(HOST, "nqn.host", false)));
        cluster.applied(new HostCommand.DeleteHost(HOST));
    }

    @Test
    void aLimitSurvivesTheTrashAndARename() {
        cluster.applied(limit(LIMITS));
        cluster.applied(acme(new VolumeCommand.TrashVolume(volume, 1, 5)));
        cluster.applied(acme(new VolumeCommand.RestoreVolume(volume, "other")));
        cluster.rejected(FORBIDDEN, acme(limit(QosLimits.NONE)));
    }

    @Test
    void aProjectCannotChangeAnAdministratorsSchedule() {
        cluster.applied(schedule("acme:hourly", 24));
        cluster.rejected(FORBIDDEN, acme(schedule("hourly", 1)));
        cluster.rejected(FORBIDDEN, acme(new SnapshotCommand.DeleteSchedule("hourly")));
        cluster.applied(new SnapshotCommand.DeleteSchedule("acme:hourly"));
        cluster.applied(acme(schedule("hourly", 1)));
        cluster.applied(acme(new SnapshotCommand.DeleteSchedule("hourly")));
    }

    @Test
    void aProjectCannotChangeAJobThatAnAdministratorHasStartedOrPaused() {
        VolumeId clone = tenants.created(acme(Tenants.clone("clone", volume, layer)));
        long started = cluster.applied(flatten(clone));
        cluster.rejected(FORBIDDEN, acme(job(started, PAUSE)));
        cluster.rejected(FORBIDDEN, acme(job(started, CANCEL)));
        cluster.applied(job(started, CANCEL));

        long own = cluster.applied(acme(flatten(clone)));
        cluster.applied(acme(job(own, PAUSE)));
        cluster.applied(acme(job(own, RESUME)));
        cluster.applied(job(own, PAUSE));
        cluster.rejected(FORBIDDEN, acme(job(own, RESUME)));
    }
}

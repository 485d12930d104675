package io.ashlar.metadata.machine;

import static io.ashlar.metadata.model.Outcome.Reason.STALE_VIEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The views of hosts across an upgrade, a restart, a recovery and a project's commands. */
class ViewRulesTest {
    private static final String HOST = "iqn.2027-01.test:a";
    private static final ViewReport.SessionId SESSION =
            new ViewReport.SessionId(new ViewerId(HOST, ViewerId.ISCSI), "00023d000001");

    private Fixture cluster = Fixture.withPool();

    private VolumeId mapped(String name) {
        cluster.applied(new HostCommand.CreateHost(HOST));
        var volume = new VolumeId(cluster.applied(cluster.volume(name, -1)));
        cluster.applied(
                new SnapshotCommand.TakeSnapshots(
                        List.of(new SnapshotCommand.TakeSnapshots.Part(volume, 1)), "s", 0));
        cluster.applied(map(volume, -1));
        return volume;
    }

    private static Command map(VolumeId volume, int lun) {
        return new HostCommand.MapVolume(new Mapping(HOST, volume, lun));
    }

    private Command rollBack(VolumeId volume) {
        return new SnapshotCommand.Revert(
                volume, 1, cluster.state().volume(volume).layers().snapshots().firstKey());
    }

    private static Command assumed(Command change) {
        return new HostCommand.WithViewPolicy(ViewPolicy.ASSUME_DETACHED, change);
    }

    private void report(List<ViewReport.Use> uses, List<ViewReport.Change> changes) {
        cluster.applied(
                new HostCommand.ReportViews(
                        Fixture.process(2, 20), uses, changes, List.of(), Fixture.nodes(1, 2, 3)));
    }

    private void use(VolumeId volume) {
        report(List.of(new ViewReport.Use(SESSION, volume, 0, ViewReport.Access.WRITE)), List.of());
    }

    @Test
    void theFinalizeAssumesViewsOfMappedVolumesAndHeldLuns() {
        cluster = Fixture.withPool(5);
        VolumeId lost = mapped("lost");
        VolumeId kept = mapped("kept");
        cluster.applied(new HostCommand.UnmapVolume(HOST, lost));
        cluster.applied(rollBack(kept));
        for (int id = 1; id <= 3; id++) {
            var registration =
                    new ClusterCommand.RegisterNode(Fixture.node(id, 10 * id, "host" + id, 2));
            cluster.applied(new ClusterCommand.Announce(registration, Build.CURRENT));
        }
        cluster.applied(new ClusterCommand.FinalizeUpgrade(6));

        cluster.rejected(STALE_VIEW, rollBack(kept));
        cluster.rejected(STALE_VIEW, map(lost, -1));
        cluster.rejected(
                STALE_VIEW, map(new VolumeId(cluster.applied(cluster.volume("new", -1))), 0));
        report(List.of(), List.of(new ViewReport.Change(SESSION, ViewReport.Event.LOGGED_OUT)));
        cluster.applied(rollBack(kept));
        cluster.applied(map(lost, -1));
    }

    @Test
    void aHostThatHasOnlyReadTheCapacityKeepsItsLunButNoView() {
        VolumeId volume = mapped("db");
        report(
                List.of(new ViewReport.Use(SESSION, volume, 0, ViewReport.Access.CAPACITY)),
                List.of());
        cluster.applied(rollBack(volume));
        cluster.applied(new HostCommand.UnmapVolume(HOST, volume));
        cluster.rejected(
                STALE_VIEW, map(new VolumeId(cluster.applied(cluster.volume("new", -1))), 0));
    }

    @Test
    void theRefusalIsAboutTheProgramThatIsStillConnected() {
        VolumeId volume = mapped("db");
        var killed = new ViewReport.SessionId(new ViewerId(HOST, "800000000001"), "800000000001");
        var running = new ViewReport.SessionId(new ViewerId(HOST, "800000000002"), "800000000002");
        for (var session : List.of(killed, running)) {
            report(
                    List.of(new ViewReport.Use(session, volume, 0, ViewReport.Access.WRITE)),
                    List.of());
        }
        report(List.of(), List.of(new ViewReport.Change(killed, ViewReport.Event.LOST)));
        assertThat(cluster.rejected(STALE_VIEW, rollBack(volume)))
                .contains("stop the VM or program that has it open");
    }

    @Test
    void aLogoutIsAdvisedOnlyIfItEndsTheView() {
        VolumeId volume = mapped("db");
        use(volume);
        assertThat(cluster.rejected(STALE_VIEW, rollBack(volume))).contains("--logout");
        var later = new ViewReport.SessionId(SESSION.viewer(), "00023d000002");
        report(
                List.of(),
                List.of(
                        new ViewReport.Change(SESSION, ViewReport.Event.LOST),
                        new ViewReport.Change(later, ViewReport.Event.OPENED)));
        assertThat(cluster.rejected(STALE_VIEW, rollBack(volume)))
                .doesNotContain("--logout")
                .contains("--assume-detached");
    }

    @Test
    void aSessionOnARemovedNodeEndsWithTheLogoutOfTheOthers() {
        VolumeId volume = mapped("db");
        use(volume);
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(4, 40, "host4", 2)));
        var use = new ViewReport.Use(SESSION, volume, 0, ViewReport.Access.READ);
        cluster.applied(
                new HostCommand.ReportViews(
                        Fixture.process(4, 40),
                        List.of(use),
                        List.of(),
                        List.of(),
                        Fixture.nodes(2, 4)));
        cluster.applied(
                new ClusterCommand.SetAdminState(
                        new NodeId(4), NodeRecord.AdminState.DRAINING, Fixture.STAMP));
        cluster.applied(new ClusterCommand.RemoveNode(new NodeId(4)));
        report(List.of(), List.of(new ViewReport.Change(SESSION, ViewReport.Event.LOGGED_OUT)));
        cluster.applied(rollBack(volume));
    }

    @Test
    void theFlagFreesTheLunOfAGroupOrAnyHostMappingThatIsGone() {
        cluster.applied(new HostCommand.CreateHost(HOST));
        cluster.applied(new HostCommand.CreateHostGroup("g"));
        cluster.applied(new HostCommand.JoinHostGroup("g", HOST));
        var volume = new VolumeId(cluster.applied(cluster.volume("db", -1)));
        for (List<Command> pair :
                List.of(
                        List.<Command>of(
                                new HostCommand.MapVolumeToGroup("g", volume, 0),
                                new HostCommand.UnmapVolumeFromGroup("g", volume)),
                        List.<Command>of(
                                new HostCommand.MapToEveryHost(volume, 0),
                                new HostCommand.UnmapFromEveryHost(volume)))) {
            cluster.applied(pair.getFirst());
            use(volume);
            cluster.applied(pair.getLast());
            cluster.applied(assumed(pair.getLast()));
            assertThat(cluster.state().mappingBook().viewersOf(volume)).isEmpty();
        }
    }

    @Test
    void aRestartOfANodeLosesItsSessions() {
        VolumeId volume = mapped("db");
        use(volume);
        cluster.applied(new ClusterCommand.RegisterNode(Fixture.node(2, 21, "host2", 2)));

        assertThat(cluster.rejected(STALE_VIEW, rollBack(volume))).contains("lost its sessions");
    }

    @Test
    void aVolumeThatARecoveryHoldsIsReleasedToItsHostsOnlyWithTheFlag() {
        VolumeId volume = mapped("db");
        use(volume);
        cluster.replace(
                cluster.state()
                        .withRecovery(cluster.state().recovery().holdingRestored(List.of(volume))));

        var release = new ClusterCommand.ReleaseVolumes(List.of(volume));
        cluster.rejected(STALE_VIEW, release);
        cluster.applied(assumed(release));
    }

    @Test
    void aProjectLearnsOnlyOfItsOwnHosts() {
        long any = ProjectAmounts.UNLIMITED;
        cluster.applied(
                new ProjectCommand.CreateProject("acme", new ProjectAmounts(any, any, any, any)));
        VolumeId volume = mapped("acme:db");
        use(volume);

        Command rollBack = new ProjectCommand.InProject("acme", rollBack(volume));
        assertThat(cluster.rejected(STALE_VIEW, rollBack))
                .doesNotContain(HOST)
                .contains("--assume-detached");
        cluster.applied(new ProjectCommand.AssignHost("acme", HOST, true));
        assertThat(cluster.rejected(STALE_VIEW, rollBack)).contains(HOST, "--assume-detached");
        cluster.applied(new ProjectCommand.InProject("acme", assumed(rollBack(volume))));
    }
}

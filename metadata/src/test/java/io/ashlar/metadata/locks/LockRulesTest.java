package io.ashlar.metadata.locks;

import static io.ashlar.metadata.model.Outcome.Reason.DELAYED;
import static io.ashlar.metadata.model.Outcome.Reason.LOCKED;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.machine.Fixture;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.snapshots.SnapshotSchedule;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.BackupSamples;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** What locks keep, whichever commands are sent in whichever order. */
class LockRulesTest {
    private static final long DAY = 24 * 3600;

    private final Tenants tenants = new Tenants(4);
    private final Fixture cluster = tenants.cluster;
    private final VolumeId db = tenants.created(Tenants.volume("db", Tenants.GIB));
    private final VolumeId logs = tenants.created(Tenants.volume("logs", Tenants.GIB));

    private Command hourly(int keep, long lockSeconds, VolumeId... volumes) {
        return new SnapshotCommand.SetSchedule(
                new SnapshotSchedule(
                        "hourly", new TreeSet<>(List.of(volumes)), 3600, 0, keep, 0, lockSeconds));
    }

    private static Command lock(long delaySeconds, long trashSeconds) {
        return new LockCommand.SetLock(new LockSettings(90 * DAY, delaySeconds, trashSeconds));
    }

    private void lockSnapshotOf(VolumeId volume) {
        cluster.applied(new LockCommand.TakeLocked(Tenants.snapshot(volume, "kept"), DAY));
    }

    private void queue(Command change) {
        cluster.applied(new LockCommand.DelayChange(change, 0));
    }

    private void passMinutes(int minutes) {
        for (int i = 0; i < minutes; i++) {
            cluster.applied(new LockCommand.AdvanceLockClock(locks().clockMillis(), 60_000));
        }
    }

    private LockBook locks() {
        return cluster.state().locks();
    }

    private long vote(int node, VolumeId volume) {
        return cluster.applied(
                new LockCommand.VoteRelease(new NodeId(node), Optional.of(volume), 0));
    }

    @Test
    void lockedSnapshotsKeepTheirVoters() {
        cluster.applied(Fixture.server(4, "", DeviceClass.SSD));
        cluster.applied(Fixture.server(5, "", DeviceClass.SSD));
        lockSnapshotOf(db);
        cluster.rejected(LOCKED, new ClusterCommand.SetVoters(1));
        cluster.rejected(
                LOCKED, new ClusterCommand.SetVoters(3)); // it may have been created with five
        cluster.applied(new ClusterCommand.SetVoters(5));
        cluster.rejected(LOCKED, new ClusterCommand.SetVoters(3));
    }

    @Test
    void lockedSnapshotsKeepTheThirdNodeOfAPoolWithTwoReplicas() {
        cluster.applied(new ClusterCommand.SetReplicas(1, 2, 1));
        lockSnapshotOf(db);
        Command drain =
                new ClusterCommand.SetAdminState(
                        new NodeId(3), NodeRecord.AdminState.DRAINING, Fixture.STAMP);
        cluster.rejected(LOCKED, drain);
        cluster.applied(Fixture.witness(4, ""));
        cluster.applied(drain);
    }

    @Test
    void aDelayedChangeIsDroppedWhenItsObjectChanges() {
        cluster.applied(hourly(24, 0, db));
        cluster.applied(lock(60, 0));
        queue(hourly(23, 0, db));
        queue(lock(30, 0));
        cluster.applied(hourly(48, DAY, db, logs));
        assertThat(locks().pending()).hasSize(1);
        cluster.applied(lock(DAY, DAY));
        passMinutes(3);
        assertThat(cluster.state().schedules().get("hourly").lockSeconds()).isEqualTo(DAY);
        assertThat(locks().settings()).isEqualTo(new LockSettings(90 * DAY, DAY, DAY));
    }

    @Test
    void aDelayedChangeOutlastsRunsAndChangesOfOtherObjects() {
        cluster.applied(hourly(24, 0, db, logs));
        cluster.applied(lock(60, 0));
        queue(hourly(1, 0, db));
        queue(new SnapshotCommand.DeleteSchedule("hourly"));
        assertThat(locks().pending()).as("the second replaces the first").hasSize(1);
        cluster.applied(new SnapshotCommand.NoteSchedule("hourly", 3_600_000));
        cluster.applied(new VolumeCommand.RenameVolume(db, "db", "other"));
        cluster.applied(new VolumeCommand.DeleteVolume(logs, 1));
        cluster.applied(hourly(24, 0, db));
        cluster.applied(lock(120, 0));
        passMinutes(2);
        assertThat(cluster.state().schedules()).isEmpty();
    }

    @Test
    void aDelayedChangeNamesTheOldAndTheNewValues() {
        cluster.applied(hourly(24, 14 * DAY, db, logs));
        cluster.applied(lock(3 * DAY, 0));
        assertThat(cluster.rejected(DELAYED, hourly(1, 0, db)))
                .isEqualTo(
                        "a change that weakens schedule hourly (keep from 24 to 1, lock from 14d to 0, volumes without logs)");
        assertThat(cluster.rejected(DELAYED, lock(90, 0))).contains("delay from 3d to 90s");
    }

    private Command policy(long everySeconds) {
        var settings =
                new BackupPolicy.Settings(
                        "offsite", everySeconds, 0, new BackupPolicy.Keep(3, 0, 0, 0), 0, 0);
        return new BackupCommand.SetBackupPolicy(
                "manual", new TreeSet<>(List.of(db)), settings, BackupSamples.SERIES, 0);
    }

    /** Its runs would displace the backups, and none of them would count as an extra one. */
    @Test
    void aShortPeriodForAPolicyThatHadNoneIsDelayed() {
        cluster.applied(
                new BackupCommand.SetBackupRepository(BackupSamples.REPOSITORY, Optional.empty()));
        cluster.applied(policy(0));
        cluster.applied(lock(60, 0));
        cluster.rejected(DELAYED, policy(60));
        cluster.applied(policy(DAY));
    }

    @Test
    void aNodeCanVoteForSeveralVolumes() {
        lockSnapshotOf(db);
        lockSnapshotOf(logs);
        assertThat(vote(1, db)).isOne();
        assertThat(vote(1, logs)).isOne();
        assertThat(vote(2, db)).isZero();
        assertThat(locks().snapshots()).containsOnlyKeys(logs);
        assertThat(vote(2, logs)).isZero();
        assertThat(locks().votes()).isEmpty();
    }

    @Test
    void otherSnapshotsLeaveRoomForALockingSchedule() {
        cluster.applied(hourly(24, DAY, db));
        cluster.applied(lock(60, 0));
        for (int i = 0; i < Limits.SNAPSHOTS_PER_VOLUME_MAX - 26; i++) {
            cluster.applied(Tenants.snapshot(db, "s" + i));
        }
        cluster.rejected(LOCKED, Tenants.snapshot(db, "more"));
        cluster.rejected(DELAYED, hourly(500, DAY, db));
    }

    @Test
    void aLockingScheduleExceedsAQuotaByWhatItNeeds() {
        VolumeId own = tenants.created(Tenants.volume("acme:db", Tenants.GIB));
        cluster.applied(Tenants.acme(hourly(1, 7200, own)));
        cluster.applied(
                new ProjectCommand.SetQuotas(
                        "acme",
                        new ProjectAmounts(Tenants.ANY, Tenants.ANY, 0, Tenants.ANY, 0, 3600)));
        LongFunction<Command> run =
                hour ->
                        new LockCommand.RunSchedule(
                                "acme:hourly",
                                hour * 3_600_000,
                                (hour + 1) * 3_600_000,
                                0,
                                new TreeMap<>(Map.of(own, 1L)));
        for (int hour = 0; hour < 4; hour++) {
            cluster.applied(run.apply(hour));
        }
        assertThat(locks().of(own).values())
                .hasSize(4)
                .allMatch(end -> end.wallMillis() == 3_600_000);
        cluster.rejected(Outcome.Reason.IN_USE, run.apply(3));
        cluster.rejected(Outcome.Reason.QUOTA, run.apply(4));
        Tenants.assertRoundTrip(cluster.state());
    }

    @Test
    void aLowerQuotaWaitsIfItCouldStopALockingSchedule() {
        VolumeId own = tenants.created(Tenants.volume("acme:db", Tenants.GIB));
        cluster.applied(Tenants.acme(hourly(24, DAY, own)));
        cluster.applied(lock(60, 0));
        var none = new ProjectAmounts(Tenants.ANY, Tenants.ANY, 0, Tenants.ANY);
        cluster.applied(new ProjectCommand.SetQuotas("beta", none));
        assertThat(cluster.rejected(DELAYED, new ProjectCommand.SetQuotas("acme", none)))
                .contains("snapshots from unlimited to 0");
    }
}

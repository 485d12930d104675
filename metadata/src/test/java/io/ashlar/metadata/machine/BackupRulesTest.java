package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.wire.BackupSamples;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackupRulesTest {
    private final Fixture cluster = Fixture.withPool();

    @BeforeEach
    void addRepository() {
        cluster.applied(
                new BackupCommand.SetBackupRepository(BackupSamples.REPOSITORY, Optional.empty()));
    }

    private VolumeId restore() {
        return new VolumeId(
                cluster.applied(
                        new BackupCommand.CreateWithBase(
                                cluster.volume("db", -1), BackupSamples.BASE, Fixture.STAMP)));
    }

    private VolumeRecord record(VolumeId volume) {
        return cluster.state().volumes().get(volume);
    }

    private SnapshotCommand.TakeSnapshots snapshot(VolumeId volume) {
        return SnapshotCommand.TakeSnapshots.at(
                new TreeMap<>(Map.of(volume, record(volume).accessEpoch())), "s", 1000);
    }

    private BackupPolicy policy() {
        return cluster.state().backups().policies().get("nightly");
    }

    @Test
    void aVolumeKeepsItsBaseUntilEveryGroupHasFilledIt() {
        VolumeId volume = restore();
        JobRecord job = cluster.state().jobs().open().findFirst().orElseThrow();
        for (PgId group : cluster.state().placementGroups().keySet()) {
            assertThat(cluster.state().backups().bases()).containsKey(volume);
            cluster.applied(new JobCommand.FinishGroup(job.id(), group));
        }

        assertThat(cluster.state().backups().bases()).isEmpty();
        cluster.applied(snapshot(volume));
    }

    @Test
    void whatWouldIgnoreTheBaseIsRefused() {
        VolumeId volume = restore();
        VolumeRecord record = record(volume);
        long epoch = record.accessEpoch();
        List<Command> refused =
                List.of(
                        snapshot(volume),
                        new SnapshotCommand.FormatVolume(volume, epoch, record.layer()),
                        new VolumeCommand.ShrinkVolume(volume, epoch, record.bytes(), 4096, "", 0),
                        new SnapshotCommand.CreateClone(
                                "copy",
                                volume,
                                0,
                                epoch,
                                record.identity(),
                                0,
                                record.owner(),
                                -1,
                                false,
                                new TreeMap<>()),
                        new JobCommand.ChangeJob(
                                cluster.state().jobs().nextId() - 1,
                                JobCommand.ChangeJob.Wish.CANCEL,
                                Fixture.STAMP),
                        new BackupCommand.DeleteBackupRepository("offsite"));

        refused.forEach(command ->
                assertThat(cluster.rejected(Outcome.Reason.IN_USE, command)).contains("volume db"));
        cluster.applied(new VolumeCommand.GrowVolume(volume, record.bytes(), 2 * record.bytes()));
    }

    @Test
    void aDeletedVolumeLosesItsBaseAndLeavesItsPolicies() {
        VolumeId volume = restore();
        cluster.applied(BackupSamples.policy(volume));
        cluster.applied(new VolumeCommand.DeleteVolume(volume, record(volume).accessEpoch()));

        assertThat(cluster.state().backups().bases()).isEmpty();
        assertThat(policy().volumes()).isEmpty();
        cluster.rejected(
                Outcome.Reason.IN_USE, new BackupCommand.DeleteBackupRepository("offsite"));
    }

    @Test
    void aBackupBeginsWithItsSnapshotsOrNotAtAll() {
        VolumeId volume = new VolumeId(cluster.applied(cluster.volume("db", -1)));
        cluster.applied(BackupSamples.policy(volume));
        long revision = policy().revision();
        cluster.rejected(
                Outcome.Reason.STALE,
                new BackupCommand.BeginBackup(
                        BackupSamples.status(revision - 1), snapshot(volume)));
        assertThat(record(volume).layers().snapshots()).isEmpty();

        cluster.applied(
                new BackupCommand.BeginBackup(BackupSamples.status(revision), snapshot(volume)));
        assertThat(policy().status().running().orElseThrow().layers())
                .isEqualTo(Map.of(volume, 1L));
        assertThat(record(volume).layers().snapshots().get(1L).labels())
                .containsEntry(BackupPolicy.SNAPSHOT_LABEL, "nightly");

        BackupPolicy before = policy();
        cluster.rejected(
                Outcome.Reason.EXISTS,
                new BackupCommand.BeginBackup(
                        BackupSamples.status(before.revision()), snapshot(volume)));
        assertThat(policy()).isEqualTo(before);
    }

    @Test
    void aPolicyKeepsItsSeriesWhenItsSettingsChange() {
        VolumeId volume = new VolumeId(cluster.applied(cluster.volume("db", -1)));
        BackupCommand.SetBackupPolicy first = BackupSamples.policy(volume);
        cluster.applied(first);
        cluster.applied(
                new BackupCommand.SetBackupPolicy(
                        "nightly", first.volumes(), first.settings(), new UUID(0, 1), 2000));

        assertThat(policy().status().series()).isEqualTo(BackupSamples.SERIES);
    }

    @Test
    void aRepositoryIsReplacedOnlyByWhoHasSeenIt() {
        cluster.rejected(
                Outcome.Reason.STALE,
                new BackupCommand.SetBackupRepository(BackupSamples.REPOSITORY, Optional.empty()));
    }
}

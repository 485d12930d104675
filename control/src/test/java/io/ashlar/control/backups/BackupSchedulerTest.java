package io.ashlar.control.backups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.RandomSource;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Payload;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.FakeSnapshots;
import io.ashlar.testsupport.Fixtures;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackupSchedulerTest {
    private static final long HOUR = 3_600_000;
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final FakeMetadata metadata = Fixtures.founded();
    private final Set<Integer> down = new HashSet<>();
    private long millis = Instant.parse("2026-12-17T10:20:00Z").toEpochMilli();
    private long nanos;
    private final BackupScheduler scheduler =
            new BackupScheduler(
                    metadata,
                    new FakeSnapshots(metadata),
                    process -> !down.contains(process.node().value()),
                    new Environment(
                            () -> nanos, () -> millis, RandomSource.seeded(1), Nonces.system()));

    private void addPolicy(String name, String repository) {
        Sealed secrets = new Sealed(new KeyId(1), Payload.EMPTY);
        if (!metadata.state().backups().repositories().containsKey(repository)) {
            metadata.apply(
                    new BackupCommand.SetBackupRepository(
                            new BackupRepository(
                                    repository,
                                    "/nas",
                                    "",
                                    "",
                                    "",
                                    "",
                                    secrets,
                                    BackupRepository.Options.NONE),
                            Optional.empty()));
        }
        VolumeId volume = new VolumeId(metadata.state().nextVolumeId());
        metadata.apply(
                new VolumeCommand.CreateVolume(
                        name,
                        "default",
                        4096,
                        1 << 22,
                        512,
                        0,
                        Fixtures.node(1, 101).process(),
                        -1));
        var settings =
                new BackupPolicy.Settings(
                        repository, 3600, 0, new BackupPolicy.Keep(1, 0, 0, 0), 0, 86_400);
        metadata.apply(
                new BackupCommand.SetBackupPolicy(
                        name,
                        new TreeSet<>(List.of(volume)),
                        settings,
                        new UUID(0, volume.value()),
                        millis));
    }

    @BeforeEach
    void beginTheFirstBackup() {
        addPolicy("db", "nas");
        scheduler.runOnce();
    }

    private BackupStatus status() {
        return metadata.state().backups().policies().get("db").status();
    }

    private BackupTask task() {
        return status().task().orElseThrow();
    }

    /** Does what the worker would. */
    private void update(Consumer<BackupStatusBuilder> change) {
        new Assignment(metadata, System::nanoTime, "db", task().id(), task().kind()).update(change);
    }

    private void complete() {
        update(next -> {
            next.last(next.running());
            next.running(Optional.empty());
            next.task(Optional.empty());
        });
    }

    private List<String> snapshots() {
        return metadata
                .state()
                .volumeNamed("db")
                .orElseThrow()
                .layers()
                .snapshots()
                .values()
                .stream()
                .map(SnapshotRecord::name)
                .toList();
    }

    private void runFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos += SECOND_NANOS;
            scheduler.runOnce();
        }
    }

    @Test
    void oneMissedBackupIsMadeUpForAndOneSnapshotStays() {
        complete();
        runFor(3);
        assertThat(status().task()).isEmpty();

        millis += 5 * HOUR;
        runFor(3);
        assertThat(snapshots()).containsExactly("backup-00000000-1", "backup-00000000-2");
        complete();
        runFor(3);
        assertThat(status().task()).isEmpty();
        assertThat(snapshots()).containsExactly("backup-00000000-2");

        metadata.apply(new BackupCommand.DeleteBackupPolicy("db"));
        runFor(1);
        assertThat(snapshots()).isEmpty();
    }

    @Test
    void aClockThatWasAheadDoesNotStopTheSchedule() {
        complete();
        millis += 10_000 * HOUR;
        runFor(1);
        complete();
        millis -= 10_000 * HOUR;
        runFor(1);
        millis += HOUR;
        runFor(1);

        assertThat(status().running().orElseThrow().number()).isEqualTo(3);
    }

    @Test
    void aFailedTaskMovesToTheNextNodeAfterAGrowingDelayAndFencesItsWorker() {
        Assignment first =
                new Assignment(metadata, System::nanoTime, "db", task().id(), task().kind());
        for (int failures = 1; failures <= 3; failures++) {
            update(next -> next.task(next.task().map(BackupTask::failed)));
            runFor(5 << (failures - 1));
            assertThat(task().isFailed()).isTrue();
            runFor(1);
            assertThat(task().worker().node().value()).isEqualTo(failures % 3 + 1);
        }

        assertThat(status().running().orElseThrow().number()).isEqualTo(1);
        assertThatThrownBy(() -> first.update(next -> next.error("late")))
                .isInstanceOf(CancellationException.class);
    }

    @Test
    void anUnreachableWorkerIsReplaced() {
        down.add(1);
        runFor(6);

        assertThat(task().worker().node().value()).isEqualTo(2);
    }

    @Test
    void aRunWhoseSnapshotIsDeletedBeginsAgain() {
        metadata.apply(new SnapshotCommand.DeleteSnapshot(new VolumeId(1), 1));
        runFor(2);

        assertThat(snapshots()).containsExactly("backup-00000000-2");
    }

    @Test
    void aVerificationYieldsToABackupAndContinues() {
        complete();
        millis += 25 * HOUR;
        runFor(1);
        complete();
        runFor(1);
        assertThat(task().kind()).isEqualTo(BackupTask.Kind.VERIFY);
        update(next -> next.verification(new BackupStatus.Verification(true, "pack", 0)));

        millis += HOUR;
        runFor(1);
        assertThat(task().kind()).isEqualTo(BackupTask.Kind.BACKUP);
        complete();
        runFor(1);
        assertThat(task().kind()).isEqualTo(BackupTask.Kind.VERIFY);
        assertThat(status().verification().cursor()).isEqualTo("pack");
    }

    @Test
    void aRepositoryThatHangsLeavesWorkersForTheOthers() {
        IntStream.range(0, 20).forEach(i -> addPolicy("hung" + i, "nas"));
        addPolicy("other", "s3");
        runFor(2);

        assertThat(
                        metadata.state().backups().policies().values().stream()
                                .filter(policy -> policy.status().task().isPresent()))
                .hasSize(7)
                .anyMatch(policy -> policy.name().equals("other"));
    }
}

package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.BackupSamples;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A volume leaves its policy only with a report, and a restore brings it back. */
class BackupMembershipTest {
    private Fixture cluster = Fixture.withPool();

    private VolumeId create(String name) {
        return new VolumeId(cluster.applied(cluster.volume(name, -1)));
    }

    private void setPolicy(BackupSelection selection, VolumeId... volumes) {
        if (cluster.state().backups().repositories().isEmpty()) {
            cluster.applied(
                    new BackupCommand.SetBackupRepository(
                            BackupSamples.REPOSITORY, Optional.empty()));
        }
        cluster.applied(command(selection, volumes));
    }

    private static Command command(BackupSelection selection, VolumeId... volumes) {
        var settings = BackupSamples.policy(new VolumeId(1)).settings().withSelection(selection);
        return new BackupCommand.SetBackupPolicy(
                "nightly", new TreeSet<>(List.of(volumes)), settings, new UUID(1, 1), 0);
    }

    private BackupPolicy policy() {
        return cluster.state().backups().policies().get("nightly");
    }

    private Map<String, BackupPolicy.Loss> lost() {
        return policy().lostVolumes(cluster.state());
    }

    private Command deletion(VolumeId volume) {
        return new VolumeCommand.DeleteVolume(
                volume, cluster.state().volumes().get(volume).accessEpoch());
    }

    private VolumeId restore(String name) {
        return new VolumeId(
                cluster.applied(
                        new BackupCommand.CreateWithBase(
                                cluster.volume(name, -1), BackupSamples.BASE, Fixture.STAMP)));
    }

    @Test
    void aDeletedVolumeIsReportedUntilItIsRestoredUnderItsName() {
        VolumeId db = create("db");
        setPolicy(BackupSelection.NONE, db);
        cluster.applied(deletion(db));
        restore("db.copy");
        assertThat(lost()).isEqualTo(Map.of("db", BackupPolicy.Loss.DELETED));
        VolumeId restored = restore("db");
        assertThat(policy().volumes()).containsExactly(restored);
        assertThat(lost()).isEmpty();
    }

    @Test
    void aVolumeThatTakesTheNameOfARenamedOneIsReportedUnlessItIsRestored() {
        VolumeId db = create("db");
        setPolicy(BackupSelection.NONE, db);
        cluster.applied(new VolumeCommand.RenameVolume(db, "db", "db.old"));
        assertThat(lost()).isEmpty();
        VolumeId other = create("db");
        assertThat(lost()).isEqualTo(Map.of("db", BackupPolicy.Loss.REPLACED));
        cluster.applied(deletion(other));
        VolumeId restored = restore("db");
        assertThat(policy().volumes()).containsExactly(db, restored);
        assertThat(lost()).isEmpty();
    }

    @Test
    void aDeletionWithinAProjectIsReportedWithTheQualifiedName() {
        cluster.applied(
                new ProjectCommand.CreateProject(
                        "acme", new ProjectAmounts(1L << 40, 1L << 40, 100, 100)));
        VolumeId db = create("acme:db");
        setPolicy(BackupSelection.NONE, db);
        cluster.applied(new ProjectCommand.InProject("acme", deletion(db)));
        assertThat(lost()).containsOnlyKeys("acme:db");
    }

    @Test
    void labelsAndAProjectSelectLaterVolumesUpToTheLimit() {
        cluster.applied(
                new ProjectCommand.CreateProject(
                        "acme", new ProjectAmounts(1L << 40, 1L << 40, 100, 100)));
        setPolicy(BackupSelection.of(List.of("tier=gold"), "acme"));
        create("acme:plain");
        gold("outside");
        VolumeId both = gold("acme:db");
        assertThat(policy().availableVolumes(cluster.state())).containsExactly(both);
        setPolicy(BackupSelection.of(List.of("tier"), ""));
        for (int i = 2; i <= Limits.VOLUMES_PER_BACKUP_MAX; i++) {
            gold("v" + i);
        }
        assertThat(policy().availableVolumes(cluster.state()))
                .hasSize(Limits.VOLUMES_PER_BACKUP_MAX);
        assertThat(lost()).isEqualTo(Map.of("v256", BackupPolicy.Loss.OVER_LIMIT));
    }

    private VolumeId gold(String name) {
        return new VolumeId(
                cluster.applied(
                        cluster.volume(name, -1)
                                .withLabels(new TreeMap<>(Map.of("tier", "gold")))));
    }

    @Test
    void nothingOfThisHappensBeforeTheUpgradeIsFinalized() {
        cluster = Fixture.withPool(2);
        VolumeId db = create("db");
        setPolicy(BackupSelection.NONE, db);
        BackupSamples.ofVersion3(db, 1)
                .forEach(command -> cluster.rejected(Outcome.Reason.VERSION, command));
        cluster.applied(deletion(db));
        restore("db");
        assertThat(policy().volumes()).isEmpty();
        assertThat(policy().settings().selection()).isEqualTo(BackupSelection.NONE);
    }

    @Test
    void whatWouldGrowWithoutBoundIsRefused() {
        VolumeId db = create("db");
        setPolicy(BackupSelection.NONE, db);
        var runs =
                LongStream.rangeClosed(0, Limits.BACKUP_RUNS_MAX)
                        .boxed()
                        .collect(Collectors.toCollection(TreeSet::new));
        var names =
                runs.stream().map(String::valueOf).collect(Collectors.toCollection(TreeSet::new));
        String text = "x".repeat(Limits.BACKUP_ADDRESS_MAX + 1);
        List<Consumer<BackupStatusBuilder>> changes =
                List.of(
                        next -> next.damagedRuns(runs),
                        next -> next.ledger(next.ledger().withRuns(runs, false)),
                        next -> next.ledger(next.ledger().withLost(names)),
                        next -> next.verification(new BackupStatus.Verification(true, text, 0)));
        for (var change : changes) {
            cluster.rejected(
                    Outcome.Reason.INVALID,
                    new BackupCommand.SetBackupStatus(
                            "nightly", policy().revision(), policy().status().with(change)));
        }
        for (Command command :
                List.of(
                        command(BackupSelection.of(names, ""), db),
                        command(BackupSelection.of(List.of("a b"), ""), db),
                        command(BackupSelection.NONE.withNames(names, new TreeSet<>()), db),
                        new BackupCommand.SetBackupRepository(
                                new BackupRepository(
                                        "r",
                                        text,
                                        "",
                                        "",
                                        "",
                                        "",
                                        BackupSamples.REPOSITORY.secrets(),
                                        BackupRepository.Options.NONE),
                                Optional.empty()),
                        new BackupCommand.CreateWithBase(
                                cluster.volume("v", -1),
                                new ExternalBase.OfNbd(text, 512),
                                Fixture.STAMP))) {
            cluster.rejected(Outcome.Reason.INVALID, command);
        }
    }
}

package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.model.Command;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Records about backups in which no field has its default. */
public final class BackupSamples {
    public static final UUID SERIES = new UUID(8, 9);
    public static final BackupRepository REPOSITORY =
            new BackupRepository(
                    "offsite",
                    "s3://b/p",
                    "https://s3.example.com",
                    "eu",
                    "id",
                    "pem",
                    new Sealed(new KeyId(3), Payload.of(new byte[] {1, 2, 3})),
                    BackupRepository.Options.NONE);
    public static final ExternalBase BASE =
            new ExternalBase.OfBackup("offsite", SERIES, 5, "db", 4096);

    private BackupSamples() {}

    public static BackupCommand.SetBackupPolicy policy(VolumeId volume) {
        var settings =
                new BackupPolicy.Settings(
                        "offsite", 3600, 60, new BackupPolicy.Keep(1, 2, 3, 4), 1 << 20, 86_400);
        return new BackupCommand.SetBackupPolicy(
                "nightly", new TreeSet<>(List.of(volume)), settings, SERIES, 1000);
    }

    public static BackupCommand.SetBackupStatus status(long revision) {
        var layers = new TreeMap<>(Map.of(new VolumeId(1), 2L));
        var task =
                new BackupTask(
                        6,
                        BackupTask.Kind.BACKUP,
                        new ProcessId(new NodeId(4), 5),
                        1,
                        true,
                        10,
                        20);
        return new BackupCommand.SetBackupStatus(
                "nightly",
                revision,
                new BackupStatus(
                        SERIES,
                        1000,
                        4,
                        2000,
                        true,
                        Optional.of(task),
                        Optional.of(new BackupRun(3, 2000, layers, "checkpoint", 30, 40)),
                        Optional.of(new BackupRun(2, 1500, layers, "manifest", 50, 60)),
                        new BackupStatus.Verification(true, "pack", 1200),
                        "failed; retry",
                        new TreeSet<>(List.of(1L)),
                        70,
                        BackupStatus.Ledger.NONE));
    }

    /** The commands that set the fields of format version 3. */
    public static List<Command> ofVersion3(VolumeId volume, long index) {
        BackupCommand.SetBackupPolicy policy = policy(volume);
        var selection =
                BackupSelection.of(List.of("tier=gold"), "")
                        .withNames(new TreeSet<>(List.of("gone")), new TreeSet<>(List.of("old")));
        var ledger =
                new BackupStatus.Ledger(
                        new TreeSet<>(List.of(1L, 2L)),
                        new TreeSet<>(List.of("0000000a-7")),
                        "db",
                        true,
                        new TreeSet<>());
        var repository =
                new BackupRepository(
                        "role",
                        "s3://b/q",
                        "",
                        "",
                        "",
                        "",
                        REPOSITORY.secrets(),
                        new BackupRepository.Options(true, true, true, 86_400, 5));
        return List.of(
                new BackupCommand.SetBackupPolicy(
                        "gold",
                        policy.volumes(),
                        policy.settings().withSelection(selection),
                        SERIES,
                        1000),
                new BackupCommand.SetBackupStatus(
                        "gold", index, status(index).status().with(next -> next.ledger(ledger))),
                new BackupCommand.SetBackupRepository(repository, Optional.empty()));
    }
}

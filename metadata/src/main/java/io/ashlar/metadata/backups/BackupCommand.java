package io.ashlar.metadata.backups;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import java.util.Optional;
import java.util.SortedSet;
import java.util.UUID;

/** The commands for backup repositories, policies and restores. */
public sealed interface BackupCommand extends Command {
    /**
     * Adds or replaces a backup repository.
     *
     * @param expected its present secrets; empty if it must be new
     */
    record SetBackupRepository(BackupRepository repository, Optional<Sealed> expected)
            implements BackupCommand {}

    /** Removes a repository that is not in use. Its backups stay. */
    record DeleteBackupRepository(String name) implements BackupCommand {}

    /**
     * Creates or updates a backup policy.
     *
     * @param series used if the policy is new, or has another repository
     */
    record SetBackupPolicy(
            String name,
            SortedSet<VolumeId> volumes,
            BackupPolicy.Settings settings,
            UUID series,
            long millis)
            implements BackupCommand {}

    /**
     * Like {@link SetBackupPolicy}, but keeps the policy's other volumes, so that concurrent
     * requests do not undo each other.
     *
     * @param removed names, also of volumes that are in the trash or no longer exist
     */
    record AmendBackupPolicy(
            String name,
            SortedSet<VolumeId> added,
            SortedSet<String> removed,
            BackupPolicy.Settings settings,
            UUID series,
            long millis)
            implements BackupCommand, Version6 {}

    /** Deletes a policy. Its backups stay. */
    record DeleteBackupPolicy(String name) implements BackupCommand {}

    /** Replaces the status of a policy that is still at that revision. */
    record SetBackupStatus(String policy, long expectedRevision, BackupStatus status)
            implements BackupCommand {}

    /**
     * Changes a policy's status and takes snapshots, which become the layers of its running backup.
     */
    record BeginBackup(SetBackupStatus change, SnapshotCommand.TakeSnapshots snapshots)
            implements BackupCommand {}

    /**
     * Creates a volume that reads as its base, and starts the job that fills it. The result's value
     * is the volume's id.
     */
    record CreateWithBase(Command creation, ExternalBase base, JobStamp stamp)
            implements BackupCommand {
        public CreateWithBase {
            Command.checkIsNoRequest(creation);
        }
    }
}

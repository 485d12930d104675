package io.ashlar.api;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Backups of volumes, restores and live imports. See {@code openapi.yaml}. */
public final class BackupSchemas {
    private BackupSchemas() {}

    /**
     * A backup repository, without its secrets.
     *
     * @param isCreated only in the response to a change: whether its location had no repository
     */
    public record BackupRepository(
            String name,
            String url,
            @Nullable String endpoint,
            @Nullable String region,
            @Nullable String accessKeyId,
            @Nullable Boolean credentialChain,
            @Nullable Boolean virtualHost,
            @Nullable Boolean isCreated) {}

    /**
     * Request: a repository. The audit log masks the fields whose names contain "secret".
     *
     * @param keySecret the contents of its key file
     * @param create whether a repository that the cluster knows may be created again, empty
     */
    public record SetBackupRepository(
            @Nullable String url,
            @Nullable String endpoint,
            @Nullable String region,
            @Nullable String accessKeyId,
            @Nullable String secretAccessKey,
            @Nullable String keySecret,
            @Nullable String caCertificates,
            @Nullable String secretSessionToken,
            @Nullable Boolean credentialChain,
            @Nullable Boolean virtualHost,
            @Nullable Boolean create) {
        @Override
        public String toString() {
            return "SetBackupRepository[" + url + "]";
        }
    }

    /** Whether one node can read and write a repository. */
    public record RepositoryCheck(
            int node, @Nullable String problem, @Nullable Boolean mayDelete) {}

    /**
     * A retained backup.
     *
     * @param volumes their sizes, by name
     * @param isDamaged absent if no damage is known, and none of this cluster's policies writes its
     *     series
     */
    public record VolumeBackup(
            String id,
            String policy,
            String time,
            SortedMap<String, Long> volumes,
            @Nullable Boolean isDamaged) {}

    /**
     * The backups that one policy has written.
     *
     * @param isActive whether one of this cluster's policies writes it
     * @param problem why backups may be missing from the list
     */
    public record BackupSeries(
            String id,
            @Nullable String policy,
            boolean isActive,
            List<VolumeBackup> backups,
            @Nullable String problem) {}

    /**
     * The result of a deletion or of pruning.
     *
     * @param isComplete false while it continues; the same request then waits for it again
     * @param deleted the ids of backups
     */
    public record BackupCleanup(
            boolean isComplete, List<String> deleted, long freedBytes, List<String> problems) {}

    /** Request: a policy. An absent field is unchanged, or has its default. */
    public record SetBackupPolicy(
            @Nullable String repository,
            @Nullable List<String> volumes,
            @Nullable Long everySeconds,
            @Nullable Long atSeconds,
            @Nullable Integer keepLast,
            @Nullable Integer keepDaily,
            @Nullable Integer keepWeekly,
            @Nullable Integer keepMonthly,
            @Nullable Long bytesPerSecond,
            @Nullable Long verifySeconds,
            @Nullable List<String> labels,
            @Nullable String project,
            @Nullable Boolean forgetLost) {}

    /** A policy and its progress. The fields after {@code repositoryBytes} are null if empty. */
    public record BackupPolicy(
            String name,
            String repository,
            List<String> volumes,
            long everySeconds,
            long atSeconds,
            int keepLast,
            int keepDaily,
            int keepWeekly,
            int keepMonthly,
            long bytesPerSecond,
            long verifySeconds,
            String series,
            boolean isRequested,
            boolean isVerifying,
            @Nullable BackupTask task,
            @Nullable LastBackup last,
            @Nullable String next,
            @Nullable String verified,
            @Nullable String error,
            List<String> damaged,
            long repositoryBytes,
            @Nullable List<String> labels,
            @Nullable String project,
            @Nullable List<String> selectedVolumes,
            @Nullable List<String> lostVolumes,
            @Nullable String unreadable,
            @Nullable Boolean isDeletionDenied) {}

    /** What a policy is doing. */
    public record BackupTask(
            String kind, int node, long doneBytes, long totalBytes, boolean isFailed) {}

    /** A policy's newest backup. */
    public record LastBackup(String id, String time, long readBytes, long storedBytes) {}

    /** Request: new volumes with the contents of a backup. */
    public record RestoreBackup(
            @Nullable String repository,
            @Nullable String backup,
            @Nullable List<String> volumes,
            @Nullable String name,
            @Nullable String suffix,
            @Nullable String pool,
            @Nullable Boolean encrypted) {}

    /** Request: a new volume with the contents of an NBD export. */
    public record LiveImport(
            @Nullable String name,
            @Nullable String source,
            @Nullable String pool,
            @Nullable Integer logicalBlockBytes,
            @Nullable Boolean encrypted) {}

    /** A volume that is being filled. */
    public record Fill(
            String volume,
            long bytes,
            String source,
            @Nullable Long job,
            int percent,
            @Nullable String warning) {}
}

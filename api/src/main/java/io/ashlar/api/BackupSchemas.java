package io.ashlar.api;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Backups of volumes, restores and live imports. See {@code openapi.yaml}. */
public final class BackupSchemas {
    private BackupSchemas() {}

    /** A backup repository, without its secrets. */
    public record BackupRepository(
            String name,
            String url,
            @Nullable String endpoint,
            @Nullable String region,
            @Nullable String accessKeyId) {}

    /**
     * Request: a repository. The audit log masks the fields whose names contain "secret".
     *
     * @param keySecret the contents of its key file
     */
    public record SetBackupRepository(
            @Nullable String url,
            @Nullable String endpoint,
            @Nullable String region,
            @Nullable String accessKeyId,
            @Nullable String secretAccessKey,
            @Nullable String keySecret,
            @Nullable String caCertificates) {
        @Override
        public String toString() {
            return "SetBackupRepository[" + url + "]";
        }
    }

    /** Whether one node can read and write a repository. */
    public record RepositoryCheck(int node, @Nullable String problem) {}

    /**
     * A retained backup.
     *
     * @param volumes their sizes, by name
     * @param isDamaged absent unless one of this cluster's policies writes its series
     */
    public record VolumeBackup(
            String id,
            String policy,
            String time,
            SortedMap<String, Long> volumes,
            @Nullable Boolean isDamaged) {}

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
            @Nullable Long verifySeconds) {}

    /** A policy and its progress. */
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
            long repositoryBytes) {}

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
    public record Fill(String volume, long bytes, String source, @Nullable Long job, int percent) {}
}

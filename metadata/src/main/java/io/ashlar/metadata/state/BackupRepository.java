package io.ashlar.metadata.state;

import io.ashlar.common.crypt.Sealed;

/**
 * Where backups are stored. The fields for S3 are empty for a directory.
 *
 * @param caCertificates in PEM format
 * @param secrets the repository's key, followed by the secret access key
 */
public record BackupRepository(
        String name,
        String url,
        String endpoint,
        String region,
        String accessKeyId,
        String caCertificates,
        Sealed secrets) {

    /** What the secrets of a repository are sealed for. */
    public static String purpose(String name) {
        return "backup repository " + name;
    }

    public BackupRepository with(Sealed others) {
        return new BackupRepository(
                name, url, endpoint, region, accessKeyId, caCertificates, others);
    }
}

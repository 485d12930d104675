package io.ashlar.metadata.backups;

import io.ashlar.common.crypt.Sealed;
import io.ashlar.metadata.model.Limits;
import java.util.stream.Stream;

/**
 * Where backups are stored. The fields for S3 are empty for a directory.
 *
 * @param caCertificates in PEM format
 * @param secrets the repository's key, followed by the secret access key and, with a session token,
 *     a line feed and that token
 */
public record BackupRepository(
        String name,
        String url,
        String endpoint,
        String region,
        String accessKeyId,
        String caCertificates,
        Sealed secrets,
        Options options) {
    /**
     * How the repository is accessed.
     *
     * @param usesCredentialChain whether each node finds credentials in its own environment
     * @param usesVirtualHost whether the bucket is a part of the endpoint's host name
     * @param objectLockSeconds how long S3 Object Lock keeps what a backup needs; 0 for no locks
     * @param asOfMillis if not 0, the repository is read-only, as of that time
     */
    public record Options(
            boolean hasSessionToken,
            boolean usesCredentialChain,
            boolean usesVirtualHost,
            long objectLockSeconds,
            long asOfMillis) {
        public static final Options NONE = new Options(false, false, false, 0, 0);
    }

    /** The state machine refuses any other repository. */
    public boolean isWithinLimits() {
        return Stream.of(url, endpoint, region, accessKeyId)
                        .allMatch(text -> text.length() <= Limits.BACKUP_ADDRESS_MAX)
                && secrets.box().length() <= Limits.BACKUP_SECRETS_BYTES_MAX;
    }

    /** What the secrets of a repository are sealed for. */
    public static String purpose(String name) {
        return "backup repository " + name;
    }

    public BackupRepository with(Sealed others) {
        return new BackupRepository(
                name, url, endpoint, region, accessKeyId, caCertificates, others, options);
    }
}

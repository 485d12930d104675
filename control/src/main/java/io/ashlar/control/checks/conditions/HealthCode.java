package io.ashlar.control.checks.conditions;

import static io.ashlar.control.checks.conditions.Severity.CRITICAL;
import static io.ashlar.control.checks.conditions.Severity.INFO;
import static io.ashlar.control.checks.conditions.Severity.WARNING;

import io.ashlar.api.Schemas.Condition;

/**
 * The kinds of health conditions. Alerts and scripts match their names, so a released name never
 * changes. Each has an {@link Explanation}.
 */
public enum HealthCode {
    NO_QUORUM(CRITICAL),
    NOT_FOUNDED(CRITICAL),
    GROUPS_UNAVAILABLE(CRITICAL),
    GROUPS_DEGRADED(WARNING),
    LAST_REPLICA(CRITICAL),
    SITE_REDUNDANCY_LOST(WARNING),
    LAYOUT_UNSAFE(WARNING),
    IN_SYNC_MIN_LOW(WARNING),
    WRITES_NOT_DURABLE(CRITICAL),
    FRAGMENTS_UNAVAILABLE(CRITICAL),
    FRAGMENTS_DEGRADED(WARNING),
    FRAGMENTS_UNVERIFIED(WARNING),
    ENCODING_BLOCKED(WARNING),
    QUORUM_AT_RISK(WARNING),
    NODE_DOWN(WARNING),
    NODE_STALLED(WARNING),
    NODE_OUT_OF_TOUCH(WARNING),
    NODE_NOT_STARTED(WARNING),
    NODE_FLAPPING(WARNING),
    LINK_LOST(WARNING),
    NODE_SLOW(WARNING),
    LINK_SLOW(WARNING),
    DEVICE_SLOW(WARNING),
    DEVICE_HUNG(WARNING),
    CLOCK_SKEW(WARNING),
    DRAIN_BLOCKED(WARNING),
    NVME_IDS_EXHAUSTED(WARNING),
    HOST_PATHS_LOST(WARNING),
    HOST_KEPT_OUT(WARNING),
    UPGRADE_WAITING(CRITICAL),
    NODE_STANDBY(CRITICAL),
    UPGRADE_INCOMPLETE(INFO),
    NODE_WARMING_UP(INFO),
    NODE_IN_MAINTENANCE(INFO),
    UCX_FALLBACK(INFO),
    DEVICE_FAILED(WARNING),
    DEVICE_FOREIGN(CRITICAL),
    DISK_FAILING(WARNING),
    DISK_WORN(WARNING),
    DISK_HOT(WARNING),
    SMART_REPORTS_STALE(WARNING),
    DEVICE_FULL(CRITICAL),
    BACKGROUND_WRITES_STOPPED(WARNING),
    INDEX_DISK_NEARLY_FULL(WARNING),
    DEVICE_NEARLY_FULL(WARNING),
    SCRUB_OVERDUE(WARNING),
    METADATA_DISK_LOW(WARNING),
    METADATA_SNAPSHOT_FAILED(CRITICAL),
    BACKUP_FAILED(WARNING),
    NEWER_DATA_KEPT(CRITICAL),
    VOLUME_HELD(CRITICAL),
    RECOVERY_OPEN(WARNING),
    BLOCKS_LOST(CRITICAL),
    READS_FAILED(CRITICAL),
    REPLICAS_INCONSISTENT(CRITICAL),
    CORRUPTED_IN_TRANSIT(WARNING),
    KEY_MISSING(CRITICAL),
    KEY_FILE_INVALID(WARNING),
    SECRETS_UNENCRYPTED(WARNING),
    DIRECTORY_EXPOSED(WARNING),
    CLUSTER_OPEN(WARNING),
    CERTIFICATE_EXPIRING(WARNING),
    CA_NOT_YET_VALID(WARNING),
    WITNESS_HAS_CA_KEY(WARNING),
    CHANGE_DELAYED(WARNING),
    LOCK_RELEASE_REQUESTED(WARNING),
    PROJECT_LOCKS_UNLIMITED(WARNING),
    BACKUP_LOCKS_EXPIRED(WARNING),
    SCHEDULE_LATE(WARNING),
    SCHEDULE_EMPTY(WARNING),
    SCHEDULE_SKIPS_VOLUME(WARNING),
    MIRROR_LAGGING(WARNING),
    MIRROR_FAILED(WARNING),
    MIRROR_SPLIT_BRAIN(CRITICAL),
    MIRROR_MISMATCH(CRITICAL),
    MIRROR_NAMES_DIFFER(WARNING),
    MIRROR_INCOMPLETE(WARNING),
    MIRROR_NO_BACKUP(WARNING),
    VOLUME_BACKUP_FAILED(WARNING),
    VOLUME_BACKUP_OVERDUE(WARNING),
    VOLUME_BACKUP_DAMAGED(WARNING),
    VOLUME_BACKUP_LOST(CRITICAL),
    VOLUME_BACKUP_DISPLACED(WARNING),
    VOLUME_NOT_BACKED_UP(WARNING),
    RESTORE_STALLED(CRITICAL),
    RESTORE_UNPINNED(WARNING),
    SNAPSHOT_LIMIT(WARNING),
    NOTIFICATION_FAILED(WARNING),
    JOB_FAILED(WARNING),
    JOB_WAITING(INFO),
    TASK_FAILING(WARNING),
    TASK_STUCK(WARNING),
    CONNECTIONS_REFUSED(WARNING),
    OPEN_FILES_LOW(INFO),
    ERRORS_LOGGED(INFO);

    public static final String NO_QUORUM_REMEDY =
            "start the voters that are down, or repair the network between them; if they are lost, see 'ashlar recovery start --help'";

    private final Severity severity;

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings
    private final Explanation explanation;

    HealthCode(Severity severity) {
        this.severity = severity;
        explanation = Explanation.of(name());
    }

    public Severity severity() {
        return severity;
    }

    Explanation explanation() {
        return explanation;
    }

    /**
     * A condition of this kind.
     *
     * @param subject see {@link Subjects}
     * @param message what is wrong; it names the subject
     * @param remedy what to do
     */
    public Condition about(String subject, String message, String remedy) {
        String effect = explanation.effect();
        return new Condition(name(), severity.name(), subject, message, effect, remedy, null, null);
    }

    /**
     * @param text in the form "problem; remedy"
     */
    public Condition about(String subject, String text) {
        int end = text.lastIndexOf("; ");
        return end < 0
                ? about(subject, text, "see the node's log for details")
                : about(subject, text.substring(0, end), text.substring(end + 2));
    }
}

package io.ashlar.node.health;

import io.ashlar.api.HealthSchemas.Condition;
import io.ashlar.backup.Backup;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.VolumeRules;
import io.ashlar.metadata.state.BackupPolicy;
import io.ashlar.metadata.state.BackupRun;
import io.ashlar.metadata.state.BackupStatus;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.VolumeRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Checks backup policies. */
public final class BackupChecks {
    /** A backup is overdue one period after its scheduled time, and at least this long after it. */
    private static final long GRACE_MILLIS = Duration.ofMinutes(10).toMillis();

    private static final int NAMED_MAX = 5;

    private BackupChecks() {}

    static void run(ClusterSurvey survey, Consumer<Condition> raise) {
        ControlState state = survey.state();
        for (BackupPolicy policy : state.backups().policies().values()) {
            String subject = "policy/" + policy.name();
            String start = "backup policy " + policy.name();
            BackupStatus status = policy.status();
            if (!status.error().isEmpty()) {
                raise.accept(
                        about(
                                HealthCode.VOLUME_BACKUP_FAILED,
                                subject,
                                start + " has failed: " + status.error()));
            }
            if (survey.nowMillis() > deadlineMillis(policy) && hasLiveVolume(state, policy)) {
                String newest =
                        status.last()
                                .map(run ->
                                        "the newest is from "
                                                + Instant.ofEpochSecond(run.millis() / 1000))
                                .orElse("it has none");
                raise.accept(
                        HealthCode.VOLUME_BACKUP_OVERDUE.about(
                                subject,
                                start + " is overdue: " + newest,
                                "'ashlar backup status' shows its progress; raise its rate limit or its period if it is too slow"));
            }
            if (!status.damagedRuns().isEmpty()) {
                String ids =
                        status.damagedRuns().reversed().stream()
                                .limit(NAMED_MAX)
                                .map(run -> Backup.id(status.series(), run))
                                .collect(Collectors.joining(", "));
                raise.accept(
                        HealthCode.VOLUME_BACKUP_DAMAGED.about(
                                subject,
                                start
                                        + " has "
                                        + status.damagedRuns().size()
                                        + " damaged backups, such as "
                                        + ids,
                                "check the repository's disks; new backups are intact, and retention removes the damaged ones"));
            }
            checkSkipped(state, policy, raise);
        }
    }

    /**
     * When a backup that is newer than the last must be complete; the maximum without a schedule.
     */
    static long deadlineMillis(BackupPolicy policy) {
        long period = policy.settings().everySeconds() * 1000;
        long newest =
                policy.status().last().map(BackupRun::millis).orElse(policy.status().sinceMillis());
        return period == 0
                ? Long.MAX_VALUE
                : policy.settings().due(newest) + period + Math.max(period, GRACE_MILLIS);
    }

    private static boolean hasLiveVolume(ControlState state, BackupPolicy policy) {
        return policy.volumes().stream()
                .anyMatch(id ->
                        !VolumeRules.present(state, id).isTrashed()
                                && !state.mirrors().isStandby(id));
    }

    private static void checkSkipped(
            ControlState state, BackupPolicy policy, Consumer<Condition> raise) {
        for (VolumeId id : policy.volumes()) {
            VolumeRecord volume = VolumeRules.present(state, id);
            if (state.isIncomplete(id) && !volume.isTrashed() && !state.mirrors().isStandby(id)) {
                raise.accept(
                        HealthCode.SCHEDULE_SKIPS_VOLUME.about(
                                Subjects.volume(volume.name()),
                                "backup policy %s skips volume %s, which is being imported or restored"
                                        .formatted(policy.name(), volume.name()),
                                "wait until that is complete"));
            }
        }
    }

    /**
     * @param problem in the form "problem; remedy"
     */
    public static Condition stalled(NodeId node, String volume, String problem) {
        return about(
                HealthCode.RESTORE_STALLED,
                Subjects.volume(volume),
                "node " + node.value() + " cannot fill volume " + volume + ": " + problem);
    }

    static Condition about(HealthCode code, String subject, String text) {
        int end = text.lastIndexOf("; ");
        return end < 0
                ? code.about(subject, text, "the node's log has more")
                : code.about(subject, text.substring(0, end), text.substring(end + 2));
    }
}

package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.backup.Backup;
import io.ashlar.common.NodeId;
import io.ashlar.common.PrintableText;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Collectors;

/** Checks backup policies. */
public record BackupChecks(ClusterSurvey survey, Raised raised) {
    /** A backup is overdue one period after its scheduled time, and at least this long after it. */
    private static final long GRACE_MILLIS = Duration.ofMinutes(10).toMillis();

    private static final int NAMED_MAX = 5;

    void run() {
        ControlState state = survey.state();
        for (BackupPolicy policy : state.backups().policies().values()) {
            String subject = "policy/" + policy.name();
            String start = "backup policy " + policy.name();
            BackupStatus status = policy.status();
            List<VolumeRecord> members = policy.members(state);
            if (!status.error().isEmpty()) {
                raised.add(
                        HealthCode.VOLUME_BACKUP_FAILED,
                        subject,
                        start + " has failed: " + status.error());
            }
            if (survey.nowMillis() > deadlineMillis(policy)
                    && members.stream()
                            .anyMatch(volume -> !state.mirrors().isStandby(volume.id()))) {
                String newest =
                        status.last()
                                .map(run ->
                                        "the newest is from "
                                                + Instant.ofEpochSecond(run.millis() / 1000))
                                .orElse("it has none");
                raised.add(
                        HealthCode.VOLUME_BACKUP_OVERDUE,
                        subject,
                        start + " is overdue: " + newest,
                        "'ashlar backup status' shows its progress; raise its rate limit or its period if it is too slow");
            }
            damage(status)
                    .ifPresent(text ->
                            raised.add(HealthCode.VOLUME_BACKUP_DAMAGED, subject, start + text));
            if (!status.ledger().lostBackups().isEmpty()) {
                SortedSet<String> lost = status.ledger().lostBackups();
                raised.add(
                        HealthCode.VOLUME_BACKUP_LOST,
                        subject,
                        "repository %s has lost %s backups of policy %s: %s"
                                .formatted(
                                        policy.settings().repository(),
                                        lost.size(),
                                        policy.name(),
                                        PrintableText.some(lost, NAMED_MAX)),
                        "put its objects back and run 'ashlar backup verify %s', or accept the loss with 'ashlar backup policy set %s --forget-lost'"
                                .formatted(policy.name(), policy.name()));
            }
            checkLostVolumes(state, policy, members.isEmpty());
            checkSkipped(state, policy, members);
        }
    }

    /** In the form "problem; remedy". */
    private static Optional<String> damage(BackupStatus status) {
        if (status.damagedRuns().isEmpty()) {
            return Optional.empty();
        }
        String ids =
                status.damagedRuns().reversed().stream()
                        .limit(NAMED_MAX)
                        .map(run -> Backup.id(status.series(), run))
                        .collect(Collectors.joining(", "));
        String unreadable = status.ledger().unreadable();
        return Optional.of(
                " has "
                        + status.damagedRuns().size()
                        + " damaged backups, such as "
                        + ids
                        + (unreadable.isEmpty()
                                ? "; check the repository's disks and lifecycle rules, and delete them or leave that to retention"
                                : ", and the newest lacks "
                                        + unreadable
                                        + ", which the cluster cannot read; overwrite or discard the blocks that 'ashlar scrub status' lists"));
    }

    private void checkLostVolumes(ControlState state, BackupPolicy policy, boolean isEmpty) {
        Map<BackupPolicy.Loss, List<String>> lost = new EnumMap<>(BackupPolicy.Loss.class);
        policy.lostVolumes(state)
                .forEach((name, loss) ->
                        lost.computeIfAbsent(loss, _ -> new ArrayList<>()).add(name));
        if (lost.isEmpty() && !isEmpty) {
            return;
        }
        List<String> parts = new ArrayList<>();
        lost.forEach((loss, names) -> parts.add(PrintableText.some(names, NAMED_MAX) + why(loss)));
        raised.add(
                HealthCode.VOLUME_NOT_BACKED_UP,
                "policy/" + policy.name(),
                "backup policy "
                        + policy.name()
                        + (lost.isEmpty()
                                ? " has no volume"
                                : " does not back up " + String.join(" and ", parts)),
                lost.containsKey(BackupPolicy.Loss.OVER_LIMIT)
                        ? "divide its volumes among several policies"
                        : "add a volume with 'ashlar backup policy set "
                                + policy.name()
                                + " --add VOLUME', forget one with --remove, or delete the policy");
    }

    private static String why(BackupPolicy.Loss loss) {
        return switch (loss) {
            case DELETED -> " (deleted)";
            case REPLACED -> " (another volume has the name now)";
            case OVER_LIMIT -> " (beyond " + Limits.VOLUMES_PER_BACKUP_MAX + " volumes)";
        };
    }

    /**
     * When a backup that is newer than the last must be complete; the maximum without a schedule.
     */
    public static long deadlineMillis(BackupPolicy policy) {
        long period = policy.settings().everySeconds() * 1000;
        long newest =
                policy.status().last().map(BackupRun::millis).orElse(policy.status().sinceMillis());
        return period == 0
                ? Long.MAX_VALUE
                : policy.settings().due(newest) + period + Math.max(period, GRACE_MILLIS);
    }

    private void checkSkipped(ControlState state, BackupPolicy policy, List<VolumeRecord> members) {
        for (VolumeRecord volume : members) {
            if (state.isIncomplete(volume.id()) && !state.mirrors().isStandby(volume.id())) {
                raised.add(
                        HealthCode.SCHEDULE_SKIPS_VOLUME,
                        Subjects.volume(volume.name()),
                        "backup policy %s skips volume %s, which is being imported or restored"
                                .formatted(policy.name(), volume.name()),
                        "wait until that is complete");
            }
        }
    }

    /**
     * @param problem in the form "problem; remedy"
     */
    public static Condition stalled(NodeId node, String volume, String problem) {
        return HealthCode.RESTORE_STALLED.about(
                Subjects.volume(volume),
                "node " + node.value() + " cannot fill volume " + volume + ": " + problem);
    }

    /**
     * @param problem with its remedy
     */
    public static Condition unpinned(NodeId node, String volume, String problem) {
        return HealthCode.RESTORE_UNPINNED.about(
                Subjects.volume(volume),
                "node %s cannot pin the backup of volume %s, so another cluster could prune it: %s"
                        .formatted(node.value(), volume, problem));
    }
}

package io.ashlar.cli.backup;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.cli.common.TimeSpan;
import io.ashlar.cli.text.Fields;
import io.ashlar.cli.text.Table;
import io.ashlar.common.ByteSize;
import io.ashlar.common.PrintableText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Repositories, policies and backups as text. */
final class BackupText {
    private BackupText() {}

    static String repositories(List<Schemas.BackupRepository> repositories) {
        Table table = new Table("REPOSITORY", "URL", "ENDPOINT");
        repositories.forEach(each ->
                table.row(each.name(), each.url() + options(each), orDash(each.endpoint())));
        return repositories.isEmpty()
                ? "there is no repository; add one with 'ashlar backup repository add'\n"
                : table.render();
    }

    static String checks(List<Schemas.RepositoryCheck> checks) {
        Table table = new Table("NODE", "RESULT");
        checks.forEach(check ->
                table.row(
                        check.node(),
                        PrintableText.escape(
                                Objects.requireNonNullElse(
                                        check.problem(),
                                        Boolean.FALSE.equals(check.mayDelete())
                                                ? "ok, but the credentials cannot delete, so nothing is pruned"
                                                : "ok"))));
        return table.render();
    }

    static String backups(List<Schemas.VolumeBackup> backups) {
        Table table = new Table("BACKUP", "POLICY", "TIME", "VOLUMES");
        for (Schemas.VolumeBackup backup : backups) {
            String volumes =
                    backup.volumes().entrySet().stream()
                            .map(volume ->
                                    volume.getKey()
                                            + " ("
                                            + ByteSize.format(volume.getValue())
                                            + ")")
                            .collect(Collectors.joining(", "));
            table.row(
                    backup.id(),
                    backup.policy(),
                    backup.time(),
                    (Boolean.TRUE.equals(backup.isDamaged()) ? "DAMAGED: " : "") + volumes);
        }
        return backups.isEmpty() ? "the repository has no backup\n" : table.render();
    }

    /** Warnings about series that are unreadable or have no complete backup. */
    static List<String> warnings(List<Schemas.BackupSeries> all) {
        List<String> warnings = new ArrayList<>();
        for (Schemas.BackupSeries series : all) {
            String name = "series " + Backup.id(UUID.fromString(series.id()));
            if (series.problem() != null) {
                warnings.add(name + ": " + PrintableText.escape(series.problem()));
            } else if (series.backups().isEmpty() && !series.isActive()) {
                warnings.add(name + " has no complete backup");
            }
        }
        return warnings;
    }

    /** The volumes that a policy names explicitly or selects by label or project. */
    static List<String> volumes(Schemas.BackupPolicy policy) {
        return Stream.concat(
                        policy.volumes().stream(),
                        Objects.requireNonNullElse(policy.selectedVolumes(), List.<String>of())
                                .stream())
                .toList();
    }

    static String policies(List<Schemas.BackupPolicy> policies) {
        Table table =
                new Table("POLICY", "REPOSITORY", "VOLUMES", "LAST", "NEXT", "STORED", "STATE");
        for (Schemas.BackupPolicy policy : policies) {
            table.row(
                    policy.name(),
                    policy.repository(),
                    volumes(policy).size(),
                    policy.last() == null ? "-" : policy.last().time(),
                    orDash(policy.next()),
                    ByteSize.format(policy.repositoryBytes()),
                    state(policy));
        }
        return policies.isEmpty()
                ? "there is no policy; create one with 'ashlar backup policy set'\n"
                : table.render();
    }

    static String fills(List<Schemas.Fill> fills) {
        Table table = new Table("FILLING", "FROM", "JOB", "DONE");
        fills.forEach(fill ->
                table.row(
                        fill.volume(),
                        fill.source(),
                        fill.job() == null ? "-" : fill.job(),
                        fill.percent() + " %"));
        return fills.isEmpty() ? "" : "\n" + table.render();
    }

    static String policy(Schemas.BackupPolicy policy) {
        Fields lines = new Fields(12);
        lines.add("policy", policy.name());
        lines.add("volumes", String.join(", ", volumes(policy)));
        if (policy.labels() != null) {
            lines.add("labels", String.join(", ", policy.labels()));
        }
        lines.add("project", policy.project());
        if (policy.lostVolumes() != null) {
            lines.add("has lost", String.join(", ", policy.lostVolumes()));
        }
        lines.add(
                "repository",
                policy.repository()
                        + ", series "
                        + policy.series()
                        + ", "
                        + ByteSize.format(policy.repositoryBytes()));
        lines.add(
                "schedule",
                policy.everySeconds() == 0
                        ? "on request"
                        : "every "
                                + TimeSpan.format(policy.everySeconds())
                                + ", next at "
                                + policy.next());
        lines.add(
                "keeps",
                "the last %s, %s daily, %s weekly, %s monthly"
                        .formatted(
                                policy.keepLast(),
                                policy.keepDaily(),
                                policy.keepWeekly(),
                                policy.keepMonthly()));
        lines.add(
                "rate",
                policy.bytesPerSecond() == 0
                        ? "unlimited"
                        : ByteSize.format(policy.bytesPerSecond()) + "/s");
        lines.add(
                "verified",
                Objects.requireNonNullElse(policy.verified(), "never")
                        + (policy.verifySeconds() == 0
                                ? ""
                                : "; every " + TimeSpan.format(policy.verifySeconds())));
        lines.add("last", last(policy));
        lines.add("state", state(policy));
        if (!policy.damaged().isEmpty()) {
            lines.add("damaged", String.join(", ", policy.damaged()));
        }
        lines.add("unreadable", policy.unreadable());
        if (Boolean.TRUE.equals(policy.isDeletionDenied())) {
            lines.add("pruning", "none, because the credentials cannot delete");
        }
        return lines.toString();
    }

    static String last(Schemas.BackupPolicy policy) {
        Schemas.LastBackup last = policy.last();
        return last == null
                ? "no backup yet"
                : "backup %s of %s: %s read, %s stored"
                        .formatted(
                                last.id(),
                                last.time(),
                                ByteSize.format(last.readBytes()),
                                ByteSize.format(last.storedBytes()));
    }

    private static String state(Schemas.BackupPolicy policy) {
        Schemas.BackupTask task = policy.task();
        if (task != null && !task.isFailed()) {
            String percent =
                    task.totalBytes() == 0
                            ? ""
                            : ", " + 100 * task.doneBytes() / task.totalBytes() + " %";
            String work =
                    switch (task.kind()) {
                        case "BACKUP" -> "backing up";
                        case "VERIFY" -> "verifying";
                        default -> "pruning";
                    };
            return work + " on node " + task.node() + percent;
        }
        if (policy.error() != null) {
            return "failed: " + PrintableText.escape(policy.error());
        }
        if (policy.isRequested() || policy.isVerifying()) {
            return "waiting to start";
        }
        if (!policy.damaged().isEmpty()) {
            return policy.damaged().size() + " damaged backups";
        }
        return policy.lostVolumes() == null
                ? "idle"
                : "has lost " + policy.lostVolumes().size() + " volumes";
    }

    private static String orDash(@Nullable String text) {
        return Objects.requireNonNullElse(text, "-");
    }

    private static String options(Schemas.BackupRepository repository) {
        if (repository.asOf() != null) {
            return " (as of " + repository.asOf() + ")";
        }
        return repository.objectLockSeconds() == null
                ? ""
                : " (locked " + TimeSpan.format(repository.objectLockSeconds()) + ")";
    }
}

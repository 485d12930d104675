package io.ashlar.cli.backup;

import io.ashlar.api.Schemas;
import io.ashlar.backup.Backup;
import io.ashlar.cli.text.Fields;
import io.ashlar.cli.text.Table;
import io.ashlar.cli.text.Words;
import io.ashlar.common.ByteSize;
import io.ashlar.common.PrintableText;
import io.ashlar.common.TimeSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** Repositories, policies and backups as text. */
final class BackupText {
    static final String VERSIONED =
            "the bucket is versioned, so pruning frees space only through a lifecycle rule that removes noncurrent versions";

    private BackupText() {}

    static String repositories(List<Schemas.BackupRepository> repositories) {
        return Table.of(repositories)
                .column("REPOSITORY", Schemas.BackupRepository::name)
                .column("URL", each -> each.url() + options(each))
                .column("ENDPOINT", Schemas.BackupRepository::endpoint)
                .renderOr("there is no repository; add one with 'ashlar backup repository add'\n");
    }

    static String checks(List<Schemas.RepositoryCheck> checks) {
        return Table.of(checks)
                .column("NODE", Schemas.RepositoryCheck::node)
                .column("RESULT", BackupText::result)
                .render();
    }

    private static String result(Schemas.RepositoryCheck check) {
        if (check.problem() != null) {
            return PrintableText.escape(check.problem());
        }
        if (Boolean.TRUE.equals(check.isVersioned())) {
            return "ok, but " + VERSIONED;
        }
        return Boolean.FALSE.equals(check.mayDelete())
                ? "ok, but the credentials cannot delete, so nothing is pruned"
                : "ok";
    }

    static String backups(List<Schemas.VolumeBackup> backups) {
        return Table.of(backups)
                .column("BACKUP", Schemas.VolumeBackup::id)
                .column("POLICY", Schemas.VolumeBackup::policy)
                .column("TIME", Schemas.VolumeBackup::time)
                .column("VOLUMES", BackupText::contents)
                .renderOr("the repository has no backup\n");
    }

    private static String contents(Schemas.VolumeBackup backup) {
        return (Boolean.TRUE.equals(backup.isDamaged()) ? "DAMAGED: " : "")
                + Words.list(
                        backup.volumes().entrySet(),
                        volume ->
                                volume.getKey() + " (" + ByteSize.format(volume.getValue()) + ")");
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
    private static List<String> volumes(Schemas.BackupPolicy policy) {
        return Stream.concat(
                        policy.volumes().stream(),
                        Objects.requireNonNullElse(policy.selectedVolumes(), List.<String>of())
                                .stream())
                .toList();
    }

    static String policies(List<Schemas.BackupPolicy> policies) {
        return Table.of(policies)
                .column("POLICY", Schemas.BackupPolicy::name)
                .column("REPOSITORY", Schemas.BackupPolicy::repository)
                .column("VOLUMES", policy -> volumes(policy).size())
                .column("LAST", policy -> policy.last() == null ? null : policy.last().time())
                .column("NEXT", Schemas.BackupPolicy::next)
                .size("STORED", Schemas.BackupPolicy::repositoryBytes)
                .column("STATE", BackupText::state)
                .renderOr("there is no policy; create one with 'ashlar backup policy set'\n");
    }

    static String fills(List<Schemas.Fill> fills) {
        return Table.of(fills)
                .column("FILLING", Schemas.Fill::volume)
                .column("FROM", Schemas.Fill::source)
                .column("JOB", Schemas.Fill::job)
                .column("DONE", fill -> fill.percent() + " %")
                .asParagraph();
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

    private static String options(Schemas.BackupRepository repository) {
        if (repository.asOf() != null) {
            return " (as of " + repository.asOf() + ")";
        }
        return repository.objectLockSeconds() == null
                ? ""
                : " (locked " + TimeSpan.format(repository.objectLockSeconds()) + ")";
    }
}

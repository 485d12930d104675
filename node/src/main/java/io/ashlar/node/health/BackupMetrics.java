package io.ashlar.node.health;

import io.ashlar.metadata.state.BackupBook;
import io.ashlar.metadata.state.BackupRun;
import io.ashlar.metadata.state.BackupStatus;
import java.util.function.ToLongFunction;

/** The state of backup policies, in Prometheus' text format. */
public final class BackupMetrics {
    private BackupMetrics() {}

    public static String of(BackupBook book) {
        var text = new PrometheusText();
        text.gauge(
                "ashlar_cluster_volumes_filling",
                "volumes that still depend on a backup or an image");
        text.sample(book.bases().size());
        gauge(
                text,
                book,
                "last_timestamp_seconds",
                "when the snapshots of the newest backup were taken; 0 without one",
                status -> status.last().map(run -> run.millis() / 1000).orElse(0L));
        gauge(
                text,
                book,
                "last_stored_bytes",
                "what the newest backup has added to the repository",
                status -> status.last().map(BackupRun::storedBytes).orElse(0L));
        gauge(
                text,
                book,
                "verified_timestamp_seconds",
                "when the last verification ended; 0 without one",
                status -> status.verification().doneMillis() / 1000);
        gauge(
                text,
                book,
                "repository_bytes",
                "what the policy's backups occupy",
                BackupStatus::repositoryBytes);
        gauge(
                text,
                book,
                "damaged",
                "retained backups that are known to be damaged",
                status -> status.damagedRuns().size());
        gauge(
                text,
                book,
                "failed",
                "1 if the last attempt has failed",
                status -> status.error().isEmpty() ? 0 : 1);
        return text.toString();
    }

    private static void gauge(
            PrometheusText text,
            BackupBook book,
            String name,
            String help,
            ToLongFunction<BackupStatus> value) {
        if (!book.policies().isEmpty()) {
            text.gauge("ashlar_volume_backup_" + name, help);
            book.policies()
                    .forEach((policy, each) ->
                            text.sample(value.applyAsLong(each.status()), "policy", policy));
        }
    }
}

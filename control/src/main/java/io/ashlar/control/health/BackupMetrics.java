package io.ashlar.control.health;

import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The state of backup policies, in Prometheus' text format. */
public final class BackupMetrics {
    private BackupMetrics() {}

    public static String of(ControlState state) {
        BackupBook book = state.backups();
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
                "retained backups that are known to be damaged or lost",
                status -> status.damagedRuns().size() + status.ledger().lostBackups().size());
        gauge(
                text,
                book,
                "failed",
                "1 if the last attempt has failed",
                status -> status.error().isEmpty() ? 0 : 1);
        lostVolumes(text, state);
        return text.toString();
    }

    private static void lostVolumes(PrometheusText text, ControlState state) {
        Map<String, SortedMap<String, BackupPolicy.Loss>> lost = new TreeMap<>();
        state.backups()
                .policies()
                .forEach((name, policy) -> lost.put(name, policy.lostVolumes(state)));
        if (lost.isEmpty()) {
            return;
        }
        text.gauge("ashlar_volume_backup_lost_volumes", "volumes that the policy has lost");
        lost.forEach((policy, volumes) -> text.sample(volumes.size(), "policy", policy));
        text.gauge(
                "ashlar_volume_backup_lost_volume",
                "1 for each of them, up to " + Limits.VOLUMES_PER_BACKUP_MAX + " for a policy");
        lost.forEach((policy, volumes) ->
                volumes.entrySet().stream()
                        .limit(Limits.VOLUMES_PER_BACKUP_MAX)
                        .forEach(each ->
                                text.sample(
                                        1,
                                        "policy",
                                        policy,
                                        "volume",
                                        each.getKey(),
                                        "reason",
                                        each.getValue().name().toLowerCase(Locale.ROOT))));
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

package io.ashlar.control.health;

import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRun;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state of backup policies, in Prometheus' text format. */
public final class BackupMetrics {
    private static final String PREFIX = "ashlar_volume_backup_";

    private BackupMetrics() {}

    public static String of(ControlState state) {
        var text = new PrometheusText();
        text.gauge(
                "ashlar_cluster_volumes_filling",
                "volumes that still depend on a backup or an image");
        text.sample(state.backups().bases().size());
        if (!state.backups().policies().isEmpty()) {
            statuses(text, state);
            lostVolumes(text, state);
        }
        return text.toString();
    }

    private static void statuses(PrometheusText text, ControlState state) {
        Map<String, BackupStatus> all = new LinkedHashMap<>();
        state.backups().policies().forEach((name, policy) -> all.put(name, policy.status()));
        text.gauge(
                PREFIX + "last_timestamp_seconds",
                "when the snapshots of the newest backup were taken; 0 without one");
        text.samples("policy", all, s -> s.last().map(run -> run.millis() / 1000).orElse(0L));
        text.gauge(
                PREFIX + "last_stored_bytes", "what the newest backup has added to the repository");
        text.samples("policy", all, s -> s.last().map(BackupRun::storedBytes).orElse(0L));
        text.gauge(
                PREFIX + "verified_timestamp_seconds",
                "when the last verification ended; 0 without one");
        text.samples("policy", all, s -> s.verification().doneMillis() / 1000);
        text.gauge(PREFIX + "repository_bytes", "what the policy's backups occupy");
        text.samples("policy", all, BackupStatus::repositoryBytes);
        text.gauge(PREFIX + "damaged", "retained backups that are known to be damaged or lost");
        text.samples("policy", all, s -> s.damagedRuns().size() + s.ledger().lostBackups().size());
        text.gauge(PREFIX + "failed", "1 if the last attempt has failed");
        text.samples("policy", all, s -> s.error().isEmpty() ? 0 : 1);
    }

    private static void lostVolumes(PrometheusText text, ControlState state) {
        Map<String, SortedMap<String, BackupPolicy.Loss>> lost = new TreeMap<>();
        state.backups()
                .policies()
                .forEach((name, policy) -> lost.put(name, policy.lostVolumes(state)));
        text.gauge("ashlar_volume_backup_lost_volumes", "volumes that the policy has lost");
        text.samples("policy", lost, Map::size);
        text.gauge(
                "ashlar_volume_backup_lost_volume",
                "1 for each of them, up to " + Limits.VOLUMES_PER_BACKUP_MAX + " for a policy");
        lost.forEach((policy, volumes) -> {
            for (var each :
                    volumes.entrySet().stream().limit(Limits.VOLUMES_PER_BACKUP_MAX).toList()) {
                String reason = each.getValue().name().toLowerCase(Locale.ROOT);
                text.sample(1, "policy", policy, "volume", each.getKey(), "reason", reason);
            }
        });
    }
}

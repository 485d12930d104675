package io.ashlar.control.backups;

import io.ashlar.backup.Backup;
import io.ashlar.backup.Committed;
import io.ashlar.backup.Inventory;
import io.ashlar.backup.Repository;
import io.ashlar.backup.Series;
import io.ashlar.backup.Verifier;
import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.Manifest;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.model.Limits;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/** Records in a policy's status what has been found in its repository. */
final class Findings {
    private static final int NAMED_MAX = 5;

    private Findings() {}

    static void record(BackupStatusBuilder next, Inventory inventory) {
        next.damagedRuns(bounded(inventory.damagedRuns()));
        next.repositoryBytes(inventory.bytes());
        next.ledger(
                next.ledger()
                        .withRuns(
                                bounded(inventory.retainedRuns()),
                                next.ledger().isDeletionDenied()));
    }

    /** Keeps the highest elements, up to the control state's limit. */
    static <T> SortedSet<T> bounded(SortedSet<T> all) {
        return new TreeSet<>(all.reversed().stream().limit(Limits.BACKUP_RUNS_MAX).toList());
    }

    /** Which data a backup lacks; empty if none. */
    static String unreadable(Manifest manifest) {
        return manifest.unreadableSlices().entrySet().stream()
                .limit(NAMED_MAX)
                .map(each ->
                        each.getValue() * (IndexPage.SLICE_BYTES / 1024L)
                                + " KiB of volume "
                                + each.getKey())
                .collect(Collectors.joining(", "));
    }

    /** The backups that the cluster believes its series has. */
    static SortedSet<Long> believedRuns(BackupStatus status) {
        SortedSet<Long> runs = new TreeSet<>(status.ledger().retainedRuns());
        runs.addAll(status.damagedRuns());
        status.last().ifPresent(last -> runs.add(last.number()));
        return runs;
    }

    /** The given runs that cannot be restored and were not deliberately deleted. */
    static SortedSet<Long> lostRuns(Series series, Set<Long> runs) {
        SortedSet<Long> lost = new TreeSet<>(runs);
        Committed newest = series.history().newest().orElse(null);
        if (newest != null) {
            Inventory inventory = Inventory.of(series, newest.manifest()).checked(Set.of());
            lost.removeIf(run -> run <= newest.run() && !inventory.damagedRuns().contains(run));
        }
        return lost;
    }

    /** The lost backups that have not reappeared in the repository. */
    static SortedSet<String> stillLost(Repository repository, SortedSet<String> ids) {
        Map<String, Set<Long>> bySeries = new TreeMap<>();
        ids.forEach(each ->
                Backup.Id.parse(each)
                        .ifPresent(id ->
                                bySeries.computeIfAbsent(id.series(), _ -> new TreeSet<>())
                                        .add(id.run())));
        SortedSet<String> lost = new TreeSet<>(ids);
        bySeries.forEach((prefix, runs) -> {
            for (UUID id : repository.catalog().seriesIds(prefix)) {
                Series series = repository.series(id);
                Verifier.recheck(series);
                Set<Long> still = lostRuns(series, runs);
                runs.stream()
                        .filter(run -> !still.contains(run))
                        .forEach(run -> lost.remove(Backup.id(id, run)));
            }
        });
        return lost;
    }
}

package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The readable contents of a series.
 *
 * @param policy null if no manifest is readable
 * @param backups the retained ones, oldest first
 * @param problem why backups may be missing from that list, the newest among them
 */
public record SeriesContents(
        UUID id,
        @Nullable String policy,
        List<Backup> backups,
        @Nullable StorageException problem) {
    /** Does not throw a {@link StorageException}. */
    public static SeriesContents of(Series series) {
        try {
            return read(series);
        } catch (StorageException e) {
            return unreadable(series.id(), e);
        }
    }

    static SeriesContents unreadable(UUID id, StorageException problem) {
        return new SeriesContents(id, null, List.of(), problem);
    }

    private static SeriesContents read(Series series) {
        History history = series.history();
        History.Head head = history.head();
        RunListing runs = head.runs();
        Manifest newest = head.newest() == null ? null : head.newest().manifest();
        NavigableMap<Long, StorageException> unreadable = new TreeMap<>(head.unreadable());
        long run = newest == null ? 0 : newest.run();
        if (!runs.claimed().contains(run)) {
            NavigableSet<ObjectId> pending = history.pendingIds();
            long second = pending.isEmpty() ? 0 : pending.first().run();
            // The first backup of a series is pending before it is committed, too.
            Optional<Manifest> copy =
                    second > run
                            ? history.unclaimedCopy(pending, second)
                                    .filter(each ->
                                            each.previousRun() > 0
                                                    || runs.published().contains(second))
                            : Optional.empty();
            if (copy.isPresent()) {
                newest = copy.get();
                unreadable.headMap(second, true).clear();
            }
        }
        StorageException problem =
                unreadable.isEmpty() ? null : problem(series.id(), unreadable.lastEntry());
        return newest == null
                ? new SeriesContents(series.id(), null, List.of(), problem)
                : new SeriesContents(
                        series.id(), newest.policy(), backups(series.id(), newest, runs), problem);
    }

    private static StorageException problem(UUID series, Map.Entry<Long, StorageException> newest) {
        return new StorageException(
                newest.getValue().isDataLoss()
                        ? StorageException.Kind.DAMAGED
                        : newest.getValue().kind(),
                "the newest backup, "
                        + Backup.id(series, newest.getKey())
                        + ", is unreadable: "
                        + newest.getValue().getMessage());
    }

    private static List<Backup> backups(UUID series, Manifest newest, RunListing runs) {
        List<Backup> backups = new ArrayList<>();
        for (Manifest.CatalogEntry entry : newest.catalog()) {
            long run = entry.run();
            if (entry.isRetained() && !runs.deleted().contains(run)) {
                boolean isDamaged =
                        runs.damaged().contains(run)
                                || (run == newest.run()
                                        ? newest.packs().containsKey(ObjectId.UNREADABLE)
                                        : !runs.published().contains(run)
                                                || runs.archived().contains(run));
                backups.add(
                        new Backup(
                                series,
                                run,
                                newest.policy(),
                                entry.millis(),
                                entry.volumes(),
                                isDamaged));
            }
        }
        return backups;
    }

    public Optional<Backup> backup(long run) {
        return backups.stream().filter(backup -> backup.run() == run).findFirst();
    }
}

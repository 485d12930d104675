package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extends the locks of the objects that a repository's manifests reference, one series at a time.
 * Other objects in the bucket stay deletable. The progress is recorded in the repository, so any
 * node continues after an interruption. It is authenticated, so the bucket's credentials do not
 * suffice to make an extension skip objects. Not thread-safe.
 */
final class LockExtension {

    /** How many packs are extended between two records of the progress. */
    static final int BATCH = 500;

    private static final String DIRECTORY = "locks";

    private static final Pattern RECORD =
            Pattern.compile(
                    "(([0-9a-f-]{36})_(\\d{1,12})_(\\d{10})_(\\d{10}-[0-9a-f]{16}))_([0-9a-f]{32})");

    /**
     * The packs up to {@code pack}, and the manifests up to {@code run}, are locked until this
     * time. A later backup adds only objects that sort after both.
     *
     * @param run 0 until the pass has reached its end once
     */
    private record Progress(long untilSeconds, long run, ObjectId pack) {

        static final Comparator<Progress> ORDER =
                Comparator.comparingLong(Progress::untilSeconds)
                        .thenComparingLong(Progress::run)
                        .thenComparing(Progress::pack);

        boolean isComplete() {
            return run > 0;
        }
    }

    private final Repository repository;
    private final ObjectStore store;
    private final RepositoryKey key;
    private final Instant until;
    private final String scope;
    private final Runnable onProgress;
    private final Map<String, NavigableSet<Progress>> records = new HashMap<>();

    LockExtension(
            Repository repository,
            ObjectStore store,
            RepositoryKey key,
            Instant until,
            Runnable onProgress) {
        this.repository = repository;
        this.store = store;
        this.key = key;
        this.until = until;
        this.scope = store.lockScope();
        this.onProgress = onProgress;
    }

    /** A series that fails does not stop the others. */
    void run(UUID written) {
        store.extendLocks(List.of(ObjectStore.MARKER), until, onProgress);
        readRecords();
        Set<UUID> ids = new LinkedHashSet<>(List.of(written));
        ids.addAll(repository.catalog().seriesIds(""));
        StorageException failure = null;
        for (UUID id : ids) {
            try {
                if (id.equals(written) || !isDone(progress(id))) {
                    extend(repository.series(id));
                }
            } catch (StorageException e) {
                repository.checkMarker();
                failure = failure == null ? e : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void readRecords() {
        for (ObjectStore.Entry entry : store.list(DIRECTORY)) {
            Matcher name = RECORD.matcher(entry.name());
            if (name.matches() && tag(name.group(1)).equals(name.group(6))) {
                recordsOf(name.group(2))
                        .add(
                                new Progress(
                                        Long.parseLong(name.group(3)),
                                        Long.parseLong(name.group(4)),
                                        ObjectId.parse(name.group(5)).orElseThrow()));
            }
        }
    }

    private NavigableSet<Progress> recordsOf(String series) {
        return records.computeIfAbsent(series, _ -> new TreeSet<>(Progress.ORDER));
    }

    private boolean isDone(Progress progress) {
        return progress.isComplete() && progress.untilSeconds() >= until.getEpochSecond();
    }

    /**
     * An interrupted pass for an earlier date comes first, since its remaining objects have the
     * oldest locks.
     */
    private Progress progress(UUID series) {
        NavigableSet<Progress> known = recordsOf(series.toString());
        return known.isEmpty() || (known.last().isComplete() && !isDone(known.last()))
                ? new Progress(until.getEpochSecond(), 0, ObjectId.UNREADABLE)
                : known.last();
    }

    private void extend(Series series) {
        onProgress.run();
        Committed newest = series.history().newest().orElse(null);
        if (newest == null) {
            return;
        }
        Inventory inventory = Inventory.of(series, newest.manifest()).complete();
        Progress begun = progress(series.id());
        pass(series, newest, inventory, begun);
        if (begun.untilSeconds() < until.getEpochSecond()) {
            pass(series, newest, inventory, progress(series.id()));
        }
    }

    private void pass(Series series, Committed newest, Inventory inventory, Progress begun) {
        long seconds = Math.min(begun.untilSeconds(), until.getEpochSecond());
        NavigableSet<ObjectId> needed = inventory.neededPacks();
        ObjectId last = begun.pack();
        while (true) {
            List<ObjectId> packs = needed.tailSet(last, false).stream().limit(BATCH).toList();
            if (packs.isEmpty()) {
                break;
            }
            store.extendLocks(
                    packs.stream().map(pack -> series.name(Series.PACKS, pack)).toList(),
                    until,
                    onProgress);
            last = packs.getLast();
            if (packs.size() == BATCH) {
                record(series.id(), new Progress(seconds, begun.run(), last));
            }
        }
        if (newest.run() > begun.run()) {
            store.extendLocks(
                    manifestsAfter(begun.run(), series, newest, inventory.listing()),
                    until,
                    onProgress);
            record(series.id(), new Progress(seconds, newest.run(), last));
        }
    }

    /** With the second copy of the newest, and with the claims and marks. */
    private static List<String> manifestsAfter(
            long done, Series series, Committed newest, RunListing listing) {
        List<String> names = new ArrayList<>(List.of(series.name(Series.PENDING, newest.id())));
        for (Manifest.CatalogEntry entry : newest.manifest().catalog()) {
            long run = entry.run();
            if (run <= done) {
                continue;
            }
            if (listing.deleted().contains(run)) {
                names.add(series.runName(run, RunListing.DELETED));
            } else if (entry.isRetained() || listing.published().contains(run)) {
                names.add(series.runName(run, ""));
                names.add(series.runName(run, RunListing.CLAIM));
                if (listing.damaged().contains(run)) {
                    names.add(series.runName(run, RunListing.DAMAGED));
                }
            }
        }
        return names;
    }

    private void record(UUID series, Progress progress) {
        NavigableSet<Progress> known = recordsOf(series.toString());
        List<Progress> former = known.stream().filter(each -> !each.equals(progress)).toList();
        known.clear();
        known.add(progress);
        try {
            store.put(name(series, progress), new byte[0]);
            former.forEach(each -> store.delete(name(series, each)));
        } catch (StorageException _) {
            // The store is full, or the credentials may not delete. That only repeats some work.
        }
    }

    private String name(UUID series, Progress progress) {
        String text =
                String.format(
                        Locale.ROOT,
                        "%s_%d_%010d_%s",
                        series,
                        progress.untilSeconds(),
                        progress.run(),
                        progress.pack());
        return DIRECTORY + "/" + text + "_" + tag(text);
    }

    /** A copy of the repository has the records, but not the locks. */
    private String tag(String progress) {
        return key.tagOfLocks(progress + " " + scope);
    }

    /** Deletes the records of a series that is gone. */
    static void forget(ObjectStore store, UUID series) {
        store.list(DIRECTORY).stream()
                .filter(entry -> entry.name().startsWith(series + "_"))
                .forEach(entry -> store.delete(DIRECTORY + "/" + entry.name()));
    }
}

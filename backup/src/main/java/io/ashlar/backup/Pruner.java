package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.ObjectStore;
import io.ashlar.backup.store.StorageException;
import io.ashlar.common.Check;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Deletes the objects that no backup of a series references. The series' {@link History} is linear,
 * and later runs reference only what an earlier catalog does and objects with their own run number.
 * So pruning from any committed manifest is safe, however late it runs and whichever cluster does
 * it. Not thread-safe.
 */
public final class Pruner {
    private static final Pattern RUN = Pattern.compile("\\d{10}");

    private final Series series;
    private long freedBytes;
    private long hiddenBytes;

    public Pruner(Series series) {
        this.series = series;
    }

    public long freedBytes() {
        return freedBytes;
    }

    /** What it has deleted, and a versioned bucket still keeps. */
    public long hiddenBytes() {
        return hiddenBytes;
    }

    /**
     * Deletes these backups, and all garbage. It needs no free space to begin.
     *
     * @param dropped runs of the catalog, other than the newest
     * @return not yet {@linkplain Inventory#checked checked}
     */
    public Inventory prune(Committed newest, Set<Long> dropped) {
        Check.argument(!dropped.contains(newest.run()), "the newest run is dropped");
        series.repository().checkMarker();
        // Manifests go first, so that none is left without its packs.
        List<Long> unrecorded = new ArrayList<>();
        for (Manifest.CatalogEntry entry : newest.manifest().catalog()) {
            if (dropped.contains(entry.run())) {
                series.store().delete(series.runName(entry.run(), ""));
                if (entry.isRetained() && !tryToRecordDeletion(entry.run())) {
                    unrecorded.add(entry.run());
                }
            }
        }
        Inventory inventory = Inventory.without(series, newest.manifest(), dropped);
        sweep(newest, inventory);
        unrecorded.forEach(this::recordDeletion);
        return inventory;
    }

    /** Without this object, the backup counts as lost. */
    public void recordDeletion(long run) {
        series.store().put(series.runName(run, RunListing.DELETED), new byte[0]);
    }

    private boolean tryToRecordDeletion(long run) {
        try {
            recordDeletion(run);
            return true;
        } catch (StorageException _) {
            return false; // The store may be full.
        }
    }

    private void sweep(Committed newest, Inventory inventory) {
        LongPredicate isPast = run -> run <= newest.run();
        Set<String> needed = new HashSet<>();
        for (long run : inventory.runs()) {
            needed.add(series.runName(run, ""));
            needed.add(series.runName(run, RunListing.DAMAGED));
        }
        newest.manifest()
                .catalog()
                .forEach(entry -> needed.add(series.runName(entry.run(), RunListing.DELETED)));
        needed.add(series.name(Series.PENDING, newest.id()));
        sweep(
                Series.MANIFESTS,
                isPast,
                name ->
                        name.endsWith(RunListing.CLAIM)
                                || needed.contains(series.name(Series.MANIFESTS, name)));
        sweep(Series.PENDING, isPast, name -> needed.contains(series.name(Series.PENDING, name)));
        Predicate<String> isLivePack =
                name ->
                        ObjectId.parse(name)
                                .filter(id -> id.toString().equals(name) && inventory.needs(id))
                                .isPresent();
        sweep(Series.PACKS, isPast, isLivePack);
        sweep(Series.DAMAGED, isPast, isLivePack);
        sweepClaims(newest.run(), inventory);
        series.pins().prune(inventory.runs(), newest.run());
    }

    /** Keeps those from each remaining backup to its successor, for writers that know only it. */
    private void sweepClaims(long newest, Inventory inventory) {
        RunListing listing = inventory.listing();
        NavigableSet<Long> claims = new TreeSet<>(listing.claimed());
        claims.addAll(listing.abandoned());
        for (long run : claims.headSet(newest)) {
            long backup = Objects.requireNonNullElse(inventory.runs().lower(run), 0L);
            if (Objects.requireNonNullElse(listing.claimed().higher(backup), run) < run) {
                series.store().delete(series.runName(run, RunListing.CLAIM));
            }
        }
    }

    /**
     * Deletes what the runs between these two have uploaded.
     *
     * @param previous the caller's newest committed run, which it has published; 0 for none
     * @param next a run that the caller has begun, or the next one that it will
     * @throws SeriesTakenException if another writer has published one of them
     */
    public void abandonBetween(long previous, long next) {
        if (previous + 1 < next) {
            series.history().abandonBetween(previous, next);
            for (String directory : List.of(Series.PENDING, Series.PACKS)) {
                sweep(directory, run -> run > previous && run < next, _ -> false);
            }
        }
    }

    /** Whether failed attempts have left more of a run than its checkpoint can use. */
    public boolean isMostlyGarbage(long run, Optional<ObjectId> checkpoint) {
        Set<ObjectId> usable =
                checkpoint
                        .flatMap(series.history()::pending)
                        .<Set<ObjectId>>map(saved -> saved.packs().keySet())
                        .orElse(Set.of());
        long excess = 0;
        for (ObjectStore.Entry entry : series.list(Series.PACKS)) {
            ObjectId pack = ObjectId.parse(entry.name()).orElse(null);
            if (pack != null && pack.run() == run) {
                excess += usable.contains(pack) ? -entry.bytes() : entry.bytes();
            }
        }
        return excess > 0;
    }

    /** Deletes all backups. If it is interrupted, those that are still listed as intact are. */
    public void deleteSeries() {
        series.repository().checkMarker();
        // Oldest first, so that no former catalog becomes the newest.
        for (String directory : List.of(Series.MANIFESTS, Series.PENDING)) {
            deleteAll(
                    directory,
                    name ->
                            !name.endsWith(RunListing.DAMAGED)
                                    && !name.endsWith(RunListing.DELETED));
        }
        // A listing may be incomplete, and no manifest may outlast its packs.
        if (!RunListing.of(series).committed().isEmpty()) {
            throw StorageException.unavailable(
                    "series " + Backup.id(series.id()) + " still has manifests",
                    "stop the cluster that writes it, and try again");
        }
        for (String directory :
                List.of(Series.PACKS, Series.DAMAGED, Series.PINS, Series.MANIFESTS)) {
            deleteAll(directory, _ -> true);
        }
        series.repository().remove(series);
    }

    private void deleteAll(String directory, Predicate<String> isWanted) {
        series.list(directory).stream()
                .filter(entry -> isWanted.test(entry.name()))
                .sorted(Comparator.comparing(ObjectStore.Entry::name))
                .forEach(entry -> delete(directory, entry));
    }

    private void sweep(String directory, LongPredicate isCovered, Predicate<String> isNeeded) {
        deleteAll(
                directory,
                name -> {
                    Matcher run = RUN.matcher(name);
                    return run.lookingAt()
                            && isCovered.test(Long.parseLong(run.group()))
                            && !isNeeded.test(name);
                });
    }

    private void delete(String directory, ObjectStore.Entry entry) {
        if (series.store().delete(series.name(directory, entry.name()))) {
            freedBytes += entry.bytes();
        } else {
            hiddenBytes += entry.bytes();
        }
    }
}

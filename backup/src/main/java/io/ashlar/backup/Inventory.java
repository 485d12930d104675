package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What the backups of a catalog reference, and which of them are known to be damaged. */
public final class Inventory {
    private final Series series;
    private final Manifest newest;
    private final NavigableMap<ObjectId, Integer> packs = new TreeMap<>();
    private final NavigableSet<Long> runs = new TreeSet<>();
    private final SortedSet<Long> retainedRuns = new TreeSet<>();
    private final SortedSet<Long> damagedRuns = new TreeSet<>();
    private final Set<ObjectId> damagedPacks;

    /** For each run with an unreadable manifest, the readable run before it, or 0. */
    private final NavigableMap<Long, Long> unknown = new TreeMap<>();

    private final RunListing listing;
    private final Set<Long> dropped;
    private @Nullable StorageException failure;

    /**
     * Reads the catalog's manifests.
     *
     * @param dropped runs to leave out, besides the deleted ones
     */
    private Inventory(
            Series series, Manifest newest, Set<Long> dropped, Set<ObjectId> damagedPacks) {
        this.series = series;
        this.newest = newest;
        this.dropped = dropped;
        this.damagedPacks = damagedPacks;
        this.listing = RunListing.of(series);
        long readable = 0;
        for (Manifest.CatalogEntry entry : newest.catalog()) {
            long run = entry.run();
            boolean isGone = dropped.contains(run) || listing.deleted().contains(run);
            if (run == newest.run()) {
                add(entry.run(), entry.isRetained() && !isGone, newest);
            } else if (!isGone && read(entry, readable)) {
                readable = run;
            }
        }
    }

    /**
     * @param newest a committed manifest
     */
    public static Inventory of(Series series, Manifest newest) {
        return without(series, newest, Set.of());
    }

    static Inventory without(Series series, Manifest newest, Set<Long> dropped) {
        return new Inventory(series, newest, dropped, series.damagedPacks());
    }

    private boolean read(Manifest.CatalogEntry entry, long readable) {
        long run = entry.run();
        try {
            add(run, entry.isRetained(), series.history().committed(run).manifest());
            return true;
        } catch (StorageException e) {
            if (!e.isAboutObject()) {
                series.repository().checkMarker();
                failure = e;
            } else if (e.kind() == StorageException.Kind.MISSING
                    && (!entry.isRetained()
                            || series.store()
                                    .size(series.runName(run, RunListing.DELETED))
                                    .isPresent())) {
                return false;
            }
            unknown.put(run, readable);
            runs.add(run);
            if (entry.isRetained()) {
                retainedRuns.add(run);
                if (e.isAboutObject() || listing.damaged().contains(run)) {
                    damagedRuns.add(run);
                }
            }
            return false;
        }
    }

    private void add(long run, boolean isRetained, Manifest manifest) {
        runs.add(run);
        packs.putAll(manifest.packs());
        packs.remove(ObjectId.UNREADABLE);
        if (isRetained) {
            retainedRuns.add(run);
            if (damagedPacks.stream().anyMatch(manifest.packs()::containsKey)) {
                damagedRuns.add(run);
            }
        }
    }

    /**
     * Checks that the packs exist, and records in the repository which backups are damaged.
     *
     * @param found packs that the caller has found damaged
     * @throws StorageException if the store has refused to read a manifest
     */
    public Inventory checked(Set<ObjectId> found) {
        Set<ObjectId> damaged = series.checkPacks(packs);
        damaged.addAll(found);
        Inventory now =
                damaged.equals(damagedPacks)
                        ? this
                        : new Inventory(series, newest, dropped, damaged);
        for (long run : now.retainedRuns) {
            String mark = series.runName(run, RunListing.DAMAGED);
            boolean isMarked = now.listing.damaged().contains(run);
            if (now.damagedRuns.contains(run) && !isMarked) {
                series.store().put(mark, new byte[0]);
            } else if (!now.damagedRuns.contains(run) && isMarked) {
                series.tryToDelete(mark);
            }
        }
        return now.complete();
    }

    /**
     * @throws StorageException if the store has refused to read a manifest
     */
    Inventory complete() {
        if (failure != null) {
            throw failure;
        }
        return this;
    }

    /**
     * Whether a backup references the pack, or may. A backup references only its own packs and
     * those of its predecessor, which bounds what an unreadable manifest can name.
     */
    boolean needs(ObjectId pack) {
        Map.Entry<Long, Long> range = unknown.ceilingEntry(pack.run());
        return packs.containsKey(pack) || (range != null && pack.run() > range.getValue());
    }

    /** The referenced packs, and the listed ones that an unreadable manifest may reference. */
    NavigableSet<ObjectId> neededPacks() {
        if (unknown.isEmpty()) {
            return packs.navigableKeySet();
        }
        NavigableSet<ObjectId> needed = new TreeSet<>(packs.navigableKeySet());
        series.list(Series.PACKS)
                .forEach(entry ->
                        ObjectId.parse(entry.name()).filter(this::needs).ifPresent(needed::add));
        return needed;
    }

    /** Their sizes. */
    public NavigableMap<ObjectId, Integer> packs() {
        return packs;
    }

    /** The retained runs, and the retired ones that still exist. */
    NavigableSet<Long> runs() {
        return runs;
    }

    RunListing listing() {
        return listing;
    }

    public SortedSet<Long> retainedRuns() {
        return retainedRuns;
    }

    /** Retained backups that have lost their manifest, or reference a damaged pack. */
    public SortedSet<Long> damagedRuns() {
        return damagedRuns;
    }

    /** The damaged backups that the repository does not mark as such yet. */
    public SortedSet<Long> unmarkedDamagedRuns() {
        SortedSet<Long> unmarked = new TreeSet<>(damagedRuns);
        unmarked.removeAll(listing.damaged());
        return unmarked;
    }

    /** Whether the newest backup has damage that another backup would repair. */
    public boolean needsRepair() {
        return damagedPacks.stream()
                .anyMatch(pack -> packs.containsKey(pack) && newest.packs().containsKey(pack));
    }

    public long bytes() {
        return packs.values().stream().mapToLong(bytes -> bytes).sum();
    }
}

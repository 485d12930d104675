package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the backups in a catalog reference, and which of them are known to be damaged.
 *
 * @param packs their sizes
 * @param damagedRuns retained backups that have lost their manifest, or reference a damaged pack
 * @param isComplete whether every manifest was readable, so that all other packs are garbage
 */
public record Inventory(
        NavigableMap<ObjectId, Integer> packs, SortedSet<Long> damagedRuns, boolean isComplete) {
    /**
     * @param newest a committed manifest
     */
    public static Inventory of(Series series, Manifest newest) {
        Set<ObjectId> damagedPacks = series.damagedPacks();
        NavigableMap<ObjectId, Integer> packs = new TreeMap<>();
        SortedSet<Long> damagedRuns = new TreeSet<>();
        boolean isComplete = true;
        for (Manifest.CatalogEntry entry : newest.catalog()) {
            boolean isDamaged;
            try {
                Manifest manifest =
                        entry.run() == newest.run() ? newest : series.manifest(entry.run());
                packs.putAll(manifest.packs());
                isDamaged = damagedPacks.stream().anyMatch(manifest.packs()::containsKey);
            } catch (StorageException e) {
                e.rethrowUnlessDataLoss();
                isComplete = false;
                isDamaged = true;
            }
            if (isDamaged && entry.isRetained()) {
                damagedRuns.add(entry.run());
            }
        }
        return new Inventory(packs, damagedRuns, isComplete);
    }

    public long bytes() {
        return packs.values().stream().mapToLong(bytes -> bytes).sum();
    }
}

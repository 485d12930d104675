package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.ObjectStore;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Deletes what no backup in a committed catalog needs. Later runs reference only what that catalog
 * does, and objects with their own run number, so this is safe however late it runs.
 */
public final class Pruner {
    private static final Pattern RUN = Pattern.compile("\\d{10}");

    private Pruner() {}

    /**
     * Deletes nothing while a manifest of the catalog is unreadable.
     *
     * @param committed the id of {@code newest}, which has been published
     */
    public static Inventory prune(Series series, ObjectId committed, Manifest newest) {
        series.repository().checkMarker();
        Inventory first = Inventory.of(series, newest);
        Inventory inventory =
                series.checkSizes(first.packs()).isEmpty() ? first : Inventory.of(series, newest);
        if (!inventory.isComplete()) {
            return inventory;
        }
        Set<Long> runs = new HashSet<>();
        newest.catalog().forEach(entry -> runs.add(entry.run()));
        Set<String> manifests = new HashSet<>();
        runs.forEach(run -> manifests.add(series.manifestName(run)));
        Predicate<String> isLivePack =
                name ->
                        ObjectId.parse(name)
                                .filter(id ->
                                        id.toString().equals(name)
                                                && inventory.packs().containsKey(id))
                                .isPresent();

        // Manifests go first, so that none is left without its packs.
        sweep(
                series,
                Series.MANIFESTS,
                newest.run(),
                name -> manifests.contains(series.name(Series.MANIFESTS, name)));
        sweep(series, Series.PENDING, newest.run(), committed.toString()::equals);
        sweep(series, Series.PACKS, newest.run(), isLivePack);
        sweep(series, Series.DAMAGED, newest.run(), isLivePack);
        series.pins().prune(runs, newest.run());
        return inventory;
    }

    private static void sweep(
            Series series, String directory, long newestRun, Predicate<String> isNeeded) {
        for (ObjectStore.Entry entry : series.list(directory)) {
            Matcher run = RUN.matcher(entry.name());
            if (run.lookingAt()
                    && Long.parseLong(run.group()) <= newestRun
                    && !isNeeded.test(entry.name())) {
                series.store().delete(series.name(directory, entry.name()));
            }
        }
    }
}

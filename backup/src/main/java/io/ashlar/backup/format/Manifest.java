package io.ashlar.backup.format;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * One backup, with the complete index of its volumes. A checkpoint is a manifest whose last volume
 * is incomplete. The collections must not be modified.
 *
 * @param packs the size of every pack that the volumes reference
 * @param catalog the backups of the series that must be kept, oldest first; this one is last
 * @param nextPage in a checkpoint, the first page that the last volume lacks; otherwise 0
 */
public record Manifest(
        String policy,
        long run,
        List<Volume> volumes,
        SortedMap<ObjectId, Integer> packs,
        List<CatalogEntry> catalog,
        long nextPage) {
    /** A volume's attributes at the time of its snapshot. */
    public record Settings(
            String name,
            UUID identity,
            UUID snapshot,
            long bytes,
            int logicalBlockBytes,
            boolean isEncrypted,
            SortedMap<String, String> labels) {}

    /**
     * @param pages by index; a page that is absent has only zeros
     */
    public record Volume(Settings settings, NavigableMap<Long, Page> pages) {}

    /**
     * @param liveBytes what the page and its slices occupy in each pack
     */
    public record Page(Location location, SortedMap<ObjectId, Integer> liveBytes) {}

    /**
     * A backup in the catalog.
     *
     * @param millis the time of its snapshots
     * @param volumes their sizes, by name
     * @param retiredMillis when retention dropped it; 0 while it is retained
     */
    public record CatalogEntry(
            long run, long millis, SortedMap<String, Long> volumes, long retiredMillis) {
        public boolean isRetained() {
            return retiredMillis == 0;
        }

        public CatalogEntry retiredAt(long nowMillis) {
            return new CatalogEntry(run, millis, volumes, Math.max(1, nowMillis));
        }
    }

    /** The run that this backup follows; 0 for the first of a series. */
    public long previousRun() {
        return catalog.size() < 2 ? 0 : catalog.get(catalog.size() - 2).run();
    }

    public boolean isCheckpoint() {
        return catalog.isEmpty();
    }

    /** How many slices the cluster could not read, for the volumes that have any. */
    public SortedMap<String, Integer> unreadableSlices() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (Volume volume : volumes) {
            Integer count = liveBytes(List.of(volume)).get(ObjectId.UNREADABLE);
            if (count != null) {
                counts.put(volume.settings().name(), count);
            }
        }
        return counts;
    }

    public Optional<Volume> volume(UUID identity) {
        return volumes.stream().filter(v -> v.settings().identity().equals(identity)).findFirst();
    }

    /** The bytes that this backup references in each pack. */
    public static Map<ObjectId, Integer> liveBytes(List<Volume> volumes) {
        Map<ObjectId, Integer> live = new HashMap<>();
        for (Volume volume : volumes) {
            for (Page page : volume.pages().values()) {
                page.liveBytes().forEach((pack, bytes) -> live.merge(pack, bytes, Integer::sum));
            }
        }
        return live;
    }
}

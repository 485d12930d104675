package io.ashlar.backup;

import io.ashlar.backup.format.Content;
import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.Location;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectCipher;
import io.ashlar.backup.store.StorageException;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One volume of a backup. Slices that are adjacent in a pack are fetched in one request. */
public final class BackupImage implements Image {
    /** A full page takes about 0.5 MiB of heap, and hundreds of images may be open. */
    private static final int CACHED_PAGES = 16;

    private static final int SLICE_BYTES = IndexPage.SLICE_BYTES;

    private final Series series;
    private final Manifest.Volume volume;
    private final LinkedHashMap<Long, SoftReference<IndexPage>> pages =
            new LinkedHashMap<>(CACHED_PAGES, 0.75f, true);

    public BackupImage(Series series, Manifest.Volume volume) {
        this.series = series;
        this.volume = volume;
    }

    /**
     * @throws StorageException if the backup has no volume of this name
     */
    public static BackupImage of(Series series, long run, String name) {
        List<Manifest.Volume> volumes = series.history().manifest(run).volumes();
        for (Manifest.Volume volume : volumes) {
            if (volume.settings().name().equals(name)) {
                return new BackupImage(series, volume);
            }
        }
        throw new StorageException(
                StorageException.Kind.MISSING,
                "the backup has no volume '" + name + "'; list the backups with their volumes");
    }

    public Manifest.Settings settings() {
        return volume.settings();
    }

    @Override
    public long bytes() {
        return volume.settings().bytes();
    }

    @Override
    public byte[] read(long offset, int length) {
        byte[] data = new byte[length];
        long end = Math.ceilDiv(offset + length, SLICE_BYTES);
        for (long slice = offset / SLICE_BYTES; slice < end; ) {
            List<Location> adjacent = adjacent(slice, end);
            if (adjacent.isEmpty()) {
                slice++;
                continue;
            }
            Location first = adjacent.getFirst();
            if (first.equals(Location.UNREADABLE)) {
                throw StorageException.damaged(
                        "the slice at byte " + slice * SLICE_BYTES,
                        "the cluster could not read it during the backup");
            }
            int bytes = adjacent.stream().mapToInt(Location::length).sum();
            byte[] records =
                    series.store()
                            .get(series.name(Series.PACKS, first.pack()), first.offset(), bytes);
            ObjectCipher cipher = series.cipher(first.pack());
            for (Location location : adjacent) {
                Content content =
                        cipher.open(records, location.offset() - first.offset(), location.offset());
                long start = slice * SLICE_BYTES;
                long from = Math.max(start, offset);
                int count = (int) (Math.min(start + SLICE_BYTES, offset + length) - from);
                if (count == SLICE_BYTES) {
                    content.expand(Content.Kind.SLICE, slice, data, (int) (from - offset), count);
                } else {
                    System.arraycopy(
                            content.expand(Content.Kind.SLICE, slice),
                            (int) (from - start),
                            data,
                            (int) (from - offset),
                            count);
                }
                slice++;
            }
        }
        return data;
    }

    /** The locations from a slice on that follow each other in one pack. */
    private List<Location> adjacent(long first, long end) {
        List<Location> run = new ArrayList<>();
        for (long slice = first; slice < end; slice++) {
            IndexPage page = page(slice / IndexPage.SLICES);
            Location next = page == null ? null : page.get((int) (slice % IndexPage.SLICES));
            if (next == null || (!run.isEmpty() && !follows(next, run.getLast()))) {
                break;
            }
            run.add(next);
        }
        return run;
    }

    private static boolean follows(Location next, Location previous) {
        return next.pack().equals(previous.pack())
                && next.offset() == previous.offset() + previous.length();
    }

    @Override
    public long skipZeros(long offset) {
        long index = offset / IndexPage.BYTES;
        IndexPage page = page(index);
        int slice =
                page == null
                        ? -1
                        : page.present().nextSetBit((int) (offset % IndexPage.BYTES / SLICE_BYTES));
        if (slice >= 0) {
            return Math.max(offset, index * IndexPage.BYTES + (long) slice * SLICE_BYTES);
        }
        Long next = volume.pages().higherKey(index);
        return next == null ? bytes() : next * IndexPage.BYTES;
    }

    private @Nullable IndexPage page(long index) {
        Manifest.Page reference = volume.pages().get(index);
        if (reference == null) {
            return null;
        }
        synchronized (pages) {
            SoftReference<IndexPage> held = pages.get(index);
            IndexPage cached = held == null ? null : held.get();
            if (cached != null) {
                return cached;
            }
        }
        IndexPage page = series.page(index, reference);
        synchronized (pages) {
            pages.put(index, new SoftReference<>(page));
            if (pages.size() > CACHED_PAGES) {
                pages.pollFirstEntry();
            }
        }
        return page;
    }

    /** Closes the repository. */
    @Override
    public void close() {
        series.repository().close();
    }
}

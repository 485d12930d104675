package io.ashlar.backup;

import io.ashlar.backup.format.Content;
import io.ashlar.backup.format.IndexPage;
import io.ashlar.backup.format.Location;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.backup.store.StorageException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Writes the slices and index pages of one volume that its previous backup cannot supply. */
record VolumeCopier(
        Series series,
        SnapshotSource source,
        PackWriter packs,
        ExecutorService executor,
        Avoided avoided,
        Listener listener) {
    private static final int SLICE_BYTES = IndexPage.SLICE_BYTES;
    private static final int SLICES_PER_READ = SnapshotSource.READ_BYTES_MAX / SLICE_BYTES;
    private static final int READS_MAX = 8;
    private static final byte[] ZEROS = new byte[SLICE_BYTES];

    /** Called on the copying thread. */
    interface Listener {
        /** Everything before this offset in the volume has been handled. */
        void onRead(long position, int bytes);

        void onPageDone(long nextPage);
    }

    /**
     * Packs whose slices are read again.
     *
     * @param sparse intact ones, which can stay in use for slices that are unreadable now
     */
    record Avoided(Set<ObjectId> damaged, Set<ObjectId> sparse) {
        boolean contains(ObjectId pack) {
            return damaged.contains(pack) || sparse.contains(pack);
        }
    }

    /** Consecutive slices from {@code first} on; null for zeros, and for unreadable ones. */
    private record Piece(long first, @Nullable Content[] slices, BitSet unreadable) {}

    /**
     * Adds the pages from {@code firstPage} on to {@code pages}.
     *
     * @param previous a backup of this snapshot, or of one that the source has as a base
     */
    void copy(
            Manifest.@Nullable Volume previous,
            long firstPage,
            NavigableMap<Long, Manifest.Page> pages) {
        long bytes = source.settings().bytes();
        long start = firstPage * IndexPage.BYTES;
        long shared = previous == null ? 0 : sharedBytes(previous.settings().bytes(), bytes);
        UUID base = previous == null ? null : previous.settings().snapshot();
        boolean isSame = source.settings().snapshot().equals(base);
        var changed = new ExtentCursor(source, base, start, isSame ? 0 : shared);
        var added = new ExtentCursor(source, null, Math.max(start, shared), bytes);
        NavigableMap<Long, Manifest.Page> old =
                previous == null
                        ? Collections.emptyNavigableMap()
                        : previous.pages().headMap(Math.ceilDiv(shared, IndexPage.BYTES), false);
        for (long index = firstPage; ; index++) {
            long nextOld = Objects.requireNonNullElse(old.ceilingKey(index), Long.MAX_VALUE);
            index = Math.min(nextOld, Math.min(changed.nextPage(), added.nextPage()));
            if (index == Long.MAX_VALUE) {
                return;
            }
            BitSet data = new BitSet();
            BitSet zeros = new BitSet();
            changed.take(index, data, zeros);
            added.take(index, data, zeros);
            Manifest.Page page = old.get(index);
            boolean isCut =
                    previous != null
                            && previous.settings().bytes() != bytes
                            && (index + 1) * IndexPage.BYTES > shared;
            if (page == null
                    || isCut
                    || !data.isEmpty()
                    || !zeros.isEmpty()
                    || page.liveBytes().keySet().stream().anyMatch(avoided::contains)) {
                BitSet changes = (BitSet) data.clone();
                changes.or(zeros);
                page = rewrite(index, load(index, page, shared, data), data, zeros, changes);
            }
            if (page != null) {
                pages.put(index, page);
            }
            listener.onPageDone(index + 1);
        }
    }

    /** After a resize, the slice with the nearer end is read again. */
    private static long sharedBytes(long before, long now) {
        return before == now ? now : Math.min(before, now) / SLICE_BYTES * SLICE_BYTES;
    }

    /**
     * Returns the usable part of the previous page, and adds the slices that it lacks to {@code
     * data}.
     */
    private IndexPage load(
            long index, Manifest.@Nullable Page reference, long shared, BitSet data) {
        if (reference == null) {
            return new IndexPage();
        }
        long start = index * IndexPage.BYTES;
        IndexPage page;
        try {
            page = series.page(index, reference);
        } catch (StorageException e) {
            e.rethrowUnlessAboutObject();
            series.markDamaged(reference.location().pack());
            new ExtentCursor(source, null, start, source.settings().bytes())
                    .take(index, data, new BitSet());
            return new IndexPage();
        }
        page.present().stream()
                .forEach(slice -> {
                    if (start + (long) slice * SLICE_BYTES >= shared) {
                        page.set(slice, null);
                    } else if (avoided.contains(Objects.requireNonNull(page.get(slice)).pack())) {
                        data.set(slice);
                    }
                });
        return page;
    }

    /**
     * Returns null if the page has only zeros.
     *
     * @param changes the slices whose former contents are out of date
     */
    private Manifest.@Nullable Page rewrite(
            long index, IndexPage page, BitSet data, BitSet zeros, BitSet changes) {
        zeros.and(page.present());
        data.or(zeros);
        Deque<Future<Piece>> reads = new ArrayDeque<>();
        for (int from = data.nextSetBit(0); from >= 0; ) {
            int count = Math.min(data.nextClearBit(from) - from, SLICES_PER_READ);
            long first = index * IndexPage.SLICES + from;
            if (reads.size() == READS_MAX) {
                store(Futures.await(reads.remove()), page, changes);
            }
            reads.add(executor.submit(() -> read(first, count)));
            from = data.nextSetBit(from + count);
        }
        reads.forEach(read -> store(Futures.await(read), page, changes));
        SortedMap<ObjectId, Integer> live = page.bytesByPack();
        if (live.isEmpty()) {
            return null;
        }
        Location location = packs.add(Content.of(Content.Kind.PAGE, index, page.encode()));
        live.merge(location.pack(), location.length(), Integer::sum);
        return new Manifest.Page(location, live);
    }

    private Piece read(long first, int count) {
        var piece = new Piece(first, new Content[count], new BitSet());
        if (!tryToRead(piece, 0, count)) {
            for (int i = 0; i < count; i++) {
                piece.unreadable().set(i, count == 1 || !tryToRead(piece, i, 1));
            }
        }
        return piece;
    }

    private boolean tryToRead(Piece piece, int from, int count) {
        long first = piece.first() + from;
        byte[] data;
        try {
            data = readSlices(source, first, count);
        } catch (SnapshotSource.UnreadableException _) {
            return false;
        }
        for (int i = 0; i < count; i++) {
            int at = i * SLICE_BYTES;
            if (!Arrays.equals(data, at, at + SLICE_BYTES, ZEROS, 0, SLICE_BYTES)) {
                piece.slices()[from + i] =
                        Content.of(Content.Kind.SLICE, first + i, data, at, SLICE_BYTES);
            }
        }
        return true;
    }

    /** Pads a volume's last slice with zeros. */
    static byte[] readSlices(SnapshotSource source, long first, int count) {
        long offset = first * SLICE_BYTES;
        int length = count * SLICE_BYTES;
        byte[] data =
                source.read(offset, (int) Math.min(length, source.settings().bytes() - offset));
        return data.length == length ? data : Arrays.copyOf(data, length);
    }

    private void store(Piece piece, IndexPage page, BitSet changes) {
        int count = piece.slices().length;
        for (int i = 0; i < count; i++) {
            int slice = (int) ((piece.first() + i) % IndexPage.SLICES);
            Content content = piece.slices()[i];
            Location former = page.get(slice);
            if (!piece.unreadable().get(i)) {
                page.set(slice, content == null ? null : packs.add(content));
            } else if (former == null
                    || changes.get(slice)
                    || avoided.damaged().contains(former.pack())) {
                page.set(slice, Location.UNREADABLE);
            }
        }
        listener.onRead((piece.first() + count) * SLICE_BYTES, count * SLICE_BYTES);
    }
}

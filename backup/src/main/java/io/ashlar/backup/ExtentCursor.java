package io.ashlar.backup;

import io.ashlar.backup.format.IndexPage;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts a snapshot's extents into the slices of successive index pages. */
final class ExtentCursor {
    private final SnapshotSource source;
    private final @Nullable UUID base;
    private final long end;
    private final Deque<SnapshotSource.Extent> buffered = new ArrayDeque<>();
    private long listed;

    /** Covers the bytes from {@code start} to {@code end}. */
    ExtentCursor(SnapshotSource source, @Nullable UUID base, long start, long end) {
        this.source = source;
        this.base = base;
        this.listed = start;
        this.end = end;
    }

    /** The next page with an extent; {@link Long#MAX_VALUE} if there is none. */
    long nextPage() {
        SnapshotSource.Extent next = peek(end);
        return next == null ? Long.MAX_VALUE : next.offset() / IndexPage.BYTES;
    }

    /** Marks the slices that a page's extents touch. Pages must be taken in ascending order. */
    void take(long page, BitSet data, BitSet zeros) {
        long start = page * IndexPage.BYTES;
        long stop = Math.min(end, start + IndexPage.BYTES);
        for (SnapshotSource.Extent extent = peek(stop); extent != null; extent = peek(stop)) {
            buffered.removeFirst();
            long to = Math.min(extent.end(), stop);
            (extent.isZero() ? zeros : data)
                    .set(
                            (int) ((extent.offset() - start) / IndexPage.SLICE_BYTES),
                            (int) Math.ceilDiv(to - start, IndexPage.SLICE_BYTES));
            if (extent.end() > to) {
                buffered.addFirst(
                        new SnapshotSource.Extent(to, extent.end() - to, extent.isZero()));
            }
        }
    }

    private SnapshotSource.@Nullable Extent peek(long before) {
        while (buffered.isEmpty() && listed < before) {
            SnapshotSource.Extents extents = source.extents(listed, base);
            buffered.addAll(extents.list());
            listed = extents.next();
        }
        SnapshotSource.Extent next = buffered.peekFirst();
        return next != null && next.offset() < before ? next : null;
    }
}

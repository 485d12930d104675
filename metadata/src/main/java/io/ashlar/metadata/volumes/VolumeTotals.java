package io.ashlar.metadata.volumes;

import io.ashlar.common.Sizes;
import io.ashlar.metadata.hosts.MappingBook;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Sums over a set of volumes, for limits and quotas. Immutable. */
public final class VolumeTotals {
    static final VolumeTotals ZERO = new VolumeTotals(new long[Sum.values().length]);

    /** The encoded size of a span. */
    private static final int SPAN_BYTES = 36;

    /** The most that an encoded label takes besides its key and value. */
    private static final int LABEL_OVERHEAD_BYTES = 8;

    /** What is summed. Sizes are in blocks, since their sum in bytes could overflow. */
    public enum Sum {
        /** All records: also those in the trash, deleted ones and mapped snapshots. */
        VOLUMES(_ -> 1),
        SNAPSHOTS(VolumeTotals::snapshots),
        COPY_POINTS(volume -> volume.layers().copyPoints().size()),
        REGISTRATIONS(volume -> volume.reservations().registrations().size()),
        NOTICES(volume -> volume.reservations().notices().size()),
        KEPT_MAPPINGS(
                volume -> volume.traits().trashed().map(VolumeTraits.Trashed::mappings).orElse(0)),
        /** The encoded size of the labels and spans of volumes, snapshots and copy points. */
        DETAIL_BYTES(VolumeTotals::detailBytes),
        LIVE_VOLUMES(volume -> isLive(volume) ? 1 : 0),
        LIVE_BLOCKS(volume -> isLive(volume) ? blocks(volume) : 0),
        /** By how much snapshots are larger than their volumes, which were shrunk. */
        LIVE_SHRUNK_BLOCKS(volume -> isLive(volume) ? shrunkBlocks(volume) : 0),
        /** Volumes in the trash, and deleted ones. */
        TRASHED_VOLUMES(volume -> isTrashed(volume) ? 1 : 0),
        TRASHED_BLOCKS(volume -> isTrashed(volume) ? blocks(volume) : 0),
        TRASHED_SHRUNK_BLOCKS(volume -> isTrashed(volume) ? shrunkBlocks(volume) : 0),
        /** Also those of deleted volumes, which can still be used. */
        LIVE_SNAPSHOTS(volume -> isView(volume) || volume.isInTrash() ? 0 : snapshots(volume)),
        TRASHED_SNAPSHOTS(
                volume -> isTrashed(volume) && volume.isInTrash() ? snapshots(volume) : 0),
        LIVE_SNAPSHOT_BLOCKS(
                volume -> isView(volume) || volume.isInTrash() ? 0 : snapshotBlocks(volume)),
        TRASHED_SNAPSHOT_BLOCKS(
                volume -> isTrashed(volume) && volume.isInTrash() ? snapshotBlocks(volume) : 0),
        /** See {@link VolumeRecord#isDeletedAncestor}. */
        ANCESTORS(volume -> isAncestor(volume) ? 1 : 0),
        ANCESTOR_BLOCKS(volume -> isAncestor(volume) ? blocks(volume) : 0);

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        private final ToLongFunction<VolumeRecord> amount;

        Sum(ToLongFunction<VolumeRecord> amount) {
            this.amount = amount;
        }
    }

    private final long[] sums;

    private VolumeTotals(long[] sums) {
        this.sums = sums;
    }

    public long of(Sum sum) {
        return sums[sum.ordinal()];
    }

    /** The totals after a record was added, replaced or removed. */
    VolumeTotals updated(@Nullable VolumeRecord before, @Nullable VolumeRecord after) {
        long[] next = sums.clone();
        for (Sum sum : Sum.values()) {
            next[sum.ordinal()] +=
                    (after == null ? 0 : sum.amount.applyAsLong(after))
                            - (before == null ? 0 : sum.amount.applyAsLong(before));
        }
        return new VolumeTotals(next);
    }

    /** A mapped snapshot counts against no quota. */
    private static boolean isView(VolumeRecord volume) {
        return volume.name().indexOf(MappingBook.VIEW_SEPARATOR) >= 0;
    }

    private static boolean isLive(VolumeRecord volume) {
        return !isView(volume) && !volume.isTrashed();
    }

    private static boolean isTrashed(VolumeRecord volume) {
        return !isView(volume) && volume.isTrashed();
    }

    private static boolean isAncestor(VolumeRecord volume) {
        return !isView(volume) && volume.isDeletedAncestor();
    }

    private static long snapshots(VolumeRecord volume) {
        return volume.layers().snapshots().size();
    }

    private static long blocks(VolumeRecord volume) {
        return volume.bytes() / Sizes.BLOCK_BYTES;
    }

    private static long snapshotBlocks(VolumeRecord volume) {
        long blocks = 0;
        for (SnapshotRecord snapshot : volume.layers().snapshots().values()) {
            blocks += snapshot.bytes() / Sizes.BLOCK_BYTES;
        }
        return blocks;
    }

    private static long shrunkBlocks(VolumeRecord volume) {
        long largest = volume.bytes();
        for (SnapshotRecord snapshot : volume.layers().snapshots().values()) {
            largest = Math.max(largest, snapshot.bytes());
        }
        return (largest - volume.bytes()) / Sizes.BLOCK_BYTES;
    }

    private static long detailBytes(VolumeRecord volume) {
        long spans = volume.layers().below().size();
        long labels = labelBytes(volume.traits().labels());
        for (SnapshotRecord snapshot : volume.layers().snapshots().values()) {
            spans += snapshot.below().size();
            labels += labelBytes(snapshot.labels());
        }
        for (CopyPointRecord point : volume.layers().copyPoints().values()) {
            spans += point.contents().below().size();
        }
        return spans * SPAN_BYTES + labels;
    }

    private static long labelBytes(Map<String, String> labels) {
        long bytes = 0;
        for (Map.Entry<String, String> label : labels.entrySet()) {
            bytes += label.getKey().length() + label.getValue().length() + LABEL_OVERHEAD_BYTES;
        }
        return bytes;
    }
}

package io.ashlar.chunkstore.rocks.db;

import static io.ashlar.chunkstore.rocks.db.Batch.COUNT_AT;
import static io.ashlar.chunkstore.rocks.db.Batch.DELETE;
import static io.ashlar.chunkstore.rocks.db.Batch.DELETE_IN_FAMILY;
import static io.ashlar.chunkstore.rocks.db.Batch.DELETE_RANGE;
import static io.ashlar.chunkstore.rocks.db.Batch.DELETE_RANGE_IN_FAMILY;
import static io.ashlar.chunkstore.rocks.db.Batch.HEADER_BYTES;
import static io.ashlar.chunkstore.rocks.db.Batch.LOG_DATA;
import static io.ashlar.chunkstore.rocks.db.Batch.PUT;
import static io.ashlar.chunkstore.rocks.db.Batch.PUT_IN_FAMILY;

import io.ashlar.common.data.WireFormatException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * Merges RocksDB write batches into one that has the same effect: the range deletions first, then
 * the last change of each key, in key order. RocksDB inserts that faster than the original batches.
 */
public final class BatchMerger {

    /** A key within a batch's bytes. */
    private static class Key implements Comparable<Key> {
        final byte[] batch;
        final int family;
        final int keyFrom;
        final int keyTo;

        Key(byte[] batch, int family, int keyFrom, int keyTo) {
            this.batch = batch;
            this.family = family;
            this.keyFrom = keyFrom;
            this.keyTo = keyTo;
        }

        @Override
        public int compareTo(Key other) {
            return family != other.family
                    ? Integer.compare(family, other.family)
                    : Arrays.compareUnsigned(
                            batch, keyFrom, keyTo, other.batch, other.keyFrom, other.keyTo);
        }
    }

    /** One record. */
    private static final class Change extends Key {
        int from;
        int to;

        /** Its position among all records. */
        int order;

        boolean isSuperseded;

        Change(byte[] batch, int family, int keyFrom, int keyTo) {
            super(batch, family, keyFrom, keyTo);
        }
    }

    private record RangeDeletion(Change start, Key end) {}

    private final List<Change> points = new ArrayList<>();
    private final List<RangeDeletion> ranges = new ArrayList<>();

    private BatchMerger() {}

    /**
     * @param batches oldest first
     * @throws WireFormatException if one has a kind of record that {@link Batch} does not write
     */
    public static byte[] merge(List<byte[]> batches) {
        BatchMerger merger = new BatchMerger();
        batches.forEach(merger::parse);
        return encode(merger.effectiveChanges());
    }

    private void parse(byte[] batch) {
        ByteBuffer in = ByteBuffer.wrap(batch).position(HEADER_BYTES);
        if (in.hasRemaining() && in.get(HEADER_BYTES) == LOG_DATA) {
            skipString(in.position(HEADER_BYTES + 1));
        }
        while (in.hasRemaining()) {
            int from = in.position();
            byte tag = in.get();
            int family =
                    switch (tag) {
                        case DELETE, PUT, DELETE_RANGE -> 0;
                        case DELETE_IN_FAMILY, PUT_IN_FAMILY, DELETE_RANGE_IN_FAMILY ->
                                Batch.getVarint(in);
                        default -> throw new WireFormatException("batch record with tag " + tag);
                    };
            int keyFrom = skipString(in);
            Change change = new Change(batch, family, keyFrom, in.position());
            int valueFrom = tag == DELETE || tag == DELETE_IN_FAMILY ? 0 : skipString(in);
            change.from = from;
            change.to = in.position();
            change.order = points.size() + ranges.size();
            if (tag == DELETE_RANGE || tag == DELETE_RANGE_IN_FAMILY) {
                ranges.add(new RangeDeletion(change, new Key(batch, family, valueFrom, change.to)));
            } else {
                points.add(change);
            }
        }
    }

    /** Returns where the string's bytes begin. */
    private static int skipString(ByteBuffer in) {
        int length = Batch.getVarint(in);
        int from = in.position();
        in.position(from + length);
        return from;
    }

    private List<Change> effectiveChanges() {
        Collections.sort(points); // stable: the changes of one key stay in order
        List<Change> last = new ArrayList<>(points.size());
        for (Change change : points) {
            if (!last.isEmpty() && last.getLast().compareTo(change) == 0) {
                last.removeLast();
            }
            last.add(change);
        }
        List<Change> effective = new ArrayList<>(ranges.size() + last.size());
        for (RangeDeletion range : ranges) {
            effective.add(range.start);
            int found = Collections.binarySearch(last, range.start);
            for (int i = found < 0 ? -found - 1 : found;
                    i < last.size() && last.get(i).compareTo(range.end) < 0;
                    i++) {
                last.get(i).isSuperseded |= last.get(i).order < range.start.order;
            }
        }
        for (Change change : last) {
            if (!change.isSuperseded) {
                effective.add(change);
            }
        }
        return effective;
    }

    private static byte[] encode(List<Change> changes) {
        int bytes = HEADER_BYTES;
        for (Change change : changes) {
            bytes += change.to - change.from;
        }
        ByteBuffer out = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(COUNT_AT, changes.size()).position(HEADER_BYTES);
        for (Change change : changes) {
            out.put(change.batch, change.from, change.to - change.from);
        }
        return out.array();
    }
}

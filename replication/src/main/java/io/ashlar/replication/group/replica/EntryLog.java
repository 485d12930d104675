package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.CompareMark;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * A list of log entries in one array, since a log outlives many garbage collections. {@link #get}
 * creates a new object each time.
 */
final class EntryLog extends AbstractList<LogEntry> implements RandomAccess {
    private static final LogEntry.Kind[] KINDS = LogEntry.Kind.values();

    // An entry's words:
    private static final int EPOCH = 0;
    private static final int SEQUENCE = 1;
    private static final int VOLUME = 2;
    private static final int LAYER = 3;
    private static final int CHUNK = 4;

    /** The first block in the upper half, and the count in the lower. */
    private static final int BLOCKS = 5;

    private static final int WORDS = 6;

    private long[] words = {};
    private byte[] kinds = {};

    /**
     * Null for an entry without marks. It ends at the last entry that had any, and most logs have
     * none.
     */
    private final List<@Nullable List<CompareMark>> marks = new ArrayList<>();

    private int size;

    @Override
    public int size() {
        return size;
    }

    @Override
    public LogEntry get(int index) {
        int at = offsetOf(index);
        List<CompareMark> own = index < marks.size() ? marks.get(index) : null;
        var chunk =
                new ChunkId(new VolumeId(words[at + VOLUME]), words[at + LAYER], words[at + CHUNK]);
        long blocks = words[at + BLOCKS];
        return new LogEntry(
                words[at + EPOCH],
                words[at + SEQUENCE],
                KINDS[kinds[index]],
                new BlockRange(chunk, (int) (blocks >>> 32), (int) blocks),
                own == null ? List.of() : own);
    }

    long sequenceAt(int index) {
        return words[offsetOf(index) + SEQUENCE];
    }

    boolean overlapsAt(int index, BlockRange range) {
        int at = offsetOf(index);
        ChunkId chunk = range.chunk();
        int first = (int) (words[at + BLOCKS] >>> 32);
        return words[at + CHUNK] == chunk.index()
                && words[at + VOLUME] == chunk.volume().value()
                && words[at + LAYER] == chunk.layer()
                && first < range.end()
                && range.first() < first + (int) words[at + BLOCKS];
    }

    private int offsetOf(int index) {
        return Objects.checkIndex(index, size) * WORDS;
    }

    @Override
    public void add(int index, LogEntry entry) {
        Objects.checkIndex(index, size + 1);
        if (size == kinds.length) {
            resize(size + size / 4 + 16);
        }
        if (index < size) {
            move(index, index + 1);
        }
        size++;
        modCount++;
        int at = index * WORDS;
        BlockRange range = entry.range();
        words[at + EPOCH] = entry.epoch();
        words[at + SEQUENCE] = entry.sequence();
        words[at + VOLUME] = range.chunk().volume().value();
        words[at + LAYER] = range.chunk().layer();
        words[at + CHUNK] = range.chunk().index();
        words[at + BLOCKS] = (long) range.first() << 32 | range.count();
        kinds[index] = (byte) entry.kind().ordinal();
        if (index < marks.size() || !entry.marks().isEmpty()) {
            while (marks.size() < index) {
                marks.add(null);
            }
            marks.add(index, entry.marks());
        }
    }

    @Override
    protected void removeRange(int from, int to) {
        Objects.checkFromToIndex(from, to, size);
        move(to, from);
        size -= to - from;
        modCount++;
        marks.subList(Math.min(from, marks.size()), Math.min(to, marks.size())).clear();
        if (size < kinds.length / 4) {
            resize(size);
        }
    }

    /** Moves the entries from an index on. */
    private void move(int from, int to) {
        System.arraycopy(words, from * WORDS, words, to * WORDS, (size - from) * WORDS);
        System.arraycopy(kinds, from, kinds, to, size - from);
    }

    private void resize(int capacity) {
        words = Arrays.copyOf(words, capacity * WORDS);
        kinds = Arrays.copyOf(kinds, capacity);
    }
}

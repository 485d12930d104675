package io.ashlar.chunkstore;

import io.ashlar.common.BlockRange;
import io.ashlar.common.data.CompareMark;
import java.util.List;

/**
 * An entry of a placement group's log. It identifies the changed range; the data is in the chunks.
 * Entries are ordered by epoch, then sequence number, which keeps increasing across epochs.
 *
 * @param epoch the configuration epoch in which the primary numbered it
 * @param sequence the group's sequence number, from 1
 * @param kind the operation
 * @param range the blocks that it changes
 * @param marks all compare marks that are valid for these blocks after it; at most {@link
 *     #MARKS_MAX}
 */
public record LogEntry(
        long epoch, long sequence, Kind kind, BlockRange range, List<CompareMark> marks) {
    /** Maximum marks per entry. The count is one byte on disk and on the wire. */
    public static final int MARKS_MAX = 255;

    public LogEntry {
        marks = List.copyOf(marks);
    }

    /** Creates an entry without compare marks. */
    public LogEntry(long epoch, long sequence, Kind kind, BlockRange range) {
        this(epoch, sequence, kind, range, List.of());
    }

    /** An entry's operation. The codes are stored on disk and sent on the wire. */
    public enum Kind {
        /** New contents. */
        WRITE(1),
        /** Deallocates the blocks from the layer, which exposes older layers or zeros. */
        TRIM(2),
        /** Makes the blocks read as zeros regardless of older layers, using almost no space. */
        HIDE(3),
        /** A no-op that is fsynced, which makes all earlier entries durable too. */
        FORCE(4);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** Whether the entry carries data. */
        public boolean hasBlocks() {
            return this == WRITE;
        }

        public static Kind of(int code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new io.ashlar.common.data.WireFormatException("log entry kind " + code);
        }
    }

    /** Whether both have the same epoch and sequence number. */
    public boolean isSameAs(LogEntry other) {
        return epoch == other.epoch && sequence == other.sequence;
    }
}

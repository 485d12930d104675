package io.ashlar.replication.wire;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries that a replica's change record covers (docs/dev/protocol.md, "Change records"). A
 * replica whose log has one of them has missed only what the record and the log list after it.
 *
 * @param runs in order; they end with the first entry of the log. Empty if the record is incomplete
 * @param ranges an upper bound on the number of ranges in the record
 */
public record ChangeHistory(List<Run> runs, long ranges) {
    public static final ChangeHistory NONE = new ChangeHistory(List.of(), 0);

    /** Beyond this, the oldest runs are dropped. Each change of the group's members begins one. */
    static final int RUNS_MAX = 1_024;

    private static final int VERSION = 1;

    /**
     * The same layout, for a record that was begun under format version 6. Others may have a gap.
     */
    private static final int TRUSTED_VERSION = 2;

    /** Consecutive entries of one epoch. */
    public record Run(long epoch, long first, long last) {}

    /** Adds entries, in order. The first may be the present last one. */
    public ChangeHistory with(List<LogEntry> entries, long moreRanges) {
        List<Run> all = new ArrayList<>(runs);
        for (LogEntry entry : entries) {
            long first = entry.sequence();
            if (!all.isEmpty()
                    && all.getLast().epoch == entry.epoch()
                    && all.getLast().last >= first - 1) {
                first = all.removeLast().first;
            }
            all.add(new Run(entry.epoch(), first, entry.sequence()));
        }
        return new ChangeHistory(
                List.copyOf(all.subList(Math.max(0, all.size() - RUNS_MAX), all.size())),
                ranges + moreRanges);
    }

    /**
     * The part that a record covers which has another's ranges, and the later ones of this. It
     * keeps the last entry.
     */
    public ChangeHistory limitedTo(ChangeHistory other) {
        long oldest = Math.min(other.runs.getFirst().first, runs.getLast().last);
        return new ChangeHistory(
                runs.stream()
                        .filter(run -> run.last >= oldest)
                        .map(run -> new Run(run.epoch, Math.max(run.first, oldest), run.last))
                        .toList(),
                ranges + other.ranges);
    }

    /** Whether the record ends where this log begins. Otherwise entries may be in neither. */
    public boolean adjoins(List<LogEntry> log) {
        return !runs.isEmpty()
                && !log.isEmpty()
                && runs.getLast().epoch == log.getFirst().epoch()
                && runs.getLast().last == log.getFirst().sequence();
    }

    public boolean has(LogEntry entry) {
        return runs.stream()
                .anyMatch(run ->
                        run.epoch == entry.epoch()
                                && run.first <= entry.sequence()
                                && entry.sequence() <= run.last);
    }

    /** Stored format: version, history. */
    public Payload encode(boolean isTrusted) {
        ByteBuf out = Unpooled.buffer();
        write(out.writeByte(isTrusted ? TRUSTED_VERSION : VERSION));
        return Payload.of(ByteBufUtil.getBytes(out));
    }

    /** A record of a newer version counts as absent. */
    public static ChangeHistory decode(Payload stored) {
        ByteBuf in = Unpooled.wrappedBuffer(stored.array(), stored.offset(), stored.length());
        int version = in.isReadable() ? Wire.readByte(in) : 0;
        return version == VERSION || version == TRUSTED_VERSION ? read(in) : NONE;
    }

    public static boolean isTrusted(Payload stored) {
        return stored.length() > 0 && stored.array()[stored.offset()] == TRUSTED_VERSION;
    }

    void write(ByteBuf out) {
        out.writeInt(runs.size());
        runs.forEach(run -> out.writeLong(run.epoch).writeLong(run.first).writeLong(run.last));
        out.writeLong(ranges);
    }

    static ChangeHistory read(ByteBuf in) {
        return new ChangeHistory(
                Wire.readList(
                        in,
                        RUNS_MAX,
                        () -> new Run(Wire.readLong(in), Wire.readLong(in), Wire.readLong(in))),
                Wire.readLong(in));
    }
}

package io.ashlar.replication.wire;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.ChunkId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Wire;
import io.ashlar.replication.CatchUpMethod;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How out of date each of a learner's chunks is. A catch-up visits the chunks in order, so each
 * interrupted one leaves a section that is newer than those after it (docs/dev/protocol.md,
 * "Progress of a catch-up").
 *
 * @param sections in the order of their chunks, with falling sequence numbers. The chunks before
 *     the first are as current as the learner's log
 * @param method why the last section is {@link #UNKNOWN}, if it is
 * @param comparedBytes of the primary's data that a comparison has passed, for estimates
 */
public record CatchUpProgress(List<Section> sections, CatchUpMethod method, long comparedBytes) {
    /** The sequence number of a section that must be compared. */
    public static final long UNKNOWN = -1;

    public static final ChunkId FIRST_CHUNK = new ChunkId(new VolumeId(1), ChunkId.FIRST_LAYER, 0);

    /** That of a replica that was a member. */
    public static final CatchUpProgress CURRENT =
            new CatchUpProgress(List.of(), CatchUpMethod.LOG, 0);

    private static final int SECTIONS_MAX = 64;

    /**
     * The chunks from this one up to the next section have every entry through a sequence number.
     */
    public record Section(ChunkId from, long sequence) {}

    /** That of a replica of which every chunk must be compared. */
    public static CatchUpProgress unknown(CatchUpMethod method) {
        return new CatchUpProgress(List.of(new Section(FIRST_CHUNK, UNKNOWN)), method, 0);
    }

    /**
     * Prepares another catch-up. The result has a section for every chunk.
     *
     * @param position the last entry that the learner's log shares with the primary's history
     * @param oldest the primary knows what has changed after this sequence number
     */
    public CatchUpProgress resumeAt(long position, long oldest) {
        List<Section> all = new ArrayList<>(sections);
        if (all.isEmpty() || !all.getFirst().from.equals(FIRST_CHUNK)) {
            all.addFirst(new Section(FIRST_CHUNK, position));
        }
        if (all.size() > SECTIONS_MAX) {
            all.set(0, new Section(FIRST_CHUNK, all.remove(1).sequence));
        }
        List<Section> resumed = new ArrayList<>();
        for (Section section : all) {
            long sequence =
                    section.sequence < oldest ? UNKNOWN : Math.min(section.sequence, position);
            if (resumed.isEmpty() || sequence < resumed.getLast().sequence) {
                resumed.add(new Section(section.from, sequence));
            }
        }
        CatchUpProgress next = new CatchUpProgress(resumed, method, comparedBytes);
        return next.unknownFrom().equals(unknownFrom())
                ? next
                : new CatchUpProgress(resumed, CatchUpMethod.NO_RECORD, 0);
    }

    /** The progress when all chunks before this one have caught up. */
    public CatchUpProgress advancedTo(ChunkId cursor, long compared) {
        List<Section> left = new ArrayList<>();
        for (Section section : sections) {
            if (section.from.compareTo(cursor) <= 0) {
                left.clear();
                left.add(new Section(cursor, section.sequence));
            } else {
                left.add(section);
            }
        }
        return new CatchUpProgress(left, method, compared);
    }

    /** The last entry that a chunk is known to have; {@link Long#MAX_VALUE} if it is current. */
    public long sequenceOf(ChunkId chunk) {
        long sequence = Long.MAX_VALUE;
        for (Section section : sections) {
            if (section.from.compareTo(chunk) > 0) {
                break;
            }
            sequence = section.sequence;
        }
        return sequence;
    }

    /** The first chunk that lacks entries from before a log, like all after it. */
    public Optional<ChunkId> olderThan(List<LogEntry> log) {
        long before = log.isEmpty() ? 0 : log.getFirst().sequence() - 1;
        return sections.stream()
                .filter(section -> section.sequence < before)
                .map(Section::from)
                .findFirst();
    }

    /** Whether a log has every entry that the known sections lack. */
    public boolean isCoveredBy(List<LogEntry> log) {
        return olderThan(log).equals(unknownFrom());
    }

    /** The first chunk that must be compared, like all after it. */
    public Optional<ChunkId> unknownFrom() {
        return sections.stream()
                .filter(section -> section.sequence == UNKNOWN)
                .map(Section::from)
                .findFirst();
    }

    public void write(ByteBuf out) {
        out.writeInt(sections.size());
        for (Section section : sections) {
            Codec.writeChunk(out, section.from);
            out.writeLong(section.sequence);
        }
        out.writeByte(method.ordinal()).writeLong(comparedBytes);
    }

    public static CatchUpProgress read(ByteBuf in) {
        return new CatchUpProgress(
                Wire.readList(
                        in,
                        SECTIONS_MAX,
                        () -> new Section(Codec.readChunk(in), Wire.readLong(in))),
                Wire.readCode(in, CatchUpMethod.values(), Enum::ordinal),
                Wire.readLong(in));
    }
}

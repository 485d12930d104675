package io.ashlar.replication.wire;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.Max;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.wire.GroupMessage.LearnStart;
import io.netty.buffer.ByteBuf;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The messages of a catch-up that keeps its progress (docs/protocol.md, "Learners"). Copies and the
 * end are {@link GroupMessage}s of every format version.
 */
public sealed interface CatchUpMessage extends GroupMessage {
    int FORMAT_VERSION = 5;
    int FIRST_TYPE = 0x0130;
    int LAST_TYPE = 0x013C;

    int CHANGES_MAX = 1_024;
    int CHUNKS_MAX = 64;

    /** A message that belongs to one catch-up. */
    sealed interface OfAttempt extends CatchUpMessage {
        long primaryEpoch();

        long learnId();
    }

    /**
     * @param blocks those that the chunk may have; must not be modified
     */
    record StoredChunk(ChunkId chunk, BitSet blocks) {}

    /**
     * A {@link Join} of a replica that keeps its progress. The progress says what it lacks of the
     * join's entries.
     */
    @Encoded(type = 0x0130, values = Codec.class, since = FORMAT_VERSION)
    record ResumableJoin(Join join, CatchUpProgress progress)
            implements CatchUpMessage, ResumableJoinCodec {
        @Override
        public PgId pg() {
            return join.pg();
        }

        /** Whether an earlier catch-up was interrupted. */
        public boolean resumes() {
            return join.trusted() >= 0;
        }
    }

    /**
     * Starts a catch-up. The learner adopts the log, and stores what it lacks of it: the progress,
     * and the start's dirty ranges.
     *
     * @param history of the primary's change record, if the learner must keep one too; otherwise
     *     {@link ChangeHistory#NONE}
     */
    @Encoded(type = 0x0131, values = Codec.class, since = FORMAT_VERSION)
    record ResumableStart(
            LearnStart start,
            List<LogEntry> log,
            long committed,
            CatchUpProgress progress,
            ChangeHistory history)
            implements CatchUpMessage, ResumableStartCodec {
        @Override
        public PgId pg() {
            return start.pg();
        }
    }

    /** Confirms that the start, and every earlier write of the learner, is stored. */
    @Encoded(type = 0x0132, values = Codec.class, since = FORMAT_VERSION)
    record Started(PgId pg, long primaryEpoch, long learnId) implements OfAttempt, StartedCodec {}

    /** Either side has ended or refused the catch-up, so the other need not wait for a timeout. */
    @Encoded(type = 0x0133, values = Codec.class, since = FORMAT_VERSION)
    record Aborted(PgId pg, long primaryEpoch, long learnId) implements OfAttempt, AbortedCodec {}

    /**
     * Ranges of the primary's change record that the learner's lacks, for another absent replica.
     */
    @Encoded(type = 0x0134, values = Codec.class, since = FORMAT_VERSION)
    record ChangePage(
            PgId pg, long primaryEpoch, long learnId, @Max(CHANGES_MAX) List<ChangedRange> ranges)
            implements OfAttempt, ChangePageCodec {}

    /** Confirms that the page is stored. */
    @Encoded(type = 0x0135, values = Codec.class, since = FORMAT_VERSION)
    record ChangePageAck(PgId pg, long primaryEpoch, long learnId)
            implements OfAttempt, ChangePageAckCodec {}

    /** Requests the learner's next chunks. */
    @Encoded(type = 0x0136, values = Codec.class, since = FORMAT_VERSION)
    record ListStored(PgId pg, long primaryEpoch, long learnId, Optional<ChunkId> after, int max)
            implements OfAttempt, ListStoredCodec {}

    /** The learner's next chunks, in order. */
    @Encoded(type = 0x0137, values = Codec.class, since = FORMAT_VERSION)
    record StoredPage(
            PgId pg,
            long primaryEpoch,
            long learnId,
            boolean last,
            @Max(CHUNKS_MAX) List<StoredChunk> chunks)
            implements OfAttempt, StoredPageCodec {}

    /** Requests a hash of each of the learner's blocks. */
    @Encoded(type = 0x0138, values = Codec.class, since = FORMAT_VERSION)
    record HashRequest(PgId pg, long primaryEpoch, long learnId, BlockRange range)
            implements OfAttempt, HashRequestCodec {}

    /** The hashes, or none if the blocks cannot be read. */
    @Encoded(type = 0x0139, values = Codec.class, since = FORMAT_VERSION)
    record HashReply(PgId pg, long primaryEpoch, long learnId, BlockRange range, long[] hashes)
            implements OfAttempt, HashReplyCodec {}

    /** A copy of a chunk that has no blocks. It is acknowledged like a copy of one block. */
    @Encoded(type = 0x013A, values = Codec.class, since = FORMAT_VERSION)
    record EraseChunk(PgId pg, long primaryEpoch, long learnId, ChunkId chunk)
            implements OfAttempt, EraseChunkCodec {}

    /**
     * The learner has acknowledged all copies of the chunks before the cursor.
     *
     * @param nextSequence the entry that follows in the stream
     */
    @Encoded(type = 0x013B, values = Codec.class, since = FORMAT_VERSION)
    record CursorNote(
            PgId pg,
            long primaryEpoch,
            long learnId,
            long nextSequence,
            ChunkId cursor,
            long comparedBytes)
            implements OfAttempt, CursorNoteCodec {}

    /**
     * Asks for the minimum rate, because the learner's node has copies of less redundant groups.
     */
    @Encoded(type = 0x013C, values = Codec.class, since = FORMAT_VERSION)
    record YieldRequest(PgId pg, long primaryEpoch, long learnId)
            implements OfAttempt, YieldRequestCodec {}

    static CatchUpMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case ResumableJoin.TYPE -> ResumableJoinCodec.decode(in);
            case ResumableStart.TYPE -> ResumableStartCodec.decode(in);
            case Started.TYPE -> StartedCodec.decode(in);
            case Aborted.TYPE -> AbortedCodec.decode(in);
            case ChangePage.TYPE -> ChangePageCodec.decode(in);
            case ChangePageAck.TYPE -> ChangePageAckCodec.decode(in);
            case ListStored.TYPE -> ListStoredCodec.decode(in);
            case StoredPage.TYPE -> StoredPageCodec.decode(in);
            case HashRequest.TYPE -> HashRequestCodec.decode(in);
            case HashReply.TYPE -> HashReplyCodec.decode(in);
            case EraseChunk.TYPE -> EraseChunkCodec.decode(in);
            case CursorNote.TYPE -> CursorNoteCodec.decode(in);
            case YieldRequest.TYPE -> YieldRequestCodec.decode(in);
            default -> throw new WireFormatException("no group message of type " + type);
        };
    }
}

package io.ashlar.replication.wire;

import io.ashlar.chunkstore.ChangedRange;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.Max;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.wire.CatchUpMessage.LearnStart;
import io.netty.buffer.ByteBuf;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The messages of a catch-up (docs/dev/protocol.md, "Learners"). Copies and the end are in {@link
 * GroupMessage}.
 */
public sealed interface CatchUpMessage extends GroupMessage {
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
     * Describes the replica of a non-member.
     *
     * @param joinId increases with each request of the process
     * @param targetsIndex the index of the targets under which it joins
     * @param device the replica's device, to which its membership will be bound
     * @param committed its commit point
     * @param trusted 0 if an earlier catch-up or move is incomplete, else -1
     * @param allDirty the same, as a boolean; not evaluated
     * @param dirty further ranges that may be out of date
     */
    record Join(
            PgId pg,
            long joinId,
            long targetsIndex,
            long copyBytesMax,
            DeviceId device,
            List<LogEntry> entries,
            long committed,
            long trusted,
            boolean allDirty,
            List<BlockRange> dirty) {}

    /**
     * Identifies a catch-up. From its start on, the learner receives every entry as well as copies.
     *
     * @param incarnation the process that sent the Join
     * @param joinId the id of that Join
     * @param learnId identifies this attempt
     * @param full whether it visits all that the group stores; not evaluated
     * @param match the last entry that the learner shares with the primary, or 0
     * @param dirty the ranges missing until it has caught up
     * @param nextSequence the first entry that it will receive
     * @param device the device that the Join described. A process that has since moved the replica
     *     must ignore the message
     */
    record LearnStart(
            PgId pg,
            DeviceId device,
            long epoch,
            long primaryEpoch,
            long incarnation,
            long joinId,
            long learnId,
            boolean full,
            long match,
            long nextSequence,
            List<BlockRange> dirty) {}

    /**
     * A non-member's request to become a learner. The progress says what it lacks of the join's
     * entries.
     */
    @Encoded(type = 0x0130, values = Codec.class)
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
    @Encoded(type = 0x0131, values = Codec.class)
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
    @Encoded(type = 0x0132, values = Codec.class)
    record Started(PgId pg, long primaryEpoch, long learnId) implements OfAttempt, StartedCodec {}

    /** Either side has ended or refused the catch-up, so the other need not wait for a timeout. */
    @Encoded(type = 0x0133, values = Codec.class)
    record Aborted(PgId pg, long primaryEpoch, long learnId) implements OfAttempt, AbortedCodec {}

    /**
     * Ranges of the primary's change record that the learner's lacks, for another absent replica.
     */
    @Encoded(type = 0x0134, values = Codec.class)
    record ChangePage(
            PgId pg, long primaryEpoch, long learnId, @Max(CHANGES_MAX) List<ChangedRange> ranges)
            implements OfAttempt, ChangePageCodec {}

    /** Confirms that the page is stored. */
    @Encoded(type = 0x0135, values = Codec.class)
    record ChangePageAck(PgId pg, long primaryEpoch, long learnId)
            implements OfAttempt, ChangePageAckCodec {}

    /** Requests the learner's next chunks. */
    @Encoded(type = 0x0136, values = Codec.class)
    record ListStored(PgId pg, long primaryEpoch, long learnId, Optional<ChunkId> after, int max)
            implements OfAttempt, ListStoredCodec {}

    /** The learner's next chunks, in order. */
    @Encoded(type = 0x0137, values = Codec.class)
    record StoredPage(
            PgId pg,
            long primaryEpoch,
            long learnId,
            boolean last,
            @Max(CHUNKS_MAX) List<StoredChunk> chunks)
            implements OfAttempt, StoredPageCodec {}

    /** Requests a hash of each of the learner's blocks. */
    @Encoded(type = 0x0138, values = Codec.class)
    record HashRequest(PgId pg, long primaryEpoch, long learnId, BlockRange range)
            implements OfAttempt, HashRequestCodec {}

    /** The hashes, or none if the blocks cannot be read. */
    @Encoded(type = 0x0139, values = Codec.class)
    record HashReply(PgId pg, long primaryEpoch, long learnId, BlockRange range, long[] hashes)
            implements OfAttempt, HashReplyCodec {}

    /** A copy of a chunk that has no blocks. It is acknowledged like a copy of one block. */
    @Encoded(type = 0x013A, values = Codec.class)
    record EraseChunk(PgId pg, long primaryEpoch, long learnId, ChunkId chunk)
            implements OfAttempt, EraseChunkCodec {}

    /**
     * The learner has acknowledged all copies of the chunks before the cursor.
     *
     * @param nextSequence the entry that follows in the stream
     */
    @Encoded(type = 0x013B, values = Codec.class)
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
    @Encoded(type = 0x013C, values = Codec.class)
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

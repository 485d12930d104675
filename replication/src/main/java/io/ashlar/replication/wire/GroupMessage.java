package io.ashlar.replication.wire;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.As;
import io.ashlar.common.BlockRange;
import io.ashlar.common.PgId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;
import java.util.List;

/** A message between two replicas of a placement group. */
public sealed interface GroupMessage extends PeerMessage
        permits GroupMessage.Prepare,
                GroupMessage.PrepareAck,
                GroupMessage.ReconcileRequest,
                GroupMessage.ReconcileReply,
                GroupMessage.Copy,
                GroupMessage.CopyAck,
                GroupMessage.LearnDone,
                GroupMessage.LearnDoneAck,
                GroupMessage.LearnWait,
                GroupMessage.CommitNote,
                GroupMessage.Fetch,
                GroupMessage.FetchReply,
                GroupMessage.Resign,
                GroupMessage.ReadLeaseRequest,
                GroupMessage.ReadLeaseGrant,
                GroupMessage.ShortReadLeaseGrant,
                GroupMessage.Recall,
                GroupMessage.Returned,
                ForwardMessage,
                ReconcileAfterSplit,
                ScrubMessage,
                CatchUpMessage {
    int FIRST_TYPE = 0x0101;
    int LAST_TYPE = CatchUpMessage.LAST_TYPE;

    PgId pg();

    @Override
    default Flow flow() {
        return Flow.ofGroup(pg());
    }

    /**
     * Replicates an entry. The receiver verifies the data's checksums.
     *
     * @param epoch the sender's configuration epoch
     * @param primaryEpoch the epoch in which the sender's term began
     * @param leadFirstSequence the first sequence number of that term
     * @param committed the commit point
     * @param cached whether the entry may be acknowledged without fsync
     */
    record Prepare(
            PgId pg,
            long epoch,
            long primaryEpoch,
            long leadFirstSequence,
            long committed,
            LogEntry entry,
            Blocks blocks,
            boolean cached)
            implements GroupMessage {
        static final int TYPE = 0x0101;

        @Override
        public Flow flow() {
            return Flow.ofGroup(pg, entry.range().chunk().volume());
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch)
                    .writeLong(primaryEpoch)
                    .writeLong(leadFirstSequence)
                    .writeLong(committed);
            Codec.writeEntry(out, entry, cached);
            Codec.writeBlocks(out, blocks);
        }

        @Override
        public int selfCheckedBytes() {
            return blocks.data().length();
        }

        static Prepare decode(ByteBuf in) {
            PgId pg = Codec.readPg(in);
            long epoch = Wire.readLong(in);
            long primaryEpoch = Wire.readLong(in);
            long leadFirstSequence = Wire.readLong(in);
            long committed = Wire.readLong(in);
            boolean cached = Codec.mayBeCached(in);
            Prepare prepare =
                    new Prepare(
                            pg,
                            epoch,
                            primaryEpoch,
                            leadFirstSequence,
                            committed,
                            Codec.readEntry(in, cached),
                            Codec.readBlocks(in),
                            cached);
            int expected =
                    prepare.entry.kind() == LogEntry.Kind.WRITE ? prepare.entry.range().count() : 0;
            if (prepare.blocks.count() != expected) {
                throw new WireFormatException(
                        prepare.entry
                                + " with "
                                + prepare.blocks.count()
                                + " blocks, not "
                                + expected);
            }
            return prepare;
        }
    }

    /**
     * Acknowledges the term's entries up to a sequence number. They are durable, or cached if that
     * is allowed.
     *
     * @param durable that sequence number
     * @param next the sequence number that the member expects next; lower than the last one sent if
     *     messages were lost
     * @param failed the member cannot store any more, and must be removed
     */
    @Encoded(type = 0x0102, values = Codec.class)
    record PrepareAck(
            PgId pg, long epoch, long primaryEpoch, long durable, long next, boolean failed)
            implements GroupMessage, PrepareAckCodec {}

    /**
     * Requests a member's promise for the epoch, and its entries above {@code committed}.
     *
     * @param incarnation the member's process. Another process on the same node ignores the
     *     request, since its log may have a gap
     */
    @Encoded(type = 0x0103, values = Codec.class)
    record ReconcileRequest(
            PgId pg, long epoch, long primaryEpoch, long incarnation, long committed)
            implements GroupMessage, ReconcileRequestCodec {}

    /** A member's promise, with its entries above the requested commit point. */
    @Encoded(type = 0x0104, values = Codec.class)
    record ReconcileReply(
            PgId pg, long epoch, long primaryEpoch, long lastSequence, List<LogEntry> entries)
            implements GroupMessage, ReconcileReplyCodec {}

    /**
     * A range's contents for a learner, as of this point in the entry stream.
     *
     * @param blocks empty if no member has them intact, in which case the learner marks them as
     *     lost. Zero blocks are not transmitted
     */
    @Encoded(type = 0x0108, values = Codec.class)
    record Copy(
            PgId pg,
            long epoch,
            long primaryEpoch,
            long learnId,
            BlockRange range,
            @As("Sparse") Blocks blocks)
            implements GroupMessage, CopyCodec {

        public boolean isLost() {
            return blocks.count() == 0;
        }

        static Copy decode(ByteBuf in) {
            Copy copy = CopyCodec.decode(in);
            if (copy.blocks.count() != copy.range.count() && !copy.isLost()) {
                throw new WireFormatException(
                        "copy of " + copy.range + " with " + copy.blocks.count() + " blocks");
            }
            return copy;
        }
    }

    /** Confirms that a copy is durable on the learner. Copies are acknowledged in order. */
    @Encoded(type = 0x0109, values = Codec.class)
    record CopyAck(PgId pg, long learnId, int bytes) implements GroupMessage, CopyAckCodec {}

    /**
     * Ends the copy phase.
     *
     * @param entries the primary's newest entry, if it has any
     */
    @Encoded(type = 0x010A, values = Codec.class)
    record LearnDone(
            PgId pg,
            long epoch,
            long primaryEpoch,
            long learnId,
            long committed,
            List<LogEntry> entries)
            implements GroupMessage, LearnDoneCodec {}

    /** Confirms that the learner has durably caught up. */
    @Encoded(type = 0x010B, values = Codec.class)
    record LearnDoneAck(PgId pg, long learnId) implements GroupMessage, LearnDoneAckCodec {}

    /**
     * The primary's keepalive during a catch-up. The learner replies with an empty {@link CopyAck}.
     */
    @Encoded(type = 0x010F, values = Codec.class)
    record LearnWait(PgId pg, long learnId) implements GroupMessage, LearnWaitCodec {}

    /** Announces the commit point, when there is no entry to carry it. */
    @Encoded(type = 0x010C, values = Codec.class)
    record CommitNote(PgId pg, long epoch, long primaryEpoch, long committed)
            implements GroupMessage, CommitNoteCodec {}

    /**
     * Reports that the sender's blocks are corrupt. From a primary, it requests a member's copy.
     * From a secondary, with {@code fetchId} 0, it requests that the primary rewrite them.
     */
    @Encoded(type = 0x010D, values = Codec.class)
    record Fetch(PgId pg, long epoch, long fetchId, BlockRange range)
            implements GroupMessage, FetchCodec {

        /** Primaries number their fetches from 1. */
        private static final long REPAIR_ID = 0;

        public static Fetch repairRequest(PgId pg, long primaryEpoch, BlockRange range) {
            return new Fetch(pg, primaryEpoch, REPAIR_ID, range);
        }

        public boolean isRepairRequest() {
            return fetchId == REPAIR_ID;
        }
    }

    /** The member's blocks, or none if they are corrupt too. */
    @Encoded(type = 0x010E, values = Codec.class)
    record FetchReply(PgId pg, long epoch, long fetchId, Blocks blocks)
            implements GroupMessage, FetchReplyCodec {}

    /**
     * The primary has permanently ended its term, and serves and acknowledges nothing more. Any
     * secondary may take over immediately, without a grace period.
     */
    @Encoded(type = 0x0118, values = Codec.class)
    record Resign(PgId pg, long epoch) implements GroupMessage, ResignCodec {}

    /**
     * A secondary's request for a read lease.
     *
     * @param primaryEpoch the term that it follows
     * @param sentNanos its clock; the lease starts at this time
     * @param viewIndex the log index of its view
     */
    @Encoded(type = 0x0110, values = Codec.class)
    record ReadLeaseRequest(PgId pg, long primaryEpoch, long sentNanos, long viewIndex)
            implements GroupMessage, ReadLeaseRequestCodec {}

    /**
     * Grants a read lease.
     *
     * @param incarnation the requesting process; the grant is not valid for its successor
     * @param sentNanos echoed from the request
     */
    @Encoded(type = 0x0111, values = Codec.class)
    record ReadLeaseGrant(PgId pg, long primaryEpoch, long incarnation, long sentNanos)
            implements GroupMessage, ReadLeaseGrantCodec {}

    /** Grants a read lease of the fast timers' duration. */
    @Encoded(type = 0x0119, values = Codec.class)
    record ShortReadLeaseGrant(ReadLeaseGrant grant)
            implements GroupMessage, ShortReadLeaseGrantCodec {

        @Override
        public PgId pg() {
            return grant.pg();
        }
    }

    /** Recalls a read lease. The secondary must acknowledge. */
    @Encoded(type = 0x0112, values = Codec.class)
    record Recall(PgId pg, long primaryEpoch, long incarnation, long recallId)
            implements GroupMessage, RecallCodec {}

    /** Confirms that the secondary has dropped its read lease. */
    @Encoded(type = 0x0113, values = Codec.class)
    record Returned(PgId pg, long primaryEpoch, long recallId)
            implements GroupMessage, ReturnedCodec {}

    static GroupMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case Prepare.TYPE -> Prepare.decode(in);
            case PrepareAck.TYPE -> PrepareAckCodec.decode(in);
            case ReconcileRequest.TYPE -> ReconcileRequestCodec.decode(in);
            case ReconcileReply.TYPE -> ReconcileReplyCodec.decode(in);
            case Copy.TYPE -> Copy.decode(in);
            case CopyAck.TYPE -> CopyAckCodec.decode(in);
            case LearnDone.TYPE -> LearnDoneCodec.decode(in);
            case LearnDoneAck.TYPE -> LearnDoneAckCodec.decode(in);
            case LearnWait.TYPE -> LearnWaitCodec.decode(in);
            case CommitNote.TYPE -> CommitNoteCodec.decode(in);
            case Fetch.TYPE -> FetchCodec.decode(in);
            case FetchReply.TYPE -> FetchReplyCodec.decode(in);
            case Resign.TYPE -> ResignCodec.decode(in);
            case ReadLeaseRequest.TYPE -> ReadLeaseRequestCodec.decode(in);
            case ReadLeaseGrant.TYPE -> ReadLeaseGrantCodec.decode(in);
            case ShortReadLeaseGrant.TYPE -> ShortReadLeaseGrantCodec.decode(in);
            case Recall.TYPE -> RecallCodec.decode(in);
            case Returned.TYPE -> ReturnedCodec.decode(in);
            case ForwardMessage.PrepareByReference.TYPE ->
                    ForwardMessage.PrepareByReference.decode(in);
            case ForwardMessage.DataMissing.TYPE -> DataMissingCodec.decode(in);
            case ReconcileAfterSplit.TYPE -> ReconcileAfterSplitCodec.decode(in);
            default ->
                    type < CatchUpMessage.FIRST_TYPE
                            ? ScrubMessage.decode(type, in)
                            : CatchUpMessage.decode(type, in);
        };
    }
}

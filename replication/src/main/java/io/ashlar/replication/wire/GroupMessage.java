package io.ashlar.replication.wire;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.FormatVersion;
import io.ashlar.common.PgId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/** A message between two replicas of a placement group. */
public sealed interface GroupMessage extends PeerMessage
        permits GroupMessage.Prepare,
                GroupMessage.PrepareAck,
                GroupMessage.ReconcileRequest,
                GroupMessage.ReconcileReply,
                GroupMessage.Join,
                GroupMessage.LearnStart,
                GroupMessage.Inventory,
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
                ScrubMessage {
    int FIRST_TYPE = 0x0101;
    int LAST_TYPE = ScrubMessage.LAST_TYPE;

    PgId pg();

    @Override
    default Flow flow() {
        return Flow.ofGroup(pg(), null);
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
    record PrepareAck(
            PgId pg, long epoch, long primaryEpoch, long durable, long next, boolean failed)
            implements GroupMessage {
        static final int TYPE = 0x0102;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch)
                    .writeLong(primaryEpoch)
                    .writeLong(durable)
                    .writeLong(next)
                    .writeBoolean(failed);
        }

        static PrepareAck decode(ByteBuf in) {
            return new PrepareAck(
                    Codec.readPg(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readBoolean(in));
        }
    }

    /**
     * Requests a member's promise for the epoch, and its entries above {@code committed}.
     *
     * @param incarnation the member's process. Another process on the same node ignores the
     *     request, since its log may have a gap
     */
    record ReconcileRequest(
            PgId pg, long epoch, long primaryEpoch, long incarnation, long committed)
            implements GroupMessage {
        static final int TYPE = 0x0103;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch)
                    .writeLong(primaryEpoch)
                    .writeLong(incarnation)
                    .writeLong(committed);
        }

        static ReconcileRequest decode(ByteBuf in) {
            return new ReconcileRequest(
                    Codec.readPg(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in));
        }
    }

    /** A member's promise, with its entries above the requested commit point. */
    record ReconcileReply(
            PgId pg, long epoch, long primaryEpoch, long lastSequence, List<LogEntry> entries)
            implements GroupMessage {
        static final int TYPE = 0x0104;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch).writeLong(primaryEpoch).writeLong(lastSequence);
            Codec.writeEntries(out, entries);
        }

        static ReconcileReply decode(ByteBuf in) {
            return new ReconcileReply(
                    Codec.readPg(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Codec.readEntries(in));
        }
    }

    /**
     * A non-member's request to become a learner, describing its replica.
     *
     * @param joinId increases with each request of the process
     * @param targetsIndex the index of the targets under which it joins
     * @param device the replica's device, to which its membership will be bound
     * @param committed its commit point
     * @param trusted its log matches the group's only up to here; -1 if all of it does
     * @param allDirty whether any block may be out of date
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
            List<BlockRange> dirty)
            implements GroupMessage {
        static final int TYPE = 0x0105;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(joinId).writeLong(targetsIndex).writeLong(copyBytesMax);
            Wire.writeUuid(out, device.value());
            Codec.writeEntries(out, entries);
            out.writeLong(committed).writeLong(trusted).writeBoolean(allDirty);
            Codec.writeRanges(out, dirty);
        }

        static Join decode(ByteBuf in) {
            return new Join(
                    Codec.readPg(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    new DeviceId(Wire.readUuid(in)),
                    Codec.readEntries(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readBoolean(in),
                    Codec.readRanges(in));
        }
    }

    /**
     * Starts a catch-up. From here on, the learner receives every entry as well as copies.
     *
     * @param incarnation the process that sent the Join
     * @param joinId the id of that Join
     * @param learnId identifies this attempt
     * @param full the logs do not overlap, so the learner must send its inventory
     * @param match the learner keeps its log up to here
     * @param dirty the ranges missing until it has caught up, unless {@code full}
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
            List<BlockRange> dirty)
            implements GroupMessage {
        static final int TYPE = 0x0106;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            Wire.writeUuid(out, device.value());
            out.writeLong(epoch).writeLong(primaryEpoch).writeLong(incarnation).writeLong(joinId);
            out.writeLong(learnId).writeBoolean(full);
            out.writeLong(match).writeLong(nextSequence);
            Codec.writeRanges(out, dirty);
        }

        static LearnStart decode(ByteBuf in) {
            return new LearnStart(
                    Codec.readPg(in),
                    new DeviceId(Wire.readUuid(in)),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readBoolean(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Codec.readRanges(in));
        }
    }

    /** Digests of a part of the learner's chunks. */
    record Inventory(PgId pg, long learnId, boolean last, List<ChunkDigest> chunks)
            implements GroupMessage {
        static final int TYPE = 0x0107;

        /** Maximum chunks per message. */
        public static final int CHUNKS_MAX = 4_096;

        public record ChunkDigest(ChunkId chunk, long digest) {}

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(learnId).writeBoolean(last).writeInt(chunks.size());
            for (ChunkDigest chunk : chunks) {
                Codec.writeChunk(out, chunk.chunk);
                out.writeLong(chunk.digest);
            }
        }

        static Inventory decode(ByteBuf in) {
            PgId pg = Codec.readPg(in);
            long learnId = Wire.readLong(in);
            boolean last = Wire.readBoolean(in);
            int count = Wire.readCount(in, CHUNKS_MAX, 32);
            List<ChunkDigest> chunks = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                chunks.add(new ChunkDigest(Codec.readChunk(in), Wire.readLong(in)));
            }
            return new Inventory(pg, learnId, last, chunks);
        }
    }

    /**
     * A range's contents for a learner, as of this point in the entry stream.
     *
     * @param blocks empty if no member has them intact, in which case the learner marks them as
     *     lost. Zero blocks are not transmitted
     */
    record Copy(
            PgId pg, long epoch, long primaryEpoch, long learnId, BlockRange range, Blocks blocks)
            implements GroupMessage {
        static final int TYPE = 0x0108;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch).writeLong(primaryEpoch).writeLong(learnId);
            Codec.writeRange(out, range);
            Codec.writeSparse(out, blocks);
        }

        public boolean isLost() {
            return blocks.count() == 0;
        }

        static Copy decode(ByteBuf in) {
            Copy copy =
                    new Copy(
                            Codec.readPg(in),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Wire.readLong(in),
                            Codec.readRange(in),
                            Codec.readSparse(in));
            if (copy.blocks.count() != copy.range.count() && !copy.isLost()) {
                throw new WireFormatException(
                        "copy of " + copy.range + " with " + copy.blocks.count() + " blocks");
            }
            return copy;
        }
    }

    /** Confirms that a copy is durable on the learner. Copies are acknowledged in order. */
    record CopyAck(PgId pg, long learnId, int bytes) implements GroupMessage {
        static final int TYPE = 0x0109;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(learnId).writeInt(bytes);
        }

        static CopyAck decode(ByteBuf in) {
            return new CopyAck(Codec.readPg(in), Wire.readLong(in), Wire.readInt(in));
        }
    }

    /** Ends the copy phase. The learner adopts this log. */
    record LearnDone(
            PgId pg,
            long epoch,
            long primaryEpoch,
            long learnId,
            long committed,
            List<LogEntry> entries)
            implements GroupMessage {
        static final int TYPE = 0x010A;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch).writeLong(primaryEpoch).writeLong(learnId).writeLong(committed);
            Codec.writeEntries(out, entries);
        }

        static LearnDone decode(ByteBuf in) {
            return new LearnDone(
                    Codec.readPg(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Wire.readLong(in),
                    Codec.readEntries(in));
        }
    }

    /** Confirms that the learner has durably caught up. */
    record LearnDoneAck(PgId pg, long learnId) implements GroupMessage {
        static final int TYPE = 0x010B;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(learnId);
        }

        static LearnDoneAck decode(ByteBuf in) {
            return new LearnDoneAck(Codec.readPg(in), Wire.readLong(in));
        }
    }

    /**
     * The primary's keepalive during a catch-up. The learner replies with an empty {@link CopyAck}.
     */
    record LearnWait(PgId pg, long learnId) implements GroupMessage {
        static final int TYPE = 0x010F;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(learnId);
        }

        static LearnWait decode(ByteBuf in) {
            return new LearnWait(Codec.readPg(in), Wire.readLong(in));
        }
    }

    /** Announces the commit point, when there is no entry to carry it. */
    record CommitNote(PgId pg, long epoch, long primaryEpoch, long committed)
            implements GroupMessage {
        static final int TYPE = 0x010C;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch).writeLong(primaryEpoch).writeLong(committed);
        }

        static CommitNote decode(ByteBuf in) {
            return new CommitNote(
                    Codec.readPg(in), Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    /**
     * Reports that the sender's blocks are corrupt. From a primary, it requests a member's copy.
     * From a secondary, with {@code fetchId} 0, it requests that the primary rewrite them. An older
     * primary sends a {@link FetchReply} instead, which the secondary ignores.
     */
    record Fetch(PgId pg, long epoch, long fetchId, BlockRange range) implements GroupMessage {
        static final int TYPE = 0x010D;

        /** Primaries number their fetches from 1. */
        private static final long REPAIR_ID = 0;

        public static Fetch repairRequest(PgId pg, long primaryEpoch, BlockRange range) {
            return new Fetch(pg, primaryEpoch, REPAIR_ID, range);
        }

        public boolean isRepairRequest() {
            return fetchId == REPAIR_ID;
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch).writeLong(fetchId);
            Codec.writeRange(out, range);
        }

        static Fetch decode(ByteBuf in) {
            return new Fetch(
                    Codec.readPg(in), Wire.readLong(in), Wire.readLong(in), Codec.readRange(in));
        }
    }

    /** The member's blocks, or none if they are corrupt too. */
    record FetchReply(PgId pg, long epoch, long fetchId, Blocks blocks) implements GroupMessage {
        static final int TYPE = 0x010E;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch).writeLong(fetchId);
            Codec.writeBlocks(out, blocks);
        }

        static FetchReply decode(ByteBuf in) {
            return new FetchReply(
                    Codec.readPg(in), Wire.readLong(in), Wire.readLong(in), Codec.readBlocks(in));
        }
    }

    /**
     * The primary has permanently ended its term, and serves and acknowledges nothing more. Any
     * secondary may take over immediately, without a grace period.
     */
    record Resign(PgId pg, long epoch) implements GroupMessage {
        static final int TYPE = 0x0118;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(epoch);
        }

        static Resign decode(ByteBuf in) {
            return new Resign(Codec.readPg(in), Wire.readLong(in));
        }
    }

    /**
     * A secondary's request for a read lease.
     *
     * @param primaryEpoch the term that it follows
     * @param sentNanos its clock; the lease starts at this time
     * @param viewIndex the log index of its view
     */
    record ReadLeaseRequest(PgId pg, long primaryEpoch, long sentNanos, long viewIndex)
            implements GroupMessage {
        static final int TYPE = 0x0110;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(primaryEpoch).writeLong(sentNanos).writeLong(viewIndex);
        }

        static ReadLeaseRequest decode(ByteBuf in) {
            return new ReadLeaseRequest(
                    Codec.readPg(in), Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    /**
     * Grants a read lease.
     *
     * @param incarnation the requesting process; the grant is not valid for its successor
     * @param sentNanos echoed from the request
     */
    record ReadLeaseGrant(PgId pg, long primaryEpoch, long incarnation, long sentNanos)
            implements GroupMessage {
        static final int TYPE = 0x0111;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(primaryEpoch).writeLong(incarnation).writeLong(sentNanos);
        }

        static ReadLeaseGrant decode(ByteBuf in) {
            return new ReadLeaseGrant(
                    Codec.readPg(in), Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    /** Grants a read lease of the fast timers' duration. */
    record ShortReadLeaseGrant(ReadLeaseGrant grant) implements GroupMessage {
        static final int TYPE = 0x0119;

        @Override
        public PgId pg() {
            return grant.pg();
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public int wireVersion() {
            return FormatVersion.numbered(4).wire();
        }

        @Override
        public void encode(ByteBuf out) {
            grant.encode(out);
        }
    }

    /** Recalls a read lease. The secondary must acknowledge. */
    record Recall(PgId pg, long primaryEpoch, long incarnation, long recallId)
            implements GroupMessage {
        static final int TYPE = 0x0112;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(primaryEpoch).writeLong(incarnation).writeLong(recallId);
        }

        static Recall decode(ByteBuf in) {
            return new Recall(
                    Codec.readPg(in), Wire.readLong(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    /** Confirms that the secondary has dropped its read lease. */
    record Returned(PgId pg, long primaryEpoch, long recallId) implements GroupMessage {
        static final int TYPE = 0x0113;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Codec.writePg(out, pg);
            out.writeLong(primaryEpoch).writeLong(recallId);
        }

        static Returned decode(ByteBuf in) {
            return new Returned(Codec.readPg(in), Wire.readLong(in), Wire.readLong(in));
        }
    }

    static GroupMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case Prepare.TYPE -> Prepare.decode(in);
            case PrepareAck.TYPE -> PrepareAck.decode(in);
            case ReconcileRequest.TYPE -> ReconcileRequest.decode(in);
            case ReconcileReply.TYPE -> ReconcileReply.decode(in);
            case Join.TYPE -> Join.decode(in);
            case LearnStart.TYPE -> LearnStart.decode(in);
            case Inventory.TYPE -> Inventory.decode(in);
            case Copy.TYPE -> Copy.decode(in);
            case CopyAck.TYPE -> CopyAck.decode(in);
            case LearnDone.TYPE -> LearnDone.decode(in);
            case LearnDoneAck.TYPE -> LearnDoneAck.decode(in);
            case LearnWait.TYPE -> LearnWait.decode(in);
            case CommitNote.TYPE -> CommitNote.decode(in);
            case Fetch.TYPE -> Fetch.decode(in);
            case FetchReply.TYPE -> FetchReply.decode(in);
            case Resign.TYPE -> Resign.decode(in);
            case ReadLeaseRequest.TYPE -> ReadLeaseRequest.decode(in);
            case ReadLeaseGrant.TYPE -> ReadLeaseGrant.decode(in);
            case ShortReadLeaseGrant.TYPE -> new ShortReadLeaseGrant(ReadLeaseGrant.decode(in));
            case Recall.TYPE -> Recall.decode(in);
            case Returned.TYPE -> Returned.decode(in);
            case ForwardMessage.PrepareByReference.TYPE ->
                    ForwardMessage.PrepareByReference.decode(in);
            case ForwardMessage.DataMissing.TYPE -> ForwardMessage.DataMissing.decode(in);
            case ReconcileAfterSplit.TYPE -> ReconcileAfterSplit.decode(in);
            default -> ScrubMessage.decode(type, in);
        };
    }
}

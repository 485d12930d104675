package io.ashlar.replication.wire;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.codegen.Encoded;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Wire;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PgRequest;
import io.netty.buffer.ByteBuf;

/**
 * Avoids sending a write's data back to the member that forwarded it to the primary
 * (docs/dev/protocol.md, "Forwarded writes").
 */
public sealed interface ForwardMessage extends GroupMessage {
    /**
     * A {@link Prepare} whose data is that of one of the receiver's own requests.
     *
     * @param incarnation of the process that sent the request
     * @param requestId as in its {@link RequestMessage.GroupRequest}
     */
    record PrepareByReference(
            PgId pg,
            long epoch,
            long primaryEpoch,
            long leadFirstSequence,
            long committed,
            LogEntry entry,
            boolean cached,
            long incarnation,
            long requestId)
            implements ForwardMessage {
        static final int TYPE = 0x0114;

        public static PrepareByReference of(Prepare prepare, long incarnation, long requestId) {
            return new PrepareByReference(
                    prepare.pg(),
                    prepare.epoch(),
                    prepare.primaryEpoch(),
                    prepare.leadFirstSequence(),
                    prepare.committed(),
                    prepare.entry(),
                    prepare.cached(),
                    incarnation,
                    requestId);
        }

        /** Whether a write has exactly the blocks of the entry. */
        public boolean matches(PgRequest.Write write) {
            return entry.kind() == LogEntry.Kind.WRITE
                    && write.pg().equals(pg)
                    && write.chunk().equals(entry.range().chunk())
                    && write.offset() == entry.range().first() * Sizes.BLOCK_BYTES
                    && write.data().length() == entry.range().count() * Sizes.BLOCK_BYTES;
        }

        /** Returns the equivalent Prepare, given a write that {@link #matches}. */
        public Prepare with(PgRequest.Write write) {
            Blocks blocks = new Blocks(write.data(), write.checksums());
            return new Prepare(
                    pg, epoch, primaryEpoch, leadFirstSequence, committed, entry, blocks, cached);
        }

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
            out.writeLong(epoch).writeLong(primaryEpoch);
            out.writeLong(leadFirstSequence).writeLong(committed);
            Codec.writeEntry(out, entry, cached);
            out.writeLong(incarnation).writeLong(requestId);
        }

        static PrepareByReference decode(ByteBuf in) {
            PgId pg = Codec.readPg(in);
            long epoch = Wire.readLong(in);
            long primaryEpoch = Wire.readLong(in);
            long leadFirstSequence = Wire.readLong(in);
            long committed = Wire.readLong(in);
            boolean cached = Codec.mayBeCached(in);
            return new PrepareByReference(
                    pg,
                    epoch,
                    primaryEpoch,
                    leadFirstSequence,
                    committed,
                    Codec.readEntry(in, cached),
                    cached,
                    Wire.readLong(in),
                    Wire.readLong(in));
        }
    }

    /** The member no longer has the request that an entry referred to. */
    @Encoded(type = 0x0115, values = Codec.class)
    record DataMissing(PgId pg, long primaryEpoch) implements ForwardMessage, DataMissingCodec {}
}

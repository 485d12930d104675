package io.ashlar.replication.wire;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.codegen.Encoded;
import io.ashlar.codegen.Encoded.As;
import io.ashlar.codegen.Encoded.Max;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.netty.buffer.ByteBuf;
import java.util.List;

/** Messages between a group's primary and the nodes that hold its fragments (ADR 45). */
public sealed interface FragmentMessage extends PeerMessage {
    int FIRST_TYPE = 0x0601;
    int LAST_TYPE = 0x0607;

    /** Maximum fragments in a list. */
    int FRAGMENTS_MAX = 1024;

    @Override
    default Flow flow() {
        return Flow.FRAGMENTS;
    }

    /** How a request ended. The ordinal is its code on the wire. */
    enum Status {
        DONE,
        /** The device works, and lacks the blocks or has them corrupt. */
        DAMAGED,
        /** The request was refused, or got no reply. */
        UNAVAILABLE
    }

    /** A whole fragment, and where it is stored. */
    record Put(long id, DeviceId device, @As("Home") PgId home, ChunkId fragment, Blocks blocks) {}

    /**
     * Stores a fragment with the description of its stripe. It is answered when the fragment is
     * durable and was read back.
     *
     * @param isReplacement whether it may use the device's headroom, because the same change of the
     *     map frees at least as much there
     */
    @Encoded(type = 0x0606, values = Codec.class)
    record Store(Blocks description, boolean isReplacement, Put put)
            implements FragmentMessage, StoreCodec {

        @Override
        public int selfCheckedBytes() {
            return put.blocks.data().length();
        }
    }

    /**
     * Asks which fragments of a chunk a device has. The reply's blocks are a {@link FragmentList}.
     */
    @Encoded(type = 0x0607, values = Codec.class)
    record Find(long id, DeviceId device, @As("Home") PgId home, ChunkId chunk)
            implements FragmentMessage, FindCodec {}

    /** Reads blocks of a fragment, or only verifies them and returns their digest. */
    @Encoded(type = 0x0602, values = Codec.class)
    record Get(
            long id,
            DeviceId device,
            @As("Home") PgId home,
            @As("FragmentRange") BlockRange range,
            boolean isOnlyDigest)
            implements FragmentMessage, GetCodec {}

    /** Deletes fragments that no stripe map will name again. It has no reply. */
    @Encoded(type = 0x0603, values = Codec.class)
    record Delete(
            DeviceId device, @As("Home") PgId home, @Max(FRAGMENTS_MAX) List<ChunkId> fragments)
            implements FragmentMessage, DeleteCodec {}

    /**
     * Lists stored fragments to their group's primary, which deletes those that it does not need.
     */
    @Encoded(type = 0x0604, values = Codec.class)
    record Offer(long id, DeviceId device, PgId pg, @Max(FRAGMENTS_MAX) List<ChunkId> fragments)
            implements FragmentMessage, OfferCodec {}

    /**
     * @param incarnation of the process that sent the request
     * @param digest of the blocks; for an {@link Offer}, the number of fragments that are deleted
     */
    @Encoded(type = 0x0605, values = Codec.class)
    record Reply(long incarnation, long id, Status status, int digest, Blocks blocks)
            implements FragmentMessage, ReplyCodec {

        /** A reply without blocks. */
        public static Reply of(long incarnation, long id, Status status, int digest) {
            return new Reply(incarnation, id, status, digest, Blocks.zeros(0));
        }

        @Override
        public int selfCheckedBytes() {
            return blocks.data().length();
        }
    }

    static FragmentMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case Store.TYPE -> StoreCodec.decode(in);
            case Find.TYPE -> FindCodec.decode(in);
            case Get.TYPE -> GetCodec.decode(in);
            case Delete.TYPE -> DeleteCodec.decode(in);
            case Offer.TYPE -> OfferCodec.decode(in);
            case Reply.TYPE -> ReplyCodec.decode(in);
            default -> throw new WireFormatException("message type " + type);
        };
    }
}

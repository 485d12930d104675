package io.ashlar.replication.wire;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.FormatVersion;
import io.ashlar.common.PgId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.Flow;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.coding.Fragment;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/** Messages between a group's primary and the nodes that hold its fragments (ADR 45). */
public sealed interface FragmentMessage extends PeerMessage {
    int FIRST_TYPE = 0x0601;
    int LAST_TYPE = 0x0607;

    /** Maximum fragments in a list. */
    int FRAGMENTS_MAX = 1024;

    @Override
    default int wireVersion() {
        return 6;
    }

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

    /** Stores a whole fragment. It is answered when the fragment is durable and was read back. */
    record Put(long id, DeviceId device, PgId home, ChunkId fragment, Blocks blocks)
            implements FragmentMessage {
        static final int TYPE = 0x0601;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            writeHead(out, id, device, home);
            Codec.writeChunk(out, fragment);
            Codec.writeBlocks(out, blocks);
        }

        @Override
        public int selfCheckedBytes() {
            return blocks.data().length();
        }
    }

    /**
     * A put that also stores the description of the fragment's stripe.
     *
     * @param isReplacement whether it may use the device's headroom, because the same change of the
     *     map frees at least as much there
     */
    record Store(Blocks description, boolean isReplacement, Put put) implements FragmentMessage {
        static final int TYPE = 0x0606;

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
            Codec.writeBlocks(out, description);
            out.writeBoolean(isReplacement);
            put.encode(out);
        }

        @Override
        public int selfCheckedBytes() {
            return put.selfCheckedBytes();
        }
    }

    /**
     * Asks which fragments of a chunk a device has. The reply's blocks are a {@link FragmentList}.
     */
    record Find(long id, DeviceId device, PgId home, ChunkId chunk) implements FragmentMessage {
        static final int TYPE = 0x0607;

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
            writeHead(out, id, device, home);
            Codec.writeChunk(out, chunk);
        }
    }

    /** Reads blocks of a fragment, or only verifies them and returns their digest. */
    record Get(long id, DeviceId device, PgId home, BlockRange range, boolean isOnlyDigest)
            implements FragmentMessage {
        static final int TYPE = 0x0602;

        @Override
        public int wireVersion() {
            return FormatVersion.numbered(range.end() > Fragment.BLOCKS_MAX ? 4 : 3).wire();
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            writeHead(out, id, device, home);
            Codec.writeRange(out, range);
            out.writeBoolean(isOnlyDigest);
        }
    }

    /** Deletes fragments that no stripe map will name again. It has no reply. */
    record Delete(DeviceId device, PgId home, List<ChunkId> fragments) implements FragmentMessage {
        static final int TYPE = 0x0603;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            Wire.writeUuid(out, device.value());
            Codec.writePg(out, home);
            writeFragments(out, fragments);
        }
    }

    /**
     * Lists stored fragments to their group's primary, which deletes those that it does not need.
     */
    record Offer(long id, DeviceId device, PgId pg, List<ChunkId> fragments)
            implements FragmentMessage {
        static final int TYPE = 0x0604;

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            writeHead(out, id, device, pg);
            writeFragments(out, fragments);
        }
    }

    /**
     * @param incarnation of the process that sent the request
     * @param digest of the blocks; for an {@link Offer}, the number of fragments that are deleted
     */
    record Reply(long incarnation, long id, Status status, int digest, Blocks blocks)
            implements FragmentMessage {
        static final int TYPE = 0x0605;

        /** A reply without blocks. */
        public static Reply of(long incarnation, long id, Status status, int digest) {
            return new Reply(incarnation, id, status, digest, Blocks.zeros(0));
        }

        @Override
        public int type() {
            return TYPE;
        }

        @Override
        public void encode(ByteBuf out) {
            out.writeLong(incarnation).writeLong(id).writeByte(status.ordinal()).writeInt(digest);
            Codec.writeBlocks(out, blocks);
        }

        @Override
        public int selfCheckedBytes() {
            return blocks.data().length();
        }
    }

    static FragmentMessage decode(int type, ByteBuf in) {
        return switch (type) {
            case Put.TYPE -> readPut(in);
            case Store.TYPE -> new Store(Codec.readBlocks(in), Wire.readBoolean(in), readPut(in));
            case Find.TYPE ->
                    new Find(Wire.readLong(in), readDevice(in), readHome(in), Codec.readChunk(in));
            case Get.TYPE ->
                    new Get(
                            Wire.readLong(in),
                            readDevice(in),
                            readHome(in),
                            readRange(in),
                            Wire.readBoolean(in));
            case Delete.TYPE -> new Delete(readDevice(in), readHome(in), readFragments(in));
            case Offer.TYPE ->
                    new Offer(
                            Wire.readLong(in), readDevice(in), Codec.readPg(in), readFragments(in));
            case Reply.TYPE ->
                    new Reply(
                            Wire.readLong(in),
                            Wire.readLong(in),
                            readStatus(in),
                            Wire.readInt(in),
                            Codec.readBlocks(in));
            default -> throw new WireFormatException("message type " + type);
        };
    }

    private static Put readPut(ByteBuf in) {
        return new Put(
                Wire.readLong(in),
                readDevice(in),
                readHome(in),
                Codec.readChunk(in),
                Codec.readBlocks(in));
    }

    private static void writeHead(ByteBuf out, long id, DeviceId device, PgId pg) {
        Wire.writeUuid(out.writeLong(id), device.value());
        Codec.writePg(out, pg);
    }

    private static void writeFragments(ByteBuf out, List<ChunkId> fragments) {
        out.writeInt(fragments.size());
        fragments.forEach(fragment -> Codec.writeChunk(out, fragment));
    }

    private static DeviceId readDevice(ByteBuf in) {
        return new DeviceId(Wire.readUuid(in));
    }

    private static PgId readHome(ByteBuf in) {
        PgId home = Codec.readPg(in);
        if (!Fragment.isHome(home)) {
            throw new WireFormatException("fragments in placement group " + home);
        }
        return home;
    }

    private static BlockRange readRange(ByteBuf in) {
        BlockRange range = Codec.readRange(in);
        if (range.count() > Fragment.BLOCKS_MAX
                || range.end() > Fragment.BLOCKS_MAX + Fragment.DESCRIPTION_BLOCKS_MAX) {
            throw new WireFormatException("blocks " + range + " of a fragment");
        }
        return range;
    }

    private static List<ChunkId> readFragments(ByteBuf in) {
        List<ChunkId> fragments = new ArrayList<>();
        for (int left = Wire.readCount(in, FRAGMENTS_MAX, 3 * Long.BYTES); left > 0; left--) {
            fragments.add(Codec.readChunk(in));
        }
        return fragments;
    }

    private static Status readStatus(ByteBuf in) {
        int code = Wire.readByte(in);
        if (code >= Status.values().length) {
            throw new WireFormatException("status " + code);
        }
        return Status.values()[code];
    }
}

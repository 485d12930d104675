package io.ashlar.replication.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A stripe map as blocks, big-endian and padded with zeros.
 *
 * <pre>
 * map       magic(4) length(4) crc32c(4) stripes(4) stripe...    length and CRC cover what follows them
 * stripe    data(1) parity(1) fragment... extents(4) extent... blocks(4) checksum(4)...
 * fragment  device(16) number(8) digest(4)
 * extent    layer(8) first(2) count(2) position(2)
 * </pre>
 *
 * A missing fragment has the nil UUID as its device. Each fragment is stored with a map of its own
 * stripe, unless it was written before format version 4.
 */
public final class StripeMapCodec {
    /** "ASM1". */
    private static final int MAGIC = 0x41534D31;

    private static final int HEADER_BYTES = 12;
    private static final int STRIPE_BYTES_MIN = 10;
    private static final int EXTENT_BYTES = 14;

    private StripeMapCodec() {}

    /** No blocks for an empty map. */
    public static Blocks encode(StripeMap map) {
        if (map.isEmpty()) {
            return Blocks.checksummed(Payload.EMPTY);
        }
        ByteBuf out = Unpooled.buffer().writeZero(HEADER_BYTES).writeInt(map.stripes().size());
        map.stripes().forEach(stripe -> write(out, stripe));
        int length = out.writerIndex() - HEADER_BYTES;
        byte[] bytes =
                new byte[Math.ceilDiv(out.writerIndex(), Sizes.BLOCK_BYTES) * Sizes.BLOCK_BYTES];
        out.getBytes(0, bytes, 0, out.writerIndex());
        Payload payload = Payload.of(bytes);
        ByteBuffer.wrap(bytes)
                .putInt(MAGIC)
                .putInt(length)
                .putInt(payload.crc32c(HEADER_BYTES, length));
        return Blocks.checksummed(payload);
    }

    /** The most blocks that a map can take once dead blocks have split its extents. */
    public static int blocksMax(StripeMap map) {
        long extents = map.stripes().stream().mapToLong(stripe -> stripe.liveBlocks() / 2).sum();
        return encode(map).count() + (int) Math.ceilDiv(extents * EXTENT_BYTES, Sizes.BLOCK_BYTES);
    }

    /**
     * A map is written by one entry, and lies within its chunk, even after dead blocks have split
     * its extents.
     */
    public static boolean fits(StripeMap map, int chunkBlocks) {
        return blocksMax(map) <= Math.min(chunkBlocks, Fragment.BLOCKS_MAX);
    }

    private static void write(ByteBuf out, Stripe stripe) {
        out.writeByte(stripe.code().data()).writeByte(stripe.code().parity());
        for (Fragment fragment : stripe.fragments()) {
            Wire.writeUuid(out, fragment.device().value());
            out.writeLong(fragment.number()).writeInt(fragment.digest());
        }
        out.writeInt(stripe.extents().size());
        for (Stripe.Extent extent : stripe.extents()) {
            out.writeLong(extent.layer())
                    .writeShort(extent.first())
                    .writeShort(extent.count())
                    .writeShort(extent.position());
        }
        out.writeInt(stripe.checksums().length);
        Arrays.stream(stripe.checksums()).forEach(out::writeInt);
    }

    /** Empty if the blocks are not one whole map, as on a replica that is catching up. */
    public static Optional<StripeMap> decode(Payload blocks) {
        ByteBuf in = Unpooled.wrappedBuffer(blocks.array(), blocks.offset(), blocks.length());
        try {
            if (Wire.readInt(in) != MAGIC) {
                return Optional.empty();
            }
            int length = Wire.readInt(in);
            int checksum = Wire.readInt(in);
            Wire.need(in, length);
            if (blocks.crc32c(HEADER_BYTES, length) != checksum) {
                return Optional.empty();
            }
            List<Stripe> stripes = new ArrayList<>();
            for (int left = Wire.readCount(in, length, STRIPE_BYTES_MIN); left > 0; left--) {
                stripes.add(read(in));
            }
            return Optional.of(new StripeMap(stripes));
        } catch (WireFormatException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Stripe read(ByteBuf in) {
        var code = new ErasureCode(Wire.readByte(in), Wire.readByte(in));
        int blocksMax = code.data() * Fragment.BLOCKS_MAX;
        List<Fragment> fragments = new ArrayList<>();
        while (fragments.size() < code.width()) {
            fragments.add(
                    new Fragment(
                            new DeviceId(Wire.readUuid(in)), Wire.readLong(in), Wire.readInt(in)));
        }
        List<Stripe.Extent> extents = new ArrayList<>();
        for (int left = Wire.readCount(in, blocksMax, EXTENT_BYTES); left > 0; left--) {
            extents.add(
                    new Stripe.Extent(
                            in.readLong(),
                            in.readUnsignedShort(),
                            in.readUnsignedShort(),
                            in.readUnsignedShort()));
        }
        int[] checksums = new int[Wire.readCount(in, blocksMax, Integer.BYTES)];
        Arrays.setAll(checksums, _ -> in.readInt());
        return new Stripe(code, fragments, extents, checksums);
    }
}

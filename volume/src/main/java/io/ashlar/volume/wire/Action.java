package io.ashlar.volume.wire;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationCodec;
import io.ashlar.volume.ByteRange;
import io.ashlar.volume.IoRequest;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/** The operation of one part of a host command: at most one request to one placement group. */
public sealed interface Action {
    /** The smallest unit that hosts address, in bytes. */
    int SECTOR_BYTES = 512;

    /**
     * Reads inside one chunk.
     *
     * @param chunk number of the chunk in the volume
     * @param offset in the chunk, in bytes, a multiple of 512
     * @param length in bytes, a multiple of 512, at most 1 MiB
     */
    record Read(long chunk, int offset, int length) implements Action {}

    /**
     * Writes inside one chunk; units as in {@link Read}.
     *
     * @param checksums CRC-32C of each piece of the data that falls in one 4 KiB block
     */
    record Write(long chunk, int offset, Payload data, int[] checksums) implements Action {}

    /** Sets bits inside one chunk; fields as in {@link Write}. */
    record OrWrite(long chunk, int offset, Payload data, int[] checksums) implements Action {}

    /**
     * Writes one logical block, at the mark's offset, if its contents match.
     *
     * @param checksums the CRC-32C of the compare data and of the write data
     * @param answered earlier commands for this block whose responses the host had received before
     *     sending this one
     */
    record CompareAndWrite(
            long chunk,
            Payload compared,
            Payload data,
            int[] checksums,
            CompareMark mark,
            List<CompareMark.Command> answered)
            implements Action {}

    /** Clears the mark of a command whose response the host has received. */
    record Settle(long chunk, CompareMark mark) implements Action {}

    /** Makes whole 4 KiB blocks of one chunk read as zeros. */
    record Trim(long chunk, int firstBlock, int blocks) implements Action {}

    /**
     * Queries whether an existing copy point (ADR 15) has these ranges' current contents. The reply
     * is its layer, or empty.
     */
    record FindCopyPoint(List<ByteRange> ranges) implements Action {}

    /** Gives the volume a new, empty layer stack. */
    record Format() implements Action {}

    /** Waits for all of the host's earlier admitted writes. */
    record Flush() implements Action {}

    /** Changes the volume's reservations. */
    record ChangeReservations(ReservationChange change) implements Action {}

    /** Returns its access class for reservations. */
    default AccessKind accessKind() {
        return switch (this) {
            case Read _, FindCopyPoint _ -> AccessKind.READ;
            case Write _, OrWrite _, CompareAndWrite _, Trim _, Format _, Flush _ ->
                    AccessKind.WRITE;
            // A settle request refers to an already permitted command, and changes no data.
            case Settle _, ChangeReservations _ -> AccessKind.OTHER;
        };
    }

    /** Whether it may change the volume's contents. */
    default boolean isWriting() {
        return switch (this) {
            case Write _, OrWrite _, CompareAndWrite _, Trim _, Format _ -> true;
            case Read _, FindCopyPoint _, Settle _, Flush _, ChangeReservations _ -> false;
        };
    }

    /** Returns the bytes of data that it transfers. */
    default int dataBytes() {
        return switch (this) {
            case Read read -> read.length();
            case Write write -> write.data().length();
            case OrWrite or -> or.data().length();
            case CompareAndWrite compare -> 2 * compare.data().length();
            case Trim _, Settle _, FindCopyPoint _, Format _, Flush _, ChangeReservations _ -> 0;
        };
    }

    default void encode(ByteBuf out) {
        switch (this) {
            case Read(long chunk, int offset, int length) ->
                    out.writeByte(1).writeLong(chunk).writeInt(offset).writeInt(length);
            case Write(long chunk, int offset, Payload data, int[] checksums) -> {
                out.writeByte(2).writeLong(chunk).writeInt(offset);
                Wire.writePayload(out, data);
                Values.writeChecksums(out, checksums);
            }
            case OrWrite(long chunk, int offset, Payload data, int[] checksums) -> {
                out.writeByte(10).writeLong(chunk).writeInt(offset);
                Wire.writePayload(out, data);
                Values.writeChecksums(out, checksums);
            }
            case Trim(long chunk, int firstBlock, int blocks) ->
                    out.writeByte(3).writeLong(chunk).writeInt(firstBlock).writeInt(blocks);
            case FindCopyPoint(var ranges) -> {
                out.writeByte(11).writeInt(ranges.size());
                ranges.forEach(range -> out.writeLong(range.offset()).writeLong(range.bytes()));
            }
            case Flush() -> out.writeByte(4);
            case Format() -> out.writeByte(12);
            case ChangeReservations(var change) ->
                    ReservationCodec.writeChange(out.writeByte(9), change);
            case CompareAndWrite(
                            long chunk,
                            Payload compared,
                            Payload data,
                            int[] checksums,
                            CompareMark mark,
                            var answered) -> {
                out.writeByte(5).writeLong(chunk);
                mark.encode(out);
                CompareMark.encodeAnswered(out, answered);
                Wire.writePayload(out, compared);
                Wire.writePayload(out, data);
                Values.writeChecksums(out, checksums);
            }
            case Settle(long chunk, CompareMark mark) -> {
                out.writeByte(6).writeLong(chunk);
                mark.encode(out);
            }
        }
    }

    static Action decode(ByteBuf in) {
        int kind = Wire.readByte(in);
        return switch (kind) {
            case 1 -> {
                Read read = new Read(Wire.readLong(in), Wire.readInt(in), Wire.readInt(in));
                checkExtent(read.chunk, read.offset, read.length, Sizes.PAYLOAD_BYTES_MAX);
                yield read;
            }
            case 2 -> decodeWrite(in);
            case 10 -> {
                Write bits = decodeWrite(in);
                yield new OrWrite(bits.chunk, bits.offset, bits.data, bits.checksums);
            }
            case 3 -> {
                Trim trim = new Trim(Wire.readLong(in), Wire.readInt(in), Wire.readInt(in));
                int blocksMax = Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES;
                if (trim.chunk < 0
                        || trim.firstBlock < 0
                        || trim.blocks <= 0
                        || trim.firstBlock > blocksMax - trim.blocks) {
                    throw new WireFormatException("trim " + trim);
                }
                yield trim;
            }
            case 11 -> new FindCopyPoint(decodeRanges(in));
            case 4 -> new Flush();
            case 12 -> new Format();
            case 9 -> new ChangeReservations(ReservationCodec.readChange(in));
            case 5 -> {
                long chunk = Wire.readLong(in);
                CompareMark mark = CompareMark.decode(in);
                checkExtent(chunk, mark.offset(), mark.length(), Sizes.BLOCK_BYTES);
                var answered = CompareMark.decodeAnswered(in);
                Payload compared = Wire.readPayload(in, Sizes.BLOCK_BYTES);
                Payload data = Wire.readPayload(in, Sizes.BLOCK_BYTES);
                int[] checksums = Values.readChecksums(in);
                if (compared.length() != mark.length()
                        || data.length() != mark.length()
                        || checksums.length != 2) {
                    throw new WireFormatException(
                            "comparison of " + compared.length() + " bytes for " + mark);
                }
                yield new CompareAndWrite(chunk, compared, data, checksums, mark, answered);
            }
            case 6 -> {
                long chunk = Wire.readLong(in);
                CompareMark mark = CompareMark.decode(in);
                checkExtent(chunk, mark.offset(), mark.length(), Sizes.BLOCK_BYTES);
                yield new Settle(chunk, mark);
            }
            default -> throw new WireFormatException("action " + kind);
        };
    }

    private static List<ByteRange> decodeRanges(ByteBuf in) {
        int count = Wire.readCount(in, IoRequest.RANGES_MAX, 2 * Long.BYTES);
        List<ByteRange> ranges = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ByteRange range = new ByteRange(Wire.readLong(in), Wire.readLong(in));
            if (range.offset() < 0 || range.bytes() <= 0 || range.end() < 0) {
                throw new WireFormatException(range.toString());
            }
            ranges.add(range);
        }
        return List.copyOf(ranges);
    }

    private static Write decodeWrite(ByteBuf in) {
        long chunk = Wire.readLong(in);
        int offset = Wire.readInt(in);
        Payload data = Wire.readPayload(in, Sizes.PAYLOAD_BYTES_MAX);
        checkExtent(chunk, offset, data.length(), Sizes.PAYLOAD_BYTES_MAX);
        int[] checksums = Values.readChecksums(in);
        if (checksums.length != pieces(offset, data.length())) {
            throw new WireFormatException(
                    checksums.length + " checksums for " + data.length() + " bytes");
        }
        return new Write(chunk, offset, data, checksums);
    }

    /** Returns the number of 4 KiB blocks that a range touches. */
    static int pieces(long offset, int length) {
        int head = (int) (offset % Sizes.BLOCK_BYTES);
        return (head + length + Sizes.BLOCK_BYTES - 1) / Sizes.BLOCK_BYTES;
    }

    private static void checkExtent(long chunk, int offset, int length, int lengthMax) {
        if (chunk < 0
                || offset < 0
                || length <= 0
                || length > lengthMax
                || offset % SECTOR_BYTES != 0
                || length % SECTOR_BYTES != 0
                || offset > Sizes.CHUNK_BYTES_MAX - length) {
            throw new WireFormatException("chunk " + chunk + ", " + offset + "+" + length);
        }
    }
}

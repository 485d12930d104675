package io.ashlar.replication.wire;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.replication.SlowComponent;
import io.ashlar.replication.coding.Fragment;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Encodes the values that messages share. Out-of-range values are rejected as format errors. */
public final class Codec {
    /** Maximum log entries or ranges per message. */
    public static final int ENTRIES_MAX = 16_384;

    private static final int CHUNK_ID_BYTES = 24;
    private static final int RANGE_BYTES = CHUNK_ID_BYTES + 8;
    private static final int ENTRY_BYTES = 17 + RANGE_BYTES;

    /** Flag in an entry's kind: compare marks follow, preceded by a one-byte count. */
    private static final int MARKED = 0x80;

    /**
     * Flag in an entry's kind: the receiver may acknowledge it without fsync. Not set in entry
     * lists.
     */
    private static final int CACHED = 0x40;

    private static final int KIND_AT = 16;

    private static final int BLOCKS_MAX = Sizes.PAYLOAD_BYTES_MAX / Sizes.BLOCK_BYTES;

    private Codec() {}

    public static void writePg(ByteBuf out, PgId pg) {
        out.writeInt(pg.pool()).writeInt(pg.index());
    }

    public static PgId readPg(ByteBuf in) {
        int pool = Wire.readInt(in);
        int index = Wire.readInt(in);
        if (pool <= 0 || index < 0) {
            throw new WireFormatException("placement group " + pool + "." + index);
        }
        return new PgId(pool, index);
    }

    public static void writeChunk(ByteBuf out, ChunkId chunk) {
        out.writeLong(chunk.volume().value()).writeLong(chunk.layer()).writeLong(chunk.index());
    }

    public static ChunkId readChunk(ByteBuf in) {
        long volume = Wire.readLong(in);
        long layer = Wire.readLong(in);
        long index = Wire.readLong(in);
        if (volume <= 0 || layer <= 0 || index < 0) {
            throw new WireFormatException("chunk " + volume + "/" + layer + "/" + index);
        }
        return new ChunkId(new VolumeId(volume), layer, index);
    }

    public static void writeRange(ByteBuf out, BlockRange range) {
        writeChunk(out, range.chunk());
        out.writeInt(range.first()).writeInt(range.count());
    }

    public static BlockRange readRange(ByteBuf in) {
        ChunkId chunk = readChunk(in);
        int first = Wire.readInt(in);
        int count = Wire.readInt(in);
        int blocksMax = Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES;
        if (first < 0 || count <= 0 || first >= blocksMax || count > blocksMax - first) {
            throw new WireFormatException("blocks " + first + "+" + count);
        }
        return new BlockRange(chunk, first, count);
    }

    static void writeNode(ByteBuf out, NodeId node) {
        out.writeShort(node.value());
    }

    static NodeId readNode(ByteBuf in) {
        int node = Wire.readShort(in);
        if (node == 0) {
            throw new WireFormatException("there is no node 0");
        }
        return new NodeId(node);
    }

    static void writeDevice(ByteBuf out, DeviceId device) {
        Wire.writeUuid(out, device.value());
    }

    static DeviceId readDevice(ByteBuf in) {
        return new DeviceId(Wire.readUuid(in));
    }

    static void writeSlowId(ByteBuf out, SlowComponent.Id id) {
        switch (id) {
            case SlowComponent.Node(NodeId node) -> out.writeByte(1).writeShort(node.value());
            case SlowComponent.Link(NodeId lower, NodeId higher) ->
                    out.writeByte(2).writeShort(lower.value()).writeShort(higher.value());
            case SlowComponent.Device(NodeId node, DeviceId device) ->
                    Wire.writeUuid(out.writeByte(3).writeShort(node.value()), device.value());
        }
    }

    static SlowComponent.Id readSlowId(ByteBuf in) {
        int kind = Wire.readByte(in);
        NodeId node = readNode(in);
        return switch (kind) {
            case 1 -> new SlowComponent.Node(node);
            case 2 -> {
                NodeId higher = readNode(in);
                if (higher.compareTo(node) <= 0) {
                    throw new WireFormatException("a link from " + node + " to " + higher);
                }
                yield new SlowComponent.Link(node, higher);
            }
            case 3 -> new SlowComponent.Device(node, new DeviceId(Wire.readUuid(in)));
            default -> throw new WireFormatException("no slow component of kind " + kind);
        };
    }

    static void writeHome(ByteBuf out, PgId home) {
        writePg(out, home);
    }

    static PgId readHome(ByteBuf in) {
        PgId home = readPg(in);
        if (!Fragment.isHome(home)) {
            throw new WireFormatException("fragments in placement group " + home);
        }
        return home;
    }

    static void writeFragmentRange(ByteBuf out, BlockRange range) {
        writeRange(out, range);
    }

    static BlockRange readFragmentRange(ByteBuf in) {
        BlockRange range = readRange(in);
        if (range.count() > Fragment.BLOCKS_MAX
                || range.end() > Fragment.BLOCKS_MAX + Fragment.DESCRIPTION_BLOCKS_MAX) {
            throw new WireFormatException("blocks " + range + " of a fragment");
        }
        return range;
    }

    static void writeStatus(ByteBuf out, FragmentMessage.Status status) {
        out.writeByte(status.ordinal());
    }

    static FragmentMessage.Status readStatus(ByteBuf in) {
        return Wire.readCode(in, FragmentMessage.Status.values(), Enum::ordinal);
    }

    public static void writeRanges(ByteBuf out, List<BlockRange> ranges) {
        out.writeInt(ranges.size());
        for (BlockRange range : ranges) {
            writeRange(out, range);
        }
    }

    public static List<BlockRange> readRanges(ByteBuf in) {
        return Wire.readList(in, ENTRIES_MAX, () -> readRange(in));
    }

    public static void writeEntry(ByteBuf out, LogEntry entry) {
        writeEntry(out, entry, false);
    }

    static void writeEntry(ByteBuf out, LogEntry entry, boolean mayBeCached) {
        boolean isMarked = !entry.marks().isEmpty();
        out.writeLong(entry.epoch()).writeLong(entry.sequence());
        out.writeByte(entry.kind().code() | (isMarked ? MARKED : 0) | (mayBeCached ? CACHED : 0));
        writeRange(out, entry.range());
        if (isMarked) {
            out.writeByte(entry.marks().size());
            entry.marks().forEach(mark -> mark.encode(out));
        }
    }

    public static LogEntry readEntry(ByteBuf in) {
        return readEntry(in, false);
    }

    /** Whether the next entry has the {@code CACHED} flag. */
    static boolean mayBeCached(ByteBuf in) {
        Wire.need(in, ENTRY_BYTES);
        return (in.getByte(in.readerIndex() + KIND_AT) & CACHED) != 0;
    }

    static LogEntry readEntry(ByteBuf in, boolean mayBeCached) {
        long epoch = Wire.readLong(in);
        long sequence = Wire.readLong(in);
        int code = Wire.readByte(in);
        LogEntry.Kind kind = LogEntry.Kind.of(code & ~MARKED & ~(mayBeCached ? CACHED : 0));
        if (epoch <= 0 || sequence <= 0) {
            throw new WireFormatException("entry " + epoch + ":" + sequence);
        }
        BlockRange range = readRange(in);
        return new LogEntry(
                epoch, sequence, kind, range, (code & MARKED) == 0 ? List.of() : readMarks(in));
    }

    private static List<CompareMark> readMarks(ByteBuf in) {
        int count = Wire.readByte(in);
        if (count == 0 || count > in.readableBytes() / CompareMark.BYTES) {
            throw new WireFormatException(count + " marks in " + in.readableBytes() + " bytes");
        }
        List<CompareMark> marks = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            marks.add(CompareMark.decode(in));
        }
        return marks;
    }

    public static void writeEntries(ByteBuf out, List<LogEntry> entries) {
        out.writeInt(entries.size());
        for (LogEntry entry : entries) {
            writeEntry(out, entry);
        }
    }

    public static List<LogEntry> readEntries(ByteBuf in) {
        return Wire.readList(in, ENTRIES_MAX, () -> readEntry(in));
    }

    public static void writeBlocks(ByteBuf out, Blocks blocks) {
        out.writeInt(blocks.count());
        for (int checksum : blocks.checksums()) {
            out.writeInt(checksum);
        }
        Payload data = blocks.data();
        out.writeBytes(data.array(), data.offset(), data.length());
    }

    public static Blocks readBlocks(ByteBuf in) {
        int count = Wire.readCount(in, BLOCKS_MAX, 4 + Sizes.BLOCK_BYTES);
        int[] checksums = readInts(in, count);
        byte[] data = new byte[count * Sizes.BLOCK_BYTES];
        in.readBytes(data);
        return new Blocks(Payload.of(data), checksums);
    }

    /**
     * Writes blocks with a bitmap of those that have data. If any are absent, the count is negative
     * and a second bitmap marks them.
     */
    static void writeSparse(ByteBuf out, Blocks blocks) {
        byte[] set = new byte[mapBytes(blocks.count())];
        byte[] absent = new byte[mapBytes(blocks.count())];
        boolean hasAbsent = false;
        for (int block = 0; block < blocks.count(); block++) {
            if (blocks.isAbsent(block)) {
                hasAbsent = true;
                set(absent, block);
            } else if (!blocks.isZero(block)) {
                set(set, block);
            }
        }
        out.writeInt(hasAbsent ? -blocks.count() : blocks.count());
        out.writeBytes(set);
        if (hasAbsent) {
            out.writeBytes(absent);
        }
        Payload data = blocks.data();
        for (int block = 0; block < blocks.count(); block++) {
            if (isSet(set, block)) {
                out.writeInt(blocks.checksums()[block]);
                out.writeBytes(
                        data.array(), data.offset() + block * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES);
            }
        }
    }

    static Blocks readSparse(ByteBuf in) {
        int signed = Wire.readInt(in);
        if (signed < -BLOCKS_MAX || signed > BLOCKS_MAX) {
            throw new WireFormatException("count " + signed + ", at most " + BLOCKS_MAX);
        }
        int count = Math.abs(signed);
        byte[] set = readMap(in, count);
        byte[] absent = signed < 0 ? readMap(in, count) : new byte[mapBytes(count)];
        Wire.need(in, (long) BitSet.valueOf(set).cardinality() * (4 + Sizes.BLOCK_BYTES));
        int[] checksums = new int[count];
        byte[] data = new byte[count * Sizes.BLOCK_BYTES];
        for (int block = 0; block < count; block++) {
            if (isSet(set, block)) {
                checksums[block] = in.readInt();
                in.readBytes(data, block * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES);
            } else {
                checksums[block] = isSet(absent, block) ? Blocks.ABSENT : Crc32c.OF_ZERO_BLOCK;
            }
        }
        return new Blocks(Payload.of(data), checksums);
    }

    private static byte[] readMap(ByteBuf in, int blocks) {
        Wire.need(in, mapBytes(blocks));
        byte[] map = new byte[mapBytes(blocks)];
        in.readBytes(map);
        return map;
    }

    private static void set(byte[] map, int block) {
        map[block / Byte.SIZE] |= (byte) (1 << block % Byte.SIZE);
    }

    private static int mapBytes(int blocks) {
        return (blocks + Byte.SIZE - 1) / Byte.SIZE;
    }

    private static boolean isSet(byte[] map, int block) {
        return (map[block / Byte.SIZE] & 1 << block % Byte.SIZE) != 0;
    }

    static void writeHistory(ByteBuf out, ChangeHistory history) {
        history.write(out);
    }

    static ChangeHistory readHistory(ByteBuf in) {
        return ChangeHistory.read(in);
    }

    static void writeProgress(ByteBuf out, CatchUpProgress progress) {
        progress.write(out);
    }

    static CatchUpProgress readProgress(ByteBuf in) {
        return CatchUpProgress.read(in);
    }

    /** Writes a bit for each block of a chunk, up to the last that is set. */
    static void writeBitmap(ByteBuf out, BitSet blocks) {
        Wire.writePayload(out, Payload.of(blocks.toByteArray()));
    }

    static BitSet readBitmap(ByteBuf in) {
        int bytesMax = mapBytes(Sizes.CHUNK_BYTES_MAX / Sizes.BLOCK_BYTES);
        return BitSet.valueOf(Wire.readPayload(in, bytesMax).array());
    }

    static void writeHashes(ByteBuf out, long[] hashes) {
        out.writeInt(hashes.length);
        for (long hash : hashes) {
            out.writeLong(hash);
        }
    }

    static long[] readHashes(ByteBuf in) {
        long[] hashes = new long[Wire.readCount(in, BLOCKS_MAX, Long.BYTES)];
        for (int i = 0; i < hashes.length; i++) {
            hashes[i] = in.readLong();
        }
        return hashes;
    }

    static int[] readInts(ByteBuf in, int count) {
        int[] values = new int[count];
        for (int i = 0; i < count; i++) {
            values[i] = in.readInt();
        }
        return values;
    }
}

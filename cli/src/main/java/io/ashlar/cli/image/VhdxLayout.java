package io.ashlar.cli.image;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.UUID;

/** The regions and the block allocation table of a VHDX image ([MS-VHDX], section 2). */
final class VhdxLayout {
    private static final int MIB = 1 << 20;

    private static final int REGION_TABLE = 192 << 10;
    private static final int REGION_COUNT = REGION_TABLE + 8;
    private static final int FIRST_REGION = REGION_TABLE + 16;
    private static final UUID BAT = UUID.fromString("2DC27766-F623-4200-9D64-115E9BFD4A08");
    private static final UUID METADATA = UUID.fromString("8B7CA206-4790-4B9A-B8FE-575F050F886E");

    private static final int ITEM_COUNT = 10;
    private static final int FIRST_ITEM = 32;
    private static final UUID FILE_PARAMETERS =
            UUID.fromString("CAA16737-FA36-4D43-B3B6-33F0AA44E76B");
    private static final UUID LOGICAL_SECTOR_SIZE =
            UUID.fromString("8141BF1D-A96F-4709-BA47-F233A8FAAB5F");

    /** The entries of both tables begin with a GUID, which an offset follows. */
    private static final int ENTRY_BYTES = 32;

    private static final int GUID_BYTES = 16;
    private static final int REGION_LENGTH = 24;

    private static final int[] HEADERS = {64 << 10, 128 << 10};
    private static final long HEADER_SIGNATURE = 0x6461_6568;
    private static final int LOG_LENGTH = 68;
    private static final int LOG_OFFSET = 72;

    private static final long SECTORS_PER_CHUNK = 1 << 23;
    private static final int NOT_PRESENT = 0;
    private static final int UNDEFINED = 1;
    private static final int ZERO = 2;
    private static final int UNMAPPED = 3;
    private static final int FULLY_PRESENT = 6;

    private final ImageFile file;
    private final long diskBytes;

    /** The blocks that the guest has discarded, whose data may stay in the file. */
    private long discarded;

    private VhdxLayout(ImageFile file, long diskBytes) {
        this.file = file;
        this.diskBytes = diskBytes;
    }

    static void check(ImageFile file, long diskBytes) throws IOException {
        new VhdxLayout(file, diskBytes).check();
    }

    private void check() throws IOException {
        file.use(0, MIB);
        useLog();
        long regions = file.unsignedInt(REGION_COUNT);
        long entry = find(FIRST_REGION, regions, METADATA);
        long metadata = file.longAt(entry + GUID_BYTES);
        file.use(metadata, file.unsignedInt(entry + REGION_LENGTH));
        long blockBytes = item(metadata, FILE_PARAMETERS);
        long chunkRatio = SECTORS_PER_CHUNK * item(metadata, LOGICAL_SECTOR_SIZE) / blockBytes;
        long lastBlock = Math.ceilDiv(diskBytes, blockBytes) - 1;
        // The entry of a sector bitmap follows those of each chunk's blocks.
        file.useTable(
                file.longAt(find(FIRST_REGION, regions, BAT) + GUID_BYTES),
                lastBlock + 1 + lastBlock / chunkRatio,
                Long.BYTES,
                (index, value) -> {
                    if (index % (chunkRatio + 1) != chunkRatio) {
                        useBlock(index - index / (chunkRatio + 1), value, blockBytes);
                    }
                });
        file.checkNoLostBlock(0, blockBytes, discarded);
    }

    /** One of the two headers may be invalid. */
    private void useLog() throws IOException {
        for (int header : HEADERS) {
            if (file.unsignedInt(header) == HEADER_SIGNATURE) {
                file.use(file.longAt(header + LOG_OFFSET), file.unsignedInt(header + LOG_LENGTH));
                return;
            }
        }
    }

    private void useBlock(long block, long entry, long blockBytes) throws DamagedImageException {
        // Below the offset are the state and reserved bits.
        int state = (int) (entry & (MIB - 1));
        switch (state) {
            case FULLY_PRESENT -> file.useBlock(entry - state, block, blockBytes, diskBytes);
            case UNDEFINED, UNMAPPED -> discarded++;
            case NOT_PRESENT, ZERO -> {}
            default -> throw file.damaged("block " + block + " has an invalid state");
        }
    }

    /** The first 32 bits of a metadata item. */
    private long item(long metadata, UUID id) throws IOException {
        int count = Short.toUnsignedInt(file.read(metadata + ITEM_COUNT, Short.BYTES).getShort());
        long entry = find(metadata + FIRST_ITEM, count, id);
        return file.unsignedInt(metadata + file.unsignedInt(entry + GUID_BYTES));
    }

    /** The offset of a table's entry. */
    private long find(long first, long count, UUID id) throws IOException {
        for (long entry = first; entry < first + count * ENTRY_BYTES; entry += ENTRY_BYTES) {
            if (guid(file.read(entry, GUID_BYTES)).equals(id)) {
                return entry;
            }
        }
        throw file.damaged("it lacks the structure " + id);
    }

    /** Only the first three fields of a GUID are little-endian. */
    private static UUID guid(ByteBuffer bytes) {
        long high = (long) bytes.getInt() << Integer.SIZE;
        high |= Short.toUnsignedLong(bytes.getShort()) << Short.SIZE;
        high |= Short.toUnsignedLong(bytes.getShort());
        return new UUID(high, bytes.order(ByteOrder.BIG_ENDIAN).getLong());
    }
}

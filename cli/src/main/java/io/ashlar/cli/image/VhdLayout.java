package io.ashlar.cli.image;

import io.ashlar.common.Sizes;
import java.io.IOException;

/**
 * The footer of a VHD image, and the block allocation table of a dynamic one (Virtual Hard Disk
 * Image Format Specification, "Dynamic Disk Header Format").
 */
final class VhdLayout {
    private static final int DATA_OFFSET = 16;

    private static final int HEADER_BYTES = 1024;
    private static final int TABLE_OFFSET = 16;
    private static final int MAX_TABLE_ENTRIES = 28;
    private static final int BLOCK_SIZE = 32;
    private static final long UNUSED = 0xFFFF_FFFFL;

    private VhdLayout() {}

    static void check(ImageFile file, long diskBytes) throws IOException {
        file.setBigEndian();
        long end = file.bytes() - VhdFooter.BYTES;
        VhdFooter footer = VhdFooter.atEndOf(file.read(end, VhdFooter.BYTES).array());
        if (footer == null) {
            throw file.damaged("it does not end with a VHD footer");
        }
        file.use(end + 1, VhdFooter.BYTES - 1); // an old footer is one byte shorter
        if (footer.type() == VhdFooter.FIXED) {
            file.use(0, diskBytes);
            return;
        }
        long header = file.longAt(DATA_OFFSET);
        file.use(0, VhdFooter.BYTES);
        file.use(header, HEADER_BYTES);
        long blockBytes = file.unsignedInt(header + BLOCK_SIZE);
        long sector = Sizes.SECTOR_BYTES;
        long bitmapBytes = Math.ceilDiv(blockBytes, sector * Byte.SIZE * sector) * sector;
        file.useTable(
                file.longAt(header + TABLE_OFFSET),
                file.unsignedInt(header + MAX_TABLE_ENTRIES),
                Integer.BYTES,
                (index, entry) -> {
                    if (entry != UNUSED) {
                        file.use(entry * sector, bitmapBytes);
                        file.useBlock(entry * sector + bitmapBytes, index, blockBytes, diskBytes);
                    }
                });
        file.checkNoLostBlock(0, blockBytes);
    }
}

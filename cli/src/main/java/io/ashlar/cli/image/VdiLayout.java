package io.ashlar.cli.image;

import java.io.IOException;

/** The block map of a VirtualBox image, version 1.1. */
final class VdiLayout {
    private static final int MAP_OFFSET = 0x154;
    private static final int DATA_OFFSET = 0x158;
    private static final int BLOCK_SIZE = 0x178;
    private static final int BLOCKS = 0x180;

    /** This entry and the next higher one mean that the block has no data. */
    private static final long DISCARDED = 0xFFFF_FFFEL;

    private VdiLayout() {}

    static void check(ImageFile file, long diskBytes) throws IOException {
        long data = file.unsignedInt(DATA_OFFSET);
        long blockBytes = file.unsignedInt(BLOCK_SIZE);
        file.useTable(
                file.unsignedInt(MAP_OFFSET),
                file.unsignedInt(BLOCKS),
                Integer.BYTES,
                (index, entry) -> {
                    if (entry < DISCARDED) {
                        file.useBlock(data + entry * blockBytes, index, blockBytes, diskBytes);
                    }
                });
        file.checkNoLostBlock(data, blockBytes);
    }
}

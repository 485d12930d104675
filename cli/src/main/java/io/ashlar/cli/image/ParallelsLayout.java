package io.ashlar.cli.image;

import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The block allocation table of a Parallels image (QEMU, docs/interop/parallels). */
final class ParallelsLayout {
    /** With this magic, entries count sectors; with the other, clusters. */
    private static final String OLD_MAGIC = "WithoutFreeSpace";

    private static final int TRACKS = 28;
    private static final int BAT_ENTRIES = 32;
    private static final int EXTENSION_OFFSET = 56;
    private static final int HEADER_BYTES = 64;

    private ParallelsLayout() {}

    static void check(ImageFile file, long diskBytes) throws IOException {
        String magic =
                StandardCharsets.US_ASCII.decode(file.read(0, OLD_MAGIC.length())).toString();
        long clusterBytes = file.unsignedInt(TRACKS) * Sizes.SECTOR_BYTES;
        long unit = magic.equals(OLD_MAGIC) ? Sizes.SECTOR_BYTES : clusterBytes;
        file.use(0, HEADER_BYTES);
        file.useTable(
                HEADER_BYTES,
                file.unsignedInt(BAT_ENTRIES),
                Integer.BYTES,
                (index, entry) -> {
                    if (entry != 0) {
                        file.useBlock(entry * unit, index, clusterBytes, diskBytes);
                    }
                });
        // The table does not list the clusters of a format extension.
        if (file.longAt(EXTENSION_OFFSET) == 0) {
            file.checkNoLostBlock(0, clusterBytes);
        }
    }
}

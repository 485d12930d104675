package io.ashlar.cli.image;

import io.ashlar.common.Sizes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The extents of a VMDK, which is one sparse extent or a descriptor that names its files. */
final class VmdkLayout {
    private static final int SECTOR = Sizes.SECTOR_BYTES;
    private static final int DESCRIPTOR_BYTES_MAX = 1 << 20;

    private VmdkLayout() {}

    static void check(ImageFile file, long diskBytes) throws IOException {
        byte[] start = file.read(0, (int) Math.min(file.bytes(), DESCRIPTOR_BYTES_MAX)).array();
        VmdkHeader header = VmdkHeader.of(start);
        byte[] text =
                header == null
                        ? start
                        : file.read(
                                        header.descriptor() * SECTOR,
                                        (int) header.descriptorSectors() * SECTOR)
                                .array();
        var descriptor = new VmdkDescriptor(new String(text, StandardCharsets.UTF_8));
        if (descriptor.hasParent()) {
            throw file.damaged("it has only the changes to a disk that it does not name");
        }
        if (header == null) {
            checkExtents(file, descriptor, diskBytes);
        } else {
            VmdkGrains.check(file);
        }
    }

    private static void checkExtents(ImageFile file, VmdkDescriptor descriptor, long diskBytes)
            throws IOException {
        long sectors = 0;
        for (VmdkDescriptor.Extent extent : descriptor.extents(file)) {
            sectors += extent.sectors();
            try (ImageFile part = new ImageFile(file.path().resolveSibling(extent.name()))) {
                if (extent.isSparse()) {
                    VmdkGrains.check(part);
                } else {
                    part.require(extent.offset() * SECTOR, extent.sectors() * SECTOR);
                }
            }
        }
        if (!descriptor.hasDatabase()) {
            throw file.damaged("it ends before its 'ddb.' lines, so extents may be missing");
        }
        if (sectors * SECTOR != diskBytes) {
            throw file.damaged("its extents do not have the sizes that it states");
        }
    }
}

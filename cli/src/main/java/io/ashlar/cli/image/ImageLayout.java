package io.ashlar.cli.image;

import io.ashlar.cli.common.CliException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Follows the tables of an image. All that they refer to must be in the file, nothing may overlap,
 * and no block of data may be left without an entry.
 */
public final class ImageLayout {
    private ImageLayout() {}

    /**
     * @param image one whose header qemu-img has accepted
     * @param driver qemu-img's name of the format
     * @param diskBytes the size of the disk, as qemu-img reports it
     * @throws DamagedImageException if the check fails
     * @throws CliException if the image is the base of a virtual machine's snapshot
     */
    public static void check(Path image, String driver, long diskBytes) throws IOException {
        if (List.of("vmdk", "vpc", "vhdx").contains(driver)) {
            SnapshotFiles.requireNone(image);
        }
        try (ImageFile file = new ImageFile(image)) {
            switch (driver) {
                case "qcow2" -> Qcow2Layout.check(file, diskBytes);
                case "qed" -> QedLayout.check(file, diskBytes);
                case "parallels" -> ParallelsLayout.check(file, diskBytes);
                case "vdi" -> VdiLayout.check(file, diskBytes);
                case "vpc" -> VhdLayout.check(file, diskBytes);
                case "vhdx" -> VhdxLayout.check(file, diskBytes);
                case "vmdk" -> VmdkLayout.check(file, diskBytes);
                default -> throw new IllegalArgumentException("no check for " + driver);
            }
        }
    }
}

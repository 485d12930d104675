package io.ashlar.common.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds block devices in sysfs. */
public final class BlockDevices {
    private BlockDevices() {}

    /**
     * The sysfs directory of the block device that has a file. It does not exist for a file system
     * without one.
     */
    public static Path of(Path file) throws IOException {
        long device = ((Number) Files.getAttribute(file, "unix:dev")).longValue();
        long major = (device >>> 8 & 0xFFF) | (device >>> 32 & ~0xFFFL);
        long minor = (device & 0xFF) | (device >>> 12 & ~0xFFL);
        return Path.of("/sys/dev/block", major + ":" + minor);
    }

    /**
     * The sysfs directories of the whole disks that a block device is on, through partitions, LVM,
     * LUKS and RAID.
     */
    public static SortedSet<Path> disksOf(Path device) throws IOException {
        SortedSet<Path> disks = new TreeSet<>();
        Path real = device.toRealPath();
        if (Files.exists(real.resolve("partition"))) {
            real = Objects.requireNonNull(real.getParent());
        }
        Path slaves = real.resolve("slaves");
        if (Files.isDirectory(slaves)) {
            try (DirectoryStream<Path> parts = Files.newDirectoryStream(slaves)) {
                for (Path part : parts) {
                    disks.addAll(disksOf(part));
                }
            }
        }
        if (disks.isEmpty()) {
            disks.add(real);
        }
        return disks;
    }
}

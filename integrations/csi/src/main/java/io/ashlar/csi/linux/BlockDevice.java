package io.ashlar.csi.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * A whole disk.
 *
 * @param name the kernel's, such as {@code nvme0n1} or {@code dm-3}
 */
public record BlockDevice(String name) {
    private static final Path DISKS = Path.of("/sys/block");
    private static final int SECTOR_BYTES = 512;

    /** The disks whose names match a regular expression. */
    public static List<BlockDevice> matching(String pattern) {
        return in(DISKS, pattern);
    }

    /** The disks that a directory of sysfs lists. */
    public static List<BlockDevice> in(Path directory, String pattern) {
        return Sysfs.list(directory, pattern).stream()
                .map(entry -> new BlockDevice(entry.getFileName().toString()))
                .toList();
    }

    public Path node() {
        return Path.of("/dev", name);
    }

    public Path sysfs(String attribute) {
        return DISKS.resolve(name).resolve(attribute);
    }

    public String read(String attribute) {
        return Sysfs.read(sysfs(attribute));
    }

    /** {@code MAJOR:MINOR}, or empty if the disk is gone. */
    public String number() {
        return read("dev");
    }

    /** 0 if the disk is gone. */
    public long bytes() {
        String sectors = read("size");
        return sectors.isEmpty() ? 0 : Long.parseLong(sectors) * SECTOR_BYTES;
    }

    /** Sets this node's own write protection, which cannot override a read-only mapping. */
    public void setReadOnly(boolean isReadOnly) throws IOException {
        if (read("ro").equals("1") != isReadOnly) {
            Programs.run("blockdev", isReadOnly ? "--setro" : "--setrw", node().toString());
        }
    }

    /** Whether a file is a device node for this disk. */
    public boolean isAt(Path file) throws IOException {
        try {
            return formatNumber((Long) Files.getAttribute(file, "unix:rdev")).equals(number());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /**
     * Linux has 12 bits of major number, between the lower 8 and the upper 12 bits of the minor
     * number.
     */
    static String formatNumber(long device) {
        return ((device >> 8) & 0xFFF) + ":" + ((device & 0xFF) | ((device >> 12) & 0xFFF00));
    }
}

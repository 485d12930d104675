package io.ashlar.cli.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A disk's write cache, from the safest state to the least safe. */
enum WriteCache {
    /** It has none, or one that survives a power failure. */
    NONE,

    UNKNOWN,

    /** The kernel flushes it at every fsync. */
    VOLATILE,

    /** It is volatile, and the kernel has been told to send no flushes. */
    NOT_FLUSHED;

    /**
     * The least safe state among the disks of a device. The arguments are sysfs directories.
     *
     * @param device such as a logical volume, which can be set to drop flushes too
     */
    static WriteCache of(Path device, Collection<Path> disks) throws IOException {
        SortedSet<WriteCache> states = new TreeSet<>();
        for (Path disk : disks) {
            states.add(of(disk));
        }
        if (states.contains(VOLATILE) && of(device) == NONE) {
            return NOT_FLUSHED;
        }
        return states.isEmpty() ? UNKNOWN : states.last();
    }

    private static WriteCache of(Path disk) throws IOException {
        return switch (KernelFile.text(disk.resolve("queue/write_cache"))) {
            case "write back" -> VOLATILE;
            case "write through" -> reportsVolatileCache(disk) ? NOT_FLUSHED : NONE;
            default -> UNKNOWN;
        };
    }

    /** The attribute {@code queue/write_cache} can be overridden; these come from the disk. */
    private static boolean reportsVolatileCache(Path disk) throws IOException {
        List<Path> holders = new ArrayList<>(List.of(disk));
        Path scsi = disk.resolve("device/scsi_disk");
        if (Files.isDirectory(scsi)) {
            try (Stream<Path> units = Files.list(scsi)) {
                units.forEach(holders::add);
            }
        }
        // The NVMe driver enables FUA exactly for disks with a volatile cache.
        boolean isNvme = String.valueOf(disk.getFileName()).startsWith("nvme");
        return (isNvme && KernelFile.text(disk.resolve("queue/fua")).equals("1"))
                || holders.stream()
                        .map(holder -> KernelFile.text(holder.resolve("cache_type")))
                        .anyMatch(type -> type.startsWith("write back"));
    }
}

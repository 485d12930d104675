package io.ashlar.cli.setup;

import com.sun.management.OperatingSystemMXBean;
import io.ashlar.common.ByteSize;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The heap of a node, from its disks and the machine's memory (docs/install.md, "Memory").
 *
 * @param wantedBytes the size that the disks need @param bytes the size that fits the memory
 */
public record HeapSize(long wantedBytes, long bytes) {
    private static final long MIB = 1 << 20;
    private static final long TIB = 1L << 40;
    private static final long BASE_BYTES = 2048 * MIB;
    private static final long BYTES_PER_TIB = 128 * MIB;
    private static final long BYTES_MIN = 512 * MIB;

    /** The kernel keeps a part of the installed memory for itself. */
    private static final double USABLE_MEMORY = 0.9;

    /** Leaves at least half of the memory to RocksDB, network buffers and the page cache. */
    public static HeapSize of(long diskBytes, long memoryBytes) {
        long wanted = BASE_BYTES + Math.ceilDiv(diskBytes, TIB / BYTES_PER_TIB * MIB) * MIB;
        return new HeapSize(wanted, Math.max(BYTES_MIN, Math.min(wanted, memoryBytes / 2)));
    }

    /** For this machine, or for the control group that limits this process. */
    static HeapSize forDisks(List<Path> dataDirectories) {
        long diskBytes = 0;
        for (Path directory : dataDirectories) {
            try {
                diskBytes += Files.getFileStore(directory).getTotalSpace();
            } catch (IOException _) {
                // The node reports a directory that it cannot use, and needs no heap for it.
            }
        }
        return of(diskBytes, memoryBytes());
    }

    /** Of this machine, or of the control group that limits this process. */
    static long memoryBytes() {
        return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                .getTotalMemorySize();
    }

    /** In the syntax of {@code -Xmx}. */
    String option() {
        return bytes / MIB + "m";
    }

    /** Whether a machine has too little memory for a node that needs this much. */
    public static boolean isShort(long memoryBytes, long neededBytes) {
        return memoryBytes < USABLE_MEMORY * neededBytes;
    }

    public Optional<String> warning() {
        if (!isShort(bytes, wantedBytes)) {
            return Optional.empty();
        }
        return Optional.of(
                "these disks need a heap of %s, and this machine has memory for %s; give it %s"
                        .formatted(
                                ByteSize.format(wantedBytes),
                                ByteSize.format(bytes),
                                ByteSize.format(2 * wantedBytes)));
    }
}

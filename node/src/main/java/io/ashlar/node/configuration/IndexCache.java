package io.ashlar.node.configuration;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The default size of a device's RocksDB block cache, which holds its index. */
final class IndexCache {
    /** The devices of a node share this part of its memory. */
    private static final int MEMORY_PART = 16;

    private static final long BYTES_MIN = 64L << 20;

    private IndexCache() {}

    /** For the memory of this machine, or of its container. */
    static long defaultBytes(int devices) {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return defaultBytes(system.getTotalMemorySize(), devices);
    }

    static long defaultBytes(long memoryBytes, int devices) {
        return Math.max(BYTES_MIN, memoryBytes / MEMORY_PART / Math.max(1, devices));
    }
}

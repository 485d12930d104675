package io.ashlar.node.startup;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;

/**
 * Limits the free memory that glibc keeps at the top of each malloc arena. By default that limit
 * rises to as much as 64 MiB, there are up to eight arenas per core, and the JVM's periodic trim
 * releases the top of the main arena only.
 */
public final class NativeHeap {
    private static final int M_TRIM_THRESHOLD = -1;
    private static final int M_MMAP_THRESHOLD = -3;

    /** Netty does not pool frames above 1 MiB. After a trim, each of their pages faults again. */
    private static final int TRIM_BYTES = 16 << 20;

    /** Setting one threshold freezes the other. I/O buffers must not need an mmap each. */
    private static final int MMAP_BYTES = 32 << 20;

    private NativeHeap() {}

    /** Does nothing if the environment sets the limit, or the C library has no mallopt(3). */
    public static void limitFreeMemory() {
        if (System.getenv("MALLOC_TRIM_THRESHOLD_") != null) {
            return;
        }
        Linker.nativeLinker()
                .defaultLookup()
                .find("mallopt")
                .ifPresent(mallopt -> {
                    set(mallopt, M_MMAP_THRESHOLD, MMAP_BYTES);
                    set(mallopt, M_TRIM_THRESHOLD, TRIM_BYTES);
                });
    }

    @SuppressWarnings("restricted") // the JDK has no API for mallopt(3)
    private static void set(MemorySegment mallopt, int parameter, int value) {
        try {
            Linker.nativeLinker()
                    .downcallHandle(mallopt, FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT))
                    .invoke(parameter, value);
        } catch (Throwable e) {
            throw new IllegalStateException("mallopt cannot be called", e);
        }
    }
}

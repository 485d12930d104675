package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs in a new JVM, since the settings of malloc apply to a whole process. */
final class NativeHeapTest {
    private static final int THREADS = 8;

    @TempDir private Path directory;

    @Test
    void largeBuffersThatThreadsHaveFreedDoNotStayResident() throws Exception {
        assertThat(residentShare(24, Map.of())).isLessThan(0.25);
    }

    @Test
    void theMemoryOfSeveralLargeFramesIsKeptForReuse() throws Exception {
        assertThat(residentShare(12, Map.of())).isGreaterThan(0.75);
    }

    @Test
    void aThresholdInTheEnvironmentTakesPrecedence() throws Exception {
        assertThat(residentShare(12, Map.of("MALLOC_TRIM_THRESHOLD_", "1048576"))).isLessThan(0.25);
    }

    /**
     * The share of a freed buffer that stays resident, in the median thread. In a single arena, an
     * allocation of the JVM may lie above the buffer, and then no threshold releases it.
     */
    private double residentShare(long mebibytes, Map<String, String> environment) throws Exception {
        long bytes = mebibytes << 20;
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-Xint", // a thread allocates the tasks for the compiler in its own arena
                        "-cp",
                        System.getProperty("java.class.path"),
                        Allocations.class.getName(),
                        Long.toString(bytes));
        builder.environment().put("MALLOC_ARENA_MAX", "256"); // the default on 32 cores
        builder.environment().putAll(environment);
        Process process = builder.redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
        return Double.parseDouble(Files.readAllLines(output).getLast()) / bytes;
    }

    /** Prints the median growth of its resident memory per thread, in bytes. */
    static final class Allocations {
        private Allocations() {}

        public static void main(String[] arguments) throws Exception {
            long bytes = Long.parseLong(arguments[0]);
            NativeHeap.limitFreeMemory();
            allocateAndFree(bytes);
            long[] growth = new long[THREADS];
            try (var threads = Executors.newFixedThreadPool(THREADS)) {
                for (int i = 0; i < THREADS; i++) {
                    long before = residentBytes();
                    threads.submit(() -> allocateAndFree(bytes)).get();
                    growth[i] = residentBytes() - before;
                }
            }
            Arrays.sort(growth);
            System.out.println(growth[THREADS / 2]);
        }

        private static void allocateAndFree(long bytes) {
            try (Arena arena = Arena.ofConfined()) {
                arena.allocate(bytes).fill((byte) 1);
            }
        }

        private static long residentBytes() throws IOException {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .findFirst()
                    .orElseThrow();
        }
    }
}

package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /** The share that stays resident after each thread has freed a buffer of this size. */
    private double residentShare(long mebibytes, Map<String, String> environment) throws Exception {
        long bytes = mebibytes << 20;
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:TieredStopAtLevel=1",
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
        return Double.parseDouble(Files.readAllLines(output).getLast()) / THREADS / bytes;
    }

    /** Prints the growth of its resident memory in bytes. */
    static final class Allocations {
        private Allocations() {}

        public static void main(String[] arguments) throws Exception {
            long bytes = Long.parseLong(arguments[0]);
            NativeHeap.limitFreeMemory();
            allocateAndFree(bytes);
            long before = residentBytes();
            try (var threads = Executors.newFixedThreadPool(THREADS)) {
                for (int i = 0; i < THREADS; i++) {
                    threads.submit(() -> allocateAndFree(bytes)).get();
                }
                System.out.println(residentBytes() - before);
            }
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

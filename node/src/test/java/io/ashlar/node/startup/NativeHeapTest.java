package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs in a new JVM, since the settings of malloc apply to a whole process. */
final class NativeHeapTest {
    private static final int THREADS = 24;
    private static final long BUFFER_BYTES = 16 << 20;

    @Test
    void buffersThatThreadsHaveFreedDoNotStayResident(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-Xint",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Allocations.class.getName());
        builder.environment().put("MALLOC_ARENA_MAX", "256"); // the default on 32 cores
        Process process = builder.redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Long.parseLong(Files.readAllLines(output).getLast()))
                .isLessThan(THREADS * BUFFER_BYTES / 4);
    }

    /** Prints the growth of its resident memory in bytes. */
    static final class Allocations {
        private Allocations() {}

        public static void main(String[] arguments) throws Exception {
            NativeHeap.limitFreeMemory();
            allocateAndFree();
            long before = residentBytes();
            try (var threads = Executors.newFixedThreadPool(THREADS)) {
                for (int i = 0; i < THREADS; i++) {
                    threads.submit(Allocations::allocateAndFree).get();
                }
                System.out.println(residentBytes() - before);
            }
        }

        private static void allocateAndFree() {
            try (Arena arena = Arena.ofConfined()) {
                arena.allocate(BUFFER_BYTES).fill((byte) 1);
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

package io.ashlar.benchmarks.tools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The CPU time and context switches of all threads of some processes, by thread id. */
public record ThreadTimes(Map<Long, Use> threads) {
    /**
     * @param name as the kernel has it, at most 15 bytes
     * @param switches how often the thread was scheduled
     */
    public record Use(String name, double cpuSeconds, long switches) {
        public static final Use NONE = new Use("", 0, 0);

        boolean isCompiler() {
            return name.matches("C[12] Compiler.*");
        }
    }

    /** Reads the totals since each thread started. */
    public static ThreadTimes of(List<Long> processes) {
        Map<Long, Use> threads = new HashMap<>();
        for (long process : processes) {
            try (DirectoryStream<Path> tasks =
                    Files.newDirectoryStream(Path.of("/proc/" + process + "/task"))) {
                tasks.forEach(task -> read(task, threads));
            } catch (IOException e) {
                throw new BenchmarkException("process " + process + " has ended: " + e);
            }
        }
        return new ThreadTimes(threads);
    }

    private static void read(Path task, Map<Long, Use> threads) {
        try {
            String name = Files.readString(task.resolve("comm"), StandardCharsets.ISO_8859_1);
            String[] fields = Files.readString(task.resolve("schedstat")).strip().split(" ", -1);
            threads.put(
                    Long.parseLong(task.getFileName().toString()),
                    new Use(
                            name.strip(),
                            Long.parseLong(fields[0]) / 1e9,
                            Long.parseLong(fields[2])));
        } catch (IOException _) {
            // The thread has ended meanwhile.
        }
    }

    /** The use since an earlier reading. Threads that have ended are not included. */
    public ThreadTimes since(ThreadTimes earlier) {
        Map<Long, Use> used = new HashMap<>();
        threads.forEach((id, now) -> {
            Use then = earlier.threads.getOrDefault(id, Use.NONE);
            used.put(
                    id,
                    new Use(
                            now.name,
                            now.cpuSeconds - then.cpuSeconds,
                            now.switches - then.switches));
        });
        return new ThreadTimes(used);
    }

    /** The thread with the most CPU time, except for JIT compilers, which serve no request. */
    public Use busiest() {
        return threads.values().stream()
                .filter(use -> !use.isCompiler())
                .max(Comparator.comparingDouble(Use::cpuSeconds))
                .orElse(Use.NONE);
    }

    public long switches() {
        return threads.values().stream().mapToLong(Use::switches).sum();
    }

    /** The JIT compilers' share of all CPU time, from 0 to 1. */
    public double compilerShare() {
        double all = threads.values().stream().mapToDouble(Use::cpuSeconds).sum();
        double compilers =
                threads.values().stream()
                        .filter(Use::isCompiler)
                        .mapToDouble(Use::cpuSeconds)
                        .sum();
        return all == 0 ? 0 : compilers / all;
    }
}

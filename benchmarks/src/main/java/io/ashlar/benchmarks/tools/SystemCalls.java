package io.ashlar.benchmarks.tools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Collectors;

/** Counts processes' system calls with {@code perf stat}, which slows each call a little. */
public final class SystemCalls {
    private static final String EVENT = "raw_syscalls:sys_enter";
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(30);

    private final Path output;
    private final boolean isAvailable;

    public SystemCalls(Workplace place) {
        this.output = place.directory().resolve("system-calls");
        this.isAvailable = probe(place);
    }

    private static boolean probe(Workplace place) {
        try {
            place.run(PROBE_LIMIT, "perf", "stat", "-e", EVENT, "true");
            return true;
        } catch (BenchmarkException _) {
            System.out.println("System calls are not counted: that needs root and linux-perf.");
            return false;
        }
    }

    /** The words before a command that count the processes' calls while it runs. */
    public List<String> prefix(List<Long> processes) {
        String ids = processes.stream().map(Object::toString).collect(Collectors.joining(","));
        return isAvailable
                ? List.of("perf", "stat", "-x,", "-e", EVENT, "-o", output + "", "-p", ids, "--")
                : List.of();
    }

    /** Takes the count of the last such command. */
    public OptionalDouble take() {
        try {
            List<String> lines = Files.readAllLines(output);
            Files.delete(output);
            return lines.stream()
                    .filter(line -> line.matches("[0-9]+,.*" + EVENT + ".*"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(0, line.indexOf(','))))
                    .findFirst();
        } catch (IOException _) {
            return OptionalDouble.empty();
        }
    }
}

package io.ashlar.benchmarks.tools;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs the programs of this package, and compiles those in C. */
public final class Programs {
    private static final Duration COMPILE_LIMIT = Duration.ofMinutes(1);

    private static final List<String> OPTIONS =
            List.of("-std=gnu11", "-O2", "-Wall", "-Wextra", "-Werror");

    private Programs() {}

    /** Compiles sources of {@code src/main/c} into a program that is named after the first. */
    public static Path compile(Workplace place, String... sources) {
        Path program = place.directory().resolve(sources[0]);
        Path directory = place.home().resolve("benchmarks/src/main/c");
        List<Path> files = Stream.of(sources).map(name -> directory.resolve(name + ".c")).toList();
        place.run(COMPILE_LIMIT, "gcc", OPTIONS, "-o", program, files);
        return program;
    }

    /**
     * Runs a benchmark and returns its exit code; expected errors are printed without a stack
     * trace.
     */
    public static int run(Object program, String... arguments) {
        return new CommandLine(program)
                .setExecutionExceptionHandler((e, line, _) -> {
                    if (!(e instanceof BenchmarkException)) {
                        throw e;
                    }
                    System.err.println(line.getCommandName() + ": " + e.getMessage());
                    return 1;
                })
                .execute(arguments);
    }
}

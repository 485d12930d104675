package io.ashlar.benchmarks.tools;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** Runs the programs of this package, and compiles those in C. */
public final class Programs {
    private static final Duration COMPILE_LIMIT = Duration.ofMinutes(1);

    private Programs() {}

    /** Compiles sources of {@code src/main/c} into a program that is named after the first. */
    public static Path compile(Workplace place, String... sources) {
        Path program = place.directory().resolve(sources[0]);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "gcc",
                                "-std=gnu11",
                                "-O2",
                                "-Wall",
                                "-Wextra",
                                "-Werror",
                                "-o",
                                program.toString()));
        for (String source : sources) {
            command.add(place.home().resolve("benchmarks/src/main/c/" + source + ".c").toString());
        }
        place.run(COMPILE_LIMIT, command);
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

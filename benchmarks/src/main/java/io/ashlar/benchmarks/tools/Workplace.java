package io.ashlar.benchmarks.tools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A benchmark's temporary directory and child processes. Both are cleaned up on close, on an
 * interrupt, or on a signal. Every program and every wait has a timeout.
 */
public final class Workplace implements AutoCloseable {
    private static final Duration END_LIMIT = Duration.ofSeconds(20);
    private static final int WORDS_MAX = 1500;

    private final Path directory;
    private final Thread hook = new Thread(this::clear);
    private final Deque<Runnable> endings = new ArrayDeque<>();
    private @Nullable Thread clearedBy;

    public Workplace() {
        try {
            Path parent = Files.createDirectories(home().resolve("benchmarks/target"));
            this.directory = Files.createTempDirectory(parent, "work-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** The source tree. */
    public Path home() {
        return SourceTree.HOME;
    }

    public Path directory() {
        return directory;
    }

    /** Registers a cleanup action; they run in reverse order. */
    public synchronized void atEnd(Runnable ending) {
        checkOpen();
        endings.push(ending);
    }

    private void checkOpen() {
        if (clearedBy != null && clearedBy != Thread.currentThread()) {
            throw new BenchmarkException("interrupted");
        }
    }

    /**
     * Starts a background program, with its output in {@code NAME.log}. Signals from the terminal
     * do not reach it.
     */
    public Process start(String name, Object... words) {
        ProcessBuilder builder = new ProcessBuilder(commandLine("setsid", words));
        builder.environment().put("ASHLAR_NO_BUILD", "1"); // the caller has already built it
        builder.redirectInput(Path.of("/dev/null").toFile());
        builder.redirectErrorStream(true);
        builder.redirectOutput(log(name).toFile());
        synchronized (this) { // so that no process starts during the cleanup
            try {
                checkOpen();
                Process process = builder.start();
                endings.push(() -> end(process));
                return process;
            } catch (IOException e) {
                throw new BenchmarkException(name + " cannot be started: " + e.getMessage());
            }
        }
    }

    /** A collection or an array stands for its elements, and anything else for its text. */
    private static List<String> commandLine(Object... words) {
        List<String> line = new ArrayList<>();
        for (Object word : words) {
            switch (word) {
                case Collection<?> several -> line.addAll(commandLine(several.toArray()));
                case Object[] several -> line.addAll(commandLine(several));
                default -> line.add(word.toString());
            }
        }
        return line;
    }

    /** Starts a program, and waits until it prints "ready". */
    public Process startUntilReady(String name, Duration limit, Object... words) {
        Process process = start(name, words);
        await(
                name + " is ready",
                limit,
                () -> said(name).lines().anyMatch("ready"::equals) || !process.isAlive(),
                () -> said(name));
        if (!process.isAlive()) {
            throw new BenchmarkException(said(name));
        }
        return process;
    }

    /** Runs a program to completion, and returns its output. */
    public String run(Duration limit, Object... words) {
        List<String> command = commandLine(words);
        // Threads that run the same program must not share its output file.
        String name =
                "command-"
                        + Path.of(command.getFirst()).getFileName()
                        + "-"
                        + Thread.currentThread().threadId();
        Process process = start(name, command);
        if (!await(process, limit)) {
            end(process);
            throw new BenchmarkException(
                    "no end within %s s: %s%n%s"
                            .formatted(limit.toSeconds(), String.join(" ", command), said(name)));
        }
        synchronized (this) {
            checkOpen(); // the cleanup may have killed it
        }
        if (process.exitValue() != 0) {
            throw new BenchmarkException(
                    "status %s of %s%n%s"
                            .formatted(process.exitValue(), String.join(" ", command), said(name)));
        }
        return read(name);
    }

    /** Waits for a condition; {@code state} describes the situation on a timeout. */
    public static void await(
            String what, Duration limit, BooleanSupplier condition, Supplier<String> state) {
        long begun = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - begun > limit.toNanos()) {
                throw new BenchmarkException(
                        "not within %s s: %s%n%s".formatted(limit.toSeconds(), what, state.get()));
            }
            sleep(Duration.ofMillis(200));
        }
    }

    public static void sleep(Duration duration) {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException e) {
            throw new BenchmarkException("interrupted");
        }
    }

    /** A started program's output, for an error message; the middle of a long one is omitted. */
    public String said(String name) {
        String text = read(name);
        return text.length() <= 2 * WORDS_MAX
                ? text
                : text.substring(0, WORDS_MAX)
                        + "%n...%n".formatted()
                        + text.substring(text.length() - WORDS_MAX);
    }

    private String read(String name) {
        try {
            return new String(Files.readAllBytes(log(name)), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "(it said nothing)";
        }
    }

    private Path log(String name) {
        return directory.resolve(name + ".log");
    }

    static boolean await(Process process, Duration limit) {
        try {
            return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new BenchmarkException("interrupted");
        }
    }

    /** Kills a program and its descendants. */
    public static void end(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        await(process, END_LIMIT);
    }

    @Override
    public void close() {
        clear();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The hook is already running.
        }
    }

    private synchronized void clear() {
        if (clearedBy != null) {
            return;
        }
        clearedBy = Thread.currentThread();
        while (!endings.isEmpty()) {
            try {
                endings.pop().run();
            } catch (BenchmarkException e) { // the remaining actions must still run
                System.err.println(e.getMessage());
            }
        }
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
        } catch (IOException | UncheckedIOException e) {
            System.err.println(directory + " cannot be removed: " + e.getMessage());
        }
    }
}

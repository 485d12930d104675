package io.ashlar.cli.text;

import io.ashlar.cli.common.CliException;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Queries and configures the terminal through {@code stty}, because Java has no API for that. */
public final class Terminal {
    private static final int COLUMNS_DEFAULT = 80;
    private static final int ROWS_DEFAULT = 24;
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private int columns = COLUMNS_DEFAULT;
    private int rows = ROWS_DEFAULT;
    private long seenNanos;
    private boolean wasSeen;

    /** Whether the command runs on a terminal. */
    public static boolean isPresent() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /** The current width; the window can be resized. */
    public int columns() {
        refresh();
        return columns;
    }

    public int rows() {
        refresh();
        return rows;
    }

    private void refresh() {
        long now = System.nanoTime();
        if (wasSeen && now - seenNanos < AGE_NANOS_MAX) {
            return;
        }
        wasSeen = true;
        seenNanos = now;
        String[] size = stty("size").strip().split(" ", -1);
        if (size.length == 2 && size[0].matches("[0-9]{1,5}") && size[1].matches("[0-9]{1,5}")) {
            // Some terminals report 0 for "unknown".
            rows = size[0].equals("0") ? ROWS_DEFAULT : Integer.parseInt(size[0]);
            columns = size[1].equals("0") ? COLUMNS_DEFAULT : Integer.parseInt(size[1]);
        }
    }

    /** The output of stty; empty if it fails. */
    private static String stty(String... arguments) {
        List<String> command = new ArrayList<>(List.of("stty"));
        command.addAll(List.of(arguments));
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectInput(ProcessBuilder.Redirect.INHERIT)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            byte[] said = process.getInputStream().readAllBytes();
            return process.waitFor() == 0 ? new String(said, StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    /** Truncates a line to the terminal's width. */
    public String cut(String line) {
        return cut(line, columns() - 1); // some terminals wrap at the last column
    }

    /** Truncates each line to a width. */
    public static String cut(String text, int width) {
        return text.lines()
                .map(line -> line.length() <= width ? line : line.substring(0, Math.max(0, width)))
                .collect(Collectors.joining("\n", "", text.endsWith("\n") ? "\n" : ""));
    }

    /** Exits when {@code q} is pressed, without Enter, and restores the terminal's settings. */
    public static void endAtQ(PrintWriter out) {
        String before = stty("-g").strip();
        if (!before.isEmpty()) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stty(before)));
            stty("-icanon", "-echo");
        }
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    if (isQuit(System.in)) {
                        out.println();
                        System.exit(CliException.EXIT_OK);
                    }
                });
    }

    /** Waits for the key; false at end of input. */
    public static boolean isQuit(InputStream in) {
        try {
            for (int letter = in.read(); letter >= 0; letter = in.read()) {
                if (letter == 'q' || letter == 'Q') {
                    return true;
                }
            }
        } catch (IOException e) {
            // Standard input is closed.
        }
        return false;
    }
}

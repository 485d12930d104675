package io.ashlar.cli.text;

import io.ashlar.common.ByteSize;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/**
 * Reports a transfer's progress: a bar on a terminal, otherwise a periodic line. The remaining time
 * is estimated from the position in the volume. Not thread-safe.
 */
public final class Progress {
    private static final int BAR = 30;
    private static final int BAR_MIN = 5;
    private static final Duration ON_TERMINAL = Duration.ofMillis(200);
    private static final Duration ELSEWHERE = Duration.ofSeconds(10);

    private final PrintWriter out;
    private final boolean isTerminal;
    private final Terminal terminal = new Terminal();
    private final long start;
    private final long end;
    private final long begunNanos = System.nanoTime();
    private long toldNanos = begunNanos;
    private long bytes;
    private boolean hasBar;

    /**
     * @param start the starting offset in bytes
     * @param end the volume's size; 0 if unknown
     */
    public Progress(PrintWriter out, long start, long end) {
        this.out = out;
        this.start = start;
        this.end = end;
        this.isTerminal = Terminal.isPresent();
    }

    /**
     * @param position in the volume
     * @param moved bytes transferred since the last call
     */
    public void at(long position, long moved) {
        bytes += moved;
        long now = System.nanoTime();
        if (now - toldNanos < (isTerminal ? ON_TERMINAL : ELSEWHERE).toNanos()) {
            return;
        }
        toldNanos = now;
        String line = line(position, now - begunNanos);
        if (isTerminal) {
            out.print("\r" + fitted(line, position, terminal.columns() - 1) + "\033[K");
            hasBar = true;
        } else {
            out.println(line);
        }
        out.flush();
    }

    private String line(long position, long nanos) {
        double seconds = Math.max(nanos, 1) / 1e9;
        StringBuilder line = new StringBuilder();
        if (end > 0) {
            line.append(String.format(Locale.ROOT, "%3d %%  ", 100 * position / end));
        }
        line.append(size(bytes)).append("  ").append(size((long) (bytes / seconds))).append("/s");
        if (end > 0 && position > start) {
            double left = seconds * (end - position) / (position - start);
            line.append("  ").append(time((long) left)).append(" left");
        }
        return line.toString();
    }

    static String size(long bytes) {
        return ByteSize.format(bytes >= 10 << 20 ? bytes >> 20 << 20 : bytes);
    }

    static String time(long seconds) {
        return seconds >= 3600
                ? String.format(Locale.ROOT, "%d h %02d min", seconds / 3600, seconds / 60 % 60)
                : seconds >= 60
                        ? String.format(Locale.ROOT, "%d min %02d s", seconds / 60, seconds % 60)
                        : seconds + " s";
    }

    /** Adds a bar if it fits. */
    private String fitted(String line, long position, int width) {
        return fitted(line, end > 0 ? (double) position / end : -1, width);
    }

    /**
     * @param part the completed fraction; negative if unknown
     */
    public static String fitted(String line, double part, int width) {
        int length = Math.min(BAR, width - line.length() - "[] ".length());
        if (part < 0 || length < BAR_MIN) {
            return Terminal.cut(line, width);
        }
        int done = (int) (length * part);
        return "[" + "#".repeat(done) + ".".repeat(length - done) + "] " + line;
    }

    /** Erases the bar, and returns a summary. */
    public String end() {
        if (hasBar) {
            out.print("\r\033[K");
            out.flush();
        }
        double seconds = Math.max(System.nanoTime() - begunNanos, 1) / 1e9;
        return String.format(
                Locale.ROOT,
                "%s in %s, %s/s",
                size(bytes),
                time((long) Math.ceil(seconds)),
                size((long) (bytes / seconds)));
    }
}

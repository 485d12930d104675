package io.ashlar.cli.bench;

import io.ashlar.cli.text.Progress;
import io.ashlar.cli.text.Terminal;
import java.io.PrintWriter;

/** A bar for each step on a terminal, otherwise a line. Not thread-safe. */
final class BenchProgress implements AutoCloseable {
    private final PrintWriter out;
    private final int steps;
    private final boolean isTerminal = Terminal.isPresent();
    private final Terminal terminal = new Terminal();
    private int step;
    private String title = "";

    BenchProgress(PrintWriter out, int steps) {
        this.out = out;
        this.steps = steps;
    }

    void begin(String name) {
        title = "%s/%s %s".formatted(++step, steps, name);
        if (!isTerminal) {
            out.println(title);
        }
    }

    /**
     * @param part the completed fraction of the step
     */
    void show(double part, String rate) {
        double all = (step - 1 + Math.min(1, part)) / steps;
        draw(Progress.fitted(title + "  " + rate, all, terminal.columns() - 1));
    }

    /** Erases the bar. */
    @Override
    public void close() {
        draw("");
    }

    private void draw(String line) {
        if (isTerminal) {
            out.print("\r" + line + "\033[K");
            out.flush();
        }
    }
}

package io.ashlar.cli.client;

import io.ashlar.api.Call;
import io.ashlar.cli.common.CliException;
import java.io.Console;
import java.util.function.Function;
import picocli.CommandLine.Option;

/**
 * The confirmation options of destructive commands. On a terminal they prompt first. Without one
 * they proceed, unless they delete data.
 */
public final class Confirmation {
    /**
     * A destructive action.
     *
     * @param what completes "this would ..."
     * @param deletes whether it deletes data, now or later
     * @param asks false if only a dry run shows it
     */
    public record Action(String what, boolean deletes, boolean asks) {
        public Action(String what, boolean deletes) {
            this(what, deletes, true);
        }

        /** For a command that is destructive only with some arguments. */
        public Action askingIf(boolean isDestructive) {
            return new Action(what, deletes, isDestructive);
        }
    }

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
    private boolean dryRun;

    /** Sends a change after confirmation, or as a dry run, and prints the result. */
    public <T> void change(
            Connection connection, Action action, Call<T> call, Function<T, String> done) {
        if (proceeds(connection, action, call)) {
            connection.print(call, done);
        }
    }

    public void change(Connection connection, Action action, Call<?> call, String done) {
        if (proceeds(connection, action, call)) {
            connection.print(call, done);
        }
    }

    /** Returns true when the change is confirmed. A dry run is sent and printed here instead. */
    public boolean proceeds(Connection connection, Action action, Call<?> call) {
        if (dryRun) {
            connection.print(call.dryRun(), would(action));
        } else {
            confirm(action);
        }
        return !dryRun;
    }

    /** Whether the action's description will be shown; otherwise it need not be computed. */
    public boolean showsAction() {
        return dryRun || !yes;
    }

    public boolean isDryRun() {
        return dryRun;
    }

    public static String would(Action action) {
        return "nothing was changed; this would " + action.what() + "\n";
    }

    /**
     * Prompts if necessary.
     *
     * @throws CliException unless the action is confirmed
     */
    public void confirm(Action action) {
        if (yes || !action.asks()) {
            return;
        }
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            if (action.deletes()) {
                throw CliException.failed(
                        "not done, since there is no terminal to confirm on; pass --yes to "
                                + action.what());
            }
            return;
        }
        String answer = console.readLine("This will %s. Continue? [y/N] ", action.what());
        if (answer == null || !answer.strip().toLowerCase(java.util.Locale.ROOT).startsWith("y")) {
            throw CliException.failed("not done");
        }
    }
}

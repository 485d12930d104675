package io.ashlar.cli.client;

import io.ashlar.cli.common.CliException;
import java.io.Console;
import java.util.Locale;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * The confirmation options of destructive commands. On a terminal they prompt first. Without one
 * they proceed, unless they delete data.
 */
public final class Confirmation {
    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
    private boolean dryRun;

    /**
     * Returns true when the action is confirmed.
     *
     * @param onDryRun prints the text that says what would be done
     */
    public boolean proceeds(Action action, Consumer<String> onDryRun) {
        if (dryRun) {
            onDryRun.accept(action.would());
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
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).startsWith("y")) {
            throw CliException.failed("not done");
        }
    }
}

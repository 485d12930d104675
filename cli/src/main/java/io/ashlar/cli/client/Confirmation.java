package io.ashlar.cli.client;

import java.util.function.Consumer;
import picocli.CommandLine.Option;

/**
 * The confirmation options of destructive commands. On a terminal they prompt first. Without one
 * they proceed, unless they delete data or reduce protection.
 */
public final class Confirmation extends YesOption {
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
        return dryRun || !isGiven();
    }

    public boolean isDryRun() {
        return dryRun;
    }
}

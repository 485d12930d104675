package io.ashlar.cli.client;

import io.ashlar.cli.common.CliException;
import java.io.Console;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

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
     */
    public record Action(String what, boolean deletes) {}

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
    private boolean dryRun;

    /** Sends a change after confirmation, or as a dry run, and prints the result. */
    public void change(
            Connection connection,
            Action action,
            String method,
            String path,
            @Nullable Object body,
            Function<JsonNode, String> done) {
        if (dryRun) {
            String tried = path + (path.contains("?") ? "&" : "?") + "dryRun=true";
            JsonNode json = connection.client().change(method, tried, body);
            connection.print(json, () -> would(action));
            return;
        }
        confirm(action);
        JsonNode json = connection.client().change(method, path, body);
        connection.print(json, () -> done.apply(json));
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
        if (yes) {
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

package io.ashlar.cli;

import java.io.Console;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * Options of the verbs that take something away. On a terminal they ask first; where there is none,
 * nobody could answer, so they go on, save for what deletes data.
 */
public final class Caution {
    /**
     * What is to be done.
     *
     * @param what as in "this would ..."
     * @param deletes whether data goes, now or after a while
     */
    public record Deed(String what, boolean deletes) {}

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
    private boolean dryRun;

    /** Sends a change to the cluster, if it is wanted, and tells what was done or would be. */
    void change(
            Connection connection,
            Deed deed,
            String method,
            String path,
            @Nullable Object body,
            Function<JsonNode, String> done) {
        if (dryRun) {
            String tried = path + (path.contains("?") ? "&" : "?") + "dryRun=true";
            JsonNode json = connection.client().change(method, tried, body);
            connection.print(json, () -> would(deed));
            return;
        }
        confirm(deed);
        JsonNode json = connection.client().change(method, path, body);
        connection.print(json, () -> done.apply(json));
    }

    /** Whether anybody is told what would be done: it need not be found out else. */
    public boolean isTold() {
        return dryRun || !yes;
    }

    /** Whether it is only to be told. */
    public boolean isDryRun() {
        return dryRun;
    }

    public static String would(Deed deed) {
        return "nothing was changed; this would " + deed.what() + "\n";
    }

    /**
     * Returns if it is wanted.
     *
     * @throws CliException if it is not
     */
    public void confirm(Deed deed) {
        if (yes) {
            return;
        }
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            if (deed.deletes()) {
                throw CliException.failed(
                        "not done, since there is no terminal to confirm on; pass --yes to "
                                + deed.what());
            }
            return;
        }
        String answer = console.readLine("This will %s. Go on? [y/N] ", deed.what());
        if (answer == null || !answer.strip().toLowerCase(java.util.Locale.ROOT).startsWith("y")) {
            throw CliException.failed("not done");
        }
    }
}

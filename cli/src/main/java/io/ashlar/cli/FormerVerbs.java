package io.ashlar.cli;

import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The spellings of earlier releases, which keep working but appear in no help. A verb is {@code
 * delete} if its object ceases to exist, and {@code remove} if it takes a member out of something.
 */
final class FormerVerbs {
    private static final Set<String> DELETES =
            Set.of(
                    "ashlar notify remove",
                    "ashlar backup repository remove",
                    "ashlar mirror peer remove",
                    "ashlar sso off");

    private FormerVerbs() {}

    static void addTo(CommandLine command) {
        command.getCommandSpec()
                .preprocessor((arguments, spec, _, _) -> {
                    if (!arguments.isEmpty()) {
                        arguments.push(current(spec, arguments.pop()));
                    }
                    return false;
                });
        command.getSubcommands().values().forEach(FormerVerbs::addTo);
    }

    /** The present spelling of the word that follows a command. */
    static String current(CommandSpec command, String word) {
        return DELETES.contains(command.qualifiedName() + " " + word) ? "delete" : word;
    }
}

package io.ashlar.cli;

import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Adds only the subcommands that a command line names. Picocli inspects each subcommand by
 * reflection, which for a whole group takes longer than most commands do. A class with verbs
 * therefore sets {@code addMethodSubcommands = false}.
 */
final class Subcommands {
    private Subcommands() {}

    /**
     * @param classes subcommands in addition to the command's methods, by name
     * @param words the arguments after the command's name. Unless the first one is a subcommand,
     *     all subcommands are added, for help and suggestions
     */
    static void addTo(CommandLine command, Map<String, Class<?>> classes, List<String> words) {
        Map<String, Object> missing = new LinkedHashMap<>();
        Object instance = command.getCommandSpec().userObject();
        for (Method verb : CommandLine.getCommandMethods(instance.getClass(), null)) {
            missing.put(Objects.requireNonNull(verb.getAnnotation(Command.class)).name(), verb);
        }
        missing.putAll(classes);
        missing.keySet().removeAll(command.getSubcommands().keySet());

        String first = words.isEmpty() ? "" : words.getFirst();
        if (missing.containsKey(first)) {
            command.addSubcommand(first, missing.get(first));
        }
        CommandLine named = command.getSubcommands().get(first);
        if (named != null) {
            addTo(named, Map.of(), words.subList(1, words.size()));
        } else {
            missing.forEach(command::addSubcommand);
            command.getSubcommands().values().forEach(each -> addTo(each, Map.of(), List.of()));
        }
    }
}

package io.ashlar.cli;

import java.util.List;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Help output and usage errors. */
final class Help {
    private static final int WIDTH = 80;

    private Help() {}

    /** Adds {@code --help} to every command, since usage errors refer to it. */
    static void addTo(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (!spec.optionsMap().containsKey("--help")) {
            spec.addOption(
                    OptionSpec.builder("-h", "--help")
                            .usageHelp(true)
                            .description("Show this help message and exit.")
                            .build());
        }
        command.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        help -> help.commandList(new TreeMap<>(help.subcommands())));
        command.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_FOOTER,
                        help -> footer(help.commandSpec().usageMessage().footer()));
        command.getSubcommands().values().forEach(Help::addTo);
    }

    /**
     * Lines are never wrapped, so that examples can be copied; a long comment moves to the next
     * line.
     */
    private static String footer(String... lines) {
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            String plain = line.replace("%%", "%");
            int comment = plain.indexOf("  # ");
            if (plain.length() > WIDTH && comment > 0) {
                text.append(plain, 0, comment)
                        .append("\n     ")
                        .append(plain, comment, plain.length());
            } else {
                text.append(plain);
            }
            text.append('\n');
        }
        return text.toString();
    }

    /** Shows the help of the command that the words after {@code ashlar} name. */
    static void show(CommandLine root, List<String> words) {
        CommandLine command = root;
        for (String word : words) {
            CommandLine next = command.getSubcommands().get(word);
            if (next == null) {
                throw new ParameterException(command, noCommand(command, word));
            }
            command = next;
        }
        command.usage(root.getOut());
        root.getOut().flush();
    }

    private static String noCommand(CommandLine command, String word) {
        return "there is no command '"
                + command.getCommandSpec().qualifiedName()
                + " "
                + word
                + "'";
    }

    /** Removes Java type and exception names from picocli's messages. */
    private static String withoutTypes(String message) {
        return message.replaceFirst(
                        "(?s): cannot convert ('.*') to [\\w. ]*UUID \\(.*",
                        ": $1 is not an id, such as 6ba7b810-9dad-41d1-80b4-00c04fd430c8")
                .replaceFirst(
                        "(?s): cannot convert ('.*') to [\\w. ]+ \\(.*", ": $1 is not understood")
                .replaceFirst(
                        " is not an? (int|long|short|Integer|Long)$", " is not a whole number")
                .replaceFirst(" is not an? (double|float)$", " is not a number");
    }

    /** The message for a usage error. */
    static String reason(ParameterException exception) {
        if (!(exception instanceof UnmatchedArgumentException unmatched)) {
            return withoutTypes(String.valueOf(exception.getMessage()));
        }
        String first = unmatched.getUnmatched().getFirst();
        CommandLine command = exception.getCommandLine();
        List<String> similar = unmatched.getSuggestions();
        String hint = similar.isEmpty() ? "" : "; did you mean '" + similar.getFirst() + "'?";
        if (unmatched.isUnknownOption()) {
            return "there is no option '" + first + "' here" + hint;
        }
        return command.getSubcommands().isEmpty()
                ? "'" + first + "' is an unexpected argument"
                : noCommand(command, first) + hint;
    }
}

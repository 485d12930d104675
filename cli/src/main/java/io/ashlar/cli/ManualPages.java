package io.ashlar.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Generates a manual page for each command from its {@code --help}, at build time. It writes roff
 * with man(7) macros, because picocli's generator writes AsciiDoc, which needs Ruby.
 */
final class ManualPages {
    private static final String SECTION = "1";

    private ManualPages() {}

    /** The only argument is the output directory. */
    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        Files.createDirectories(directory);
        for (Map.Entry<String, String> page : pages().entrySet()) {
            Files.writeString(directory.resolve(page.getKey()), page.getValue());
        }
    }

    /** All pages, by file name. */
    static Map<String, String> pages() {
        Map<String, String> pages = new TreeMap<>();
        add(Main.commandLine(), pages);
        return pages;
    }

    private static void add(CommandLine command, Map<String, String> pages) {
        pages.put(name(command) + "." + SECTION, page(command));
        command.getSubcommands().values().forEach(verb -> add(verb, pages));
    }

    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName("-");
    }

    private static String page(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        UsageMessageSpec usage = spec.usageMessage();
        StringBuilder out = new StringBuilder();
        out.append(".TH ")
                .append(name(command).toUpperCase(Locale.ROOT))
                .append(" " + SECTION + " \"\" \"")
                .append(String.join(" ", spec.root().version()))
                .append("\" \"Ashlar\"\n");
        List<String> description = lines(usage.description());
        out.append(".SH NAME\n")
                .append(name(command))
                .append(" \\- ")
                .append(text(description.isEmpty() ? spec.name() : description.getFirst()))
                .append('\n');
        out.append(".SH SYNOPSIS\n.nf\n")
                .append(text(command.getHelp().synopsis(0).strip()))
                .append("\n.fi\n");
        section(
                out,
                "DESCRIPTION",
                description.stream().map(line -> text(line) + "\n.br").toList());
        section(
                out,
                "OPERANDS",
                spec.positionalParameters().stream()
                        .filter(each -> !each.hidden())
                        .map(ManualPages::operand)
                        .toList());
        section(
                out,
                "OPTIONS",
                spec.options().stream()
                        .filter(each -> !each.hidden())
                        .map(ManualPages::option)
                        .toList());
        section(
                out,
                "COMMANDS",
                command.getSubcommands().values().stream()
                        .map(verb ->
                                ".TP\n.BR "
                                        + text(name(verb))
                                        + " ("
                                        + SECTION
                                        + ")\n"
                                        + first(verb))
                        .toList());
        List<String> footer = lines(usage.footer());
        if (!footer.isEmpty()) {
            String heading = usage.footerHeading().replace("%n", "").replace(":", "").strip();
            section(
                    out,
                    heading.toUpperCase(Locale.ROOT),
                    List.of(
                            ".nf\n"
                                    + footer.stream()
                                            .map(ManualPages::text)
                                            .collect(Collectors.joining("\n"))
                                    + "\n.fi"));
        }
        CommandLine parent = command.getParent();
        if (parent != null) {
            section(out, "SEE ALSO", List.of(".BR " + text(name(parent)) + " (" + SECTION + ")"));
        }
        return out.toString();
    }

    private static String first(CommandLine command) {
        List<String> lines = lines(command.getCommandSpec().usageMessage().description());
        return lines.isEmpty() ? "" : text(lines.getFirst());
    }

    private static String operand(PositionalParamSpec operand) {
        return ".TP\n.I " + text(operand.paramLabel()) + "\n" + description(operand);
    }

    private static String option(OptionSpec option) {
        String names = String.join(", ", option.names());
        String label = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        return ".TP\n.B " + text(names + label) + "\n" + description(option);
    }

    private static String description(ArgSpec argument) {
        return lines(argument.description()).stream()
                .map(ManualPages::text)
                .collect(Collectors.joining("\n"));
    }

    private static void section(StringBuilder out, String heading, List<String> paragraphs) {
        if (!paragraphs.isEmpty()) {
            out.append(".SH ").append(heading).append('\n');
            paragraphs.forEach(paragraph -> out.append(paragraph).append('\n'));
        }
    }

    /** Resolves variables and format specifiers, as picocli does. */
    private static List<String> lines(String[] raw) {
        return List.of(raw).stream()
                .flatMap(line -> String.format(Locale.ROOT, line).lines())
                .map(line -> Ansi.OFF.string(line))
                .toList();
    }

    /** Escapes text for roff. */
    private static String text(String plain) {
        String escaped = plain.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq");
        return escaped.lines()
                .map(line -> line.startsWith(".") ? "\\&" + line : line)
                .collect(Collectors.joining("\n"));
    }
}

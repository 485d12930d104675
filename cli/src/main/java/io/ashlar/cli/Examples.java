package io.ashlar.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The examples in each command's help and manual page. */
final class Examples {
    private static final String RESOURCE = "examples.txt";

    private Examples() {}

    /** The example command lines of the resource, some with a comment. */
    static List<String> all() {
        try (InputStream in = Examples.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                throw new IllegalStateException(RESOURCE + " is not in this build");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("ashlar "))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds each command's examples to its help; a command group gets one from each subcommand. */
    static void addTo(CommandLine root) {
        List<String> all = Stream.concat(all().stream(), declared(root)).toList();
        root.getSubcommands().values().forEach(command -> add(command, all));
    }

    /** The examples that verbs declare as their footer. */
    private static Stream<String> declared(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec().usageMessage().footer())
                        .filter(line -> line.startsWith("ashlar ")),
                command.getSubcommands().values().stream().distinct().flatMap(Examples::declared));
    }

    private static void add(CommandLine command, List<String> all) {
        List<String> own = of(command, all);
        if (!command.getSubcommands().isEmpty()) {
            command.getSubcommands().values().forEach(verb -> add(verb, all));
            if (own.isEmpty()) {
                own = // in file order, which is the order of use
                        command.getSubcommands().values().stream()
                                .flatMap(verb -> of(verb, all).stream().limit(1))
                                .sorted(Comparator.comparingInt(all::indexOf))
                                .toList();
            }
        }
        if (!own.isEmpty()) {
            command.getCommandSpec()
                    .usageMessage()
                    .footerHeading("%nExamples:%n")
                    .footer(
                            own.stream()
                                    .map(line -> "  " + line.replace("%", "%%"))
                                    .toArray(String[]::new));
        }
    }

    /** The examples of this command, without those of its subcommands. */
    static List<String> of(CommandLine command, List<String> all) {
        String name = command.getCommandSpec().qualifiedName();
        return all.stream()
                .filter(line -> line.equals(name) || line.startsWith(name + " "))
                .filter(line -> {
                    String rest = line.substring(name.length()).strip();
                    return !command.getSubcommands()
                            .containsKey(Arrays.asList(rest.split(" ", 2)).getFirst());
                })
                .toList();
    }
}

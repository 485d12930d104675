package io.ashlar.cli.transfer;

import io.ashlar.cli.common.Shell;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The user's command line, so that a remedy can repeat it with another file and the same options.
 *
 * @param words the arguments after {@code ashlar}
 * @param file the argument that names the file
 */
record TypedCommand(List<String> words, String file) {
    TypedCommand {
        words = List.copyOf(words);
    }

    /** The command line with another file. */
    String with(String other) {
        return "ashlar "
                + words.stream()
                        .map(word -> Shell.quote(word.equals(file) ? other : word))
                        .collect(Collectors.joining(" "));
    }

    boolean hasSize() {
        return words.stream().anyMatch(word -> word.startsWith("--size") || word.startsWith("-s"));
    }
}

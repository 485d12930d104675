package io.ashlar.cli.common;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that change some volumes of a schedule or a backup policy. */
public final class VolumeListOptions {
    @Option(
            names = "--add",
            paramLabel = "VOLUME",
            split = ",",
            description = "Add these volumes, and keep the others.")
    private @Nullable List<String> added;

    @Option(
            names = "--remove",
            paramLabel = "VOLUME",
            split = ",",
            description = "Remove these volumes, and keep the others.")
    private @Nullable List<String> removed;

    public @Nullable List<String> added() {
        return added;
    }

    public @Nullable List<String> removed() {
        return removed;
    }

    /** An empty word on the command line clears a list. */
    public static @Nullable List<String> withoutEmpty(@Nullable List<String> words) {
        return words == null ? null : words.stream().filter(word -> !word.isEmpty()).toList();
    }
}

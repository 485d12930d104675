package io.ashlar.cli.commands;

import io.ashlar.cli.client.Connection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that create a volume or a snapshot, and the syntax of labels. */
final class LabelOptions {
    @Option(names = "--label", paramLabel = "KEY=VALUE", description = "A label; may be repeated.")
    private @Nullable List<String> labels;

    @Option(names = "--exist-ok", description = "Succeed if it exists already as requested.")
    private boolean existOk;

    @Nullable SortedMap<String, @Nullable String> labels(Connection connection) {
        return labels == null ? null : changes(connection, labels, null);
    }

    @Nullable Boolean existOk() {
        return existOk ? true : null;
    }

    /** Returns the labels to set, and null values for those to remove. */
    static SortedMap<String, @Nullable String> changes(
            Connection connection, @Nullable List<String> labels, @Nullable List<String> removed) {
        TreeMap<String, @Nullable String> changes = new TreeMap<>();
        if (removed != null) {
            removed.forEach(key -> changes.put(key, null));
        }
        if (labels != null) {
            for (String label : labels) {
                int equals = label.indexOf('=');
                if (equals <= 0) {
                    throw connection.usage("'" + label + "' is not a label; write KEY=VALUE");
                }
                changes.put(label.substring(0, equals), label.substring(equals + 1));
            }
        }
        if (changes.isEmpty()) {
            throw connection.usage("give KEY=VALUE, or --remove KEY");
        }
        return changes;
    }

    /** The query parameter that filters a list; null if there are no labels. */
    static @Nullable String filter(@Nullable List<String> labels) {
        return labels == null || labels.isEmpty() ? null : String.join(",", labels);
    }
}

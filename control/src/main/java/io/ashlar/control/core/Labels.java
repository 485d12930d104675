package io.ashlar.control.core;

import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The labels in a request: those to set, and those to remove. */
public record Labels(SortedMap<String, String> set, SortedSet<String> removed) {
    /** A null value removes its label. */
    public static Labels ofChange(@Nullable SortedMap<String, @Nullable String> labels) {
        if (labels == null || labels.isEmpty()) {
            throw ControlException.invalid(
                    "'labels' is missing", "give keys with values, or with null to remove them");
        }
        return split(labels);
    }

    /** The labels of a new volume or snapshot. */
    public static Labels ofNew(@Nullable SortedMap<String, @Nullable String> labels) {
        Labels all = split(labels == null ? new TreeMap<>() : labels);
        if (!all.removed.isEmpty()) {
            throw ControlException.invalid(
                    "label '" + all.removed.getFirst() + "' is null", "give it a value");
        }
        return all;
    }

    private static Labels split(SortedMap<String, @Nullable String> labels) {
        Labels all = new Labels(new TreeMap<>(), new TreeSet<>());
        for (Map.Entry<String, @Nullable String> label : labels.entrySet()) {
            String value = label.getValue();
            if (value == null) {
                all.removed.add(label.getKey());
            } else {
                all.set.put(label.getKey(), value);
            }
        }
        return all;
    }

    public Command applyTo(Command creation) {
        return set.isEmpty() ? creation : new SnapshotCommand.CreateLabeled(creation, set);
    }

    public boolean areIn(Map<String, String> present) {
        return present.entrySet().containsAll(set.entrySet());
    }

    /**
     * @param filter {@code KEY} or {@code KEY=VALUE}, separated by commas, all of which must match;
     *     null matches anything
     */
    public static boolean match(@Nullable Map<String, String> labels, @Nullable String filter) {
        for (String each : filter == null ? new String[0] : filter.split(",")) {
            int equals = each.indexOf('=');
            String key = equals < 0 ? each : each.substring(0, equals);
            String value = labels == null ? null : labels.get(key);
            if (value == null || (equals >= 0 && !value.equals(each.substring(equals + 1)))) {
                return false;
            }
        }
        return true;
    }
}

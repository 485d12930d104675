package io.ashlar.metadata.model;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Matches volumes by their labels.
 *
 * @param labels each {@code KEY} or {@code KEY=VALUE}; a matching volume has all of them
 */
public record LabelSelector(SortedSet<String> labels) {
    public boolean matches(Map<String, String> ofVolume) {
        return unmatchedKeys(ofVolume).isEmpty();
    }

    /** The keys of its labels that a volume with these labels does not match. */
    public List<String> unmatchedKeys(Map<String, String> ofVolume) {
        return labels.stream()
                .map(label -> label.split("=", 2))
                .filter(label -> !has(ofVolume, label))
                .map(label -> label[0])
                .toList();
    }

    private static boolean has(Map<String, String> ofVolume, String[] label) {
        String value = ofVolume.get(label[0]);
        return value != null && (label.length == 1 || value.equals(label[1]));
    }

    /** Why it is invalid; null if it is valid. */
    public @Nullable String problem() {
        if (labels.size() > Limits.LABELS_PER_VOLUME_MAX) {
            return labels.size() + " labels; select by up to " + Limits.LABELS_PER_VOLUME_MAX;
        }
        for (String label : labels) {
            String[] parts = label.split("=", 2);
            if (!Names.isName(parts[0])
                    || (parts.length > 1 && !Names.isWord(parts[1], Limits.NAME_MAX))) {
                return Names.quoted(label) + " is not a label; write KEY or KEY=VALUE";
            }
        }
        return null;
    }
}

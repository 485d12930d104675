package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.data.WireFormatException;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Moves components out of records of the fixed layout and back. A snapshot stores a later component
 * apart from its record, under the record's key, and only if it is not the default.
 */
final class Patches {
    private Patches() {}

    static <K extends Comparable<K>, V, P> SortedMap<K, P> taken(
            SortedMap<K, V> records, Function<V, P> component, P standard) {
        SortedMap<K, P> patches = new TreeMap<>();
        for (var each : records.entrySet()) {
            P patch = component.apply(each.getValue());
            if (!patch.equals(standard)) {
                patches.put(each.getKey(), patch);
            }
        }
        return patches;
    }

    static <K, V, P> SortedMap<K, V> applied(
            SortedMap<K, V> records, SortedMap<K, P> patches, BiFunction<V, P, V> with) {
        return applied(
                records,
                patches.entrySet(),
                Map.Entry::getKey,
                (record, patch) -> with.apply(record, patch.getValue()));
    }

    static <K, V, P> SortedMap<K, V> applied(
            SortedMap<K, V> records,
            Collection<P> patches,
            Function<P, K> keyOf,
            BiFunction<V, P, V> with) {
        if (patches.isEmpty()) {
            return records;
        }
        SortedMap<K, V> patched = new TreeMap<>(records);
        for (P patch : patches) {
            K key = keyOf.apply(patch);
            patched.put(key, with.apply(owner(patched, key), patch));
        }
        return Collections.unmodifiableSortedMap(patched);
    }

    static <K, V> V owner(SortedMap<K, V> records, K key) {
        V record = records.get(key);
        if (record == null) {
            throw new WireFormatException("attributes of " + key + ", which is not there");
        }
        return record;
    }

    static void require(boolean isValid, String problem) {
        if (!isValid) {
            throw new WireFormatException(problem);
        }
    }
}

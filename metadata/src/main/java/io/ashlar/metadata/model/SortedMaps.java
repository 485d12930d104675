package io.ashlar.metadata.model;

import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Updates of immutable sorted maps and sets. A result shares its structure with the argument, so an
 * update takes logarithmic time; only the first one copies a collection of another type.
 */
public final class SortedMaps {
    private SortedMaps() {}

    public static <K, V> SortedMap<K, V> copyOf(SortedMap<K, V> map) {
        return map instanceof LazyMap<K, V> ? map : TreePMap.fromSortedMap(map);
    }

    public static <K, V> SortedMap<K, V> with(SortedMap<K, V> map, K key, V value) {
        return map instanceof LazyMap<K, V> lazy
                ? lazy.with(key, Optional.of(value))
                : TreePMap.<K, V>fromSortedMap(map).plus(key, value);
    }

    /** The same instance if the key is absent. */
    public static <K, V> SortedMap<K, V> without(SortedMap<K, V> map, K key) {
        if (!map.containsKey(key)) {
            return map;
        }
        return map instanceof LazyMap<K, V> lazy
                ? lazy.with(key, Optional.empty())
                : TreePMap.<K, V>fromSortedMap(map).minus(key);
    }

    /** A bound of the size that needs no scan, also in a project's view. */
    public static int sizeAtMost(Map<?, ?> map) {
        return map instanceof LazyMap<?, ?> lazy ? lazy.sizeAtMost() : map.size();
    }

    /** The same instance if the set already has, or lacks, the element. */
    public static <E> SortedSet<E> withMember(SortedSet<E> set, E element, boolean isMember) {
        if (set.contains(element) == isMember) {
            return set;
        }
        TreePSet<E> persistent = TreePSet.fromSortedSet(set);
        return isMember ? persistent.plus(element) : persistent.minus(element);
    }

    /**
     * The keys that only one map has, or whose values are not the same instance. It takes linear
     * time, unless the maps are the same instance.
     */
    @SuppressWarnings("ReferenceEquality") // an unchanged value is the same instance
    public static <K extends Comparable<? super K>, V> SortedSet<K> changedKeys(
            SortedMap<K, V> before, SortedMap<K, V> after) {
        SortedSet<K> changed = new TreeSet<>();
        if (before == after) {
            return changed;
        }
        Iterator<Map.Entry<K, V>> formers = before.entrySet().iterator();
        Map.Entry<K, V> former = next(formers);
        for (Map.Entry<K, V> entry : after.entrySet()) {
            K key = entry.getKey();
            while (former != null && former.getKey() != key && former.getKey().compareTo(key) < 0) {
                changed.add(former.getKey());
                former = next(formers);
            }
            if (former == null || !former.getKey().equals(key)) {
                changed.add(key);
            } else {
                if (former.getValue() != entry.getValue()) {
                    changed.add(key);
                }
                former = next(formers);
            }
        }
        for (; former != null; former = next(formers)) {
            changed.add(former.getKey());
        }
        return changed;
    }

    private static <E> @Nullable E next(Iterator<E> elements) {
        return elements.hasNext() ? elements.next() : null;
    }

    public static <K, V> SortedMap<K, V> withKeys(SortedMap<K, V> map, UnaryOperator<K> change) {
        SortedMap<K, V> changed = new TreeMap<>();
        map.forEach((key, value) -> changed.put(change.apply(key), value));
        return changed;
    }
}

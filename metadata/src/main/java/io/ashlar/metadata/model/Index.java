package io.ashlar.metadata.model;

import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The keys of a map by the terms that their values have, such as volumes by name. Immutable.
 *
 * @param <T> a term
 * @param <K> a key of the map
 */
public final class Index<T extends Comparable<? super T>, K extends Comparable<? super K>> {
    private final TreePMap<T, TreePSet<K>> keys;

    public Index() {
        this(TreePMap.empty());
    }

    private Index(TreePMap<T, TreePSet<K>> keys) {
        this.keys = keys;
    }

    public Set<T> terms() {
        return keys.keySet();
    }

    public SortedSet<K> keysWith(T term) {
        TreePSet<K> found = keys.get(term);
        return found == null ? Collections.emptySortedSet() : found;
    }

    /** The index after the terms of one key have changed. */
    public Index<T, K> updated(K key, Set<T> before, Set<T> after) {
        TreePMap<T, TreePSet<K>> next = keys;
        for (T term : before) {
            if (!after.contains(term)) {
                TreePSet<K> left = next.getOrDefault(term, TreePSet.empty()).minus(key);
                next = left.isEmpty() ? next.minus(term) : next.plus(term, left);
            }
        }
        for (T term : after) {
            if (!before.contains(term)) {
                next = next.plus(term, next.getOrDefault(term, TreePSet.empty()).plus(key));
            }
        }
        return new Index<>(next);
    }
}

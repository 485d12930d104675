package io.ashlar.metadata.model;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * An immutable sorted map that computes a value when it is asked for, as a {@code ProjectView} does
 * from the whole state. Lookups and updates take no scan; iterating computes all values, once.
 */
public final class LazyMap<K, V> extends ForwardingSortedMap<K, V> {
    private final Set<K> candidates;
    private final Function<K, Optional<V>> lookup;

    /** Updates, which take precedence over the lookup; empty for a removed key. */
    private final SortedMap<K, Optional<V>> updates;

    private volatile @Nullable TreePMap<K, V> entries;

    /**
     * @param candidates at least all keys that have a value
     * @param lookup must always give an equal result for a key
     */
    public LazyMap(Set<K> candidates, Function<K, Optional<V>> lookup) {
        this(candidates, lookup, Collections.emptySortedMap());
    }

    private LazyMap(
            Set<K> candidates, Function<K, Optional<V>> lookup, SortedMap<K, Optional<V>> updates) {
        this.candidates = candidates;
        this.lookup = lookup;
        this.updates = updates;
    }

    /** An empty value removes the key. */
    LazyMap<K, V> with(K key, Optional<V> value) {
        return new LazyMap<>(candidates, lookup, SortedMaps.with(updates, key, value));
    }

    int sizeAtMost() {
        return candidates.size() + updates.size();
    }

    @Override
    @SuppressWarnings("unchecked") // like any sorted map, it fails for a key of another type
    public @Nullable V get(Object key) {
        Optional<V> updated = updates.get(key);
        return (updated != null ? updated : lookup.apply((K) key)).orElse(null);
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public boolean isEmpty() {
        return possibleKeys().noneMatch(this::containsKey);
    }

    private Stream<K> possibleKeys() {
        return Stream.concat(updates.keySet().stream(), candidates.stream());
    }

    @Override
    protected TreePMap<K, V> entries() {
        TreePMap<K, V> known = entries;
        if (known == null) {
            SortedMap<K, V> all = new TreeMap<>();
            possibleKeys().forEach(key -> all.computeIfAbsent(key, this::get));
            known = TreePMap.fromSortedMap(all);
            entries = known;
        }
        return known;
    }
}

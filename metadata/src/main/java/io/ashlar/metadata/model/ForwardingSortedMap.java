package io.ashlar.metadata.model;

import java.util.AbstractMap;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The read-only {@link SortedMap} interface of a persistent map, for classes that wrap one. */
public abstract class ForwardingSortedMap<K, V> extends AbstractMap<K, V>
        implements SortedMap<K, V> {
    protected abstract TreePMap<K, V> entries();

    @Override
    public @Nullable V get(Object key) {
        return entries().get(key);
    }

    @Override
    public boolean containsKey(Object key) {
        return entries().containsKey(key);
    }

    @Override
    public int size() {
        return entries().size();
    }

    @Override
    public Set<K> keySet() {
        return entries().keySet();
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return entries().entrySet();
    }

    @Override
    public Comparator<? super K> comparator() {
        return entries().comparator();
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return entries().subMap(from, to);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return entries().headMap(to);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return entries().tailMap(from);
    }

    @Override
    public SortedMap<K, V> reversed() {
        return entries().descendingMap();
    }

    @Override
    public K firstKey() {
        return entries().firstKey();
    }

    @Override
    public K lastKey() {
        return entries().lastKey();
    }
}

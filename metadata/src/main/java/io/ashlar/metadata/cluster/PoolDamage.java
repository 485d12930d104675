package io.ashlar.metadata.cluster;

import io.ashlar.common.PgId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The recorded damage of a pool.
 *
 * @param groups by their index; only those that have any
 */
public record PoolDamage(SortedMap<Integer, GroupDamage> groups) {
    public static final PoolDamage NONE = new PoolDamage(Collections.emptySortedMap());

    public PoolDamage {
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    }

    public GroupDamage of(PgId group) {
        return groups.getOrDefault(group.index(), GroupDamage.NONE);
    }

    public PoolDamage with(PgId group, GroupDamage damage) {
        TreeMap<Integer, GroupDamage> all = new TreeMap<>(groups);
        all.put(group.index(), damage);
        all.remove(group.index(), GroupDamage.NONE);
        return new PoolDamage(all);
    }

    /** Each child inherits its parent's record, until its own primary has checked it. */
    public PoolDamage split(int fromCount, int toCount) {
        TreeMap<Integer, GroupDamage> all = new TreeMap<>();
        groups.forEach((parent, damage) -> {
            for (int index = parent; index < toCount; index += fromCount) {
                all.put(index, damage);
            }
        });
        return new PoolDamage(all);
    }

    public List<GroupDamage.Range> ranges(GroupDamage.Kind kind) {
        return groups.values().stream()
                .flatMap(damage -> damage.ranges(kind).stream())
                .distinct()
                .toList();
    }

    public boolean isPartial() {
        return groups.values().stream().anyMatch(GroupDamage::isPartial);
    }

    /** The most fragments that any readable stripe is missing on working devices. */
    public int damagedFragments() {
        return groups.values().stream()
                .flatMap(damage -> damage.ranges().stream())
                .filter(range -> range.kind() != GroupDamage.Kind.LOST)
                .mapToInt(GroupDamage.Range::fragments)
                .max()
                .orElse(0);
    }
}

package io.ashlar.metadata.backups;

import io.ashlar.common.VolumeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Backup repositories and policies, and the volumes that are being filled from outside the cluster.
 *
 * @param repositories by name
 * @param policies by name
 * @param bases of the volumes that are being filled
 */
public record BackupBook(
        SortedMap<String, BackupRepository> repositories,
        SortedMap<String, BackupPolicy> policies,
        SortedMap<VolumeId, ExternalBase> bases) {
    public static final BackupBook EMPTY =
            new BackupBook(
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap());

    /** Null removes the repository. */
    public BackupBook withRepository(String name, @Nullable BackupRepository repository) {
        return new BackupBook(with(repositories, name, repository), policies, bases);
    }

    /** Null removes the policy. */
    public BackupBook withPolicy(String name, @Nullable BackupPolicy policy) {
        return new BackupBook(repositories, with(policies, name, policy), bases);
    }

    /** Null removes the base. */
    public BackupBook withBase(VolumeId volume, @Nullable ExternalBase base) {
        return new BackupBook(repositories, policies, with(bases, volume, base));
    }

    /** Removes a deleted volume from its policies, and drops its base. */
    public BackupBook without(VolumeId volume) {
        BackupBook book = bases.containsKey(volume) ? withBase(volume, null) : this;
        for (BackupPolicy policy : policies.values()) {
            if (policy.volumes().contains(volume)) {
                book = book.withPolicy(policy.name(), policy.without(volume));
            }
        }
        return book;
    }

    private static <K, V> SortedMap<K, V> with(SortedMap<K, V> map, K key, @Nullable V value) {
        TreeMap<K, V> copy = new TreeMap<>(map);
        if (value == null) {
            copy.remove(key);
        } else {
            copy.put(key, value);
        }
        return Collections.unmodifiableSortedMap(copy);
    }
}

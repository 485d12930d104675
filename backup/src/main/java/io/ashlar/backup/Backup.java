package io.ashlar.backup;

import io.ashlar.backup.store.StorageException;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A retained backup.
 *
 * @param millis the time of its snapshots
 * @param volumes their sizes, by name
 */
public record Backup(
        UUID series, long run, String policy, long millis, SortedMap<String, Long> volumes) {
    /** How users name it. */
    public String id() {
        return id(series, run);
    }

    /**
     * Resolves the name of one of its volumes.
     *
     * @param name null for the only one
     */
    public String volume(@Nullable String name) {
        if (name == null ? volumes.size() == 1 : volumes.containsKey(name)) {
            return name == null ? volumes.firstKey() : name;
        }
        throw StorageException.invalid(
                "backup " + id() + " has the volumes " + String.join(", ", volumes.keySet()),
                "name one of them");
    }

    public static String id(UUID series, long run) {
        return series.toString().substring(0, 8) + "-" + run;
    }
}

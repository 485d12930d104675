package io.ashlar.backup;

import io.ashlar.backup.store.StorageException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A retained backup.
 *
 * @param millis the time of its snapshots
 * @param volumes their sizes, by name
 * @param isDamaged whether the repository shows that a part of it cannot be restored
 */
public record Backup(
        UUID series,
        long run,
        String policy,
        long millis,
        SortedMap<String, Long> volumes,
        boolean isDamaged) {
    private static final Pattern ID = Pattern.compile("([0-9a-f]{8})-([1-9]\\d{0,9})");

    /** The parts of an id. */
    public record Id(String series, long run) {
        public static Optional<Id> parse(String text) {
            Matcher id = ID.matcher(text);
            return id.matches()
                    ? Optional.of(new Id(id.group(1), Long.parseLong(id.group(2))))
                    : Optional.empty();
        }
    }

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
        return id(series) + "-" + run;
    }

    /** How users name a series. */
    public static String id(UUID series) {
        return series.toString().substring(0, 8);
    }
}

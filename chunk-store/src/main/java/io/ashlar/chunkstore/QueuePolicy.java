package io.ashlar.chunkstore;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A device's I/O scheduling policy. */
public enum QueuePolicy {
    /** {@link #DEADLINE} for an HDD, otherwise {@link #NONE}. */
    AUTO,
    /** First in, first out. */
    NONE,
    /** Reads before writes, each with a deadline. */
    DEADLINE;

    /** Looks up a policy by its lowercase name. */
    public static Optional<QueuePolicy> named(String name) {
        return Stream.of(values()).filter(policy -> policy.toString().equals(name)).findFirst();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

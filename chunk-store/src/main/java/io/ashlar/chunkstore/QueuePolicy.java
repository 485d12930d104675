package io.ashlar.chunkstore;

import java.util.Locale;
import java.util.Optional;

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
        for (QueuePolicy policy : values()) {
            if (policy.toString().equals(name)) {
                return Optional.of(policy);
            }
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

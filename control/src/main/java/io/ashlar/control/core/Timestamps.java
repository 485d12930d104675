package io.ashlar.control.core;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Times as the API shows them. */
public final class Timestamps {
    private Timestamps() {}

    /** ISO 8601 in UTC, to the second. */
    public static String of(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}

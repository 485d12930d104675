package io.ashlar.control.core;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Times as the API shows them. */
public final class Timestamps {
    private Timestamps() {}

    /** ISO 8601 in UTC, to the second. */
    public static String of(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Parses a request's field to milliseconds since 1970. */
    public static long parse(@Nullable String text, String field) {
        try {
            return Instant.parse(ControlException.required(text, field)).toEpochMilli();
        } catch (DateTimeParseException | ArithmeticException _) {
            throw ControlException.invalid(
                    "'" + field + "' is not a time: " + text,
                    "write for example 2026-12-17T10:00:00Z");
        }
    }
}

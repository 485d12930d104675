package io.ashlar.metadata.locks;

import java.time.Instant;

/**
 * When a lock or a delay ends.
 *
 * @param wallMillis the date that users see, since 1970
 * @param clockMillis by {@link LockBook#clockMillis}, which alone decides
 */
public record Deadline(long wallMillis, long clockMillis) {
    public String date() {
        return Instant.ofEpochSecond(wallMillis / 1000).toString();
    }
}

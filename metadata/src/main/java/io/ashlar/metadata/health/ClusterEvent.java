package io.ashlar.metadata.health;

/**
 * A period in which a health condition was present. Times are milliseconds since 1970, by the
 * leader's clock.
 *
 * @param message as the condition was first reported
 * @param endedMillis 0 while it lasts
 */
public record ClusterEvent(
        String code,
        String subject,
        boolean isCritical,
        String message,
        long beganMillis,
        long endedMillis) {
    public boolean isOpen() {
        return endedMillis == 0;
    }

    /** Identifies the condition; at most one open event has it. */
    public String key() {
        return code + " " + subject;
    }

    /** A new leader's clock may be behind, so an event never ends before it began. */
    ClusterEvent endedAt(long millis) {
        return new ClusterEvent(
                code, subject, isCritical, message, beganMillis, Math.max(millis, beganMillis));
    }
}

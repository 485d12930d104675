package io.ashlar.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Health conditions and their mutes. See {@code openapi.yaml}. */
public final class HealthSchemas {
    private HealthSchemas() {}

    /**
     * Everything that needs attention.
     *
     * @param status OK, WARNING or CRITICAL: the highest severity that is not muted
     * @param conditions the most severe first
     */
    public record HealthReport(String status, List<Condition> conditions, List<Mute> mutes) {}

    /**
     * One problem.
     *
     * @param severity INFO, WARNING or CRITICAL
     * @param subject what it is about, for example {@code node/2}
     */
    public record Condition(
            String code,
            String severity,
            String subject,
            String message,
            String effect,
            String remedy,
            @Nullable String mutedUntil) {
        public Condition withMute(String until) {
            return new Condition(code, severity, subject, message, effect, remedy, until);
        }
    }

    /** A mute that is active; it covers all subjects if it names none. */
    public record Mute(String code, @Nullable String subject, String until) {}

    /** Request: a mute. */
    public record SetMute(@Nullable String subject, @Nullable Long seconds) {}

    /**
     * A period in which a condition was present.
     *
     * @param ended null while it lasts
     */
    public record ClusterEvent(
            String code,
            String severity,
            String subject,
            String message,
            String began,
            @Nullable String ended) {}
}

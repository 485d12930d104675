package io.ashlar.metadata.health;

/**
 * Silences a health condition for a time.
 *
 * @param code of the condition; the state machine does not know which codes exist
 * @param subject what the condition is about; empty for all subjects
 * @param untilMillis since 1970
 */
public record HealthMute(String code, String subject, long untilMillis) {
    public boolean isActive(long nowMillis) {
        return nowMillis < untilMillis;
    }

    public boolean covers(String conditionCode, String conditionSubject) {
        return code.equals(conditionCode)
                && (subject.isEmpty() || subject.equals(conditionSubject));
    }
}

package io.ashlar.common.preflight;

/**
 * Something that is wrong with a server. The components are the fields of the JSON.
 *
 * @param subject a directory, an address, or "server"
 */
public record Finding(
        Code code,
        Severity severity,
        String subject,
        String message,
        String effect,
        String remedy) {
    public static final String SERVER = "server";

    /** How urgent a finding is. */
    public enum Severity {
        /** A node would not work, or could lose acknowledged writes. */
        CRITICAL,
        WARNING
    }

    /** docs/check.md lists these. They are stable. */
    public enum Code {
        NOT_CHECKED,
        DISK_NOT_MOUNTED,
        DISK_UNUSABLE,
        DISK_TOO_SMALL,
        FOREIGN_DATA,
        DIRECTORY_INACCESSIBLE,
        METADATA_NOEXEC,
        DISK_SLOW,
        DISK_SHARED,
        METADATA_DISK_LOW,
        WRITE_CACHE_NOT_FLUSHED,
        WRITE_CACHE_VOLATILE,
        FILE_SYSTEM_VOLATILE,
        FILE_SYSTEM_UNTESTED,
        MOUNT_OPTION,
        MOUNT_NOT_PERSISTENT,
        MEMORY_LOW,
        OPEN_FILES_LOW,
        MAP_COUNT_LOW,
        CLOCK_NOT_SYNCHRONIZED,
        CLOCK_SKEW,
        PORT_UNAVAILABLE,
        NODE_NOT_LISTENING,
        PORT_UNREACHABLE,
        FRAMES_LOST,
        MTU_DIFFERS,
        ROUND_TRIP_LONG,
        THROUGHPUT_LOW,
        LINK_SPEED_LOW
    }

    public static Finding critical(
            Code code, Object subject, String message, String effect, String remedy) {
        return new Finding(code, Severity.CRITICAL, subject.toString(), message, effect, remedy);
    }

    public static Finding warning(
            Code code, Object subject, String message, String effect, String remedy) {
        return new Finding(code, Severity.WARNING, subject.toString(), message, effect, remedy);
    }

    public static Finding notChecked(Object subject, String message, String remedy) {
        return warning(
                Code.NOT_CHECKED, subject, message, "A fault there would go undetected.", remedy);
    }

    public Finding asWarning() {
        return new Finding(code, Severity.WARNING, subject, message, effect, remedy);
    }

    /** Whether a node runs there, but loses acknowledged writes when its power fails. */
    public boolean losesWrites() {
        return code == Code.FILE_SYSTEM_VOLATILE || code == Code.WRITE_CACHE_NOT_FLUSHED;
    }

    /** All of it in one line, for an error message or a log. */
    public String line() {
        return subject + ": " + text();
    }

    /** Like {@link #line}, without the subject. */
    public String text() {
        return "%s; %s; %s (%s)".formatted(message, clause(effect), clause(remedy), code);
    }

    private static String clause(String sentence) {
        return Character.toLowerCase(sentence.charAt(0))
                + sentence.substring(1).replaceFirst("\\.$", "");
    }
}

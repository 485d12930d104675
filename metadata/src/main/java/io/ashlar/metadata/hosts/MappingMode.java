package io.ashlar.metadata.hosts;

/**
 * What a mapping permits.
 *
 * @param isReadOnly whether its hosts see the volume as write-protected
 * @param isExclusive whether it must be the volume's only mapping
 */
public record MappingMode(boolean isReadOnly, boolean isExclusive) {
    public static final MappingMode DEFAULT = new MappingMode(false, false);

    /** For messages, such as {@code read-only and shared}. */
    public String text() {
        return (isReadOnly ? "read-only" : "writable")
                + " and "
                + (isExclusive ? "exclusive" : "shared");
    }
}

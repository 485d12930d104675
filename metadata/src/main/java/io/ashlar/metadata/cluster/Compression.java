package io.ashlar.metadata.cluster;

import java.util.Locale;
import java.util.Optional;

/** How replicas store the blocks of a pool that are written from now on (ADR 21). */
public enum Compression {
    NONE,
    LZ4;

    /** The name in the API and the CLI. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Compression> named(String text) {
        for (Compression known : values()) {
            if (known.text().equals(text)) {
                return Optional.of(known);
            }
        }
        return Optional.empty();
    }
}

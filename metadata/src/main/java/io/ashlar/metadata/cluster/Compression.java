package io.ashlar.metadata.cluster;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** How replicas store the blocks of a pool that are written from now on (ADR 21). */
public enum Compression {
    NONE,
    LZ4;

    /** The name in the API and the CLI. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<Compression> named(String text) {
        return Stream.of(values()).filter(known -> known.text().equals(text)).findFirst();
    }
}

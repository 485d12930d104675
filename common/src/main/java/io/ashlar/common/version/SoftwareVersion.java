package io.ashlar.common.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * The version of this build. A package has its own, which {@code bin/package} adds as a resource.
 */
public final class SoftwareVersion {
    private static final String RELEASE = "0.8.0";

    public static final String CURRENT = read();

    private SoftwareVersion() {}

    private static String read() {
        try (InputStream in = SoftwareVersion.class.getResourceAsStream("/ashlar-version")) {
            return in == null
                    ? RELEASE
                    : new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

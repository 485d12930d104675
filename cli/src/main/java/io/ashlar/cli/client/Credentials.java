package io.ashlar.cli.client;

import io.ashlar.security.ClusterTrust;
import java.util.Optional;

/**
 * The trusted CA and the token of a secure cluster's client.
 *
 * @param trust empty: the CAs of the Java runtime, for a proxy with a public certificate
 * @param token empty if the user has none
 */
public record Credentials(Optional<ClusterTrust> trust, String token) {
    public Credentials(ClusterTrust trust, String token) {
        this(Optional.of(trust), token);
    }

    @Override
    public String toString() {
        return "credentials";
    }
}

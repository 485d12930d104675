package io.ashlar.csi.cluster;

import io.ashlar.api.ApiClient;
import io.ashlar.api.TlsContexts;
import io.ashlar.csi.rpc.CsiException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;

/**
 * The token and the CA. Their files are read for every request, so a changed Secret needs no
 * restart. Thread-safe.
 */
public final class Credentials {

    private final Duration connectTimeout;
    private final Path caFile;
    private final Path tokenFile;
    private byte[] trusted;
    private ApiClient client;

    /**
     * Fails if a file is unusable.
     *
     * @param connectTimeout includes the TLS handshake
     */
    public Credentials(Path caFile, Path tokenFile, Duration connectTimeout) {
        this.connectTimeout = connectTimeout;
        this.caFile = caFile;
        this.tokenFile = tokenFile;
        token();
        trusted = read(caFile);
        client = trusting(trusted);
    }

    public String token() {
        String token = new String(read(tokenFile), StandardCharsets.US_ASCII).strip();
        if (!token.matches("\\p{Graph}+")) {
            throw CsiException.failedPrecondition(
                    "%s holds no token; it must have only the secret from 'ashlar token create'",
                    tokenFile);
        }
        return token;
    }

    public synchronized ApiClient client() {
        byte[] current = read(caFile);
        if (!Arrays.equals(current, trusted)) {
            client = trusting(current);
            trusted = current;
        }
        return client;
    }

    private ApiClient trusting(byte[] pem) {
        try {
            return new ApiClient(TlsContexts.trusting(pem), connectTimeout);
        } catch (GeneralSecurityException | IOException e) {
            throw CsiException.failedPrecondition(
                    "%s holds no certificate (%s); use a node's tls/ca.crt", caFile, e);
        }
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw CsiException.failedPrecondition(
                    "cannot read %s (%s); check the driver's Secret",
                    file, e.getClass().getSimpleName());
        }
    }
}

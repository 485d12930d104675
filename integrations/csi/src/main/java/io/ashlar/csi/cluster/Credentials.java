package io.ashlar.csi.cluster;

import io.ashlar.api.PlainHttp;
import io.ashlar.csi.rpc.CsiException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The token and the CA. Their files are read for every request, so a changed Secret needs no
 * restart. Thread-safe.
 */
public final class Credentials {
    /** Includes the TLS handshake. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final Path caFile;
    private final Path tokenFile;
    private byte[] trusted;
    private HttpClient client;

    /** Fails if a file is unusable. */
    public Credentials(Path caFile, Path tokenFile) {
        this.caFile = caFile;
        this.tokenFile = tokenFile;
        token();
        trusted = read(caFile);
        client = trusting(trusted);
    }

    String token() {
        String token = new String(read(tokenFile), StandardCharsets.US_ASCII).strip();
        if (!token.matches("\\p{Graph}+")) {
            throw CsiException.failedPrecondition(
                    "%s holds no token; it must have only the secret from 'ashlar token create'",
                    tokenFile);
        }
        return token;
    }

    synchronized HttpClient client() {
        byte[] current = read(caFile);
        if (!Arrays.equals(current, trusted)) {
            client = trusting(current);
            trusted = current;
        }
        return client;
    }

    private HttpClient trusting(byte[] pem) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509")
                            .generateCertificates(new ByteArrayInputStream(pem))) {
                store.setCertificateEntry("ca" + store.size(), each);
            }
            if (store.size() == 0) {
                throw new CertificateException("the file is empty");
            }
            var trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return PlainHttp.client(CONNECT_TIMEOUT).sslContext(tls).build();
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

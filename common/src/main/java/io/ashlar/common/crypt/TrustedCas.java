package io.ashlar.common.crypt;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** TLS clients of servers outside the cluster. */
public final class TrustedCas {
    /** Of Debian, Red Hat, SUSE and Alpine. */
    private static final List<String> BUNDLES =
            List.of(
                    "/etc/ssl/certs/ca-certificates.crt",
                    "/etc/pki/tls/certs/ca-bundle.crt",
                    "/etc/ssl/ca-bundle.pem",
                    "/etc/ssl/cert.pem");

    private TrustedCas() {}

    /**
     * Trusts the CAs of this machine, or those in {@code SSL_CERT_FILE}. A package's Java runtime
     * has a trust store too, which the administrator does not maintain. It is used only on a
     * machine without a bundle, or if {@code javax.net.ssl.trustStore} names another.
     */
    public static SSLContext ofSystem(Map<String, String> environment)
            throws GeneralSecurityException, IOException {
        return context(trustOfSystem(environment));
    }

    /** The trust of {@link #ofSystem}. */
    public static TrustManager trustOfSystem(Map<String, String> environment)
            throws GeneralSecurityException, IOException {
        String named = environment.getOrDefault("SSL_CERT_FILE", "");
        Optional<Path> bundle =
                named.isEmpty()
                        ? BUNDLES.stream().map(Path::of).filter(Files::isReadable).findFirst()
                        : Optional.of(Path.of(named));
        return trust(
                bundle.isEmpty() || System.getProperty("javax.net.ssl.trustStore") != null
                        ? null
                        : store(Files.readAllBytes(bundle.get())));
    }

    /** Trusts only these certificates, in PEM format. */
    public static SSLContext of(byte[] pem) throws GeneralSecurityException, IOException {
        return context(trust(store(pem)));
    }

    private static KeyStore store(byte[] pem) throws GeneralSecurityException, IOException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        for (Certificate each :
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(pem))) {
            trusted.setCertificateEntry("ca" + trusted.size(), each);
        }
        if (trusted.size() == 0) {
            throw new GeneralSecurityException("no certificate");
        }
        return trusted;
    }

    /**
     * @param trusted null for the Java runtime's
     */
    private static TrustManager trust(@Nullable KeyStore trusted) throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        return factory.getTrustManagers()[0];
    }

    public static SSLContext context(TrustManager trust) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {trust}, null);
        return context;
    }
}

package io.ashlar.security;

import java.io.IOException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Where a node without the CA's key gets its certificates. */
public interface CertificateIssuer {
    /**
     * Blocks until the key has a new certificate, or for a limited time.
     *
     * @param former the key's last certificate, which may have expired
     * @throws IOException with the reason, if there is no new one
     */
    X509Certificate renew(PublicKey key, Optional<X509Certificate> former) throws IOException;
}

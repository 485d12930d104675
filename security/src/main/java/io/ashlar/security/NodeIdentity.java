package io.ashlar.security;

import io.ashlar.common.NodeId;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/**
 * The identity in a node certificate. Its subject is {@code CN=nodeID,O=CLUSTER}.
 *
 * @param key SHA-256 of the public key, which stays the same when the certificate is renewed
 */
public record NodeIdentity(UUID cluster, NodeId node, String key) {
    private static final Pattern SUBJECT =
            Pattern.compile(
                    "CN=node([1-9][0-9]{0,4}),O=([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})");
    private static final int NODE_MAX = 0xFFFF;

    /** Empty if it is not a node certificate. Does not verify it; {@link ClusterTrust} does. */
    public static Optional<NodeIdentity> of(Certificate certificate) {
        if (!(certificate instanceof X509Certificate x509)) {
            return Optional.empty();
        }
        Matcher subject = SUBJECT.matcher(x509.getSubjectX500Principal().getName());
        if (!subject.matches() || Integer.parseInt(subject.group(1)) > NODE_MAX) {
            return Optional.empty();
        }
        return Optional.of(
                new NodeIdentity(
                        UUID.fromString(subject.group(2)),
                        new NodeId(Integer.parseInt(subject.group(1))),
                        fingerprint(x509.getPublicKey())));
    }

    /** Whether the CA has issued the certificate for this identity, even if it has expired. */
    public boolean isCertifiedBy(X509Certificate certificate, X509Certificate ca) {
        try {
            certificate.verify(ca.getPublicKey());
        } catch (GeneralSecurityException _) {
            return false;
        }
        return of(certificate).equals(Optional.of(this));
    }

    /** The other end of a session whose handshake is complete. */
    public static Optional<NodeIdentity> ofPeer(SSLSession session) {
        try {
            return of(session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    public static String fingerprint(PublicKey key) {
        return Secrets.sha256(key.getEncoded());
    }

    static X500Principal subject(UUID cluster, NodeId node) {
        return new X500Principal("CN=node" + node.value() + ",O=" + cluster);
    }
}

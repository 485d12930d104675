package io.ashlar.security;

import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node's key and certificate. The node signs its own renewals, so a renewal needs neither
 * a quorum nor a certificate that is still valid. Thread-safe.
 */
public final class NodeCredentials {
    public static final Duration LIFETIME_DEFAULT = Duration.ofDays(90);

    private static final Logger LOG = LoggerFactory.getLogger(NodeCredentials.class);

    /**
     * Where the files are, and what the certificate must state.
     *
     * @param names IP addresses and DNS names of the node's API
     */
    public record Settings(
            TlsDirectory directory,
            Path metadataDirectory,
            UUID cluster,
            NodeId node,
            List<String> names,
            Duration lifetime) {}

    private final Settings settings;
    private final InstantSource clock;
    private final CertificateAuthority authority;
    private final KeyPair keys;
    private final ClusterTrust trust;
    private volatile X509Certificate certificate;

    /**
     * Reads the files, and issues a certificate if the stored one is missing or due for renewal.
     *
     * @throws CredentialException if a key or the CA is unusable
     */
    public NodeCredentials(Settings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.authority = settings.directory.readAuthority();
        this.keys = settings.directory.readNodeKeys();
        this.trust = ClusterTrust.of(authority.certificate());
        String caName = authority.certificate().getSubjectX500Principal().getName();
        if (!caName.endsWith(settings.cluster.toString())) {
            throw new CredentialException(
                    "%s belongs to another cluster than %s; get new credentials with 'ashlar node enroll'"
                            .formatted(settings.directory.caFile(), settings.cluster));
        }
        this.certificate = stored().orElseGet(this::issue);
    }

    public NodeIdentity identity() {
        return new NodeIdentity(
                settings.cluster, settings.node, NodeIdentity.fingerprint(keys.getPublic()));
    }

    public CertificateAuthority authority() {
        return authority;
    }

    public X509Certificate certificate() {
        return certificate;
    }

    public PeerTls tls(Membership membership) {
        var manager =
                new NodeKeyManager(keys.getPrivate(), this::certificate, authority.certificate());
        return new PeerTls(manager, trust, membership);
    }

    /** Renews the certificate if half of its lifetime is over. Blocks on an fsync. */
    public synchronized void renewIfDue() {
        if (isDue(certificate)) {
            certificate = issue();
        }
    }

    /** Also if the clock was set back, or the lifetime shortened. */
    private boolean isDue(X509Certificate current) {
        Duration left = Duration.between(clock.instant(), current.getNotAfter().toInstant());
        return left.compareTo(settings.lifetime.dividedBy(2)) < 0
                || left.compareTo(settings.lifetime.plusHours(1)) > 0
                || clock.instant().isBefore(current.getNotBefore().toInstant());
    }

    private Optional<X509Certificate> stored() {
        Path file = settings.metadataDirectory.resolve(TlsDirectory.CERTIFICATE_FILE);
        try {
            X509Certificate found = CredentialFile.read(file, Pem::certificate, "issuing one");
            boolean isUsable =
                    trust.verify(found).equals(identity())
                            && !isDue(found)
                            && namesOf(found).equals(normalized(settings.names.stream()));
            return isUsable ? Optional.of(found) : Optional.empty();
        } catch (CredentialException | CertificateException e) {
            LOG.debug("the stored certificate is replaced: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private static Set<String> namesOf(X509Certificate found) throws CertificateParsingException {
        Collection<List<?>> names = found.getSubjectAlternativeNames();
        return names == null
                ? Set.of()
                : normalized(names.stream().map(name -> String.valueOf(name.get(1))));
    }

    private static Set<String> normalized(Stream<String> names) {
        return names.map(name ->
                        name.contains(":") ? InetAddress.ofLiteral(name).getHostAddress() : name)
                .collect(Collectors.toSet());
    }

    private X509Certificate issue() {
        Instant now = clock.instant();
        var subject =
                new CertificateAuthority.Subject(
                        settings.cluster, settings.node, keys.getPublic(), settings.names);
        X509Certificate issued = authority.issue(subject, now, settings.lifetime);
        try {
            issued.verify(authority.certificate().getPublicKey());
        } catch (GeneralSecurityException _) {
            throw new CredentialException(
                    "ca.key and ca.crt in %s do not belong together; get new credentials with 'ashlar node enroll'"
                            .formatted(settings.directory.path()));
        }
        LOG.info("issued a certificate that is valid until {}", issued.getNotAfter().toInstant());
        try {
            TlsDirectory.writeCertificate(settings.metadataDirectory, issued);
        } catch (IOException e) {
            // A full disk must not let the certificate expire. The next start issues another.
            LOG.warn("the new certificate is in use, but was not saved: {}", Reason.of(e));
        }
        return issued;
    }
}

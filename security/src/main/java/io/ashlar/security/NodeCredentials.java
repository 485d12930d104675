package io.ashlar.security;

import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node's key and certificate. A server signs its own renewals, and a witness gets them
 * from a server. Neither needs a quorum or a certificate that is still valid. Thread-safe.
 */
public final class NodeCredentials {
    public static final Duration LIFETIME_DEFAULT = Duration.ofDays(90);

    private static final Logger LOG = LoggerFactory.getLogger(NodeCredentials.class);

    /**
     * Where the files are, and what the certificate must state.
     *
     * @param names the IP address of the node's API, and then its additional names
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
    private final X509Certificate ca;
    private final KeyPair keys;
    private final ClusterTrust trust;

    /** Empty on a server. */
    private final Optional<CertificateIssuer> issuer;

    /** Empty on a witness, unless it has not yet erased a key from before an upgrade. */
    private volatile Optional<CertificateAuthority> authority;

    private volatile X509Certificate certificate;

    /**
     * Reads a server's files, and issues a certificate if the stored one is missing or due for
     * renewal.
     *
     * @throws CredentialException if a key or the CA is unusable
     */
    public NodeCredentials(Settings settings, InstantSource clock) {
        this(settings, clock, Optional.of(settings.directory.readAuthority()), Optional.empty());
    }

    private NodeCredentials(
            Settings settings,
            InstantSource clock,
            Optional<CertificateAuthority> authority,
            Optional<CertificateIssuer> issuer) {
        this.settings = settings;
        this.clock = clock;
        this.authority = authority;
        this.issuer = issuer;
        this.ca = settings.directory.readCa();
        this.keys = settings.directory.readNodeKeys();
        this.trust = ClusterTrust.of(ca);
        if (!ca.getSubjectX500Principal().getName().endsWith(settings.cluster.toString())) {
            throw new CredentialException(
                    "%s belongs to another cluster than %s; get new credentials with 'ashlar node enroll'"
                            .formatted(settings.directory.caFile(), settings.cluster));
        }
        Optional<X509Certificate> stored = stored();
        this.certificate = stored.filter(this::isUsableAtStart).orElseGet(() -> renew(stored));
    }

    /**
     * Reads a witness's files. Asks the issuer only if there is neither a valid certificate nor the
     * CA's key.
     *
     * @throws CredentialException if a file is unusable, or the issuer fails
     */
    public static NodeCredentials ofWitness(
            Settings settings, InstantSource clock, CertificateIssuer issuer) {
        Optional<CertificateAuthority> authority = Optional.empty();
        if (settings.directory.hasCaKey()) {
            try {
                authority = Optional.of(settings.directory.readAuthority());
            } catch (CredentialException e) {
                LOG.info("a witness runs without the CA's key: {}", e.getMessage());
            }
        }
        return new NodeCredentials(settings, clock, authority, Optional.of(issuer));
    }

    public NodeIdentity identity() {
        return new NodeIdentity(
                settings.cluster, settings.node, NodeIdentity.fingerprint(keys.getPublic()));
    }

    public X509Certificate ca() {
        return ca;
    }

    /** The CA that signs other nodes' certificates; empty on a witness. */
    public Optional<CertificateAuthority> authority() {
        return authority.filter(_ -> issuer.isEmpty());
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /** As configured, unless a server has given this witness a shorter one. */
    public Duration lifetime() {
        return lifetimeOf(certificate);
    }

    /** The configured names that the certificate lacks. A witness cannot add any by a renewal. */
    public List<String> missingNames() {
        Set<String> present = namesOf(certificate);
        return settings.names.stream().filter(name -> !present.contains(normalized(name))).toList();
    }

    public PeerTls tls(Membership membership) {
        var manager = new NodeKeyManager(keys.getPrivate(), this::certificate, ca);
        return new PeerTls(manager, trust, membership);
    }

    /**
     * Renews the certificate if half of its lifetime is over. Blocks on an fsync, and on the
     * issuer.
     *
     * @return whether it did
     * @throws CredentialException if the issuer fails
     */
    public synchronized boolean renewIfDue() {
        boolean isDue = isDue(certificate);
        if (isDue) {
            certificate = renew(Optional.of(certificate));
        }
        return isDue;
    }

    /** Makes a witness stop using the CA's key, and erases its file. */
    public synchronized void eraseCaKey() throws IOException {
        Check.argument(issuer.isPresent(), "%s is a server", settings.node);
        authority = Optional.empty();
        settings.directory.eraseCaKey();
    }

    /** Also if the clock was set back, the lifetime shortened, or the address changed. */
    private boolean isDue(X509Certificate current) {
        Duration left = Duration.between(clock.instant(), current.getNotAfter().toInstant());
        // A server dates a witness's certificate by its own clock.
        Duration slack =
                authority.isPresent() ? Duration.ofHours(1) : CertificateAuthority.CLOCK_SKEW_MAX;
        return left.compareTo(lifetimeOf(current).dividedBy(2)) < 0
                || left.compareTo(settings.lifetime.plus(slack)) > 0
                || clock.instant().isBefore(current.getNotBefore().toInstant())
                || !namesOf(current).contains(normalized(settings.names.getFirst()));
    }

    private Duration lifetimeOf(X509Certificate current) {
        Duration granted =
                Duration.between(
                                current.getNotBefore().toInstant(),
                                current.getNotAfter().toInstant())
                        .minus(CertificateAuthority.CLOCK_SKEW_MAX);
        return authority.isEmpty() && granted.compareTo(settings.lifetime) < 0
                ? granted
                : settings.lifetime;
    }

    /** This key's certificate from this CA, whatever its dates. */
    private Optional<X509Certificate> stored() {
        Path file = settings.metadataDirectory.resolve(TlsDirectory.CERTIFICATE_FILE);
        try {
            return Optional.of(CredentialFile.read(file, Pem::certificate, "issuing one"))
                    .filter(found -> identity().isCertifiedBy(found, ca));
        } catch (CredentialException e) {
            LOG.debug("the stored certificate is replaced: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** A witness starts with any valid certificate, since the servers may be down. */
    private boolean isUsableAtStart(X509Certificate found) {
        try {
            trust.verify(found);
        } catch (CertificateException e) {
            LOG.debug("the stored certificate is replaced: {}", e.getMessage());
            return false;
        }
        return authority.isEmpty()
                || (!isDue(found) && namesOf(found).equals(normalized(settings.names)));
    }

    private static Set<String> namesOf(X509Certificate found) {
        return normalized(CertificateAuthority.namesOf(found));
    }

    private static Set<String> normalized(List<String> names) {
        return names.stream().map(NodeCredentials::normalized).collect(Collectors.toSet());
    }

    private static String normalized(String name) {
        return name.contains(":") ? InetAddress.ofLiteral(name).getHostAddress() : name;
    }

    private X509Certificate renew(Optional<X509Certificate> former) {
        X509Certificate issued = authority.map(this::issue).orElseGet(() -> request(former));
        LOG.info(
                "{} a certificate that is valid until {}",
                authority.isPresent() ? "issued" : "a server issued",
                issued.getNotAfter().toInstant());
        try {
            TlsDirectory.writeCertificate(settings.metadataDirectory, issued);
        } catch (IOException e) {
            // A full disk must not let the certificate expire. The next start gets another.
            LOG.warn("the new certificate is in use, but was not saved: {}", Reason.of(e));
        }
        return issued;
    }

    private X509Certificate issue(CertificateAuthority signer) {
        var subject =
                new CertificateAuthority.Subject(
                        settings.cluster, settings.node, keys.getPublic(), settings.names);
        X509Certificate issued = signer.issue(subject, clock.instant(), settings.lifetime);
        if (!identity().isCertifiedBy(issued, ca)) {
            throw new CredentialException(
                    "ca.key and ca.crt in %s do not belong together; get new credentials with 'ashlar node enroll'"
                            .formatted(settings.directory.path()));
        }
        return issued;
    }

    private X509Certificate request(Optional<X509Certificate> former) {
        String problem;
        try {
            X509Certificate issued = issuer.orElseThrow().renew(keys.getPublic(), former);
            if (identity().isCertifiedBy(issued, ca)) {
                return issued;
            }
            problem = "the answer is for another key or CA";
        } catch (IOException e) {
            problem = e.getMessage();
        }
        throw new CredentialException(
                "no server has renewed this witness's certificate (%s); start a server whose API it can reach, or run 'ashlar node enroll' here"
                        .formatted(problem));
    }
}

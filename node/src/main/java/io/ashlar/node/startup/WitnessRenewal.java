package io.ashlar.node.startup;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.HostPort;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.time.Clock;
import io.ashlar.control.checks.LocalChecks;
import io.ashlar.http.client.HttpCertificateIssuer;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.security.CertificateIssuer;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.CredentialException;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the servers renew a witness's certificate, and erases a CA key that an old release gave it.
 * Only {@link #conditions} is thread-safe.
 */
final class WitnessRenewal {
    /** In the metadata directory: the servers' API addresses, for a start without a certificate. */
    static final String SERVERS_FILE = "servers";

    private static final Logger LOG = LoggerFactory.getLogger(WitnessRenewal.class);

    /** After a power failure, the servers may start later than the witness. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final int ATTEMPTS_PER_LIFETIME = 32;

    private final NodeConfiguration configuration;
    private final TlsDirectory directory;
    private final Clock clock;
    private final CertificateIssuer issuer;
    private final NodeCredentials credentials;

    private List<HostPort> servers;
    private long retryUntilNanos;
    private long nextAttemptNanos;
    private String lastFailure = "";
    private boolean isKeyErased;
    private volatile String keyProblem = "";

    /**
     * @throws CredentialException if the witness has no valid certificate, and gets none
     */
    WitnessRenewal(
            NodeConfiguration configuration, NodeCredentials.Settings settings, Clock clock) {
        this.configuration = configuration;
        this.directory = settings.directory();
        this.clock = clock;
        this.servers = storedServers();
        this.issuer =
                new HttpCertificateIssuer(
                        ClusterTrust.of(directory.readCa()),
                        settings.node(),
                        settings.lifetime(),
                        this::candidates);
        this.retryUntilNanos = clock.nanos() + START_TIMEOUT.toNanos();
        this.credentials = NodeCredentials.ofWitness(settings, InstantSource.system(), this::renew);
        this.retryUntilNanos = clock.nanos();
        this.nextAttemptNanos = retryUntilNanos;
        List<String> missing =
                credentials.missingNames().stream()
                        .filter(name -> !name.equals(settings.names().getFirst()))
                        .toList();
        if (!missing.isEmpty()) {
            LOG.warn(
                    "the certificate lacks the names {}; a witness gets new names only from 'ashlar node enroll'",
                    missing);
        }
    }

    NodeCredentials credentials() {
        return credentials;
    }

    List<Condition> conditions() {
        return new LocalChecks(configuration.node()).caKey(directory.caKeyFile(), keyProblem);
    }

    /** May block on the disk and on the servers. */
    void step(ControlState state) {
        rememberServers(state);
        // A server whose configuration wrongly says 'witness' cannot register, and needs its key.
        if ((!isKeyErased || directory.hasCaKey())
                && state.isWitness(configuration.node())
                && !state.versions().isTooOldToServe()) {
            eraseCaKey();
        }
        if (clock.nanos() - nextAttemptNanos >= 0 && attemptRenewal()) {
            long pause = credentials.lifetime().dividedBy(ATTEMPTS_PER_LIFETIME).toNanos();
            nextAttemptNanos =
                    clock.nanos() + Math.clamp(pause, PAUSE_MIN.toNanos(), PAUSE_MAX.toNanos());
        }
    }

    private void eraseCaKey() {
        boolean hadKey = directory.hasCaKey();
        try {
            credentials.eraseCaKey();
        } catch (IOException e) {
            keyProblem = Reason.of(e);
            isKeyErased = false;
            return;
        }
        keyProblem = "";
        isKeyErased = true;
        if (hadKey) {
            LOG.info("erased the CA's key; the servers renew this witness's certificate");
        }
    }

    /** Returns whether a renewal was due. */
    private boolean attemptRenewal() {
        try {
            boolean wasDue = credentials.renewIfDue();
            lastFailure = "";
            return wasDue;
        } catch (CredentialException e) {
            String failure = String.valueOf(e.getMessage());
            if (!failure.equals(lastFailure)) {
                LOG.warn("{}", failure);
            }
            lastFailure = failure;
            return true;
        }
    }

    private X509Certificate renew(PublicKey key, Optional<X509Certificate> former)
            throws IOException {
        while (true) {
            try {
                return issuer.renew(key, former);
            } catch (IOException e) {
                if (clock.nanos() - retryUntilNanos >= 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_MIN.toNanos());
            }
        }
    }

    /** The known servers; then, for a lost metadata directory, the configured voters' hosts. */
    private List<HostPort> candidates() {
        int port = configuration.addresses().api().port();
        Stream<HostPort> voters =
                configuration.raftVoters().stream()
                        .filter(voter -> !voter.node().equals(configuration.node()))
                        .map(voter ->
                                new HostPort(HostPort.parse(voter.raftAddress()).host(), port));
        return Stream.concat(servers.stream(), voters).distinct().toList();
    }

    private List<HostPort> storedServers() {
        try {
            return Files.readAllLines(serversFile()).stream().map(HostPort::parse).toList();
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("{} is not used: {}", serversFile(), e.getMessage());
            return List.of();
        }
    }

    private void rememberServers(ControlState state) {
        List<HostPort> present =
                state.servers().stream()
                        .map(node -> HostPort.parse(node.addresses().api()))
                        .toList();
        if (present.isEmpty() || present.equals(servers)) {
            return;
        }
        servers = present;
        String text = present.stream().map(server -> server + "\n").collect(Collectors.joining());
        try {
            DurableFile.write(
                    serversFile(), text.getBytes(StandardCharsets.US_ASCII), DurableFile.PRIVATE);
        } catch (IOException e) {
            LOG.warn("{} was not saved: {}", serversFile(), Reason.of(e));
        }
    }

    private Path serversFile() {
        return configuration.metadataDirectory().resolve(SERVERS_FILE);
    }
}

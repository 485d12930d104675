package io.ashlar.node.startup;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.time.Clock;
import io.ashlar.common.time.WallClock;
import io.ashlar.control.checks.LocalChecks;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.NodeAdmission;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.configuration.Security;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.replication.transport.TransportTls;
import io.ashlar.security.CredentialException;
import io.ashlar.security.CredentialFile;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.NodeIdentity;
import io.ashlar.security.PeerTls;
import io.ashlar.security.Secrets;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A secure node's credentials. A task renews the certificate, and records the node's key in the
 * control state if joining did not.
 */
public final class NodeSecurity {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSecurity.class);

    private final NodeConfiguration configuration;
    private final Security.Tls settings;
    private final Optional<WitnessRenewal> witness;
    private final NodeCredentials credentials;
    private final String localTokenHash;

    private volatile boolean isRecordingKey;

    private NodeSecurity(NodeConfiguration configuration, Security.Tls settings, Clock clock) {
        this.configuration = configuration;
        this.settings = settings;
        var wanted = configuration.credentials(settings);
        this.witness =
                configuration.layout().isWitness()
                        ? Optional.of(new WitnessRenewal(configuration, wanted, clock))
                        : Optional.empty();
        this.credentials =
                witness.map(WitnessRenewal::credentials)
                        .orElseGet(() -> new NodeCredentials(wanted, InstantSource.system()));
        this.localTokenHash = Secrets.hash(localToken(configuration.metadataDirectory()));
    }

    /** Empty if the node is open. */
    static Optional<NodeSecurity> open(NodeConfiguration configuration, Clock clock) {
        try {
            return configuration.security() instanceof Security.Tls settings
                    ? Optional.of(new NodeSecurity(configuration, settings, clock))
                    : Optional.empty();
        } catch (CredentialException e) {
            throw OperatorException.start(e.getMessage(), e);
        }
    }

    /** Whether the node is open, unless that is deliberate and on loopback. */
    static boolean isExposed(NodeConfiguration configuration) {
        NodeConfiguration.Addresses addresses = configuration.addresses();
        return switch (configuration.security()) {
            case Security.Tls _ -> false;
            case Security.Unset _ -> true;
            case Security.Open _ ->
                    Stream.of(addresses.api(), addresses.data(), addresses.raft())
                            .anyMatch(address -> !address.isLoopback());
        };
    }

    public Instant certificateEnd() {
        return credentials.certificate().getNotAfter().toInstant();
    }

    List<Condition> conditions() {
        LocalChecks checks = new LocalChecks(configuration.node());
        Instant now = Instant.ofEpochMilli(WallClock.system().millis());
        Instant authorityStart = credentials.ca().getNotBefore().toInstant();
        return Stream.of(
                        checks.certificate(certificateEnd(), credentials.lifetime(), now),
                        checks.authority(authorityStart, now),
                        witness.map(WitnessRenewal::conditions).orElse(List.of()))
                .flatMap(List::stream)
                .toList();
    }

    private static String localToken(Path metadataDirectory) {
        Path file = metadataDirectory.resolve(TlsDirectory.LOCAL_TOKEN_FILE);
        try {
            return CredentialFile.readPrivate(file, Secrets::parseApiToken, "creating one");
        } catch (CredentialException e) {
            LOG.info("{}", e.getMessage());
        }
        String token = Secrets.newApiToken();
        try {
            DurableFile.write(
                    file, (token + "\n").getBytes(StandardCharsets.US_ASCII), DurableFile.PRIVATE);
        } catch (IOException e) {
            throw OperatorException.start(
                    file + " cannot be written: " + Reason.of(e) + "; check its disk and mode", e);
        }
        return token;
    }

    NodeCredentials credentials() {
        return credentials;
    }

    TransportTls transport(MetadataClient metadata) {
        return new TransportTls(tls(metadata), settings.encryptsData());
    }

    ApiSecurity api(MetadataClient metadata) {
        return new ApiSecurity(
                credentials,
                tls(metadata),
                localTokenHash,
                configuration.cluster(),
                configuration.raftVoters(),
                configuration.keyFile(),
                configuration.addresses().api(),
                settings.isJoinLocalOnly());
    }

    private PeerTls tls(MetadataClient metadata) {
        return credentials.tls(peer -> NodeAdmission.refusal(metadata.state(), peer));
    }

    Task task(MetadataClient metadata) {
        return Task.every(
                        "certificate renewal",
                        Duration.ofSeconds(1),
                        () -> {
                            recordKey(metadata);
                            witness.ifPresentOrElse(
                                    renewal -> renewal.step(metadata.state()),
                                    credentials::renewIfDue);
                        })
                .onPlatformThread();
    }

    private void recordKey(MetadataClient metadata) {
        ControlState state = metadata.state();
        NodeIdentity self = credentials.identity();
        if (isRecordingKey
                || !metadata.isInTouch()
                || !state.nodes().containsKey(self.node())
                || state.access().nodeKeys().containsKey(self.node())) {
            return;
        }
        isRecordingKey = true;
        metadata.submit(
                new AccessCommand.SetNodeKey(self.node(), "", self.key()),
                Runnable::run,
                outcome -> {
                    if (outcome instanceof Outcome.Rejected rejected) {
                        LOG.warn("this node's key was not recorded: {}", rejected.message());
                    } else {
                        isRecordingKey = false;
                    }
                });
    }
}

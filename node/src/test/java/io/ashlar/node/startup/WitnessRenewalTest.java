package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.TlsDirectory;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A witness from format version 3 loses the CA's key at the finalize, and runs without it. */
class WitnessRenewalTest {
    private static final String CONFIGURATION =
            """
            cluster: %s
            node: 4
            witness: true
            addresses: {data: '127.0.0.1:2', liveness: '127.0.0.1:3', raft: '127.0.0.1:4', api: '127.0.0.1:5'}
            voters: [{node: 4, raft: '127.0.0.1:4'}]
            metadataDirectory: .
            security: {directory: tls}
            """;

    private final FakeMetadata metadata = Fixtures.founded();

    @TempDir Path home;
    private TlsDirectory directory;
    private long nanos;

    @BeforeEach
    void writeFilesOfFormat3() throws IOException {
        directory = new TlsDirectory(home.resolve("tls"));
        directory.write(
                CertificateAuthority.create(Fixtures.CLUSTER, Instant.now()),
                CertificateAuthority.newKeyPair());
        metadata.apply(Fixtures.witness(4));
        Files.writeString(home.resolve("node.yaml"), CONFIGURATION.formatted(Fixtures.CLUSTER));
    }

    /** Each reading of its clock is a minute later. */
    private WitnessRenewal start() {
        var settings =
                new NodeCredentials.Settings(
                        directory,
                        home,
                        Fixtures.CLUSTER,
                        new NodeId(4),
                        List.of("127.0.0.1"),
                        NodeCredentials.LIFETIME_DEFAULT);
        return new WitnessRenewal(
                ConfigurationFile.read(home.resolve("node.yaml")),
                settings,
                () -> nanos += Duration.ofMinutes(1).toNanos());
    }

    @Test
    void theKeyStaysForADowngradeUntilTheFinalize() throws IOException {
        Path sameBlocks = Files.createLink(home.resolve("link"), directory.caKeyFile());
        WitnessRenewal witness = start();
        metadata.activate(3);
        witness.step(metadata.state());
        assertThat(directory.caKeyFile()).content().contains("PRIVATE KEY");
        assertThat(witness.credentials().authority()).isEmpty();

        metadata.activate(5);
        witness.step(metadata.state());
        assertThat(directory.caKeyFile()).doesNotExist();
        assertThat(sameBlocks).isEmptyFile();
        assertThat(witness.conditions()).isEmpty();
        assertThat(start().credentials().certificate())
                .isEqualTo(witness.credentials().certificate());
    }

    /** Its registration is refused, and the operator corrects the configuration. */
    @Test
    void aServerThatIsConfiguredAsAWitnessKeepsTheKey() {
        WitnessRenewal witness = start();
        FakeMetadata other = Fixtures.founded();
        witness.step(other.state());
        other.apply(new ClusterCommand.RegisterNode(Fixtures.node(4, 104)));
        witness.step(other.state());

        assertThat(directory.caKeyFile()).content().contains("PRIVATE KEY");
    }

    @Test
    void aKeyThatIsRestoredWhileTheWitnessRunsIsErasedAgain() throws IOException {
        byte[] backup = Files.readAllBytes(directory.caKeyFile());
        WitnessRenewal witness = start();
        witness.step(metadata.state());
        Files.write(directory.caKeyFile(), backup);

        witness.step(metadata.state());
        assertThat(directory.caKeyFile()).doesNotExist();
    }

    @Test
    void anInterruptedErasureIsCompleted() throws IOException {
        start();
        Files.write(directory.caKeyFile(), new byte[100]);

        start().step(metadata.state());
        assertThat(directory.caKeyFile()).doesNotExist();
    }

    @Test
    void aKeyThatCannotBeErasedIsReportedUntilItIsGone() throws IOException {
        Path elsewhere = Files.move(directory.caKeyFile(), home.resolve("elsewhere"));
        Files.createSymbolicLink(directory.caKeyFile(), elsewhere);
        WitnessRenewal witness = start();

        witness.step(metadata.state());
        assertThat(witness.conditions())
                .extracting(Condition::code)
                .containsExactly("WITNESS_HAS_CA_KEY");

        Files.delete(elsewhere);
        witness.step(metadata.state());
        assertThat(witness.conditions()).isEmpty();
    }

    @Test
    void aStartWithoutACertificateOrAServerFailsWithARemedy() throws IOException {
        Files.delete(directory.caKeyFile());

        assertThatThrownBy(this::start)
                .hasMessageContainingAll("start a server", "ashlar node enroll");
    }
}

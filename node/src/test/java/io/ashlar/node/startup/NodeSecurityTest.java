package io.ashlar.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.node.configuration.ConfigurationFile;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.TlsDirectory;
import io.ashlar.testsupport.Fixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node reports credentials that it accepts itself, but that other TLS clients refuse. */
class NodeSecurityTest {
    @TempDir Path home;

    @Test
    void aCaThatWasCreatedOnAFastClockIsReported() throws IOException {
        assertThat(conditionsWithCaFrom(Instant.now())).isEmpty();
        assertThat(conditionsWithCaFrom(Instant.now().plus(Duration.ofDays(30))))
                .extracting(Condition::code)
                .containsExactly("CA_NOT_YET_VALID");
    }

    private List<Condition> conditionsWithCaFrom(Instant created) throws IOException {
        Path node = Files.createTempDirectory(home, "node");
        Files.createDirectory(node.resolve("data"));
        new TlsDirectory(node.resolve("tls"))
                .write(
                        CertificateAuthority.create(Fixtures.CLUSTER, created),
                        CertificateAuthority.newKeyPair());
        String text =
                """
                cluster: %s
                node: 1
                addresses: {iscsi: '127.0.0.1:1', data: '127.0.0.1:2', liveness: '127.0.0.1:3', raft: '127.0.0.1:4', api: '127.0.0.1:5'}
                voters: [{node: 1, raft: '127.0.0.1:4'}]
                metadataDirectory: .
                dataDirectories: [data]
                security: {directory: tls}
                """;
        Path file = Files.writeString(node.resolve("node.yaml"), text.formatted(Fixtures.CLUSTER));
        NodeSecurity security =
                NodeSecurity.open(ConfigurationFile.read(file), System::nanoTime).orElseThrow();
        return security.conditions();
    }
}

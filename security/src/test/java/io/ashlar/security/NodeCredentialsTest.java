package io.ashlar.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node always has a valid certificate, and others accept no other. */
class NodeCredentialsTest {
    private static final UUID CLUSTER = new UUID(7, 8);
    private static final Duration LIFETIME = Duration.ofDays(90);

    private final CertificateAuthority authority =
            CertificateAuthority.create(CLUSTER, Instant.now());
    private final ClusterTrust trust = ClusterTrust.of(authority.certificate());
    private Instant now = Instant.now();

    @TempDir private Path files;
    private TlsDirectory directory;

    @BeforeEach
    void writeFiles() throws IOException {
        directory = new TlsDirectory(files.resolve("tls"));
        directory.write(authority, CertificateAuthority.newKeyPair());
    }

    private NodeCredentials start(String... names) {
        var settings =
                new NodeCredentials.Settings(
                        directory, files, CLUSTER, new NodeId(3), List.of(names), LIFETIME);
        return new NodeCredentials(settings, () -> now);
    }

    private NodeCredentials start() {
        return start("2001:db8::1");
    }

    @Test
    void theCertificateNamesTheNodeAndSurvivesARestart() throws Exception {
        NodeCredentials first = start();
        assertThat(trust.verify(first.certificate())).isEqualTo(first.identity());
        assertThat(first.identity().node()).isEqualTo(new NodeId(3));
        assertThat(start().certificate()).isEqualTo(first.certificate());
        assertThat(
                        start("192.0.2.9", "ashlar.example.org")
                                .certificate()
                                .getSubjectAlternativeNames())
                .containsExactly(List.of(7, "192.0.2.9"), List.of(2, "ashlar.example.org"));
    }

    @Test
    void renewsAtHalfOfTheLifetimeWithTheSameKey() {
        NodeCredentials node = start();
        var keys = node.tls(Membership.ANY).keys();
        X509Certificate first = node.certificate();
        now = now.plus(Duration.ofDays(44));
        node.renewIfDue();
        assertThat(keys.getCertificateChain("")[0]).isEqualTo(first);
        now = now.plus(Duration.ofDays(2));
        node.renewIfDue();
        X509Certificate second = keys.getCertificateChain("")[0];
        assertThat(second.getNotAfter()).isAfter(first.getNotAfter());
        assertThat(NodeIdentity.of(second)).isEqualTo(NodeIdentity.of(first));
    }

    @Test
    void aNodeThatWasOffPastItsExpiryGetsANewCertificateAtStart() throws Exception {
        now = Instant.now().minus(Duration.ofDays(400));
        X509Certificate old = start().certificate();
        assertThatThrownBy(() -> trust.verify(old))
                .hasMessageContaining("the certificate of node 3 expired at");
        now = Instant.now();
        assertThat(trust.verify(start().certificate()).node()).isEqualTo(new NodeId(3));
    }

    @Test
    void aCertificateFromAWrongClockIsReplacedWhenTheClockIsCorrected() throws Exception {
        now = Instant.now().plus(Duration.ofDays(10));
        NodeCredentials node = start();
        assertThatThrownBy(() -> trust.verify(node.certificate()))
                .hasMessageContaining("is not valid before");
        now = Instant.now();
        node.renewIfDue();
        assertThat(trust.verify(node.certificate())).isEqualTo(node.identity());
    }

    @Test
    void aForeignCaWithTheSameNameIsRefusedAlsoWhenOnlyTheFingerprintIsKnown() throws Exception {
        CertificateAuthority foreign = CertificateAuthority.create(CLUSTER, now);
        directory.write(foreign, CertificateAuthority.newKeyPair());
        X509Certificate leaf = start().certificate();
        String ours = ClusterTrust.fingerprint(authority.certificate());
        assertThatThrownBy(() -> trust.verify(leaf)).hasMessageContaining("was not signed by");
        assertThatThrownBy(() -> ClusterTrust.pinned(ours).verify(leaf, foreign.certificate()))
                .hasMessageContaining("was not signed by");
        assertThatThrownBy(() -> ClusterTrust.pinned(ours).verify(leaf, authority.certificate()))
                .hasMessageContaining("was not signed by");
        assertThatThrownBy(() -> trust.verify(authority.certificate()))
                .hasMessageContaining("the certificate");
    }

    @Test
    void filesWorkAsEditorsSaveThem() throws Exception {
        for (Path file : directory.files()) {
            Files.writeString(
                    file, "\uFEFF" + Files.readString(file).strip().replace("\n", "\r\n"));
        }
        assertThat(trust.verify(start().certificate()).cluster()).isEqualTo(CLUSTER);
    }

    @Test
    void unusableFilesAreReportedWithARemedy() throws IOException {
        Path key = directory.path().resolve("ca.key");
        Files.writeString(key, Pem.of(CertificateAuthority.newKeyPair().getPrivate()));
        assertThatThrownBy(this::start).hasMessageContaining("do not belong together");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r-----"));
        assertThatThrownBy(this::start).hasMessageContaining("'chmod 600'");
        Files.writeString(key, "nonsense");
        assertThatThrownBy(this::start).hasMessageContainingAll("ca.key", "ashlar node enroll");
        directory.write(
                CertificateAuthority.create(new UUID(1, 1), now),
                CertificateAuthority.newKeyPair());
        assertThatThrownBy(this::start).hasMessageContaining("belongs to another cluster");
    }

    @Test
    void aJoinTokenSurvivesLineBreaksButNotTruncation() {
        JoinToken token = JoinToken.create("[2001:db8::1]:7480", "ab".repeat(32));
        String text = token.text();
        assertThat(JoinToken.parse(text.substring(0, 70) + "\r\n " + text.substring(70) + "\n"))
                .isEqualTo(token);
        assertThat(token.toString()).doesNotContain(token.secret());
        assertThatThrownBy(() -> JoinToken.parse(text.substring(0, text.length() - 1)))
                .hasMessageContaining("not a complete join token");
    }
}

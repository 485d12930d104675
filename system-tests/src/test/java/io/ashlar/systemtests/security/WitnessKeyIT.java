package io.ashlar.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A witness has no CA key, and gets its certificates from whichever server is up. */
@Tag("security")
final class WitnessKeyIT {
    private static final int WITNESS = 3;
    private static final String NAME = "witness.example.org";

    private Machines machines;

    @BeforeEach
    void found() throws Exception {
        Path target = Path.of(System.getProperty("ashlar.target"));
        machines = new Machines(Files.createTempDirectory(target, "witness-key"), "127.0.48.");
        machines.init().orThrow();
        machines.start(1);
        machines.setUp(2, "node", "join", "--token=" + machines.joinToken(1)).orThrow();
        machines.setUpWitness(WITNESS, "node", "join", "--token=" + witnessToken()).orThrow();
        assertThat(caKey(WITNESS)).doesNotExist();
        machines.edit(WITNESS, "directory: tls", "directory: tls, certificateLifetime: 20s");
        machines.start(2, WITNESS);
        machines.awaitHealthy(3);
    }

    /** The logs stay. */
    @AfterEach
    void end() throws Exception {
        machines.killAll();
        for (int node : List.of(1, 2)) {
            Program.run(
                            Machines.TIMEOUT,
                            Map.of(),
                            List.of("rm", "-rf", machines.file(node, "disk").toString()))
                    .orThrow();
        }
    }

    @Test
    void aWitnessWithoutTheKeyOutlastsExpiryALostCertificateAndANewCa() throws Exception {
        machines.kill(1);
        awaitRenewal();

        // Node 2 has no leader until the witness is back, and restarts meanwhile.
        machines.kill(WITNESS);
        machines.kill(2);
        machines.start(2);
        Instant end = certificate().getNotAfter().toInstant();
        Waiting.until(
                "the certificate has expired",
                Machines.TIMEOUT,
                () -> Instant.now().isAfter(end),
                end::toString);
        machines.start(WITNESS);
        awaitChange("expired");

        machines.kill(WITNESS);
        Files.delete(machines.file(WITNESS, "metadata/node.crt"));
        Files.delete(machines.file(WITNESS, "metadata/servers"));
        machines.start(WITNESS);
        awaitChange("lost");

        // As after an upgrade, or after the restore of an older image.
        machines.kill(WITNESS);
        Files.copy(caKey(2), caKey(WITNESS), StandardCopyOption.COPY_ATTRIBUTES);
        machines.start(WITNESS);
        machines.awaitLog(WITNESS, "erased the CA's key");
        assertThat(caKey(WITNESS)).doesNotExist();

        replaceCa();
        awaitRenewal();
        assertThat(certificate().getSubjectAlternativeNames()).contains(List.of(2, NAME));
        assertThat(caKey(WITNESS)).doesNotExist();
        awaitChange("new-ca");
    }

    private void replaceCa() throws Exception {
        assertThat(machines.ashlar("cluster", "secure", "--new-ca", config(WITNESS)).errors())
                .contains("run this on a server");
        machines.ashlar("cluster", "secure", "--new-ca", config(1)).orThrow();
        machines.start(1);
        machines.stop(2, WITNESS);
        machines.edit(WITNESS, "directory: tls", "directory: tls, names: [" + NAME + "]");
        machines.ashlar("node", "enroll", "--token=" + machines.joinToken(1), config(2)).orThrow();
        machines.ashlar("node", "enroll", "--token=" + witnessToken(), config(WITNESS)).orThrow();
        machines.start(2, WITNESS);
    }

    private void awaitRenewal() throws Exception {
        X509Certificate before = certificate();
        Waiting.until(
                "the witness has a new certificate",
                Machines.TIMEOUT,
                () -> !certificate().equals(before),
                () -> machines.log(WITNESS));
    }

    /** With node 1 down, a change needs the witness's vote. */
    private void awaitChange(String name) throws Exception {
        Waiting.until(
                "node 2 commits a change",
                Machines.TIMEOUT,
                () ->
                        machines.asRoot(
                                                2,
                                                "token",
                                                "create",
                                                name + System.nanoTime(),
                                                "--role=viewer")
                                        .exitCode()
                                == 0,
                () -> machines.log(2) + machines.log(WITNESS));
    }

    private String witnessToken() throws Exception {
        return machines.asRoot(1, "node", "token", "--witness").orThrow().output().strip();
    }

    private String config(int node) {
        return "--config=" + machines.configuration(node);
    }

    private Path caKey(int node) {
        return machines.file(node, "etc/tls/ca.key");
    }

    private X509Certificate certificate() throws IOException, CertificateException {
        try (InputStream in = Files.newInputStream(machines.file(WITNESS, "metadata/node.crt"))) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }
}

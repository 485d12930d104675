package io.ashlar.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedure of docs/security.md secures a released configuration, and replaces a CA. */
@Tag("security")
final class SecuringIT {
    @TempDir private Path root;
    private Machines machines;

    @Test
    void aHostOnlyWaitsWhileItsClusterIsSecuredAndGetsANewCa() throws Exception {
        machines = new Machines(root, "127.0.35.");
        try {
            startOpenCluster();
            VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(1, 1));
            try (MultipathClient host = machines.attachNew("busy")) {
                load.fill(host);
                load.start(host);
                secure();
                assertThat(machines.awaitHealthy(3).path("warnings")).isEmpty();
                assertThat(machines.ashlar("status", "--api", machines.api(2)).errors())
                        .contains("secure cluster");

                String firstCa = Files.readString(machines.file(3, "etc/tls/ca.crt"));
                secure("--new-ca");
                machines.awaitHealthy(3);
                assertThat(Files.readString(machines.file(3, "etc/tls/ca.crt")))
                        .isNotEqualTo(firstCa);

                long before = load.operations();
                Waiting.until(
                        "the host goes on", Machines.TIMEOUT, () -> load.operations() > before);
                System.out.println(load.stop(Machines.TIMEOUT));
                load.verifyAll(host);
            }
        } finally {
            machines.killAll();
        }
    }

    private void startOpenCluster() throws Exception {
        machines.init("--insecure").orThrow();
        for (int node = 2; node <= 3; node++) {
            machines.setUp(node, "node", "join", "--from", machines.file(1, "etc").toString())
                    .orThrow();
        }
        for (int node = 1; node <= 3; node++) {
            machines.edit(node, "security: none\n", ""); // releases do not have the key
        }
        machines.start(1, 2, 3);
        assertThat(machines.awaitHealthy(3).path("warnings").toString())
                .contains("the cluster is open");
        assertThat(machines.asRoot(1, "token", "create", "a", "--role=admin").errors())
                .contains("ashlar cluster secure");
    }

    private void secure(String... options) throws Exception {
        String configuration = "--config=" + machines.configuration(1);
        (options.length == 0
                        ? machines.ashlar("cluster", "secure", configuration)
                        : machines.ashlar("cluster", "secure", configuration, options[0]))
                .orThrow();
        machines.stop(1);
        machines.start(1);
        for (int node = 2; node <= 3; node++) {
            machines.ashlar(
                            "node",
                            "enroll",
                            "--token",
                            machines.joinToken(1),
                            "--config=" + machines.configuration(node))
                    .orThrow();
        }
        machines.stop(2, 3);
        machines.start(2, 3);
    }
}

package io.ashlar.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The default setup serves hosts and refuses strangers. */
@Tag("security")
final class SecureStartIT {
    @Test
    void nodesJoinByTokenAndReplicateOverTls(@TempDir Path root) throws Exception {
        Machines machines = new Machines(root, "127.0.47.");
        try {
            machines.init().orThrow();
            machines.start(1);
            String token = "";
            for (int node = 2; node <= 3; node++) {
                token = machines.joinToken(1);
                machines.setUp(node, "node", "join", "--token", token).orThrow();
            }
            machines.start(2, 3);
            assertThat(machines.awaitHealthy(3).path("warnings")).isEmpty();

            VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT);
            try (MultipathClient host = machines.attachNew("db")) {
                load.fill(host);
                load.verifyAll(host);
            }

            assertThat(machines.setUp(4, "node", "join", "--token", token).errors())
                    .contains("the join token was already used");
            Program.Result stranger = machines.ashlar("volume", "list", "--api", machines.api(2));
            assertThat(stranger.exitCode()).isNotZero();
            assertThat(stranger.errors()).contains("secure cluster");
        } finally {
            machines.killAll();
        }
    }
}

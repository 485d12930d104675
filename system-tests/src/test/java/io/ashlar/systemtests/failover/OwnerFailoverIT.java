package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The short failover test of every run: an iSCSI host's data survives the loss of its owner. */
@ExtendWith(WithCluster.class)
@Tag("failover")
final class OwnerFailoverIT {
    private static final String VOLUME = "owner-failover";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int OPERATIONS = 300;

    @Test
    void aHostContinuesWhileTheOwnerIsKilledAndCatchesUp(DevCluster cluster) throws Exception {
        int lun = cluster.volume(VOLUME, "256MiB");
        MultipathOptions patient = MultipathOptions.DEFAULT.withGiveUp(TIMEOUT);
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(2, 1));
        try (MultipathClient host = cluster.host(VOLUME, lun, patient, 1, 2, 3)) {
            load.fill(host);
            load.start(host);
            awaitOperations(load);

            int owner = cluster.owner(1, VOLUME);
            cluster.killAtOnce(owner);
            awaitOperations(load);
            assertThat(cluster.owner(owner % DevCluster.NODES + 1, VOLUME)).isNotEqualTo(owner);

            cluster.startNode(owner);
            awaitOperations(load);
            System.out.println(load.stop(TIMEOUT));
            cluster.awaitHealthy();
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
        cluster.assertReplicasEqual();
    }

    private static void awaitOperations(VerifyingLoad load) throws InterruptedException {
        long before = load.operations();
        Waiting.until(
                "the host completes " + OPERATIONS + " operations",
                TIMEOUT,
                () -> {
                    load.check();
                    return load.operations() > before + OPERATIONS;
                });
    }
}

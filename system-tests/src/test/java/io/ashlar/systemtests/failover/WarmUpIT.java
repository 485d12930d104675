package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A restarted node with a server's heap warms up, but never at the cost of availability. */
@ExtendWith(WithCluster.class)
@Tag("failover")
final class WarmUpIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final byte[] FIRST = block(1);
    private static final byte[] SECOND = block(2);

    private static byte[] block(int value) {
        byte[] data = new byte[4096];
        Arrays.fill(data, (byte) value);
        return data;
    }

    @Test
    void aNodeServesHostsWhileItWarmsUpAndJoinsWhenAnotherFails(DevCluster cluster)
            throws Exception {
        int lun = cluster.volume("warm", "64MiB");
        cluster.stopNode(3);
        cluster.startNode(3, "--heap", "2g");
        Waiting.until("health reports the warm-up", TIMEOUT, () -> isWarmingUp(cluster));
        try (MultipathClient host = cluster.host("warm", lun, MultipathOptions.DEFAULT, 3)) {
            host.write(0, FIRST);
            assertThat(isWarmingUp(cluster)).isTrue();
            assertThat(cluster.isWhole()).as("whether it has joined its groups").isFalse();

            cluster.killNode(2);
            // This needs two replicas in sync.
            int blocks = SECOND.length / host.blockBytes();
            host.write(blocks, SECOND);
            assertThat(isWarmingUp(cluster)).isFalse();
            assertThat(host.read(0, blocks)).isEqualTo(FIRST);
            assertThat(host.read(blocks, blocks)).isEqualTo(SECOND);
        }
        cluster.startNode(2);
        cluster.awaitHealthy();
        Path scratch = cluster.directory().resolve("node3/metadata/warm-up");
        Waiting.until("the scratch cluster is deleted", TIMEOUT, () -> !Files.exists(scratch));
        cluster.assertReplicasEqual();

        cluster.stopNode(3);
        cluster.startNode(3); // with the heap that the other tests expect
    }

    private static boolean isWarmingUp(DevCluster cluster) throws Exception {
        return cluster.api(1)
                .get("/v1/health")
                .findValuesAsString("code")
                .contains("NODE_WARMING_UP");
    }
}

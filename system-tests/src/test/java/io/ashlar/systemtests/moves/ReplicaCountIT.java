package io.ashlar.systemtests.moves;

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
import tools.jackson.databind.JsonNode;

/** A pool gains replicas, is split and loses a replica again, while a host verifies its writes. */
@ExtendWith(WithCluster.class)
@Tag("cluster")
final class ReplicaCountIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String POOL = "changing";

    @Test
    void aPoolChangesItsReplicasUnderLoad(DevCluster cluster) throws Exception {
        cluster.ashlar(1, "pool", "create", POOL, "--groups", "4", "--replicas", "1").orThrow();
        int lun = cluster.volume(POOL, "16MiB", "--pool", POOL, "--chunk-size", "262144");
        var load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(2, 1).withRegionBytes(2 << 20));
        try (MultipathClient host = cluster.host(POOL, lun, MultipathOptions.DEFAULT, 1, 2, 3)) {
            load.fill(host);
            load.start(host);
            cluster.ashlar(1, "pool", "set", POOL, "--replicas", "3").orThrow();
            await(cluster, 3, 2);
            load.takeLongestPause();
            cluster.ashlar(1, "pool", "set", POOL, "--groups", "16").orThrow();
            assertThat(cluster.ashlar(1, "pool", "set", POOL, "--replicas", "2").errors())
                    .contains("--yes");
            System.out.println("longest pause of a split: " + load.takeLongestPause());
            cluster.ashlar(1, "pool", "set", POOL, "--replicas", "2", "--yes").orThrow();
            await(cluster, 2, 1);
            System.out.println(load.stop(TIMEOUT));
            load.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
        cluster.ashlar(1, "volume", "delete", POOL, "--now", "--yes").orThrow();
        cluster.ashlar(1, "pool", "delete", POOL, "--yes").orThrow();
    }

    private static void await(DevCluster cluster, int replicas, int minimum) throws Exception {
        Waiting.until(
                "each group has " + replicas + " replicas",
                TIMEOUT,
                () -> {
                    JsonNode pool = cluster.api(1).get("/v1/pools/" + POOL);
                    for (JsonNode group : cluster.api(1).placementGroups()) {
                        if (group.path("id").asString().startsWith(pool.path("id").asInt() + ".")
                                && group.path("members").size() != replicas) {
                            return false;
                        }
                    }
                    return pool.path("inSyncMin").asInt() == minimum;
                });
    }
}

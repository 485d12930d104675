package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import io.ashlar.systemtests.overload.BulkLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/**
 * Load alone causes no failover with the default timers. {@code -Dashlar.minutes=60} for a long
 * run.
 */
@Tag("failover")
@Isolated
final class FullLoadIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path DIRECTORY = Path.of(System.getProperty("ashlar.target"), "full-load");

    /** The smallest heap that gets a server's garbage collector. */
    private static final List<String> HEAP = List.of("--heap", "2g");

    private static final int MINUTES = Integer.getInteger("ashlar.minutes", 1);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    @Test
    void noRoleMovesAndNoReplicaIsRemoved() throws Exception {
        var cluster =
                new DevCluster(
                        HOME,
                        DIRECTORY,
                        DevCluster.Site.LOOPBACK,
                        Integer.getInteger("ashlar.portOffset", 0) + 300,
                        HEAP,
                        Map.of());
        cluster.destroy();
        try (cluster) {
            cluster.start();
            load(cluster);
        }
        cluster.destroy();
    }

    private static void load(DevCluster cluster) throws Exception {
        int lun = cluster.volume("small-io", "256MiB");
        var small = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(24, 8));
        try (MultipathClient host =
                        cluster.host(
                                "small-io",
                                lun,
                                MultipathOptions.DEFAULT.withCommand(Duration.ofSeconds(30)),
                                1,
                                2,
                                3);
                BulkLoad large = new BulkLoad(cluster, "large-io", 2)) {
            small.fill(host);
            Map<String, Long> before = settledEpochs(cluster);
            small.start(host);
            large.startIscsiWrites(cluster.portal(2), 1);
            large.startNvmeReads(cluster.nvmePort(3), 1);
            for (int minute = 1; minute <= MINUTES; minute++) {
                Thread.sleep(Duration.ofMinutes(1));
                small.check();
                System.out.printf(
                        "minute %d: %d small commands, longest pause %d ms, %s timers%n",
                        minute,
                        small.operations(),
                        small.takeLongestPause().toMillis(),
                        cluster.api(1).status().path("failoverTimers").asString());
                assertThat(epochs(cluster.api(1))).isEqualTo(before);
            }
            System.out.println(small.stop(STOP_TIMEOUT));
            small.verifyAll(host);
            assertThat(host.log().violations()).isEmpty();
        }
    }

    /** Waits until the balancer has stopped moving primaries, as it does after a start. */
    private static Map<String, Long> settledEpochs(DevCluster cluster) throws Exception {
        var last = new AtomicReference<Map<String, Long>>(Map.of());
        Waiting.until(
                "the roles are stable",
                Duration.ofMinutes(5),
                () -> {
                    Thread.sleep(Duration.ofSeconds(10));
                    Map<String, Long> epochs = epochs(cluster.api(1));
                    return epochs.equals(last.getAndSet(epochs));
                });
        return last.get();
    }

    /** Each failover raises at least one of these. */
    private static Map<String, Long> epochs(NodeApi api) throws Exception {
        Map<String, Long> epochs = new TreeMap<>();
        epochs.put("Raft", api.status().required("term").asLong());
        for (JsonNode volume : api.volumes()) {
            epochs.put(volume.required("name").asString(), volume.required("accessEpoch").asLong());
        }
        for (JsonNode group : api.placementGroups()) {
            epochs.put(group.required("id").asString(), group.required("epoch").asLong());
        }
        return epochs;
    }
}

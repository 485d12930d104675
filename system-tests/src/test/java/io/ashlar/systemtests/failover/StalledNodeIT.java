package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/** A node with a stuck thread or a stale view is reported, loses its roles, and recovers. */
@Tag("cluster")
@Isolated // beside a loaded cluster, its nodes take more than two minutes to start
final class StalledNodeIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path DIRECTORY = Path.of(System.getProperty("ashlar.target"), "stalled");
    private static final int PORTS = Integer.getInteger("ashlar.portOffset", 0) + 520;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String VOLUME = "stalled";

    private final DevCluster cluster =
            new DevCluster(
                    HOME,
                    DIRECTORY,
                    PORTS,
                    List.of("--jvm-option=" + SuspendedThread.AGENT),
                    Map.of());
    private final VerifyingLoad load =
            new VerifyingLoad(LoadPlan.DEFAULT.withRegionBytes(1 << 20).withWorkers(1, 0));

    @Test
    void aStalledLeaderAndOwnerIsReplaced() throws Exception {
        cluster.destroy();
        try (cluster) {
            cluster.start();
            int lun = cluster.volume(VOLUME, "64MiB");
            try (MultipathClient host =
                    cluster.host(
                            VOLUME,
                            lun,
                            MultipathOptions.DEFAULT.withCommand(Duration.ofSeconds(5)),
                            1,
                            2,
                            3)) {
                load.fill(host);
                load.start(host);
                cutOffAFollower();
                stallLeader(".*StateMachineUpdater", "metadata state machine");
                stallLeader("ashlar-0", "data loop 0");
                stallLeader("node-1", "control loop");
                System.out.println(load.stop(TIMEOUT));
                load.verifyAll(host);
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
            cluster.assertReplicasEqual();
        }
        cluster.destroy();
    }

    private void stallLeader(String thread, String component) throws Exception {
        Waiting.until("a leader", TIMEOUT, () -> cluster.api(1).status().path("leader").isInt());
        int node = cluster.api(1).status().path("leader").asInt();
        NodeApi other = cluster.api(node % DevCluster.NODES + 1);
        cluster.own(node, VOLUME);
        try (var _ = new SuspendedThread(cluster, node, thread)) {
            long began = System.nanoTime();
            commitAnEntry(other, component);
            String warning = "node " + node + " is stalled (" + component;
            Waiting.until(
                    warning,
                    TIMEOUT,
                    () -> other.status().path("warnings").toString().contains(warning));
            Goal.atMost(
                    "report of a stalled " + component, (System.nanoTime() - began) / 1e9, 10, "s");
            assertThat(cluster.api(node).status().path("health").asString())
                    .isNotEqualTo("HEALTHY");
            Waiting.until("node " + node + " has no role", TIMEOUT, () -> hasNoRole(other, node));
            long operations = load.operations();
            Waiting.until("the host writes", TIMEOUT, () -> load.operations() > operations + 200);
        }
        cluster.awaitHealthy();
        assertThat(DIRECTORY.resolve("node" + node).resolve("node.log"))
                .content()
                .contains("stalled: " + component, "thread dump:", "StateMachineUpdater.run");
    }

    /** All threads of the node run, but the leader sends it nothing. */
    private void cutOffAFollower() throws Exception {
        int leader = cluster.api(1).status().path("leader").asInt();
        int node = leader % DevCluster.NODES + 1;
        NodeApi api = cluster.api(leader);
        cluster.own(node, VOLUME);
        Waiting.until(
                "it leads groups", TIMEOUT, () -> api.node(node).path("primaries").asInt() > 0);
        Path log = DIRECTORY.resolve("node" + node).resolve("node.log");
        try (var _ = new SuspendedThread(cluster, leader, ".*->node" + node + "-.*Daemon")) {
            commitAnEntry(api, "metadata view");
            Waiting.until(
                    "node " + node + " finds its view stale",
                    TIMEOUT,
                    () -> Files.readString(log).contains("stalled: metadata view"));
            Waiting.until("node " + node + " has no role", TIMEOUT, () -> hasNoRole(api, node));
            long operations = load.operations();
            Waiting.until("the host writes", TIMEOUT, () -> load.operations() > operations + 200);
        }
        cluster.awaitHealthy();
        Waiting.until(
                "it leads groups again",
                TIMEOUT,
                () -> api.node(node).path("primaries").asInt() > 0);
    }

    /** An idle state machine cannot stall. The request may wait for the stalled node, and fail. */
    private static void commitAnEntry(NodeApi api, String name) {
        String host = "{\"name\": \"iqn.2026-01.test:%s\"}".formatted(name.replace(' ', '-'));
        Thread.startVirtualThread(() -> {
            try {
                api.change("POST", "/v1/hosts", host);
            } catch (IOException | InterruptedException e) {
                System.out.println("request during the stall: " + e);
            }
        });
    }

    private static boolean hasNoRole(NodeApi api, int node) throws Exception {
        JsonNode seen = api.node(node);
        return !seen.path("leader").asBoolean()
                && seen.path("primaries").asInt() == 0
                && seen.path("volumes").asInt() == 0;
    }
}

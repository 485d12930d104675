package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Nodes get other ports, one after the other, and then all of them other addresses at once. */
@Tag("cluster")
final class MovedNodesIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path DIRECTORY = Path.of(System.getProperty("ashlar.target"), "moved");
    private static final int PORTS = Integer.getInteger("ashlar.portOffset", 0) + 500;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void nodesAreFoundWhereTheyAreNow() throws Exception {
        // Protects whoever renumbers a network, as every network is some day.
        DevCluster before = at(1, PORTS);
        before.destroy();
        try (before) {
            before.start();
            try {
                move(before);
            } catch (Exception | AssertionError failure) {
                System.out.println(before.logTails());
                throw failure;
            }
        }
        before.destroy();
    }

    private static void move(DevCluster before) throws Exception {
        before.volume("kept", "64MiB");
        DevCluster onOtherPorts = at(1, PORTS + 5);
        for (int node = 1; node <= DevCluster.NODES; node++) {
            before.stopNode(node);
            configure("127.0.0.1", PORTS + 5);
            onOtherPorts.startNode(node);
            int moved = node;
            Waiting.until(
                    "node " + node + " has moved, and all is healthy",
                    TIMEOUT,
                    () -> isWhole(onOtherPorts.api(moved).status()));
        }
        onOtherPorts.awaitHealthy();
        onOtherPorts.close();

        configure("127.0.0.11", PORTS + 10);
        DevCluster elsewhere = at(11, PORTS + 10);
        elsewhere.start();
        assertThat(elsewhere.api(2).volume("kept").path("health").asString()).isEqualTo("HEALTHY");
        elsewhere.assertReplicasEqual();
    }

    private static DevCluster at(int first, int portOffset) {
        return new DevCluster(
                HOME,
                DIRECTORY,
                new DevCluster.Site(List.of(), "127.0.0.", first),
                portOffset,
                List.of(),
                Map.of());
    }

    /** What nodes that are started from now on find in their configuration. */
    private static void configure(String address, int portOffset) throws IOException {
        Path file = DIRECTORY.resolve("cluster.json");
        Files.writeString(
                file,
                Files.readString(file)
                        .replaceFirst(
                                "\"address\" : \"[^\"]*\"", "\"address\" : \"" + address + "\"")
                        .replaceFirst("\"portOffset\" : \\d+", "\"portOffset\" : " + portOffset));
    }

    private static boolean isWhole(JsonNode status) {
        boolean isWhole = status.path("health").asString().equals("HEALTHY");
        for (JsonNode node : status.path("nodes")) {
            isWhole &= node.path("up").asBoolean() && node.path("inTouch").asBoolean();
        }
        return isWhole && status.path("nodes").size() == DevCluster.NODES;
    }
}

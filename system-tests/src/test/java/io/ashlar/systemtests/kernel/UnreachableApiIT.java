package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.Fabric;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Health tells a node whose API port is blocked from one that is dead. */
@Tag("failover")
@Tag("needs.root")
@Tag("needs.iproute2")
final class UnreachableApiIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "unreachable-api");
    private static final int API_PORT = 7480;

    @Test
    void groupsStayHealthyUntilTheNodeDies() throws Exception {
        try (Fabric fabric = new Fabric()) {
            var cluster = new DevCluster(HOME, DIRECTORY, fabric.nodes(), 0, List.of(), Map.of());
            cluster.destroy();
            try {
                cluster.start();
                cluster.awaitHealthy();
                NodeApi api = cluster.api(1);
                try (AutoCloseable _ = fabric.block(2, API_PORT)) {
                    Waiting.until(
                            "the groups are healthy, although node 2 does not answer",
                            Duration.ofMinutes(2),
                            () -> isHealthyWithoutNodeTwo(api.status()),
                            () -> api.status().toString());
                    assertThat(api.node(2).path("primaries").asInt()).isPositive();

                    cluster.killNode(2);
                    assertThat(api.status().path("health").asString()).isNotEqualTo("HEALTHY");
                }
            } finally {
                cluster.keepLogs(DIRECTORY.resolveSibling("unreachable-api-logs"));
                cluster.destroy();
            }
        }
    }

    private static boolean isHealthyWithoutNodeTwo(JsonNode status) {
        return status.path("health").asString().equals("HEALTHY")
                && !status.path("nodes").get(1).path("up").asBoolean();
    }
}

package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seven nodes that start at once form a cluster while other threads keep every core busy, so that
 * joins time out and overlap with elections. {@code -Dashlar.formations} sets the number of rounds.
 */
@Tag("cluster")
@Isolated
final class FormationIT {
    private static final int NODES = 7;

    private final List<Thread> load = new ArrayList<>();

    static IntStream rounds() {
        return IntStream.rangeClosed(1, Integer.getInteger("ashlar.formations", 1));
    }

    private void loadAllCores() {
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            load.add(
                    Thread.ofPlatform()
                            .daemon()
                            .start(() -> {
                                while (!Thread.currentThread().isInterrupted()) {
                                    Thread.onSpinWait();
                                }
                            }));
        }
    }

    @AfterEach
    void endLoad() {
        load.forEach(Thread::interrupt);
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void sevenNodesFormAClusterUnderCpuLoad(
            int round, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path root) throws Exception {
        try (OpenCluster cluster = new OpenCluster(root, NODES, 3)) {
            loadAllCores();
            long began = System.nanoTime();
            cluster.form();
            cluster.await(
                    "a change is committed",
                    () ->
                            !cluster.api(NODES)
                                    .change("PATCH", "/v1/settings", "{\"awaySeconds\": 999}")
                                    .isEmpty());
            for (int node : IntStream.rangeClosed(1, NODES).toArray()) {
                cluster.await(
                        "node " + node + " applies it",
                        () ->
                                cluster.api(node).get("/v1/settings").path("awaySeconds").asInt()
                                        == 999);
                assertThat(cluster.machines.log(node)).doesNotContain("stops for good");
            }
            assertThat(cluster.voters(1)).hasSize(3);
            System.out.printf("round %d: %.0f s%n", round, (System.nanoTime() - began) / 1e9);
        }
    }
}

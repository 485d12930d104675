package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.guest.Fabric;
import io.ashlar.systemtests.overload.BulkLoad;
import io.ashlar.systemtests.overload.NodeWatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Hosts that need far more than the links between nodes carry wait, and no link is cut. */
@Tag("faults")
@Tag("needs.root")
@Tag("needs.iproute2")
@Isolated // beside a loaded cluster, its nodes take more than two minutes to start
final class SlowLinksIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "slow-links");
    private static final int DATA_PORT = 7460;
    private static final int OWNER = 1;
    private static final int HOSTS = 64;
    private static final long LINK_BYTES_PER_SECOND = 50_000_000;
    private static final Duration LOAD = Duration.ofSeconds(12);

    /** Twice a node's budget for hosts: what it forwards or returns, and what it replicates. */
    private static final long QUEUED_BYTES_MAX = 512 << 20;

    private static final long GROWTH_BYTES_MAX = 1 << 30;

    private final List<NodeWatch> nodes = new ArrayList<>();

    private interface Hosts {
        void start() throws Exception;
    }

    @Test
    void slowLinksBetweenNodesCauseNoErrorAndUseBoundedMemory() throws Exception {
        try (Fabric fabric = new Fabric()) {
            DevCluster cluster =
                    new DevCluster(
                            HOME, DIRECTORY, fabric.nodes(), 0, List.of("--heap", "2g"), Map.of());
            cluster.destroy();
            try (cluster) {
                cluster.start();
                load(fabric, cluster);
            }
            cluster.destroy();
        }
    }

    private void load(Fabric fabric, DevCluster cluster) throws Exception {
        // With one replica, the owner must fetch most reads from another node.
        cluster.ashlar(1, "pool", "create", "single", "--replicas", "1", "--groups", "8").orThrow();
        cluster.awaitHealthy();
        // One at a time: the test's heap must hold a volume's contents and the reads in flight.
        loadReplicated(fabric, cluster);
        loadSingle(fabric, cluster);
        assertThat(nodes).anyMatch(node -> node.peakQueuedBytes() > 0);
        assertThat(nodes)
                .allSatisfy(node -> {
                    assertThat(node.peakQueuedBytes()).isLessThan(QUEUED_BYTES_MAX);
                    assertThat(node.peakGrowthBytes()).isLessThan(GROWTH_BYTES_MAX);
                });
        cluster.awaitHealthy();
    }

    private void loadReplicated(Fabric fabric, DevCluster cluster) throws Exception {
        try (BulkLoad replicated = new BulkLoad(cluster, "replicated", OWNER)) {
            for (int node = 1; node <= DevCluster.NODES; node++) {
                nodes.add(new NodeWatch(cluster, node));
            }
            run(
                    "forwarded reads",
                    fabric,
                    replicated,
                    () -> {
                        replicated.startIscsiReads(cluster.portal(2), HOSTS / 2);
                        replicated.startNvmeReads(cluster.nvmePort(3), HOSTS / 2);
                    });
            assertThat(replicated.refused()).as("refused reads").isZero();
            run(
                    "replicated writes",
                    fabric,
                    replicated,
                    () -> {
                        for (int node = 1; node <= DevCluster.NODES; node++) {
                            replicated.startIscsiWrites(cluster.portal(node), 4);
                        }
                    });
        }
    }

    private void loadSingle(Fabric fabric, DevCluster cluster) throws Exception {
        try (BulkLoad single = new BulkLoad(cluster, "single", OWNER, "--pool", "single")) {
            run(
                    "reads from other primaries",
                    fabric,
                    single,
                    () -> single.startIscsiReads(cluster.portal(OWNER), HOSTS));
            assertThat(single.refused()).as("refused reads").isZero();
        }
    }

    private void run(String name, Fabric fabric, BulkLoad load, Hosts hosts) throws Exception {
        try (var _ = fabric.limit(DATA_PORT, LINK_BYTES_PER_SECOND)) {
            hosts.start();
            long end = System.nanoTime() + LOAD.toNanos();
            while (System.nanoTime() - end < 0) {
                sample();
                load.check();
                Thread.sleep(500);
            }
        }
        load.drain();
        sample();
        System.out.printf(
                "%s: %d done, %d refused; %s%n", name, load.done(), load.refused(), nodes);
    }

    private void sample() throws Exception {
        for (NodeWatch node : nodes) {
            node.sample();
        }
    }
}

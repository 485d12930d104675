package io.ashlar.systemtests.kernel;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.Fabric;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a long outage, with the kernel's real TCP backoff, a node is reachable again at once. */
@Tag("cluster")
@Tag("needs.root")
@Tag("needs.iproute2")
final class HealedLinkIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path DIRECTORY = Path.of(System.getProperty("ashlar.target"), "healed");
    private static final Duration OUTAGE = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void aHealedLinkCarriesRaftDataAndLiveness() throws Exception {
        try (Fabric fabric = new Fabric()) {
            DevCluster cluster =
                    new DevCluster(HOME, DIRECTORY, fabric.nodes(), 0, List.of(), Map.of());
            cluster.destroy();
            try (cluster) {
                cluster.start();
                cutAndHeal(fabric, cluster);
            }
            cluster.destroy();
        }
    }

    private static void cutAndHeal(Fabric fabric, DevCluster cluster) throws Exception {
        int leader = cluster.api(1).status().path("leader").asInt();
        int cut = leader % DevCluster.NODES + 1;
        int third = cut % DevCluster.NODES + 1;
        NodeApi api = cluster.api(cut);
        fabric.cut(cut);
        Thread.sleep(OUTAGE);
        long index = cluster.api(leader).get("/v1/local").path("index").asLong();
        long data = streamsTo(cluster, leader, "DATA", cut);
        long liveness = streamsTo(cluster, leader, "LIVENESS", cut);
        fabric.mend(cut);

        long healed = System.nanoTime();
        Waiting.until(
                "the log and both lanes reach node " + cut,
                TIMEOUT,
                () ->
                        streamsTo(cluster, leader, "DATA", cut) > data
                                && streamsTo(cluster, leader, "LIVENESS", cut) > liveness
                                && api.get("/v1/local").path("index").asLong() >= index);
        Goal.atMost("traffic on a healed link", (System.nanoTime() - healed) / 1e9, 2, "s");

        // The next election needs the vote of the node that was cut off.
        cluster.killAtOnce(leader);
        long killed = System.nanoTime();
        Waiting.until("a new leader", TIMEOUT, () -> isLeader(api) || isLeader(cluster.api(third)));
        Goal.atMost("election over a healed link", (System.nanoTime() - killed) / 1e9, 4, "s");
    }

    private static boolean isLeader(NodeApi api) throws Exception {
        return api.get("/v1/local").path("leader").asBoolean();
    }

    /** How many streams of a lane one node has opened to another, by its log. */
    private static long streamsTo(DevCluster cluster, int from, String lane, int to)
            throws Exception {
        return Files.readAllLines(cluster.directory().resolve("node" + from).resolve("node.log"))
                .stream()
                .filter(line ->
                        line.contains(lane + " stream to node" + to)
                                && line.endsWith("established"))
                .count();
    }
}

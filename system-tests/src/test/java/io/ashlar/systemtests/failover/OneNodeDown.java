package io.ashlar.systemtests.failover;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import java.time.Duration;

/** The owner of a volume is killed and comes back in sync, then another node likewise. */
final class OneNodeDown {
    /** How long the load goes on undisturbed between two changes. */
    private static final Duration FLOW = Duration.ofSeconds(5);

    private static final Duration MISSED_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration IN_SYNC_TIMEOUT = Duration.ofMinutes(3);
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Whether the load is still well; asked every moment. */
    interface Load {
        void check() throws Exception;
    }

    private final DevCluster cluster;
    private final String volume;
    private final Load load;
    private final long began = System.nanoTime();

    OneNodeDown(DevCluster cluster, String volume, Load load) {
        this.cluster = cluster;
        this.volume = volume;
        this.load = load;
    }

    /** Kills the owner, then {@code backup} or, should that own the volume by now, the first. */
    void run(int owner, int backup) throws Exception {
        flow();
        killAndReturn(owner, "owner");
        flow();
        int second = cluster.owner(owner, volume) == backup ? owner : backup;
        killAndReturn(second, "backup");
        flow();
    }

    private void killAndReturn(int node, String role) throws Exception {
        say("kill -9 of node " + node + ", the " + role);
        cluster.killNode(node);
        int witness = node % DevCluster.NODES + 1;
        Waiting.until(
                "node " + node + " is missed, and owns nothing",
                MISSED_TIMEOUT,
                () -> {
                    load.check();
                    return !cluster.api(witness).node(node).path("up").asBoolean()
                            && cluster.owner(witness, volume) != node;
                },
                () -> cluster.api(witness).node(node).toString());
        flow();
        cluster.startNode(node);
        say("node " + node + " started");
        Waiting.until(
                "node " + node + " is in sync again",
                IN_SYNC_TIMEOUT,
                () -> {
                    load.check();
                    return cluster.isHealthy();
                });
        say("all in sync; the owner is node " + cluster.owner(node, volume));
    }

    private void flow() throws Exception {
        long end = System.nanoTime() + FLOW.toNanos();
        while (System.nanoTime() - end < 0) {
            load.check();
            Thread.sleep(100);
        }
    }

    private void say(String what) {
        System.out.printf(
                "%6.1f s %s%n", (System.nanoTime() - began) / NANOS_PER_MILLI / 1e3, what);
    }
}

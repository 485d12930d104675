package io.ashlar.systemtests.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.LoadReport;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Nodes come, lose their disk, and go, under load; then, without it, one takes another's place, one
 * is away for long, and a scrub outlives its leader. In a cluster of its own, since it ends with
 * more nodes than the others expect.
 */
@Tag("cluster")
final class ClusterChangesIT {
    private static final int GROUPS = 64;
    private static final int REPLICAS = 3;
    private static final int ADDED = 4;
    private static final int HEIR = 5;
    private static final int CHUNK_BYTES = 2 << 20;
    private static final int MIB = 1 << 20;

    /**
     * One chunk in each group, all but one written full: groups and bytes are the same share. Few
     * workers, since latencies are compared: two cores that hosts alone keep busy show how long the
     * queue is, whatever else is done.
     */
    private static final LoadPlan PLAN =
            LoadPlan.DEFAULT.withSeed(7).withWorkers(3, 2).withRegionBytes(63 * MIB / 2);

    /** How much more than the least is good enough. */
    private static final double SLACK = 1.1;

    /** How long hosts are watched before anything is copied. */
    private static final Duration BASE = Duration.ofSeconds(5);

    private static final Duration WATCH = Duration.ofMillis(800);

    /** How much longer hosts may wait while a node is filled or drained (p99). */
    private static final double LATENCY_GOAL = 2;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final MultipathOptions PATIENT =
            MultipathOptions.DEFAULT.withGiveUp(Duration.ofMinutes(5));

    @Test
    void nodesComeLoseTheirDiskAndGoUnderLoad() throws Exception {
        // Protects everything that an operator does to a cluster that must not stop.
        Path home = Path.of(System.getProperty("ashlar.home"));
        Path directory = Path.of(System.getProperty("ashlar.target"), "changes");
        DevCluster cluster =
                new DevCluster(home, directory, 100 + Integer.getInteger("ashlar.portOffset", 0));
        cluster.destroy();
        try (cluster) {
            cluster.start();
            try {
                changes(cluster);
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.ashlar(1, "status").output());
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
        cluster.destroy();
    }

    private static void changes(DevCluster cluster) throws Exception {
        String chunk = Integer.toString(CHUNK_BYTES);
        int lun =
                cluster.volume(
                        "changes", Integer.toString(GROUPS * CHUNK_BYTES), "--chunk-size", chunk);
        VerifyingLoad load = new VerifyingLoad(PLAN);
        try (MultipathClient host = cluster.host("changes", lun, PATIENT, 1, 2, 3)) {
            load.fill(host);
            load.start(host);
            aFourthNodeTakesItsShare(cluster, load);
            aWipedNodeIsRebuilt(cluster, load);
            aVoterIsDrained(cluster, load, 2);
            load.stop(TIMEOUT);
            // The processes are as warm by now as those of a cluster that has run for a while, and
            // have given away and taken over what they do again.
            compareLatency("refill", cluster, load, host, () -> aVoterIsBack(cluster, load, 2));
            compareLatency("drain", cluster, load, host, () -> aVoterIsDrained(cluster, load, 2));
            load.start(host);
            aVoterIsRemoved(cluster, 2);
            System.out.println(load.stop(TIMEOUT));
            load.verifyAll(host);
            cluster.assertReplicasEqual();
            cluster.ashlar(1, "cluster", "set", "--rebalance", "false").orThrow();
            NodeCare.aNodeIsReplaced(cluster, 3, HEIR, List.of(1, ADDED, HEIR));
            NodeCare.aVoterIsAwayAndComesBack(cluster, ADDED, 3, List.of(1, 3, HEIR));
            NodeCare.aScrubOutlivesTheLeader(cluster, HEIR, GROUPS);
            load.verifyAll(host);
            cluster.assertReplicasEqual();
            assertThat(host.log().violations()).isEmpty();
        }
    }

    /**
     * The least that must be copied to a fourth node: the contents, once, of as many groups as are
     * its share. What hosts write meanwhile travels as entries of the groups' logs and is not
     * counted as copied. The node waits empty until a rebalance is asked for.
     */
    private static void aFourthNodeTakesItsShare(DevCluster cluster, VerifyingLoad load)
            throws Exception {
        Set<String> held = Placement.replicas(cluster);
        cluster.ashlar(1, "cluster", "set", "--rebalance", "false").orThrow();
        cluster.addNode();
        await(load, "node 4 is up", () -> cluster.api(1).node(ADDED).path("up").asBoolean());
        Copies before = Copies.of(cluster, ADDED);
        long began = System.nanoTime();
        cluster.ashlar(1, "rebalance").orThrow();
        watch(load, "all even over four nodes", () -> Placement.isEven(cluster, 1, 2, 3, ADDED));
        Copies copies = Copies.of(cluster, ADDED).since(before);
        Set<String> fresh = Placement.replicas(cluster);
        fresh.removeAll(held);
        double least = (double) GROUPS * REPLICAS / ADDED;
        report("fourth node: even", began, fresh.size(), least, copies);
        assertThat((double) fresh.size()).isBetween(least, SLACK * least);
        copies.compareWith(least);
        cluster.ashlar(1, "cluster", "set", "--rebalance", "true").orThrow();
    }

    private interface Change {
        void make() throws Exception;
    }

    /** Compares the hosts' p99 latency during a change with that just before it. */
    private static void compareLatency(
            String what,
            DevCluster cluster,
            VerifyingLoad load,
            MultipathClient host,
            Change change)
            throws Exception {
        LoadReport without = undisturbed(cluster, load, host);
        load.start(host);
        change.make();
        LoadReport during = load.stop(TIMEOUT);
        System.out.printf("before the %s: %s%nduring it: %s%n", what, without, during);
        Goal.atMost(
                "hosts' p99 during a node's " + what,
                during.p99Micros() / without.p99Micros(),
                LATENCY_GOAL,
                "times");
    }

    /** How hosts fare when nothing is copied, while they are watched as they are when it is. */
    private static LoadReport undisturbed(
            DevCluster cluster, VerifyingLoad load, MultipathClient host) throws Exception {
        load.start(host);
        long end = System.nanoTime() + BASE.toNanos();
        watch(
                load,
                "time is over",
                () -> {
                    Placement.isEven(cluster, 1, 2, 3, ADDED);
                    return System.nanoTime() > end;
                });
        return load.stop(TIMEOUT);
    }

    /** What so many groups hold, of which all but one are written full. */
    private static double contents(double groups) {
        return groups * PLAN.spanBytes() / GROUPS;
    }

    private static void report(
            String what, long beganNanos, int moved, double least, Copies copies) {
        System.out.printf(
                "%s after %.1f s; %d replicas moved, %.0f is the least; %d learners began; %.1f"
                        + " MiB copied, %.1f is the least%n",
                what,
                (System.nanoTime() - beganNanos) / 1e9,
                moved,
                least,
                copies.learners,
                copies.bytes / MIB,
                contents(least) / MIB);
    }

    /** What all nodes together have copied since they were started. */
    private record Copies(double bytes, int learners) {
        static Copies of(DevCluster cluster, int nodes) throws Exception {
            double bytes = 0;
            double learners = 0;
            for (int node = 1; node <= nodes; node++) {
                bytes += cluster.api(node).metric("ashlar_groups_copied_bytes_total");
                learners += cluster.api(node).metric("ashlar_groups_learners_total");
            }
            return new Copies(bytes, (int) learners);
        }

        Copies since(Copies before) {
            return new Copies(bytes - before.bytes, learners - before.learners);
        }

        /** A learner that was given up on a busy machine begins anew, and more is copied then. */
        void compareWith(double least) throws Exception {
            double most = SLACK * contents(least) / MIB;
            Goal.atMost("copied to give a node its share", bytes / MIB, most, "MiB");
            assertThat(bytes).as("copied, in all").isLessThan(2 * contents(least));
        }
    }

    private static void aVoterIsDrained(DevCluster cluster, VerifyingLoad load, int node)
            throws Exception {
        Copies before = Copies.of(cluster, ADDED);
        Set<String> held = Placement.replicas(cluster);
        long began = System.nanoTime();
        wish(cluster, node, "DRAINING");
        watch(
                load,
                "node " + node + " is empty",
                () -> {
                    JsonNode view = Placement.node(cluster.api(1).status(), node);
                    return view.path("replicas").asInt() == 0
                            && view.path("planned").asInt() == 0
                            && view.path("volumes").asInt() == 0
                            && cluster.isWhole();
                });
        Copies copies = Copies.of(cluster, ADDED).since(before);
        Set<String> fresh = Placement.replicas(cluster);
        fresh.removeAll(held);
        double least = (double) GROUPS * REPLICAS / ADDED;
        report("drain: empty", began, fresh.size(), least, copies);
        copies.compareWith(least);
    }

    /** What 'ashlar node' asks for; to start a program takes time of the cores that hosts have. */
    private static void wish(DevCluster cluster, int node, String state) throws Exception {
        cluster.api(1)
                .change(
                        "PUT",
                        "/v1/nodes/%d/state".formatted(node),
                        "{\"state\": \"%s\"}".formatted(state));
    }

    private static void aVoterIsBack(DevCluster cluster, VerifyingLoad load, int node)
            throws Exception {
        wish(cluster, node, "ACTIVE");
        watch(load, "all even again", () -> Placement.isEven(cluster, 1, 2, 3, ADDED));
    }

    private static void aVoterIsRemoved(DevCluster cluster, int node) throws Exception {
        String number = Integer.toString(node);
        Program.Result refused = cluster.ashlar(1, "node", "remove", number);
        assertThat(refused.exitCode()).as("it still runs").isEqualTo(1);
        Waiting.until(
                "the drain has moved the vote",
                TIMEOUT,
                () -> Placement.voters(cluster).equals(List.of(1, 3, ADDED)));
        cluster.killNode(node);
        Waiting.until(
                "node " + node + " is removed",
                TIMEOUT,
                () -> cluster.ashlar(1, "node", "remove", number).exitCode() == 0);
        assertThat(Placement.voters(cluster)).containsExactly(1, 3, ADDED);
    }

    private static void aWipedNodeIsRebuilt(DevCluster cluster, VerifyingLoad load)
            throws Exception {
        cluster.killNode(ADDED);
        cluster.wipeNode(ADDED);
        long began = System.nanoTime();
        cluster.startNode(ADDED);
        await(
                load,
                "rebuilt",
                () -> cluster.isWhole() && Placement.isEven(cluster, 1, 2, 3, ADDED));
        System.out.printf("wiped node: rebuilt after %.1f s%n", (System.nanoTime() - began) / 1e9);
    }

    private static void await(VerifyingLoad load, String what, Waiting.Condition condition)
            throws InterruptedException {
        Waiting.until(
                what,
                TIMEOUT,
                () -> {
                    load.check();
                    return condition.holds();
                });
    }

    /**
     * Like {@link #await}, but asks seldom: to ask about all groups takes time of the two cores
     * that hosts would have had.
     */
    private static void watch(VerifyingLoad load, String what, Waiting.Condition condition)
            throws InterruptedException {
        await(
                load,
                what,
                () -> {
                    Thread.sleep(WATCH);
                    return condition.holds();
                });
    }
}

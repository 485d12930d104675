package io.ashlar.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Goal;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Short stalls of two servers' disks and processes cost no replica (docs/dev/protocol.md, "Cost of
 * a reaction").
 */
@Tag("needs.root")
@Tag("faults")
final class HiccupsIT {
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "hiccups").toAbsolutePath().normalize();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STALL = Duration.ofSeconds(4);

    private final DevCluster cluster =
            new DevCluster(
                    Path.of(System.getProperty("ashlar.home")),
                    DIRECTORY.resolve("cluster"),
                    Integer.getInteger("ashlar.portOffset", 0) + 310,
                    List.of(
                            "--witness",
                            "--devices",
                            "1",
                            "--device-size",
                            "1GiB",
                            "--heap",
                            "512m"),
                    Map.of());
    private final VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(2, 0));

    @Test
    void theServerThatHadHiccupsServesAloneAfterThem() throws Exception {
        cluster.destroy();
        try (CuttableDisk data = disk(2, "data");
                CuttableDisk followerLog = disk(2, "metadata");
                CuttableDisk leaderLog = disk(1, "metadata");
                cluster) {
            cluster.start();
            try (MultipathClient host =
                    cluster.host(
                            "load",
                            cluster.volume("load", "256MiB"),
                            MultipathOptions.DEFAULT,
                            1,
                            2)) {
                load.fill(host);
                load.start(host);
                double catchUps = catchUps();
                for (int round = 0; round < 3; round++) {
                    stall(data, () -> {});
                }
                stall(followerLog, () -> cluster.volume("second", "1MiB"));
                stallTheLeader(leaderLog);
                cluster.pauseNode(2);
                Thread.sleep(STALL);
                cluster.resumeNode(2);
                awaitProgress();
                assertThat(catchUps()).isEqualTo(catchUps);
                assertThat(cluster.isWhole()).isTrue();

                if (cluster.api(1).status().path("leader").asInt() == 2) {
                    hangAFollower(1, leaderLog);
                } else {
                    hangAFollower(2, followerLog);
                }
                loseTheFirstServer();
                load.stop(TIMEOUT);
                load.verifyAll(host);
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        }
        cluster.destroy();
    }

    private CuttableDisk disk(int node, String name) throws Exception {
        Path mountPoint = cluster.directory().resolve("node" + node).resolve(name);
        var disk =
                new CuttableDisk(DIRECTORY.resolve(name + node), mountPoint, 2L << 30, "discard");
        disk.start();
        return disk;
    }

    private interface Action {
        void run() throws Exception;
    }

    private void stall(CuttableDisk disk, Action meanwhile) throws Exception {
        disk.setHung(true);
        try {
            meanwhile.run();
            Thread.sleep(STALL);
        } finally {
            disk.setHung(false);
        }
        awaitProgress();
    }

    /** The command commits only after the leadership has moved. */
    private void stallTheLeader(CuttableDisk log) throws Exception {
        Waiting.until(
                "node 1 leads", TIMEOUT, () -> cluster.api(2).status().path("leader").asInt() == 1);
        log.setHung(true);
        try {
            cluster.api(2)
                    .change("POST", "/v1/volumes", "{\"name\": \"third\", \"size\": \"1MiB\"}");
        } finally {
            log.setHung(false);
        }
        awaitProgress();
        assertThat(cluster.directory().resolve("node1/node.log"))
                .content()
                .contains("its log is not being stored");
    }

    /** The follower still gets the leader's heartbeats, but applies no change. */
    private void hangAFollower(int node, CuttableDisk log) throws Exception {
        Path messages = cluster.directory().resolve("node" + node + "/node.log");
        int known = Files.readString(messages).length();
        log.setHung(true);
        try {
            cluster.api(3 - node)
                    .change("POST", "/v1/volumes", "{\"name\": \"fourth\", \"size\": \"1MiB\"}");
            Waiting.until(
                    "the follower notices that it lacks Raft",
                    TIMEOUT,
                    () -> Files.readString(messages).indexOf("lacks contact with Raft", known) > 0);
        } finally {
            log.setHung(false);
        }
        Waiting.until("all replicas are in sync", TIMEOUT, cluster::isWhole);
        awaitProgress();
    }

    private void loseTheFirstServer() throws Exception {
        load.takeLongestPause();
        cluster.killAtOnce(1);
        Waiting.until(
                "one copy is critical",
                TIMEOUT,
                () ->
                        cluster.api(2)
                                .get("/v1/health")
                                .path("conditions")
                                .valueStream()
                                .anyMatch(each ->
                                        each.path("code").asString().equals("LAST_REPLICA")
                                                && each.path("severity")
                                                        .asString()
                                                        .equals("CRITICAL")));
        awaitProgress();
        Goal.atMost("the pause after the kill", load.takeLongestPause().toMillis(), 4_000, "ms");
    }

    private void awaitProgress() throws InterruptedException {
        long before = load.operations();
        Waiting.until("the load makes progress", TIMEOUT, () -> load.operations() > before + 500);
    }

    private double catchUps() throws Exception {
        return cluster.api(1).metric("ashlar_groups_learners_total")
                + cluster.api(2).metric("ashlar_groups_learners_total");
    }
}

package io.ashlar.systemtests.healing;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/**
 * Four servers and a witness get sites and classes under a verifying load. Each test needs the ones
 * before.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("layouts")
final class LayoutsIT {
    private static final Path TARGET = Path.of(System.getProperty("ashlar.target"));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int MIB = 1 << 20;
    private static final VerifyingLoad LOAD = new VerifyingLoad(LoadPlan.DEFAULT.withSeed(72));
    private static DevCluster cluster;
    private static MultipathClient host;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                new DevCluster(
                        Path.of(System.getProperty("ashlar.home")),
                        TARGET.resolve("layouts"),
                        Integer.getInteger("ashlar.portOffset", 0) + 480,
                        List.of(
                                "--nodes 5 --witness --devices 2 --device-classes ssd,hdd --event-loops 1 --heap 512m"
                                        .split(" ")),
                        Map.of());
        cluster.destroy();
        cluster.start();
        host =
                cluster.host(
                        "load",
                        cluster.volume("load", "256MiB", "--encrypted"),
                        MultipathOptions.DEFAULT,
                        1,
                        2,
                        3,
                        4);
        LOAD.fill(host);
        LOAD.start(host);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.keepLogs(TARGET.resolve("logs-layouts"));
        cluster.destroy();
    }

    private static String run(String command) throws Exception {
        return cluster.ashlar(2, command.split(" ")).orThrow().output();
    }

    private static String refused(String command) throws Exception {
        Program.Result result = cluster.ashlar(2, command.split(" "));
        assertThat(result.exitCode()).isNotZero();
        return result.errors();
    }

    private static List<String> conditions() throws Exception {
        return cluster.api(2)
                .get("/v1/health")
                .path("conditions")
                .valueStream()
                .map(each -> each.path("code").asString())
                .toList();
    }

    private static void awaitLayout(String pool) throws Exception {
        Waiting.until(
                "the pool has its layout",
                TIMEOUT,
                () ->
                        cluster.isWhole()
                                && cluster.api(2)
                                                .get("/v1/pools/" + pool)
                                                .at("/layout/misplacedGroups")
                                                .asInt(-1)
                                        == 0,
                () -> run("pool list") + run("status"));
    }

    private static Stream<JsonNode> devices(String deviceClass) throws Exception {
        return cluster.api(2)
                .get("/v1/nodes")
                .valueStream()
                .flatMap(node -> node.path("devices").valueStream())
                .filter(device -> device.path("deviceClass").asString().equals(deviceClass));
    }

    @Test
    @Order(1)
    void aPoolMovesToOneClass() throws Exception {
        assertThat(refused("pool set default --class nvme"))
                .contains("failure domains with nvme devices");

        run("pool set default --class ssd");

        awaitLayout("default");
        assertThat(devices("hdd"))
                .hasSize(4)
                .allMatch(device -> device.path("replicas").asInt() == 0);
        assertThat(run("capacity")).containsPattern("hdd +4 ").containsPattern("ssd +4 ");
    }

    @Test
    @Order(2)
    void coldDataMovesToTheOtherClass() throws Exception {
        run("pool create tiers --class ssd --groups 4");
        run("pool set tiers --code 2+2 --cold-after 2s --fragment-class hdd");
        byte[] data = new byte[MIB];
        new SplittableRandom(72).nextBytes(data);
        try (MultipathClient cold =
                cluster.host(
                        "cold",
                        cluster.volume("cold", "16MiB", "--pool", "tiers"),
                        MultipathOptions.DEFAULT,
                        1,
                        2)) {
            for (int i = 0; i < 16; i++) {
                cold.write((long) i * MIB / cold.blockBytes(), data);
            }
            Waiting.until(
                    "the data is encoded",
                    TIMEOUT,
                    () ->
                            cluster.api(2)
                                            .get("/v1/capacity")
                                            .at("/pools/1/encoded/liveBytes")
                                            .asLong()
                                    == 16 * MIB);
            assertThat(cold.read(0, MIB / cold.blockBytes())).isEqualTo(data);
        }

        assertThat(devices("hdd"))
                .allMatch(device ->
                        device.path("fragments").asBoolean()
                                && device.path("replicas").asInt() == 0);
        assertThat(devices("ssd")).noneMatch(device -> device.path("fragments").asBoolean(false));
        run("volume delete cold --now --yes");
        run("pool delete tiers --yes");
    }

    @Test
    @Order(3)
    void theClusterBecomesTwoSites() throws Exception {
        for (int node = 1; node <= 4; node++) {
            run("node set " + node + " --site " + (node % 2 == 1 ? "east" : "west"));
        }
        assertThat(conditions()).contains("LAYOUT_UNSAFE");
        assertThat(refused("pool set default --sites east,west --replicas 3"))
                .contains("half of its replicas");

        run("pool set default --sites east,west");

        awaitLayout("default");
        assertThat(cluster.api(2).get("/v1/pools/default").path("replicas").asInt()).isEqualTo(4);
        assertThat(conditions()).doesNotContain("LAYOUT_UNSAFE");
        Waiting.until(
                "the leader is in the preferred site",
                TIMEOUT,
                () ->
                        Set.of(1, 3)
                                .contains(cluster.api(2).get("/v1/status").path("leader").asInt()));
    }

    @Test
    @Order(4)
    void aVolumeFollowsTheSiteOfItsHost() throws Exception {
        String name = SessionOptions.INITIATOR_NAME + ":west";
        run("host create " + name);
        run("host set " + name + " --site west");
        run("volume create western --size 16MiB");
        assertThat(cluster.owner(2, "western")).isIn(1, 3);

        run("volume map western " + name);

        int lun = cluster.api(2).volume("western").at("/mappings/0/lun").asInt();
        try (MultipathClient western =
                cluster.host("west", lun, MultipathOptions.DEFAULT, 1, 2, 3, 4)) {
            Waiting.until(
                    "its owner is in the west",
                    TIMEOUT,
                    () -> {
                        for (int i = 0; i < 100; i++) {
                            western.write(0, new byte[4096]);
                        }
                        return cluster.owner(2, "western") % 2 == 0;
                    });
        }
    }

    @Test
    @Order(5)
    void theLoadSurvivesTheLossOfASite() throws Exception {
        cluster.killAtOnce(1, 3);

        Waiting.until(
                "the other site serves all groups",
                TIMEOUT,
                () ->
                        conditions().contains("SITE_REDUNDANCY_LOST")
                                && !conditions().contains("GROUPS_UNAVAILABLE"));
        System.out.println(LOAD.stop(TIMEOUT));
        LOAD.verifyAll(host);
        cluster.startNode(1);
        cluster.startNode(3);
        awaitLayout("default");
        LOAD.verifyAll(host);
        host.close();
    }
}

package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Patch day and a rack's shutdown, on a secure cluster. Each test needs the ones before. */
@Tag("deploy")
@Tag("needs.root")
final class RebootIT {
    private static final List<Integer> NODES = List.of(1, 2, 3);

    /** Each stop outlasts the away time, and the three checks that confirm an alarm. */
    private static final String PATCH =
            """
            - command: sh -c '! systemctl is-active ashlar && touch /root/patched && sleep 20'
            """;

    private static final Servers SERVERS = new Servers();
    private static final List<String> NOTIFICATIONS = new CopyOnWriteArrayList<>();
    private static HttpServer webhook;
    private static InstalledCluster cluster;
    private static HostLoad load;

    @BeforeAll
    static void install() throws Exception {
        cluster = InstalledCluster.shared(SERVERS);
        webhook = HttpServer.create(new InetSocketAddress(Servers.TEST_ADDRESS, 0), 0);
        webhook.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        NOTIFICATIONS.add(
                                new String(
                                        exchange.getRequestBody().readAllBytes(),
                                        StandardCharsets.UTF_8));
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        webhook.start();
        load = new HostLoad(cluster);
    }

    @AfterAll
    static void powerOff() throws Exception {
        try (SERVERS) {
            if (load != null) {
                load.close();
            }
            if (webhook != null) {
                webhook.stop(0);
            }
        }
    }

    private static List<String> bootIds() throws Exception {
        List<String> ids = new ArrayList<>();
        for (int node : NODES) {
            ids.add(cluster.ssh(node, "cat /proc/sys/kernel/random/boot_id"));
        }
        return ids;
    }

    @Test
    @Order(1)
    void everyServerIsRebootedWithoutAnErrorARebuildOrAnAlarm() throws Exception {
        cluster.awaitNoWarning();
        cluster.ssh(
                1,
                "ashlar cluster set --away 15s && ashlar notify set ops http://%s:%s/ && ashlar notify test ops"
                        .formatted(Servers.TEST_ADDRESS, webhook.getAddress().getPort()));
        assertThat(NOTIFICATIONS).hasSize(1);
        NOTIFICATIONS.clear();
        List<String> before = bootIds();
        Path tasks = Files.writeString(SERVERS.directory().resolve("patch.yml"), PATCH);

        cluster.ansible().play("reboot.yml", "-e", "ashlar_reboot_tasks=" + tasks).orThrow();

        load.awaitProgress();
        load.finish();
        assertThat(bootIds()).doesNotContainAnyElementsOf(before);
        for (int node : NODES) {
            assertThat(cluster.node(node).root().resolve("root/patched")).exists();
        }
        assertThat(cluster.ashlar("status").findValues("maintenanceUntil"))
                .allMatch(JsonNode::isNull);
        assertThat(cluster.ashlar("events").findValuesAsString("code")).contains("NODE_DOWN");
        assertThat(cluster.ashlar("job list --all").findValuesAsString("kind"))
                .doesNotContain("REBUILD");
        assertThat(NOTIFICATIONS).isEmpty();
    }

    /** The procedure of docs/operations.md. The server with the oldest data starts first. */
    @Test
    @Order(2)
    void theRackIsShutDownAndStartedAgain() throws Exception {
        cluster.ssh(1, "ashlar cluster set --away 10min");
        assertThat(cluster.ashlar("host paths").findValues("host")).isEmpty();
        cluster.awaitHealthy();
        cluster.ssh(1, "ashlar health mute NO_QUORUM --for 1d");
        for (int node : NODES) {
            SERVERS.powerOff(cluster.node(node));
        }

        for (int node : NODES) {
            SERVERS.powerOn(cluster.node(node));
        }
        cluster.awaitHealthy();
        cluster.ssh(1, "ashlar health unmute NO_QUORUM");

        load.verify();
        cluster.awaitNoWarning();
        assertThat(cluster.ashlar("job list --all").findValuesAsString("kind"))
                .doesNotContain("REBUILD");
    }
}

package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code upgrade.yml} between this build and one with {@link NewerFormats}, on a secure cluster
 * under a verifying load. Each test needs the ones before.
 */
@Tag("deploy")
@Tag("needs.root")
final class UpgradeIT {
    private static final String MOUNT = "/srv/ashlar/disk1";
    private static final String NEW_GROUP = NewerFormats.GROUP_PREFIX + "group";

    private static final Servers SERVERS = new Servers();
    private static final List<Server> NODES = new ArrayList<>();
    private static VerifyingLoad load;
    private static Ansible ansible;
    private static MultipathClient client;
    private static Path older;
    private static Path newer;
    private static JsonNode olderFormats;

    @BeforeAll
    static void installAndStartTheLoad() throws Exception {
        older = Packages.build().deb();
        SERVERS.prepare();
        newer = NewerPackage.build(older, SERVERS.directory().resolve("newer"));
        ansible = new Ansible(SERVERS);
        for (int id = 1; id <= 3; id++) {
            Server server = SERVERS.boot("store" + id, id, 1);
            NODES.add(server);
            ansible.node(server, id, server.disks().getFirst(), MOUNT);
        }
        ansible.set("ashlar_package", older.toString());
        ansible.set("ashlar_run_options", "--heap 512m");
        ansible.set("ashlar_restart_pause", 3);
        ansible.set("ashlar_health_timeout", 240);
        ansible.set(
                "ashlar_volumes",
                List.of(Map.of("name", "load", "size", "16MiB", "any_host", true)));
        ansible.play("install.yml").orThrow();
        olderFormats = ashlar("status").path("formats");
        // An unlimited load would leave Ansible little of a small machine.
        ashlar("volume qos load --iops 100");
        startLoad();
    }

    private static void startLoad() throws Exception {
        client = connect();
        load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(1, 1).withSeed(7));
        load.fill(client);
        load.start(client);
    }

    private static void assertLoadSawNoError() throws Exception {
        System.out.println(load.stop(Duration.ofMinutes(2)));
        load.verifyAll(client);
        assertThat(client.log().violations()).isEmpty();
        client.close();
        client = null;
    }

    @AfterAll
    static void powerOff() throws Exception {
        try {
            if (client != null) {
                client.close();
            }
        } finally {
            SERVERS.close();
        }
    }

    private static MultipathClient connect() throws Exception {
        JsonNode status = ashlar("status");
        String target = status.path("target").asString();
        List<SessionOptions> paths =
                NODES.stream()
                        .map(node ->
                                SessionOptions.of(
                                        new InetSocketAddress(node.address(), 3260), target))
                        .toList();
        return MultipathClient.open(
                paths, status.at("/volumes/0/anyHostLun").asInt(), MultipathOptions.DEFAULT);
    }

    private static String ssh(int node, String script) throws Exception {
        return SERVERS.ssh(NODES.get(node - 1), script).orThrow().output();
    }

    private static JsonNode ashlar(String arguments) throws Exception {
        return JsonMapper.shared().readTree(ssh(1, "ashlar " + arguments + " -o json"));
    }

    private static String refused(int node, String script) throws Exception {
        Program.Result result = SERVERS.ssh(NODES.get(node - 1), script);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.errors();
    }

    private static Program.Result upgrade(Path deb, String... variables) throws Exception {
        return ansible.play(
                "upgrade.yml", "-e", "ashlar_package=" + deb + " " + String.join(" ", variables));
    }

    private static void assertNodesRun(String phase, Path... debs) throws Exception {
        JsonNode status = ashlar("upgrade status");
        assertThat(status.path("phase").asString()).isEqualTo(phase);
        for (int i = 0; i < debs.length; i++) {
            assertThat(status.at("/nodes/" + i + "/build/software").asString())
                    .isEqualTo(NewerPackage.versionOf(debs[i]));
        }
    }

    private static List<String> incarnations() throws Exception {
        return ashlar("status").path("nodes").findValuesAsString("incarnation");
    }

    /** From the frame of the node's newest snapshot, which it writes when it stops. */
    private static int snapshotVersion(int node) throws Exception {
        String newest =
                "$(ls -t /var/lib/ashlar/raft/raft/*/sm/snapshot.* | grep -v md5 | head -1)";
        return Integer.parseInt(ssh(node, "od -An -j4 -N2 -tu2 --endian=big " + newest).strip());
    }

    @Test
    @Order(1)
    void theUpgradeStopsAtANodeThatDoesNotComeBack() throws Exception {
        assertNodesRun("CURRENT", older, older, older);
        String third = incarnations().get(2);
        String dropIn = "/etc/systemd/system/ashlar.service.d/broken.conf";
        ssh(2, "printf '[Service]\\nExecStartPre=/bin/false\\n' > " + dropIn);

        assertThat(upgrade(newer).exitCode()).isNotZero();
        assertNodesRun("MIXED", newer, older, older);
        assertThat(incarnations().get(2)).isEqualTo(third);
        for (int node : List.of(1, 3)) {
            assertThat(refused(node, "ashlar upgrade finalize"))
                    .contains("not supported by nodes 2, 3");
        }
        assertThat(refused(1, "ashlar host-group create " + NEW_GROUP))
                .contains("ashlar upgrade finalize");
        assertThat(ssh(3, "ashlar status"))
                .contains(NewerPackage.versionOf(newer), "on nodes 2, 3");
        ssh(2, "systemctl stop ashlar && rm " + dropIn);
    }

    @Test
    @Order(2)
    void aSecondRunGoesOnAndDoesNotFinalize() throws Exception {
        String first = incarnations().getFirst();
        assertThat(upgrade(newer).orThrow().output())
                .contains("'ashlar upgrade finalize' activates it");
        assertNodesRun("READY_TO_FINALIZE", newer, newer, newer);
        assertThat(incarnations().getFirst()).isEqualTo(first);
        assertThat(ashlar("status").path("formats")).isEqualTo(olderFormats);
        assertThat(refused(2, "ashlar host-group create " + NEW_GROUP))
                .contains("ashlar upgrade finalize");
    }

    @Test
    @Order(3)
    void allNodesAreDowngradedBeforeFinalizing() throws Exception {
        ashlar("snapshot create load by-the-newer-build");
        upgrade(older).orThrow();
        assertNodesRun("CURRENT", older, older, older);
        assertThat(ashlar("snapshot list").toString()).contains("by-the-newer-build");
        for (int node = 1; node <= 3; node++) {
            assertThat(snapshotVersion(node)).isEqualTo(olderFormats.path("state").asInt());
            assertThat(ssh(node, "journalctl -u ashlar")).doesNotContain(NewerFormats.RECEIVED);
        }
    }

    @Test
    @Order(4)
    void theHostSawNoErrorAndNoWrongData() throws Exception {
        assertLoadSawNoError();
    }

    /** Until a node's upgrade begins, its status is that of a release without format versions. */
    @Test
    @Order(5)
    void anEarlierReleaseIsStoppedAsAWholeOnlyOnRequest() throws Exception {
        String script =
                """
                #!/bin/bash
                [ -e /var/cache/ashlar.upgrading ] && exec /usr/bin/ashlar "$@"
                /usr/bin/ashlar "$@" | sed -E 's/"(formats|build)"/"unknown"/'
                """;
        for (int node = 1; node <= 3; node++) {
            Files.writeString(NODES.get(node - 1).root().resolve("usr/local/bin/ashlar"), script);
            ssh(node, "chmod +x /usr/local/bin/ashlar");
        }
        List<String> before = incarnations();
        Program.Result refused = upgrade(newer);
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("-e ashlar_full_stop=true");
        assertThat(incarnations()).isEqualTo(before);

        upgrade(newer, "ashlar_full_stop=true").orThrow();
        for (Server node : NODES) {
            Files.delete(node.root().resolve("usr/local/bin/ashlar"));
        }
        assertNodesRun("READY_TO_FINALIZE", newer, newer, newer);
        assertThat(incarnations()).doesNotContainAnyElementsOf(before);
        try (MultipathClient again = connect()) {
            load.verifyAll(again);
        }
    }

    @Test
    @Order(6)
    void finalizingSwitchesTheNewFormatsOn() throws Exception {
        startLoad();
        ashlar("upgrade finalize");
        assertNodesRun("CURRENT", newer, newer, newer);
        JsonNode formats = ashlar("status").path("formats");
        for (String format : List.of("version", "wire", "state")) {
            assertThat(formats.path(format).asInt())
                    .isEqualTo(olderFormats.path(format).asInt() + 1);
        }
        ashlar("host-group create " + NEW_GROUP);
        for (int node = 1; node <= 3; node++) {
            int id = node;
            Waiting.until(
                    "node " + id + " receives the new message",
                    Duration.ofMinutes(1),
                    () -> ssh(id, "journalctl -u ashlar").contains(NewerFormats.RECEIVED),
                    () -> ssh(id, "journalctl -u ashlar"));
        }
    }

    @Test
    @Order(7)
    void anOlderBuildIsRefusedAfterwardsAndDamagesNothing() throws Exception {
        Program.Result downgrade = upgrade(older);
        assertThat(downgrade.exitCode()).isNotZero();
        assertThat(downgrade.output()).contains("There is no downgrade after");

        ssh(3, "systemctl stop ashlar && dpkg-deb --extract /var/cache/ashlar.deb /opt/older");
        assertThat(snapshotVersion(3)).isEqualTo(olderFormats.path("state").asInt() + 1);
        String run =
                "cd / && timeout 120 setpriv --reuid=ashlar --regid=ashlar --clear-groups /opt/older/usr/bin/ashlar node run --heap 512m";
        String files =
                "find /var/lib/ashlar/raft " + MOUNT + " -type f -printf '%p %s %T@\\n' | sort";
        String before = ssh(3, files);
        assertThat(refused(3, run))
                .contains("the cluster uses format version", "no downgrade after");
        assertThat(ssh(3, files)).isEqualTo(before);

        // As if it had crashed before it recorded the version.
        ssh(3, "rm /var/lib/ashlar/formats");
        assertThat(refused(3, run)).contains("written by a newer Ashlar");

        Program.Result unhealthy = upgrade(newer, "ashlar_upgrade_check_timeout=3");
        assertThat(unhealthy.exitCode()).isNotZero();
        assertThat(unhealthy.output())
                .contains("The cluster is not healthy")
                .doesNotContain("Stop the node");

        ssh(3, "systemctl start ashlar");
        assertThat(Ansible.changes(upgrade(newer, "ashlar_upgrade_check_timeout=240").orThrow()))
                .isZero();
        assertThat(ssh(3, "ashlar host-group list --local")).contains(NEW_GROUP);
        assertLoadSawNoError();
    }
}

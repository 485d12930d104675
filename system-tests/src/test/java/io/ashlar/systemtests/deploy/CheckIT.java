package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code ashlar check} and its playbooks, on servers with real faults and without. Each test needs
 * the ones before.
 */
@Tag("deploy")
@Tag("needs.root")
@Isolated
final class CheckIT {
    private static final String MOUNT = "/srv/ashlar/disk1";
    private static final int JUMBO = 9000;
    private static final Pattern FINDING =
            Pattern.compile("(?:WARNING|CRITICAL) [A-Z_]+ on \\w+, [^:]+");

    /** The server answers nothing from that port, as behind a firewall that drops. */
    private static final String BLOCK = "ip rule %s priority 100 ipproto 6 sport 7461 blackhole";

    private static final String WRONG_CLOCK =
            """
            export LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketimeMT.so.1) FAKETIME=+300
            export FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0
            """;

    private static final Servers SERVERS = new Servers();
    private static final List<Server> NODES = new ArrayList<>();
    private static Ansible ansible;

    @BeforeAll
    static void boot() throws Exception {
        Path deb = Packages.build().deb();
        SERVERS.prepare();
        ansible = new Ansible(SERVERS);
        for (int id = 1; id <= 3; id++) {
            addServer(id);
        }
        ansible.set("ashlar_package", deb.toString());
        ansible.set("ashlar_run_options", "--heap 512m");
        ansible.set("ashlar_health_timeout", InstalledCluster.TIMEOUT.toSeconds());
    }

    private static void addServer(int id) throws Exception {
        Server server = SERVERS.boot("store" + id, id, 1);
        NODES.add(server);
        SERVERS.setMtu(server, JUMBO, JUMBO);
        ansible.node(server, id, server.disks().getFirst(), MOUNT);
    }

    @AfterAll
    static void powerOff() throws Exception {
        SERVERS.close();
    }

    private static Server node(int id) {
        return NODES.get(id - 1);
    }

    private static String ssh(int id, String script) throws Exception {
        return SERVERS.ssh(node(id), script).orThrow().output();
    }

    private static List<String> findings(Program.Result play) {
        assertThat(play.output()).doesNotContain("gave no result");
        return FINDING.matcher(play.output()).results().map(found -> found.group()).toList();
    }

    @Test
    @Order(1)
    void thePlaybookNamesFourFaultsAtOnceAndSetsNoNodeUp() throws Exception {
        String disk = node(1).disks().getFirst();
        ssh(1, "mkfs.ext4 -q -m 0 -L ashlar -E lazy_itable_init=0 " + disk);
        ssh(2, BLOCK.formatted("add"));
        Path profile = Files.writeString(node(2).root().resolve("root/.bashrc"), WRONG_CLOCK);
        SERVERS.setMtu(node(3), JUMBO, 1500);
        Program.Result play;
        try (var slow = SERVERS.throttle(node(1), disk, 10)) {
            play = ansible.play("install.yml");
        } finally {
            Files.delete(profile);
            ssh(2, BLOCK.formatted("del"));
            SERVERS.setMtu(node(3), JUMBO, JUMBO);
        }

        assertThat(findings(play))
                .as("%s", play)
                .containsExactlyInAnyOrder(
                        "WARNING DISK_SLOW on store1, " + MOUNT,
                        "WARNING CLOCK_SKEW on store2, server",
                        "CRITICAL PORT_UNREACHABLE on store1, " + node(2).address(),
                        "CRITICAL PORT_UNREACHABLE on store3, " + node(2).address(),
                        "CRITICAL FRAMES_LOST on store1, " + node(3).address(),
                        "CRITICAL FRAMES_LOST on store2, " + node(3).address(),
                        "CRITICAL FRAMES_LOST on store3, " + node(1).address(),
                        "CRITICAL FRAMES_LOST on store3, " + node(2).address());
        assertThat(play.output())
                .contains("cannot reach " + node(2).address() + ":7461 (liveness): no answer")
                .contains("300.0 s ahead of", "(MTU 9000)");
        assertThat(play.exitCode()).isNotZero();
        for (Server server : NODES) {
            assertThat(server.root().resolve("etc/ashlar/node.yaml")).doesNotExist();
            assertThat(SERVERS.ssh(server, "ls -A " + MOUNT).output()).isEqualTo("lost+found\n");
        }
    }

    @Test
    @Order(2)
    void goodServersHaveNoFindingsBeforeAndAfterTheInstallation() throws Exception {
        assertThat(findings(ansible.play("install.yml").orThrow())).isEmpty();
        Program.Result again = ansible.play("check.yml").orThrow();
        assertThat(findings(again)).isEmpty();
        assertThat(Ansible.changes(again)).isZero();
        assertThat(ssh(1, "ashlar check --quiet 2>&1")).isEmpty();
        System.out.println(ssh(1, "ashlar check"));
        // The nodes have seen connections that sent nothing.
        assertThat(ssh(1, "ashlar health")).isEqualTo("OK\n");
    }

    @Test
    @Order(3)
    void oneNodeAloneFindsABlockedPort() throws Exception {
        ssh(3, "ip rule add priority 100 ipproto 6 sport 3260 blackhole");
        Program.Result check = SERVERS.ssh(node(1), "ashlar check -o json");
        ssh(3, "ip rule del priority 100");
        assertThat(check.exitCode()).isEqualTo(1);
        assertThat(JsonMapper.shared().readTree(check.output()).path("findings"))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.path("code").asString()).isEqualTo("PORT_UNREACHABLE");
                    assertThat(finding.path("message").asString())
                            .contains(node(3).address() + ":3260");
                });
    }

    @Test
    @Order(4)
    void aNewServerIsCheckedAgainstTheNodesOutsideTheLimit() throws Exception {
        addServer(4);
        SERVERS.setMtu(node(4), 1500, 1500);
        ssh(4, BLOCK.formatted("add"));
        Files.writeString(node(4).root().resolve("root/.bashrc"), WRONG_CLOCK);
        Program.Result play = ansible.play("add-node.yml", "--limit", "store4");
        List<String> expected = new ArrayList<>(List.of("WARNING CLOCK_SKEW on store4, server"));
        for (int id = 1; id <= 3; id++) {
            expected.add("WARNING MTU_DIFFERS on store4, " + node(id).address());
            expected.add("WARNING MTU_DIFFERS on store" + id + ", " + node(4).address());
            expected.add("CRITICAL PORT_UNREACHABLE on store" + id + ", " + node(4).address());
        }
        assertThat(findings(play)).as("%s", play).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(node(4).root().resolve("etc/ashlar/node.yaml")).doesNotExist();

        ansible.set("ashlar_check_ignore", "MTU_DIFFERS,PORT_UNREACHABLE,CLOCK_SKEW");
        assertThat(findings(ansible.play("check.yml", "--limit", "store4").orThrow())).isEmpty();
    }

    @Test
    @Order(5)
    void aClosedFirewallStopsTheInstallation() throws Exception {
        ssh(4, "ip rule add priority 101 ipproto 6 sport 7000-9000 blackhole");
        assertThat(findings(ansible.play("add-node.yml", "--limit", "store4")))
                .contains("CRITICAL NOT_CHECKED on store1, " + node(4).address());
        assertThat(node(4).root().resolve("etc/ashlar/node.yaml")).doesNotExist();
    }

    /** The packaged runtime has all that {@code ashlar bench} needs, and root needs no login. */
    @Test
    @Order(6)
    void theInstalledClusterCanBeMeasured() throws Exception {
        JsonNode report =
                JsonMapper.shared()
                        .readTree(ssh(1, "ashlar bench --size 16MiB --seconds 1 -o json"));
        assertThat(report.path("workloads")).hasSize(6);
        assertThat(ssh(1, "ashlar volume list -o json")).isEqualToIgnoringWhitespace("[]");
    }
}

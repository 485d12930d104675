package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.json.JsonMapper;

/** Two servers and a witness, as the playbook deploys them. Each test needs the ones before. */
@Tag("deploy")
@Tag("needs.root")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TwoServersIT {
    private static final String SSD = "/srv/ashlar/ssd";
    private static final String HDD = "/srv/ashlar/hdd";
    private static final String INDEX = "/srv/ashlar/index";
    private static final Servers SERVERS = new Servers();
    private static final List<Server> NODES = new ArrayList<>();
    private static Ansible ansible;
    private static FioHost host;

    @BeforeAll
    static void install() throws Exception {
        Path deb = Packages.build().deb();
        SERVERS.prepare();
        ansible = new Ansible(SERVERS);
        for (int id = 1; id <= 2; id++) {
            Server server = SERVERS.boot("store" + id, id, 2);
            NODES.add(server);
            ansible.declare(
                    server,
                    id,
                    List.of(
                            Map.of("device", server.disks().get(0), "path", SSD, "class", "ssd"),
                            Map.of(
                                    "device",
                                    server.disks().get(1),
                                    "path",
                                    HDD,
                                    "class",
                                    "hdd",
                                    "index",
                                    INDEX)));
        }
        NODES.add(SERVERS.boot("witness", 3, 0));
        ansible.witness(NODES.getLast(), 3);
        host = new FioHost(SERVERS, SERVERS.bootVirtualMachine("app", 9));
        ansible.host(host.machine());
        ansible.set("ashlar_package", deb.toString());
        ansible.set("ashlar_run_options", "{{ '' if ashlar_witness else '--heap 512m' }}");
        ansible.set("ashlar_index_disks", List.of(Map.of("path", INDEX)));
        ansible.set(
                "ashlar_pools",
                List.of(
                        Map.of("name", "default", "class", "ssd"),
                        Map.of("name", "bulk", "class", "hdd")));
        ansible.set(
                "ashlar_volumes",
                List.of(
                        Map.of(
                                "name",
                                "load",
                                "size",
                                "16MiB",
                                "pool",
                                "bulk",
                                "any_host",
                                true,
                                "encrypted",
                                true)));
        ansible.set("ashlar_health_timeout", InstalledCluster.TIMEOUT.toSeconds());
        ansible.set("ashlar_host_attach", true);
        ansible.set("ashlar_host_portal_pattern", "^203[.]");
        ansible.set("ansible_timeout", 60);
        ansible.play("install.yml").orThrow();
    }

    @AfterAll
    static void powerOff() throws Exception {
        SERVERS.close();
    }

    private static String ssh(int node, String script) throws Exception {
        return SERVERS.ssh(NODES.get(node - 1), script).orThrow().output();
    }

    /** The health codes that a node reports. */
    private static List<String> conditions(int node) throws Exception {
        String json = SERVERS.ssh(NODES.get(node - 1), "ashlar health --local -o json").output();
        return json.isBlank()
                ? List.of("no answer")
                : JsonMapper.shared()
                        .readTree(json)
                        .path("conditions")
                        .valueStream()
                        .filter(each -> !each.path("severity").asString().equals("INFO"))
                        .map(each -> each.path("code").asString())
                        .toList();
    }

    private static void awaitHealthy() throws Exception {
        Waiting.until(
                "health has no warning",
                InstalledCluster.TIMEOUT,
                () -> conditions(1).isEmpty(),
                () -> ssh(1, "ashlar status || true"));
    }

    @Test
    @Order(1)
    void theWitnessHasASmallHeapAndNoKeys() throws Exception {
        awaitHealthy();
        assertThat(ssh(3, "tr '\\0' ' ' < /proc/$(systemctl show -P MainPID ashlar)/cmdline"))
                .contains("-Xmx256m");
        assertThat(ssh(3, "ls /etc/ashlar")).doesNotContain("cluster.keys");
        assertThat(ssh(3, "ls /etc/ashlar/tls")).contains("node.key").doesNotContain("ca.key");
        assertThat(ssh(1, "ashlar node show 1")).contains("index in " + INDEX);
        assertThat(ssh(1, "ashlar pool list"))
                .contains(
                        "pool default has its replicas on ssd devices",
                        "pool bulk has its replicas on hdd devices");
    }

    @Test
    @Order(2)
    void aSecondRunChangesNothing() throws Exception {
        assertThat(Ansible.changes(ansible.play("install.yml", "--skip-tags", "hosts").orThrow()))
                .isZero();
    }

    @Test
    @Order(3)
    void verifiedWritesSurviveThePowerLossOfEachInTurn() throws Exception {
        host.awaitReadyPaths(2);
        host.startLoad();
        for (int node = 1; node <= 3; node++) {
            host.awaitRounds();
            Server server = NODES.get(node - 1);
            SERVERS.cutPower(server, node == 3 ? new String[0] : new String[] {SSD, HDD});

            host.awaitRounds();

            assertThat(conditions(node == 1 ? 2 : 1))
                    .contains(node == 3 ? "QUORUM_AT_RISK" : "LAST_REPLICA");
            SERVERS.powerOn(server);
            awaitHealthy();
            host.awaitReadyPaths(2);
        }
        host.stopLoadAndVerify();
    }
}

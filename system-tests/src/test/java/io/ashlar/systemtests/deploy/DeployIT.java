package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.QemuImg;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import io.ashlar.systemtests.packages.Packages;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The life of a cluster by the playbooks, from fresh servers on. Each test needs the ones before.
 */
@Tag("deploy")
@Tag("needs.root")
@Isolated // the rolling restart must end within the limit of a playbook
final class DeployIT {
    private static final String MOUNT = "/srv/ashlar/disk1";
    private static final String INITIATOR = "iqn.2026-11.org.example:app";
    private static final String SECRET = "correct-horse-1";
    private static final int IMAGE_BYTES = 32 << 20;

    private static final Servers SERVERS = new Servers();
    private static final List<Server> NODES = new ArrayList<>();
    private static Ansible ansible;
    private static Server host;

    @BeforeAll
    static void boot() throws Exception {
        Path deb = Packages.build().deb();
        SERVERS.prepare();
        ansible = new Ansible(SERVERS);
        for (int id = 1; id <= 3; id++) {
            addNode(id);
        }
        host = SERVERS.boot("app", 9, 0);
        // Without an initiator in the kernel, iscsid exits at once. systemd then closes this
        // socket,
        // which can end an iscsiadm that has just connected.
        ssh(host, "systemctl mask --now iscsid.socket");
        ansible.host(host);
        ansible.set("ashlar_package", deb.toString());
        ansible.set("ashlar_run_options", "--heap 512m");
        ansible.set("ashlar_restart_pause", 3);
        ansible.set("ashlar_health_timeout", 240);
        ansible.set("ashlar_host_attach", false); // a container has no initiator in its kernel
        ansible.set("ashlar_host_chap_secret", SECRET);
        ansible.set(
                "ashlar_volumes",
                List.of(
                        Map.of(
                                "name",
                                "image",
                                "size",
                                "32MiB",
                                "any_host",
                                true,
                                "encrypted",
                                true),
                        Map.of("name", "load", "size", "64MiB", "any_host", true),
                        Map.of("name", "db", "size", "1GiB")));
        ansible.set(
                "ashlar_initiators",
                List.of(
                        Map.of(
                                "name",
                                INITIATOR,
                                "chap_secret",
                                SECRET,
                                "volumes",
                                List.of("db"))));
    }

    private static void addNode(int id) throws Exception {
        Server server = SERVERS.boot("store" + id, id, 2);
        NODES.add(server);
        ansible.node(server, id, server.disks().getFirst(), MOUNT);
    }

    @AfterAll
    static void powerOff() throws Exception {
        SERVERS.close();
    }

    /** As root on the first node. */
    private static JsonNode ashlar(String arguments) throws Exception {
        return JsonMapper.shared()
                .readTree(ssh(NODES.getFirst(), "ashlar " + arguments + " -o json"));
    }

    /** {@code ashlar status} on the first node, for a user who has no token. */
    private static Program.Result statusWithoutToken() throws Exception {
        return SERVERS.ssh(
                NODES.getFirst(),
                "cd / && setpriv --reuid=nobody --regid=nogroup --clear-groups env HOME=/nonexistent ashlar status");
    }

    private static void assertSecure() throws Exception {
        Program.Result refused = statusWithoutToken();
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.errors()).contains("token");
    }

    private static void writeImage() throws Exception {
        byte[] image = new byte[IMAGE_BYTES];
        new Random(1).nextBytes(image);
        Path file = Files.write(SERVERS.directory().resolve("image.img"), image);
        QemuImg.convert(file.toString(), url(NODES.get(0), "image"), "-n");
    }

    private static String ssh(Server server, String script) throws Exception {
        return SERVERS.ssh(server, script).orThrow().output();
    }

    private static String url(Server server, String volume) throws Exception {
        String target = ashlar("status").path("target").asString();
        return "iscsi://" + server.address() + "/" + target + "/" + lun(volume);
    }

    private static int lun(String volume) throws Exception {
        return ashlar("volume show " + volume).path("anyHostLun").asInt();
    }

    private static void assertImageIsReadThrough(Server server) throws Exception {
        Path back = SERVERS.directory().resolve("back.img");
        QemuImg.convert(url(server, "image"), back.toString());
        assertThat(Files.mismatch(back, SERVERS.directory().resolve("image.img"))).isEqualTo(-1);
    }

    @Test
    @Order(1)
    void checkModeChangesNothingOnFreshServers() throws Exception {
        assertThat(Ansible.changes(ansible.play("install.yml", "--check").orThrow())).isPositive();
        Server first = NODES.getFirst();
        assertThat(first.root().resolve("etc/ashlar")).doesNotExist();
        assertThat(ssh(first, "wipefs --no-act " + first.disks().getFirst())).isEmpty();
    }

    @Test
    @Order(2)
    void aDeclaredVolumeIsServedAndSecretsStayOutOfTheOutput() throws Exception {
        Program.Result play = ansible.play("install.yml", "-vvv", "--diff").orThrow();
        assertSecure();
        writeImage();
        assertImageIsReadThrough(NODES.get(2));

        JsonNode initiator = ashlar("host show " + INITIATOR);
        assertThat(initiator.path("chap").asString()).isEqualTo("ONE_WAY");
        assertThat(initiator.at("/mappings/0/volume").asString()).isEqualTo("db");
        assertThat(ssh(host, "iscsiadm -m node").lines())
                .hasSize(6)
                .anyMatch(line -> line.startsWith("[" + NODES.get(2).ipv6Address() + "]:3260"));

        Path keys = NODES.getFirst().root().resolve("etc/ashlar/cluster.keys");
        String key = Files.readAllLines(keys).getLast().replaceFirst(".* ", "");
        String encoded = Base64.getEncoder().encodeToString(Files.readAllBytes(keys));
        String output = play.output() + play.errors();
        assertThat(output).doesNotContain(SECRET, key, encoded, "ashlar-join-1.");
        for (Server node : NODES) {
            Path token = node.root().resolve("var/lib/ashlar/local.token");
            assertThat(output + ssh(node, "journalctl --no-pager"))
                    .doesNotContain(
                            Files.readString(token).strip(),
                            Base64.getEncoder().encodeToString(Files.readAllBytes(token)));
            assertThat(node.root().resolve("var/lib/ashlar/bootstrap")).doesNotExist();
            assertThat(ssh(node, "stat -c %U /proc/$(systemctl show -P MainPID ashlar)"))
                    .isEqualTo("ashlar\n");
        }
    }

    @Test
    @Order(3)
    void aSecondRunChangesNothing() throws Exception {
        assertThat(Ansible.changes(ansible.play("install.yml").orThrow())).isZero();
        assertThat(Ansible.changes(ansible.play("install.yml", "--check").orThrow())).isZero();
    }

    /** The directory is not shared, so only the first node can run the backup. */
    @Test
    @Order(4)
    void declaredBackupsAreMadeAndASecondRunChangesNothing() throws Exception {
        ssh(NODES.getFirst(), "install -d -o ashlar /srv/backups");
        Path key = SERVERS.directory().resolve("backups.key");
        String declarations =
                """
                {"ashlar_backup_repositories": [{"name": "nas", "url": "/srv/backups", "key_file": "%s"}],
                 "ashlar_backup_policies": [{"name": "nightly", "repository": "nas", "volumes": ["load", "image"],
                   "every": "1d", "at": "2h", "keep_daily": 14, "rate": "50MiB", "verify_every": 0}]}
                """
                        .formatted(key);
        String[] arguments = {"--tags", "volumes", "-vvv", "--diff", "-e", declarations};

        Program.Result play = ansible.play("install.yml", arguments).orThrow();
        assertThat(play.output() + play.errors())
                .doesNotContain(Files.readString(key).strip().replaceFirst("(?s).*:", ""));
        assertThat(Ansible.changes(ansible.play("install.yml", arguments).orThrow())).isZero();

        Waiting.until(
                "the first backup exists",
                Duration.ofMinutes(2),
                () -> ashlar("backup list nas").size() == 1);
        JsonNode policy = ashlar("backup status nightly");
        assertThat(
                        Stream.of("atSeconds", "keepDaily", "bytesPerSecond", "verifySeconds")
                                .map(field -> policy.path(field).asInt()))
                .containsExactly(7200, 14, 50 << 20, 0);
        ssh(
                NODES.getFirst(),
                "ashlar backup policy delete nightly --yes && ashlar backup repository delete nas");
    }

    @Test
    @Order(4)
    void aRollingRestartCostsAHostNoError() throws Exception {
        String target = ashlar("status").path("target").asString();
        List<SessionOptions> paths =
                NODES.stream()
                        .map(node ->
                                SessionOptions.of(
                                        new InetSocketAddress(node.address(), 3260), target))
                        .toList();
        String before = ashlar("node show 3").path("incarnation").asString();
        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(1, 1).withSeed(7));
        try (MultipathClient client =
                MultipathClient.open(paths, lun("load"), MultipathOptions.DEFAULT)) {
            load.fill(client);
            load.start(client);
            ansible.play("rolling-restart.yml").orThrow();
            System.out.println(load.stop(Duration.ofMinutes(2)));
            load.verifyAll(client);
            assertThat(client.log().violations()).isEmpty();
        }
        assertThat(ashlar("node show 3").path("incarnation").asString()).isNotEqualTo(before);
    }

    /** The playbooks' own health checks come first, so this runs the role's last check alone. */
    @Test
    @Order(4)
    void noVoterIsStoppedWhileAnotherIsDown() throws Exception {
        String text =
                """
                - hosts: store1
                  gather_facts: false
                  tasks:
                    - import_role: {name: "%s/deploy/ansible/roles/ashlar_node", tasks_from: ok_to_stop}
                """;
        String playbook =
                Files.writeString(
                                SERVERS.directory().resolve("stop.yml"),
                                text.formatted(Packages.HOME))
                        .toString();
        ssh(NODES.get(2), "systemctl stop ashlar");
        Program.Result refused = ansible.play(playbook, "-e", "ashlar_health_timeout=3");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("node 1 must not be stopped now");

        ssh(NODES.get(2), "systemctl start ashlar");
        ansible.play(playbook).orThrow();
    }

    @Test
    @Order(5)
    void aFourthNodeJoinsButItsUsedDiskIsErasedOnlyOnRequest() throws Exception {
        addNode(4);
        Server fourth = NODES.getLast();
        String disk = fourth.disks().getFirst();
        ssh(fourth, "mkfs.ext4 -q -L precious " + disk);
        Program.Result refused = ansible.play("add-node.yml", "--limit", fourth.name());
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("holds a signature of ext4", "ashlar_erase_devices");
        assertThat(ssh(fourth, "e2label " + disk)).isEqualTo("precious\n");

        String erase = "{\"ashlar_erase_devices\": [\"" + disk + "\"]}";
        ansible.play("add-node.yml", "--limit", fourth.name(), "-e", erase).orThrow();
        assertThat(ashlar("node show 4").path("up").asBoolean()).isTrue();
        assertImageIsReadThrough(fourth);
    }

    @Test
    @Order(6)
    void aDiskIsReplaced() throws Exception {
        Server second = NODES.get(1);
        String old = ashlar("node show 2").at("/devices/0/id").asString();
        ansible.node(second, 2, second.disks().get(1), MOUNT);
        ansible.play("replace-disk.yml", "-e", "node=" + second.name(), "-e", "path=" + MOUNT)
                .orThrow();
        assertThat(
                        ashlar("node show 2")
                                .path("devices")
                                .valueStream()
                                .map(device -> device.path("id").asString()))
                .hasSize(1)
                .doesNotContain(old);
        assertImageIsReadThrough(second);
    }

    @Test
    @Order(7)
    void aNodeIsRemovedAndPurgingItsPackageKeepsItsData() throws Exception {
        Server fourth = NODES.getLast();
        ansible.play("remove-node.yml", "-e", "node=" + fourth.name()).orThrow();
        assertThat(ashlar("status").path("nodes")).hasSize(3);
        assertImageIsReadThrough(NODES.getFirst());

        String files = "find /etc/ashlar /var/lib/ashlar " + MOUNT + " -printf '%p %s\\n' | sort";
        String before = ssh(fourth, files);
        ssh(fourth, "dpkg --purge ashlar");
        assertThat(fourth.root().resolve("usr/lib/ashlar")).doesNotExist();
        assertThat(ssh(fourth, files)).isEqualTo(before).contains("cluster.keys");
    }

    @Test
    @Order(8)
    void aHostIsSetUpForNvme() throws Exception {
        ansible.play("install.yml", "--tags", "hosts", "-e", "ashlar_host_protocol=nvme").orThrow();
        assertThat(host.root().resolve("etc/nvme/discovery.conf"))
                .content()
                .contains("-t tcp -a " + NODES.get(2).address() + " -s 4420")
                .contains("-t tcp -a " + NODES.get(2).ipv6Address() + " -s 4420");
    }

    @Test
    @Order(9)
    void anOpenClusterOnIpv6StaysOpenUntilItIsSecured() throws Exception {
        ansible.forget(NODES.removeLast());
        for (Server node : NODES) {
            ssh(
                    node,
                    "systemctl stop ashlar && find /etc/ashlar /var/lib/ashlar "
                            + MOUNT
                            + " -mindepth 1 -delete");
        }
        ansible.set("ashlar_address", "{{ ashlar_host_addresses[1] }}");
        ansible.play("install.yml", "--skip-tags", "hosts", "-e", "ashlar_secure=false").orThrow();
        writeImage();
        assertThat(Ansible.changes(ansible.play("add-node.yml").orThrow())).isZero();
        statusWithoutToken().orThrow();

        ansible.play("secure.yml", "-e", "ashlar_encrypt_data=false").orThrow();
        assertSecure();
        for (Server node : NODES) {
            assertThat(node.root().resolve("etc/ashlar/node.yaml"))
                    .content()
                    .contains("\"encryptData\": false");
        }
        assertImageIsReadThrough(NODES.getLast());
        assertThat(Ansible.changes(ansible.play("secure.yml").orThrow())).isZero();
    }
}

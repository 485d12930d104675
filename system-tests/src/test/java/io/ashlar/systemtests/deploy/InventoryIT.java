package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.packages.Packages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Variables mean what people write, and a wrong one stops the run before a disk is changed. */
@Tag("deploy")
@Tag("needs.root")
final class InventoryIT {
    private static final String DISKS = "ashlar_disks='[{\"path\": \"/srv/a\"}]'";

    private static final Servers SERVERS = new Servers();
    private static Server server;
    private static Ansible ansible;

    @BeforeAll
    static void boot() throws Exception {
        SERVERS.prepare();
        server = SERVERS.boot("store1", 1, 3);
        ssh(
                "ln -s %s /dev/sda && ln -s %s /dev/sdaa && ln -s %s /dev/blank"
                        .formatted(server.disks().toArray()));
        ssh("mkfs.ext4 -q -L precious /dev/sda && mkfs.ext4 -q -L old /dev/sdaa");
        ansible = new Ansible(SERVERS);
        // No test gets as far as installing it.
        Path deb = Files.createFile(SERVERS.directory().resolve("empty.deb"));
        ansible.set("ashlar_package", deb.toString());
    }

    @AfterAll
    static void powerOff() throws Exception {
        SERVERS.close();
    }

    private static String ssh(String script) throws Exception {
        return SERVERS.ssh(server, script).orThrow().output();
    }

    private static void declare(String... devices) {
        ansible.node(server, "1", List.of(devices));
    }

    private static void assertRefusedAndUntouched(Program.Result play, String reason)
            throws Exception {
        assertThat(play.exitCode()).isNotZero();
        assertThat(play.output()).contains(reason);
        assertThat(ssh("e2label /dev/sda; e2label /dev/sdaa; wipefs --no-act /dev/blank"))
                .isEqualTo("precious\nold\n");
    }

    @Test
    void erasingOneDeviceDoesNotPermitAnotherWhoseNameIsAPrefix() throws Exception {
        declare("/dev/blank", "/dev/sdaa", "/dev/sda");
        assertRefusedAndUntouched(
                ansible.play("add-node.yml", "-e", "ashlar_erase_devices=/dev/sdaa"),
                "/dev/sda holds a signature of ext4");
    }

    @Test
    void aListOfDevicesMayBeWrittenAsAString() throws Exception {
        declare("/dev/sdaa", "/dev/sda");
        String erase = "ashlar_erase_devices='[\"/dev/sda\", /dev/sdaa]'";
        assertThat(ansible.play("add-node.yml", "--check", "-e", erase).orThrow().output())
                .contains("/dev/sda would be formatted", "/dev/sdaa would be formatted");
    }

    @Test
    void mistakesThatOnlyTheServerShowsLeaveItsDisksUntouched() throws Exception {
        declare("/dev/blank", server.disks().getLast());
        assertRefusedAndUntouched(ansible.play("add-node.yml"), "names one device twice");

        declare("/dev/blank");
        assertRefusedAndUntouched(
                ansible.play("add-node.yml", "-e", "ashlar_address=store1.example.org"),
                "set it to an IP address");
        assertRefusedAndUntouched(
                ansible.play("add-node.yml", "-e", "ashlar_voter_count=3"), "the ids 1 to 3");
        ssh("mkdir -p /srv/ashlar/disk1 && touch /srv/ashlar/disk1/file");
        try {
            assertRefusedAndUntouched(ansible.play("add-node.yml"), "would hide the files");
        } finally {
            ssh("rm -r /srv/ashlar");
        }
    }

    @Test
    void aWrongVolumeStopsTheInstallationBeforeTheDisks() throws Exception {
        declare("/dev/blank");
        String declarations =
                """
                {"ashlar_volumes": [
                  {"name": "a", "size": "1GiB", "encrypt": true}, {"name": "b", "size": 100},
                  {"name": "c", "size": "1GiB", "encrypted": "ture"}, {"name": "d", "size": "1GiB", "durability": "fast"}],
                 "ashlar_backup_repositories": [{"name": "s3", "url": "s3://b", "secret": "hunter2"}],
                 "ashlar_backup_policies": [{"name": "p", "repository": "s3", "volumes": ["a"], "every": 24}],
                 "ashlar_mirrors": [{"name": "m", "volumes": ["a"], "rpo": 60}],
                 "ashlar_initiators": [
                  {"name": "one", "volumes": "db"}, {"name": "two", "chap_secret": "hunter2"},
                  {"name": "three", "chap": "correct-horse-1"}]}
                """;
        Program.Result play = ansible.play("install.yml", "-e", declarations);
        assertRefusedAndUntouched(play, "a has the unknown key encrypt");
        assertThat(play.output() + play.errors())
                .contains("b needs a size", "c has encrypted", "d has durability")
                .contains(
                        "one needs its volumes as a list",
                        "two needs a chap_secret",
                        "three has an unknown key")
                .contains(
                        "s3 needs the key key_file",
                        "s3 has an unknown key",
                        "p has every: 24",
                        "m has rpo: 60")
                .doesNotContain("hunter2", "correct-horse-1");
    }

    @Test
    void eachWrongVariableOfANodeIsNamed() throws Exception {
        assertEachIsRefused(
                "ashlar_nodes",
                Map.ofEntries(
                        Map.entry("ashlar_node_id=one", "from 1 to 65535"),
                        Map.entry("ashlar_node_id=\"'1'\"", "of its own"),
                        Map.entry("ashlar_node_id=1", "of its own"),
                        Map.entry("ashlar_secure=ture", "ashlar_secure is"),
                        Map.entry("ashlar_encrypt_data=y", "ashlar_encrypt_data is"),
                        Map.entry("ashlar_full_stop=", "ashlar_full_stop is"),
                        Map.entry("ashlar_health_timeout=1h", "number of seconds"),
                        Map.entry("ashlar_voter_count=2", "1, 3, 5 or 7"),
                        Map.entry("ashlar_transport=rdma", "tcp or ucx"),
                        Map.entry("ashlar_failure_domain='rack 1'", "ashlar_failure_domain is"),
                        Map.entry("ashlar_run_options=--heap", "ashlar_run_options is"),
                        Map.entry("ashlar_erase_devices=true", "name each device in full"),
                        Map.entry("ashlar_erase_devices=1", "name each device in full"),
                        Map.entry("ashlar_erase_devices=/dev/sd*", "name each device in full"),
                        Map.entry("ashlar_host_addresses=203.0.113.11", "is a list of 1 to 8"),
                        Map.entry("ashlar_rdma_addresses=203.0.113.11", "is a list of up to 8"),
                        Map.entry("ashlar_rdma_addresses='[\"ib0\"]'", "not an IP address"),
                        Map.entry("ashlar_disks=/dev/sdb", "ashlar_disks is a list"),
                        Map.entry("ashlar_disks='[{\"path\": \"srv\"}]'", "absolute path"),
                        Map.entry(
                                "ashlar_disks='[{\"path\": \"/var/\"}]'", "belongs to the system"),
                        Map.entry(
                                "ashlar_disks='[{\"path\": \"/a\"}, {\"path\": \"/a/\"}]'",
                                "listed twice"),
                        Map.entry(
                                "ashlar_disks='[{\"path\": \"/a\", \"dev\": \"/dev/sdb\"}]'",
                                "unknown key")));
    }

    @Test
    void eachWrongVariableOfAHostIsNamed() throws Exception {
        assertEachIsRefused(
                "ashlar_hosts",
                Map.of(
                        "ashlar_host_protocol=fc",
                        "iscsi or nvme",
                        "ashlar_host_nvme_transport=roce",
                        "tcp or rdma",
                        "ashlar_host_nvme_transport=rdma",
                        "needs ashlar_host_protocol nvme",
                        "ashlar_host_attach=flase",
                        "true or false",
                        "ashlar_host_chap_secret=short",
                        "12 to 128",
                        "ashlar_host_portal_pattern=203.0",
                        "one regular expression",
                        "ashlar_host_portal_pattern=(203",
                        "unterminated subpattern"));
    }

    /** Gives each setting to a machine of its own, in one INI inventory. */
    private static void assertEachIsRefused(String group, Map<String, String> reasons)
            throws Exception {
        List<String> settings = List.copyOf(reasons.keySet());
        StringBuilder ini = new StringBuilder("[" + group + "]\n");
        for (int i = 0; i < settings.size(); i++) {
            ini.append(
                    "m%d ashlar_node_id=%d %s %s\n".formatted(i, 100 + i, DISKS, settings.get(i)));
        }
        Program.Result play = ansible.playIni(ini.toString(), "check-inventory.yml");
        assertThat(play.exitCode()).isNotZero();
        for (int i = 0; i < settings.size(); i++) {
            String prefix = "[m" + i + "]: FAILED";
            assertThat(List.of(play.output().split("fatal: ", -1)))
                    .as(settings.get(i))
                    .filteredOn(failure -> failure.startsWith(prefix))
                    .singleElement()
                    .asString()
                    .contains(reasons.get(settings.get(i)));
        }
    }

    @Test
    void stringsAndTemplatesAreAccepted() throws Exception {
        String ini =
                """
                [ashlar_nodes]
                a ashlar_node_id="'1'" ashlar_secure=no ashlar_erase_devices=/dev/sda,/dev/sdb
                b ashlar_node_id="{{ 1 + 1 }}" ashlar_failure_domain=2 ashlar_run_options="--heap 8g --jvm-option=-Da=b"
                [ashlar_nodes:vars]
                ashlar_disks=[{"path": "/srv/disk1"}, {"path": "/srv/disk10", "device": "/dev/sdb"}]
                ashlar_encrypt_data="False"
                ashlar_health_timeout="{{ 60 * 60 }}"
                ashlar_volumes=[{"name": 2026, "size": "1 GiB", "encrypted": "yes"}]
                [ashlar_hosts]
                c ashlar_host_attach=false ashlar_host_chap_secret=123456789012
                """;
        ansible.playIni(ini, "check-inventory.yml").orThrow();
    }

    @Test
    void theExampleInventoriesAreAccepted() throws Exception {
        for (String name :
                List.of(
                        "three-nodes.yml",
                        "twelve-nodes-in-racks.yml",
                        "two-servers.yml",
                        "two-sites.yml")) {
            Path inventory = Packages.HOME.resolve("deploy/ansible/inventories").resolve(name);
            ansible.play(
                            inventory,
                            "check-inventory.yml",
                            "-e",
                            "vault_kvm1_chap_secret=correct-horse-1")
                    .orThrow();
        }
    }
}

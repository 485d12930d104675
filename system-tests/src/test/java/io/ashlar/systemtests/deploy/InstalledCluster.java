package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Forks;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.Release;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Three nodes that {@code install.yml} has set up, with the volume "load" for any host. */
final class InstalledCluster {
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final Servers servers;
    private final Ansible ansible;
    private final List<Server> nodes = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private String target;

    /**
     * This build, with two data disks in node 2 and one in the others. It is installed once for
     * each package, and every caller gets a copy of that installation.
     */
    static InstalledCluster shared(Servers servers) throws IOException, InterruptedException {
        var release = new Release(Packages.HOME, Packages.build().deb());
        int[] diskCounts = {1, 2, 1};
        Path saved = Packages.TARGET.resolve("installed");
        Path stamp = saved.resolve("made-from");
        String madeFrom = release.deb() + " " + Files.getLastModifiedTime(release.deb());
        try (var _ = Forks.lock("installed", false)) {
            if (!Files.exists(stamp) || !Files.readString(stamp).equals(madeFrom)) {
                try (Servers first = new Servers()) {
                    install(first, release, diskCounts);
                    first.closeAndSave(saved);
                }
                Files.writeString(stamp, madeFrom);
            }
            servers.restore(saved);
        }
        var cluster = new InstalledCluster(servers, release, diskCounts);
        cluster.awaitHealthy();
        return cluster;
    }

    /**
     * Installs a release with its own playbooks. Later runs use this tree's playbooks.
     *
     * @param diskCounts the data disks of each node, or 0 for a witness; each has one spare in
     *     addition
     */
    static InstalledCluster install(Servers servers, Release release, int... diskCounts)
            throws IOException, InterruptedException {
        servers.prepare();
        var cluster = new InstalledCluster(servers, release, diskCounts);
        cluster.ansible.usePlaybooksOf(release.sources());
        cluster.ansible.play("install.yml").orThrow();
        cluster.ansible.usePlaybooksOf(Packages.HOME);
        return cluster;
    }

    /**
     * Boots the servers. Root's umask on them is 027, as hardening guides recommend, and the nodes'
     * ids are quoted, as people often do.
     */
    private InstalledCluster(Servers servers, Release release, int... diskCounts)
            throws IOException, InterruptedException {
        this.servers = servers;
        ansible = new Ansible(servers);
        for (int id = 1; id <= diskCounts.length; id++) {
            int count = diskCounts[id - 1];
            Server server = servers.boot("store" + id, id, count + 1);
            Files.writeString(server.root().resolve("root/.bashrc"), "umask 027\n");
            nodes.add(server);
            if (count == 0) {
                ansible.witness(server, id);
            } else {
                addresses.add(server.address());
                ansible.node(server, Integer.toString(id), server.disks().subList(0, count));
            }
        }
        ansible.set("ashlar_package", release.deb().toString());
        ansible.set("ashlar_run_options", "--heap 512m");
        ansible.set("ashlar_restart_pause", 3);
        ansible.set("ashlar_health_timeout", TIMEOUT.toSeconds());
        ansible.set(
                "ashlar_volumes",
                List.of(Map.of("name", "load", "size", "16MiB", "any_host", true)));
    }

    Ansible ansible() {
        return ansible;
    }

    Server node(int id) {
        return nodes.get(id - 1);
    }

    String ssh(int node, String script) throws IOException, InterruptedException {
        return servers.ssh(node(node), script).orThrow().output();
    }

    /** Returns the standard error of a script that must fail. */
    String refused(int node, String script) throws IOException, InterruptedException {
        Program.Result result = servers.ssh(node(node), script);
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        return result.errors();
    }

    /** Runs the command on node 1, and parses its output. */
    JsonNode ashlar(String arguments) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(ssh(1, "ashlar " + arguments + " -o json"));
    }

    /** Of the nodes that serve hosts. */
    List<String> addresses() {
        return List.copyOf(addresses);
    }

    /** An iSCSI host with a path to each node. */
    MultipathClient connect(String initiator, int lun) throws IOException, InterruptedException {
        if (target == null) {
            target = ashlar("status").path("target").asString();
        }
        List<SessionOptions> paths = new ArrayList<>();
        for (String address : addresses()) {
            paths.add(
                    SessionOptions.of(new InetSocketAddress(address, 3260), target)
                            .withInitiatorName(initiator));
        }
        return MultipathClient.open(paths, lun, MultipathOptions.DEFAULT);
    }

    /** Runs {@code upgrade.yml}, with more arguments of {@code ansible-playbook}. */
    Program.Result upgrade(Path deb, String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("-e", "ashlar_package=" + deb));
        all.addAll(List.of(arguments));
        return ansible.play("upgrade.yml", all.toArray(String[]::new));
    }

    /** Checks the upgrade's phase, and the package that each node runs. */
    void assertNodesRun(String phase, Path... debs) throws IOException, InterruptedException {
        JsonNode status = ashlar("upgrade status");
        assertThat(status.path("phase").asString()).isEqualTo(phase);
        for (int i = 0; i < debs.length; i++) {
            assertThat(status.at("/nodes/" + i + "/build/software").asString())
                    .isEqualTo(versionOf(debs[i]));
        }
    }

    static String versionOf(Path deb) throws IOException, InterruptedException {
        return Program.run(TIMEOUT, "dpkg-deb", "--field", deb.toString(), "Version")
                .orThrow()
                .output()
                .strip();
    }

    /** Waits until health shows no warning. */
    void awaitNoWarning() throws InterruptedException {
        Waiting.until(
                "health is OK",
                TIMEOUT,
                () -> servers.ssh(node(1), "ashlar health").exitCode() == 0,
                () -> ssh(1, "ashlar health || true"));
    }

    /** No node has crashed, and none has logged an error since its last start. */
    void assertLogsAreClean() throws IOException, InterruptedException {
        for (int node = 1; node <= nodes.size(); node++) {

            String log =
                    "journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID ashlar)";
            assertThat(ssh(node, "journalctl -u ashlar")).doesNotContain("Scheduled restart");
            assertThat(ssh(node, log).lines())
                    .anyMatch(line -> line.contains(" INFO "))
                    .noneMatch(line -> line.contains(" ERROR "));
        }
    }

    void awaitHealthy() throws InterruptedException {
        Waiting.until(
                "all nodes are up and all replicas are in sync",
                TIMEOUT,
                () -> {
                    String json = servers.ssh(node(1), "ashlar status -o json").output();
                    JsonNode status = JsonMapper.shared().readTree(json);
                    return status.path("health").asString("").equals("HEALTHY")
                            && status.path("nodes")
                                    .valueStream()
                                    .allMatch(node -> node.path("inTouch").asBoolean());
                },
                () -> ssh(1, "ashlar status"));
    }
}

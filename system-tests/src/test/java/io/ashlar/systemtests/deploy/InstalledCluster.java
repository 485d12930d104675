package io.ashlar.systemtests.deploy;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.deploy.Servers.Server;
import java.io.IOException;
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

    /**
     * Root's umask on the servers is 027, as hardening guides recommend.
     *
     * @param diskCounts the data disks of each node; each server has one spare in addition
     */
    InstalledCluster(Servers servers, int... diskCounts) throws IOException, InterruptedException {
        this.servers = servers;
        Path deb = Packages.build().deb();
        servers.prepare();
        ansible = new Ansible(servers);
        for (int id = 1; id <= diskCounts.length; id++) {
            int count = diskCounts[id - 1];
            Server server = servers.boot("store" + id, id, count + 1);
            Files.writeString(server.root().resolve("root/.bashrc"), "umask 027\n");
            nodes.add(server);
            ansible.node(server, id, server.disks().subList(0, count));
        }
        ansible.set("ashlar_package", deb.toString());
        ansible.set("ashlar_run_options", "--heap 512m");
        ansible.set("ashlar_restart_pause", 3);
        ansible.set("ashlar_health_timeout", TIMEOUT.toSeconds());
        ansible.set(
                "ashlar_volumes",
                List.of(Map.of("name", "load", "size", "16MiB", "any_host", true)));
        ansible.play("install.yml").orThrow();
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

    /** Runs the command on node 1, and parses its output. */
    JsonNode ashlar(String arguments) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(ssh(1, "ashlar " + arguments + " -o json"));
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

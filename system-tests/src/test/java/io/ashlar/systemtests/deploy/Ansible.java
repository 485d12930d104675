package io.ashlar.systemtests.deploy;

import io.ashlar.systemtests.cluster.Forks;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.deploy.Servers.Server;
import io.ashlar.systemtests.packages.Packages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;

/** An inventory of {@link Servers}, and the playbooks of {@code deploy/ansible} run against it. */
final class Ansible {
    private static final Pattern CHANGED = Pattern.compile("(?m)^\\S+ +: ok=\\d+ +changed=(\\d+)");

    private final Servers servers;
    private final Map<String, Object> nodes = new TreeMap<>();
    private final Map<String, Object> hosts = new TreeMap<>();
    private final Map<String, Object> variables = new TreeMap<>();
    private Path sources = Packages.HOME;
    private int runs;

    Ansible(Servers servers) {
        this.servers = servers;
        variables.put("ansible_user", "root");
        variables.put("ansible_ssh_common_args", String.join(" ", servers.sshOptions()));
    }

    /** Takes the playbooks from this source tree from now on. */
    void usePlaybooksOf(Path tree) {
        sources = tree;
    }

    void set(String variable, Object value) {
        variables.put(variable, value);
    }

    void node(Server server, int id, String device, String path) {
        declare(server, id, List.of(Map.of("device", device, "path", path)));
    }

    /**
     * Mounts the devices at /srv/ashlar/disk1 and so on.
     *
     * @param id a number, or a string for a quoted one
     */
    void node(Server server, Object id, List<String> devices) {
        List<Object> disks = new ArrayList<>();
        for (String device : devices) {
            disks.add(Map.of("device", device, "path", "/srv/ashlar/disk" + (disks.size() + 1)));
        }
        declare(server, id, disks);
    }

    void witness(Server server, int id) {
        nodes.put(
                server.name(),
                Map.of(
                        "ansible_host",
                        server.address(),
                        "ashlar_node_id",
                        id,
                        "ashlar_witness",
                        true));
    }

    void declare(Server server, Object id, List<Object> disks) {
        nodes.put(
                server.name(),
                Map.of(
                        "ansible_host",
                        server.address(),
                        "ashlar_host_addresses",
                        List.of(server.address(), server.ipv6Address()),
                        "ashlar_node_id",
                        id,
                        "ashlar_disks",
                        disks));
    }

    /** Its SSH port in the inventory is then a closed one. */
    void makeUnreachable(Server server) {
        Map<Object, Object> node = new HashMap<>((Map<?, ?>) nodes.get(server.name()));
        node.put("ansible_port", 1);
        nodes.put(server.name(), node);
    }

    void forget(Server server) {
        nodes.remove(server.name());
    }

    void host(Server server) {
        hosts.put(server.name(), Map.of("ansible_host", server.address()));
    }

    /** Its output is kept in the servers' directory. */
    Program.Result play(String playbook, String... arguments)
            throws IOException, InterruptedException {
        Path inventory = servers.directory().resolve("inventory.json");
        JsonMapper.builder()
                .build()
                .writeValue(
                        inventory,
                        Map.of(
                                "all", Map.of("vars", variables),
                                "ashlar_nodes", Map.of("hosts", nodes),
                                "ashlar_hosts", Map.of("hosts", hosts)));
        return play(inventory, playbook, arguments);
    }

    /** With this text as the whole inventory. */
    Program.Result playIni(String ini, String playbook) throws IOException, InterruptedException {
        return play(Files.writeString(servers.directory().resolve("inventory.ini"), ini), playbook);
    }

    Program.Result play(Path inventory, String playbook, String... arguments)
            throws IOException, InterruptedException {
        Path playbooks = sources.resolve("deploy/ansible");
        List<String> command =
                new ArrayList<>(List.of("ansible-playbook", "-i", inventory.toString()));
        command.add(playbooks.resolve(playbook).toString());
        command.addAll(List.of(arguments));
        // Also for an earlier release, whose file differs only in that SSH compresses the package.
        Path configuration = Packages.HOME.resolve("deploy/ansible/ansible.cfg");
        Map<String, String> environment =
                Map.of(
                        "ANSIBLE_CONFIG", configuration.toString(),
                        "ANSIBLE_HOME", servers.directory().resolve("ansible").toString(),
                        // Another class's servers have the same addresses.
                        "ANSIBLE_SSH_CONTROL_PATH_DIR", Forks.path("ssh").toString(),
                        "LC_ALL", "C.UTF-8");
        long began = System.nanoTime();
        Program.Result result = Program.run(Duration.ofMinutes(10), environment, command);
        System.out.printf(
                "%s %s: exit code %d, %d changes, %d s%n",
                playbook,
                String.join(" ", arguments),
                result.exitCode(),
                changes(result),
                Duration.ofNanos(System.nanoTime() - began).toSeconds());
        Files.writeString(
                servers.directory()
                        .resolve(++runs + "-" + Path.of(playbook).getFileName() + ".log"),
                result.output() + result.errors());
        return result;
    }

    /** Of all machines together. */
    static int changes(Program.Result play) {
        return CHANGED.matcher(play.output())
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .sum();
    }
}

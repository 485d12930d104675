package io.ashlar.systemtests.guest;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three secure nodes in a {@link Fabric}, set up with {@code cluster init} and {@code node join}.
 * They talk to each other over IPv6, and each has an IPv4 and an IPv6 portal. Node 1 has a second
 * IPv4 portal.
 */
public final class TwoFabricCluster implements AutoCloseable {
    public static final List<Integer> NODES = List.of(1, 2, 3);
    public static final String SECOND_IPV4 = "198.51.100.21";

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String PROGRAM = KernelLab.HOME.resolve("bin/ashlar").toString();
    private static final Map<String, String> ENVIRONMENT = Map.of("ASHLAR_NO_BUILD", "1");
    private static final Path DIRECTORY = KernelLab.TARGET.resolve("two-fabrics");

    private final Fabric fabric;
    private final List<Process> processes = new ArrayList<>();

    public TwoFabricCluster(Fabric fabric) {
        this.fabric = fabric;
    }

    public static String ipv4(int node) {
        return "198.51.100.1" + node;
    }

    public static String ipv6(int node) {
        return "2001:db8:b::" + node;
    }

    private static String internal(int node) {
        return "2001:db8:c::" + node;
    }

    public static List<String> hostAddresses(int node) {
        return node == 1
                ? List.of(ipv4(node), ipv6(node), SECOND_IPV4)
                : List.of(ipv4(node), ipv6(node));
    }

    public void start() throws IOException, InterruptedException {
        run(List.of("rm", "-rf", DIRECTORY.toString()));
        address("add", SECOND_IPV4);
        for (int node : NODES) {
            address("add", ipv6(node));
            address("add", internal(node));
        }
        String voters = String.join(",", internal(1), internal(2), internal(3));
        startNode(1, "cluster", "init", "--voters", voters);
        awaitStatus("node 1 answers", "{");
        for (int node : List.of(2, 3)) {
            startNode(node, "node", "join", "--token", ashlar("node", "token").strip());
        }
        awaitStatus("the cluster is healthy", "\"HEALTHY\"");
    }

    private void startNode(int node, String... setUp) throws IOException, InterruptedException {
        Path home = DIRECTORY.resolve("node" + node);
        String configuration = home.resolve("node.yaml").toString();
        List<String> command = new ArrayList<>(List.of(PROGRAM));
        command.addAll(List.of(setUp));
        command.addAll(List.of("--address", internal(node), "--config", configuration));
        command.add("--data=" + Files.createDirectories(home.resolve("disk")));
        command.add("--metadata=" + home.resolve("metadata"));
        hostAddresses(node).forEach(address -> command.add("--host-address=" + address));
        run(command);
        Path log = home.resolve("console.log");
        List<String> start =
                List.of(PROGRAM, "node", "run", "--heap", "512m", "--config", configuration);
        processes.add(Program.start(ENVIRONMENT, inside(start), log, log));
    }

    private void awaitStatus(String what, String text) throws InterruptedException {
        Waiting.until(
                what, TIMEOUT, () -> tryRun(local("status", "-o", "json")).output().contains(text));
    }

    /** Adds ({@code add}) or removes ({@code del}) an address of the nodes. */
    public void address(String verb, String address) throws IOException, InterruptedException {
        String prefix = address.contains(":") ? "/64 nodad" : "/24";
        run(
                List.of(
                        ("ip addr " + verb + " " + address + prefix + " dev " + Fabric.BRIDGE)
                                .split(" ")));
    }

    /** Runs the command as root on node 1. */
    public String ashlar(String... arguments) throws IOException, InterruptedException {
        return run(local(arguments));
    }

    public JsonNode json(String... arguments) throws IOException, InterruptedException {
        List<String> command = local(arguments);
        command.add("--output=json");
        return JsonMapper.builder().build().readTree(run(command));
    }

    private static List<String> local(String... arguments) {
        List<String> command = new ArrayList<>(List.of(PROGRAM));
        command.addAll(List.of(arguments));
        command.add("--local=" + DIRECTORY.resolve("node1/node.yaml"));
        return command;
    }

    /** Runs a program in the nodes' network, and returns its output. */
    public String run(List<String> command) throws IOException, InterruptedException {
        return tryRun(command).orThrow().output();
    }

    private Program.Result tryRun(List<String> command) throws IOException, InterruptedException {
        return Program.run(TIMEOUT, ENVIRONMENT, inside(command));
    }

    private List<String> inside(List<String> command) {
        List<String> all = new ArrayList<>(fabric.prefix());
        all.addAll(command);
        return all;
    }

    /** Kills the nodes and deletes their disks; their logs stay. */
    @Override
    public void close() throws IOException, InterruptedException {
        for (Process process : processes) {
            Program.end(process);
        }
        for (int node : NODES) {
            run(List.of("rm", "-rf", DIRECTORY.resolve("node" + node + "/disk").toString()));
        }
    }
}

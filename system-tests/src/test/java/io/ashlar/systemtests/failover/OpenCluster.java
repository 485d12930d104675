package io.ashlar.systemtests.failover;

import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.security.Machines;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** A cluster of any size, set up by {@code cluster init} and {@code node join}, without TLS. */
final class OpenCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    final Machines machines;
    private final int size;

    /** Writes the configurations; no node runs afterwards. The first nodes vote. */
    OpenCluster(Path root, int size, int voters) throws Exception {
        this.machines = new Machines(root, "127.77.45.");
        this.size = size;
        String addresses =
                IntStream.rangeClosed(1, voters)
                        .mapToObj(machines::ip)
                        .collect(Collectors.joining(","));
        machines.setUp(1, "cluster", "init", "--insecure", "--voters=" + addresses).orThrow();
        try {
            machines.start(1); // a node without a vote joins through one that runs
            for (int node = 2; node <= size; node++) {
                String from = "--from=" + machines.file(1, "etc");
                machines.setUp(node, "node", "join", from, "--node=" + node).orThrow();
            }
        } finally {
            machines.killAll();
        }
    }

    /** Starts all nodes at once, and waits until each has a leader and sees a healthy cluster. */
    void form() throws Exception {
        List<Integer> nodes = IntStream.rangeClosed(1, size).boxed().toList();
        for (int node : nodes) {
            machines.launch(node);
        }
        for (int node : nodes) {
            await(
                    "node " + node + " sees all nodes",
                    () -> {
                        JsonNode status = api(node).status();
                        return status.path("health").asString().equals("HEALTHY")
                                && nodesThat(status, "inTouch").equals(nodes);
                    });
        }
    }

    NodeApi api(int node) {
        int port = machines.port(node, 7480).getPort();
        return new NodeApi(URI.create("http://" + machines.ip(node) + ":" + port));
    }

    List<Integer> voters(int asked) throws Exception {
        return nodesThat(api(asked).status(), "voter");
    }

    private static List<Integer> nodesThat(JsonNode status, String flag) {
        return status.path("nodes")
                .valueStream()
                .filter(node -> node.path(flag).asBoolean())
                .map(node -> node.path("id").asInt())
                .toList();
    }

    void await(String what, Waiting.Condition condition) throws InterruptedException {
        Waiting.until(what, TIMEOUT, condition, this::logTails);
    }

    private String logTails() throws Exception {
        StringBuilder text = new StringBuilder();
        for (int node = 1; node <= size; node++) {
            String log = machines.log(node);
            text.append("\n---- node ").append(node).append('\n');
            text.append(log, Math.max(0, log.length() - 4000), log.length());
        }
        return text.toString();
    }

    @Override
    public void close() throws InterruptedException {
        machines.killAll();
    }
}

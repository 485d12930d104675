package io.ashlar.systemtests.security;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Nodes on loopback addresses, each with its own directories, run by {@code ashlar node run}. */
public final class Machines {
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final String ASHLAR = System.getProperty("ashlar.home") + "/bin/ashlar";
    private static final int OFFSET = Integer.getInteger("ashlar.portOffset", 0) + 360;
    private static final Path BUILD =
            Path.of(System.getProperty("ashlar.home"), "cli/target").toAbsolutePath().normalize();

    /** That of {@code ashlar dev}, whose nodes have the same JVM options as these. */
    private static final Path NODE_CACHE = BUILD.resolve("dist/node.aot");

    private final Path root;
    private final String network;
    private final Map<Integer, Process> running = new TreeMap<>();
    private final Map<String, String> addedEnvironment = new TreeMap<>();

    public Machines(Path root, String network) {
        this.root = root;
        this.network = network;
    }

    public String ip(int node) {
        return network + node;
    }

    public InetSocketAddress port(int node, int standard) {
        return new InetSocketAddress(ip(node), standard + OFFSET);
    }

    public String api(int node) {
        return ip(node) + ":" + port(node, 7480).getPort();
    }

    public Path file(int node, String name) {
        return root.resolve("machine" + node).resolve(name);
    }

    public Path configuration(int node) {
        return file(node, "etc/node.yaml");
    }

    long pid(int node) {
        return running.get(node).pid();
    }

    private Map<String, String> environment() {
        Map<String, String> environment = new TreeMap<>(addedEnvironment);
        environment.put("ASHLAR_NO_BUILD", "1");
        environment.put("XDG_CONFIG_HOME", root.resolve("user").toString());
        return environment;
    }

    /** For the processes that start from now on. */
    public void addEnvironment(Map<String, String> variables) {
        addedEnvironment.putAll(variables);
    }

    /** As a user on another machine. */
    Program.Result ashlar(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(ASHLAR));
        command.addAll(List.of(words));
        return Program.run(TIMEOUT, environment(), command);
    }

    private Program.Result with(String[] words, String... more)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of(more));
        return ashlar(all.toArray(String[]::new));
    }

    /** As root on a node. */
    public Program.Result asRoot(int node, String... words)
            throws IOException, InterruptedException {
        return with(words, "--local=" + configuration(node));
    }

    public JsonNode json(int node, String... words) throws IOException, InterruptedException {
        String output =
                with(words, "--local=" + configuration(node), "-o", "json").orThrow().output();
        return JsonMapper.shared().readTree(output);
    }

    public Program.Result init(String... options) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("cluster", "init", "--voters"));
        words.add(String.join(",", ip(1), ip(2), ip(3)));
        words.addAll(List.of(options));
        return setUp(1, words.toArray(String[]::new));
    }

    /** {@code cluster init} or {@code node join}, with this machine's address and directories. */
    public Program.Result setUp(int node, String... words)
            throws IOException, InterruptedException {
        Path disk = Files.createDirectories(file(node, "disk"));
        return setUpWith(node, "--data=" + disk, words);
    }

    /** The same for a witness. */
    public Program.Result setUpWitness(int node, String... words)
            throws IOException, InterruptedException {
        return setUpWith(node, "--witness", words);
    }

    private Program.Result setUpWith(int node, String storage, String... words)
            throws IOException, InterruptedException {
        return with(
                words,
                "--address=" + ip(node),
                "--port-offset=" + OFFSET,
                storage,
                "--metadata=" + file(node, "metadata"),
                "--config=" + configuration(node));
    }

    public String joinToken(int node) throws IOException, InterruptedException {
        return asRoot(node, "node", "token").orThrow().output().strip();
    }

    void edit(int node, String from, String to) throws IOException {
        Files.writeString(
                configuration(node), Files.readString(configuration(node)).replace(from, to));
    }

    /** Does not wait for the node. */
    public Process launch(int node) throws IOException {
        if (!Files.readString(configuration(node)).contains("eventLoops:")) {
            Files.writeString(
                    configuration(node),
                    "eventLoops: " + DevCluster.EVENT_LOOPS + "\n",
                    StandardOpenOption.APPEND);
        }
        List<String> command = new ArrayList<>(List.of(ASHLAR, "node", "run", "--heap=512m"));
        command.add("--config=" + configuration(node));
        if (isNodeCacheCurrent()) {
            command.add("--jvm-option=-XX:AOTCache=" + NODE_CACHE);
        }
        Process process =
                Program.start(environment(), command, file(node, "output"), file(node, "errors"));
        running.put(node, process);
        return process;
    }

    /** Whether it was trained after the last change of a JAR, as {@code bin/ashlar} requires. */
    private static boolean isNodeCacheCurrent() throws IOException {
        if (!Files.exists(NODE_CACHE) || Files.size(NODE_CACHE) == 0) {
            return false;
        }
        FileTime trained = Files.getLastModifiedTime(NODE_CACHE);
        for (Path directory : List.of(BUILD, BUILD.resolve("dist/lib"))) {
            try (var jars = Files.newDirectoryStream(directory, "*.jar")) {
                for (Path jar : jars) {
                    if (Files.getLastModifiedTime(jar).compareTo(trained) > 0) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** Returns when their APIs answer. */
    public void start(int... nodes) throws Exception {
        Map<Integer, Long> before = new TreeMap<>();
        for (int node : nodes) {
            before.put(node, count(node, " is up"));
            launch(node);
        }
        for (int node : nodes) {
            Waiting.until(
                    "node " + node + " is up",
                    TIMEOUT,
                    () -> count(node, " is up") > before.get(node),
                    () -> Files.readString(file(node, "errors")) + log(node));
        }
    }

    /** A graceful shutdown. */
    public void stop(int... nodes) throws InterruptedException {
        IntStream.of(nodes).forEach(node -> running.get(node).destroy());
        for (int node : nodes) {
            running.remove(node).waitFor();
        }
    }

    public void kill(int node) throws InterruptedException {
        Program.end(running.remove(node));
    }

    /** Waits for a node that ends by itself; returns its exit code. */
    public int awaitExit(int node) throws InterruptedException {
        Process process = running.get(node);
        Waiting.until(
                "node " + node + " exits", TIMEOUT, () -> !process.isAlive(), () -> log(node));
        return running.remove(node).exitValue();
    }

    public void killAll() throws InterruptedException {
        for (int node : List.copyOf(running.keySet())) {
            kill(node);
        }
    }

    public String log(int node) throws IOException {
        Path log = file(node, "metadata/node.log");
        return Files.exists(log) ? Files.readString(log) : "";
    }

    public long count(int node, String text) throws IOException {
        return log(node).lines().filter(line -> line.contains(text)).count();
    }

    void awaitLog(int node, String text) throws InterruptedException {
        Waiting.until(
                "node " + node + " logs: " + text,
                TIMEOUT,
                () -> count(node, text) > 0,
                () -> log(node));
    }

    JsonNode awaitHealthy(int nodes) throws Exception {
        Waiting.until(
                "the cluster is healthy",
                TIMEOUT,
                () -> {
                    JsonNode status = json(1, "status");
                    return status.path("health").asString().equals("HEALTHY")
                            && status.path("nodes")
                                            .valueStream()
                                            .filter(node -> node.path("up").asBoolean())
                                            .count()
                                    == nodes;
                },
                () -> json(1, "status") + log(1));
        return json(1, "status");
    }

    /** Creates a volume that any host may attach, and attaches it through the first three nodes. */
    MultipathClient attachNew(String volume) throws Exception {
        JsonNode made = json(1, "volume", "create", volume, "--size=64MiB", "--any-host");
        String target = json(1, "status").path("target").asString();
        return MultipathClient.open(
                IntStream.of(1, 2, 3)
                        .mapToObj(node -> SessionOptions.of(port(node, 3260), target))
                        .toList(),
                made.path("anyHostLun").asInt(),
                MultipathOptions.DEFAULT.withGiveUp(Duration.ofMinutes(5)));
    }
}

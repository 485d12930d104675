package io.ashlar.benchmarks.peers.stores;

import io.ashlar.api.ApiClient;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.TlsContexts;
import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Compactions;
import io.ashlar.benchmarks.tools.SourceTree;
import io.ashlar.benchmarks.tools.Workplace;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.Pem;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Nodes, by default three, as {@code bin/ashlar dev} starts them, at addresses that are rarely in
 * use.
 */
public final class AshlarCluster {
    /** The volume that a cluster starts with. */
    public static final String DEMO = "demo";

    /** The value of the key {@code security} on an installed node. */
    public static final String TLS = "{directory: tls}";

    /** The options for the smallest heap that gets ZGC. */
    public static final List<String> SERVER_HEAP = List.of("--heap", "2g");

    private static final int PORT_OFFSET = 12000;

    /** The ports of data, liveness and Raft. */
    public static final String PEER_PORTS = (7460 + PORT_OFFSET) + "-" + (7462 + PORT_OFFSET);

    private static final int NBD_PORT = 10809 + PORT_OFFSET;
    private static final int ISCSI_PORT = 3260 + PORT_OFFSET;
    private static final int NVME_PORT = 4420 + PORT_OFFSET;
    private static final int API_PORT = 7480 + PORT_OFFSET;
    private static final String HEAP_TAKEN = "ashlar_heap_taken_bytes_total ";
    public static final String WRITES = "ashlar_groups_writes_total ";
    public static final String COPIED = "ashlar_groups_copied_bytes_total ";
    public static final String LEARNERS = "ashlar_groups_learners_total ";

    /** The first start of a build may create the nodes' AOT cache. */
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    private static final Duration STOP_LIMIT = Duration.ofMinutes(2);
    private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);

    private final Workplace place;
    private final Path build;
    private final String program;
    private final Path directory;
    private final String network;
    private final List<String> options;
    private final Optional<Login> login;
    private final ApiClient client;
    private final String target;
    private final int nodes;

    /** Starts a cluster with a volume {@code demo} of this size, and waits until it is healthy. */
    public AshlarCluster(Workplace place, int volumeMebibytes) {
        this(place, volumeMebibytes, 0, "");
    }

    /**
     * Starts one of several clusters.
     *
     * @param slot a unique number from 0 to 255
     * @param security the value of that key in the nodes' configuration; empty for an open cluster
     */
    public AshlarCluster(Workplace place, int volumeMebibytes, int slot, String security) {
        this(place, place.home(), volumeMebibytes, slot, security, List.of());
    }

    /**
     * Starts a cluster from any source tree, which must be built.
     *
     * @param options more options of {@code ashlar dev}. With fewer than three nodes, only {@link
     *     #request}, {@link #create} and the LUNs of volumes may be used.
     */
    public AshlarCluster(
            Workplace place,
            Path build,
            int volumeMebibytes,
            int slot,
            String security,
            List<String> options) {
        this.build = build;
        this.options = options;
        this.network = "127.99." + slot + ".";
        this.place = place;
        this.program = build.resolve("bin/ashlar").toString();
        this.directory = place.directory().resolve("ashlar" + slot);
        place.atEnd(this::stop);
        // In trees without this script, 'ashlar dev' trains the cache, which only small heaps use.
        if (Files.exists(build.resolve("bin/build")) && !options.containsAll(SERVER_HEAP)) {
            place.run(START_LIMIT, build.resolve("bin/build"), "--caches");
        }
        if (!security.isEmpty()) {
            configure(security);
        }
        place.run(
                START_LIMIT,
                List.of(program, "dev", "--detach", "--dir", directory),
                List.of("--address", network + 1, "--port-offset", PORT_OFFSET),
                List.of("--volume-size", volumeMebibytes + "MiB"),
                options,
                security.isEmpty() ? List.of() : "--secure");
        this.login = security.isEmpty() ? Optional.empty() : Optional.of(Login.read(loginFile()));
        this.client =
                new ApiClient(
                        login.map(saved -> ClusterTrust.of(Pem.certificate(saved.ca)).context())
                                .orElseGet(TlsContexts::none),
                        REQUEST_LIMIT);
        this.target = status().path("target").asString();
        this.nodes = status().path("nodes").size();
    }

    /** The fields of the development cluster's login file that a client needs. */
    private record Login(String ca, String token) {
        static Login read(Path file) {
            JsonNode json = JsonMapper.shared().readTree(file);
            return new Login(json.path("ca").asString(), json.path("token").asString());
        }
    }

    private void configure(String security) {
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("security.yaml"), "security: " + security + "\n");
        } catch (IOException e) {
            throw new BenchmarkException(directory + " cannot be written: " + e.getMessage());
        }
    }

    public void stop() {
        if (Files.isDirectory(directory)) {
            place.run(STOP_LIMIT, program, "dev", "stop", "--dir", directory);
        }
    }

    /** One of its volumes; initiators connect to the owner. */
    public Store volume(String name) {
        return volume(name, Lun.Protocol.ISCSI);
    }

    public Store volume(String name, Lun.Protocol protocol) {
        return new Store() {
            @Override
            public String version() {
                return SourceTree.version(place, build);
            }

            @Override
            public Lun lun() {
                JsonNode volume = get("/v1/volumes/" + name);
                String owner = network + volume.path("owner").asInt();
                return protocol == Lun.Protocol.NVME
                        ? new Lun(
                                protocol,
                                owner,
                                NVME_PORT,
                                target.replaceFirst("^iqn", "nqn"),
                                volume.path("id").asInt())
                        : new Lun(
                                protocol,
                                owner,
                                ISCSI_PORT,
                                target,
                                volume.path("anyHostLun").asInt());
            }

            @Override
            public List<Long> processes() {
                return IntStream.rangeClosed(1, nodes).mapToObj(AshlarCluster.this::pid).toList();
            }
        };
    }

    /**
     * Creates a volume.
     *
     * @param settings more fields of the request, such as {@code durability}
     */
    public void create(String name, int mebibytes, Map<String, Object> settings) {
        var body = new HashMap<String, Object>(settings);
        body.putAll(Map.of("name", name, "size", mebibytes + "MiB", "anyHost", true));
        request("POST", "/v1/volumes", body);
    }

    /** Starts to watch each node's index. */
    public List<Compactions> compactions() {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> new Compactions(directory.resolve("node" + node + "/data/db")))
                .toList();
    }

    /** Drops the nodes' files from the page cache, and no others. */
    public void evictPageCache() {
        place.run(STOP_LIMIT, "sync", "-f", directory);
        // A node may delete a file meanwhile.
        String evict =
                "for file; do dd if=\"$file\" iflag=nocache count=0 status=none || [ ! -e \"$file\" ] || exit; done";
        place.run(
                STOP_LIMIT,
                "find",
                directory,
                "-ignore_readdir_race",
                "-type",
                "f",
                "-size",
                "+1M",
                "-exec",
                "sh",
                "-c",
                evict,
                "sh",
                "{}",
                "+");
    }

    /**
     * The bytes copied to an empty node, and the time from its first request until all groups were
     * healthy.
     */
    public record Rebuild(long bytes, Duration duration) {}

    /** Restarts the last node with an empty disk, and waits until all groups are healthy. */
    public Rebuild rebuildNode() {
        return rebuildNode(LEARNERS, COPIED, this::awaitHealthy);
    }

    /**
     * @param begins the counter that rises when the rebuild begins
     * @param bytes the counter of what is rebuilt
     */
    public Rebuild rebuildNode(String begins, String bytes, Runnable awaitEnd) {
        emptyLastNode();
        long copied = metric(bytes, nodes - 1);
        startLastNodeUntil(begins);
        long begun = System.nanoTime();
        awaitEnd.run();
        Duration duration = Duration.ofNanos(System.nanoTime() - begun);
        return new Rebuild(metric(bytes, nodes) - copied, duration);
    }

    /** Stops the last node, and returns the time from its start until all groups are healthy. */
    public Duration restartNode() {
        stopLastNode();
        long begun = System.nanoTime();
        startLastNode();
        awaitHealthy();
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    public void stopLastNode() {
        place.run(STOP_LIMIT, onLastNode("stop-node"));
        await(
                "the node is out of its groups",
                () ->
                        get("/v1/placement-groups")
                                .valueStream()
                                .flatMap(group -> group.path("members").valueStream())
                                .noneMatch(member -> member.asInt() == nodes));
    }

    /** Starts the last node, and returns as soon as a counter of the others rises. */
    public void startLastNodeUntil(String begins) {
        long before = metric(begins, nodes - 1);
        Process start = place.start("start-node", onLastNode("start-node"));
        await(
                "the copying begins",
                () -> {
                    if (!start.isAlive() && start.exitValue() != 0) {
                        throw new BenchmarkException(place.said("start-node"));
                    }
                    return metric(begins, nodes - 1) > before;
                });
    }

    public void startLastNode() {
        place.run(START_LIMIT, onLastNode("start-node"));
    }

    /** Stops the last node, and gives it an empty disk. */
    public void emptyLastNode() {
        JsonNode last = status().path("nodes").path(nodes - 1);
        String device = last.path("devices").path(0).path("id").asString();
        stopLastNode();
        replaceDisk(directory.resolve("node" + nodes).resolve("data"), device);
        evictPageCache();
    }

    public void awaitHealthy() {
        await("all groups are healthy", this::isHealthy);
    }

    public boolean isHealthy() {
        JsonNode groups = groups();
        return groups.path("healthy").asInt() == groups.path("total").asInt();
    }

    public JsonNode capacity(String pool) {
        return get("/v1/capacity")
                .path("pools")
                .valueStream()
                .filter(each -> each.path("name").asString().equals(pool))
                .findFirst()
                .orElseThrow();
    }

    public long encodedBytes(String pool) {
        return capacity(pool).path("encoded").path("liveBytes").asLong(0);
    }

    /** Of a secure cluster. */
    public Path loginFile() {
        return directory.resolve("login.json");
    }

    /** The URL of a secure cluster's snapshot, for libnbd. */
    public String nbdUrl(String snapshot) {
        Path certificates = directory.resolve("pki");
        try {
            Files.writeString(
                    Files.createDirectories(certificates).resolve("ca-cert.pem"),
                    login.orElseThrow().ca);
        } catch (IOException e) {
            throw new BenchmarkException(certificates + " cannot be written: " + e.getMessage());
        }
        return "nbds://%s1:%s/%s/%s?tls-certificates=%s"
                .formatted(network, NBD_PORT, login.orElseThrow().token, snapshot, certificates);
    }

    public int groupCount() {
        return groups().path("total").asInt();
    }

    public void split(String pool, int groups) {
        request("PUT", "/v1/pools/" + pool + "/settings", Map.of("placementGroups", groups));
    }

    public void createPool(String name, int groups) {
        request("POST", "/v1/pools", Map.of("name", name, "placementGroups", groups));
    }

    public int groupsOf(String pool) {
        return get("/v1/pools/" + pool).path("placementGroups").asInt();
    }

    /** The size of the first node's largest state export. */
    public long stateBytes() {
        try (Stream<Path> files = Files.list(directory.resolve("node1/data/control-state"))) {
            return files.mapToLong(file -> file.toFile().length()).max().orElse(0);
        } catch (IOException e) {
            throw new BenchmarkException("the control state has no backup: " + e);
        }
    }

    /** Empties a data directory, and confirms as an operator does that it is a new disk. */
    private void replaceDisk(Path data, String device) {
        place.run(STOP_LIMIT, "find", data, "-mindepth", "1", "-delete");
        place.run(STOP_LIMIT, "touch", data.resolve("replaces-" + device));
    }

    private List<Object> onLastNode(String verb) {
        // a node's heap is chosen at each start
        List<String> ofNode =
                options.stream().filter(option -> !option.startsWith("--nodes=")).toList();
        return List.of(program, "dev", verb, nodes, "--dir", directory, ofNode);
    }

    public void await(String what, BooleanSupplier condition) {
        Workplace.await(what, START_LIMIT, condition, () -> groups().toString());
    }

    private JsonNode status() {
        return get("/v1/status");
    }

    private JsonNode groups() {
        return status().path("placementGroups");
    }

    public long pid(int node) {
        Path file = directory.resolve("node" + node).resolve("pid");
        try {
            return Long.parseLong(Files.readString(file).split(" ", -1)[0]);
        } catch (IOException e) {
            throw new BenchmarkException("node " + node + " does not run: " + e.getMessage());
        }
    }

    /** The metrics of all nodes, one after another. */
    public String metrics() {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(node -> send(node, "GET", "/metrics", Map.of()))
                .collect(Collectors.joining("\n"));
    }

    /** The cumulative heap allocation of all nodes. */
    public long heapTakenBytes() {
        return metric(HEAP_TAKEN, nodes);
    }

    /** The sum of a counter over the first {@code count} nodes. */
    public long metric(String name, int count) {
        long sum = 0;
        for (int node = 1; node <= count; node++) {
            String metrics = send(node, "GET", "/metrics", Map.of());
            sum +=
                    (long)
                            metrics.lines()
                                    .filter(line -> line.startsWith(name))
                                    .mapToDouble(line ->
                                            Double.parseDouble(line.substring(name.length())))
                                    .findFirst()
                                    .orElseThrow(() -> new BenchmarkException("no metric " + name));
        }
        return sum;
    }

    public JsonNode get(String path) {
        return request("GET", path, Map.of());
    }

    public JsonNode request(String method, String path, Map<String, Object> body) {
        return JsonMapper.shared().readTree(send(1, method, path, body));
    }

    private String send(int node, String method, String path, Map<String, Object> body) {
        URI uri =
                URI.create(
                        (login.isPresent() ? "https://" : "http://")
                                + network
                                + node
                                + ":"
                                + API_PORT);
        var request =
                new Request(method, path, method.equals("GET") ? null : body, REQUEST_LIMIT)
                        .token(login.map(Login::token).orElse(""));
        try {
            Response response = client.send(uri, request);
            String text = new String(response.body(), StandardCharsets.UTF_8);
            if (!response.isSuccess()) {
                throw new BenchmarkException(method + " " + uri + path + ": " + text);
            }
            return text;
        } catch (IOException e) {
            throw new BenchmarkException(method + " " + uri + path + ": " + e);
        } catch (InterruptedException e) {
            throw new BenchmarkException("interrupted");
        }
    }
}

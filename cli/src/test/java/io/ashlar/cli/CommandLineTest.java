package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.api.ClientJson;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.commands.TopCommand;
import io.ashlar.cli.request.ApiBatch;
import io.ashlar.cli.text.Progress;
import io.ashlar.cli.text.StatusText;
import io.ashlar.cli.text.Terminal;
import io.ashlar.common.TimeSpan;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class CommandLineTest {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private static final String VOLUME =
            """
            {"id": 1, "name": "demo", "pool": "default", "bytes": 1073741824, "chunkBytes": 4194304,
             "logicalBlockBytes": 512, "identity": "00000000-0000-0001-0000-000000000002",
             "health": "HEALTHY", "owner": 2, "accessEpoch": 3, "anyHostLun": 1, "mappings": [],
             "chunks": 256, "primaries": {"1": 86, "2": 85, "3": 85}, "ofTheFuture": true}
            """;
    private static final String NODE =
            """
            {"id": 1, "up": true, "inTouch": true, "leader": true, "incarnation": "65",
             "failureDomain": "rack-1", "adminState": "ACTIVE",
             "addresses": {"iscsi": "127.0.0.1:3260", "data": "127.0.0.1:7460",
                           "liveness": "127.0.0.1:7461", "raft": "127.0.0.1:7462",
                           "api": "127.0.0.1:7480", "iscsiPortals": ["127.0.0.1:3260"],
                           "nvmePortals": [], "nvmeRdmaPortals": []},
             "primaries": 22, "replicas": 64, "volumes": 0,
             "devices": [{"id": "00000000-0000-0001-0000-000000000002", "capacityBytes": 1048576,
                          "usedBytes": 4096, "writable": true, "failure": null}]}
            """;
    private static final String STATUS =
            """
            {"cluster": "00000000-0000-1111-0000-000000002222", "target": "iqn.2026-11.io.ashlar:x",
             "health": "DEGRADED", "respondent": 1, "inTouch": true, "leader": 1, "term": 4, "index": 7,
             "nodes": [%s], "pools": [],
             "placementGroups": {"total": 64, "healthy": 60, "degraded": 4, "unavailable": 0,
                                 "reasons": {"2 of 3 replicas in sync": 4}},
             "volumes": [%s], "space": {"capacityBytes": 3145728, "usedBytes": 12288},
             "warnings": ["node 2: device 7 is nearly full"],
             "jobs": [{"id": 7, "kind": "REBALANCE", "state": "PAUSED", "done": 3, "total": 9,
                       "unit": "groups", "started": "2026-11-24T10:00:00Z", "startedBy": "cluster at node 1"}]}
            """
                    .formatted(NODE, VOLUME);

    private static final String USAGE =
            """
            {"pools": [], "snapshots": [], "ageSeconds": 0, "isEstimate": false, "volumes": [
             {"id": 1, "name": "demo", "dataBytes": 4096, "snapshotBytes": 1048576, "isShared": false},
             {"id": 2, "name": "full", "dataBytes": 8192, "snapshotBytes": 0, "isShared": true}]}
            """;

    private final Map<String, String> answers = new ConcurrentHashMap<>();
    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
    private final List<String> queries = Collections.synchronizedList(new ArrayList<>());
    private final List<String> keys = Collections.synchronizedList(new ArrayList<>());
    @TempDir private java.nio.file.Path directory;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private HttpServer server;
    private String api;
    private int status = 200;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String body =
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8);
                    String path = exchange.getRequestURI().getRawPath();
                    requests.add(exchange.getRequestMethod() + " " + path + " " + body);
                    queries.add(String.valueOf(exchange.getRequestURI().getRawQuery()));
                    keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
                    byte[] answer =
                            answers.getOrDefault(path, "{}").getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        server.start();
        api = "http://127.0.0.1:" + server.getAddress().getPort();
        answers.put("/v1/status", STATUS);
        answers.put("/v1/nodes", "[" + NODE + "]");
        answers.put("/v1/nodes/1", NODE);
        answers.put("/v1/volumes", "[" + VOLUME + "]");
        answers.put("/v1/volumes/demo", VOLUME);
        answers.put("/v1/usage", USAGE);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private int ashlar(String... arguments) {
        CommandLine line = Main.commandLine(arguments);
        line.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        return line.execute(arguments);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    /** The message of wrong usage sends people there. */
    @Test
    void everyCommandHasHelp() {
        List<CommandLine> open = new ArrayList<>(List.of(Main.commandLine()));
        while (!open.isEmpty()) {
            CommandLine command = open.removeLast();
            String name = command.getCommandSpec().qualifiedName();
            assertThat(command.getCommandSpec().optionsMap()).as(name).containsKey("--help");
            List<String> words = new ArrayList<>(List.of(name.split(" ")));
            words.removeFirst();
            words.add("--help");
            out.getBuffer().setLength(0);
            assertThat(ashlar(words.toArray(String[]::new))).as(name).isZero();
            // No names of variables, and examples that can be copied as they stand.
            assertThat(out.toString()).as(name).contains("Usage: " + name).doesNotContain("=<");
            Examples.of(command, Examples.all())
                    .forEach(line ->
                            assertThat(out.toString()).contains("  " + line.split("  # ")[0]));
            open.addAll(command.getSubcommands().values());
        }
    }

    @Test
    void resizeNeedsOneSize() {
        assertThat(ashlar("volume", "resize", "demo", "--api", api)).isEqualTo(2);
        assertThat(ashlar("volume", "resize", "demo", "1GiB", "-s", "2GiB", "--api", api))
                .isEqualTo(2);
        assertThat(requests).isEmpty();
    }

    /** Protects scripts: a request is sent once, and only if it is well-formed. */
    @Test
    void apiSendsOneRequest() throws IOException {
        answers.put("/v1/volumes", "{\"message\": \"it exists\", \"remedy\": \"rename\"}");
        status = 503;
        String nodes = "127.0.0.1:" + freePort() + "," + api + "," + api;
        assertThat(ashlar("api", "post", "/v1/volumes?dryRun=true", "--body", "{}", "--api", nodes))
                .isEqualTo(1);
        assertThat(queries).containsExactly("dryRun=true");
        assertThat(err.toString()).contains("it exists; rename");

        assertThat(ashlar("api", "GET", "--api", api)).isEqualTo(2);
        assertThat(ashlar("api", "GOT", "/v1/status", "--api", api)).isEqualTo(2);
        assertThat(ashlar("api", "GET", "v1/status", "--api", api)).isEqualTo(2);
        assertThat(ashlar("api", "GET", "/v1/a b", "--api", api)).isEqualTo(2);
        assertThat(ashlar("api", "PUT", "/v1/x", "--body", "{", "--api", api)).isEqualTo(2);
        assertThat(requests).containsExactly("POST /v1/volumes {}");
    }

    /** Protects programs: each line is answered, and says whether it may have had an effect. */
    @Test
    void aBatchAnswersEveryLine() throws IOException {
        String lines =
                """
                {"id": 1, "method": "PUT", "path": "/v1/x", "body": {"a": 1}}\r

                {"id": 2, "method": "GET", "path": "nowhere"}
                {\
                """;
        assertThat(batch(api, lines))
                .hasSize(3)
                .contains("{\"id\":1,\"data\":\"e30=\",\"status\":200}")
                .anyMatch(line -> line.matches("\\{\"id\":2,\"error\":.*,\"sent\":false}"))
                .anyMatch(line -> line.contains("not JSON"));
        assertThat(requests).containsExactly("PUT /v1/x {\"a\":1}");
        assertThat(batch("127.0.0.1:" + freePort(), lines))
                .hasSize(3)
                .allMatch(line -> line.endsWith("\"sent\":false}"));
    }

    private static List<String> batch(String node, String lines) throws IOException {
        StringWriter responses = new StringWriter();
        new ApiBatch(new ClusterClient(node), new PrintWriter(responses))
                .run(new BufferedReader(new StringReader(lines)));
        return responses.toString().lines().toList();
    }

    /** Protects who types 'help' first. */
    @Test
    void helpExplainsVerbsToo() {
        assertThat(ashlar("help", "snapshot", "schedule", "set")).isZero();
        assertThat(out.toString()).startsWith("Usage: ashlar snapshot schedule set");
        assertThat(ashlar("help", "volume", "creat")).isEqualTo(2);
        assertThat(err.toString()).contains("there is no command 'ashlar volume creat'");
    }

    /** Protects who mistypes: the answer names the word, and what it may have been. */
    @Test
    void namesWhatIsNoCommandOrOption() {
        assertThat(ashlar("volume", "creat", "v1")).isEqualTo(2);
        assertThat(err.toString())
                .contains("there is no command 'ashlar volume creat'; did you mean", "create");
        assertThat(ashlar("volume", "list", "--lable", "a=b")).isEqualTo(2);
        assertThat(err.toString()).contains("there is no option '--lable' here");
        assertThat(ashlar("volume", "rename", "a", "b", "c")).isEqualTo(2);
        assertThat(err.toString()).contains("'c' is an unexpected argument");
        assertThat(ashlar("volume", "label", "demo", "gold")).isEqualTo(2);
        assertThat(err.toString()).contains("'gold' is not a label; write KEY=VALUE");
        assertThat(ashlar("volume", "qos", "demo", "--iops", "0")).isEqualTo(2);
        assertThat(err.toString()).contains("--none removes the limits");
        assertThat(requests).isEmpty();
    }

    /** Protects volumes from snapshots that are taken for nothing. */
    @Test
    void looksAtFilesBeforeItAsksTheCluster() {
        String nowhere = directory.resolve("none/file").toString();
        assertThat(ashlar("volume", "export", "demo", nowhere, "--api", api)).isEqualTo(1);
        assertThat(err.toString()).contains("there is no directory " + directory.resolve("none"));
        assertThat(ashlar("volume", "import", nowhere, "new", "--api", api)).isEqualTo(1);
        assertThat(err.toString())
                .contains("cannot read " + nowhere + ": there is no such file")
                .doesNotContain("Exception");
        assertThat(requests).isEmpty();
    }

    /** Protects people's first look: health, reasons, nodes and volumes on one page. */
    @Test
    void statusIsOnePage() {
        assertThat(ashlar("status", "--api", api)).isZero();
        assertThat(out.toString())
                .contains("health    degraded")
                .contains("leader    node 1")
                .contains("64: 60 healthy, 4 degraded, 0 unavailable")
                .contains("4: 2 of 3 replicas in sync")
                .contains("WARNING   node 2: device 7 is nearly full")
                .contains("job       7: rebalance, paused, 3 of 9 groups")
                .contains("1     up, leads  no     rack-1  0       127.0.0.1:3260  22")
                .contains("demo    1 GiB  healthy  node 2  default  256     any host, LUN 1");
    }

    /** Protects the first look from saying "healthy" while a health check warns. */
    @Test
    void statusHasTheVerdictOfTheHealthChecks() {
        String json =
                STATUS.replace("DEGRADED", "HEALTHY")
                        .replaceFirst(
                                "\\{",
                                "{\"healthStatus\": \"WARNING\", \"healthCodes\": [\"NODE_DOWN\"],");
        assertThat(StatusText.status(ClientJson.MAPPER.readValue(json, Schemas.Status.class)))
                .contains("health    warning: NODE_DOWN\n");
    }

    /** Protects cluster keys: files are made for their owner only, and never shown. */
    @Test
    void keysAreMadeAndAddedAndNotShown() throws IOException {
        var file = directory.resolve("keys");
        assertThat(ashlar("key", "create", file.toString())).isZero();
        assertThat(ashlar("key", "create", file.toString())).isZero();
        List<String> keys =
                java.nio.file.Files.readAllLines(file).stream()
                        .filter(line -> !line.startsWith("#"))
                        .toList();
        assertThat(keys).hasSize(2);
        for (String key : keys) {
            assertThat(out.toString())
                    .contains(key.substring(0, 16))
                    .doesNotContain(key.substring(17));
        }
        assertThat(file.toFile().setReadable(true, false)).isTrue();
        assertThat(ashlar("key", "create", file.toString())).isEqualTo(1);
        assertThat(err.toString()).contains("chmod 600");
    }

    /** Protects whoever looks for the busy volume: it comes first, and once means once. */
    @Test
    void topShowsTheBusiestVolumesFirst() {
        String idle = "{\"perSecond\": 0, \"bytesPerSecond\": 0, \"operations\": 0, \"bytes\": 0}";
        String busy =
                """
                {"perSecond": 1234.4, "bytesPerSecond": 5242880, "p50Millis": 0.5, "p99Millis": 12.345}
                """;
        String volume =
                """
                {"volume": "%s", "owner": 2, "queueDepth": 3, "reads": %s, "writes": %s, "others": %s}
                """;
        answers.put(
                "/v1/statistics",
                """
                {"seconds": 1, "volumes": [%s, %s],
                 "nodes": [{"node": 2, "queueDepth": 3, "reads": %s, "writes": %s, "others": %s}]}
                """
                        .formatted(
                                volume.formatted("calm", idle, idle, idle),
                                volume.formatted("db", busy, idle, idle),
                                busy,
                                idle,
                                idle));
        assertThat(ashlar("top", "--once", "--rows", "1", "--api", api)).isZero();
        assertThat(out.toString())
                .containsPattern("db +node 2 +3 +1234 +5\\.0 +0\\.50 +12\\.3[45] +0")
                .contains("and 1 less active ones")
                .doesNotContain("calm");
        assertThat(ashlar("top", "--once", "-o", "json", "--api", api)).isZero();
        assertThat(out.toString()).contains("\"calm\"");
        assertThat(ashlar("top", "--interval", "31", "--api", api)).isEqualTo(2);
    }

    /** Protects operators: jobs are asked for, listed and ended by words that are easy to guess. */
    @Test
    void jobsAreStartedListedAndCancelled() {
        String job =
                """
                {"id": 7, "kind": "DRAIN", "node": 2, "state": "RUNNING", "done": 12, "total": 48,
                 "note": "add a node", "unit": "groups", "started": "2026-11-24T10:00:00Z",
                 "startedBy": "operator at node 1"}
                """;
        answers.put("/v1/jobs", "[" + job + "]");
        answers.put("/v1/jobs/7", job);
        answers.put("/v1/jobs/7/cancel", job);
        assertThat(ashlar("job", "list", "--api", api)).isZero();
        assertThat(ashlar("job", "show", "7", "--api", api)).isZero();
        assertThat(out.toString())
                .contains("drain of node 2")
                .contains("12 of 48 groups")
                .contains("note      add a node");
        assertThat(ashlar("job", "cancel", "7", "--api", api)).isZero();
        assertThat(requests).contains("POST /v1/jobs/7/cancel ");
        assertThat(ashlar("job", "pause", "x", "--api", api)).isEqualTo(2);
        answers.put("/v1/jobs", job);
        assertThat(ashlar("rebalance", "--api", api)).isZero();
        assertThat(ashlar("scrub", "start", "demo", "--deep", "--api", api)).isZero();
        assertThat(requests.getLast())
                .contains("\"kind\":\"SCRUB\"")
                .contains("\"volume\":\"demo\"")
                .contains("\"deep\":true");
        assertThat(out.toString()).contains("job 7 started").contains("ashlar job show 7");
    }

    /** Protects settings from being misread: times and sizes have units, and nothing is guessed. */
    @Test
    void settingsAreSentAsTheyWereMeant() {
        answers.put(
                "/v1/settings",
                """
                {"awaySeconds": 600, "movesPerNode": 8, "rebalance": true,
                 "copyBytesPerSecondMin": 2097152, "copyBytesPerSecondMax": 1073741824}
                """);
        assertThat(ashlar("cluster", "show", "--api", api)).isZero();
        assertThat(out.toString()).contains("away            10min").contains("2 MiB per second");
        assertThat(
                        ashlar(
                                "cluster",
                                "set",
                                "--away",
                                "15min",
                                "--copy-rate-min",
                                "8MiB",
                                "--rebalance",
                                "false",
                                "--api",
                                api))
                .isZero();
        assertThat(requests.getLast())
                .startsWith("PATCH /v1/settings")
                .contains("\"awaySeconds\":900")
                .contains("\"rebalance\":false")
                .contains("\"copyBytesPerSecondMin\":8388608");
        assertThat(ashlar("cluster", "set", "--away", "15", "--api", api)).isEqualTo(2);
        assertThat(ashlar("cluster", "set", "--api", api)).isEqualTo(2);
    }

    /** Protects tables from lines with blanks at their end, and columns from running together. */
    @Test
    void tablesAreAligned() {
        assertThat(ashlar("volume", "list", "--api", api)).isZero();
        assertThat(out.toString().lines())
                .containsExactly(
                        "VOLUME  SIZE   DATA   SNAPSHOTS  HEALTH   OWNER   POOL     CHUNKS  MAPPED TO",
                        "demo    1 GiB  4 KiB  1 MiB      healthy  node 2  default  256     any host, LUN 1");
    }

    /** Protects the search for what fills a pool: an unknown figure is neither zero nor silent. */
    @Test
    void volumesAreSortedByTheirSpace() {
        String full = VOLUME.replace("\"id\": 1", "\"id\": 2").replace("demo", "full");
        String unknown = VOLUME.replace("\"id\": 1", "\"id\": 3").replace("demo", "what");
        answers.put("/v1/volumes", "[" + String.join(",", unknown, VOLUME, full) + "]");
        answers.put("/v1/usage", USAGE.replace("\"isEstimate\": false", "\"isEstimate\": true"));

        assertThat(ashlar("volume", "list", "--sort", "data", "--api", api)).isZero();

        assertThat(out.toString().lines().skip(1).map(line -> line.substring(0, 20).strip()))
                .containsExactly(
                        "full    1 GiB  8 KiB", "demo    1 GiB  4 KiB", "what    1 GiB  -");
        assertThat(err.toString()).contains("estimated or unknown");
    }

    /** Protects operators from copying ids: a disk is found by what is printed on it. */
    @Test
    void aDeviceIsFoundByItsDirectoryOrSerialNumber() {
        String disk =
                "\"directory\": \"/srv/a\", \"disks\": [{\"name\": \"sda\", \"status\": \"OK\", \"serial\": \"S1\"}]";
        answers.put("/v1/nodes/1", NODE.replace("\"failure\": null", disk));
        for (String name : List.of("/srv/a/", "S1")) {
            assertThat(ashlar("device", "drain", "1", name, "--api", api)).isZero();
            assertThat(requests.getLast())
                    .contains("/devices/00000000-0000-0001-0000-000000000002/state");
        }
        assertThat(out.toString()).startsWith("device /srv/a (serial S1) of node 1 drains");
        assertThat(ashlar("device", "drain", "1", "/srv/b", "--api", api)).isEqualTo(2);
    }

    /** Protects operators from pulling a large disk of which only one part is drained. */
    @Test
    void aDirectoryNamesAllDevicesOfItsDisk() {
        var node = (ObjectNode) ClientJson.MAPPER.readTree(NODE);
        var first = (ObjectNode) node.at("/devices/0");
        node.withArray("devices")
                .add(
                        first.deepCopy()
                                .put("id", new UUID(9, 9).toString())
                                .put("directory", "/srv/a/part-2"));
        first.put("directory", "/srv/a");
        answers.put("/v1/nodes/1", node.toString());
        assertThat(ashlar("device", "drain", "1", "/srv/a", "--api", api)).isZero();
        assertThat(requests).filteredOn(request -> request.contains("/state")).hasSize(2);
        assertThat(ashlar("device", "replace", "1", "/srv/a", "--yes", "--api", api)).isEqualTo(2);
    }

    /** Protects programs: they get the node's own JSON, fields of the future included. */
    @Test
    void jsonIsWhatTheNodeSaid() {
        assertThat(ashlar("volume", "show", "demo", "-o", "json", "--api", api)).isZero();
        assertThat(out.toString()).contains("\"ofTheFuture\" : true").startsWith("{");
    }

    /** Protects people who ask how a volume lies on the nodes. */
    @Test
    void volumeShowCountsPrimaries() {
        assertThat(ashlar("volume", "show", "demo", "--api", api)).isZero();
        assertThat(out.toString())
                .contains("chunks       256 of 4 MiB")
                .contains("1     86                 33.6 %");
    }

    /** Protects a volume's properties on their way to the node. */
    @Test
    void createSendsWhatWasAsked() {
        answers.put("/v1/volumes", VOLUME);
        assertThat(
                        ashlar(
                                "volume",
                                "create",
                                "v1",
                                "--size",
                                "2GiB",
                                "--any-host",
                                "--lun",
                                "3",
                                "--api",
                                api))
                .isZero();
        assertThat(requests).hasSize(1);
        assertThat(requests.getFirst())
                .startsWith("POST /v1/volumes ")
                .contains("\"name\":\"v1\"")
                .contains("\"size\":\"2GiB\"")
                .contains("\"anyHost\":true")
                .contains("\"lun\":3");
    }

    /** Protects names with odd characters on their way into a path. */
    @Test
    void pathsAreQuoted() {
        ashlar("volume", "unmap", "demo", "iqn.2001-01.org/x y", "--api", api);
        assertThat(requests)
                .containsExactly("DELETE /v1/hosts/iqn.2001-01.org%2Fx%20y/volumes/demo ");
    }

    /** Protects a mapping from going to a host when a group is meant, or to nobody. */
    @Test
    void volumesAreMappedToAHostOrToAGroup() {
        answers.put("/v1/host-groups/esx/volumes/demo", "{\"volume\": \"demo\", \"lun\": 4}");
        assertThat(ashlar("volume", "map", "demo", "--group", "esx", "--api", api)).isZero();
        assertThat(ashlar("host-group", "remove", "esx", "h", "--api", api)).isZero();
        assertThat(requests.getFirst()).startsWith("PUT /v1/host-groups/esx/volumes/demo ");
        assertThat(requests.get(1)).startsWith("DELETE /v1/host-groups/esx/hosts/h ");
        assertThat(ashlar("volume", "map", "demo", "--api", api)).isEqualTo(2);
        assertThat(ashlar("volume", "map", "demo", "h", "--group", "g", "--api", api)).isEqualTo(2);
        assertThat(ashlar("volume", "map", "demo", "h", "--any-host", "--api", api)).isEqualTo(2);
        assertThat(requests).hasSize(2);
        answers.put("/v1/volumes/demo/any-host", "{\"volume\": \"demo\", \"lun\": 7}");
        assertThat(ashlar("volume", "map", "demo", "--any-host", "--api", api)).isZero();
        assertThat(out.toString()).contains("every host sees demo as LUN 7");
    }

    private String file(String contents) throws IOException {
        return java.nio.file.Files.writeString(
                        directory.resolve("secret" + contents.hashCode()), contents)
                .toString();
    }

    /** Protects secrets on their way from files to the node: as they are, without the line end. */
    @Test
    void chapSendsTheSecretsOfFiles() throws IOException {
        String one = file("correct-horse-1\n");
        String two = file("battery-staple-2");
        assertThat(ashlar("host", "chap", "h", "--secret-file", one, "--api", api)).isZero();
        assertThat(
                        ashlar(
                                "host",
                                "chap",
                                "h",
                                "--secret-file",
                                one,
                                "--mutual-secret-file",
                                two,
                                "--api",
                                api))
                .isZero();
        assertThat(ashlar("host", "chap", "h", "--none", "--api", api)).isZero();
        assertThat(requests.get(0))
                .startsWith("PUT /v1/hosts/h/chap ")
                .contains("\"secret\":\"correct-horse-1\"");
        assertThat(requests.get(1)).contains("\"mutualSecret\":\"battery-staple-2\"");
        assertThat(requests.get(2)).isEqualTo("DELETE /v1/hosts/h/chap ");
        assertThat(out.toString()).contains("must log in by CHAP").doesNotContain("horse");
    }

    /** Protects a host's NVMe disks from vanishing at its next reconnect without a word. */
    @Test
    void chapWarnsWhenItLocksOutAnNvmeHost() throws IOException {
        String secret = file("correct-horse-1\n");
        answers.put("/v1/hosts/plain/chap", "{\"name\": \"plain\", \"chap\": \"ONE_WAY\"}");
        assertThat(ashlar("host", "chap", "plain", "--secret-file", secret, "--api", api)).isZero();
        assertThat(err.toString()).isEmpty();
        answers.put(
                "/v1/hosts/h/chap",
                "{\"name\": \"h\", \"chap\": \"ONE_WAY\", \"nqns\": [\"nqn.a\"]}");
        assertThat(ashlar("host", "chap", "h", "--secret-file", secret, "--api", api)).isZero();
        assertThat(err.toString()).contains("warning", "loses its NVMe disks");
    }

    /** Protects NVMe keys: a generated one is printed as it was sent, a given one never. */
    @Test
    void nvmeKeysAreGeneratedOrReadFromFiles() throws IOException {
        answers.put("/v1/hosts/h/dhchap", "{\"name\": \"h\"}");
        answers.put("/v1/hosts/h/tls", "{\"name\": \"h\"}");
        assertThat(ashlar("host", "dhchap", "h", "--generate", "--mutual", "--api", api)).isZero();
        String[] keys =
                out.toString()
                        .lines()
                        .skip(1)
                        .map(line -> line.substring(16))
                        .toArray(String[]::new);
        assertThat(keys)
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allMatch(key -> key.startsWith("DHHC-1:01:"));
        assertThat(requests.getLast())
                .startsWith("PUT /v1/hosts/h/dhchap ")
                .containsSubsequence(keys);
        String key = "NVMeTLSkey-1:01:VRLbtnN9AQb2WXW3c9+wEf/DRLz0QuLdbYvEhwtdWwNf9LrZ:";
        String saved = file("\uFEFF" + key + "\r\n");
        assertThat(ashlar("host", "tls", "h", "--key-file", saved, "--api", api)).isZero();
        assertThat(requests.getLast()).startsWith("PUT /v1/hosts/h/tls ").contains(key);
        assertThat(ashlar("host", "tls", "h", "--none", "--force", "--api", api)).isZero();
        assertThat(requests.getLast()).startsWith("DELETE /v1/hosts/h/tls ");
        assertThat(queries).last().isEqualTo("force=true");
        assertThat(ashlar("host", "dhchap", "h", "--key-file", saved, "--api", api)).isEqualTo(1);
        assertThat(ashlar("host", "dhchap", "h", "--none", "--mutual", "--api", api)).isEqualTo(2);
        assertThat(ashlar("host", "tls", "h", "--none", "--generate", "--api", api)).isEqualTo(2);
        assertThat(out.toString() + err).contains("gen-dhchap-key").doesNotContain("VRLb");
    }

    /** Protects what is asked of a pool on its way to the node, and what is left to it. */
    @Test
    void poolsAreCreatedAndListed() {
        answers.put(
                "/v1/pools",
                """
                [{"id": 1, "name": "two", "placementGroups": 8, "replicas": 2, "inSyncMin": 1,
                  "volumes": 0}]
                """);
        assertThat(ashlar("pool", "create", "two", "--replicas", "2", "--api", api)).isZero();
        assertThat(requests.getFirst())
                .startsWith("POST /v1/pools ")
                .contains("\"name\":\"two\"", "\"replicas\":2");
        assertThat(ashlar("pool", "list", "--api", api)).isZero();
        assertThat(out.toString()).contains("two", "IN SYNC MIN");
    }

    /** Protects secrets that a program hands over: they come by standard input. */
    @Test
    void chapReadsASecretFromStandardInput() {
        java.io.InputStream before = System.in;
        System.setIn(
                new java.io.ByteArrayInputStream(
                        "correct-horse-1\r\n".getBytes(StandardCharsets.UTF_8)));
        try {
            assertThat(ashlar("host", "chap", "h", "--secret-file", "-", "--api", api)).isZero();
        } finally {
            System.setIn(before);
        }
        assertThat(requests.getFirst()).contains("\"secret\":\"correct-horse-1\"");
    }

    /** Protects hosts from a secret that nobody has typed: what an editor adds is none of it. */
    @Test
    void chapReadsASecretHoweverItsFileWasSaved() throws IOException {
        for (String saved :
                List.of(
                        "\uFEFFcorrect-horse-1\r\n",
                        "\tcorrect-horse-1 \n\n",
                        "\ncorrect-horse-1\r\n\r\n")) {
            for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
                String name = file("");
                Files.write(Path.of(name), saved.getBytes(charset));
                requests.clear();
                assertThat(ashlar("host", "chap", "h", "--secret-file", name, "--api", api))
                        .isZero();
                assertThat(requests.getFirst()).contains("\"secret\":\"correct-horse-1\"");
            }
        }
    }

    /** Protects who mistypes from reading about Java. */
    @ParameterizedTest
    @ValueSource(strings = {"snapshot list --id nosuch", "node show x", "volume map db h --lun x"})
    void wrongValuesAreToldWithoutNamesOfTypes(String line) {
        assertThat(ashlar(line.split(" "))).isEqualTo(2);
        assertThat(err.toString())
                .containsPattern("'(nosuch|x)' is not (an id|a whole number)")
                .doesNotContain("java", "UUID", " int");
    }

    /** Protects who looks for a job that has ended from an empty answer. */
    @Test
    void tellsOfJobsThatHaveEnded() {
        String job =
                "{\"id\": 7, \"kind\": \"REBALANCE\", \"state\": \"DONE\", \"unit\": \"groups\","
                        + " \"started\": \"x\", \"ended\": \"y\"}";
        answers.put("/v1/jobs", "[" + job + "]");
        assertThat(ashlar("job", "list", "--api", api)).isZero();
        assertThat(out.toString()).contains("no job is open", "1 ended recently", "--all");
    }

    /** Protects the overview: many volumes do not push the rest off the screen. */
    @Test
    void statusStaysAtAGlanceWithManyVolumes() {
        List<String> volumes = new ArrayList<>();
        for (int i = 0; i < 163; i++) {
            volumes.add(
                    VOLUME.replace("demo", "v" + i)
                            .replace("HEALTHY", i == 77 ? "UNAVAILABLE" : "HEALTHY"));
        }
        answers.put("/v1/status", STATUS.replace(VOLUME, String.join(",", volumes)));
        assertThat(ashlar("status", "--api", api)).as(err.toString()).isZero();
        assertThat(out.toString().lines()).hasSizeLessThan(30);
        assertThat(out.toString())
                .contains("v77", "163 volumes, 1 of them not healthy", "ashlar volume list")
                .doesNotContain("v78");
    }

    /** Protects who looks at it in a part of a screen: no line breaks. */
    @ParameterizedTest
    @ValueSource(ints = {40, 60, 80, 200})
    void whatIsShownLiveFitsTheTerminal(int width) {
        String io =
                "{\"perSecond\": 12345, \"bytesPerSecond\": 123456789, \"p50Millis\": 12.5,"
                        + " \"p99Millis\": 125.5}";
        String one = "\"queueDepth\": 12, \"reads\": %s, \"writes\": %s, \"others\": %s}";
        String activity =
                ("{\"seconds\": 1, \"volumes\": [{\"volume\": \"database\", \"owner\": 2, %s],"
                                + " \"nodes\": [{\"node\": 2, %s]}")
                        .replace("%s", one.replace("%s", io));
        String text =
                TopCommand.text(
                        MAPPER.readValue(activity, Schemas.Activity.class), 20, false, width);
        assertThat(text.lines().skip(1)).allMatch(line -> line.length() <= width);
        assertThat(text).contains("database", "READS/S", width < 60 ? "" : "WRITES/S");
        assertThat(text.contains("OTHERS/S")).isEqualTo(width > 100);
        String line = " 42 %  512 MiB  100 MiB/s  3 min 20 s left";
        assertThat(Progress.fitted(line, 0.5, width)).hasSizeLessThanOrEqualTo(width);
        assertThat(Progress.fitted(line, 0.5, width).contains("#")).isEqualTo(width >= 60);
    }

    /** Protects a habit of everybody who knows top. */
    @Test
    void qEndsWhatIsShownLive() {
        assertThat(Terminal.isQuit(new java.io.ByteArrayInputStream(new byte[] {'x', 'q'})))
                .isTrue();
        assertThat(Terminal.isQuit(new java.io.ByteArrayInputStream(new byte[] {'x'}))).isFalse();
    }

    /** Protects people's habits: there is one way to read each of these. */
    @ParameterizedTest
    @CsvSource({
        "0, 0",
        "90s, 90",
        "10min, 600",
        "5m, 300",
        "1hour, 3600",
        "2 Hours, 7200",
        "1h30m, 5400",
        "1 day 2 h, 93600",
        "2w, 1209600",
        "1.5h, 5400",
        "1H30M, 5400",
        "1m, 60"
    })
    void readsTimes(String text, long seconds) {
        assertThat(TimeSpan.seconds(text)).hasValue(seconds);
    }

    @Test
    void readsTimesOfDay() {
        assertThat(TimeSpan.secondsOfDay("02:00")).hasValue(7200L);
        assertThat(TimeSpan.secondsOfDay("2:30")).hasValue(9000L);
        assertThat(TimeSpan.secondsOfDay("24:00")).isEmpty();
    }

    /** Protects from another time than was meant. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "10", "1 month", "30m1h", "1h1h", "-1h", "h", "10ms", "1.5s", "1M", "6 M"
            })
    void refusesWhatIsNoTime(String text) {
        assertThat(TimeSpan.seconds(text)).isEmpty();
    }

    /** Protects people's habits: an address is one without a scheme, too. */
    @ParameterizedTest
    @CsvSource({
        "192.0.2.1:7480, http://192.0.2.1:7480",
        "192.0.2.1, http://192.0.2.1:7480",
        "localhost:80/, http://localhost:80",
        "[2001:db8::1], http://[2001:db8::1]:7480",
        "HTTP://192.0.2.1:7480/, http://192.0.2.1:7480",
        "http://192.0.2.1/ashlar/, http://192.0.2.1/ashlar"
    })
    void readsAddresses(String text, String uri) {
        assertThat(new ClusterClient(text + ", ").nodes()).containsExactly(URI.create(uri));
    }

    /** Protects from files that hold something else; what they hold is not printed. */
    @Test
    void chapRefusesWhatIsNoSecret() throws IOException {
        for (String contents :
                List.of("", "too-short-1", "two lines of\nsomething", "x".repeat(200))) {
            assertThat(ashlar("host", "chap", "h", "--secret-file", file(contents), "--api", api))
                    .as(contents)
                    .isEqualTo(1);
        }
        assertThat(ashlar("host", "chap", "h", "--secret-file", "/no/such", "--api", api))
                .isEqualTo(1);
        assertThat(err.toString()).contains("12 to 128").doesNotContain("something", "too-short");
        assertThat(ashlar("host", "chap", "h", "--api", api)).isEqualTo(2);
        assertThat(ashlar("host", "chap", "h", "--none", "--secret-file", "-", "--api", api))
                .isEqualTo(2);
        assertThat(
                        ashlar(
                                "host",
                                "chap",
                                "h",
                                "--secret-file",
                                "-",
                                "--mutual-secret-file",
                                "-",
                                "--api",
                                api))
                .isEqualTo(2);
        assertThat(requests).isEmpty();
    }

    /** Protects people's overview: which hosts prove themselves, and how. */
    @Test
    void hostsAreListedWithTheirChap() {
        String host = "{\"name\": \"iqn.x:h\", \"chap\": \"MUTUAL\", \"mappings\": []}";
        answers.put("/v1/hosts", "[" + host + "]");
        answers.put("/v1/hosts/iqn.x:h", host);
        answers.put("/v1/hosts/iqn.x%3Ah", host);
        assertThat(ashlar("host", "list", "--api", api)).isZero();
        assertThat(ashlar("host", "show", "iqn.x:h", "--api", api)).isZero();
        assertThat(out.toString()).contains("iqn.x:h  mutual").contains("CHAP  mutual");
    }

    /** Protects data from a slip of the finger: without a terminal, deletion needs --yes. */
    @Test
    void deleteAsksFirst() {
        assertThat(ashlar("volume", "delete", "demo", "--api", api)).isEqualTo(1);
        assertThat(requests).allMatch(request -> request.startsWith("GET "));
        requests.clear();
        assertThat(ashlar("volume", "delete", "demo", "--yes", "--api", api)).isZero();
        assertThat(requests).containsExactly("DELETE /v1/volumes/demo ");
    }

    /** Protects who counts on the trash where there is none, and hosts that use a volume. */
    @Test
    void deleteSaysWhenItIsForGoodAndWhoSeesIt() {
        assertThat(ashlar("volume", "delete", "demo", "--dry-run", "--api", api)).isZero();
        assertThat(out.toString()).doesNotContain("permanently").contains("mapped to every host");
        String mappings =
                """
                "mappings": [{"host": "iqn.a", "volume": "demo", "lun": 1},
                             {"host": "iqn.b", "volume": "demo", "lun": 1, "group": "esx"}]
                """;
        answers.put("/v1/volumes/demo", VOLUME.replace("\"mappings\": []", mappings));
        answers.put("/v1/settings", "{\"trashSeconds\": 0}");
        assertThat(ashlar("volume", "delete", "demo", "--dry-run", "--api", api)).isZero();
        assertThat(out.toString())
                .contains("permanently", "every host, host group esx, host iqn.a");
    }

    /** Protects snapshots and volumes of a schedule from a line that was meant for another one. */
    @Test
    void aChangedScheduleTellsWhatItLoses() {
        status = 409;
        answers.put(
                "/v1/schedules/hourly",
                """
                {"code": "reduces_protection", "remedy": "confirm it",
                 "message": "this would stop the snapshots of logs by schedule hourly"}
                """);
        String set = "snapshot schedule set hourly db --every 1h --keep 3 --api " + api;
        assertThat(ashlar(set.split(" "))).isEqualTo(1);
        assertThat(err.toString()).contains("pass --yes to stop the snapshots of logs");
        assertThat(queries).containsExactly("reduceProtection=false");

        queries.clear();
        ashlar((set + " --yes").split(" "));
        assertThat(queries).containsExactly("reduceProtection=false", "reduceProtection=true");
    }

    /** A node of release 0.7.0 refuses the parameter, and applies any change without it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pool set default --replicas 1",
                "backup policy set p db",
                "backup policy delete p",
                "snapshot schedule set hourly db --every 1h --keep 3",
                "snapshot schedule delete hourly",
                "mirror set m db",
                "mirror pause m",
                "mirror delete m",
                "mirror peer delete south --force",
                "snapshot unprotect db@kept"
            })
    void aNodeThatDoesNotCheckReductionsGetsOnlyConfirmedChanges(String command) {
        List<String> applied = Collections.synchronizedList(new ArrayList<>());
        server.removeContext("/");
        server.createContext(
                "/",
                exchange -> {
                    String query = String.valueOf(exchange.getRequestURI().getRawQuery());
                    boolean isRefused = query.contains("reduceProtection");
                    if (!isRefused && !query.contains("dryRun")) {
                        applied.add(exchange.getRequestMethod());
                    }
                    String refusal =
                            """
                            {"code": "invalid", "remedy": "there are: dryRun", "message":
                             "there is no query parameter 'reduceProtection' here, and nothing was done"}
                            """;
                    byte[] answer = (isRefused ? refusal : "{}").getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(isRefused ? 400 : 200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        String line = command + " -o json --api " + api;
        assertThat(ashlar(line.split(" "))).isEqualTo(1);
        assertThat(err.toString()).contains("pass --yes to", "may reduce protection");
        assertThat(applied).isEmpty();

        assertThat(ashlar((line + " --yes").split(" "))).as("%s", err).isZero();
        assertThat(applied).hasSize(1);
    }

    /** Protects who only wants to know, and who reads the answer. */
    @Test
    void aDryRunSaysThatNothingWasChanged() {
        assertThat(ashlar("volume", "delete", "demo", "--dry-run", "--api", api)).isZero();
        assertThat(out.toString()).contains("nothing was changed; this would delete volume demo");
        assertThat(queries).last().isEqualTo("dryRun=true");
    }

    /** Protects programs that read YAML: the same fields, and texts that look like numbers stay. */
    @Test
    void yamlIsWhatTheNodeSaid() {
        answers.put("/v1/pools/demo", "{\"name\": \"007\", \"bytes\": 5, \"list\": [\"a b\"]}");
        assertThat(ashlar("pool", "show", "demo", "-o", "yaml", "--api", api)).isZero();
        assertThat(out.toString())
                .isEqualToNormalizingNewlines("name: \"007\"\nbytes: 5\nlist:\n- a b\n");
    }

    /** Protects who wants to attach what he has made: hosts ask for a LUN. */
    @Test
    void aNewVolumeTellsHowHostsSeeIt() {
        answers.put("/v1/volumes", VOLUME);
        assertThat(ashlar("volume", "create", "demo", "--size", "1GiB", "--any-host", "--api", api))
                .isZero();
        assertThat(out.toString()).contains("volume demo created; any host sees it as LUN 1");
    }

    /** Protects who looks for room: what a thin volume uses is summed over all its parts. */
    @Test
    void aVolumeTellsWhatItUses() {
        answers.put("/v1/volumes/demo", VOLUME);
        answers.put("/v1/volumes/demo/space", "{\"bytes\": 8192, \"next\": null}");
        assertThat(ashlar("volume", "show", "demo", "--api", api)).isZero();
        assertThat(out.toString()).contains("used         4 KiB,", "snapshots    1 MiB more");
        assertThat(queries).doesNotContain("offset=0");

        answers.put("/v1/usage", USAGE.replace("\"isShared\": false", "\"isShared\": true"));
        assertThat(ashlar("volume", "show", "demo", "--api", api)).isZero();
        assertThat(out.toString()).contains("used         8 KiB,");
        assertThat(queries).contains("offset=0");
    }

    /** Protects a change from a node that is cut off: the next one gets it, with the same key. */
    @Test
    void aChangeGoesToTheNextNodeWithTheSameKey() {
        status = 503;
        assertThat(ashlar("host", "create", "h", "--api", api + "," + api)).isEqualTo(1);
        assertThat(requests).hasSize(2);
        assertThat(keys).hasSize(2);
        assertThat(keys.get(0)).isNotBlank().isEqualTo(keys.get(1));
    }

    /** Protects people from stack traces: a refusal is one line, with exit code 1. */
    @Test
    void refusalsAreOneLine() {
        status = 409;
        answers.put(
                "/v1/volumes",
                "{\"code\": \"exists\", \"message\": \"volume v1 exists\", \"remedy\": \"choose\"}");
        assertThat(ashlar("volume", "create", "v1", "--size", "1GiB", "--api", api)).isEqualTo(1);
        assertThat(err.toString()).isEqualToIgnoringNewLines("ashlar: volume v1 exists; choose\n");
    }

    /** Protects people whose node is down: another one is asked. */
    @Test
    void asksTheNextNodeIfOneIsDown() throws IOException {
        String both = "http://127.0.0.1:" + freePort() + "," + api;
        assertThat(ashlar("node", "show", "1", "--api", both)).isZero();
        assertThat(out.toString()).contains("incarnation  65");
        assertThat(ashlar("volume", "delete", "demo", "--yes", "--api", both)).isZero();
    }

    /** Protects scripts: that nobody answers has its own exit code. */
    @Test
    void tellsThatNoNodeAnswers() throws IOException {
        String nobody = "http://127.0.0.1:" + freePort();
        assertThat(ashlar("status", "--api", nobody)).isEqualTo(3);
        assertThat(err.toString()).startsWith("ashlar: no node answers: " + nobody);
        assertThat(err.toString().lines()).hasSize(1);
    }

    /** Protects scripts: a wrong command line has its own exit code, and says what is wrong. */
    @Test
    void tellsWrongUsage() {
        assertThat(ashlar("volume", "create", "v1")).isEqualTo(2);
        assertThat(err.toString()).contains("--size").contains("ashlar volume create --help");
        assertThat(ashlar("nonsense")).isEqualTo(2);
        assertThat(ashlar()).isEqualTo(2);
        assertThat(ashlar("volume")).isEqualTo(2);
        assertThat(ashlar("status", "--api", "nonsense")).isEqualTo(2);
        assertThat(ashlar("dev", "--nodes", "2")).isEqualTo(2);
        assertThat(ashlar("dev", "--address", "192.0.2.1")).isEqualTo(2);
        assertThat(ashlar("dev", "--address", "198.51.101.1")).isEqualTo(2);
        assertThat(ashlar("dev", "--address", "203.0.113.0")).isEqualTo(2);
        assertThat(ashlar("dev", "load", "--protocol", "fc")).isEqualTo(2);
        assertThat(ashlar("dev", "load", "--seconds", "0")).isEqualTo(2);
    }

    /** Protects shells: the completion script knows the commands. */
    @Test
    void printsACompletionScript() {
        assertThat(ashlar("completion")).isZero();
        assertThat(out.toString()).contains("complete -F").contains("kill-node");
    }
}

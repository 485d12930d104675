package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.cli.transfer.TestOva;
import io.ashlar.common.data.Payload;
import io.ashlar.common.stream.StreamHeader;
import io.ashlar.common.stream.StreamWriter;
import io.ashlar.http.contract.Contract;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The command and the contract of the nodes' interface agree. */
class ContractTest {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final JsonNode DOCUMENT = Contract.document();

    private record Request(String method, URI uri, String body) {}

    private final List<Request> requests = new ArrayList<>();

    @TempDir private Path files;
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    byte[] body = exchange.getRequestBody().readAllBytes();
                    requests.add(
                            new Request(
                                    exchange.getRequestMethod(),
                                    exchange.getRequestURI(),
                                    new String(body, StandardCharsets.UTF_8)));
                    byte[] answer = answer(exchange.getRequestURI().getPath());
                    exchange.sendResponseHeaders(200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        server.start();
    }

    /** Most verbs only print it; those that go on with it need what it has to have. */
    private static byte[] answer(String path) {
        String answer = "{}";
        if (path.matches(".*/snapshots/[^/]+")) {
            answer =
                    "{\"volume\": \"db\", \"name\": \"monday\", \"bytes\": 8192,"
                            + " \"id\": \"6ba7b810-9dad-41d1-80b4-00c04fd430c8\"}";
        } else if (path.equals("/v1/health")) {
            answer = "{\"status\": \"OK\", \"conditions\": [], \"mutes\": []}";
        } else if (path.startsWith("/v1/ok-to-stop")) {
            answer = "{\"ok\": true, \"nodes\": [2], \"reasons\": []}";
        } else if (path.endsWith("/import")) {
            answer = "{\"isReady\": true, \"stream\": \"6ba7b810-9dad-41d1-80b4-00c04fd430c8\"}";
        } else if (path.startsWith("/v1/stream-keys")) {
            answer =
                    "{\"key\": \"0123456789abcdef\", \"sealed\": \"\", \"secret\": \"%s=\"}"
                            .formatted("A".repeat(43));
        } else if (path.equals("/v1/volumes/payroll")) {
            answer = "{\"logicalBlockBytes\": 512, \"encrypted\": true, \"mappings\": []}";
        } else if (path.equals("/v1/volumes/vm1")) {
            answer =
                    "{\"name\": \"vm1\", \"anyHostLun\": 1, \"mappings\": [],"
                            + " \"identity\": \"6ba7b810-9dad-41d1-80b4-00c04fd430c8\"}";
        } else if (path.equals("/v1/status")) {
            answer =
                    "{\"target\": \"t\", \"nodes\": [{\"addresses\": {\"iscsiPortals\": [\"a:1\"]}}]}";
        } else if (path.equals("/v1/hosts")) {
            answer = "[]";
        } else if (path.equals("/v1/volumes/copy")) {
            answer = "{\"bytes\": 8192, \"imported\": 4096, \"mappings\": []}";
        } else if (path.matches("/v1/volumes/[^/]+")) {
            answer = "{\"mappings\": []}";
        } else if (path.equals("/v1/recovery/backup")) {
            answer = "{\"contents\": \"c3RhdGU=\", \"current\": true}";
        } else if (path.equals("/v1/mirrors")) {
            answer =
                    """
                    [{"name": "web", "peer": "south", "role": "source", "state": "split-brain", "volumes": []},
                     {"name": "web2", "peer": "south", "role": "destination", "state": "ok", "volumes": []}]
                    """;
        } else if (path.startsWith("/v1/mirrors/shop")) {
            answer = "{\"role\": \"source\", \"pendingPoints\": []}";
        } else if (path.startsWith("/v1/mirrors/web")) {
            answer = "{\"role\": \"destination\", \"verified\": \"2026-12-01T00:00:00Z\"}";
        } else if (path.equals("/v1/locks")) {
            answer = "{\"changes\": [{\"id\": 7}], \"votes\": []}";
        } else if (path.equals("/v1/sso/settings")) {
            answer = "{\"grants\": []}";
        } else if (path.endsWith("/check")) {
            answer = "[]";
        } else if (path.equals("/v1/usage")) {
            answer = "{\"pools\": [], \"volumes\": [], \"snapshots\": []}";
        } else if (path.matches("/v1/nodes/\\d+")) {
            answer = "{\"devices\": []}";
        } else if (path.endsWith("/maintenance")) {
            answer = "{\"maintenanceUntil\": \"2026-12-01T00:00:00Z\", \"waitsFor\": []}";
        } else if (path.equals("/v1/paths")) {
            answer = "{\"paths\": [], \"silent\": []}";
        } else if (path.endsWith("/extents")) {
            answer = "{\"extents\": [{\"offset\": 4096, \"length\": 4096, \"kind\": \"zero\"}]}";
        }
        return answer.getBytes(StandardCharsets.UTF_8);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    /** Protects who looks a verb up in the contract: each is there, and no other. */
    @Test
    void theContractNamesEveryVerbThatTalksToNodes() {
        TreeSet<String> named = new TreeSet<>();
        for (JsonNode path : DOCUMENT.path("paths")) {
            for (JsonNode operation : path) {
                operation.path("x-ashlar-verbs").forEach(verb -> named.add(verb.asString()));
            }
        }
        assertThat(
                        verbs(Main.commandLine()).entrySet().stream()
                                .filter(verb -> talksToNodes(verb.getValue()))
                                .map(Map.Entry::getKey))
                .containsExactlyInAnyOrderElementsOf(named);
    }

    /** Every verb, as people type it after {@code ashlar}. */
    private static Map<String, CommandLine> verbs(CommandLine line) {
        Map<String, CommandLine> verbs = new TreeMap<>();
        boolean isVerb = line.getSubcommands().isEmpty() || talksToNodes(line);
        if (isVerb && !line.getCommandSpec().helpCommand()) {
            verbs.put(line.getCommandSpec().qualifiedName().substring("ashlar ".length()), line);
        }
        line.getSubcommands().values().forEach(command -> verbs.putAll(verbs(command)));
        return verbs;
    }

    private static boolean talksToNodes(CommandLine verb) {
        return verb.getCommandSpec().findOption("--api") != null;
    }

    /** Protects people who learn from examples: each verb has one, in its help. */
    @Test
    void everyVerbHasAnExampleInItsHelp() {
        verbs(Main.commandLine())
                .forEach((name, verb) ->
                        assertThat(verb.getUsageMessage())
                                .as(name)
                                .contains("Examples:", "  ashlar " + name));
    }

    /** Protects data from a slip of the finger: what takes something away can be tried first. */
    @Test
    void whatDeletesCanBeTriedAndAsks() {
        for (Map.Entry<String, CommandLine> verb : verbs(Main.commandLine()).entrySet()) {
            String name = verb.getKey();
            boolean takesAway = name.matches(".*(delete|remove|unmap|clear-.*|purge|wipe-node)");
            if (takesAway) {
                assertThat(verb.getValue().getCommandSpec().optionsMap())
                        .as(name)
                        .containsKeys("--dry-run", "--yes");
            }
        }
    }

    static Stream<String> examples() {
        Stream<String> inHelp =
                verbs(Main.commandLine()).values().stream()
                        .flatMap(verb -> Stream.of(verb.getCommandSpec().usageMessage().footer()))
                        .map(line -> line.strip().replace("%%", "%"));
        return Stream.concat(Examples.all().stream(), inHelp)
                .distinct()
                // These act on this machine or need a whole cluster; SetupTest, PackageIT,
                // SecureClusterIT, RecoveryIT, BackupIT, CheckIT and BenchIT run them.
                .filter(line ->
                        !line.matches(
                                "ashlar (dev|check|bench|backup extract|key create|log(in|out)|cluster (init|secure)|node (join|rejoin|enroll|run)|recovery start).*"));
    }

    /** Protects people and programs: what an example sends is what the contract takes. */
    @ParameterizedTest
    @MethodSource("examples")
    void examplesDoWhatTheContractSays(String example) throws IOException {
        List<String> words = new ArrayList<>(Arrays.asList(example.split(" +#")[0].split(" ")));
        words.removeFirst();
        words.replaceAll(word ->
                word.matches(".*\\.(img|ash|ova|backup|repokey|zip)")
                        ? files.resolve(word).toString()
                        : word);
        if (example.matches("ashlar volume import [^-].*")) {
            writeContents(Path.of(words.get(2)));
        }
        CommandLine line = Main.commandLine(words.toArray(String[]::new));
        CommandLine verb = line;
        for (String word : words) {
            verb = verb.getSubcommands().getOrDefault(word, verb);
        }
        if (verb.getCommandSpec().findOption("--yes") != null && !words.contains("--yes")) {
            words.add("--yes");
        }
        if (talksToNodes(verb)) {
            words.addAll(List.of("--api", "http://127.0.0.1:" + server.getAddress().getPort()));
            words.addAll(words.contains("-o") ? List.of() : List.of("-o", "json"));
        }
        StringWriter err = new StringWriter();
        line.setOut(new PrintWriter(new StringWriter())).setErr(new PrintWriter(err, true));
        InputStream before = System.in;
        System.setIn(
                new ByteArrayInputStream(
                        words.contains("64MiB")
                                ? new byte[64 << 20]
                                : "correct-horse-1\n".getBytes(StandardCharsets.UTF_8)));
        try {
            assertThat(line.execute(words.toArray(String[]::new))).as(err.toString()).isZero();
        } finally {
            System.setIn(before);
        }
        assertThat(requests.isEmpty()).isEqualTo(!talksToNodes(verb));
        String name = verb.getCommandSpec().qualifiedName().substring("ashlar".length()).strip();
        requests.forEach(request -> check(name, request));
    }

    /** A stream of one block, or the block itself. */
    private static void writeContents(Path file) throws IOException {
        Payload block = Payload.of("Ashlar! ".repeat(512).getBytes(StandardCharsets.US_ASCII));
        try (OutputStream out = Files.newOutputStream(file)) {
            if (file.toString().endsWith(".img")) {
                out.write(block.array());
                return;
            }
            if (file.toString().endsWith(".ova")) {
                String disk = "<Disk ovf:diskId='empty' ovf:capacity='8192'/>";
                out.write(new TestOva().add("vm.ovf", TestOva.descriptor("", disk)).tar());
                return;
            }
            StreamHeader.Snapshot snapshot = new StreamHeader.Snapshot(new UUID(1, 2), "tuesday");
            StreamWriter writer =
                    StreamWriter.begin(
                            out,
                            new StreamHeader(
                                    new UUID(1, 1),
                                    0,
                                    8192,
                                    512,
                                    "db",
                                    snapshot,
                                    Optional.empty()));
            writer.data(0, block);
            writer.zeros(4096, 4096);
            writer.end();
        }
    }

    private static void check(String verb, Request request) {
        for (Map.Entry<String, JsonNode> path : DOCUMENT.path("paths").properties()) {
            String pattern = path.getKey().replaceAll("\\{[^}]*}", "[^/]+");
            JsonNode operation = path.getValue().path(request.method().toLowerCase(Locale.ROOT));
            if (request.uri().getRawPath().matches(pattern) && !operation.isMissingNode()) {
                assertThat(operation.path("x-ashlar-verbs").valueStream().map(JsonNode::asString))
                        .as("%s", request)
                        .contains(verb);
                checkBody(operation.path("requestBody"), request.body());
                checkQuery(operation, request.uri().getRawQuery());
                return;
            }
        }
        throw new AssertionError("the contract does not know " + request);
    }

    private static void checkBody(JsonNode expected, String body) {
        if (expected.isMissingNode()) {
            assertThat(body).isEmpty();
            return;
        }
        if (!expected.path("content").has("application/json")) {
            return; // a piece of a volume
        }
        ObjectNode schema = MAPPER.createObjectNode();
        schema.set("components", DOCUMENT.path("components"));
        schema.set(
                "$ref",
                expected.path("content").path("application/json").path("schema").path("$ref"));
        assertThat(
                        SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                                .getSchema(schema)
                                .validate(MAPPER.readTree(body)))
                .as(body)
                .isEmpty();
    }

    private static void checkQuery(JsonNode operation, String query) {
        if (query == null) {
            return;
        }
        List<String> known = new ArrayList<>();
        for (JsonNode parameter : operation.path("parameters")) {
            JsonNode resolved =
                    parameter.has("$ref")
                            ? DOCUMENT.at(parameter.path("$ref").asString().substring(1))
                            : parameter;
            known.add(resolved.path("name").asString());
        }
        for (String part : query.split("&")) {
            assertThat(known).contains(part.split("=")[0]);
        }
    }

    /** Protects readers of the manual: each verb has a page that tells its options and examples. */
    @Test
    void everyVerbHasAManualPage() {
        Map<String, String> pages = ManualPages.pages();
        verbs(Main.commandLine())
                .forEach((name, verb) -> {
                    String page = pages.get("ashlar-" + name.replace(' ', '-') + ".1");
                    assertThat(page).as(name).contains(".SH NAME", ".SH SYNOPSIS", ".SH EXAMPLES");
                    if (talksToNodes(verb)) {
                        assertThat(page).as(name).contains("\\-\\-api URL");
                    }
                });
        assertThat(pages.get("ashlar.1")).contains("EXIT CODES", "ashlar\\-volume (1)");
    }
}

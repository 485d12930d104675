package io.ashlar.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.StreamKey;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A node with the volume {@code db}, which can be exported, and one that is being imported, as far
 * as the command uses them.
 */
public final class FakeCluster implements AutoCloseable {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final Pattern SNAPSHOT =
            Pattern.compile("/v1/volumes/db/snapshots/([^/]+)(/extents|/data)?");
    private static final Pattern IMPORT = Pattern.compile("/v1/volumes/([^/]+)/import(/[a-z]+)?");

    /** What {@code db} contains, in all its snapshots. */
    public byte[] contents = new byte[0];

    /** Data from here on is refused, as if the export was interrupted. */
    public long readableBytes = Long.MAX_VALUE;

    /** Snapshots of {@code db}. */
    public final Map<String, UUID> snapshots = new TreeMap<>();

    /** What it seals streams with. */
    public ClusterKeys keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));

    /** Volumes as they are told, by name. */
    public final Map<String, String> volumes = new HashMap<>();

    /** What an import has written. */
    public byte[] imported = new byte[0];

    public Runnable onImportBegun = () -> {};

    /** Runs for each request of an import after the first. */
    public Runnable onImportRequest = () -> {};

    /** What each import has written, by volume. */
    public final Map<String, byte[]> importedByVolume = new HashMap<>();

    /** Fixed responses, by path. */
    public final Map<String, String> answers = new HashMap<>();

    /** The paths whose requests are refused. */
    public final Set<String> refused = new HashSet<>();

    /** How far an import is that was interrupted. */
    public long importedBytes;

    /** Requests that change something, with their bodies. */
    public final List<String> changes = new ArrayList<>();

    public final StringWriter out = new StringWriter();
    public final StringWriter err = new StringWriter();
    private final HttpServer server;

    public FakeCluster() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::handle);
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** Runs a verb against it; gives the exit code. */
    public int ashlar(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--api", "http://127.0.0.1:" + port()));
        var line = Main.commandLine(arguments);
        line.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        return line.execute(all.toArray(String[]::new));
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getPath();
        byte[] body = exchange.getRequestBody().readAllBytes();
        Map<String, String> query = new HashMap<>();
        if (exchange.getRequestURI().getQuery() != null) {
            for (String each : exchange.getRequestURI().getQuery().split("&")) {
                query.put(each.split("=")[0], each.split("=")[1]);
            }
        }
        if (!method.equals("GET") && !path.endsWith("/data") && !path.endsWith("/position")) {
            changes.add(
                    method
                            + " "
                            + exchange.getRequestURI()
                            + " "
                            + new String(body, StandardCharsets.UTF_8));
        }
        Matcher snapshot = SNAPSHOT.matcher(path);
        Matcher target = IMPORT.matcher(path);
        if (refused.contains(path)) {
            answer(exchange, 409, refusal());
        } else if (answers.containsKey(path)) {
            answer(exchange, 200, answers.get(path));
        } else if (snapshot.matches()) {
            snapshot(exchange, method, snapshot.group(1), snapshot.group(2), query);
        } else if (target.matches()) {
            if (target.group(2) != null) {
                onImportRequest.run();
            }
            imports(exchange, target.group(2), query, body);
            if (target.group(2) == null) {
                importedByVolume.put(target.group(1), imported);
            }
        } else if (path.equals("/v1/stream-keys")) {
            boolean hasKey = keys.newest().isPresent();
            String made = hasKey ? streamKey(StreamKey.create(keys)) : refusal();
            answer(exchange, hasKey ? 201 : 409, made);
        } else if (path.equals("/v1/stream-keys/open")) {
            openStreamKey(exchange, MAPPER.readTree(body));
        } else if (path.equals("/v1/snapshots") && method.equals("POST")) {
            snapshots.put(MAPPER.readTree(body).path("name").asString(), UUID.randomUUID());
            answer(exchange, 201, "[]");
        } else if (path.equals("/v1/snapshots")) {
            answer(exchange, 200, query.get("volume").equals("db") ? "[{}]" : "[]");
        } else if (path.startsWith("/v1/volumes/")) {
            String volume = volumes.get(path.substring("/v1/volumes/".length()));
            answer(exchange, volume == null ? 404 : 200, volume == null ? refusal() : volume);
        } else {
            answer(exchange, 404, refusal());
        }
    }

    private static String streamKey(StreamKey key) {
        return "{\"key\": \"%s\", \"sealed\": \"%s\", \"secret\": \"%s\"}"
                .formatted(
                        key.sealed().key(),
                        Base64.getEncoder().encodeToString(key.sealed().box().toByteArray()),
                        Base64.getEncoder().encodeToString(key.key().reveal()));
    }

    private void openStreamKey(HttpExchange exchange, JsonNode request) throws IOException {
        Sealed sealed =
                new Sealed(
                        new KeyId(Long.parseUnsignedLong(request.path("key").asString(), 16)),
                        Payload.of(Base64.getDecoder().decode(request.path("sealed").asString())));
        Optional<Secret> key = StreamKey.open(keys, sealed);
        answer(
                exchange,
                key.isPresent() ? 200 : 409,
                key.isPresent() ? streamKey(new StreamKey(key.get(), sealed)) : refusal());
    }

    private static String refusal() {
        return "{\"code\": \"refused\", \"message\": \"it is refused\", \"remedy\": \"begin anew\"}";
    }

    private void snapshot(
            HttpExchange exchange,
            String method,
            String name,
            String what,
            Map<String, String> query)
            throws IOException {
        UUID id =
                snapshots.entrySet().stream()
                        .filter(each ->
                                each.getKey().equals(name)
                                        || each.getValue().toString().equals(name))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(null);
        if (id == null) {
            answer(exchange, 404, refusal());
        } else if (method.equals("DELETE")) {
            snapshots.remove(name);
            answer(exchange, 204, "");
        } else if (what == null) {
            answer(
                    exchange,
                    200,
                    "{\"volume\": \"db\", \"name\": \"%s\", \"id\": \"%s\", \"bytes\": %d}"
                            .formatted(name, id, contents.length));
        } else if (what.equals("/extents")) {
            long offset = Long.parseLong(query.get("offset"));
            answer(
                    exchange,
                    200,
                    "{\"extents\": [{\"offset\": %d, \"length\": %d, \"kind\": \"data\"}]}"
                            .formatted(offset, contents.length - offset));
        } else {
            int offset = Integer.parseInt(query.get("offset"));
            int length = Integer.parseInt(query.get("length"));
            if (offset + length > readableBytes) {
                answer(exchange, 409, refusal());
                return;
            }
            byte[] piece = Arrays.copyOfRange(contents, offset, offset + length);
            exchange.getResponseHeaders()
                    .add("Ashlar-Crc32c", String.format("%08x", Crc32c.of(piece, 0, length)));
            answer(exchange, 200, piece);
        }
    }

    private void imports(HttpExchange exchange, String what, Map<String, String> query, byte[] body)
            throws IOException {
        if (what == null && exchange.getRequestMethod().equals("POST")) {
            JsonNode request = MAPPER.readTree(body);
            if (importedBytes == 0) {
                imported = new byte[request.path("bytes").asInt()];
                onImportBegun.run();
            }
            answer(
                    exchange,
                    200,
                    "{\"volume\": \"v\", \"stream\": %s, \"isReady\": true, \"position\": %d}"
                            .formatted(request.path("stream"), importedBytes));
        } else {
            if ("/data".equals(what)) {
                int offset = Integer.parseInt(query.get("offset"));
                byte[] data =
                        body.length > 0 ? body : new byte[Integer.parseInt(query.get("length"))];
                System.arraycopy(data, 0, imported, offset, data.length);
            }
            answer(
                    exchange,
                    "/finish".equals(what) ? 200 : 204,
                    "/finish".equals(what) ? "{}" : "");
        }
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        answer(exchange, status, body.getBytes(StandardCharsets.UTF_8));
    }

    private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}

package io.ashlar.systemtests.cluster;

import io.ashlar.api.ApiClient;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.TlsContexts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One node's administration interface, as a program outside sees it. */
public final class NodeApi {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final Pattern SAMPLE =
            Pattern.compile("(?m)^([a-zA-Z_:][\\w:]*(?:\\{[^}]*})?) ([-+.\\deENaInf]+)$");

    private final ApiClient client;
    private final String token;
    private final URI base;

    public NodeApi(URI base) {
        this(base, TlsContexts.none(), "");
    }

    private NodeApi(URI base, SSLContext tls, String token) {
        this.base = base;
        this.client = new ApiClient(tls, TIMEOUT);
        this.token = token;
    }

    /** With the CA and the token of a login file. */
    public static NodeApi secure(URI base, Path loginFile) {
        JsonNode login = MAPPER.readTree(loginFile);
        try {
            return new NodeApi(
                    base,
                    TlsContexts.trusting(
                            login.path("ca").asString().getBytes(StandardCharsets.US_ASCII)),
                    login.path("token").asString());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(loginFile + " has no CA", e);
        }
    }

    public JsonNode status() throws IOException, InterruptedException {
        return get("/v1/status");
    }

    /** What the node says that it answers: an OpenAPI document. */
    public JsonNode contract() throws IOException, InterruptedException {
        return get("/v1/openapi.json");
    }

    /** Every volume; not all that {@link #volume} tells of one. */
    public JsonNode volumes() throws IOException, InterruptedException {
        return get("/v1/volumes");
    }

    public JsonNode volume(String name) throws IOException, InterruptedException {
        return get("/v1/volumes/" + name);
    }

    /** Begins a deep scrub of everything, and has it wait at once: no command is that fast. */
    public long startPausedScrub() throws IOException, InterruptedException {
        JsonNode job = change("POST", "/v1/jobs", "{\"kind\": \"SCRUB\", \"deep\": true}");
        long id = job.path("id").asLong();
        change("POST", "/v1/jobs/" + id + "/pause", "");
        return id;
    }

    /** Moves a volume's ownership; answers when the new owner serves. */
    public JsonNode move(String volume, int node) throws IOException, InterruptedException {
        return change("POST", "/v1/volumes/" + volume + "/move", "{\"node\": %d}".formatted(node));
    }

    /** Any change, as {@code docs/api.md} lists them. */
    public JsonNode change(String method, String path, String body)
            throws IOException, InterruptedException {
        return MAPPER.readTree(text(method, path, body.isEmpty() ? null : MAPPER.readTree(body)));
    }

    public JsonNode node(int node) throws IOException, InterruptedException {
        return get("/v1/nodes/" + node);
    }

    public JsonNode job(long job) throws IOException, InterruptedException {
        return get("/v1/jobs/" + job);
    }

    public JsonNode scrub() throws IOException, InterruptedException {
        return get("/v1/scrub");
    }

    public JsonNode placementGroups() throws IOException, InterruptedException {
        return get("/v1/placement-groups");
    }

    /** The digest of every chunk of a group that is not all zeros, on this node's own devices. */
    public Map<String, String> digests(String group) throws IOException, InterruptedException {
        Map<String, String> digests = new TreeMap<>();
        for (JsonNode chunk : chunks(group, false)) {
            digests.put(chunk.path("chunk").asString(), chunk.path("digest").asString());
        }
        return digests;
    }

    /** How many blocks of 4 KiB this node stores, of volumes from this id on. */
    public long storedBlocks(long firstVolume) throws IOException, InterruptedException {
        long blocks = 0;
        for (JsonNode group : placementGroups()) {
            for (JsonNode chunk : chunks(group.path("id").asString(), true)) {
                String volume = chunk.path("chunk").asString().replaceAll("^vol|/.*", "");
                if (Long.parseLong(volume) >= firstVolume) {
                    blocks += chunk.path("blocks").asLong();
                }
            }
        }
        return blocks;
    }

    private List<JsonNode> chunks(String group, boolean isCounted)
            throws IOException, InterruptedException {
        List<JsonNode> chunks = new ArrayList<>();
        String after = "";
        while (true) {
            JsonNode page =
                    get(
                            "/v1/placement-groups/%s/digest?blocks=%s%s"
                                    .formatted(group, isCounted, after));
            page.path("chunks").forEach(chunks::add);
            JsonNode next = page.path("next");
            if (next.isMissingNode() || next.isNull()) {
                return chunks;
            }
            after = "&after=" + next.asString();
        }
    }

    /** Samples of the Prometheus page, by name and labels. */
    public Map<String, Double> metrics() throws IOException, InterruptedException {
        Map<String, Double> samples = new LinkedHashMap<>();
        Matcher matcher = SAMPLE.matcher(text("GET", "/metrics", null));
        while (matcher.find()) {
            samples.put(matcher.group(1), parse(matcher.group(2)));
        }
        return samples;
    }

    /** The sum of a metric's samples, whatever their labels; 0 if there is none. */
    public double metric(String name) throws IOException, InterruptedException {
        double sum = 0;
        for (var sample : metrics().entrySet()) {
            String key = sample.getKey();
            if (key.equals(name) || key.startsWith(name + "{")) {
                sum += sample.getValue();
            }
        }
        return sum;
    }

    private static double parse(String value) {
        return switch (value) {
            case "+Inf" -> Double.POSITIVE_INFINITY;
            case "-Inf" -> Double.NEGATIVE_INFINITY;
            default -> Double.parseDouble(value);
        };
    }

    /** Any question, as {@code docs/api.md} lists them. */
    public JsonNode get(String path) throws IOException, InterruptedException {
        return MAPPER.readTree(text("GET", path, null));
    }

    /** The body of a binary response; empty if it has none. */
    byte[] bytes(String path) throws IOException, InterruptedException {
        return body(send("GET", path, null));
    }

    private String text(String method, String path, JsonNode body)
            throws IOException, InterruptedException {
        Response response = send(method, path, body);
        Seen.note(
                method + " " + response.uri(), new String(response.body(), StandardCharsets.UTF_8));
        return new String(body(response), StandardCharsets.UTF_8);
    }

    private Response send(String method, String path, JsonNode body)
            throws IOException, InterruptedException {
        return client.send(base, new Request(method, path, body, TIMEOUT).token(token));
    }

    private static byte[] body(Response response) throws IOException {
        if (!response.isSuccess()) {
            throw new IOException(
                    "%s answered %d: %s"
                            .formatted(
                                    response.uri(),
                                    response.status(),
                                    new String(response.body(), StandardCharsets.UTF_8)));
        }
        return response.body();
    }
}

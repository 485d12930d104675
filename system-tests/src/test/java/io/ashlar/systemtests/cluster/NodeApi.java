package io.ashlar.systemtests.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One node's administration interface, as a program outside sees it. */
public final class NodeApi {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final Pattern SAMPLE =
            Pattern.compile("(?m)^([a-zA-Z_:][\\w:]*(?:\\{[^}]*})?) ([-+.\\deENaInf]+)$");

    private final HttpClient http;
    private final String token;
    private final URI base;

    public NodeApi(URI base) {
        this(base, HttpClient.newBuilder(), "");
    }

    private NodeApi(URI base, HttpClient.Builder client, String token) {
        this.base = base;
        this.http = client.connectTimeout(TIMEOUT).build();
        this.token = token;
    }

    /** With the CA and the token of a login file. */
    public static NodeApi secure(URI base, Path loginFile) {
        JsonNode login = MAPPER.readTree(loginFile);
        try {
            return new NodeApi(
                    base,
                    HttpsClients.trusting(login.path("ca").asString()),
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
        HttpRequest.Builder request =
                request(path)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body));
        return MAPPER.readTree(send(request.build()));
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
        Matcher matcher = SAMPLE.matcher(text("/metrics"));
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
        return MAPPER.readTree(text(path));
    }

    /** The body of a binary response; empty if it has none. */
    byte[] bytes(String path) throws IOException, InterruptedException {
        HttpResponse<byte[]> response =
                http.send(request(path).build(), HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() / 100 != 2) {
            throw failure(response, new String(response.body(), StandardCharsets.UTF_8));
        }
        return response.body();
    }

    private static IOException failure(HttpResponse<?> response, String body) {
        return new IOException(
                "%s answered %d: %s".formatted(response.uri(), response.statusCode(), body));
    }

    private String text(String path) throws IOException, InterruptedException {
        return send(request(path).build());
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(base.resolve(path)).timeout(TIMEOUT);
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    private String send(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        Seen.note(request.method() + " " + request.uri(), response.body());
        if (response.statusCode() / 100 != 2) {
            throw failure(response, response.body());
        }
        return response.body();
    }
}

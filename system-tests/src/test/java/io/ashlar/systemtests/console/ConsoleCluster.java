package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.backup.S3Server;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A secure development cluster whose console a test uses. */
final class ConsoleCluster implements AutoCloseable {
    static final String NETWORK = "127.0.38.";

    /** For screenshots and logs. */
    static final Path OUTPUT = Path.of(System.getProperty("ashlar.target"), "console");

    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Duration TIMEOUT = Duration.ofMinutes(6);

    /** A repository with the nodes' own credentials finds these, and asks no metadata service. */
    private static final Map<String, String> NODE_ENVIRONMENT =
            Map.of(
                    "ASHLAR_NO_BUILD",
                    "1",
                    "AWS_EC2_METADATA_DISABLED",
                    "true",
                    "AWS_ACCESS_KEY_ID",
                    S3Server.KEY_ID,
                    "AWS_SECRET_ACCESS_KEY",
                    S3Server.SECRET);

    final DevCluster nodes;
    private final DevCluster.Site site;
    private String url;
    private NodeApi api;

    /**
     * @param firstHost the last number of the address of node 1
     */
    ConsoleCluster(Path directory, int firstHost) {
        site = new DevCluster.Site(List.of(), NETWORK, firstHost);
        nodes =
                new DevCluster(
                        HOME,
                        directory,
                        site,
                        Integer.getInteger("ashlar.portOffset", 0),
                        List.of(),
                        Map.of());
    }

    /** Starts the nodes that are down. */
    void start(String... options) throws IOException, InterruptedException {
        String welcome =
                run(
                        NODE_ENVIRONMENT,
                        List.of(
                                "dev",
                                "--secure",
                                "--event-loops=" + DevCluster.EVENT_LOOPS,
                                "--detach",
                                "--dir=" + nodes.directory(),
                                "--address=" + site.address(1),
                                "--port-offset=" + nodes.portOffset()),
                        options);
        Matcher address = Pattern.compile("console +(https://\\S+)").matcher(welcome);
        assertThat(address.find()).as(welcome).isTrue();
        url = address.group(1);
        api =
                NodeApi.secure(
                        URI.create(nodes.apiUrl(1).replace("http:", "https:")),
                        nodes.directory().resolve("login.json"));
    }

    String url(String page) {
        return url + "#/" + page;
    }

    String manualUrl(String page) {
        return url + "manual/" + page;
    }

    JsonNode ashlar(String... words) throws IOException, InterruptedException {
        String login = nodes.directory().resolve("login.json").toString();
        return JsonMapper.shared()
                .readTree(
                        run(
                                Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_LOGIN", login),
                                List.of(words),
                                "-o",
                                "json"));
    }

    /** What the API has at a path below {@code /v1}. */
    JsonNode get(String path) throws IOException, InterruptedException {
        return api.get("/v1/" + path);
    }

    /** Changes something behind the browser's back. The body may have single quotes. */
    JsonNode change(String method, String path, String body)
            throws IOException, InterruptedException {
        return api.change(method, "/v1/" + path, body.replace('\'', '"'));
    }

    /** Creates a token, and enters it on the login page. */
    void logIn(Browser browser, String name, String role) throws IOException, InterruptedException {
        browser.type(
                "API token",
                ashlar("token", "create", name, "--role", role).path("secret").asString());
        browser.click("Log in");
        browser.awaitText("header", name + " (" + role + ")");
    }

    private static String run(
            Map<String, String> environment, List<String> words, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(HOME.resolve("bin/ashlar").toString()));
        command.addAll(words);
        command.addAll(List.of(options));
        return Program.run(TIMEOUT, environment, command).orThrow().output();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (nodes) {
            nodes.keepLogs(OUTPUT.resolve(nodes.directory().getFileName()));
        }
    }
}

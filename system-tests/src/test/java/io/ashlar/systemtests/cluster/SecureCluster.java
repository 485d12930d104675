package io.ashlar.systemtests.cluster;

import io.ashlar.api.ApiClient;
import io.ashlar.api.TlsContexts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** A development cluster with TLS and tokens. */
public final class SecureCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path home;
    private final DevCluster.Site site;
    private final DevCluster nodes;

    public SecureCluster(Path home, Path directory, DevCluster.Site site) {
        this.home = home;
        this.site = site;
        this.nodes = new DevCluster(home, directory, site, 0, List.of(), Map.of());
    }

    public void start() throws IOException, InterruptedException {
        nodes.dev(
                "--detach",
                "--secure",
                "--address=" + address(1),
                "--heap=512m",
                "--devices=" + DevCluster.DEVICES,
                "--event-loops=" + DevCluster.EVENT_LOOPS);
    }

    public String address(int node) {
        return site.address(node);
    }

    public Path caFile() {
        return nodes.directory().resolve("node1/tls/ca.crt");
    }

    public void kill(int node) throws IOException, InterruptedException {
        nodes.killNode(node);
    }

    public void restart(int node) throws IOException, InterruptedException {
        nodes.startNode(node);
    }

    /** Runs an {@code ashlar} command line without quoting as an admin; returns its output. */
    public String run(String commandLine) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(commandLine.split(" +")));
        command.set(0, home.resolve("bin/ashlar").toString());
        Map<String, String> environment =
                Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_LOGIN", login().toString());
        return Program.run(TIMEOUT, environment, command).orThrow().output().strip();
    }

    public String adminToken() {
        return JsonMapper.shared().readTree(login()).path("token").asString();
    }

    public Path login() {
        return nodes.directory().resolve("login.json");
    }

    public JsonApi api(int node, String token) throws IOException, GeneralSecurityException {
        return new JsonApi(
                new ApiClient(
                        TlsContexts.trusting(Files.readAllBytes(caFile())), Duration.ofSeconds(30)),
                nodes.apiUrl(node).replace("http:", "https:") + "/v1",
                Map.of("Authorization", "Bearer " + token));
    }

    /** Keeps the nodes' logs beside the cluster's directory, and deletes the rest. */
    @Override
    public void close() throws IOException, InterruptedException {
        nodes.keepLogs(nodes.directory().getParent());
        nodes.destroy();
    }
}

package io.ashlar.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A real Prometheus that scrapes three nodes, with the configuration and rules that we ship. */
final class Prometheus {
    static final Path SHIPPED = Path.of(System.getProperty("ashlar.home"), "deploy/monitoring");

    private final Process process;
    private final NodeApi api;

    Prometheus(Path directory, Machines machines, String token) throws IOException {
        Files.createDirectories(directory);
        String configuration = Files.readString(SHIPPED.resolve("prometheus.yml"));
        for (int node = 1; node <= 3; node++) {
            configuration = configuration.replace("192.0.2." + node + ":7480", machines.api(node));
        }
        assertThat(configuration).doesNotContain("192.0.2.");
        Files.writeString(directory.resolve("prometheus.yml"), configuration.replace("15s", "3s"));
        Files.copy(SHIPPED.resolve("alerts.yml"), directory.resolve("alerts.yml"));
        Files.copy(machines.file(1, "etc/tls/ca.crt"), directory.resolve("ashlar-ca.crt"));
        Files.writeString(directory.resolve("ashlar-viewer.token"), token + "\n");
        String address = machines.ip(9) + ":" + machines.port(9, 9090).getPort();
        api = new NodeApi(URI.create("http://" + address));
        process =
                Program.start(
                        Map.of(),
                        List.of(
                                "prometheus",
                                "--config.file=" + directory.resolve("prometheus.yml"),
                                "--storage.tsdb.path=" + directory.resolve("data"),
                                "--web.listen-address=" + address),
                        directory.resolve("output"),
                        directory.resolve("errors"));
    }

    /** The samples of an instant query. */
    JsonNode query(String expression) throws IOException, InterruptedException {
        return api.get(
                        "/api/v1/query?query="
                                + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .path("data")
                .path("result");
    }

    void stop() throws InterruptedException {
        Program.end(process);
    }
}

package io.ashlar.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Health, metrics, alerts and support bundles of a secure cluster, judged by Prometheus. */
@Tag("interfaces")
@Tag("needs.prometheus")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MonitoringIT {
    private static final String HOST = "iqn.2001-04.org.example:owner";
    private static final String CHAP_SECRET = "correct-horse-1";

    @TempDir private static Path root;
    private static Machines machines;
    private static Prometheus prometheus;
    private static String viewerToken;

    @BeforeAll
    static void start() throws Exception {
        machines = new Machines(root, "127.0.38.");
        machines.init().orThrow();
        machines.start(1);
        for (int node = 2; node <= 3; node++) {
            machines.setUp(node, "node", "join", "--token", machines.joinToken(1)).orThrow();
        }
        machines.start(2, 3);
        machines.awaitHealthy(3);
        viewerToken =
                machines.json(1, "token", "create", "prometheus", "--role=viewer")
                        .path("secret")
                        .asString();
        prometheus = new Prometheus(root.resolve("prometheus"), machines, viewerToken);
    }

    @AfterAll
    static void stop() throws Exception {
        machines.killAll();
        if (prometheus != null) {
            prometheus.stop();
        }
    }

    @Test
    @Order(1)
    void promtoolAcceptsTheConfigurationAndTheRulesPassTheirTests() throws Exception {
        promtool("check", "config", root.resolve("prometheus/prometheus.yml").toString());
        promtool("test", "rules", Prometheus.SHIPPED.resolve("alerts-test.yml").toString());
    }

    private static void promtool(String verb, String what, String file) throws Exception {
        Program.run(Machines.TIMEOUT, "promtool", verb, what, file).orThrow();
    }

    @Test
    @Order(2)
    void everyQueryOfTheDashboardAndEveryMetricOfTheRulesHasData() throws Exception {
        machines.json(1, "scrub", "start");
        List<String> queries = new ArrayList<>(dashboardQueries());
        assertThat(queries).hasSizeGreaterThan(20);
        Pattern.compile("(?<![:\\w])ashlar_\\w+")
                .matcher(Files.readString(Prometheus.SHIPPED.resolve("alerts.yml")))
                .results()
                .map(MatchResult::group)
                .forEach(queries::add);

        VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(1, 1));
        try (MultipathClient host = machines.attachNew("busy")) {
            load.fill(host);
            load.start(host);
            machines.stop(3); // for a condition
            for (String query : queries) {
                Waiting.until("data for " + query, Machines.TIMEOUT, () -> hasData(query));
            }
            load.stop(Machines.TIMEOUT);
        }
    }

    private static List<String> dashboardQueries() throws IOException {
        JsonNode dashboard =
                JsonMapper.shared()
                        .readTree(Files.readString(Prometheus.SHIPPED.resolve("dashboard.json")));
        return dashboard.findValues("expr").stream()
                .map(query ->
                        query.asString()
                                .replace("$job", "ashlar")
                                .replace("$__rate_interval", "1m"))
                .toList();
    }

    private static boolean hasData(String query) throws Exception {
        return prometheus
                .query(query)
                .valueStream()
                .anyMatch(sample -> !sample.path("value").path(1).asString().equals("NaN"));
    }

    @Test
    @Order(3)
    void promtoolObjectsOnlyToTwoReleasedNames() throws Exception {
        int owner = machines.json(1, "volume", "show", "busy").path("owner").asInt();
        String metrics = machines.asRoot(owner, "api", "GET", "/metrics").orThrow().output();
        assertThat(metrics).contains("ashlar_health_condition{", "ashlar_volume_bytes_total{");
        Path file = Files.writeString(root.resolve("metrics"), metrics);
        Program.Result lint =
                Program.run(
                        Machines.TIMEOUT,
                        "sh",
                        "-c",
                        "promtool check metrics < \"$0\"",
                        file.toString());
        // Micrometer chose these names, and released metrics are not renamed.
        assertThat((lint.errors() + lint.output()).lines().map(line -> line.split(" ", 2)[0]))
                .as("%s", lint)
                .containsExactly("process_cpu_time_ns_total", "system_cpu_count");
    }

    @Test
    @Order(4)
    void aNodeThatIsDownWarnsAndAlertsUntilItIsMuted() throws Exception {
        awaitHealth(1, "WARNING: NODE_DOWN, GROUPS_DEGRADED, QUORUM_AT_RISK\n");
        String alert =
                "ALERTS{alertname='AshlarHealthWarning', code='NODE_DOWN', subject='node/3'}";
        Waiting.until("an alert", Machines.TIMEOUT, () -> hasData(alert));

        machines.json(2, "health", "mute", "NODE_DOWN", "--subject=node/3", "--for=1h");
        machines.json(2, "health", "mute", "GROUPS_DEGRADED", "--for=1h");
        assertThat(awaitHealth(0, "OK\n")).contains("NODE_DOWN  node/3  (muted)");
        Waiting.until("no alert", Machines.TIMEOUT, () -> !hasData(alert));

        machines.json(1, "health", "unmute", "NODE_DOWN", "--subject=node/3");
        machines.json(1, "health", "unmute", "GROUPS_DEGRADED");
        awaitHealth(1, "WARNING: NODE_DOWN, GROUPS_DEGRADED, QUORUM_AT_RISK\n");
    }

    /** Returns the whole text. */
    private static String awaitHealth(int exitCode, String firstLine) throws Exception {
        Waiting.until(
                firstLine,
                Machines.TIMEOUT,
                () -> machines.asRoot(1, "health").output().startsWith(firstLine),
                () -> machines.asRoot(1, "health").toString());
        Program.Result result = machines.asRoot(1, "health");
        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        return result.output();
    }

    @Test
    @Order(5)
    void aSupportBundleHasNoSecrets() throws Exception {
        Path secretFile = Files.writeString(root.resolve("chap"), CHAP_SECRET);
        machines.json(1, "host", "create", HOST);
        machines.start(3);
        machines.awaitHealthy(3);
        machines.json(1, "host", "chap", HOST, "--secret-file=" + secretFile);
        machines.json(1, "volume", "create", "payroll", "--size=16MiB", "--encrypted");
        machines.asRoot(2, "token", "revoke", viewerToken, "--yes"); // the secret, not the name
        awaitHealth(0, "OK\n");

        Path file = root.resolve("bundle.zip");
        assertThat(machines.json(1, "support-bundle", file.toString()).path("missingNodes"))
                .isEmpty();
        assertThat(Files.getPosixFilePermissions(file))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(machines.asRoot(1, "support-bundle", file.toString()).errors())
                .contains("exists");
        Map<String, String> files = unzip(file);
        for (int node = 1; node <= 3; node++) {
            assertThat(files.get("node-" + node + "/node.log")).contains(" is up: iSCSI on ");
            assertThat(files.get("node-" + node + "/threads.txt")).contains("\"metadata-reserve\"");
            assertThat(files.get("node-" + node + "/metrics.txt")).contains("ashlar_device_used");
        }
        assertThat(files.get("cluster/status.json")).contains("payroll");
        assertThat(files.keySet()).noneMatch(name -> name.endsWith(".missing"));
        List<String> secrets = secrets();
        files.forEach((name, text) -> {
            assertThat(text).as(name).doesNotStartWith("{\"code\"");
            assertThat(secrets).as(name).noneMatch(text::contains);
        });
    }

    /** With every long word in the files of a node that only their owner may read. */
    private static List<String> secrets() throws IOException {
        List<String> secrets = new ArrayList<>(List.of(CHAP_SECRET, viewerToken));
        for (String name :
                List.of(
                        "etc/cluster.keys",
                        "etc/tls/ca.key",
                        "etc/tls/node.key",
                        "metadata/local.token")) {
            List<String> words =
                    Pattern.compile("[\\w+/-]{40,}")
                            .matcher(Files.readString(machines.file(2, name)))
                            .results()
                            .map(MatchResult::group)
                            .toList();
            assertThat(words).as(name).isNotEmpty();
            secrets.addAll(words);
        }
        return secrets;
    }

    private static Map<String, String> unzip(Path file) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (var zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }

    @Test
    @Order(6)
    void aLostMajorityIsCriticalAndNoAnswerIsUnknown() throws Exception {
        machines.kill(2);
        machines.kill(3);
        awaitHealth(2, "CRITICAL: NO_QUORUM, NODE_DOWN\n");
        Waiting.until(
                "an alert", Machines.TIMEOUT, () -> hasData("ALERTS{alertname='AshlarNoQuorum'}"));

        Path file = root.resolve("without-leader.zip");
        assertThat(machines.asRoot(1, "support-bundle", file.toString()).orThrow().errors())
                .contains("node 2 did not answer", "node 3 did not answer");
        assertThat(unzip(file).get("cluster/hosts.json")).contains(HOST);

        machines.kill(1);
        assertThat(machines.asRoot(1, "health").exitCode()).isEqualTo(3);
        assertThat(machines.asRoot(1, "health", "--no-such-option").exitCode()).isEqualTo(3);
    }
}

package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Chromium and {@code ashlar login} sign in through npm's oidc-provider. */
@Tag("console")
@Tag("needs.chromium-driver")
@Tag("needs.npm")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SingleSignOnIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String ISSUER =
            "http://"
                    + ConsoleCluster.NETWORK
                    + "99:"
                    + (9400 + Integer.getInteger("ashlar.portOffset", 0));

    @TempDir private static Path directory;
    private static ConsoleCluster cluster;
    private static Browser browser;
    private static Process provider;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ConsoleCluster(directory.resolve("dev"), 41);
        cluster.start();
        Program.run(TIMEOUT, "cp", "-r", HOME + "/console/src/test/provider", directory.toString())
                .orThrow();
        Path home = directory.resolve("provider");
        Program.run(
                        TIMEOUT,
                        HOME + "/bin/online",
                        "npm",
                        "ci",
                        "--prefix",
                        home.toString(),
                        "--ignore-scripts",
                        "--no-audit",
                        "--no-fund")
                .orThrow();
        provider =
                Program.start(
                        Map.of(),
                        List.of(
                                "node",
                                home + "/provider.js",
                                ISSUER,
                                cluster.url("").replace("#/", "")),
                        home.resolve("out"),
                        home.resolve("errors"));
        Waiting.until(
                "the provider listens",
                TIMEOUT,
                () -> Files.readString(home.resolve("out")).contains("ready"),
                () -> Files.readString(home.resolve("errors")));
        cluster.ashlar("project", "create", "web");
        cluster.ashlar(
                "sso",
                "set",
                ISSUER,
                "--client-id=ashlar",
                "--group=staff=viewer",
                "--group=storage=operator",
                "--group=web-team=operator:web");
        browser = new Browser(ConsoleCluster.NETWORK, directory);
    }

    @AfterAll
    static void stop() throws Exception {
        try (Browser _ = browser;
                ConsoleCluster _ = cluster) {
            if (provider != null) {
                Program.end(provider);
            }
        }
    }

    private static void signIn(String name) throws Exception {
        browser.open(cluster.url(""));
        browser.evaluate("sessionStorage.clear()");
        browser.reload();
        browser.click("Use single sign-on");
        browser.type("Name", name);
        browser.click("Sign in");
    }

    @ParameterizedTest
    @Order(1)
    @CsvSource({
        "expired,Expired JWT",
        "foreign-key,Invalid signature",
        "foreign-issuer,Unexpected JWT issuer",
        "foreign-audience,Unexpected JWT audience",
        "replayed,nonce",
        "unsigned,Signed ID token expected",
        "mallory,in no group"
    })
    void refusesASignIn(String name, String reason) throws Exception {
        signIn(name);
        browser.awaitText("[role=alert]", reason);
        assertThat(cluster.get("tokens").toString()).doesNotContain("sso");
    }

    @Test
    @Order(2)
    void groupsGiveTheRoleAndTheAuditLogNamesThePerson() throws Exception {
        signIn("resigned");
        browser.awaitText("header", "(operator)");
        signIn("alice");
        browser.awaitText("header", "sso.alice");
        assertThat(browser.evaluate("location.search")).isEqualTo("");
        browser.open(cluster.url("volumes"));
        browser.perform("Create volume", "Name", "db", "Size", "1MiB");
        assertThat(
                        cluster.get("audit")
                                .valueStream()
                                .filter(entry ->
                                        entry.path("action").asString().equals("POST /v1/volumes"))
                                .map(entry -> entry.path("user").asString()))
                .last()
                .asString()
                .matches("~alice#[0-9a-f]{16}");
    }

    @Test
    @Order(3)
    void theConsoleSavesTheProviderUnchanged() throws Exception {
        JsonNode before = cluster.ashlar("sso", "show");
        browser.open(cluster.url(""));
        browser.evaluate("sessionStorage.clear()");
        browser.reload();
        cluster.logIn(browser, "root", "admin");
        browser.go("Administration", "Settings");
        browser.openForm("Edit provider");
        assertThat(browser.value("Grants")).contains("web-team=operator:web");
        browser.complete("Session length", "2 h");
        JsonNode after = cluster.ashlar("sso", "show");
        assertThat(after.path("sessionSeconds").asInt()).isEqualTo(7_200);
        assertThat(after.path("grants")).isEqualTo(before.path("grants"));
    }

    @Test
    @Order(4)
    void theDeviceFlowLogsInAndOutlastsTheProvider() throws Exception {
        Map<String, String> environment =
                Map.of(
                        "ASHLAR_NO_BUILD",
                        "1",
                        "ASHLAR_LOGIN",
                        directory.resolve("bob.json").toString());
        Path output = directory.resolve("login.out");
        Path errors = directory.resolve("login.err");
        Process login =
                Program.start(
                        environment,
                        List.of(
                                HOME + "/bin/ashlar",
                                "login",
                                cluster.url("").replace("/#/", ""),
                                "--ca",
                                directory + "/dev/node1/tls/ca.crt",
                                "--sso"),
                        output,
                        errors);
        try {
            Waiting.until(
                    "it prints an address",
                    TIMEOUT,
                    () -> Files.readString(output).contains("confirm"),
                    () -> Files.readString(errors));
            browser.open(Files.readString(output).split(" ")[1]);
            browser.click("Continue");
            browser.type("Name", "bob");
            browser.click("Sign in");
            assertThat(login.waitFor(TIMEOUT)).isTrue();
            assertThat(login.exitValue()).as(Files.readString(errors)).isZero();
        } finally {
            Program.end(login);
        }

        Program.end(provider);
        JsonNode identity =
                JsonMapper.shared()
                        .readTree(
                                Program.run(
                                                TIMEOUT,
                                                environment,
                                                List.of(
                                                        HOME + "/bin/ashlar",
                                                        "api",
                                                        "GET",
                                                        "/v1/identity"))
                                        .orThrow()
                                        .output());
        assertThat(identity.path("project").asString()).isEqualTo("web");
        browser.open(cluster.url(""));
        browser.click("Log out");
        browser.click("Use single sign-on");
        browser.awaitText("[role=alert]", "cannot be used");
        assertThat(cluster.ashlar("sso", "show").path("grants")).hasSize(3);
        cluster.logIn(browser, "root2", "admin");
        browser.go("Administration", "Settings");
        browser.perform("Turn off");
        assertThat(cluster.get("sso").path("isOn").asBoolean()).isFalse();
    }
}

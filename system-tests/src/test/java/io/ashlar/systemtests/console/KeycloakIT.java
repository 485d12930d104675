package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chromium and {@code ashlar login} sign in through Keycloak. */
@Tag("console")
@Tag("needs.chromium-driver")
final class KeycloakIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String ADDRESS = ConsoleCluster.NETWORK + "98";
    private static final int PORT = 9410 + Integer.getInteger("ashlar.portOffset", 0);
    private static final String ISSUER = "http://" + ADDRESS + ":" + PORT + "/realms/staff";

    @TempDir private static Path directory;
    private static ConsoleCluster cluster;
    private static Browser browser;
    private static Process keycloak;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ConsoleCluster(directory.resolve("dev"), 51);
        cluster.start();
        Path output = directory.resolve("keycloak.out");
        Path errors = directory.resolve("keycloak.err");
        keycloak =
                Program.start(
                        Map.of("CONSOLE_URL", cluster.url("").replace("#/", "")),
                        List.of(
                                HOME + "/bin/keycloak",
                                directory + "/keycloak",
                                ADDRESS,
                                Integer.toString(PORT),
                                HOME
                                        + "/system-tests/src/test/resources/keycloak/staff-realm.json"),
                        output,
                        errors);
        Waiting.until(
                "Keycloak listens",
                TIMEOUT,
                () -> !keycloak.isAlive() || Files.readString(output).contains("Listening on"),
                () -> Files.readString(output));
        assertThat(keycloak.isAlive())
                .as(Files.readString(output) + Files.readString(errors))
                .isTrue();
        browser = new Browser(ConsoleCluster.NETWORK, directory);
        // Its first requests can take longer than a node waits.
        browser.open(ISSUER + "/.well-known/openid-configuration");
    }

    @AfterAll
    static void stop() throws Exception {
        try (Browser _ = browser;
                ConsoleCluster _ = cluster) {
            if (keycloak != null) {
                Program.end(keycloak);
            }
        }
    }

    private static void useClient(String... options) throws Exception {
        cluster.ashlar(
                Stream.concat(
                                Stream.of("sso", "set", ISSUER, "--group=storage=admin"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static void useSecret(String secret) throws Exception {
        useClient(
                "--client-id=confidential",
                "--scope=email",
                "--client-secret-file=" + Files.writeString(directory.resolve("secret"), secret));
    }

    private static void enterPassword(String name) throws Exception {
        browser.type("Username or email", name);
        browser.type("Password", "test");
        browser.click("Sign In");
    }

    private static void signInToConsole(String name) throws Exception {
        browser.clearCookies();
        browser.open(cluster.url(""));
        browser.evaluate("sessionStorage.clear()");
        browser.reload();
        browser.click("Use single sign-on");
        enterPassword(name);
    }

    private static void logIn(String name) throws Exception {
        Path output = directory.resolve("login.out");
        Path errors = directory.resolve("login.err");
        Process login =
                Program.start(
                        Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_LOGIN", directory + "/login.json"),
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
                    () -> !login.isAlive() || Files.readString(output).contains("confirm"),
                    () -> Files.readString(errors));
            assertThat(login.isAlive()).as(Files.readString(errors)).isTrue();
            browser.clearCookies();
            browser.open(Files.readString(output).split(" ", -1)[1]);
            enterPassword(name);
            browser.click("Yes");
            assertThat(login.waitFor(TIMEOUT)).isTrue();
            assertThat(login.exitValue()).as(Files.readString(errors)).isZero();
        } finally {
            Program.end(login);
        }
    }

    @Test
    void aPublicClientThatMustUsePkce() throws Exception {
        useClient("--client-id=public");

        signInToConsole("mallory");
        browser.awaitText("[role=alert]", "the provider sent 1: guests");
        signInToConsole("alice");
        browser.awaitText("header", "(admin)");
        logIn("alice");

        assertThat(
                        cluster.get("audit")
                                .valueStream()
                                .filter(entry ->
                                        entry.path("action")
                                                .asString()
                                                .equals("POST /v1/sso/tokens"))
                                .map(entry -> entry.path("user").asString())
                                .distinct())
                .singleElement()
                .asString()
                .startsWith("alice@example.com#");
    }

    @Test
    void aClientWithASecretWhoseGroupsAreOnlyInTheUserInfo() throws Exception {
        useSecret("a wrong secret");
        signInToConsole("alice");
        browser.awaitText("[role=alert]", "Invalid client");

        useSecret("the client's secret");
        signInToConsole("alice");
        browser.awaitText("header", "(admin)");
        browser.go("Administration", "Settings");
        browser.perform("Edit provider", "Session length", "2 h");
        assertThat(cluster.ashlar("sso", "show").path("scopes").toString())
                .isEqualTo("[\"email\"]");
        logIn("alice");
    }
}

package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import io.ashlar.systemtests.nvme.NvmeController;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An administrator's work in the console of a secure cluster, in order. No test may leave an
 * unexpected error in the browser's console. Screenshots go to {@code target/console}.
 */
@Tag("interfaces")
@Tag("needs.chromium-driver")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path SCREENSHOTS = Path.of(System.getProperty("ashlar.target"), "console");
    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final DevCluster.Site SITE = new DevCluster.Site(List.of(), "127.0.38.", 1);
    private static final String HOST = "iqn.2001-04.org.example:db1";
    private static final String NQN = "nqn.2014-08.org.example:db1";
    private static final String MARKUP = "<img/src='x'/onerror=alert(1)><b>bold</b>";

    @TempDir private static Path directory;
    private static DevCluster cluster;
    private static Browser browser;
    private static String console;

    @BeforeAll
    static void start() throws Exception {
        int offset = Integer.getInteger("ashlar.portOffset", 0);
        cluster = new DevCluster(HOME, directory.resolve("dev"), SITE, offset, List.of(), Map.of());
        String welcome = startNodes();
        Matcher address = Pattern.compile("console +(https://\\S+)").matcher(welcome);
        assertThat(address.find()).as(welcome).isTrue();
        console = address.group(1);
        browser = new Browser(SITE.network());
    }

    /** Starts those that are down, and returns what the command prints. */
    private static String startNodes() throws IOException, InterruptedException {
        return run(
                Map.of("ASHLAR_NO_BUILD", "1"),
                "dev",
                "--secure",
                "--event-loops=" + DevCluster.EVENT_LOOPS,
                "--detach",
                "--dir=" + cluster.directory(),
                "--address=" + SITE.address(1),
                "--port-offset=" + cluster.portOffset());
    }

    @AfterAll
    static void stop() throws Exception {
        try (DevCluster _ = cluster;
                Browser _ = browser) {
            cluster.keepLogs(SCREENSHOTS);
        }
    }

    @AfterEach
    void theBrowserHasLoggedNoError() {
        assertThat(browser.takeErrors()).isEmpty();
    }

    private static String run(Map<String, String> environment, String... words)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(HOME.resolve("bin/ashlar").toString()));
        command.addAll(List.of(words));
        return Program.run(TIMEOUT, environment, command).orThrow().output();
    }

    private static JsonNode ashlar(String... words) throws IOException, InterruptedException {
        String login = cluster.directory().resolve("login.json").toString();
        String[] all =
                Stream.concat(Stream.of(words), Stream.of("-o", "json")).toArray(String[]::new);
        return JsonMapper.shared()
                .readTree(run(Map.of("ASHLAR_NO_BUILD", "1", "ASHLAR_LOGIN", login), all));
    }

    private static void logIn(String name, String role) throws Exception {
        browser.type(
                "API token",
                ashlar("token", "create", name, "--role", role).path("secret").asString());
        browser.click("Log in");
        browser.awaitText("header", name + " (" + role + ")");
    }

    /** Also checks that the page fits a phone. */
    private static void screenshots(String name) throws Exception {
        browser.screenshot(SCREENSHOTS.resolve(name + ".png"));
        browser.resize(375, 740);
        browser.await(
                name + " fits a phone",
                () ->
                        Boolean.TRUE.equals(
                                browser.evaluate(
                                        "document.documentElement.scrollWidth <= innerWidth")));
        browser.screenshot(SCREENSHOTS.resolve(name + "-phone.png"));
        browser.resize(1280, 900);
    }

    @Test
    @Order(1)
    void logsInOnlyWithAValidToken() throws Exception {
        browser.open(console);
        browser.type("API token", "wrong");
        assertThat(browser.takeErrors()).isEmpty();
        browser.click("Log in");
        browser.awaitText("[role=alert]", "The token is malformed");
        assertThat(browser.takeErrors()).singleElement().asString().contains("401");
        screenshots("login");

        logIn("alice", "operator");
        browser.reload();
        browser.awaitText(".tiles", "Nodes up 3 of 3");
    }

    @Test
    @Order(2)
    void aFormShowsTheErrorAndRemedyAndKeepsItsInput() throws Exception {
        browser.click("Volumes");
        browser.click("Create volume");
        browser.type("Name", MARKUP);
        browser.type("Size", "64 MiB" + Keys.ENTER);
        browser.awaitText("dialog", "'" + MARKUP + "' is not a valid name. Give 1 to 63 letters");
        assertThat(browser.takeErrors()).singleElement().asString().contains("400");
        assertThat(browser.field("Size").getDomProperty("value")).isEqualTo("64 MiB");
        screenshots("form");
        browser.submit("Cancel");
    }

    @Test
    @Order(3)
    void createsResizesMapsSnapshotsAndClonesAVolume() throws Exception {
        browser.click("Hosts");
        browser.click("Add host");
        browser.type("IQN or NQN", HOST);
        browser.submit("Add");

        browser.click("Volumes");
        browser.click("Create volume");
        browser.type("Name", "db");
        browser.type("Size", "64 MiB");
        browser.submit("Create");
        browser.click("Resize");
        browser.type("New size", "1.5GiB");
        browser.submit("Resize");
        browser.awaitText(".facts", "Size 1.5 GiB");
        browser.click("Map");
        browser.choose("Map to", HOST);
        browser.type("LUN", "7");
        browser.submit("Map");
        browser.awaitText("[aria-label=Mappings]", HOST + " 7");
        browser.click("Snapshot");
        browser.type("Snapshot name", "monday");
        browser.submit("Create snapshot");
        browser.click("Clone");
        browser.type("Name of the clone", "db-test");
        browser.submit("Clone");
        browser.awaitText("h1", "db-test");

        JsonNode volume = ashlar("volume", "show", "db");
        assertThat(volume.path("bytes").asLong()).isEqualTo(3L << 29);
        assertThat(volume.at("/mappings/0/host").asString()).isEqualTo(HOST);
        JsonNode snapshot = ashlar("api", "GET", "/v1/volumes/db/snapshots/monday");
        assertThat(snapshot.at("/clones/0").asString()).isEqualTo("db-test");
    }

    @Test
    @Order(4)
    void theAuditLogHasEachChangeOnceAndNoPolling() throws Exception {
        browser.click("Audit log");
        browser.type("Search audit entries", "alice /v1/volumes");
        browser.awaitText("tbody", "POST /v1/volumes/db/snapshots/monday/clone");
        assertThat(
                        ashlar("api", "GET", "/v1/audit")
                                .valueStream()
                                .filter(entry -> entry.path("token").asString("").equals("alice"))
                                .map(entry -> entry.path("action").asString()))
                .containsExactly(
                        "POST /v1/hosts",
                        "POST /v1/volumes",
                        "PATCH /v1/volumes/db",
                        "PUT /v1/hosts/" + HOST + "/volumes/db",
                        "POST /v1/snapshots",
                        "POST /v1/volumes/db/snapshots/monday/clone");
        screenshots("audit");
    }

    @Test
    @Order(5)
    void markupInALabelStaysTextAndARefreshKeepsInputAndFocus() throws Exception {
        browser.click("Volumes");
        browser.type("Search volumes", "db");
        WebElement search = browser.field("Search volumes");

        ashlar("volume", "label", "db", "note=" + MARKUP);

        browser.awaitText("tbody", "note=" + MARKUP);
        assertThat(browser.all("main img, main b")).isEmpty();
        assertThat(browser.all("tbody tr")).hasSize(2);
        assertThat(browser.focused()).isEqualTo(search);
        assertThat(search.getDomProperty("value")).isEqualTo("db");
        screenshots("volumes");
        browser.click("db");
        browser.awaitText(".facts", "note=" + MARKUP);
        assertThat(browser.all("main img, main b")).isEmpty();
    }

    @Test
    @Order(6)
    void showsAHostsPathsAndItsIo() throws Exception {
        ashlar("host", "nqn", HOST, NQN);
        browser.open(console + "#/volumes/db");
        String target = ashlar("status").path("target").asString();
        List<SessionOptions> sessions =
                Stream.of(1, 2)
                        .map(node ->
                                SessionOptions.of(cluster.portal(node), target)
                                        .withInitiatorName(HOST))
                        .toList();
        try (MultipathClient host = MultipathClient.open(sessions, 7, MultipathOptions.DEFAULT)) {
            VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(1, 0));
            load.fill(host);
            load.start(host);
            try {
                browser.await(
                        "reads and writes in the charts, and in the stages",
                        () ->
                                browser.text(".charts")
                                                .matches(
                                                        "IOPS.*Reads ?[1-9].*Writes ?[1-9].*Throughput.*")
                                        && browser.text(".stages tfoot")
                                                .matches(
                                                        "Mean, all stages [\\d.,]+ ms [\\d.,]+ ms.*"));
                screenshots("volume");
                browser.click("Overview");
                browser.awaitText("[aria-label='Busiest volumes'] tbody", "db");
                screenshots("overview");
            } finally {
                load.stop(TIMEOUT);
            }
        }

        browser.click("Hosts");
        browser.awaitText("[aria-label=Hosts]", "Not connected");
        try (var _ = IscsiSession.login(sessions.getFirst());
                var _ =
                        new NvmeController(
                                cluster.nvmePort(3), target.replaceFirst("^iqn", "nqn"), NQN)) {
            browser.awaitText("[aria-label=Hosts]", "2 paths To nodes 1, 3");
            assertThat(browser.text("[aria-label=Paths]"))
                    .contains(HOST + " Node 1 iSCSI", HOST + " Node 3 NVMe/TCP");
            screenshots("hosts");
        }
    }

    @Test
    @Order(7)
    void showsAJob() throws Exception {
        ashlar("scrub", "start", "--deep");
        browser.click("Jobs");
        browser.awaitText("tbody", "Deep scrub");
        screenshots("jobs");
    }

    @Test
    @Order(8)
    void seesAKilledNodeAndMutesItsCondition() throws Exception {
        browser.click("Nodes");
        browser.awaitText("tbody", "Node 3 Up");

        cluster.killNode(3);

        browser.awaitText("tbody", "Node 3 Down");
        screenshots("nodes");
        browser.click("Overview");
        browser.awaitText("[aria-label=Health]", "NODE_DOWN");
        browser.awaitText("header", "Warning"); // it is critical until the failover is done
        screenshots("overview-degraded");
        browser.field("Mute NODE_DOWN").click();
        browser.submit("Mute");
        browser.awaitText("[aria-label=mutes]", "NODE_DOWN node/3");
        browser.click("Unmute");
        browser.submit("Unmute");
        browser.await("the mute has ended", () -> browser.all("[aria-label=mutes]").isEmpty());
    }

    @Test
    @Order(9)
    void aViewerHasNoEnabledActionAndIsLoggedOutByARevocation() throws Exception {
        browser.click("Log out");
        assertThat(browser.evaluate("sessionStorage.length")).isEqualTo(0L);
        logIn("bob", "viewer");
        for (var page :
                Map.of(
                                "overview",
                                "NODE_DOWN",
                                "volumes",
                                "Create volume",
                                "volumes/db",
                                "monday",
                                "hosts",
                                NQN)
                        .entrySet()) {
            browser.open(console + "#/" + page.getKey());
            browser.awaitText("main", page.getValue());
            assertThat(browser.all("button.action"))
                    .as(page.getKey())
                    .isNotEmpty()
                    .noneMatch(WebElement::isEnabled);
        }
        assertThat(browser.takeErrors()).isEmpty();

        ashlar("token", "revoke", "bob");

        browser.awaitText(".login", "was revoked");
        assertThat(browser.takeErrors()).allMatch(error -> error.contains("401"));
    }

    @Test
    @Order(10)
    void tellsWhenItsNodeHasNoQuorumOrDoesNotRespond() throws Exception {
        logIn("carol", "admin");
        browser.click("Volumes");
        browser.awaitText("tbody", "db-test");

        cluster.killNode(2);
        browser.awaitText(".banner", "Node 1 has no quorum");
        assertThat(browser.all("button.action:enabled")).isEmpty();
        screenshots("no-quorum");
        assertThat(browser.takeErrors()).isEmpty();

        cluster.killNode(1);
        browser.awaitText(".banner", "Node 1 does not respond");
        assertThat(browser.text("header")).contains("Unknown");
        assertThat(browser.text(".banner a")).isEqualTo("node 2 node 3");
        screenshots("unreachable");

        startNodes();
        browser.await("the banner is gone", () -> browser.all(".banner").isEmpty());
        assertThat(browser.all("button.action:enabled")).isNotEmpty();
        assertThat(browser.takeErrors()).allMatch(error -> error.matches(".*(net::ERR_|503).*"));
    }
}

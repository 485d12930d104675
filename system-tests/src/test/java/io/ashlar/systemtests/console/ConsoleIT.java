package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.load.LoadPlan;
import io.ashlar.systemtests.load.VerifyingLoad;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import io.ashlar.systemtests.nvme.NvmeController;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import tools.jackson.databind.JsonNode;

/**
 * An administrator's work in the console of a secure cluster, in order. No test may leave an
 * unexpected error in the browser's console. Screenshots go to {@code target/console}; with {@code
 * -Dgolden.update=true}, one replaces docs/console.png.
 */
@Tag("console")
@Tag("needs.chromium-driver")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ConsoleIT extends ConsoleFixture {
    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final String HOST = "iqn.2001-04.org.example:db1";
    private static final String NQN = "nqn.2014-08.org.example:db1";
    private static final String MARKUP = "<img/src='x'/onerror=alert(1)><b>bold</b>";

    @BeforeAll
    static void start() throws Exception {
        startClusterAndBrowser("dev");
    }

    @AfterEach
    void theBrowserHasLoggedNoError() {
        assertThat(browser.takeErrors()).isEmpty();
    }

    @Test
    @Order(1)
    void logsInOnlyWithAValidToken() throws Exception {
        browser.open(cluster.url(""));
        browser.type("API token", "wrong");
        assertThat(browser.takeErrors()).isEmpty();
        browser.click("Log in");
        browser.awaitText("[role=alert]", "The token is malformed");
        assertThat(browser.takeErrors()).singleElement().asString().contains("401");
        browser.screenshots("login");

        cluster.logIn(browser, "alice", "operator");
        browser.reload();
        browser.awaitText(".tiles", "Nodes up 3 of 3");
    }

    @Test
    @Order(2)
    void aFormShowsTheErrorAndRemedyAndKeepsItsInput() throws Exception {
        browser.go("Storage", "Volumes");
        browser.click("Create volume");
        browser.type("Name", MARKUP);
        browser.type("Size", "64 MiB" + Keys.ENTER);
        browser.awaitText("dialog", "'" + MARKUP + "' is not a valid name. Give 1 to 63 letters");
        assertThat(browser.takeErrors()).singleElement().asString().contains("400");
        assertThat(browser.field("Size").getDomProperty("value")).isEqualTo("64 MiB");
        browser.screenshots("form");
        browser.submit("Cancel");
    }

    @Test
    @Order(3)
    void createsResizesMapsSnapshotsAndClonesAVolume() throws Exception {
        browser.click("Hosts");
        browser.click("Add host");
        browser.type("IQN or NQN", HOST);
        browser.submit("Add");

        browser.go("Storage", "Volumes");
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
        browser.awaitText("main", "monday; 1 snapshot in all");
        browser.click("Clone");
        browser.choose("From", "Snapshot monday");
        browser.type("Name of the clone", "db-test");
        browser.submit("Clone");
        browser.awaitText("h1", "db-test");

        JsonNode volume = cluster.ashlar("volume", "show", "db");
        assertThat(volume.path("bytes").asLong()).isEqualTo(3L << 29);
        assertThat(volume.at("/mappings/0/host").asString()).isEqualTo(HOST);
        JsonNode snapshot = cluster.ashlar("api", "GET", "/v1/volumes/db/snapshots/monday");
        assertThat(snapshot.at("/clones/0").asString()).isEqualTo("db-test");
    }

    @Test
    @Order(4)
    void theAuditLogHasEachChangeOnceAndNoPolling() throws Exception {
        String db = "id:" + cluster.get("volumes/db").path("identity").asString();
        String monday = "id:" + cluster.get("volumes/db/snapshots/monday").path("id").asString();
        browser.go("Administration", "Audit log");
        browser.type("Search changes and events", "alice");
        browser.awaitText("tbody", "Cloned db@monday as db-test");
        assertThat(browser.text("tbody"))
                .contains(
                        "Token alice",
                        "Took snapshot monday of db",
                        "Mapped volume db to host " + HOST + " (lun: 7)")
                .doesNotContain("/v1/", "id:");
        assertThat(
                        cluster.ashlar("api", "GET", "/v1/audit")
                                .valueStream()
                                .filter(entry -> entry.path("token").asString("").equals("alice"))
                                .map(entry -> entry.path("action").asString()))
                .containsExactly(
                        "POST /v1/hosts",
                        "POST /v1/volumes",
                        "PATCH /v1/volumes/" + db,
                        "PUT /v1/hosts/" + HOST + "/volumes/" + db,
                        "POST /v1/snapshots",
                        "POST /v1/volumes/" + db + "/snapshots/" + monday + "/clone");
        browser.screenshots("audit");
    }

    @Test
    @Order(5)
    void markupInALabelStaysTextAndARefreshKeepsInputAndFocus() throws Exception {
        browser.go("Storage", "Volumes");
        browser.type("Search volumes", "db");
        WebElement search = browser.field("Search volumes");

        cluster.ashlar("volume", "label", "db", "note=" + MARKUP);

        browser.awaitText("tbody", "note=" + MARKUP);
        assertThat(browser.all("main img, main b")).isEmpty();
        assertThat(browser.all("tbody tr")).hasSize(2);
        assertThat(browser.focused()).isEqualTo(search);
        assertThat(search.getDomProperty("value")).isEqualTo("db");
        browser.screenshots("volumes");
        browser.click("db");
        browser.awaitText(".facts", "note=" + MARKUP);
        assertThat(browser.all("main img, main b")).isEmpty();
    }

    @Test
    @Order(6)
    void showsAHostsPathsAndItsIo() throws Exception {
        cluster.ashlar("host", "nqn", HOST, NQN);
        cluster.ashlar("volume", "label", "db", "--remove", "note");
        browser.open(cluster.url("volumes/db"));
        String target = cluster.ashlar("status").path("target").asString();
        List<SessionOptions> sessions =
                Stream.of(1, 2)
                        .map(node ->
                                SessionOptions.of(cluster.nodes.portal(node), target)
                                        .withInitiatorName(HOST))
                        .toList();
        try (MultipathClient host = MultipathClient.open(sessions, 7, MultipathOptions.DEFAULT)) {
            VerifyingLoad load = new VerifyingLoad(LoadPlan.DEFAULT.withWorkers(1, 0));
            load.fill(host);
            load.start(host);
            try {
                browser.click("Live");
                browser.await(
                        "reads and writes in the charts, and in the stages",
                        () ->
                                showsIo()
                                        && browser.text(".stages tfoot")
                                                .matches(
                                                        "Mean, all stages [\\d.,]+ ms [\\d.,]+ ms.*"));
                awaitMinutesWithIo(1);
                if (Boolean.getBoolean("golden.update")) {
                    awaitMinutesWithIo(2); // which fills the live charts
                    browser.screenshotThrough(
                            ".card:has(.charts)",
                            Path.of(System.getProperty("ashlar.home"), "docs/console.png"));
                }
                browser.click("Hour");
                browser.await("a recorded minute", ConsoleIT::showsIo);
                browser.screenshots("volume");
                browser.click("default");
                browser.awaitText("h1", "Pools / default");
                browser.await("the pool's minute", ConsoleIT::showsIo);
                browser.await(
                        "the pool's contents",
                        () ->
                                browser.text("[aria-label^=Contents]")
                                        .matches(".*Data of volumes ?[1-9].*"));
                browser.screenshots("pool");
                browser.click("Overview");
                browser.await(
                        "the used capacity",
                        () -> browser.text("[aria-label=Capacity]").matches(".*Used ?[1-9].*"));
                browser.awaitText("[aria-label='Busiest volumes'] tbody", "db");
                assertThat(browser.text("[aria-label=Capacity] [aria-pressed=true]"))
                        .isEqualTo("Hour");
                browser.screenshots("overview");
            } finally {
                load.stop(TIMEOUT);
            }
        }

        browser.click("Hosts");
        browser.awaitText("[aria-label=Hosts]", "Not connected");
        try (var _ = IscsiSession.login(sessions.getFirst());
                var _ =
                        new NvmeController(
                                cluster.nodes.nvmePort(3),
                                target.replaceFirst("^iqn", "nqn"),
                                NQN)) {
            browser.awaitText("[aria-label=Hosts]", "2 paths To nodes 1, 3");
            assertThat(browser.text("[aria-label=Paths]"))
                    .contains(HOST + " Node 1 iSCSI", HOST + " Node 3 NVMe/TCP");
            browser.screenshots("hosts");
        }
    }

    private static void awaitMinutesWithIo(int count) throws InterruptedException {
        Waiting.until(
                "minutes with I/O are recorded: " + count,
                TIMEOUT,
                () ->
                        cluster.get("history")
                                        .path("points")
                                        .valueStream()
                                        .filter(point ->
                                                point.at("/reads/perSecond").asDouble() >= 1)
                                        .count()
                                >= count,
                () -> browser.text(".charts"));
    }

    private static boolean showsIo() {
        return browser.text(".charts").matches("IOPS.*Reads ?[1-9].*Writes ?[1-9].*Throughput.*");
    }

    @Test
    @Order(7)
    void showsAJob() throws Exception {
        cluster.ashlar("scrub", "start", "--deep");
        browser.go("Cluster", "Jobs");
        browser.awaitText("tbody", "Deep scrub");
        browser.screenshots("jobs");
    }

    @Test
    @Order(8)
    void seesAKilledNodeAndMutesItsCondition() throws Exception {
        browser.go("Cluster", "Nodes");
        browser.awaitText("tbody", "Node 3 Up");
        assertThat(browser.all("button.action"))
                .as("an operator cannot drain")
                .isNotEmpty()
                .noneMatch(WebElement::isEnabled);

        cluster.nodes.killNode(3);

        browser.awaitText("tbody", "Node 3 Down");
        browser.screenshots("nodes");
        browser.click("Overview");
        browser.awaitText("[aria-label=Health]", "NODE_DOWN");
        browser.awaitText("header", "Warning"); // it is critical until the failover is done
        browser.screenshots("overview-degraded");
        browser.field("Mute NODE_DOWN").click();
        browser.submit("Mute");
        assertThat(cluster.get("health").at("/mutes/0/subject").asString()).isEqualTo("node/3");
        browser.awaitText("[aria-label=mutes]", "NODE_DOWN node/3");
        browser.click("Unmute");
        browser.submit("Unmute");
        browser.await("the mute has ended", () -> browser.all("[aria-label=mutes]").isEmpty());

        browser.go("Administration", "Audit log");
        browser.type("Search changes and events", " ");
        browser.awaitText("tbody", "Cluster event NODE_DOWN Warning Node 3 does not answer");
        browser.screenshots("events");
    }

    @Test
    @Order(9)
    void aViewerHasNoEnabledActionAndIsLoggedOutByARevocation() throws Exception {
        browser.click("Log out");
        assertThat(browser.evaluate("sessionStorage.length")).isEqualTo(0L);
        cluster.logIn(browser, "bob", "viewer");
        for (var page :
                Map.of(
                                "overview",
                                "NODE_DOWN",
                                "volumes",
                                "Create volume",
                                "volumes/db",
                                "monday",
                                "pools",
                                "default",
                                "jobs",
                                "Deep scrub",
                                "access",
                                "Only an admin",
                                "schedules",
                                "No schedules",
                                "backups",
                                "No repositories",
                                "mirrors",
                                "No peers",
                                "hosts",
                                NQN)
                        .entrySet()) {
            browser.open(cluster.url(page.getKey()));
            browser.awaitText("main", page.getValue());
            assertThat(browser.all("button.action"))
                    .as(page.getKey())
                    .isNotEmpty()
                    .noneMatch(WebElement::isEnabled);
        }
        assertThat(browser.takeErrors()).isEmpty();

        cluster.ashlar("token", "revoke", "bob");

        browser.awaitText(".login", "was revoked");
        assertThat(browser.takeErrors()).allMatch(error -> error.contains("401"));
    }

    @Test
    @Order(10)
    void tellsWhenItsNodeHasNoQuorumOrDoesNotRespond() throws Exception {
        cluster.logIn(browser, "carol", "admin");
        browser.go("Storage", "Volumes");
        browser.awaitText("tbody", "db-test");

        cluster.nodes.killNode(2);
        browser.awaitText(".banner", "Node 1 has no quorum");
        assertThat(browser.all("button.action:enabled")).isEmpty();
        browser.screenshots("no-quorum");
        assertThat(browser.takeErrors()).isEmpty();

        cluster.nodes.killNode(1);
        browser.awaitText(".banner", "Node 1 does not respond");
        assertThat(browser.text("header")).contains("Unknown");
        assertThat(browser.text(".banner a")).isEqualTo("node 2 node 3");
        browser.screenshots("unreachable");

        cluster.start();
        browser.await("the banner is gone", () -> browser.all(".banner").isEmpty());
        assertThat(browser.all("button.action:enabled")).isNotEmpty();
        assertThat(browser.takeErrors()).allMatch(error -> error.matches(".*(net::ERR_|503).*"));

        browser.go("Administration", "Audit log");
        browser.awaitText("tbody", "NODE_DOWN Resolved Node 3 does not answer");
    }

    @Test
    @Order(11)
    void theHistoryOutlastsTheKillsAndTheLossOfANodesFiles() throws Exception {
        try (Stream<Path> files =
                Files.walk(cluster.nodes.directory().resolve("node1/metadata/history"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.writeString(file, "damaged");
            }
        }
        for (String series : List.of("volumes/db/history", "pools/default/history", "history")) {
            assertThat(cluster.get(series).path("points").valueStream())
                    .as(series)
                    .anyMatch(point -> point.at("/writes/perSecond").asDouble() > 0);
        }
        browser.open(cluster.url("volumes/db"));
        browser.click("Year");
        browser.await(
                "today's mean", () -> browser.text(".charts").matches(".*Writes ?[\\d.,]+ ms.*"));
    }
}

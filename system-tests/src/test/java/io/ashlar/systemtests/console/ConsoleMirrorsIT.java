package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.WebElement;
import tools.jackson.databind.JsonNode;

/** A mirror from pairing to deletion, in the consoles of its two clusters. */
@Tag("console")
@Tag("needs.chromium-driver")
final class ConsoleMirrorsIT {
    private static final String[] CONFIRMED = {"Type shop to confirm", "shop"};

    @Test
    void pairsMirrorsAndFailsOver(@TempDir Path directory) throws Exception {
        try (var north = new ConsoleCluster(directory.resolve("north"), 1);
                var south = new ConsoleCluster(directory.resolve("south"), 11);
                var browser = new Browser(ConsoleCluster.NETWORK, directory)) {
            for (ConsoleCluster cluster : List.of(south, north)) {
                cluster.start("--devices=1");
                browser.open(cluster.url("mirrors"));
                cluster.logIn(browser, "alice", "admin");
            }
            north.ashlar("volume", "create", "db", "--size", "64MiB");
            pair(browser, south);
            mirror(browser, north, south);
            failOver(browser, north, south);
            assertThat(browser.takeErrors()).isEmpty();

            delete(browser, south, "north");
            delete(browser, north, "south");
            assertThat(browser.takeErrors())
                    .allMatch(error -> error.matches(".*/v1/mirrors/shop .* 404.*"));
        }
    }

    private static void pair(Browser browser, ConsoleCluster south) throws Exception {
        browser.openForm("Invite a cluster");
        browser.type("Name of the other cluster", "south");
        String invitation = browser.submitForSecret("Invite");
        browser.open(south.url("mirrors"));
        browser.perform(
                "Accept an invitation",
                "Invitation",
                invitation,
                "Name of the other cluster",
                "north");
        browser.awaitText("[aria-label=Peers]", "north Paired");
    }

    private static void mirror(Browser browser, ConsoleCluster north, ConsoleCluster south)
            throws Exception {
        browser.open(north.url("mirrors"));
        browser.openForm("Create mirror");
        browser.refuse("No volume is selected", "Name", "shop");
        browser.toggle("db");
        browser.choose("Snapshots", "Mirrored");
        browser.complete();
        assertThat(north.get("mirrors/shop").path("snapshots").asBoolean()).isTrue();
        browser.awaitText(".facts", "State Healthy Role Source");
        browser.openForm("Edit");
        browser.type("RPO", "1 h");
        browser.type("Throughput limit", "20 MiB/s");
        browser.choose("Snapshots", "Not mirrored");
        browser.confirmReduction("every 1h instead of every 1min");
        JsonNode edited = north.get("mirrors/shop");
        assertThat(edited.path("rpoSeconds").asInt()).isEqualTo(3600);
        assertThat(edited.path("bytesPerSecond").asInt()).isEqualTo(20 << 20);
        assertThat(edited.path("snapshots").asBoolean(false)).isFalse();
        browser.awaitText(".facts", "RPO 1 h Throughput limit 20 MiB/s Snapshots Not mirrored");
        browser.openForm("Pause");
        browser.confirmReduction("stop the copying of db by mirror shop");
        browser.awaitText(".facts", "State Paused");
        assertThat(north.get("mirrors/shop").path("paused").asBoolean()).isTrue();
        browser.perform("Resume");
        JsonNode point = north.get("mirrors/shop").path("recoveryPoint");
        browser.perform("Sync");
        browser.await(
                "a newer point",
                () -> !north.get("mirrors/shop").path("recoveryPoint").equals(point));

        browser.open(south.url("volumes/db"));
        browser.awaitText("[aria-label=Protection]", "Healthy Mirror shop, from north");
        assertThat(browser.all("button.action:disabled"))
                .extracting(WebElement::getText)
                .contains("Resize", "Roll back", "Delete");
        browser.screenshots("volume-mirrored");
        browser.open(south.url("mirrors"));
        browser.awaitText("tbody", "Destination north db");
        browser.screenshots("mirrors");
        browser.click("shop");
        browser.perform("Rehearse");
        assertThat(south.get("volumes").findValuesAsString("name")).contains("db-rehearsal");
        browser.perform("Verify");
        browser.awaitText(".facts", "Verified");
        assertThat(south.get("mirrors/shop").hasNonNull("verified")).isTrue();
    }

    private static void failOver(Browser browser, ConsoleCluster north, ConsoleCluster south)
            throws Exception {
        browser.open(north.url("mirrors/shop"));
        browser.perform("Fail over", CONFIRMED);
        browser.awaitText(".facts", "Role Destination");
        assertThat(south.get("mirrors/shop").path("role").asString()).isEqualTo("source");

        browser.openForm("Promote");
        assertThat(browser.text("dialog")).contains("only if south is lost");
        browser.complete(CONFIRMED);
        browser.open(south.url("mirrors/shop"));
        browser.awaitText(".facts", "State Split brain");
        browser.screenshots("mirror");
        browser.perform("Resync", CONFIRMED);
        browser.awaitText(".facts", "State Healthy Role Destination");
    }

    private static void delete(Browser browser, ConsoleCluster cluster, String peer)
            throws Exception {
        browser.open(cluster.url("mirrors/shop"));
        browser.openForm("Delete");
        browser.type(CONFIRMED[0], CONFIRMED[1]);
        browser.confirmReduction("stop the copying of");
        browser.awaitText("main", "No mirrors");
        browser.perform("Delete " + peer);
        browser.awaitText("main", "No peers");
        assertThat(cluster.get("mirrors")).isEmpty();
        assertThat(cluster.get("mirror-peers")).isEmpty();
        assertThat(cluster.get("volumes/db").hasNonNull("standbyOf")).isFalse();
    }
}

package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the console shows of a node that is stopped and returns. */
@Tag("console")
@Tag("needs.chromium-driver")
final class ConsoleNodesIT extends ConsoleFixture {

    @BeforeAll
    static void start() throws Exception {
        startClusterAndBrowser("nodes", "--devices=1");
        logInAsAdmin();
    }

    @AfterEach
    void theBrowserHasLoggedOnlyRefusals() {
        assertOnlyRefusalsWereLogged();
    }

    @Test
    void aStoppedNodeKeepsItsReplicasAndCatchesUpTowardsAFixedTotal() throws Exception {
        int total = cluster.get("nodes/3").path("replicas").asInt();
        cluster.nodes.stopNode(3);
        browser.await(
                "the groups go on without it",
                () -> cluster.get("nodes/3").path("replicas").asInt() == 0);
        showAnew("nodes", "Node 3 Down");
        assertThat(browser.text("[aria-label=nodes] tr:last-child [data-title=Replicas]"))
                .isEqualTo(total + " 0 in sync");
        browser.screenshots("nodes-down");

        cluster.change(
                "PATCH",
                "settings",
                "{'copyBytesPerSecondMin': 1048576, 'copyBytesPerSecondMax': 1048576}");
        // The copies begin before the node counts as up, and must last longer than that.
        cluster.change("POST", "volumes", "{'name': 'missed', 'size': '48MiB'}");
        writeRandomData("missed", 192);
        show("overview", "NODE_DOWN");
        browser.evaluate(RECORD_CATCH_UP);
        cluster.nodes.startNode(3);
        browser.await(
                "it has caught up",
                () -> {
                    browser.evaluate("document.dispatchEvent(new Event('visibilitychange'))");
                    if (!browser.all("[aria-label^=Replicas]").isEmpty()) {
                        browser.viewportScreenshot("catch-up");
                    }
                    return cluster.get("nodes/3").path("replicas").asInt() == total;
                });
        assertThat((List<?>) browser.evaluate("[...catchUps]"))
                .isNotEmpty()
                .allSatisfy(text ->
                        assertThat(text.toString())
                                .containsPattern("Node 3: \\d+ of " + total + " replicas in sync")
                                .doesNotContain("is new"));
    }

    @Test
    void aMaintenanceIsBegunExtendedAndEnded() throws Exception {
        browser.await(
                "node 2 is ok to stop",
                () -> cluster.get("ok-to-stop?nodes=2").path("ok").asBoolean());
        showAnew("nodes", "Node 2");
        browser.openForm("Begin maintenance node 2");
        browser.screenshots("maintenance-form");
        browser.complete("Expires in", "10 min");
        browser.awaitText("main", "Maintenance until");
        browser.screenshots("maintenance");
        Instant first = Instant.parse(cluster.get("nodes/2").path("maintenanceUntil").asString());

        browser.openForm("Begin maintenance node 3");
        browser.click("Begin");
        browser.awaitText("dialog", "must not be stopped now");
        browser.submit("Cancel");

        browser.openForm("Extend node 2");
        browser.complete("Expires in", "3 h");
        assertThat(Instant.parse(cluster.get("nodes/2").path("maintenanceUntil").asString()))
                .isAfter(first.plusSeconds(3600));

        browser.openForm("End maintenance node 2");
        browser.complete();
        assertThat(cluster.get("nodes/2").hasNonNull("maintenanceUntil")).isFalse();

        browser.await(
                "node 2 is ok to stop",
                () -> cluster.get("ok-to-stop?nodes=2").path("ok").asBoolean());
        browser.openForm("Begin maintenance node 2");
        browser.toggle("Accept that hosts pause");
        browser.complete();
        browser.openForm("End maintenance node 2");
        browser.toggle("Force");
        browser.complete();
        assertThat(cluster.get("nodes/2").hasNonNull("maintenanceUntil")).isFalse();
    }

    /** Collects each state of the card, since a catch-up may be over before the test looks. */
    private static final String RECORD_CATCH_UP =
            """
            (window.catchUps = new Set(), new MutationObserver(() => {
                const card = document.querySelector('[aria-label^=Replicas]:has(strong)');
                if (card) catchUps.add(card.innerText);
            }).observe(document.body, {subtree: true, childList: true, characterData: true}))
            """;
}

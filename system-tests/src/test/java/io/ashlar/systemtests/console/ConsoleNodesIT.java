package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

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
        assertThat((java.util.List<?>) browser.evaluate("[...catchUps]"))
                .isNotEmpty()
                .allSatisfy(text ->
                        assertThat(text.toString())
                                .containsPattern("Node 3: \\d+ of " + total + " replicas in sync")
                                .doesNotContain("is new"));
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

package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/**
 * The manual that a secure node serves, in a browser that reaches no other host. A request that
 * fails, or that the Content Security Policy refuses, is an error in the browser's console.
 */
@Tag("console")
@Tag("needs.chromium-driver")
@Tag("needs.micromamba")
@Tag("needs.python3-yaml")
final class ManualIT extends ConsoleFixture {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final String RESULTS = "#mdbook-searchresults";
    private static final String SEARCH_BAR = "#mdbook-searchbar";

    /** Tables and code scroll by themselves. The theme hides what overflows the document. */
    private static final String FITS =
            """
            [document.documentElement, document.querySelector('.content'), document.querySelector('main')]
                .every(element => element.scrollWidth <= element.clientWidth)
            """;

    @BeforeAll
    static void start() throws Exception {
        Program.run(Duration.ofMinutes(10), HOME.resolve("bin/manual").toString()).orThrow();
        startClusterAndBrowser("manual");
    }

    @AfterEach
    void theBrowserHasLoggedNoError() {
        assertThat(browser.takeErrors()).isEmpty();
    }

    /** Protects an operator who has no token at hand, and the token of one who has. */
    @Test
    void opensFromTheLoginPageAndFromTheConsole() throws Exception {
        browser.resize(Browser.WIDTH, Browser.HEIGHT);
        browser.open(cluster.url(""));
        browser.clickIntoNewTab("Manual");
        browser.awaitText("main h1", "Ashlar");
        browser.awaitText(".sidebar", "Getting started");
        browser.viewportScreenshot("manual");
        browser.closeTab();

        cluster.logIn(browser, "alice", "viewer");
        browser.clickIntoNewTab("Manual");
        browser.click("Web console");
        browser.awaitText("main h1", "Web console");
        assertThat(browser.evaluate("sessionStorage.getItem('ashlar.token')")).isNull();
        assertThat(browser.evaluate("opener")).isNull();
        browser.click("ashlar.conf");
        browser.awaitText("body", "proxy_ssl_protocols TLSv1.3;");
        assertThat(browser.takeErrors()).allMatch(error -> error.contains("favicon.ico"));
        browser.closeTab();
    }

    /** Protects the search, with the mouse and with the keyboard. */
    @Test
    void searchesAndFollowsAResult() throws Exception {
        browser.resize(Browser.WIDTH, Browser.HEIGHT);
        browser.open(cluster.manualUrl("adr/index.html"));
        search("nginx proxy");
        browser.awaitText(RESULTS, "Web console » A reverse proxy");
        browser.viewportScreenshot("manual-search");
        browser.all(RESULTS + " a[href$='#a-reverse-proxy']").getFirst().click();
        browser.awaitText(":target", "A reverse proxy");
        browser.viewportScreenshot("manual-result");

        browser.resize(Browser.PHONE_WIDTH, Browser.PHONE_HEIGHT);
        browser.open(cluster.manualUrl(""));
        search("<img src=x>");
        browser.awaitText("#mdbook-searchresults-header", "'<img src=x>'");
        browser.all(SEARCH_BAR).getFirst().clear();
        browser.all(SEARCH_BAR).getFirst().sendKeys("nginx proxy");
        browser.awaitText(RESULTS, "A reverse proxy");
        browser.viewportScreenshot("manual-search-phone");
        browser.focused().sendKeys(Keys.ENTER);
        browser.awaitText(":target", "A reverse proxy");
    }

    /** Protects the text of a result from marks on stop words and inside other words. */
    @Test
    void marksOnlyWholeSignificantWords() throws Exception {
        browser.resize(Browser.WIDTH, Browser.HEIGHT);
        browser.open(cluster.manualUrl("disks.html?highlight=the%20disk%20is%20full"));
        String marks =
                "[...document.querySelectorAll('mark')].map(m => m.textContent.toLowerCase())";
        assertThat((List<?>) browser.evaluate(marks))
                .extracting(Object::toString)
                .contains("disk", "disks", "full")
                .allMatch(word -> word.startsWith("disk") || word.startsWith("full"));
    }

    private static void search(String words) throws InterruptedException {
        browser.click("Toggle Searchbar");
        browser.all(SEARCH_BAR).getFirst().sendKeys(words);
    }

    /** Protects a reader with a phone. */
    @Test
    void everyPageFitsAPhoneAndShowsItsImages() throws Exception {
        browser.resize(Browser.PHONE_WIDTH, Browser.PHONE_HEIGHT);
        browser.open(cluster.manualUrl(""));
        browser.viewportScreenshot("manual-phone");
        List<?> pages =
                (List<?>)
                        browser.evaluate(
                                "[...document.querySelectorAll('.sidebar a[href$=\".html\"]')].map(a => a.href)");
        assertThat(pages).hasSizeGreaterThan(90);
        for (Object page : pages) {
            browser.open(page.toString());
            assertThat(browser.evaluate(FITS)).as("%s fits", page).isEqualTo(true);
            assertThat(browser.evaluate("[...document.images].every(i => i.naturalWidth > 0)"))
                    .as("%s shows its images", page)
                    .isEqualTo(true);
        }
        browser.open(cluster.manualUrl("install.html#packages"));
        browser.viewportScreenshot("manual-page-phone");
    }
}

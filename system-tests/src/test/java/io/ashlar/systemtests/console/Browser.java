package io.ashlar.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/**
 * Debian's Chromium, used as a person would: controls are found by their visible text or label, in
 * the open dialog if there is one.
 */
public final class Browser implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    static final int WIDTH = 1360;
    static final int HEIGHT = 900;
    static final int PHONE_WIDTH = 375;
    static final int PHONE_HEIGHT = 740;
    private static final int MARGIN = 12;

    /** The labels of the buttons in tables that the user would have to scroll to. */
    private static final String CLIPPED_BUTTONS =
            """
            [...document.querySelectorAll('td button')]
                .filter(b => b.getBoundingClientRect().right > b.closest('.table-frame').getBoundingClientRect().right)
                .map(b => b.ariaLabel ?? b.innerText)
            """;

    private final ChromeDriver driver;

    /**
     * @param network the first three numbers of the only addresses that it can reach, with a dot
     */
    public Browser(String network, Path downloads) {
        ChromeOptions options = new ChromeOptions();
        options.setBinary("/usr/bin/chromium");
        options.addArguments(
                "--headless",
                "--lang=en-US",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-quic",
                "--no-first-run",
                "--no-proxy-server",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE " + network + "*");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox"); // it does not start as root otherwise
        }
        options.setAcceptInsecureCerts(true); // the cluster's CA is not in its store
        options.setExperimentalOption(
                "prefs", Map.of("download.default_directory", downloads.toString()));
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.WARNING);
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        driver =
                new ChromeDriver(
                        new ChromeDriverService.Builder()
                                .usingDriverExecutable(new File("/usr/bin/chromedriver"))
                                .withTimeout(TIMEOUT)
                                .build(),
                        options);
        resize(WIDTH, HEIGHT);
    }

    public void open(String url) {
        driver.get(url);
    }

    void reload() {
        driver.navigate().refresh();
    }

    /** Of all sites. */
    void clearCookies() {
        driver.executeCdpCommand("Network.clearBrowserCookies", Map.of());
    }

    void setTimeZone(String zone) {
        driver.executeCdpCommand("Emulation.setTimezoneOverride", Map.of("timezoneId", zone));
    }

    void resize(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Clicks the first enabled button or link with this text or label, once there is one. */
    public void click(String text) throws InterruptedException {
        element(
                        "//*[self::button or self::a][normalize-space()='%1$s' or @aria-label='%1$s'][not(@disabled)]"
                                .formatted(text))
                .click();
    }

    /** Clicks a link that opens a second tab of the browser, and goes there. */
    void clickIntoNewTab(String text) throws InterruptedException {
        String first = driver.getWindowHandle();
        click(text);
        await("a new tab", () -> driver.getWindowHandles().size() == 2);
        driver.getWindowHandles().stream()
                .filter(tab -> !tab.equals(first))
                .forEach(driver.switchTo()::window);
        await("its page is loaded", () -> !all("main").isEmpty());
        resize(WIDTH, HEIGHT);
        reload(); // a page may choose its layout only once
    }

    /** Returns to the first tab. */
    void closeTab() {
        driver.close();
        driver.switchTo().window(driver.getWindowHandles().iterator().next());
    }

    /** Opens a page through its tab. */
    public void go(String tab, String page) throws InterruptedException {
        click(tab);
        awaitText("header [aria-current]", tab);
        click(page);
    }

    WebElement field(String label) throws InterruptedException {
        return element(
                "//*[not(self::section or self::table)][@id=//label[normalize-space()='%s']/@for or @aria-label='%s']"
                        .formatted(label, label));
    }

    public void type(String label, String text) throws InterruptedException {
        WebElement field = field(label);
        field.clear();
        field.sendKeys(text);
    }

    String value(String label) throws InterruptedException {
        return field(label).getDomProperty("value");
    }

    /** The option's text may go on with a remark in parentheses. */
    void choose(String label, String option) throws InterruptedException {
        String xpath =
                "option[normalize-space()='%1$s' or starts-with(normalize-space(), '%1$s (')]";
        field(label).findElement(By.xpath(xpath.formatted(option))).click();
    }

    /** The texts of a list's options. */
    List<String> options(String label) throws InterruptedException {
        return field(label).findElements(By.tagName("option")).stream()
                .map(WebElement::getText)
                .toList();
    }

    /** Toggles the checkbox whose label starts with this text. */
    void toggle(String label) throws InterruptedException {
        element("//label[starts-with(normalize-space(), '%s')]/input".formatted(label)).click();
    }

    /** Clicks a button, and waits for its form, which may load data first. */
    void openForm(String button) throws InterruptedException {
        click(button);
        await("the form is open", () -> !all("dialog[open]").isEmpty());
    }

    /** Opens a form, types text into its fields, and submits it. */
    void perform(String button, String... labelsAndTexts) throws InterruptedException {
        openForm(button);
        complete(labelsAndTexts);
    }

    /** Types text into the fields of the open form, and submits it. */
    void complete(String... labelsAndTexts) throws InterruptedException {
        typeAll(labelsAndTexts);
        submit(text("dialog [type=submit]"));
    }

    /** Submits the open form, awaits the text that names what it drops, and confirms that. */
    void confirmReduction(String reduction) throws InterruptedException {
        click(text("dialog [type=submit]"));
        awaitText("dialog", reduction);
        assertThat(takeErrors())
                .anyMatch(error -> error.contains("409"))
                .allMatch(error -> error.contains("409") || error.contains("404"));
        toggle("Reduce the protection");
        complete();
    }

    /** Like {@link #complete}, for a form that must stay open with this error. */
    void refuse(String error, String... labelsAndTexts) throws InterruptedException {
        typeAll(labelsAndTexts);
        click(text("dialog [type=submit]"));
        awaitText("dialog [role=alert]", error);
    }

    /** Whether the browser itself refuses to submit the open form. */
    boolean isFormIncomplete() {
        return !all("dialog form:invalid").isEmpty();
    }

    private void typeAll(String... labelsAndTexts) throws InterruptedException {
        for (int i = 0; i < labelsAndTexts.length; i += 2) {
            type(labelsAndTexts[i], labelsAndTexts[i + 1]);
        }
    }

    /** Submits the open form, and returns the secret that is then shown. */
    String submitForSecret(String button) throws InterruptedException {
        click(button);
        awaitText("dialog", "It is shown only now");
        String secret = text("dialog pre");
        submit("Close");
        return secret;
    }

    /** Clicks a dialog's button, and waits until the dialog has closed. */
    void submit(String button) throws InterruptedException {
        click(button);
        await(
                "the dialog is closed",
                () -> {
                    assertThat(button.matches("Cancel|Close") ? "" : text("dialog [role=alert]"))
                            .as("the form's error")
                            .isEmpty();
                    return all("dialog").isEmpty();
                });
    }

    private WebElement element(String xpath) throws InterruptedException {
        By by = By.xpath("//dialog%s | /html[not(.//dialog)]%s".formatted(xpath, xpath));
        await(xpath, () -> !driver.findElements(by).isEmpty());
        return driver.findElement(by);
    }

    List<WebElement> all(String selector) {
        return driver.findElements(By.cssSelector(selector));
    }

    WebElement focused() {
        return driver.switchTo().activeElement();
    }

    /** The visible text of all elements that match, with single spaces. */
    String text(String selector) {
        String script =
                "return [...document.querySelectorAll(arguments[0])].map(e => e.innerText).join(' ')";
        return Objects.toString(driver.executeScript(script, selector))
                .replaceAll("[\\s\\h]+", " ")
                .strip();
    }

    public void awaitText(String selector, String text) throws InterruptedException {
        await(selector + " shows '" + text + "'", () -> text(selector).contains(text));
    }

    void await(String what, Waiting.Condition condition) throws InterruptedException {
        Waiting.until(what, TIMEOUT, condition, () -> text("body") + " " + takeErrors());
    }

    /** The value of a JavaScript expression. */
    Object evaluate(String expression) {
        return driver.executeScript("return " + expression);
    }

    /** Warnings and errors of the browser's console since the last call; failed requests too. */
    public List<String> takeErrors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Saves the page as on a desktop and as on a phone, and checks that it fits several widths. */
    void screenshots(String name) throws IOException, InterruptedException {
        screenshot(ConsoleCluster.OUTPUT.resolve(name + ".png"));
        for (int width : List.of(WIDTH, 1024, 800)) {
            resize(width, HEIGHT);
            assertThat((List<?>) evaluate(CLIPPED_BUTTONS))
                    .as("clipped buttons of %s at %s pixels", name, width)
                    .isEmpty();
        }
        resize(PHONE_WIDTH, PHONE_HEIGHT);
        await(
                name + " fits a phone",
                () ->
                        Boolean.TRUE.equals(
                                evaluate("document.documentElement.scrollWidth <= innerWidth")));
        screenshot(ConsoleCluster.OUTPUT.resolve(name + "-phone.png"));
        resize(WIDTH, HEIGHT);
    }

    /** Saves the whole page, at its present width. */
    private void screenshot(Path file) throws IOException {
        int width = ((Number) evaluate("innerWidth")).intValue();
        int height = ((Number) evaluate("innerHeight")).intValue();
        resize(width, ((Number) evaluate("document.documentElement.scrollHeight")).intValue());
        save(file);
        resize(width, height);
    }

    /** Saves the page from its top to the end of an element. */
    void screenshotThrough(String selector, Path file) throws IOException {
        evaluate("scrollTo(0, 0)");
        Rectangle last = all(selector).getFirst().getRect();
        driver.executeCdpCommand("Emulation.setScrollbarsHidden", Map.of("hidden", true));
        resize(WIDTH, last.y + last.height + MARGIN);
        save(file);
        driver.executeCdpCommand("Emulation.setScrollbarsHidden", Map.of("hidden", false));
        resize(WIDTH, HEIGHT);
    }

    /** Saves what the window shows. */
    void viewportScreenshot(String name) throws IOException {
        save(ConsoleCluster.OUTPUT.resolve(name + ".png"));
    }

    private void save(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    @Override
    public void close() {
        driver.quit();
    }
}

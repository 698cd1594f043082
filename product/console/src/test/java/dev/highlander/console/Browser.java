package dev.highlander.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.testsupport.Tools;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Level;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A headless Chromium from the PATH. Both programs are named explicitly, so Selenium downloads nothing. */
final class Browser implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A screen and its colour scheme. */
    enum Layout {
        LIGHT(1280, "light"), DARK(1280, "dark"), PHONE(360, "light");

        private final int width;
        private final String scheme;

        Layout(int width, String scheme) {
            this.width = width;
            this.scheme = scheme;
        }
    }

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    /** Skips the test where Chromium is missing. */
    static Browser start() {
        Optional<Path> chromium = Tools.find("chromium").or(() -> Tools.find("chromium-browser"));
        Optional<Path> chromedriver = Tools.find("chromedriver");
        boolean found = chromium.isPresent() && chromedriver.isPresent();
        String missing = "chromium and chromedriver must be on the PATH (Debian: chromium, chromium-driver)";
        assumeTrue(found, missing);

        ChromeOptions options = new ChromeOptions().setBinary(chromium.orElseThrow().toFile()).addArguments(
                "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
                "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
        if ("root".equals(System.getProperty("user.name"))) {
            options.addArguments("--no-sandbox"); // Chromium does not start as root with its sandbox
        }
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.SEVERE);
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        options.setScriptTimeout(TIMEOUT);
        return new Browser(new ChromeDriver(new ChromeDriverService.Builder()
                .usingDriverExecutable(chromedriver.orElseThrow().toFile()).withTimeout(TIMEOUT).build(), options));
    }

    /** Waits until assertions about the page hold. A script fails while the page navigates, which is no verdict. */
    static void eventually(ThrowingRunnable assertions) {
        Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(50))
                .pollInSameThread().ignoreExceptionsInstanceOf(WebDriverException.class).untilAsserted(assertions);
    }

    void use(Layout layout) {
        driver.executeCdpCommand("Emulation.setDeviceMetricsOverride",
                Map.of("width", layout.width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand("Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", layout.scheme))));
    }

    void open(String address) {
        driver.get(address);
    }

    void reload() {
        driver.navigate().refresh();
    }

    void back() {
        driver.navigate().back();
    }

    /** The value of a JavaScript expression, as text. */
    String evaluate(String expression) {
        return String.valueOf(driver.executeScript("return " + expression));
    }

    String address() {
        return String.valueOf(driver.getCurrentUrl());
    }

    /** The text of each visible element that matches, read in one step so that no redraw falls in between. */
    List<String> texts(String selector) {
        return strings(driver.executeScript("""
                return [...document.querySelectorAll(arguments[0])]
                  .filter((e) => e.checkVisibility({ opacityProperty: true, visibilityProperty: true }))
                  .map((e) => e.textContent)""", selector));
    }

    String text(String selector) {
        return String.join("\n", texts(selector));
    }

    int count(String selector) {
        return ((Number) Objects.requireNonNull(
                driver.executeScript("return document.querySelectorAll(arguments[0]).length", selector))).intValue();
    }

    /** Waits until an element is visible. */
    WebElement find(String selector) {
        eventually(() -> assertThat(texts(selector)).as(selector).isNotEmpty());
        return driver.findElement(By.cssSelector(selector));
    }

    void run(String script) {
        driver.executeScript(script);
    }

    /** The text of each element that matches and takes more than one line. */
    List<String> wrapped(String selector) {
        return strings(driver.executeScript("""
                return [...document.querySelectorAll(arguments[0])]
                  .filter((e) => e.getBoundingClientRect().height > 2 * parseFloat(getComputedStyle(e).fontSize))
                  .map((e) => e.textContent)""", selector));
    }

    void press(CharSequence... keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /** What axe finds with its default rules (WCAG 2.1 AA and best practices), and whether the page scrolls sideways. */
    List<String> audit() {
        if (!Boolean.TRUE.equals(driver.executeScript("return 'axe' in window"))) {
            driver.executeCdpCommand("Runtime.evaluate", Map.of("expression", axe()));
        }
        return strings(driver.executeScript("""
                const root = document.documentElement;
                return axe.run({ resultTypes: ['violations'], preload: false }).then(({ violations }) => [
                  ...violations.flatMap((v) => v.nodes.map((n) => `${v.id} at ${n.target}: ${n.failureSummary}`)),
                  ...(root.scrollWidth > root.clientWidth ? [`the page is ${root.scrollWidth} px wide`] : [])])"""));
    }

    /** Script errors and CSP violations since the last call. Failed requests are not among them. */
    List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream().map(LogEntry::getMessage)
                .filter(message -> !message.contains("Failed to load resource")).toList();
    }

    private static List<String> strings(@Nullable Object list) {
        return ((List<?>) Objects.requireNonNull(list)).stream().map(String::valueOf).toList();
    }

    private static String axe() {
        try (InputStream script = Objects.requireNonNull(Browser.class.getResourceAsStream("/axe.min.js"))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        driver.quit();
    }
}

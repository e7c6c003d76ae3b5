package io.borough.verticles.kit.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.UnixSystem;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebDriver;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.remote.Command;
import org.openqa.selenium.remote.CommandInfo;
import org.openqa.selenium.remote.HttpCommandExecutor;
import org.openqa.selenium.remote.RemoteWebDriver;
import org.openqa.selenium.remote.Response;
import org.openqa.selenium.remote.http.HttpClient;
import org.openqa.selenium.remote.http.HttpMethod;

/**
 * A headless Chromium with an empty profile, which reaches only {@code 127.0.0.1} and {@code localhost}. A test class
 * that starts one carries {@link NeedsBrowser}, and shares it among its tests.
 *
 * <p>Elements are named by CSS selectors. Thread: the test's. Every method blocks, and each wait has a limit.
 */
public final class Browser implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String DEV_TOOLS = "devTools";
  private static final String LOG = "browserLog";
  // ChromeDriver's own commands, beside those of the standard
  private static final Map<String, CommandInfo> COMMANDS = Map.of(
      DEV_TOOLS, new CommandInfo("/session/:sessionId/goog/cdp/execute", HttpMethod.POST),
      LOG, new CommandInfo("/session/:sessionId/se/log", HttpMethod.POST));
  private static final Set<String> NAMED_ROLES = Set.of("button", "link", "textbox", "searchbox", "spinbutton",
      "combobox", "checkbox", "meter", "progressbar", "image", "table", "dialog", "navigation", "heading");
  private static final List<String> FLAGS = List.of(
      "--headless", "--disable-gpu", "--disable-dev-shm-usage", "--window-size=1280,900", "--lang=en-US",
      "--remote-debugging-pipe", // no port for DevTools, and the browser ends when its driver does
      "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost", "--no-proxy-server",
      "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-quic",
      "--no-first-run", "--no-default-browser-check", "--disable-default-apps", "--disable-extensions",
      "--disable-domain-reliability", "--no-pings", "--disable-breakpad",
      "--disable-features=MediaRouter,DialMediaRouteProvider,OptimizationHints,AutofillServerCommunication,Translate,"
          + "NetworkTimeServiceQuerying," // the rest would start renderers that no test needs
          + "SpareRendererForSitePerProcess,PreloadTopChromeWebUI,WebUIOmniboxPopup,WebUIOmniboxAimPopup");

  private final DriverProcess process;
  private final RemoteWebDriver driver;

  private Browser(DriverProcess process) throws IOException {
    this.process = process;
    List<String> flags = new ArrayList<>(FLAGS);
    flags.add("--user-data-dir=" + process.folder().resolve("profile"));
    if (File.separatorChar == '/' && new UnixSystem().getUid() == 0) {
      flags.add("--no-sandbox"); // Chromium does not start as root otherwise
    }
    URL address = process.awaitAddress().toURL();
    HttpClient client = HttpClient.Factory.createDefault().createClient(address);
    // With an executor of its own, Selenium neither looks for a driver nor traces its commands.
    driver = new RemoteWebDriver(new HttpCommandExecutor(client, COMMANDS, address),
        new ImmutableCapabilities(Map.of(
            "browserName", "chrome",
            "timeouts", Map.of("pageLoad", LIMIT.toMillis(), "script", LIMIT.toMillis()),
            "goog:loggingPrefs", Map.of("browser", "SEVERE"),
            "goog:chromeOptions", Map.of("binary", BrowserProgram.CHROMIUM.path().toString(), "args", flags))));
  }

  /** Starts the driver and the browser, which shows an empty page. */
  public static Browser start() {
    try {
      DriverProcess process = new DriverProcess();
      try {
        return new Browser(process);
      } catch (IOException | RuntimeException | LinkageError e) {
        process.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Loads a page, and returns after its {@code load} event. */
  public void open(String url) {
    driver.get(url);
  }

  /** Waits until an element can be clicked, and clicks it. */
  public void click(String selector) {
    act(selector, WebElement::click);
  }

  /** Waits for a field, empties it, and presses these keys in it, for example a text and {@code Keys.ENTER}. */
  public void type(String selector, CharSequence... keys) {
    act(selector, field -> {
      field.clear();
      field.sendKeys(keys);
    });
  }

  private void act(String selector, Consumer<WebElement> action) {
    patiently(selector).ignoreExceptionsMatching(e -> e instanceof NoSuchElementException
            || e instanceof StaleElementReferenceException || e instanceof ElementNotInteractableException)
        .untilAsserted(() -> action.accept(driver.findElement(By.cssSelector(selector))));
  }

  /** Returns the rendered text of each visible element, all read at one moment. Tabs separate the cells of a row. */
  public List<String> texts(String selector) {
    JsonArray texts = new JsonArray(script("return JSON.stringify([...document.querySelectorAll(arguments[0])]"
        + ".filter(element => element.checkVisibility()).map(element => element.innerText))", String.class, selector));
    return IntStream.range(0, texts.size()).mapToObj(texts::getString).toList();
  }

  /** Waits until one of the visible elements contains a text. */
  public void awaitText(String selector, String text) {
    patiently(selector).untilAsserted(() -> assertThat(texts(selector)).anyMatch(each -> each.contains(text), text));
  }

  /** Waits until the visible elements have exactly these texts, in this order. */
  public void awaitTexts(String selector, List<String> texts) {
    patiently(selector).untilAsserted(() -> assertThat(texts(selector)).containsExactlyElementsOf(texts));
  }

  private static ConditionFactory patiently(String selector) {
    return Awaitility.await(selector).pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(100))
        .atMost(LIMIT);
  }

  /**
   * Runs the body of a function in the page, and waits for its promise if it returns one.
   *
   * @param type of the result: {@code String}, {@code Boolean}, {@code Long} or {@code Double}; {@code Void} for none
   * @param arguments the script's {@code arguments}
   */
  public <T> T script(String body, Class<T> type, String... arguments) {
    return type.cast(driver.executeScript(body, (Object[]) arguments));
  }

  /** Sets the size of the viewport in CSS pixels. It may be narrower than a window can be. */
  public void resize(int width, int height) {
    devTools("Emulation.setDeviceMetricsOverride",
        JsonObject.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Sets whether the user prefers a dark or a light colour scheme. */
  public void preferDark(boolean dark) {
    devTools("Emulation.setEmulatedMedia", JsonObject.of("features",
        List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
  }

  /** Writes a picture of the viewport to {@code target/screenshots/NAME.png}, and returns the file. */
  public Path screenshot(String name) {
    try {
      Path file = Files.createDirectories(Path.of("target", "screenshots")).resolve(name + ".png");
      return Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the console's errors since the last call: uncaught exceptions, failed requests and logged errors. */
  public List<String> takeConsoleErrors() {
    JsonArray entries = new JsonArray((List<?>) execute(LOG, Map.of("type", "browser")).getValue());
    return IntStream.range(0, entries.size()).mapToObj(i -> entries.getJsonObject(i).getString("message")).toList();
  }

  /** Returns the role of each control, picture or table for which Chromium gives a screen reader no name. */
  public List<String> unnamedControls() {
    JsonArray nodes = JsonObject.mapFrom(devTools("Accessibility.getFullAXTree", JsonObject.of()).getValue())
        .getJsonArray("nodes");
    return IntStream.range(0, nodes.size()).mapToObj(nodes::getJsonObject)
        .filter(node -> !node.getBoolean("ignored") && textOf(node, "name").isBlank())
        .map(node -> textOf(node, "role")).filter(NAMED_ROLES::contains).toList();
  }

  private static String textOf(JsonObject node, String property) {
    return node.getJsonObject(property, JsonObject.of()).getString("value", "");
  }

  /** Returns Selenium's driver, for what this class does not offer. */
  public WebDriver driver() {
    return driver;
  }

  private Response devTools(String method, JsonObject parameters) {
    return execute(DEV_TOOLS, Map.of("cmd", method, "params", parameters.getMap()));
  }

  private Response execute(String command, Map<String, ?> parameters) {
    try {
      Response response = driver.getCommandExecutor().execute(new Command(driver.getSessionId(), command, parameters));
      if (!"success".equals(response.getState())) {
        throw new IllegalStateException(parameters + " failed: " + response.getValue());
      }
      return response;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the browser and its driver, and deletes the profile. */
  @Override
  public void close() {
    try (process) {
      driver.quit();
    }
  }
}

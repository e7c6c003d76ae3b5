package io.borough.verticles.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.browser.Browser;
import io.vertx.core.json.JsonArray;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.interactions.Actions;

/** The steps that a user takes in the console. */
public final class ConsoleUser {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String VISIT = """
      return new Promise(shown => {
        addEventListener('hashchange', () => shown(), { once: true })
        location.hash === arguments[0] ? dispatchEvent(new Event('hashchange')) : location.hash = arguments[0]
      })""";

  private final Browser browser;
  private String signedIn; // the node's URL and the token

  public ConsoleUser(Browser browser) {
    this.browser = browser;
  }

  /** Loads a page anew, and enters a token. */
  void open(ForkedNode node, String page, String token) {
    browser.open("about:blank");
    browser.open(node.url() + "/console/#/" + page);
    browser.type("#token", token, Keys.ENTER);
    signedIn = null;
  }

  /** Signs in at a node, unless the page is signed in there with this token. */
  void signIn(ForkedNode node, String token) {
    if (!(node.url() + token).equals(signedIn)) {
      open(node, "", token);
      browser.awaitText("h1", "Cluster");
      signedIn = node.url() + token;
    }
  }

  /** Goes to a page of the loaded console, and waits until it has its data. */
  public void visit(String page) {
    browser.script(VISIT, Void.class, "#/" + page);
    awaitLoaded();
  }

  void awaitLoaded() {
    awaitTrue("!document.querySelector('.loading, progress')");
  }

  /** Waits until an expression is true in the page. */
  public void awaitTrue(String expression) {
    await(() -> browser.script("return Boolean(" + expression + ")", Boolean.class));
  }

  /** Reads a page again until it has an element. */
  void awaitReloaded(String page, String selector) {
    await(() -> {
      visit(page);
      return !browser.texts(selector).isEmpty();
    });
  }

  void await(Callable<Boolean> condition) {
    try {
      Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(50)).atMost(LIMIT)
          .until(condition);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("the page shows: " + browser.texts("body"), e);
    }
  }

  /** Presses Tab until the control with a text has the focus, and then a key. */
  void tabTo(String text, Keys key) {
    await(() -> {
      new Actions(browser.driver()).sendKeys(Keys.TAB).perform();
      return browser.texts(":focus").equals(List.of(text));
    });
    new Actions(browser.driver()).sendKeys(key).perform();
  }

  /** Answers the open dialog, whose button stays off while the name is wrong. */
  public void confirm(String name) {
    browser.type("#confirmation", name + "x", Keys.ENTER);
    assertThat(browser.texts("dialog .solid:disabled")).hasSize(1);
    browser.type("#confirmation", name, Keys.ENTER);
    awaitTrue("!document.querySelector('dialog')");
  }

  String valueOf(String selector) {
    return browser.script("return document.querySelector(arguments[0]).value", String.class, selector);
  }

  /** Returns the texts in the array that the body of a function returns. */
  List<String> strings(String body) {
    JsonArray all = new JsonArray(browser.script("return JSON.stringify((() => {" + body + "})())", String.class));
    return IntStream.range(0, all.size()).mapToObj(all::getString).toList();
  }

  /** Returns what the scripts have thrown or logged, and what the page's policy has blocked, since the last call. */
  public List<String> takeScriptErrors() {
    return browser.takeConsoleErrors().stream()
        .filter(error -> !error.contains("Failed to load resource") || error.contains("/console/")).toList();
  }

  /** Returns the page of a partition's part, such as {@code timers}. */
  static String part(String partition, String part) {
    return "partitions/" + DeskCluster.encoded(partition) + "/" + part;
  }

  static String entry(String partition, String key) {
    String base64 = Base64.getEncoder().encodeToString(key.getBytes(UTF_8));
    return part(partition, "entries?key=" + DeskCluster.encoded(base64));
  }
}

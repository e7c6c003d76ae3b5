package io.borough.verticles.kit.browser;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.imageio.ImageIO;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.openqa.selenium.Keys;

/** The tests of pages rely on the fixture: one that saw no console error would let them all pass. */
@ProcessTest
@NeedsBrowser
@ExtendWith(VertxExtension.class)
class BrowserTest {
  private static final String PAGE = """
      <!doctype html><link rel="icon" href="data:,">
      <style>#dark { display: none } @media (prefers-color-scheme: dark) { #dark { display: block } }</style>
      <input value="old" onchange="typed.textContent = value"><button onclick="missing()">Fail</button>
      <p id="typed">nothing</p><p id="dark">dark</p>""";

  @Test
  void aBrowserUsesAPageAndLeavesNoProcessBehind(Vertx vertx) throws IOException {
    int port = await(vertx.createHttpServer()
        .requestHandler(request -> request.response().putHeader("Content-Type", "text/html").end(PAGE))
        .listen(0, "127.0.0.1")).actualPort();
    List<ProcessHandle> others = ProcessHandle.current().descendants().toList();
    List<ProcessHandle> started;

    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port);
      browser.type("input", "tea", Keys.ENTER);
      browser.preferDark(false);
      browser.awaitTexts("p", List.of("tea"));
      browser.preferDark(true);
      browser.awaitTexts("p", List.of("tea", "dark"));

      browser.resize(320, 480);
      assertThat(browser.script("return innerWidth", Long.class)).isEqualTo(320);
      assertThat(ImageIO.read(browser.screenshot("fixture").toFile()).getWidth()).isEqualTo(320);

      assertThat(browser.takeConsoleErrors()).isEmpty();
      browser.click("button");
      assertThat(Awaitility.await().pollInSameThread().atMost(1, TimeUnit.MINUTES)
          .until(browser::takeConsoleErrors, errors -> !errors.isEmpty()))
          .singleElement().asString().contains("missing is not defined");

      // Without the resolver's rules, Chromium would take this name for loopback and reach the server above.
      assertThat(reaches(browser, "http://localhost:" + port)).isTrue();
      assertThat(reaches(browser, "http://other.localhost:" + port)).isFalse();
      started = ProcessHandle.current().descendants().filter(each -> !others.contains(each)).toList();
    }

    assertThat(started).hasSizeGreaterThan(2).noneMatch(DriverProcess::runs);
  }

  private static boolean reaches(Browser browser, String url) {
    return browser.script("return fetch(arguments[0], { mode: 'no-cors' }).then(() => true, () => false)",
        Boolean.class, url);
  }
}

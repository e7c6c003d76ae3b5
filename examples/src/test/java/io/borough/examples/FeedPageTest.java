package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.junit5.BoroughTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.Nginx;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The script of docs/guide/feeds.md, in a browser behind nginx. */
@ProcessTest
@NeedsBrowser
@ExtendWith(Nginx.Installed.class)
@BoroughTest(nodes = 1, callSeconds = 60)
class FeedPageTest {
  private static final String PAGE = """
      <link rel="icon" href="data:,"><p></p><script type="module">
      const show = rows => document.querySelector('p').textContent = 'seats ' + rows.map(row => row.key + row.value)
      %s</script>""";

  @Test
  void aPageShowsATableThroughClearsADropAndTheAbsenceOfItsServer(Borough borough, @TempDir Path folder)
      throws Exception {
    String script = Files.readString(Path.of("../docs/guide/feeds.md")).split("```js\\R")[1].split("```")[0];
    await(EventActor.deploy(borough));
    Event event = borough.service(Event.class, "event/1");
    List.of(10L, -3L, 9L, 2L, 11L).forEach(event::hold);
    Vertx vertx = Vertx.vertx();
    Router router = FeedRecipeTest.routes(vertx, borough);
    router.get("/").handler(web -> web.response().putHeader("Content-Type", "text/html").end(PAGE.formatted(script)));
    try (Browser browser = Browser.start(); ProxiedSite site = ProxiedSite.of(folder, vertx, router)) {
      browser.open(site.url());
      browser.awaitText("p", "seats -3HELD,2HELD,9HELD,10HELD,11HELD");

      event.free(2, 10);
      browser.awaitText("p", "seats -3HELD,11HELD");
      await(borough.partition("event/1").drop());
      event.hold(7);
      browser.awaitText("p", "seats 7HELD");
      assertThat(browser.takeConsoleErrors()).isEmpty();

      site.beAway(browser, () -> event.hold(8));
      browser.awaitText("p", "seats 7HELD,8HELD");
    } finally {
      await(vertx.close());
    }
  }
}

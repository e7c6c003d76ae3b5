package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.junit5.BoroughTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The script of docs/guide/feeds.md, in a browser. */
@ProcessTest
@NeedsBrowser
@BoroughTest(nodes = 1, callSeconds = 60)
class FeedPageTest {
  private static final String PAGE = """
      <link rel="icon" href="data:,"><p></p><script>
      const show = rows => document.querySelector('p').textContent = 'seats ' + rows.map(row => row.key + row.value)
      %s</script>""";

  @Test
  void aPageShowsATableThroughClearsAndADrop(Borough borough) throws Exception {
    String script = Files.readString(Path.of("../docs/guide/feeds.md")).split("```js\\R")[1].split("```")[0];
    await(EventActor.deploy(borough));
    Event event = borough.service(Event.class, "event/1");
    List.of(10L, -3L, 9L, 2L, 11L).forEach(seat -> await(event.hold(seat)));
    Vertx vertx = Vertx.vertx();
    try (Browser browser = Browser.start()) {
      Router router = FeedRecipeTest.routes(vertx, borough);
      router.get("/").handler(web -> web.response().putHeader("Content-Type", "text/html").end(PAGE.formatted(script)));
      browser.open("http://127.0.0.1:"
          + await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort());
      browser.awaitText("p", "seats -3HELD,2HELD,9HELD,10HELD,11HELD");

      await(event.free(2, 10));
      browser.awaitText("p", "seats -3HELD,11HELD");
      await(borough.partition("event/1").drop());
      await(event.hold(7));
      browser.awaitText("p", "seats 7HELD");
      assertThat(browser.takeConsoleErrors()).isEmpty();
    } finally {
      await(vertx.close());
    }
  }
}

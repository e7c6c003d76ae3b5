package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.borough.web.BoroughWeb;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The README's page in Chromium, with the README's routes and service. */
@NodeTest
@NeedsBrowser
@BoroughTest(nodes = 1, callSeconds = 60)
class VisitorsPageTest {
  /** A copy of the README's service, since no code can name the classes of a compact source file. */
  interface Counter {
    long add(long amount);
  }

  static class CounterActor extends ServiceActor implements Counter {
    final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public long add(long amount) {
      return count.update(before -> before + amount);
    }
  }

  @Test
  void eachVisitCountsOnceAlsoWhenItsReplyIsLost(Borough node) throws IOException {
    String page = Files.readString(Pages.ROOT.resolve("README.md")).split("```html\n")[1].split("```")[0];
    await(node.deployService("counter/*", Counter.class, CounterActor::new));
    AtomicBoolean lost = new AtomicBoolean();
    Vertx vertx = Vertx.vertx();
    try (Browser browser = Browser.start()) {
      Router router = Router.router(vertx);
      router.get("/").handler(web -> web.response().putHeader("Content-Type", "text/html").end(page));
      router.post().handler(web -> {
        if (!lost.getAndSet(true)) { // as a proxy answers whose server has died
          web.addHeadersEndHandler(sending -> web.response().setStatusCode(502).headers().remove("Content-Type"));
        }
        web.next();
      });
      // snippet: visitors-routes
      router.get("/borough.js").handler(BoroughWeb.clientHandler());
      router.post("/counters/:name/:method").handler(BoroughWeb.serviceHandler(node, Counter.class, "counter/:name"));
      // end
      int port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();

      for (String count : List.of("1", "2")) {
        browser.open("http://127.0.0.1:" + port);
        browser.awaitTexts("output", List.of(count));
      }
      assertThat(lost).isTrue();
    } finally {
      await(vertx.close());
    }
  }
}

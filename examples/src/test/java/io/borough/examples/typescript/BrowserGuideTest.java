package io.borough.examples.typescript;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.junit5.BoroughTest;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.borough.web.BoroughWeb;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** The code of docs/guide/browser.md and the shipped client, against the real routes behind a login. */
@NodeTest
@NeedsNode
@BoroughTest(nodes = 1, callSeconds = 60)
class BrowserGuideTest {
  private static final Path GUIDE = Path.of("..", "docs", "guide", "browser.md");
  private static final AtomicInteger REPLIES_TO_LOSE = new AtomicInteger();

  private static Vertx vertx;
  private static Router router;
  private static HttpServer server;
  private static String site;

  @BeforeAll
  static void start(Borough borough) throws IOException {
    await(borough.deployService("board/*", Board.class, BoardActor::new));
    vertx = Vertx.vertx();
    router = Router.router(vertx);
    String page = blocks("html").get(0);
    List<String> scripts = blocks("js");
    router.get("/").handler(routing -> routing.response().addCookie(Cookie.cookie("session", "ada"))
        .putHeader("Content-Type", "text/html").end(page));
    router.get("/blocks/:index").handler(routing -> routing.response().putHeader("Content-Type", "text/javascript")
        .end(scripts.get(Integer.parseInt(routing.pathParam("index")))));
    router.get("/token").handler(routing -> routing.end("ada"));
    router.post("/boards/:board/pin").handler(BrowserGuideTest::loseReply);
    Handler<RoutingContext> login = BrowserGuideTest::login;
    // snippet: board-routes
    router.get("/borough.js").handler(BoroughWeb.clientHandler());
    router.route("/boards/*").handler(login);
    router.post("/boards/:board/:method").handler(BoroughWeb.serviceHandler(borough, Board.class, "board/:board"));
    // end
    // snippet: board-changes
    router.get("/boards/:board/changes").handler(
        BoroughWeb.changesHandler(borough, "board/:board", BoardActor.NOTES, new ChangeOptions().setSnapshot(true)));
    // end
    server = listen(0, router);
    site = "http://127.0.0.1:" + server.actualPort();
  }

  @AfterAll
  static void stop() {
    if (vertx != null) {
      await(vertx.close());
    }
  }

  private static void login(RoutingContext routing) {
    HttpServerRequest request = routing.request();
    if (request.getCookie("session") != null || "Bearer ada".equals(request.getHeader("Authorization"))) {
      BoroughWeb.setUser(routing, "ada");
      routing.next();
    } else {
      routing.redirect("/login");
    }
  }

  private static void loseReply(RoutingContext routing) {
    if (REPLIES_TO_LOSE.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      routing.addHeadersEndHandler(sending -> routing.response().setStatusCode(502).headers().remove("Content-Type"));
    }
    routing.next();
  }

  private static HttpServer listen(int port, Handler<HttpServerRequest> handler) {
    return await(vertx.createHttpServer().requestHandler(handler).listen(port, "127.0.0.1"));
  }

  private static List<String> blocks(String language) throws IOException {
    return Pattern.compile("(?ms)^```" + language + "\\R(.*?)^```$").matcher(Files.readString(GUIDE)).results()
        .map(block -> block.group(1)).toList();
  }

  @Test
  void orderedCallsAndFollowersOutlastConnectionsThatAreCutAtRandom(@TempDir Path folder) throws IOException {
    NodeProject project = new NodeProject(folder);
    project.compile("test/board.ts");

    project.passes(Map.of("SEED", Long.toString(Seeds.forTest())), "board", site);
  }

  @Test
  void thePackedArchiveInstallsOfflineWithItsTypes(@TempDir Path folder) throws IOException {
    NodeProject project = new NodeProject(folder);
    Files.writeString(project.file("program.ts"), blocks("ts").get(0).replace("http://127.0.0.1:8080", site));
    Files.writeString(project.file("package.json"), "{\"type\":\"module\"}");

    project.npm("pack", NodeProject.SHIPPED.toString());
    project.npm("install", "./borough-client-0.1.0.tgz");
    project.compile("program.ts", "test/installed.ts");

    assertThat(Files.readString(GUIDE)).contains("npm install ./borough-client-0.1.0.tgz",
        "npm pack ./" + Path.of("..").toAbsolutePath().normalize().relativize(NodeProject.SHIPPED));
    assertThat(project.run(Map.of(), "program.js").lines()).containsExactly("1 tea");
  }

  @Nested
  @NeedsBrowser
  class InChromium {
    @Test
    void thePageOutlastsLostRepliesAndItsOnlyServerAndReportsRefusals() {
      try (Browser browser = Browser.start()) {
        browser.open(site);
        browser.script("return import('/blocks/1').then(() => '')", String.class); // follows the feed
        REPLIES_TO_LOSE.set(2);
        browser.type("#text", "one", Keys.ENTER);
        browser.awaitTexts("li", List.of("one"));
        browser.awaitTexts("#offline", List.of());

        int port = server.actualPort();
        await(server.close());
        HttpServer proxy = listen(port, request -> request.response().setStatusCode(502).end());
        browser.awaitText("#offline", "Reconnecting");
        for (String text : List.of("two", " ", "three")) {
          browser.type("#text", text, Keys.ENTER);
        }
        await(proxy.close());
        server = listen(port, router);

        browser.awaitTexts("li", List.of("one", "two", "three"));
        browser.awaitText("#problem", "a note needs a text");
        browser.awaitTexts("#offline", List.of());
        Awaitility.await().atMost(Futures.PATIENCE).until(() -> browser.driver().getTitle().equals("3 notes"));

        browser.driver().manage().deleteAllCookies();
        browser.type("#text", "without a login", Keys.ENTER);
        browser.awaitText("#problem", "redirected");
        browser.script("return import('/blocks/0').then(() => '')", String.class); // calls with a token
        browser.awaitTexts("li", List.of("one", "two", "three", "tea"));
      }
    }
  }
}

package io.borough.examples.web;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.borough.web.BoroughWeb;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Chromium compresses each message, and splits the result into frames of up to 128 KiB. */
@ProcessTest
@NeedsBrowser
@BoroughTest(nodes = 1, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class LargeMessagesPageTest {
  private static final int MIB = 1 << 20;
  private static final int FILE_BYTES = 4 * MIB;
  private static final String PAGE = """
      <link rel="icon" href="data:,"><p></p>
      <script>
      const show = text => document.querySelector('p').textContent += text + ';'
      const noise = bytes => new Uint8Array(bytes).map(() => Math.random() * 256)
      const file = (bytes, part) => Array.from({ length: bytes / part }, () => noise(part))
      const item = bytes => JSON.stringify('x'.repeat(bytes - 2))
      const socket = new WebSocket(`ws://${location.host}/%s`)
      socket.onopen = () => %s.forEach(message => socket.send(message))
      socket.onmessage = async ({ data }) => show(typeof data === 'string' ? data : await data.text())
      socket.onclose = closed => closed.code === 1000 || show(closed.code + ' ' + closed.reason)
      </script>""";

  @AutoClose
  private static Browser browser;

  /** Replies with the length of a file, or answers each item with its length. */
  private static final class Lengths extends RequestVerticle {
    Lengths() {
      super("lengths/*");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      if (request.partition().name().equals("lengths/items")) {
        return request.answerEach(String.class, Integer.class, item -> vertx.timer(50).map(item.length() + 2));
      }
      AtomicLong bytes = new AtomicLong();
      ReadStream<Buffer> file = request.payload().stream("body");
      return Future.future(reply -> file.exceptionHandler(reply::tryFail).handler(part -> {
        if (bytes.addAndGet(part.length()) == FILE_BYTES) {
          reply.complete(Payload.of("stored"));
        }
      }).resume());
    }
  }

  @BeforeAll
  static void startBrowser() {
    browser = Browser.start();
  }

  @Deploy
  static Future<?> deploy(Vertx vertx) {
    return vertx.deployVerticle(new Lengths());
  }

  private static HttpServer serverOfTheGuide(Vertx vertx) {
    // snippet: server-options
    HttpServer server = vertx.createHttpServer(new HttpServerOptions()
        .setHttp2ClearTextEnabled(false)       // so that every upload can be paused
        .setMaxWebSocketFrameSize(2 << 20)     // room for a message of 1 MiB, which compression can lengthen
        .setMaxWebSocketMessageSize(2 << 20));
    // end
    return server;
  }

  private static void send(Vertx vertx, Borough borough, HttpServer server, String route, String messages) {
    Router router = Router.router(vertx);
    router.get("/").handler(routing ->
        routing.response().putHeader("Content-Type", "text/html").end(PAGE.formatted(route, messages)));
    router.get("/file").handler(BoroughWeb.uploadSocketHandler(borough, "lengths/file"));
    router.get("/items").handler(BoroughWeb.exchangeHandler(borough, "lengths/items"));
    browser.open("http://127.0.0.1:" + await(server.requestHandler(router).listen(0, "127.0.0.1")).actualPort());
  }

  @ParameterizedTest
  @ValueSource(ints = {65_536, MIB})
  void aFileArrivesInPartsAtTheServerOfTheGuide(int partBytes, Vertx vertx, Borough borough) {
    send(vertx, borough, serverOfTheGuide(vertx), "file", "file(" + FILE_BYTES + ", " + partBytes + ")");

    browser.awaitText("p", "stored;");
  }

  @Test
  void anItemOfAMebibyteIsAnsweredByTheServerOfTheGuide(Vertx vertx, Borough borough) {
    send(vertx, borough, serverOfTheGuide(vertx), "items", "[item(" + MIB + ")]");

    browser.awaitText("p", MIB + ";");
  }

  @Test
  void aFrameThatIsTooLongNamesTheOptionAlthoughMuchFollowsIt(Vertx vertx, Borough borough) {
    send(vertx, borough, vertx.createHttpServer(), "file", "file(" + 4 * FILE_BYTES + ", 65536)");

    browser.awaitText("p", "4413 PAYLOAD_TOO_LARGE: a frame is longer than the server's maxWebSocketFrameSize");
  }

  @Test
  void aMessageThatIsTooLongNamesTheOptionAfterTheAnswersToTheEarlierItems(Vertx vertx, Borough borough) {
    send(vertx, borough, vertx.createHttpServer(), "items", "[item(5), item(6), item(" + MIB + "), item(7)]");

    browser.awaitText("p",
        "5;6;4413 PAYLOAD_TOO_LARGE: a message is longer than the server's maxWebSocketMessageSize");
  }
}

package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.junit5.BoroughTest;
import io.borough.testing.ListStream;
import io.borough.testing.ProcessTest;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Stored files and a handler's socket, in a browser. */
@ProcessTest
@NeedsBrowser
@BoroughTest(nodes = 1, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class MediaPageTest {
  private static final int SAMPLES_PER_SECOND = 48_000; // of one byte
  private static final int SECONDS = 500;
  private static final String PAGE = """
      <link rel="icon" href="data:,"><p id="at"></p><p id="echo"></p>
      <audio src="/media/door/bell.wav" preload="metadata" onloadedmetadata="currentTime = 400"
          onseeked="at.textContent = currentTime + ' of ' + duration"></audio>
      <script>
      const socket = new WebSocket(`ws://${location.host}/logs/items/socket`)
      socket.onopen = () => socket.send('7')
      socket.onmessage = message => echo.textContent = message.data
      </script>""";
  private static final String UPLOADED = "<p>shown</p><script>document.querySelector('p').textContent = 'ran'</script>";

  @Test
  void aBrowserSeeksInAStoredSoundUsesASocketAndRunsNoUpload(Vertx vertx, Borough borough) {
    await(StreamingRoutesTest.deploy(borough));
    store(borough, "bell.wav", wav());
    List.of("a.html", "a.svg", "forced").forEach(name -> store(borough, name, Buffer.buffer(UPLOADED)));
    List<Long> offsets = new CopyOnWriteArrayList<>();
    Router router = Router.router(vertx);
    router.get("/").handler(routing -> routing.response().putHeader("Content-Type", "text/html").end(PAGE));
    router.get("/media/door/bell.wav").handler(routing -> {
      routing.addHeadersEndHandler(head -> routing.response().headers().getAll("Content-Range")
          .forEach(range -> offsets.add(Long.valueOf(range.split("[ -]")[1]))));
      routing.next();
    });
    router.get("/media/door/forced").handler(routing -> {
      routing.response().putHeader("Content-Type", "text/html");
      routing.next();
    });
    int port = await(vertx.createHttpServer().requestHandler(StreamingRoutesTest.routes(router, borough))
        .listen(0, "127.0.0.1")).actualPort();

    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port);
      browser.awaitText("#at", "400 of 500");
      browser.awaitText("#echo", "7");
      assertThat(offsets).anyMatch(offset -> offset > 300 * SAMPLES_PER_SECOND && offset < 401 * SAMPLES_PER_SECOND);
      assertThat(browser.takeConsoleErrors()).isEmpty();

      browser.open("http://127.0.0.1:" + port + "/media/door/forced");
      assertThat(browser.driver().getPageSource()).contains("<p>shown</p>");
    }
    for (String name : List.of("a.html", "a.svg")) {
      assertThat(RawHttp.ask(port, "GET", "/media/door/" + name).headers()).containsValues("application/octet-stream",
          "nosniff");
    }
  }

  private static void store(Borough borough, String name, Buffer bytes) {
    await(borough.partition("media/door").putBlob(Buffer.buffer(name), new ListStream<>(List.of(bytes), null)));
  }

  /** Returns a sawtooth tone as PCM of one channel. */
  private static Buffer wav() {
    byte[] samples = new byte[SECONDS * SAMPLES_PER_SECOND];
    for (int i = 0; i < samples.length; i++) {
      samples[i] = (byte) i;
    }
    return Buffer.buffer("RIFF").appendIntLE(36 + samples.length).appendString("WAVEfmt ").appendIntLE(16)
        .appendShortLE((short) 1).appendShortLE((short) 1).appendIntLE(SAMPLES_PER_SECOND)
        .appendIntLE(SAMPLES_PER_SECOND).appendShortLE((short) 1).appendShortLE((short) 8)
        .appendString("data").appendIntLE(samples.length).appendBytes(samples);
  }
}

package io.borough.examples.media;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The route and the script of "Live updates" in docs/guide/handlers.md, in a browser. */
@ProcessTest
@NeedsBrowser
@ExtendWith(VertxExtension.class)
class LiveUpdatesPageTest {
  private static final String PAGE = """
      document.body.innerHTML = '<p id="lines"></p>'
      window.snapshots = 0
      %s
      log.addEventListener('snapshot', () => snapshots++)
      return 'begun'""";

  @TempDir
  private static Path folder;

  @Test
  void aPageGetsEachLineOnceAlthoughItsConnectionIsCut(Vertx vertx) throws IOException {
    String script = Files.readString(Path.of("../docs/guide/handlers.md")).split("## Live updates")[1]
        .split("```js\\R")[1].split("```")[0];
    await(vertx.deployVerticle(new BoroughVerticle(new BoroughOptions().setDataDir(folder.toString()).setShards(1)
        .setRequestTimeoutMs(Futures.PATIENCE.toMillis()))));
    TypedPartition<Long, Line> log =
        Borough.shared(vertx).partition("log/door").as(Codec.int64(), Codec.of(Line.class));
    int port = freePort();
    DeploymentOptions web = new DeploymentOptions().setConfig(JsonObject.of("http.port", port));
    String routes = await(vertx.deployVerticle(new MediaRoutes(), web));
    await(log.put(1L, new Line(1, "opened")));

    try (Browser browser = Browser.start()) {
      browser.open("http://127.0.0.1:" + port + "/absent"); // any page of the routes' origin
      browser.script(PAGE.formatted(script), String.class);
      browser.awaitText("#lines", "opened");
      await(log.put(2L, new Line(2, "closed")));
      browser.awaitText("#lines", "opened closed");

      await(vertx.undeploy(routes));
      await(log.put(3L, new Line(3, "locked")));
      await(vertx.deployVerticle(new MediaRoutes(), web));
      await(log.put(4L, new Line(4, "rung")));

      browser.awaitText("#lines", "opened closed locked rung");
      assertThat(browser.script("return String(snapshots)", String.class)).isEqualTo("1");
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }
}

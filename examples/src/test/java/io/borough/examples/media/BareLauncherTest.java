package io.borough.examples.media;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.ConfiguredBoroughVerticle;
import io.borough.Payload;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.Futures;
import io.borough.testing.ProcessTest;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import io.vertx.launcher.application.VertxApplication;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Vert.x's launcher runs a node and its handlers from JSON, without a main verticle of the application. */
@ProcessTest
@ExtendWith(VertxExtension.class)
class BareLauncherTest {
  @TempDir
  private Path folder;

  @Test
  void theNodeIsTheMainVerticleWithTheFileOfTheGuide(Vertx vertx) throws IOException, InterruptedException {
    String page = Files.readString(Path.of("..", "docs", "guide", "embedding.md"));
    int start = page.indexOf('{', page.indexOf("$ cat node.json"));
    assertServes(vertx, ConfiguredBoroughVerticle.class,
        new JsonObject(page.substring(start, page.indexOf("$ java", start))));
  }

  @Test
  void aHandlerIsTheMainVerticle(Vertx vertx) throws IOException, InterruptedException {
    assertServes(vertx, Recorder.class, JsonObject.of("borough", JsonObject.of("dataDir", "data-1")));
  }

  private void assertServes(Vertx vertx, Class<?> main, JsonObject config) throws IOException, InterruptedException {
    int port = new FreePorts(InetAddress.getLoopbackAddress()).choose("port", 0, 0);
    config.getJsonObject("borough").put("port", port).put("shards", 1);
    Files.writeString(folder.resolve("node.json"), config.encode());
    Path log = folder.resolve("log");
    Process launcher = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dvertx.disableDnsResolver=true",
        "-Dorg.slf4j.simpleLogger.log.io.vertx.launcher=info", "-cp", System.getProperty("java.class.path"),
        VertxApplication.class.getName(), main.getName(), "--conf", "node.json", "--instances", "2")
        .directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Awaitility.await().atMost(Duration.ofSeconds(90))
          .until(() -> !launcher.isAlive() || Files.readString(log).contains("Succeeded in deploying"));
      assertThat(launcher.isAlive()).as(Files.readString(log)).isTrue();
      Borough client = Borough.create(vertx, new BoroughOptions().setRole(Role.CLIENT)
          .setBase(List.of("127.0.0.1:" + port)).setRequestTimeoutMs(Futures.PATIENCE.toMillis()));
      await(client.start());
      Channel<Buffer> film = Channel.create();
      film.end(Buffer.buffer("frames"));

      Payload reply = await(client.request("media/door", Payload.of(null).stream("body", film.reader())));

      assertThat(reply.<JsonObject>body().getLong("bytes")).isEqualTo(6);
      await(client.stop());
      launcher.destroy();
      assertThat(launcher.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(Files.readString(log)).doesNotContain("ERROR", "cleanly", "serves nothing");
    } finally {
      launcher.destroyForcibly().waitFor();
    }
  }
}

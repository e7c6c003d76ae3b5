package io.borough.examples.embedding;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.json.JsonObject;
import io.vertx.launcher.application.VertxApplication;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application of docs/guide/embedding.md under Vert.x's launcher, without Hazelcast and without its JVM flags. */
@ProcessTest
@SmokeTest
class MainVerticleTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir
  private Path folder;

  @Test
  void twoInstancesShareANodeThatFinishesTheirOpenRequestAtSigterm() throws Exception {
    FreePorts free = new FreePorts(LOOPBACK);
    int httpPort = free.choose("httpPort", 0, 0);
    int port = free.choose("port", 0, 0);
    Files.writeString(Files.createDirectory(folder.resolve("conf")).resolve("config.json"),
        "{\"borough\": {\"dataDir\": \"data\", \"shards\": 1}}");
    Path log = folder.resolve("log");
    ProcessBuilder command = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.log.io.vertx.launcher=info",
        "-Dhttp.port=" + httpPort, "-Dborough.base=127.0.0.1:" + port, "-cp", classPath(),
        VertxApplication.class.getName(), MainVerticle.class.getName(), "--conf", "conf/config.json",
        "--instances", "2")
        .directory(folder.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
    command.environment().put("BOROUGH_PORT", Integer.toString(port));
    Process application = command.start();
    try {
      HttpApi http = new HttpApi("http://127.0.0.1:" + httpPort);
      Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> !application.isAlive()
          || Files.readString(log).contains("Succeeded in deploying")
          && http.send("GET", "/ready", null).status() == 200);
      assertThat(application.isAlive()).as(Files.readString(log)).isTrue();
      assertThat(folder.resolve("data")).isDirectory();
      HttpApi.Answer refused = http.send("GET", "/accounts/ann", null);
      assertThat(refused.status()).isEqualTo(404);
      assertThat(new JsonObject(refused.body()).getString("code")).isEqualTo("NO_ACCOUNT");
      assertThat(http.send("PUT", "/accounts/ann", "many").status()).isEqualTo(400);
      assertThat(http.send("PUT", "/accounts/ann", "100").status()).isEqualTo(204);
      assertThat(http.send("GET", "/accounts/ann", null).body()).isEqualTo("{\"cents\":100}");

      try (Socket open = new Socket(LOOPBACK, httpPort)) {
        open.setSoTimeout(30_000);
        BufferedReader answer = new BufferedReader(new InputStreamReader(open.getInputStream(), US_ASCII));
        open.getOutputStream().write(("POST /accounts/ann/credits HTTP/1.1\r\nhost: localhost\r\n"
            + "content-type: text/plain\r\ncontent-length: 1\r\nexpect: 100-continue\r\n\r\n").getBytes(US_ASCII));
        assertThat(answer.readLine()).contains("100 Continue");
        assertThat(answer.readLine()).isEmpty();
        application.destroy();
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> http.send("GET", "/ready", null).status() == -1);
        open.getOutputStream().write('5'); // the server has begun to shut down, and the turn is still to come
        assertThat(answer.readLine()).as(Files.readString(log)).contains("204");
      }
      assertThat(application.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(Files.readString(log)).doesNotContain("event bus", "Hazelcast", "cleanly", "Timed out");
    } finally {
      application.destroyForcibly().waitFor();
    }
  }

  /** Returns the class path of this JVM without Hazelcast, for a process in any folder. */
  static String classPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !Path.of(entry).getFileName().toString().contains("hazelcast"))
        .map(entry -> Path.of(entry).toAbsolutePath().toString()).collect(Collectors.joining(File.pathSeparator));
  }
}

package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file of the log takes longer to upload than the five seconds that other requests have. */
@NodeTest
class SlowTargetTest {
  private static final int BYTES_PER_SECOND = 100_000;

  @Test
  void theRouteAndTheHistoryWaitForTheLog(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      String target = folder.resolve("target").toString();
      BoroughOptions options = cluster.options(0).setHttpPort(0);
      options.getBackup().setTo(target).setLogEveryMs(3_600_000).setBytesPerSecond(BYTES_PER_SECOND);
      Borough node = cluster.add(options);
      String url = "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort();
      await(node.admin().backup());
      byte[] noise = new byte[7 * BYTES_PER_SECOND];
      new Random(1).nextBytes(noise);
      await(node.partition("p").put(Buffer.buffer("last"), Buffer.buffer(noise)));

      CompletableFuture<HttpResponse<String>> moment = HttpClient.newHttpClient().sendAsync(
          HttpRequest.newBuilder(URI.create(url + "/backups/log")).POST(HttpRequest.BodyPublishers.noBody()).build(),
          HttpResponse.BodyHandlers.ofString());
      Run history = Run.of("history", "p", "--from", target, "--url", url);

      assertThat(moment.join().statusCode()).as(moment.join().body()).isEqualTo(200);
      assertThat(history.out()).as(history.err()).contains("put last");
    }
  }
}

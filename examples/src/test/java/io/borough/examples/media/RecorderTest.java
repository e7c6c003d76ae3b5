package io.borough.examples.media;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.Payload;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.file.OpenOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The first code of the guide to handlers. */
@NodeTest
@SmokeTest
@ExtendWith(VertxExtension.class)
class RecorderTest {
  @TempDir
  private static Path folder;

  @Test
  void twoVerticlesStoreAFile(Vertx vertx) throws IOException {
    String film = Files.write(folder.resolve("film"), new byte[300_000]).toString();
    BoroughOptions options = new BoroughOptions().setDataDir(folder.resolve("data").toString()).setShards(1)
        .setRequestTimeoutMs(Futures.PATIENCE.toMillis());
    // snippet: recorder-deploy
    Future<Payload> reply = vertx.deployVerticle(new BoroughVerticle(options))
        .compose(node -> vertx.deployVerticle(Recorder::new, new DeploymentOptions().setInstances(4)))
        .compose(handlers -> vertx.fileSystem().open(film, new OpenOptions().setWrite(false)))
        .compose(file -> Borough.shared(vertx).request("media/door", Payload.of(null).stream("body", file),
            new RequestOptions().setIdleTimeoutMs(30_000)).eventually(file::close));
    // end
    assertThat(await(reply).<JsonObject>body().getLong("bytes")).isEqualTo(300_000);
  }
}

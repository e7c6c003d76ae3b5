package io.borough.examples.media;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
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
    BoroughOptions options = optionsOfANodeIn("data");
    // snippet: recorder-deploy
    Future<Payload> reply = vertx.deployVerticle(new BoroughVerticle(options))
        .compose(node -> vertx.deployVerticle(Recorder::new, new DeploymentOptions().setInstances(4)))
        .compose(handlers -> vertx.fileSystem().open(film, new OpenOptions().setWrite(false)))
        .compose(file -> Borough.shared(vertx).request("media/door", Payload.of(null).stream("body", file),
            new RequestOptions().setIdleTimeoutMs(30_000)).eventually(file::close));
    // end
    assertThat(await(reply).<JsonObject>body().getLong("bytes")).isEqualTo(300_000);
  }

  @Test
  void aHandlerThatMayBlockRunsOnAWorkerThread(Vertx vertx) {
    await(vertx.deployVerticle(new BoroughVerticle(optionsOfANodeIn("blocking"))));
    // snippet: blocking-handler
    DeploymentOptions blocking = new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER).setInstances(4);
    // end
    await(vertx.deployVerticle(ThreadReporter::new, blocking));
    assertThat(await(Borough.shared(vertx).request("threads/one", Payload.of(null))).<Boolean>body()).isTrue();
  }

  private static BoroughOptions optionsOfANodeIn(String directory) {
    return new BoroughOptions().setDataDir(folder.resolve(directory).toString()).setShards(1)
        .setRequestTimeoutMs(Futures.PATIENCE.toMillis());
  }

  /** Replies whether it runs on a thread that it may block. */
  private static final class ThreadReporter extends RequestVerticle {
    ThreadReporter() {
      super("threads/*");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of(Context.isOnWorkerThread()));
    }
  }
}

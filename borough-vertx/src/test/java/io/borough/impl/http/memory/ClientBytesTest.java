package io.borough.impl.http.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The chunks of a socket whose large items wait for their places. */
@UnitTest
class ClientBytesTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void closeVertx() {
    vertx.close().await();
  }

  /** Otherwise all places could belong to items that wait for a further place. */
  @Test
  void aChunkThatHasItsPlaceDoesNotWaitForThePlaceOfTheNext() throws InterruptedException {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    Promise<Void> first = Promise.promise();
    Promise<Void> second = Promise.promise();
    Context context = vertx.getOrCreateContext();
    context.runOnContext(now -> {
      ClientBytes bytes = new ClientBytes(context, taken -> {});
      bytes.handler(chunk -> events.add(chunk + (second.future().isComplete() ? " late" : " early"))).resume();
      bytes.add(Buffer.buffer("a"), first.future());
      bytes.add(Buffer.buffer("b"), second.future());
      bytes.add(Buffer.buffer("c"));
      events.add("added");
    });
    assertThat(events.poll(10, TimeUnit.SECONDS)).isEqualTo("added");
    first.complete();
    assertThat(events.poll(10, TimeUnit.SECONDS)).isEqualTo("a early");
    context.runOnContext(now -> second.complete());
    assertThat(events.poll(10, TimeUnit.SECONDS)).isEqualTo("b late");
    assertThat(events.poll(10, TimeUnit.SECONDS)).isEqualTo("c late");
  }
}

package io.borough.verticles.logging;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.transport.bus.OwnMessages;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.CapturedLog;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What is on its way to a node that stops causes no warning of Vert.x. */
@NodeTest
class QuietStopTest {
  private final Vertx vertx = Vertx.vertx();
  private final CapturedLog log = new CapturedLog();

  @AfterEach
  void close() {
    log.close();
    await(vertx.close());
  }

  @Test
  void aWakeUpForAnEndedConsumerIsDroppedQuietly() {
    OwnMessages bus = OwnMessages.of(vertx);
    Context context = vertx.getOrCreateContext();

    await(Future.<Void>future(dropped -> context.runOnContext(now -> {
      MessageConsumer<Object> consumer = bus.onWakeUp("inbox", () -> { }, Runnable::run);
      bus.wake("inbox");
      bus.unregister(consumer);
      context.runOnContext(later -> dropped.complete());
    })));

    assertThat(log.text()).doesNotContain("Discarding message");
  }
}

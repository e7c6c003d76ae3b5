package io.borough.verticles.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class EventLoopWatchdogTest {
  @Test
  void anEventLoopIsBlockedUntilItRunsTasksAgain(Vertx vertx, VertxTestContext test) {
    AtomicInteger calls = new AtomicInteger();
    Context context = vertx.getOrCreateContext();
    CountDownLatch released = new CountDownLatch(1);
    try (EventLoopWatchdog watchdog = new EventLoopWatchdog(80, calls::incrementAndGet)) {
      watchdog.watch(context);
      context.runOnContext(now -> test.verify(() -> {
        assertThat(released.await(60, TimeUnit.SECONDS)).isTrue();
        test.completeNow();
      }));
      Awaitility.await().until(() -> calls.get() >= 2); // a transfer that has failed is tried again
      assertThat(watchdog.blocked()).contains("eventloop");
      released.countDown();
      Awaitility.await().until(() -> watchdog.blocked() == null);
    }
  }

  @Test
  void aLoopThatIsBlockedBeforeItIsWatchedIsNamed(Vertx vertx) {
    Context context = vertx.getOrCreateContext();
    CompletableFuture<Void> released = new CompletableFuture<>();
    context.runOnContext(now -> released.join());
    try (EventLoopWatchdog watchdog = new EventLoopWatchdog(80, () -> { })) {
      watchdog.watch(context);
      Awaitility.await().until(() -> watchdog.blocked() != null);
      assertThat(watchdog.blocked()).contains("eventloop");
    } finally {
      released.complete(null);
    }
  }
}

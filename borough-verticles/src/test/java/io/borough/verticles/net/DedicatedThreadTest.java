package io.borough.verticles.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@UnitTest
class DedicatedThreadTest {
  private static <T> T resultOf(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  /** Work that hangs must not keep the JVM from ending. */
  @Test
  void aTaskRunsOnANamedDaemonThread() throws Exception {
    Thread thread = resultOf(DedicatedThread.run("work", Thread::currentThread));
    assertThat(thread.getName()).isEqualTo("borough-work");
    assertThat(thread.isDaemon()).isTrue();
  }

  @Test
  void anErrorOfTheTaskFailsItsFuture() {
    Error error = new StackOverflowError();
    assertThatThrownBy(() -> resultOf(DedicatedThread.run("work", () -> {
      throw error;
    }))).cause().isSameAs(error);
  }

  @Test
  void theCallerLearnsAtOnceThatThereIsNoThread() {
    assertThatThrownBy(() -> DedicatedThread.run(task -> {
      throw new OutOfMemoryError("unable to create native thread");
    }, "work", () -> null)).isInstanceOf(OutOfMemoryError.class);
  }
}

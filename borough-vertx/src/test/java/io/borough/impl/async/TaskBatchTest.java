package io.borough.impl.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class TaskBatchTest {
  private final TaskBatch batch = new TaskBatch();
  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final Runnable wakeUp = () -> seen.add("woken");
  private Context context;

  @BeforeEach
  void createContext(Vertx vertx) {
    context = Contexts.create(vertx).exceptionHandler(failure -> seen.add(failure.getMessage()));
  }

  /** A duplicate holds the trace and the principal of one call. */
  @Test
  void tasksRunInTheirOrderOnTheirOwnContextsAlsoAfterAFailure() {
    Context duplicate = Contexts.duplicate(context);
    batch.offer(duplicate, () -> seen.add("on the duplicate: " + (Vertx.currentContext() == duplicate)));
    batch.offer(context, () -> {
      throw new IllegalStateException("thrown");
    });
    batch.offer(context, () -> seen.add("on the context: " + (Vertx.currentContext() == context)));
    context.runOnContext(now -> seen.add("before the flush"));
    batch.flush();

    assertSeen("before the flush", "on the duplicate: true", "thrown", "on the context: true");
  }

  @Test
  void aReceiverIsWokenOnceAfterTheLastTaskAndAtOnceOutsideOfABatch() {
    batch.offer(context, () -> send("first"));
    batch.offer(context, () -> send("second"));
    batch.flush();
    context.runOnContext(now -> send("outside"));

    assertSeen("first", "second", "woken", "woken", "outside");
  }

  @Test
  void aFullBatchLeavesWithoutAFlushAndALoneTaskHoldsNothingBack() {
    for (int i = 0; i < TaskBatch.MAX_TASKS; i++) {
      batch.offer(context, () -> TaskBatch.wake(wakeUp));
    }
    batch.offer(context, () -> send("lone"));
    assertSeen("woken");

    batch.flush();
    assertSeen("woken", "woken", "lone");
  }

  /** Its tasks may block, and must not run on its event loop. */
  @Test
  void theContextOfAWorkerIsRefused(Vertx vertx) {
    assertThat(batch.offer(((VertxInternal) vertx).createWorkerContext(), wakeUp)).isFalse();
  }

  private void send(String name) {
    TaskBatch.wake(wakeUp);
    seen.add(name);
  }

  private void assertSeen(String... expected) {
    Awaitility.await().pollInterval(Duration.ofMillis(1)).until(() -> seen.size() >= expected.length);
    assertThat(seen).containsExactly(expected);
  }
}

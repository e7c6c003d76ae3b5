package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.Deactivation;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Which runs keep their actors. */
@NodeTest
@BoroughTest(callSeconds = 60)
class RunMemoryTest {
  private static final AtomicInteger EVICTED = new AtomicInteger();

  interface Errand extends Workflow<String, String> {
    Future<Void> finish();
  }

  static final class ErrandActor extends WorkflowActor<String, String> implements Errand {
    private static final Signal<String> DONE = Signal.of("done", String.class);
    private static final WorkflowDeclaration<String, String> ERRAND = WorkflowDeclaration
        .<String, String>named(String.class, String.class, (flow, input) -> flow.signal(DONE).await()).signals(DONE);

    ErrandActor() {
      super(ERRAND);
    }

    @Override
    public Future<Void> finish() {
      return deliver(DONE, "result");
    }

    @Override
    public void deactivate(Deactivation why) {
      EVICTED.addAndGet(why == Deactivation.IDLE ? 1 : 0);
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("errand/*", Errand.class, ErrandActor::new,
        new ActorOptions().setIdleMs(Duration.ofDays(1).toMillis()).setReadWaitMs(60_000));
  }

  @Test
  void aRunKeepsItsActorOnlyUntilItEnds(Borough borough) {
    Errand errand = borough.service(Errand.class, "errand/1");
    errand.start("input").await();
    assertThat(errand.status().await().state()).isEqualTo(WorkflowState.RUNNING);
    assertThat(EVICTED).hasValue(0);

    errand.finish().await();
    await().atMost(Futures.PATIENCE).until(() -> EVICTED.get() == 1);
    assertThat(errand.status().await().result()).isEqualTo("result");
    await().atMost(Futures.PATIENCE).until(() -> EVICTED.get() == 2);
  }
}

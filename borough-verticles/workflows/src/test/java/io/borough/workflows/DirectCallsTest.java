package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A workflow with a plain method runs on virtual threads, where its method could wait for a call that is no step. */
@NodeTest
@BoroughTest(nodes = 1)
class DirectCallsTest {
  interface Counter {
    long add(long amount);
  }

  static final class CounterActor extends ServiceActor implements Counter {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public long add(long amount) {
      return count.update(before -> before + amount);
    }
  }

  interface Tally extends Workflow<String, Long> {
    void nudge();
  }

  static final class TallyActor extends WorkflowActor<String, Long> implements Tally {
    TallyActor(Borough node) {
      super(WorkflowDeclaration.named(String.class, Long.class, (_, name) -> node.service(Counter.class, name).add(1)));
    }

    @Override
    public void nudge() {}
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(node.deployService("counter/*", Counter.class, CounterActor::new),
        node.deployService("tally/*", Tally.class, () -> new TallyActor(node)));
  }

  @Test
  void aCallThatIsNoStepBlocksTheRunAndHasNoEffect(Borough borough) {
    Tally tally = borough.service(Tally.class, "tally/1");
    tally.start("counter/1").await();

    Awaitility.await().until(() -> tally.status().await().blockedBy() != null);
    assertThat(String.valueOf(tally.status().await().blockedBy())).contains("make the call a step");
    assertThat(borough.service(Counter.class, "counter/1").add(0)).isZero();
  }
}

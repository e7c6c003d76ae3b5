package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

/** A sealed type without annotations as the input, the signal and the result of a run, and in its tasks and calls. */
@NodeTest
@BoroughTest
class SealedRunsTest {
  private static final Signal<Charge> SECOND = Signal.of("second", Charge.class);

  sealed interface Charge {}

  record Paid(long cents) implements Charge {}

  record Declined() implements Charge {}

  record Both(Charge first, Charge second) implements Charge {}

  interface Echo {
    Future<Charge> echo(Charge same);
  }

  static final class EchoActor extends ServiceActor implements Echo {
    @Override
    public Future<Charge> echo(Charge same) {
      return Future.succeededFuture(same);
    }
  }

  interface Billing extends Workflow<Charge, Charge> {
    Future<Void> add(Charge second);
  }

  static final class BillingActor extends WorkflowActor<Charge, Charge> implements Billing {
    BillingActor() {
      super(WorkflowDeclaration.named(Charge.class, Charge.class, BillingActor::run).signals(SECOND));
    }

    private static Charge run(Flow flow, Charge first) {
      Charge second = flow.signal(SECOND).await();
      return new Both(flow.callTask("task", Echo.class, task -> task.echo(first)).await(),
          flow.call("call", Echo.class, "echo", service -> service.echo(second)).await());
    }

    @Override
    public Future<Void> add(Charge second) {
      return deliver(SECOND, second);
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.tasks(Echo.class, task -> Future::succeededFuture, new TaskOptions());
    return Future.all(node.deployService("echo", Echo.class, EchoActor::new, new ActorOptions()),
        node.deployService("billing", Billing.class, BillingActor::new, new ActorOptions()));
  }

  @Test
  void eachValueOfARunKeepsItsVariant(Borough borough) {
    Billing billing = borough.service(Billing.class, "billing");
    billing.start(new Paid(5)).await();
    billing.add(new Declined()).await();

    Charge result = Workflows.result(borough, Billing.class, "billing").await();
    assertThat(result).isEqualTo(new Both(new Paid(5), new Declined()));
  }
}

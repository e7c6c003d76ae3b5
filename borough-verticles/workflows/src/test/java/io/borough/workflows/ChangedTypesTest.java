package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.borough.Borough;
import io.borough.Migration;
import io.borough.ServiceActor;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.InferredRow;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Releases change the types and interfaces of steps that an open run has finished. */
@NodeTest
@BoroughTest(perTest = true, strict = true, callSeconds = 60, timeoutSeconds = 180)
class ChangedTypesTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final String INFERRED = "order/inferred"; // the only run whose steps may get other arguments

  private final List<String> sent = new CopyOnWriteArrayList<>();
  private Borough borough;
  private BoroughCluster cluster;
  private TestClock clock;

  interface Order extends Workflow<String, String> {}

  static final class OrderActor extends WorkflowActor<String, String> implements Order {
    OrderActor(WorkflowDeclaration<String, String> declaration) {
      super(declaration);
    }

    @Override
    public Future<Void> start(String given) {
      return turn().partition().equals(INFERRED)
          ? InferredRow.IDS_BY_ARGUMENTS.start(this, turn(), given) : super.start(given);
    }
  }

  interface Quoting<Q> {
    Future<Q> quote();
  }

  static class Quoter<Q> extends ServiceActor implements Quoting<Q> {
    private final Q quote;

    Quoter(Q quote) {
      this.quote = quote;
    }

    @Override
    public Future<Q> quote() {
      return Future.succeededFuture(quote);
    }
  }

  record First(String item, long cents) {
    interface Prices extends Quoting<First> {}
  }

  record Second(String item, long cents, long priceCents, long points) {
    interface Prices extends Quoting<Second> {}
  }

  record Third(String item, long priceCents) {
    interface Prices extends Quoting<Third> {}
  }

  record Unrelated(String item, long points) {
    interface Prices extends Quoting<Unrelated> {}
  }

  @JsonIgnoreProperties("cents")
  record Confirmed(String item, long points) {
    interface Prices extends Quoting<Confirmed> {}
  }

  interface Listed extends Quoting<List<Long>> {}

  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1);
  }

  @BeforeEach
  void take(Borough client, BoroughCluster nodes, TestClock time) {
    borough = client;
    cluster = nodes;
    clock = time;
  }

  /** Returns a workflow whose result is the outcome of a step, as it reads that a day later. */
  private static WorkflowDeclaration<String, String> waitingAfter(Function<Flow, Step<?>> step) {
    return WorkflowDeclaration.named(String.class, String.class, (flow, input) -> {
      String outcome = String.valueOf(step.apply(flow).await());
      flow.sleep("wait", DAY).await();
      return outcome;
    });
  }

  private static Future<?> deploy(Borough node, WorkflowDeclaration<String, String> workflow) {
    return node.deployService("order/*", Order.class, () -> new OrderActor(workflow), new ActorOptions());
  }

  private static <Q, S extends Quoting<Q>> WorkflowDeclaration<String, String> quoting(Class<S> tasks) {
    return waitingAfter(flow -> flow.callTask("quote", tasks, prices -> prices.quote()));
  }

  private <Q, S extends Quoting<Q>> void roll(Class<S> tasks, S prices) {
    cluster.roll(node -> deploy(node.tasks(tasks, task -> prices, new TaskOptions()), quoting(tasks)));
  }

  private Order start(String partition) {
    Order order = borough.service(Order.class, partition);
    order.start("tea").await();
    cluster.awaitDrained();
    return order;
  }

  private String resultOf(Order order) {
    clock.advance(DAY);
    cluster.awaitDrained();
    WorkflowStatus<String> status = order.status().await();
    assertThat(status.state()).as("%s", status).isEqualTo(WorkflowState.SUCCEEDED);
    return status.result();
  }

  private Order waitThroughTwoReleases() {
    roll(First.Prices.class, () -> Future.succeededFuture(new First("tea", 500)));
    Order order = start("order/1");
    roll(Second.Prices.class, () -> Future.succeededFuture(new Second("tea", 500, 500, 0)));
    return order;
  }

  @Test
  void aRenamingInTwoReleasesIsRefusedUntilTheRunsOfTheFirstHaveEnded() {
    Order old = waitThroughTwoReleases();

    WorkflowFailure finding = Workflows.check(borough, "order/", quoting(Third.Prices.class)).await().causes()
        .get("order/1");
    assertThat(finding.reason() + finding.message()).contains("CHANGED_RESULT", "priceCents");
    assertThat(Workflows.check(borough, "order/", quoting(Third.Prices.class)).await().blocked()).isOne();
    assertThatThrownBy(() -> roll(Third.Prices.class, Future::succeededFuture))
        .hasMessageContainingAll("the result of the task Prices.quote", "priceCents", "the step quote", "order/1");

    cluster.node(0).restart();
    assertThat(resultOf(old)).contains("cents=500");
    Order recent = start("order/2");
    roll(Third.Prices.class, Future::succeededFuture);
    assertThat(resultOf(recent)).contains("priceCents=500");
  }

  @Test
  void aFieldThatGoesAfterAnUnrelatedOneHasComeIsRefusedUntilThatIsConfirmed() {
    Order order = waitThroughTwoReleases();

    assertThatThrownBy(() -> roll(Unrelated.Prices.class, Future::succeededFuture))
        .hasMessageContainingAll("@JsonIgnoreProperties(\"cents\")", "points", "order/1");
    roll(Confirmed.Prices.class, Future::succeededFuture);
    assertThat(resultOf(order)).isEqualTo("Confirmed[item=tea, points=0]");
  }

  @Test
  void theStoredAnswerOfAServiceMustStayReadable() {
    final class Old extends Quoter<First> implements First.Prices {
      Old() {
        super(new First("tea", 500));
      }
    }

    final class New extends Quoter<List<Long>> implements Listed {
      New() {
        super(List.of());
      }
    }

    cluster.roll(node -> Future.all(node.deployService("prices", First.Prices.class, Old::new, new ActorOptions()),
        deploy(node, waitingAfter(flow -> flow.call("quote", First.Prices.class, "prices", First.Prices::quote)))));
    start("order/1");

    assertThatThrownBy(() -> cluster.roll(node -> Future.all(
        node.deployService("prices", Listed.class, New::new, new ActorOptions()),
        deploy(node, waitingAfter(flow -> flow.call("quote", Listed.class, "prices", Listed::quote))))))
        .hasMessageContainingAll("the result of the method quote", "from an object to a list", "order/1");
  }

  interface FirstPart extends Workflow<String, First> {}

  interface SecondPart extends Workflow<String, Second> {}

  interface ThirdPart extends Workflow<String, Third> {}

  /** Is cleared when it ends, so that only its parent has its result. */
  static class Part<Q> extends WorkflowActor<String, Q> {
    Part(Class<Q> type, Q result) {
      super(WorkflowDeclaration.named(String.class, type, (flow, input) -> result).keepFor(Duration.ZERO));
    }
  }

  @Test
  void theStoredResultOfAChildMustStayReadable() {
    final class One extends Part<First> implements FirstPart {
      One() {
        super(First.class, new First("tea", 500));
      }
    }

    final class Two extends Part<Second> implements SecondPart {
      Two() {
        super(Second.class, null);
      }
    }

    final class Three extends Part<Third> implements ThirdPart {
      Three() {
        super(Third.class, null);
      }

      @Override
      protected Future<Boolean> migrateState(Migration migration) {
        return Future.succeededFuture(true); // no migration of the child reaches its parent's copy
      }
    }

    cluster.roll(node -> Future.all(node.deployService("part", FirstPart.class, One::new, new ActorOptions()),
        deploy(node, waitingAfter(flow -> flow.child("quote", FirstPart.class, "part", "tea")))));
    start("order/1");
    cluster.roll(node -> Future.all(node.deployService("part", SecondPart.class, Two::new,
        new ActorOptions().setVersion(1)),
        deploy(node, waitingAfter(flow -> flow.child("quote", SecondPart.class, "part", "tea")))));

    assertThatThrownBy(() -> cluster.roll(node -> Future.all(
        node.deployService("part", ThirdPart.class, Three::new, new ActorOptions().setVersion(2)),
        deploy(node, waitingAfter(flow -> flow.child("quote", ThirdPart.class, "part", "tea"))))))
        .hasMessageContainingAll("priceCents", "the step quote", "order/1");
  }

  interface Bank<P> {
    Future<Boolean> book(String kind, P price);
  }

  interface FirstBank extends Bank<First> {}

  interface SecondBank extends Bank<Second> {}

  interface ThirdBank extends Bank<Third> {}

  private <P, S extends Bank<P>> void rollBank(Class<S> tasks, S implementation, P price) {
    cluster.roll(node -> deploy(node.tasks(tasks, task -> implementation, new TaskOptions().setStoredName("bank")),
        waitingAfter(flow -> flow.callTask("pay", tasks, bank -> bank.book("pay", price))
            .undo(bank -> bank.book("refund", price)))));
  }

  private <P> Future<Boolean> book(String kind, P price) {
    return Future.succeededFuture(sent.add(kind + " " + price));
  }

  @Test
  void anInferredRunsStoredUndoKeepsItsAmountThroughARenamingInTwoReleases() {
    rollBank(FirstBank.class, this::book, new First("tea", 500));
    Order order = start(INFERRED);
    rollBank(SecondBank.class, this::book, new Second("tea", 500, 500, 0));
    rollBank(ThirdBank.class, this::book, new Third("tea", 500));

    order.cancel().await();
    cluster.awaitDrained();

    assertThat(sent).endsWith("refund Third[item=tea, priceCents=500]");
  }

  interface Mailer {
    Future<Boolean> send(String text);
  }

  interface Postman extends Mailer {}

  private static <S extends Mailer> WorkflowDeclaration<String, String> mailing(Class<S> tasks) {
    return waitingAfter(flow ->
        flow.callTask("mail", tasks, mail -> mail.send("hello")).undo(mail -> mail.send("sorry")));
  }

  private void rollMail(Class<? super Postman> tasks, WorkflowDeclaration<String, String> workflow, String storedName) {
    Postman postman = text -> Future.succeededFuture(sent.add(text));
    cluster.roll(node ->
        deploy(node.tasks(tasks, task -> postman, new TaskOptions().setStoredName(storedName)), workflow));
  }

  @Test
  void runsContinueAndAreUndoneUnderARenamedInterfaceThatKeepsItsStoredName() {
    rollMail(Mailer.class, mailing(Mailer.class), null);
    Order order = start("order/1");
    Order cancelled = start("order/2");

    assertThat(Workflows.check(borough, "order/", mailing(Postman.class)).await().blocked()).isEqualTo(2);
    assertThat(Workflows.check(borough, "order/", mailing(Postman.class), Map.of(Postman.class, "Mailer")).await())
        .isEqualTo(new ReplayReport(2, 0, Map.of()));
    rollMail(Postman.class, mailing(Postman.class), "Mailer");
    cancelled.cancel().await();

    assertThat(resultOf(order)).isEqualTo("true");
    assertThat(sent).containsExactly("hello", "hello", "sorry");
    Order beforeRollback = start("order/3");
    rollMail(Mailer.class, mailing(Mailer.class), null);
    assertThat(resultOf(beforeRollback)).isEqualTo("true");
  }
}

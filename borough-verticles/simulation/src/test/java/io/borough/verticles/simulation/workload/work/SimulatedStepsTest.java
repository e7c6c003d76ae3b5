package io.borough.verticles.simulation.workload.work;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.FAILED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.ServiceActor;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.InferredRow;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.workflows.Flow;
import io.borough.workflows.ReplayReport;
import io.borough.workflows.Settlement;
import io.borough.workflows.Signal;
import io.borough.workflows.UndoableStep;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The steps of a run lose their tasks, messages and timers, or come again with other arguments. */
@NodeTest
class SimulatedStepsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration DEADLINE = Duration.ofSeconds(8);
  private static final Signal<String> NAME = Signal.of("name", String.class);
  private static final String RUN = "order/1";

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Map<String, String> effects = new LinkedHashMap<>(); // the first of each task id
  private final List<String> reminders = new ArrayList<>();
  private final List<Promise<Void>> slowTasks = new ArrayList<>();
  private WorkflowDeclaration<String, Void> code;
  private Duration deadlineOfRuns; // null for none
  private InferredRow stored; // from which the next runs begin; null for named runs
  private SimulatedCluster cluster;
  private long fee = 1_500;
  private int messageAttempts = 100;
  private boolean isStockClosed;
  private boolean failsAnswers;

  interface Order extends Workflow<String, Void> {
    Future<Void> name(String name);

    Future<Void> remindLater(String timer);

    Future<Void> remind(String timer);

    Future<Void> startOwnTask(String key);

    Future<Void> startLater(String partition);
  }

  interface Bank {
    Future<Void> book(String what);
  }

  interface Stock {
    Future<Void> reserve();
  }

  private final class OrderActor extends WorkflowActor<String, Void> implements Order {
    OrderActor() {
      super(code);
    }

    @Override
    public Future<Void> start(String given) {
      return stored == null || input() != null ? super.start(given) : stored.start(this, turn(), given, deadlineOfRuns);
    }

    @Override
    public Future<Void> name(String name) {
      return deliver(NAME, name);
    }

    @Override
    public Future<Void> remindLater(String timer) {
      turn().setTimer(timer, Duration.ofSeconds(20), Order.class, self -> self.remind(timer));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> remind(String timer) {
      reminders.add(timer);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> startOwnTask(String key) {
      turn().callTask(key, Bank.class, bank -> bank.book("own"));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> startLater(String partition) {
      turn().sendAfter(Duration.ofSeconds(30), Order.class, partition, other -> other.start(""));
      return Future.succeededFuture();
    }

    @Override
    protected void advanced(WorkflowStatus<Void> status) {
      if (failsAnswers && turn().answer() != null) {
        throw new IllegalStateException("a bug");
      }
    }
  }

  private final class StockActor extends ServiceActor implements Stock {
    @Override
    public Future<Void> reserve() {
      return isStockClosed ? Future.failedFuture("the stock is closed") : Future.succeededFuture();
    }
  }

  private void start(Duration deadline, Consumer<Flow> method) {
    deadlineOfRuns = deadline;
    start(WorkflowDeclaration.named(String.class, Void.class, (flow, input) -> {
      method.accept(flow);
      return null;
    }).deadline(deadline));
  }

  private void startWithoutDeadline(Consumer<Flow> method) {
    start(WorkflowDeclaration.named(String.class, Void.class, (flow, input) -> {
      method.accept(flow);
      return null;
    }));
  }

  private void start(WorkflowDeclaration<String, Void> declaration) {
    code = declaration.signals(NAME);
    cluster = scenario.cluster();
    String backups = backups();
    cluster.options(options -> options.setShards(1).getBackup().setTo(backups)).onStart(node -> {
      node.borough().tasks(Bank.class, task -> what -> {
        effects.putIfAbsent(task.id(), what);
        return what.equals("slow") ? Future.future(slowTasks::add) : Future.succeededFuture();
      }, new TaskOptions());
      ActorOptions options = new ActorOptions().setMaxMessageAttempts(messageAttempts);
      return Future.all(node.borough().deployService("stock/*", Stock.class, StockActor::new, options),
          node.borough().deployService("order/*", Order.class, OrderActor::new, options));
    }).start(1);
    order(run -> run.start(""));
  }

  private void start(Consumer<Flow> method) {
    start(Duration.ofDays(1), method);
  }

  private String backups() {
    return cluster.folder().resolve("backups").toString();
  }

  private static UndoableStep<Bank, Void> book(Flow flow, String step, String what) {
    return flow.callTask(step, Bank.class, bank -> bank.book(what));
  }

  private static void reserve(Flow flow) {
    flow.call("reserve", Stock.class, "stock/tea", Stock::reserve).await();
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.node(0).call(call));
  }

  private <T> T order(Function<Order, Future<T>> call) {
    return call(node -> call.apply(node.service(Order.class, RUN)));
  }

  private <T> T partition(Function<Partition, Future<T>> call) {
    return call(node -> call.apply(node.partition(RUN)));
  }

  private WorkflowStatus<Void> await(WorkflowState state) {
    scenario.until(PATIENCE, () -> {
      cluster.runFor(Duration.ofSeconds(1));
      return order(Order::status).state() == state;
    });
    return order(Order::status);
  }

  private void awaitLossOf(String step) {
    assertThat(await(BLOCKED).blockedBy()).extracting("reason", "step").containsExactly("UNCERTAIN_STEP", step);
  }

  private void settle(String step) {
    call(node -> Workflows.settle(node, RUN, step, Settlement.succeeded(null)));
  }

  private String export() {
    BufferSink sink = new BufferSink();
    partition(run -> run.exportTo(sink));
    return sink.text();
  }

  private void importFrom(String export) {
    partition(run -> run.importFrom(new ListStream<>(List.of(Buffer.buffer(export)), null)));
  }

  private void cancelAllTimers() {
    partition(run -> run.timers(null, 10)).forEach(timer -> partition(run -> run.cancelTimer(timer.id())));
  }

  @Test
  void aCheckReportsARaisedFeeAndAnInferredRunGoesOnAndRefundsWhatItHasPaid() {
    stored = InferredRow.IDS_BY_ARGUMENTS;
    start(flow -> {
      book(flow, "pay", "pay " + fee).undo(bank -> bank.book("refund " + fee)).await();
      book(flow, "mail", flow.signal(NAME).await()).await();
      flow.signal(NAME).await();
    });
    cluster.runFor(Duration.ofSeconds(2));
    assertThat(this.<ReplayReport>call(node -> Workflows.check(node, "order/", code)).causes()).isEmpty();
    fee = 1_700;
    ReplayReport report = call(node -> Workflows.check(node, "order/", code));
    order(run -> run.name("ann"));
    order(Order::cancel);

    await(CANCELLED);
    assertThat(effects.values()).containsExactly("pay 1500", "ann", "refund 1500");
    assertThat(report.blocked()).isZero();
    assertThat(report.causes().get(RUN)).extracting("reason", "step").containsExactly("CHANGED_ARGUMENTS", "pay");
  }

  @Test
  void afterARestoreEachPaymentOfAnInferredLoopHasTheIdOfItsPerson() throws IOException {
    stored = InferredRow.IDS_BY_ARGUMENTS;
    start(flow -> {
      for (int i = 0; i < 4; i++) {
        String name = flow.signal(NAME).await();
        book(flow, "pay", name).await();
        book(flow, "log", "log " + name + " at " + flow.now()).await();
      }
      book(flow, "charge", "fee " + fee).await();
    });
    String backup = call(node -> node.admin().backup()).id();
    List.of("ann", "bob", "bob", "cat").forEach(name -> order(run -> run.name(name)));
    await(SUCCEEDED);

    fee = 1_700;
    restore(backup, UnaryOperator.identity());
    List.of("dan", "eve", "cat", "ann").forEach(name -> order(run -> run.name(name)));
    await(SUCCEEDED);

    assertThat(effects.values()).filteredOn(effect -> !effect.startsWith("log"))
        .containsExactly("ann", "bob", "bob", "cat", "fee 1500", "dan", "eve");
    assertThat(effects.values()).filteredOn(effect -> effect.startsWith("log cat")).hasSize(1);
  }

  /** The first cluster stands for one of level 12: its ids follow positions, and its manifest has a random UUID. */
  @Test
  void aRunThatStartsAgainFromTheBackupOfAnOlderClusterRepeatsNoPayment() throws IOException {
    start(flow -> List.of("ann", "bob", "cat").forEach(name -> book(flow, "pay-" + name, name).await()));
    await(SUCCEEDED);
    effects.clear();
    stored = InferredRow.IDS_BY_POSITION;
    order(run -> run.startLater("order/2"));
    String backup = call(node -> node.admin().backup()).id();
    assertThat(effects).isEmpty();
    scenario.until(PATIENCE, () -> effects.size() == 3);
    Map<String, String> paid = Map.copyOf(effects);
    effects.clear();

    stored = null;
    restore(backup, clusterId -> clusterId.replaceFirst("-8(...)-", "-4$1-"));
    scenario.until(PATIENCE, () -> effects.size() == 3);

    assertThat(effects).isEqualTo(paid);
  }

  /** The id of a timer is part of the ids of the work that its turn begins, such as a task of {@code advanced}. */
  @Test
  void aNamedRunHasTheDeadlineTimerOfLevel12() {
    start(flow -> flow.signal(NAME).await());

    assertThat(partition(run -> run.timers(null, 9)).stream()).map(timer -> timer.id()).contains("deadline");
  }

  private void restore(String backup, UnaryOperator<String> clusterId) throws IOException {
    try (BackupTarget from = new BackupTarget(BackupStores.open("--from", backups()))) {
      cluster = cluster.replace();
      Manifest stored = from.manifest(BackupId.parse(backup));
      Chain.Route route = Chain.Route.of(new Manifest(stored.clusterName(), clusterId.apply(stored.clusterId()),
          stored.number(), stored.timeMs(), FeatureLevel.LEVEL_14, stored.ringEpoch(), stored.redundancy(),
          stored.addedBytes(), stored.shards()));
      new Restore(from, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), stored.clusterName());
    }
    cluster.start(1);
    call(node -> node.admin().resume());
  }

  @Test
  void aCancelledTaskOfAStepOrOfItsUndoBlocksTheRunUntilItIsSettled() {
    start(flow -> book(flow, "pay", "slow").undo(bank -> bank.book("slow")).await());
    partition(run -> run.cancelTask("pay"));
    order(Order::cancel);
    awaitLossOf("pay");
    SimulatedNode node = cluster.node(0);
    scenario.until(PATIENCE, () ->
        call(any -> node.messenger().<StatusReply>request(node.messenger().busId(), new StatusRequest(), 5_000))
            .troubles().stuckTimers().partitions().contains(RUN));

    settle("pay");
    await(WorkflowState.UNDOING);
    partition(run -> run.cancelTask("pay#undo"));
    awaitLossOf("pay#undo");
    settle("pay#undo");
    await(CANCELLED);
  }

  @Test
  void anImportBlocksARunWhoseTaskAndCallAreGone() {
    isStockClosed = true;
    start(flow -> {
      book(flow, "pay", "slow");
      reserve(flow);
    });
    String export = export();
    isStockClosed = false;
    scenario.until(PATIENCE, () -> order(Order::status).open().size() == 1);
    importFrom(export);

    awaitLossOf("pay");
    settle("pay");
    scenario.until(PATIENCE, () -> order(Order::status).open().size() == 1);
    awaitLossOf("reserve");
    settle("reserve");
    await(SUCCEEDED);
  }

  @Test
  void aSlowTaskAWaitingQuestionAndAWaitingAnswerAreNoEvents() {
    isStockClosed = true;
    failsAnswers = true;
    start(flow -> {
      book(flow, "pay", "slow");
      reserve(flow);
    });
    WorkflowStatus<Void> first = order(Order::status);
    cluster.runFor(Duration.ofSeconds(12));
    isStockClosed = false;
    cluster.runFor(Duration.ofSeconds(75));

    assertThat(partition(run -> run.outbox(null, 1)).size()).isZero();
    assertThat(this.<WorkflowStatus<Void>>order(Order::status)).isEqualTo(first);
  }

  @Test
  void anAnswerThatIsADeadLetterBlocksTheRunUntilItIsRetried() {
    failsAnswers = true;
    messageAttempts = 1;
    start(SimulatedStepsTest::reserve);
    awaitLossOf("reserve");
    failsAnswers = false;
    long letter = partition(run -> run.deadLetters(0, 1)).get(0).number();
    partition(run -> run.retryDeadLetter(letter));

    await(SUCCEEDED);
  }

  @Test
  void anActorsOwnTaskWithTheKeyOfAStepBlocksTheRun() {
    start(flow -> book(flow, "pay", "slow").await());
    order(run -> run.startOwnTask("pay"));

    awaitLossOf("pay");
  }

  @Test
  void anActorsOwnTimersTakeNeitherASleepNorTheDeadlineOfAnInferredRunAway() {
    stored = InferredRow.IDS_BY_ARGUMENTS;
    start(DEADLINE, flow -> {
      flow.sleep("rest", Duration.ofSeconds(4)).await();
      book(flow, "pay", "ann").await();
      flow.signal(NAME).await();
    });
    order(run -> run.remindLater("deadline"));
    order(run -> run.remindLater("step:rest"));

    assertThat(await(FAILED).failure().reason()).isEqualTo("DEADLINE_PASSED");
    assertThat(effects.values()).containsExactly("ann");
    scenario.until(PATIENCE, () -> reminders.contains("deadline"));
  }

  @Test
  void aTimeoutAndTheDeadlineComeAlthoughTheirTimersWereCancelled() {
    start(DEADLINE, flow -> {
      book(flow, "pay", flow.signal(NAME, Duration.ofSeconds(4)).await().orElse("nobody")).await();
      flow.signal(NAME).await();
    });
    List.of("step:name", "deadline", "run:deadline").forEach(id -> partition(run -> run.cancelTimer(id)));

    assertThat(await(FAILED).failure().reason()).isEqualTo("DEADLINE_PASSED");
    assertThat(effects.values()).containsExactly("nobody");
  }

  private Instant nextCheckup() {
    return partition(run -> run.timers(null, 10)).stream().filter(timer -> timer.id().equals("version-1"))
        .findFirst().orElseThrow().due();
  }

  /** Has the first slow task succeed after a time, and awaits the step that follows it. */
  private void finishSlowTaskAfter(Duration time, String next) {
    cluster.runFor(time);
    call(node -> Future.succeededFuture(slowTasks.get(0).tryComplete()));
    scenario.until(PATIENCE, () -> order(Order::status).open().get(0).name().equals(next));
  }

  private static void bookTwiceSlowly(Flow flow) {
    book(flow, "first", "slow").await();
    book(flow, "second", "slow").await();
  }

  @Test
  void aQuickStepLeavesItsCheckupToTheNextStepWhoseLostTaskIsFound() {
    startWithoutDeadline(SimulatedStepsTest::bookTwiceSlowly);
    Instant first = nextCheckup();
    finishSlowTaskAfter(Duration.ofMillis(300), "second");
    assertThat(nextCheckup()).isEqualTo(first);

    partition(run -> run.cancelTask("second"));
    awaitLossOf("second");
  }

  @Test
  void aCheckupThatCameEarlyIsNotRepeated() {
    startWithoutDeadline(SimulatedStepsTest::bookTwiceSlowly);
    Instant first = nextCheckup();
    finishSlowTaskAfter(Duration.ofMillis(600), "second");

    scenario.until(PATIENCE, () -> !nextCheckup().equals(first));
    assertThat(nextCheckup()).isAfter(first.plusSeconds(9));
  }

  @Test
  void aWaitAfterAQuickStepPostponesTheCheckup() {
    startWithoutDeadline(flow -> {
      book(flow, "first", "slow").await();
      flow.signal(NAME).await();
    });
    Instant first = nextCheckup();

    finishSlowTaskAfter(Duration.ofMillis(300), "name");
    assertThat(nextCheckup()).isAfter(first.plus(Duration.ofDays(300)));
  }

  @Test
  void aLaterEventBringsBackTheCancelledCheckupOfARun() {
    startWithoutDeadline(flow -> book(flow, "pay", "slow").await());
    cancelAllTimers();
    partition(run -> run.cancelTask("pay"));
    cluster.runFor(Duration.ofSeconds(2));

    order(run -> run.name("ann"));
    awaitLossOf("pay");
  }

  @Test
  void aRunWithoutAnyTimerIsBlockedAndItsLateSignalIsForTheNextWait() {
    start(flow -> {
      book(flow, "first", flow.signal(NAME, Duration.ofSeconds(4)).await().orElse("nobody")).await();
      book(flow, "second", flow.signal(NAME).await()).await();
    });
    cancelAllTimers();
    assertThat(await(BLOCKED).blockedBy().reason()).isEqualTo("LOST_TIMERS");
    order(run -> run.name("ann"));

    await(SUCCEEDED);
    assertThat(effects.values()).containsExactly("nobody", "ann");
  }

  @Test
  void aSignalIsRefusedWhenTheTimeoutThatItWouldOvertakeEndsTheRun() {
    start(flow -> flow.signal(NAME, Duration.ofSeconds(4)).await().ifPresent(name -> book(flow, "pay", name)));
    cancelAllTimers();
    cluster.runFor(Duration.ofSeconds(6));

    assertThatThrownBy(() -> order(run -> run.name("ann"))).hasMessageContaining("comes too late");
    await(SUCCEEDED);
    assertThat(effects).isEmpty();
  }

  @Test
  void aDeadlineThatHasPassedInAnOutageComesBeforeACommit() {
    start(DEADLINE, flow -> {
      flow.sleep("rest", Duration.ofSeconds(7)).await();
      flow.commit("final");
      book(flow, "pay", "ann").await();
    });
    cluster.node(0).crash();
    cluster.runFor(Duration.ofSeconds(20));
    cluster.await(cluster.node(0).start());

    assertThat(await(FAILED).failure().reason()).isEqualTo("DEADLINE_PASSED");
    assertThat(effects).isEmpty();
  }
}

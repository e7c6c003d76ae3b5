package io.borough.verticles.simulation.workload.work;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.workflows.Flow;
import io.borough.workflows.ReplayReport;
import io.borough.workflows.Settlement;
import io.borough.workflows.Signal;
import io.borough.workflows.Step;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Open runs of a workflow meet other code, a restore, a split, an erasure and a rewind. */
@NodeTest
class SimulatedOpenRunsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Signal<String> APPROVAL = Signal.of("approval", String.class);
  private static final WorkflowDeclaration<String, String> ORDER = declare(SimulatedOpenRunsTest::order);
  private static final String RUN = "order/1";

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Map<String, Set<String>> taskIds = new TreeMap<>(); // by partition and step
  private final List<Promise<Void>> heldTasks = new ArrayList<>();
  private WorkflowDeclaration<String, String> code = ORDER; // of the nodes that start next
  private boolean holds; // whether tasks stay open, and the stock fails its turns
  private SimulatedCluster cluster;
  private String backups;

  interface Order extends Workflow<String, String> {
    Future<Void> approve(String by);
  }

  interface Stock {
    Future<Integer> reserve();
  }

  interface Bank {
    Future<Void> book();
  }

  private static final class OrderActor extends WorkflowActor<String, String> implements Order {
    OrderActor(WorkflowDeclaration<String, String> declaration) {
      super(declaration);
    }

    @Override
    public Future<Void> approve(String by) {
      return deliver(APPROVAL, by);
    }
  }

  private final class StockActor extends ServiceActor implements Stock {
    private final Value<Integer> reserved = declareValue("reserved", Integer.class, 0);

    @Override
    public Future<Integer> reserve() {
      if (holds) {
        return Future.failedFuture("the stock is closed");
      }
      reserved.set(reserved.get() + 1);
      return Future.succeededFuture(reserved.get());
    }
  }

  private static WorkflowDeclaration<String, String> declare(BiFunction<Flow, String, String> method) {
    return WorkflowDeclaration.named(String.class, String.class, method).signals(APPROVAL);
  }

  private static String order(Flow flow, String product) {
    Step<Integer> reservation = flow.call("reserve", Stock.class, "stock/" + product, Stock::reserve);
    flow.callTask("hold", Bank.class, Bank::book).await();
    int number = reservation.await();
    if (flow.version() >= 2) {
      flow.callTask("screen", Bank.class, Bank::book).await();
    }
    flow.signal(APPROVAL).await();
    flow.callTask("pay", Bank.class, Bank::book).await();
    return product + " " + number;
  }

  @BeforeEach
  void describe() {
    cluster = scenario.cluster();
    backups = cluster.folder().resolve("backups").toString();
    cluster.options(options -> options.setShards(1).getBackup().setTo(backups)).onStart(node -> {
      WorkflowDeclaration<String, String> deployed = code;
      node.borough().tasks(Bank.class, task -> () -> book(task.partition() + " " + task.key(), task.id()),
          new TaskOptions());
      return Future.all(node.borough().deployService("stock/*", Stock.class, StockActor::new, new ActorOptions()),
          node.borough().deployService("order/*", Order.class, () -> new OrderActor(deployed), new ActorOptions()));
    });
  }

  private Future<Void> book(String step, String id) {
    taskIds.computeIfAbsent(step, first -> new TreeSet<>()).add(id);
    return holds ? Future.future(heldTasks::add) : Future.succeededFuture();
  }

  private void release() {
    holds = false;
    call(node -> {
      heldTasks.forEach(Promise::tryComplete);
      return Future.succeededFuture();
    });
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.running().get(0).call(call));
  }

  private WorkflowStatus<String> status(String run) {
    return call(node -> node.service(Order.class, run).status());
  }

  private void start(String run, String product) {
    call(node -> node.service(Order.class, run).start(product));
  }

  private void approve(String run) {
    call(node -> node.service(Order.class, run).approve("ada"));
  }

  private void awaitOpen(String run, String... steps) {
    scenario.until(PATIENCE, () ->
        status(run).open().stream().map(WorkflowStatus.OpenStep::name).toList().equals(List.of(steps)));
  }

  private void startUpToApproval(String run) {
    start(run, "tea");
    awaitOpen(run, "approval");
  }

  private WorkflowStatus<String> await(String run, WorkflowState state) {
    scenario.until(PATIENCE, () -> status(run).state() == state);
    return status(run);
  }

  private String finish(String run) {
    approve(run);
    return await(run, SUCCEEDED).result();
  }

  private void restart(SimulatedNode node, WorkflowDeclaration<String, String> next) {
    code = next;
    if (node.isAlive()) {
      cluster.await(node.stop());
    }
    cluster.await(node.start());
    cluster.awaitSettled();
  }

  private void roll(WorkflowDeclaration<String, String> next) {
    cluster.nodes().forEach(node -> restart(node, next));
  }

  private void assertRefused(WorkflowDeclaration<String, String> next, String... texts) {
    cluster.world().expectError("Admission: The deployment is refused");
    assertThatThrownBy(() -> restart(cluster.node(0), next)).hasMessageContainingAll(texts)
        .hasMessageNotContaining("@MethodName").isInstanceOfSatisfying(RejectedException.class,
            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.INCOMPATIBLE_SCHEMA));
  }

  private long pending(int version) {
    return call(node -> node.admin().pending("order/*")).count("version-" + version);
  }

  /** Returns the partitions that the cluster's status names for their timers. */
  private List<String> stuck() {
    SimulatedNode node = cluster.node(0);
    return call(any -> node.messenger().<StatusReply>request(node.messenger().busId(), new StatusRequest(), 5_000))
        .troubles().stuckTimers().partitions();
  }

  @Test
  void aRunKeepsItsVersionThroughARollAndWaitsAfterTheRollBack() {
    cluster.start(3);
    startUpToApproval("order/a");
    startUpToApproval("order/b");
    roll(ORDER.versions(1, 2));
    startUpToApproval("order/c");
    assertThat(List.of(pending(1), pending(2))).containsExactly(2L, 1L);
    assertThat(finish("order/a")).isEqualTo("tea 1");

    roll(ORDER);
    approve("order/c");
    assertThat(await("order/c", BLOCKED).blockedBy().reason()).isEqualTo("UNKNOWN_VERSION");
    assertThat(finish("order/b")).isEqualTo("tea 2");
    assertThat(taskIds).doesNotContainKey("order/c pay");
    assertThat(List.of(pending(1), pending(2))).containsExactly(0L, 1L);

    roll(ORDER.versions(1, 2));
    assertThat(await("order/c", SUCCEEDED).version()).isEqualTo(2);
    assertThat(taskIds).containsOnlyKeys("order/a hold", "order/a pay", "order/b hold", "order/b pay", "order/c hold",
        "order/c screen", "order/c pay").allSatisfy((step, ids) -> assertThat(ids).hasSize(1));
  }

  @Test
  void aVersionCanBeDroppedWhenNoRunHasItAndNoOtherNodeStartsIt() {
    cluster.start(3);
    startUpToApproval(RUN);
    roll(ORDER.versions(1, 2));
    assertRefused(ORDER.versions(2, 3), "the timer version-1", "Pending: 1 of kind TIMER, as in partition " + RUN);
    finish(RUN);
    assertRefused(ORDER.versions(3), "the timer version-2", "Other nodes are running");
    assertRefused(ORDER.versions(1, 3), "the timer version-2", "Other nodes are running");

    roll(ORDER.versions(2, 3));
    startUpToApproval("order/2");
    assertThat(status("order/2").version()).isEqualTo(3);
  }

  @Test
  void codeThatDoesNotFitBeginsNoStepUntilItIsCorrected() {
    cluster.start(1);
    startUpToApproval(RUN);
    roll(declare((flow, product) -> {
      flow.callTask("screen", Bank.class, Bank::book);
      return order(flow, product);
    }));
    approve(RUN);
    assertThat(status(RUN).blockedBy()).extracting("reason", "step").containsExactly("CHANGED_CODE", "approval");
    scenario.until(Duration.ofSeconds(30), () -> stuck().contains(RUN));
    scenario.until(PATIENCE, () -> call(node -> node.partition(RUN).timers(null, 1)).get(0).failures() > 0);
    assertThat(call(node -> node.partition(RUN).timers(null, 1)).get(0).lastFailure())
        .contains("other steps than the stored ones come before SIGNAL approval");
    assertThat(taskIds).containsOnlyKeys(RUN + " hold");

    roll(ORDER);
    assertThat(await(RUN, SUCCEEDED).result()).isEqualTo("tea 1");
    assertThat(stuck()).isEmpty();
  }

  /** A page has 1,000 names. */
  @Test
  void aClientsCheckListsTheRunsThatTheRollThenBlocks() {
    BiFunction<Flow, String, String> waiting = (flow, product) -> flow.signal(APPROVAL).await();
    WorkflowDeclaration<String, String> changed = declare((flow, product) -> {
      if (product.equals("wine")) {
        flow.sleep("ripen", Duration.ofDays(1)).await();
      }
      return waiting.apply(flow, product);
    });
    code = declare(waiting);
    cluster.start(1);
    for (int from = 0; from < 1_100; from += 100) {
      IntStream numbers = IntStream.range(from, from + 100);
      call(node -> Future.all(numbers
          .mapToObj(i -> node.service(Order.class, "order/" + i).start(i % 50 == 0 ? "wine" : "tea")).toList()));
    }
    finish("order/0");
    call(node -> node.partition("order/none").put(Buffer.buffer("key"), Buffer.buffer()));
    SimulatedNode client = cluster.addClient();
    cluster.await(client.started());

    ReplayReport report = cluster.await(client.call(borough -> Workflows.check(borough, "order/", changed)));
    List<String> wines = IntStream.range(1, 22).mapToObj(i -> "order/" + 50 * i).toList();
    assertThat(List.of(report.replayed(), report.blocked())).containsExactly(1_099L, 21L);
    assertThat(report.causes()).containsOnlyKeys(wines);
    assertThat(cluster.await(client.call(borough -> Workflows.check(borough, "ordre/", changed))).replayed()).isZero();

    roll(changed);
    assertThat(finish(RUN)).isEqualTo("ada");
    wines.forEach(this::approve);
    report.causes().forEach((run, cause) -> assertThat(status(run).blockedBy()).isEqualTo(cause));
  }

  @Test
  void stepsThatComeAgainAfterARestoreHaveTheirTaskIds() throws IOException {
    code = ORDER.versions(2);
    holds = true;
    cluster.start(1);
    start(RUN, "tea");
    String backup = call(node -> node.admin().backup()).id();
    release();
    assertThat(finish(RUN)).isEqualTo("tea 1");
    Map<String, Set<String>> first = Map.copyOf(taskIds);
    taskIds.clear();

    cluster = cluster.replace();
    try (BackupTarget from = new BackupTarget(BackupStores.open("--from", backups))) {
      Chain.Route route = Chain.Route.of(from.manifest(BackupId.parse(backup)));
      new Restore(from, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), route.base().clusterName());
    }
    cluster.start(1);
    call(node -> node.admin().resume());
    awaitOpen(RUN, "approval"); // so another kind of event than the first time may begin the payment
    assertThat(finish(RUN)).isEqualTo("tea 1");
    assertThat(taskIds).hasSize(3).isEqualTo(first);
    assertThat(taskIds.values()).doesNotHaveDuplicates().allMatch(ids -> ids.size() == 1);
  }

  @Test
  void runsWithOpenStepsContinueInBothHalvesOfASplit() {
    List<String> runs = IntStream.range(0, 8).mapToObj(i -> "order/" + i).toList();
    holds = true;
    cluster.start(1);
    runs.forEach(run -> start(run, "tea"));
    runs.forEach(this::approve);
    assertThat(cluster.await(cluster.split(ShardId.of(1))).state()).isEqualTo(RingSplit.State.COMMITTED);
    cluster.awaitSettled();
    assertThat(runs.stream().map(cluster::shardOf).distinct()).hasSize(2);
    assertThat(pending(1)).isEqualTo(8);

    release();
    assertThat(runs.stream().map(run -> await(run, SUCCEEDED).result()).toList())
        .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 8).mapToObj(i -> "tea " + i).toList());
    assertThat(taskIds.values()).hasSize(16).doesNotHaveDuplicates().allMatch(ids -> ids.size() == 1);
  }

  @Test
  void lateOutcomesOfAnErasedRunReachNeitherItsPartitionNorANewRunThere() {
    holds = true;
    cluster.start(1);
    start(RUN, "tea");
    start("order/2", "rum");
    scenario.until(PATIENCE, () -> heldTasks.size() == 2);
    call(node -> Future.all(node.admin().startErasure(RUN), node.admin().startErasure("order/2")));
    start("order/2", "rum");

    release();
    assertThat(finish("order/2")).as("the second reservation").isEqualTo("rum 2");
    assertThat(taskIds.get("order/2 hold")).hasSize(2);
    scenario.until(PATIENCE, () -> call(node -> node.admin().pending(RUN)).rows().isEmpty()
        && call(node -> node.admin().pending("stock/*")).rows().isEmpty());
    int next = call(node -> node.service(Stock.class, "stock/tea").reserve());
    assertThat(next).as("the erased run's reservation stays").isEqualTo(2);
    assertThatThrownBy(() -> status(RUN)).isInstanceOfSatisfying(HandlerException.class,
        refusal -> assertThat(refusal.reason()).isEqualTo("NO_RUN"));
    assertThat(stateOf(RUN).lines()).as("a header and an end").hasSize(2);
  }

  /** Returns a state as a rewind imports it. */
  private String stateOf(String run) {
    BufferSink sink = new BufferSink();
    call(node -> ((AbstractNode) node).cluster().exportExactly(run, sink, 60_000));
    return sink.text();
  }

  private void rewind(String run, String state) {
    call(node -> node.partition(run).importFrom(new ListStream<>(List.of(Buffer.buffer(state)), null)));
  }

  @Test
  void aRewoundRunRepeatsLaterStepsWithTheirTaskIdsAndNeedsLostTasksSettled() {
    cluster.start(1);
    startUpToApproval(RUN);
    String waiting = stateOf(RUN);
    holds = true;
    approve(RUN);
    scenario.until(PATIENCE, () -> heldTasks.size() == 1);
    String paying = stateOf(RUN);

    rewind(RUN, waiting); // the payment's task stays open, and the second approval begins it again
    awaitOpen(RUN, "approval");
    approve(RUN);
    release();
    await(RUN, SUCCEEDED);

    rewind(RUN, waiting);
    assertThat(pending(1)).isEqualTo(1);
    assertThat(finish(RUN)).isEqualTo("tea 1");
    assertThat(taskIds.get(RUN + " pay")).hasSize(1);

    rewind(RUN, paying);
    assertThat(await(RUN, BLOCKED).blockedBy().step()).isEqualTo("pay");
    call(node -> Workflows.settle(node, RUN, "pay", Settlement.succeeded(null)));
    assertThat(await(RUN, SUCCEEDED).result()).isEqualTo("tea 1");
  }
}

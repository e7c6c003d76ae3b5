package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.impl.topology.FeatureLevel;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.BufferSink;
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
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The keys of named steps as a provider sees them, when a restore is followed by other code or other data. */
@NodeTest
class SimulatedStepKeysTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Signal<Boolean> GO = Signal.of("go", Boolean.class);
  private static final String RUN = "order/1";

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Map<String, String> effects = new HashMap<>(); // the first of each key
  private final List<String> keys = new ArrayList<>(); // of all attempts
  private List<String> persons = List.of("ann", "bob");
  private boolean isBadRelease = true;
  private SimulatedCluster cluster;

  interface Order extends Workflow<String, Void> {
    Future<Void> go();
  }

  interface Wage extends Workflow<String, Void> {}

  interface Bank {
    Future<Void> pay(String person);

    Future<Void> payWithNote(String person, String note);
  }

  interface Till extends Bank {
    Future<Void> startOrder();
  }

  private final class Teller implements Bank {
    private final Task task;

    Teller(Task task) {
      this.task = task;
    }

    @Override
    public Future<Void> pay(String person) {
      return book(task.id(), person);
    }

    @Override
    public Future<Void> payWithNote(String person, String note) {
      return pay(person);
    }
  }

  private final class TillActor extends ServiceActor implements Till {
    @Override
    public Future<Void> pay(String person) {
      turn().callTask("pay", Bank.class, bank -> bank.pay("the till pays " + person));
      return book(turn().id(), person);
    }

    @Override
    public Future<Void> payWithNote(String person, String note) {
      return pay(person);
    }

    /** The run gets the same id in every cluster. */
    @Override
    public Future<Void> startOrder() {
      turn().setCause("pinned");
      turn().send(Order.class, RUN, run -> run.start(""));
      return Future.succeededFuture();
    }
  }

  private static final class OrderActor extends WorkflowActor<String, Void> implements Order {
    OrderActor(Consumer<Flow> method) {
      super(WorkflowDeclaration.named(String.class, Void.class, (Flow flow, String input) -> {
        flow.signal(GO).await();
        method.accept(flow);
        return null;
      }).signals(GO));
    }

    @Override
    public Future<Void> go() {
      return deliver(GO, true);
    }
  }

  /** Pays by a task, and in its next round by a child of its own. */
  private static final class WageActor extends WorkflowActor<String, Void> implements Wage {
    WageActor() {
      super(WorkflowDeclaration.named(String.class, Void.class, WageActor::run));
    }

    private static Void run(Flow flow, String what) {
      if (what.endsWith("'s tax")) {
        return flow.callTask("pay", Bank.class, bank -> bank.pay(what)).await();
      } else if (what.endsWith("'s")) {
        return flow.child("tax", Wage.class, "wage/" + flow.id(), what + " tax").await();
      }
      flow.callTask("pay", Bank.class, bank -> bank.pay(what)).await();
      return flow.continueWith(what + "'s");
    }
  }

  private Future<Void> book(String key, String what) {
    effects.putIfAbsent(key, what);
    keys.add(key);
    return Future.succeededFuture();
  }

  private Future<Void> pay(Bank bank, String person) {
    return isBadRelease ? bank.payWithNote(person, "thanks") : bank.pay(person);
  }

  private void found(Consumer<Flow> method) {
    cluster = scenario.cluster();
    String backups = backups();
    cluster.options(options -> options.setShards(1).getBackup().setTo(backups)).onStart(node -> {
      Borough borough = node.borough();
      borough.tasks(Bank.class, Teller::new, new TaskOptions());
      return Future.all(borough.deployService("till/*", Till.class, TillActor::new, new ActorOptions()),
          borough.deployService("wage/*", Wage.class, WageActor::new, new ActorOptions()),
          borough.deployService("order/*", Order.class, () -> new OrderActor(method), new ActorOptions()));
    }).start(1);
  }

  private String backups() {
    return cluster.folder().resolve("backups").toString();
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.node(0).call(call));
  }

  private String backUp() {
    return call(node -> node.admin().backup()).id();
  }

  private void startRun() {
    call(node -> node.service(Till.class, "till/starter").startOrder());
    cluster.runFor(Duration.ofSeconds(5));
  }

  private void finish(String run) {
    call(node -> node.service(Order.class, run).go());
    scenario.until(PATIENCE, () -> {
      cluster.runFor(Duration.ofSeconds(5));
      return call(node -> node.service(Order.class, run).status()).state().hasEnded();
    });
  }

  private void restore(String backup) throws IOException {
    restore(backup, "$1", FeatureLevel.NEWEST);
  }

  /** Takes the digits of a cluster's id that tell its founding level, and the level that the backup is to have. */
  private void restore(String backup, String founding, int level) throws IOException {
    try (BackupTarget from = new BackupTarget(BackupStores.open("--from", backups()))) {
      cluster = cluster.replace();
      Manifest stored = from.manifest(BackupId.parse(backup));
      Chain.Route route = Chain.Route.of(new Manifest(stored.clusterName(),
          stored.clusterId().replaceFirst("-(8...)-", "-" + founding + "-"), stored.number(), stored.timeMs(),
          level, stored.ringEpoch(), stored.redundancy(), stored.addedBytes(), stored.shards()));
      new Restore(from, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), stored.clusterName());
    }
    cluster.start(1);
    call(node -> node.admin().resume());
  }

  /** Runs the method with the bad release, and after a restore with the good one and the persons in another order. */
  private void assertEachOnce(Consumer<Flow> method, String... expected) throws IOException {
    found(method);
    startRun();
    String backup = backUp();
    finish(RUN);
    keys.clear();

    isBadRelease = false;
    persons = List.of("bob", "ann");
    restore(backup);
    finish(RUN);

    assertThat(effects.values()).containsExactlyInAnyOrder(expected);
    assertThat(keys).as("the keys after the restore").hasSameElementsAs(effects.keySet());
  }

  @Test
  void aTaskKeepsItsKeyWhenItCallsAnotherMethod() throws IOException {
    assertEachOnce(flow -> flow.callTask("pay", Bank.class, bank -> pay(bank, "ann")).await(), "ann");
  }

  @Test
  void theStepsOfChildrenKeepTheirKeysInOtherPartitions() throws IOException {
    assertEachOnce(flow -> persons.forEach(person ->
        flow.child("pay-" + person, Wage.class, "wage/" + flow.id() + "-" + persons.indexOf(person), person).await()),
        "ann", "ann's tax", "bob", "bob's tax");
  }

  @Test
  void aCallAndItsTaskKeepTheirKeysWithAnotherReceiverMethodAndArguments() throws IOException {
    assertEachOnce(flow -> persons.forEach(person ->
        flow.call("pay-" + person, Till.class, "till/" + persons.indexOf(person), till -> pay(till, person)).await()),
        "ann", "the till pays ann", "bob", "the till pays bob");
  }

  @Test
  void undosKeepTheirKeysWhenTheyCallOtherMethods() throws IOException {
    assertEachOnce(flow -> {
      flow.callTask("fee", Bank.class, bank -> bank.pay("fee")).undo(bank -> pay(bank, "fee back")).await();
      flow.call("tip", Till.class, "till/1", till -> till.pay("tip")).undo(till -> pay(till, "tip back")).await();
      throw new HandlerException(409, "REGRETTED", "the payments are refunded");
    }, "fee", "fee back", "tip", "tip back", "the till pays tip", "the till pays tip back");
  }

  @Test
  void aCopyOfARunInAnotherPartitionHasKeysOfItsOwn() {
    found(flow -> flow.callTask("pay", Bank.class, bank -> bank.pay("ann")).await());
    startRun();
    importFrom(export(), "order/2");

    List.of(RUN, "order/2").forEach(this::finish);

    assertThat(effects.values()).containsExactly("ann", "ann");
  }

  /** The run may have started its child before, in the cluster that it comes from. */
  @Test
  void anImportedRunOfLevel13AndItsChildKeepTheirKeys() throws IOException {
    found(SimulatedStepKeysTest::takeEachKindOfStep);
    String empty = backUp();
    restore(empty, "800d", FeatureLevel.LEVEL_14);
    startRun();
    Buffer export = export();
    finish(RUN);
    keys.clear();

    restore(empty);
    importFrom(export, RUN);
    finish(RUN);

    assertThat(effects).hasSize(6).containsOnlyKeys(keys);
  }

  private Buffer export() {
    BufferSink sink = new BufferSink();
    call(node -> node.partition(RUN).exportTo(sink));
    return Buffer.buffer(sink.text());
  }

  private void importFrom(Buffer export, String partition) {
    call(node -> node.partition(partition).importFrom(new ListStream<>(List.of(export), null)));
  }

  private static void takeEachKindOfStep(Flow flow) {
    flow.callTask("task", Bank.class, bank -> bank.pay("task")).undo(bank -> bank.pay("undo")).await();
    flow.call("call", Till.class, "till/1", till -> till.pay("call")).await();
    flow.child("child", Wage.class, "wage/1", "child").await();
    throw new HandlerException(409, "REGRETTED", "the payment is refunded");
  }

  private List<String> keysOfEachKindOfStep() {
    effects.clear();
    startRun();
    finish(RUN);
    return effects.entrySet().stream().map(each -> each.getValue() + " " + each.getKey()).sorted().toList();
  }

  /** A release that changes one of these literals pays twice after a restore. */
  @Test
  void keysByNameInANewClusterAreThoseOfLevel14() {
    found(SimulatedStepKeysTest::takeEachKindOfStep);

    assertThat(keysOfEachKindOfStep()).containsExactly(
        "call 9c39e9ba7b2692513b00a38a6920379d20a00c9627f7f2230e09a5663cf81ba7",
        "child e26ae537666c179ec40d661cb87faf2b20f5efaa5a9b28e2da0121e7c7d4540d",
        "child's tax d595756ef01f17258e9694accc5dce7e813ded9ce33a5c39d5dd1ab8dd698362",
        "task e5b5b6aa3afac474a83986052fc5c7dfc588da746b8f36c54f387611460be842",
        "the till pays call 627a5dbda410d0f34ac74edd92331f837a083455fd2ffe39d9747c8f4bca405c",
        "undo 5057db6953be1f5ec7f7a8f1864360585fcb30359fb250b16d377d1bbf1ab2f1");
  }

  /** The literals are those of release 13.1. */
  @Test
  void aClusterThatWasFoundedAtLevel13KeepsItsKeysAfterARestoreFromBelowLevel15() throws IOException {
    found(SimulatedStepKeysTest::takeEachKindOfStep);

    restore(backUp(), "800d", FeatureLevel.LEVEL_14);

    assertThat(keysOfEachKindOfStep()).containsExactly(
        "call 10588b7bfe53e6376d8205228e3714efc3c38bbb6d69705a8e5f4ddfb7bfef43",
        "child 68032cb002af576e7057f419f830a28898bb4560e025213d77e991df4632bdaf",
        "child's tax 14588333b1575d6c675455c554e0d77f7642713afcfafe0e734a5a6ea584cfdb",
        "task fe8da5754ba27dd843c6158a41411f9b97c1568ae00036b23070ac9c60de72be",
        "the till pays call df15d21f5d397a3e81b646b048a39168937f116ff7d77384228110dc6e2d8efe",
        "undo 469511fe0b9428c0f40c47ae8efe5448fa6e7c08f1a548588275bdc449f49440");
  }
}

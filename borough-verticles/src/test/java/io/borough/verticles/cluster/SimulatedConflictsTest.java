package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.Transaction;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that conflict on one node take turns there, and nothing else waits for them. All times are virtual. */
@NodeTest
class SimulatedConflictsTest {
  private static final String ROOM = "room";
  private static final Buffer KEY = Buffer.buffer("count");

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private SimulatedCluster cluster;
  private SimulatedNode caller;
  private Partition room;
  private int runs;

  private void start(int nodes, long timeoutMs) {
    cluster = scenario.cluster().options(options -> options.setShards(1).setRequestTimeoutMs(timeoutMs)).start(nodes);
    cluster.awaitSettled();
    SimulatedNode leader = cluster.leaderOf(ROOM);
    caller = cluster.nodes().stream().filter(node -> node != leader).findFirst().orElse(leader);
    room = scenario.borough(caller).partition(ROOM);
    scenario.await(room.delete(KEY));
  }

  private Future<Integer> increment(Transaction transaction, Buffer key) {
    runs++;
    return transaction.get(key).map(value -> {
      int next = value == null ? 1 : value.getInt(0) + 1;
      transaction.put(key, Buffer.buffer().appendInt(next));
      return next;
    });
  }

  private Future<Integer> increment(Transaction transaction) {
    return increment(transaction, KEY);
  }

  private Function<Transaction, Future<Integer>> taking(long ms) {
    return transaction -> increment(transaction).compose(next -> caller.vertx().timer(ms).map(next));
  }

  /** Returns a function that is quick in its first run, and never ends in another one. */
  private Function<Transaction, Future<Integer>> stuckInItsTurn() {
    AtomicInteger own = new AtomicInteger();
    return transaction -> own.incrementAndGet() == 1 ? increment(transaction) : Promise.<Integer>promise().future();
  }

  private static <T> List<Future<T>> many(int count, IntFunction<Future<T>> call) {
    return IntStream.range(0, count).mapToObj(call).toList();
  }

  private static Future<Void> repeat(BooleanSupplier goesOn, Supplier<Future<?>> call) {
    return goesOn.getAsBoolean() ? call.get().compose(done -> repeat(goesOn, call)) : Future.succeededFuture();
  }

  private <T> void awaitAll(List<Future<T>> calls) {
    scenario.await(Future.all(calls));
  }

  private <T> void awaitEnds(List<Future<T>> calls) {
    scenario.await(Future.join(calls).otherwiseEmpty());
  }

  private long msOf(Runnable steps) {
    long began = scenario.nanos();
    steps.run();
    return (scenario.nanos() - began) / 1_000_000;
  }

  private int count() {
    return scenario.await(room.get(KEY)).getInt(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 100, 1_000})
  void writersOfOneKeyRunTwiceAtMost(int writers) {
    start(1, 60_000);
    awaitAll(many(writers, writer -> room.transact(this::increment)));
    assertThat(count()).isEqualTo(writers);
    assertThat(runs).isLessThan(2 * writers);
  }

  @Test
  void theInstancesOfAHandlerShareTheirTurns() {
    start(1, 60_000);
    Borough node = scenario.borough(caller);
    scenario.await(node.deploy(() -> new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        return request.partition().transact(SimulatedConflictsTest.this::increment).map(Payload.of(""));
      }
    }, new DeploymentOptions().setInstances(4)));
    awaitAll(many(100, writer -> node.request(ROOM, Payload.of(""))));
    assertThat(count()).isEqualTo(100);
    assertThat(runs).isLessThan(200);
  }

  /** A writer that has just committed is back before the next one in line has read. */
  @Test
  void aNewcomerDoesNotPassThoseThatWait() {
    start(3, 60_000);
    int[] commits = new int[10];
    awaitAll(many(10, writer -> repeat(() -> IntStream.of(commits).sum() < 200,
        () -> room.transact(this::increment).onSuccess(next -> commits[writer]++))));
    assertThat(IntStream.of(commits).min().orElseThrow()).isGreaterThanOrEqualTo(19);
    assertThat(runs).isLessThanOrEqualTo(2 * count());
  }

  @Test
  void writersThatAppendToAListedRangeTakeTurns() {
    start(1, 60_000);
    awaitAll(many(100, writer -> room.transact(transaction -> {
      runs++;
      return transaction.list(new ScanOptions().setReverse(true).setLimit(1)).map(last -> transaction.put(
          Buffer.buffer().appendInt(last.isEmpty() ? 1 : last.get(0).key().getInt(0) + 1), KEY));
    })));
    assertThat(scenario.await(room.list(new ScanOptions()))).hasSize(100);
    assertThat(runs).isLessThan(200);
  }

  @Test
  void aReaderOfManyKeysIsNotStarvedByTheirWriters() {
    start(3, 5_000);
    Promise<Void> over = Promise.promise();
    List<Future<Void>> writers = many(4, writer -> repeat(() -> !over.future().isComplete(),
        () -> room.transact(transaction -> increment(transaction, Buffer.buffer().appendInt(writer)))));
    scenario.await(room.transact(transaction -> transaction.get(KEY)
        .compose(absent -> transaction.list(new ScanOptions())).compose(all -> caller.vertx().timer(100))));
    over.complete();
    awaitAll(writers);
  }

  /** All of them read one setting, which is no conflict. */
  @Test
  void theWritersOfEachKeyWaitOnlyForEachOther() {
    start(1, 60_000);
    long ms = msOf(() -> awaitAll(many(60, writer -> room.transact(transaction -> transaction.get(KEY)
        .compose(setting -> increment(transaction, Buffer.buffer().appendInt(writer % 20)))
        .compose(next -> caller.vertx().timer(100))))));
    assertThat(ms).as("three runs in a row, and not forty").isLessThan(1_000);
  }

  @Test
  void whatCannotConflictPassesTheLine() {
    start(1, 60_000);
    List<Future<Integer>> line = many(100, writer -> room.transact(taking(100)));
    cluster.runFor(Duration.ofMillis(500));
    scenario.await(room.transact(transaction -> increment(transaction, Buffer.buffer("other"))));
    scenario.await(room.transact(transaction -> transaction.get(KEY)));
    scenario.await(room.transact(transaction -> Future.succeededFuture(transaction.put(KEY, Buffer.buffer("zero")))));
    assertThat(line).filteredOn(Future::isComplete).hasSizeLessThan(20);
    awaitAll(line);
  }

  /** It reads nothing that the others write, so it would succeed without a line. */
  @Test
  void aTransactionWhoseReadsStandDoesNotFailForALongLine() {
    start(1, 5_000);
    Promise<Void> over = Promise.promise();
    List<Future<Void>> writers = many(300, writer -> repeat(() -> !over.future().isComplete(),
        () -> room.transact(taking(50)).otherwiseEmpty()));
    cluster.runFor(Duration.ofSeconds(1));
    scenario.await(room.transact(transaction -> transaction.get(Buffer.buffer("other"))
        .map(absent -> transaction.put(KEY, Buffer.buffer("zero")))));
    over.complete();
    awaitAll(writers);
  }

  @Test
  void slowFunctionsTakeWholeTurns() {
    start(1, 30_000);
    awaitAll(many(15, writer -> room.transact(taking(1_500))));
    assertThat(runs).isLessThan(30);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 100})
  void stuckFunctionsHoldUpTheOthersBriefly(int stuck) {
    start(1, 30_000);
    List<Future<Integer>> first = many(stuck, writer -> room.transact(stuckInItsTurn()));
    scenario.until(Duration.ofSeconds(1), () -> first.stream().anyMatch(Future::succeeded));
    assertThat(msOf(() -> awaitAll(many(5, writer -> room.transact(this::increment))))).isLessThan(3_000);
    awaitEnds(first);
    assertThat(first).filteredOn(Future::failed).extracting(call -> Failures.of(call.cause()).code())
        .containsOnly(ErrorCode.UNAVAILABLE);
    assertThat(count()).isEqualTo(6);
  }

  @Test
  void aTransactionMayWaitInItsTurnForOneThatIsBehindIt() {
    start(1, 5_000);
    AtomicInteger outer = new AtomicInteger();
    scenario.await(room.transact(transaction -> increment(transaction)
        .compose(next -> outer.incrementAndGet() > 3 ? Future.succeededFuture() : room.transact(this::increment))));
    assertThat(count()).isEqualTo(4);
  }

  @Test
  void anUndeployedCallerHoldsUpNobody() {
    start(1, 30_000);
    String deployment = scenario.await(caller.vertx().deployVerticle(context -> {
      many(20, writer -> room.transact(taking(50)));
      return caller.vertx().timer(200);
    }));
    scenario.await(caller.vertx().undeploy(deployment));
    assertThat(msOf(() -> awaitAll(many(5, writer -> room.transact(this::increment))))).isLessThan(3_000);
  }

  /** The line needs fifty seconds. */
  @Test
  void beyondWhatTheDeadlineAllowsWritersFailWithoutARunAndTheOthersCommit() {
    start(1, 5_000);
    List<Future<Integer>> calls = many(500, writer -> room.transact(taking(100)));
    assertThat(msOf(() -> awaitEnds(calls))).isLessThanOrEqualTo(5_000);
    assertThat(calls).filteredOn(Future::succeeded).hasSize(count()).hasSizeGreaterThan(35);
    assertThat(calls).filteredOn(Future::failed).allSatisfy(call -> {
      assertThat(Failures.of(call.cause()).code()).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(call.cause()).hasMessageContaining("nothing was written");
    });
    assertThat(runs).isLessThan(600);
  }

  @Test
  void theLineOutlastsItsLeader() {
    start(3, 60_000);
    List<Future<Integer>> calls = many(100, writer -> room.transact(this::increment));
    scenario.until(Duration.ofSeconds(10), () -> calls.stream().filter(Future::succeeded).count() > 10);
    cluster.leaderOf(ROOM).crash();
    awaitAll(calls);
    assertThat(count()).isEqualTo(100);
    assertThat(runs).isLessThan(500);
  }

  @Test
  void aStopFailsThoseThatWait() {
    start(3, 60_000);
    SimulatedNode client = cluster.addClient();
    Partition ofClient = scenario.borough(client).partition(ROOM);
    List<Future<Integer>> calls = many(100, writer -> ofClient.transact(this::increment));
    scenario.until(Duration.ofSeconds(10), () -> runs > 105);
    scenario.await(client.borough().stop());
    awaitEnds(calls);
    assertThat(calls).filteredOn(call -> call.failed() && Failures.of(call.cause()).code() == ErrorCode.STOPPED)
        .hasSizeGreaterThan(50);
  }

  @Test
  void theWritersOfThreeNodesAllCommit() {
    start(3, 60_000);
    List<Partition> rooms = cluster.nodes().stream().map(node -> scenario.borough(node).partition(ROOM)).toList();
    long ms = msOf(() -> awaitAll(many(300, writer -> rooms.get(writer % 3).transact(this::increment))));
    System.out.println("300 commits from three nodes: " + runs + " runs in " + ms + " virtual ms");
    assertThat(count()).isEqualTo(300);
    assertThat(runs).isLessThan(5 * 300);
  }
}

package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.BundleReply;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The puts of one tick share a call, and each keeps its result, its deadline, its place and its id. */
@NodeTest
class SimulatedBundlesTest {
  private static final int PUTS = 10;
  private static final int MAX_CALLS = 64;
  private static final String HELD = "p/held";
  private static final Buffer VALUE = Buffer.buffer("v");

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private final List<BundleReply> replies = new ArrayList<>();
  private final Promise<Void> release = Promise.promise();
  private SimulatedCluster cluster;
  private SimulatedNode client;
  private String free; // in the shard of HELD
  private boolean isHeld;
  private boolean losesReplies;

  /** Answers with the number of its entries, at once or when the test releases it. */
  private final class Counter extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      isHeld = "hold".equals(turn.payload().<String>body());
      Future<Void> waited = isHeld ? Future.fromCompletionStage(release.future().toCompletionStage(),
          Vertx.currentContext()) : Future.succeededFuture();
      return waited.compose(now -> turn.list(new ScanOptions())).map(all -> Payload.of(Integer.toString(all.size())));
    }
  }

  @BeforeEach
  void start() {
    cluster = scenario.cluster().options(options -> options.getStream().setMaxPendingCalls(MAX_CALLS))
        .onStart(node -> node.borough().deployActor("p/*", Counter::new, new ActorOptions())).start(3);
    client = cluster.addClient();
    cluster.await(client.started());
    client.messenger().loseReplies(reply -> reply instanceof BundleReply bundle && replies.add(bundle) && losesReplies);
    free = IntStream.range(0, 100).mapToObj(i -> "p/" + i)
        .filter(name -> cluster.shardOf(name).equals(cluster.shardOf(HELD))).findFirst().orElseThrow();
    cluster.await(client.call(node -> node.partition(free).delete(VALUE))); // registers the session
  }

  @Test
  void theFirstPutGoesAloneAndTheOthersShareOneReply() {
    List<Long> revisions = revisions(burst(PUTS, i -> free));
    assertThat(revisions).isSorted().isEqualTo(stored(free));
    assertThat(replies).containsExactly(new BundleReply(revisions.subList(1, PUTS), List.of()));
  }

  @Test
  void aRequestDoesNotOvertakeThePutsOfItsTick() {
    Payload count = cluster.await(client.call(node -> {
      puts(node, PUTS, i -> free);
      return node.request(free, Payload.of("count"));
    }));
    assertThat(count.<String>body()).isEqualTo(Integer.toString(PUTS));
  }

  @Test
  void afterALostReplyEachPutGetsItsFirstRevision() {
    losesReplies = true;
    List<Long> revisions = revisions(burst(PUTS, i -> free));
    assertThat(replies).containsExactly(new BundleReply(revisions.subList(1, PUTS), List.of()));
    assertThat(stored(free)).isEqualTo(revisions);
  }

  @Test
  void aNewLeaderGetsThePutsOfAnOpenBundle() {
    cluster.leaderOf(free).pause();
    assertThat(revisions(burst(PUTS, i -> free))).isEqualTo(stored(free));
  }

  @Test
  void aTurnDelaysOnlyThePutsToItsPartitionAndTheyKeepTheirOrder() {
    hold();
    List<Future<Long>> puts = burst(PUTS, i -> i % 2 == 0 ? free : HELD);
    cluster.await(puts.get(PUTS - 2));
    cluster.runFor(Duration.ofSeconds(1));
    List<Future<Long>> held = IntStream.range(0, PUTS).filter(i -> i % 2 == 1).mapToObj(puts::get).toList();
    assertThat(held).noneMatch(Future::isComplete);
    release.complete();
    assertThat(revisions(held)).isSorted().isEqualTo(stored(HELD));
  }

  @Test
  void aPutThatATurnHoldsUntilItsDeadlineIsKnownToHaveFailed() {
    hold();
    List<Future<Long>> puts = burst(3, i -> i < 2 ? free : HELD);
    cluster.runUntil("the held put ends", puts.get(2)::isComplete);
    assertThat(puts.get(1).succeeded()).isTrue();
    assertThat(Failures.of(puts.get(2).cause()).code()).isEqualTo(ErrorCode.NO_QUORUM);
    assertThat(puts.get(2).cause()).hasMessageContaining("the write was not proposed before its deadline");
    release.complete();
    assertThat(stored(HELD)).isEmpty();
  }

  @Test
  void eachBundledPutCountsAsAPendingCall() {
    List<Future<Long>> puts = burst(2 * MAX_CALLS, i -> free);
    cluster.runUntil("the puts end", () -> puts.stream().allMatch(Future::isComplete));
    assertThat(puts.stream().filter(Future::failed).map(put -> Failures.of(put.cause()).code()))
        .containsOnly(ErrorCode.OVERLOADED);
    assertThat(stored(free)).hasSizeBetween(MAX_CALLS / 2, MAX_CALLS);
  }

  @Test
  void aFailedPutNamesItsOwnPartitionAndSparesTheOthers() {
    hold();
    List<Future<Long>> puts = burst(PUTS, i -> i == 1 ? HELD : free);
    cluster.runUntil("the held put ends", puts.get(1)::isComplete);
    assertThat(Failures.of(puts.get(1).cause()).call()).contains("a write to partition " + HELD);
    assertThat(stored(free)).hasSize(PUTS - 1);
  }

  @Test
  void aCallerThatRepeatsRefusedPutsAtOnceLetsItsEventLoopRun() {
    List<String> events = new ArrayList<>();
    cluster.await(client.call(node -> {
      IntStream.range(0, MAX_CALLS).forEach(i -> node.partition(free).put(VALUE, Buffer.buffer(new byte[2_000])));
      Future<Long> repeated = node.partition(free).put(VALUE, VALUE)
          .recover(refused -> node.partition(free).put(VALUE, VALUE));
      Vertx.currentContext().runOnContext(now -> events.add("another task"));
      return repeated.otherwise(0L).onComplete(ended -> events.add("the second attempt has ended"));
    }));
    assertThat(events).containsExactly("another task", "the second attempt has ended");
  }

  private void hold() {
    client.call(node -> node.request(HELD, Payload.of("hold"), new RequestOptions().setTimeoutMs(60_000)));
    cluster.runUntil("the turn begins", () -> isHeld);
  }

  private List<Future<Long>> burst(int count, IntFunction<String> partition) {
    return cluster.await(client.call(node -> Future.succeededFuture(puts(node, count, partition))));
  }

  private static List<Future<Long>> puts(Borough node, int count, IntFunction<String> partition) {
    return IntStream.range(0, count)
        .mapToObj(i -> node.partition(partition.apply(i)).put(Buffer.buffer().appendInt(i), VALUE)).toList();
  }

  private List<Long> revisions(List<Future<Long>> puts) {
    cluster.runUntil("the puts end", () -> puts.stream().allMatch(Future::isComplete));
    assertThat(puts).extracting(Future::cause).containsOnlyNulls();
    return puts.stream().map(Future::result).toList();
  }

  private List<Long> stored(String partition) {
    return cluster.await(client.call(node -> node.partition(partition).list(new ScanOptions()))).stream()
        .map(Entry::revision).toList();
  }
}

package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.options.Consistency;
import io.borough.options.ReadOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Each fault on one cluster of three nodes. The strict mode must not mistake a fault for a mistake of the actor. */
@NodeTest
@BoroughTest(nodes = 3, strict = true, callSeconds = 60)
class FaultsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Map<Integer, AtomicInteger> TICKS = new ConcurrentHashMap<>(); // of each node's Vert.x

  private final BoroughCluster cluster;
  private final Borough borough;

  FaultsTest(BoroughCluster cluster, Borough borough) {
    this.cluster = cluster;
    this.borough = borough;
  }

  @Deploy
  static Future<?> deploy(Borough node, Vertx vertx, TestNode self) {
    vertx.setPeriodic(10, tick -> TICKS.computeIfAbsent(self.index(), index -> new AtomicInteger()).incrementAndGet());
    return Counter.deploy(node);
  }

  @Test
  void aTestBeginsWithThreeReplicasOfEachShard() {
    RingInfo ring = Awaitility.await().atMost(LIMIT).until(() -> borough.ring().await(),
        seen -> seen.shards().stream().allMatch(shard -> shard.leader() != null));

    assertThat(ring.nodes()).hasSize(3).allMatch(node -> node.state() == NodeState.UP);
    assertThat(ring.shards()).hasSize(4).allMatch(shard -> shard.replicas().size() == 3);
    assertThat(cluster.nodes()).allMatch(TestNode::isReachable);
  }

  @Test
  void drainingAwaitsTheDeclaredViews() {
    View view = borough.view("copies", 1, "viewed/*", (partition, entry) -> List.of(ViewRow.of(partition, "")));
    cluster.awaitDrained();
    borough.partition("viewed/1").put(KEY, KEY).await();

    cluster.awaitDrained();

    assertThat(view.list(new ScanOptions()).await().rows()).map(ViewPage.Row::partition).containsExactly("viewed/1");
    assertThat(cluster.nodes()).allMatch(node -> node.controlled().borough().keptViews().contains("copies"));
    view.remove().await();
    cluster.awaitDrained();
  }

  @Test
  void aCrashedNodeIsReplacedAndReturnsWithItsDeployments() {
    borough.turns("echo", turn -> Future.succeededFuture(turn.payload()));
    Counter counter = Counter.of(borough, "crash");
    counter.add(1).await();

    TestNode crashed = cluster.leaderOf("counter/crash").crash();

    assertThat(counter.add(1).await()).isEqualTo(2);
    assertThat(cluster.leaderOf("counter/crash")).isNotSameAs(crashed);
    assertThatThrownBy(crashed::pause).isInstanceOf(IllegalStateException.class).hasMessageContaining("is down");
    crashed.restart();
    assertThat(counter.add(1).await()).isEqualTo(3);
    assertThatThrownBy(() -> crashed.borough().turns("echo", turn -> null)).hasMessageContaining("already");
  }

  /** A node that stopped gracefully would wait for this request, and its reply would arrive. */
  @Test
  void aCrashFinishesNoRequest() {
    Promise<Void> begun = Promise.promise();
    borough.deploy(() -> new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        begun.complete();
        return ticks(40).map(Payload.of("finished"));
      }
    }, new DeploymentOptions()).await();
    Future<Payload> open = borough.request("slow", Payload.of(null), new RequestOptions().setTimeoutMs(60_000));
    begun.future().await();

    cluster.leaderOf("slow").crash();

    assertThatThrownBy(open::await).isInstanceOf(UnknownOutcomeException.class);
  }

  /** Waits for tenths of a second, one after the other, so that a stall of the machine counts as one of them. */
  private static Future<Void> ticks(int count) {
    return count == 0 ? Future.succeededFuture()
        : Vertx.currentContext().owner().timer(100).compose(tick -> ticks(count - 1));
  }

  @Test
  void aPausedLeaderStandsStillAndKeepsItsTermUntilItResumes() {
    Counter counter = Counter.of(borough, "pause");
    counter.add(1).await();

    TestNode paused = cluster.leaderOf("counter/pause").pause();
    int ticks = TICKS.get(paused.index()).get();
    Future<Long> late = Counter.of(paused.borough(), "pause").count();

    assertThat(counter.add(1).await()).isEqualTo(2);
    assertThat(cluster.leaderOf("counter/pause")).isNotSameAs(paused);
    assertThat(TICKS.get(paused.index())).hasValue(ticks);
    assertThat(late.isComplete()).isFalse();
    paused.resume();
    assertThat(late.await()).as("not the count of the former leader's actor").isEqualTo(2);
    Awaitility.await().atMost(LIMIT).until(() -> TICKS.get(paused.index()).get() > ticks);
  }

  /** If Raft's connections were left, the isolated leader would keep leading, or would receive the new value. */
  @Test
  void anIsolatedLeaderRunsOnAndReceivesNothingUntilItIsHealed() {
    borough.partition("cut").put(KEY, Buffer.buffer("old")).await();
    TestNode isolated = cluster.leaderOf("cut");
    String ofOthers = IntStream.range(0, 100).mapToObj(number -> "other/" + number)
        .filter(name -> cluster.leaderOf(name) != isolated).findFirst().orElseThrow();
    isolated.isolate();
    Partition alone = isolated.borough().partition("cut");
    ReadOptions local = new ReadOptions().setConsistency(Consistency.LOCAL).setTimeoutMs(LIMIT.toMillis());

    borough.partition("cut").put(KEY, Buffer.buffer("new")).await();

    assertThat(cluster.leaderOf("cut")).isNotSameAs(isolated);
    assertThat(alone.get(KEY, local).await()).hasToString("old");
    assertThatThrownBy(() -> alone.get(KEY, new ReadOptions().setTimeoutMs(300)).await())
        .isInstanceOf(UnavailableException.class);
    Partition elsewhere = isolated.borough().partition(ofOthers);
    assertThatThrownBy(() -> elsewhere.get(KEY, new ReadOptions().setTimeoutMs(500)).await())
        .as("the sockets to another leader").isInstanceOf(UnavailableException.class);
    isolated.heal();
    Awaitility.await().atMost(LIMIT).until(() -> alone.get(KEY, local).await().toString().equals("new"));
  }

  @Test
  void aDeposedLeadersActorIsReplaced() {
    Counter counter = Counter.of(borough, "depose");
    counter.add(1).await();
    TestNode former = cluster.leaderOf("counter/depose");
    long term = borough.partition("counter/depose").info().await().term();

    assertThat(cluster.deposeLeaderOf("counter/depose")).isNotSameAs(former);

    assertThat(counter.add(1).await()).isEqualTo(2);
    assertThat(borough.partition("counter/depose").info().await().term()).isGreaterThan(term);
  }

  @Test
  void aCallWhoseReplyIsLostTakesEffectOnce() {
    Future<Void> ofTurn = cluster.loseNextReply();
    assertThat(Counter.of(borough, "lost").add(1).await()).isEqualTo(1);
    assertThat(ofTurn.succeeded()).isTrue();

    Future<Void> ofWrite = cluster.loseNextReply();
    borough.partition("lost").compareAndPut(KEY, KEY, 0).await();
    assertThat(ofWrite.succeeded()).isTrue();
    assertThat(cluster.report()).contains("lose a reply");
  }

  @Test
  void theNextLeaderHasTheReplyThatTheFormerOneCouldNotDeliver() {
    Counter counter = Counter.of(borough, "undelivered");
    AtomicBoolean losing = new AtomicBoolean(true);
    Future<Void> lost = loseRepliesWhile(losing);
    Future<Long> added = counter.add(1);
    lost.await();

    cluster.deposeLeaderOf("counter/undelivered");
    losing.set(false);

    assertThat(added.await()).isEqualTo(1);
    assertThat(counter.count().await()).isEqualTo(1);
  }

  /** Completes when the first reply has been lost. */
  private Future<Void> loseRepliesWhile(AtomicBoolean losing) {
    return cluster.loseNextReply().onSuccess(lost -> {
      if (losing.get()) {
        loseRepliesWhile(losing);
      }
    });
  }

  @Test
  void aDayPassesWhileAllNodesAreDown(TestClock clock) {
    Counter counter = Counter.of(borough, "outage");
    counter.addAfter(Duration.ofHours(1), 7).await();
    cluster.nodes().forEach(TestNode::crash);

    clock.advance(Duration.ofDays(1));
    cluster.nodes().forEach(TestNode::restart);
    cluster.awaitDrained();

    assertThat(counter.count().await()).isEqualTo(7);
  }

  @Test
  void theNextLeaderContinuesFromTheAdvancedClock(TestClock clock) {
    Counter counter = Counter.of(borough, "later");
    counter.addAfter(Duration.ofDays(2), 7).await();
    clock.advance(Duration.ofDays(1));
    cluster.leaderOf("counter/later").crash();
    Instant before = clock.now();

    assertThat(counter.now().await()).isBetween(before.minusSeconds(1), clock.now().plusSeconds(1));
    assertThat(counter.count().await()).isZero();
    clock.advance(Duration.ofDays(1));
    assertThat(counter.count().await()).isEqualTo(7);
  }

  @Test
  void drainingFollowsMessagesFromShardToShard() {
    Counter.of(borough, "first").relay(12).await();

    cluster.awaitDrained();

    assertThat(Counter.of(borough, "hop-0").count().await()).isEqualTo(1);
  }
}

package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What callers learn is true, whatever happens to the nodes. The callers' Vert.x outlives each node. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
class MapsAndCountersUnderFaultsTest {
  private final Vertx vertx = Vertx.vertx();

  /** The nodes' own calls are meant to reach their deadline. */
  @Configure
  static void configure(BoroughOptions options, TestNode node) {
    options.setRequestTimeoutMs(3_000);
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void threeBusyNodesAllAddOnceThroughACrash(BoroughCluster cluster) {
    TestNode leader = cluster.leaderOf(".shared/default/counter/busy");
    List<Adder> adders = cluster.nodes().stream().map(node -> new Adder(await(on(node).getCounter("busy")))).toList();
    List<Adder> survivors = adders.stream().filter(adder -> adder != adders.get(leader.index())).toList();
    try {
      until(() -> adders.stream().allMatch(adder -> adder.results.size() >= 30));
      leader.crash();
      int most = adders.stream().mapToInt(adder -> adder.results.size()).max().orElseThrow();
      until(() -> survivors.stream().allMatch(adder -> adder.results.size() >= most + 30));
    } finally {
      adders.forEach(adder -> adder.stopped = true);
      leader.restart();
    }
    adders.forEach(adder -> await(adder.ended.future()));

    List<Long> results = adders.stream().flatMap(adder -> adder.results.stream()).toList();
    long unknown = adders.stream().mapToInt(adder -> adder.unknown.get()).sum();
    long total = eventually(await(on(leader).getCounter("busy"))::get);
    System.out.println("additions: " + adders.stream().map(adder -> adder.results.size()).toList());
    assertThat(results).doesNotHaveDuplicates().allMatch(result -> result >= 1 && result <= total);
    assertThat(total).isBetween((long) results.size(), results.size() + unknown);
  }

  @Test
  void aLostReplyRepeatsNoChange(BoroughCluster cluster) {
    BoroughSharedData shared = BoroughSharedData.create(vertx, cluster.borough());
    Counter counter = await(shared.getCounter("lost"));
    Future<Void> lost = cluster.loseNextReply();
    assertTrueOrUnknown(counter.incrementAndGet(), 1L);
    await(lost);
    assertThat(eventually(counter::get)).isEqualTo(1);

    AsyncMap<String, String> map = await(shared.getAsyncMap("lost"));
    lost = cluster.loseNextReply();
    assertTrueOrUnknown(map.putIfAbsent("k", "mine"), null);
    await(lost);
    assertThat(eventually(() -> map.get("k"))).isEqualTo("mine");
  }

  @Test
  void aNodeWithoutAMajorityAnswersNothingAndChangesNothing(BoroughCluster cluster) {
    TestNode node = cluster.leaderOf(".shared/default/counter/cut");
    Counter counter = await(on(node).getCounter("cut"));
    AsyncMap<String, String> map = await(on(node).getAsyncMap("cut"));
    node.isolate();
    try {
      // Once the others have a leader, no lease of the isolated node is left.
      BoroughSharedData majority = BoroughSharedData.create(vertx, cluster.borough());
      eventually(() -> majority.getAsyncMap("cut").compose(same -> same.put("k", "new")).map(true));
      eventually(() -> majority.getCounter("cut").compose(same -> same.compareAndSet(0, 5)));
      for (Future<?> call : List.of(counter.get(), counter.incrementAndGet(), counter.compareAndSet(1, 2),
          map.get("k"), map.putIfAbsent("other", "v"), map.size())) {
        assertThat(failure(call)).isInstanceOf(UnavailableException.class);
      }
    } finally {
      node.heal();
    }
    assertThat(eventually(counter::get)).isEqualTo(5);
    assertThat(eventually(map::keys)).containsExactly("k");
  }

  private BoroughSharedData on(TestNode node) {
    return BoroughSharedData.create(vertx, node.borough());
  }

  private static <T> void assertTrueOrUnknown(Future<T> call, T expected) {
    until(call::isComplete);
    if (call.succeeded()) {
      assertThat(call.result()).isEqualTo(expected);
    } else {
      assertThat(call.cause()).isInstanceOf(UnknownOutcomeException.class);
    }
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(condition);
  }

  private static <T> T eventually(Supplier<Future<T>> call) {
    return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions()
        .until(() -> await(call.get()), result -> true);
  }

  /** Adds one again and again, and keeps what it learns. */
  private final class Adder {
    final Queue<Long> results = new ConcurrentLinkedQueue<>();
    final AtomicInteger unknown = new AtomicInteger();
    final Promise<Void> ended = Promise.promise();
    volatile boolean stopped;

    Adder(Counter counter) {
      add(counter);
    }

    private void add(Counter counter) {
      if (stopped) {
        ended.complete();
        return;
      }
      counter.incrementAndGet().onComplete(result -> {
        results.add(result);
        add(counter);
      }, failure -> {
        unknown.addAndGet(failure instanceof UnknownOutcomeException ? 1 : 0);
        vertx.setTimer(50, id -> add(counter));
      });
    }
  }
}

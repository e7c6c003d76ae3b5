package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Time on one node, beside the extension of Vert.x. */
@NodeTest
@BoroughTest(callSeconds = 60)
@ExtendWith(VertxExtension.class)
class TestClockTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Duration HOUR = Duration.ofHours(1);

  @Deploy
  static Future<?> deploy(Borough node) {
    return Counter.deploy(node);
  }

  @Test
  void timersMessagesAndTimesToLiveEndAtTheirTimeAndNotBefore(Borough borough, TestClock clock) {
    Counter counter = Counter.of(borough, "due");
    Partition values = borough.partition("values");
    counter.addAfter(HOUR, 1).await();
    counter.sendAfter(HOUR, "counter/due", 10).await();
    values.put(KEY, KEY, HOUR).await();

    clock.advance(Duration.ofMinutes(55));
    assertThat(counter.count().await()).isZero();
    assertThat(values.get(KEY).await()).isEqualTo(KEY);

    clock.advance(Duration.ofMinutes(5));
    assertThat(counter.count().await()).isEqualTo(11);
    assertThat(values.get(KEY).await()).isNull();
    assertThat(values.put(KEY, KEY).await()).as("with a new session").isPositive();
  }

  @Test
  void aPeriodicTimerRunsOnceInEachStep(Borough borough, TestClock clock) {
    Counter counter = Counter.of(borough, "steps");
    counter.addEvery(HOUR).await();

    clock.advance(Duration.ofHours(3), HOUR);
    assertThat(counter.count().await()).isEqualTo(3);
    clock.advance(Duration.ofHours(3));
    assertThat(counter.count().await()).isEqualTo(4);
    borough.partition("counter/steps").cancelTimer("tick").await();
  }

  @Test
  void aFailingMessageIsNamedAndItsPauseFollowsTheClock(Borough borough, BoroughCluster cluster, TestClock clock) {
    Counter.of(borough, "early").sendAddFrom("counter/late", clock.now().plus(Duration.ofDays(1))).await();
    clock.advance(HOUR.multipliedBy(5), HOUR); // now the pause is longer than this test

    assertThatThrownBy(() -> cluster.awaitDrained(Duration.ofMillis(100))).isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("from counter/early to counter/late", "it is too early");

    clock.advance(Duration.ofDays(1));
    assertThat(Counter.of(borough, "late").count().await()).isEqualTo(1);
  }

  @Test
  void aFailingTaskIsNamedAndItsPauseFollowsTheClock(Borough borough, BoroughCluster cluster, TestClock clock) {
    AtomicBoolean down = new AtomicBoolean(true);
    borough.task("charge", new TaskOptions().setFirstPauseMs(60_000), task ->
        down.get() ? Future.failedFuture("the bank is down") : Future.succeededFuture(Payload.of("paid")));
    startTask(borough, "order", "charge");
    clock.advance(HOUR);

    assertThatThrownBy(() -> cluster.awaitDrained(Duration.ofMillis(100))).isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("task one (charge) of order", "the bank is down");

    down.set(false);
    clock.advance(HOUR);
    assertThat(borough.partition("order").get(KEY).await()).isEqualTo(KEY);
  }

  /** Each step is slow, so that the next one becomes due well after the jump. */
  @Test
  void theTasksAndTimersThatAJumpCausesAreAwaited(Borough borough, TestClock clock) {
    borough.task("step", new TaskOptions(), task -> slowly().map(Payload.of("done")));
    borough.turns("chain", turn -> slowly().map(waited -> {
      if (turn.taskResult() != null) {
        return turn.setTimer("last", Duration.ZERO, null);
      } else if (turn.timer() == null) {
        return turn.setTimer("first", HOUR, null);
      }
      return turn.timer().id().equals("first") ? turn.startTask("one", "step", null) : turn.put(KEY, KEY);
    }).mapEmpty());
    borough.request("chain", Payload.of(null), new RequestOptions().setTimeoutMs(60_000)).await();

    clock.advance(HOUR);

    assertThat(borough.partition("chain").get(KEY).await()).isEqualTo(KEY);
  }

  private static Future<Void> slowly() {
    return Vertx.currentContext().owner().timer(120);
  }

  @Test
  void aFailingTimerAndARestlessOneDoNotHoldUpAJump(Borough borough, TestClock clock) {
    Instant repaired = clock.now().plus(Duration.ofDays(1));
    borough.turns("failing", turn -> turn.now().isBefore(repaired) ? Future.failedFuture("it is too early")
        : Future.succeededFuture(turn.put(KEY, KEY)).mapEmpty());
    borough.turns("restless", turn -> Future.succeededFuture(turn.now().isBefore(repaired)
        ? turn.setTimer("again", Duration.ZERO, null) : turn).mapEmpty());
    borough.partition("failing").setTimer("once", clock.now().plus(HOUR), null).await();
    borough.partition("restless").setTimer("again", clock.now().plus(HOUR), null).await();

    clock.advance(HOUR);
    assertThat(borough.partition("failing").get(KEY).await()).isNull();
    borough.partition("restless").cancelTimer("again").await();

    clock.advance(Duration.ofDays(1));
    assertThat(borough.partition("failing").get(KEY).await()).isEqualTo(KEY);
  }

  /** Starts a task whose result writes {@link #KEY}. */
  private static void startTask(Borough borough, String partition, String name) {
    borough.turns(partition, turn -> Future.succeededFuture(
        turn.taskResult() == null ? turn.startTask("one", name, null) : turn.put(KEY, KEY)).mapEmpty());
    borough.request(partition, Payload.of(null), new RequestOptions().setTimeoutMs(60_000)).await();
  }

  @Test
  void anOpenRequestAndARunningTaskSurviveADay(Borough borough, BoroughCluster cluster, TestClock clock) {
    Promise<Payload> reply = Promise.promise();
    borough.task("slow", new TaskOptions().setTimeoutMs(60_000), task -> reply.future());
    startTask(borough, "starter", "slow");
    borough.turns("open", turn -> reply.future().onSuccess(answer -> turn.put(KEY, KEY)));
    Future<Payload> open = borough.request("open", Payload.of(null), new RequestOptions().setTimeoutMs(60_000));

    clock.advance(Duration.ofDays(1));
    reply.complete(Payload.of("answer"));

    assertThat(open.await().<String>body()).isEqualTo("answer");
    cluster.awaitDrained();
    assertThat(borough.partition("starter").get(KEY).await()).isEqualTo(KEY);
  }

  @Test
  void aCallReturnsToTheTestsVertxWhereTheKitRefusesToBlock(Vertx vertx, VertxTestContext test, Borough borough,
      TestClock clock) {
    Context context = vertx.getOrCreateContext();
    context.runOnContext(begin -> Counter.of(borough, "vertx").add(1).onComplete(test.succeeding(count ->
        test.verify(() -> {
          assertThat(Vertx.currentContext()).isSameAs(context);
          assertThatThrownBy(() -> clock.advance(HOUR)).hasMessageContaining("on the test's thread");
          test.completeNow();
        }))));
  }

  /** A test of a fail-over on a busy machine needs more than five seconds, and its calls look as they do elsewhere. */
  @Test
  void aRequestAndAServiceWithoutOptionsHaveTheDeadlineOfTheAnnotation(Borough borough) {
    List<Instant> deadlines = new CopyOnWriteArrayList<>();
    borough.turns("deadline", turn -> {
      deadlines.add(turn.deadline());
      return Future.succeededFuture();
    });
    Instant before = Instant.now();

    borough.request("deadline", Payload.of(null)).await();
    borough.service(Counter.class, "deadline").addEvery(HOUR).await();

    assertThat(deadlines).hasSize(2).allMatch(deadline -> deadline.isAfter(before.plusSeconds(50)));
  }

  @Test
  void whatCannotBeDoneIsRefused(Borough borough, BoroughCluster cluster, TestClock clock) {
    assertThatThrownBy(() -> clock.advance(HOUR.negated())).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> clock.advance(Duration.ofDays(40_000))).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> clock.advance(HOUR, Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> cluster.deposeLeaderOf("any")).hasMessageContaining("nodes = 3");
    assertThatThrownBy(() -> cluster.node(0).heal()).hasMessageContaining("is not isolated");
    assertThatThrownBy(() -> borough.stop().await()).hasMessageContaining("TestNode");
  }

  @Test
  void aContainerThatClosesTheClientDoesNotStopIt(Borough borough) {
    borough.close();

    assertThat(borough.ring().await().nodes()).isNotEmpty();
  }
}

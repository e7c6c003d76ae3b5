package io.borough.verticles.simulation.loop;

import static io.borough.impl.invariant.Invariants.broken;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.invariant.OwnerThread;
import io.borough.testing.BrokenInvariants;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A Vert.x of a world keeps the rules of a real one, and obeys the seed, a pause and a kill. */
@UnitTest
class WorldTest {
  private static final Duration DAY = Duration.ofDays(1);

  private final World world = new World(1);
  private final Life life = world.start("a");
  private final Vertx vertx = life.vertx();
  private final List<String> seen = new ArrayList<>();

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void timersAndTimeoutsFollowVirtualTime() {
    vertx.cancelTimer(vertx.setTimer(1, id -> see("cancelled")));
    vertx.setTimer(Long.MAX_VALUE, id -> see("never"));
    vertx.setPeriodic(40_000_000, id -> see("periodic"));
    vertx.timer(2, TimeUnit.HOURS).onSuccess(due -> see("timer"))
        .timeout(1, TimeUnit.HOURS).onFailure(late -> see("timeout"));
    life.skew(-5);
    world.runFor(DAY);

    assertThat(seen).containsExactly("timeout 3600", "timer 7200", "periodic 40000", "periodic 80000");
    assertThat(life.clock().wallMs()).isEqualTo(Life.EPOCH.plus(DAY).toEpochMilli() - 5);
    world.await(vertx.close(), DAY);
  }

  @Test
  void neitherAWorkerNorAnotherLoopCountsAsTheThreadOfAContext() {
    Context one = CallerContext.ofNode(vertx);
    Context other = CallerContext.ofNode(vertx);

    assertThat(world.<List<Boolean>>await(one.executeBlocking(() -> Contexts.inThread(one))
        .map(onWorker -> List.of(onWorker, Contexts.inThread(one), Contexts.inThread(other))), DAY))
        .containsExactly(false, true, false);
  }

  @Test
  void noTaskFollowsABrokenInvariantThatAFutureSwallows() {
    vertx.timer(1).map(due -> broken("a sample"));
    vertx.setTimer(1_000, id -> see("later"));

    BrokenInvariants.during(() ->
        assertThatThrownBy(() -> world.runFor(DAY)).hasMessageContainingAll("seed 1", "a sample"));
    assertThat(seen).isEmpty();
  }

  @Test
  void anObjectOfOneLoopIsNotForAnother() {
    OwnerThread owner = new OwnerThread();
    CallerContext.ofNode(vertx).runOnContext(now -> owner.isCurrent());
    world.runUntil(() -> !owner.isCurrent(), DAY); // a script may look
    CallerContext.ofNode(vertx).runOnContext(now -> owner.isCurrent());

    BrokenInvariants.during(() ->
        assertThatThrownBy(() -> world.runFor(DAY)).hasMessageContaining("belongs to an event loop of a"));
  }

  @Test
  void theSeedDecidesTheOrderBetweenThreadsAndEachThreadKeepsItsOwn() {
    assertThat(race(1)).isEqualTo(race(1)).isNotEqualTo(race(2));
    for (String thread : List.of("loop", "worker")) {
      assertThat(race(1).stream().filter(task -> task.startsWith(thread)).toList()).hasSize(10).isSorted();
    }
  }

  private static List<String> race(long seed) {
    List<String> order = new ArrayList<>();
    try (World world = new World(seed)) {
      Context context = CallerContext.ofNode(world.start("a").vertx());
      WorkerExecutor single = context.owner().createSharedWorkerExecutor("single", 1);
      IntStream.range(0, 10).forEach(i -> {
        context.runOnContext(now -> order.add("loop" + i));
        context.executeBlocking(() -> order.add("pool" + i), false);
        single.executeBlocking(() -> order.add("worker" + i), false);
      });
      world.runFor(DAY);
      single.close();
    }
    return order;
  }

  @Test
  void aPauseHoldsTheTasksOfOneLifeBackAndAKillDropsThem() {
    vertx.setPeriodic(4_000, id -> see("periodic"));
    life.workers().execute(() -> see("worker"));
    world.start("b").vertx().setTimer(5_000, id -> see(world.current().name()));
    life.pause();
    world.runFor(Duration.ofSeconds(10));
    life.resume();
    world.runFor(Duration.ofSeconds(1));
    life.execute(() -> see("killed"));
    life.kill();
    world.runFor(DAY);

    assertThat(seen).containsExactly("b 5", "worker 10", "periodic 10", "periodic 10");
  }

  @Test
  void aParkedWorkerAndATimeoutWithoutAContextFollowVirtualTime() {
    life.ticker().environment().park(TimeUnit.SECONDS.toNanos(5));
    life.ticker().environment().timeout(Promise.promise().future(), 7_000_000).onFailure(late -> see("timeout"));
    world.runFor(DAY);

    assertThat(seen).containsExactly("timeout 7005");
  }

  @Test
  void closeHooksRunInTheOrderOfTheirAdding() {
    Deployable verticle = context -> {
      IntStream.range(0, 10).forEach(i -> Contexts.addCloseHook(context, done -> {
        see("hook" + i);
        done.succeed();
      }));
      return Future.succeededFuture();
    };
    world.await(vertx.deployVerticle(verticle).compose(vertx::undeploy), DAY);

    assertThat(seen).hasSize(10).isSorted();
  }

  @Test
  void anUncaughtExceptionFailsTheRun() {
    vertx.runOnContext(now -> Integer.parseInt("x"));

    assertThatThrownBy(() -> world.runFor(DAY)).hasCauseInstanceOf(NumberFormatException.class);
  }

  @Test
  void aTaskOfAnotherThreadFailsTheRun() throws InterruptedException {
    Thread stranger = new Thread(() -> vertx.runOnContext(now -> see("ran")), "stranger");
    stranger.start();
    stranger.join();

    assertThatThrownBy(() -> world.runFor(DAY)).hasMessageContaining("the thread stranger");
    assertThat(seen).isEmpty();
  }

  private void see(String event) {
    seen.add(event + " " + world.nowMs() / 1_000);
  }
}

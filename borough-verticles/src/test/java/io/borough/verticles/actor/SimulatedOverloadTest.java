package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Request;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.Waits;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Overload on virtual time, in which a call that blocks holds up every thread, as on a machine with one core. */
@NodeTest
class SimulatedOverloadTest extends OverloadContract {
  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private SimulatedNode node;
  private Borough borough;

  @BeforeEach
  void start() {
    node = scenario.cluster().options(options -> options.setShards(1)).start(1).node(0);
    borough = scenario.borough(node);
    deploy(new ActorOptions());
  }

  private void replaceHandler(Function<Request, Future<Payload>> function) {
    scenario.await(FunctionHandler.undeployAll(borough));
    scenario.await(FunctionHandler.deploy(borough, function));
  }

  @Override
  Borough node() {
    return borough;
  }

  @Override
  Vertx vertx() {
    return node.vertx();
  }

  @Override
  Waits waits() {
    return scenario;
  }

  @Override
  void block(long nanos) {
    node.life().ticker().environment().park(nanos);
  }

  @Override
  long turnMs() {
    return 25;
  }

  @Override
  Duration loadTime() {
    return Duration.ofSeconds(20);
  }

  @Test
  void aBurstThatTakesMostOfItsTimeIsNotRefused() {
    assertThatAllAreAnswered(170, number -> send(spread(number), "block"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"actor/%d", "handled/%d"})
  void moreLongCallsThanAreBegunAtOnceAreAllAnswered(String partitions) {
    assertThatAllAreAnswered(2_500, number -> send(partitions.formatted(number), "poll 3000"));
  }

  /** Polls of one length end at the steady rate at which they have begun. */
  @ParameterizedTest
  @CsvSource({"handled/%d, 3000, 5000, 15000, 0", "actor/%d, 3000, 5000, 15000, 0", "handled/%d, 3000, 8000, 8000, 0",
      "handled/one, 4000, 2500, 2500, 0", "handled/%d, 2500, 100, 12000, 300",
      "handled/%d, 3000, 1000, 1000, 0"})
  void longPollsKeepNoQuickRequestOut(String partitions, int polls, int leastMs, int mostMs, int quickMs) {
    assertThatNoneIsKeptOut(partitions, polls, leastMs, mostMs, quickMs);
  }

  @Test
  void longPollsThatBeginAsAFewKeepNoQuickRequestOut() {
    poll("handled/few%d", 16, 4_000, 4_000);
    vertx().setPeriodic(50, due -> send("handled/quick", "cheap"));
    pass(5_000);
    assertThatNoneIsKeptOut("handled/%d", 3_000, 4_000, 4_000, 0);
  }

  /** Polls that arrive slowly begin to end long before they fill the limit. */
  @ParameterizedTest
  @CsvSource({"3000, 5000, 15000, 0", "3000, 5000, 5000, 0", "1750, 5000, 15000, 20", "1750, 15000, 15000, 20"})
  void longPollsThatArriveAtOnceOrSlowlyKeepNoQuickRequestOut(int polls, int leastMs, int mostMs, int everyMs) {
    Callers pollers = new Callers(mostMs + 2_000);
    for (int i = 0; i < polls; i++) {
      String what = "poll " + (leastMs + i * 7_919 % (mostMs - leastMs + 1));
      vertx().setTimer(1 + everyMs * i, due -> pollers.add("handled", what));
    }
    pass(1_000);
    RequestOptions soon = new RequestOptions().setTimeoutMs(1_000);
    OpenLoad quick = OpenLoad.run(vertx(), scenario, Duration.ofSeconds(40), 30,
        number -> borough.request("handled", Payload.of("cheap"), soon));
    assertThat(quick.refused() + quick.failed()).as("%s", quick).isZero();
    assertThat(pollers.failures).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"5000, 15000", "3000, 3000"})
  void longPollsBesideFarLongerOnesKeepNoQuickRequestOut(int leastMs, int mostMs) {
    for (int i = 0; i < 100; i++) {
      borough.request("handled/long" + i, Payload.of("poll 100000"), new RequestOptions().setTimeoutMs(3_600_000));
    }
    pass(2_000);
    assertThatNoneIsKeptOut("handled/%d", 3_000, leastMs, mostMs, 0);
  }

  private void assertThatNoneIsKeptOut(String partitions, int polls, int leastMs, int mostMs, int quickMs) {
    Callers pollers = poll(partitions, polls, leastMs, mostMs);
    pass(mostMs);
    RequestOptions soon = new RequestOptions().setTimeoutMs(1_000);
    OpenLoad quick = OpenLoad.run(vertx(), scenario, Duration.ofSeconds(3), 30, number -> borough.request(
        partitions.formatted(polls + number), Payload.of(quickMs == 0 ? "cheap" : "poll " + quickMs), soon));
    assertThat(quick.refused() + quick.failed()).as("%s", quick).isZero();
    assertThat(pollers.failures).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"block", "callback"})
  void anOverloadAmongLongPollsIsRefused(String what) {
    poll("handled/%d", 1_500, 40_000, 50_000);
    pass(9_000);
    assertThatItCopes(load(3, number -> send("handled/" + number, what)), what + " among long polls");
  }

  /** The calls wait as long polls do, but each further one would wait longer. */
  @ParameterizedTest
  @CsvSource({"0, 0", "1, 60000", "10, 3000", "100, 60000", "900, 30000"})
  void callsThatQueueForAPoolAreAnsweredAtItsCapacityBesideSlowOnes(int slowCalls, int slowMs) {
    new Pool(20, 50, 50);
    for (int i = 0; i < slowCalls; i++) {
      borough.request("handled", Payload.of("poll " + slowMs), new RequestOptions().setTimeoutMs(2L * slowMs));
    }
    OpenLoad load = OpenLoad.run(vertx(), scenario, loadTime(), 1_200, number -> send("handled", ""));
    assertThat(load.shareOfCapacity(50_000_000 / 20)).as("%s", load).isGreaterThan(0.9);
    assertThat(load.failed()).as("%s", load).isLessThan(load.refused() / 10);
  }

  /** All callers have the same timeout, and each answered poll is sent again. */
  @ParameterizedTest
  @CsvSource({"100, 4000, 50, 0", "500, 3000, 50, 0", "0, 0, 400, 2", "500, 1500, 200, 5"})
  void callsThatQueueForAPoolAreAnsweredAtItsCapacityBesidePollsAndQuickCalls(int polls, int pollMs, int eachMs,
      int quickEveryMs) {
    new Pool(400 * eachMs / 1_000, eachMs / 2, eachMs * 3 / 2);
    Callers pollers = new Callers(10_000);
    for (int i = 0; i < polls; i++) {
      vertx().setTimer(1 + i * pollMs / polls, due -> pollers.add("handled", "poll " + pollMs));
    }
    if (quickEveryMs > 0) {
      vertx().setPeriodic(quickEveryMs, due -> borough.request("handled", Payload.of("poll 1"), pollers.options));
    }
    pass(1 + pollMs);
    assertThatThePoolCopes(20, pollers.options);
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 1_000})
  void aPoolThatStallsDuringAnOverloadKeepsItsLimit(int stallMs) {
    Pool pool = new Pool(20, 25, 75);
    vertx().setTimer(4_000, due -> pool.stall = vertx().timer(stallMs));
    assertThatThePoolCopes(30, new RequestOptions().setTimeoutMs(20_000));
  }

  /** The pool works for 24 of the 30 seconds. Without its limit it would take every call, and refuse none. */
  @Test
  void aPoolHasItsLimitAgainAfterALongStall() {
    Pool pool = new Pool(20, 25, 75);
    vertx().setTimer(4_000, due -> pool.stall = vertx().timer(6_000));
    RequestOptions options = new RequestOptions().setTimeoutMs(20_000);
    OpenLoad load = OpenLoad.run(vertx(), scenario, Duration.ofSeconds(30), 1_000,
        number -> borough.request("handled", Payload.of(""), options));
    assertThat(load.shareOfCapacity(1_000_000_000 / 400)).as("%s", load).isGreaterThan(0.9 * 24 / 30);
    assertThat(load.refused()).as("%s", load).isGreaterThan(load.failed());
  }

  /** The first calls stay open as polls do. */
  @Test
  void aPoolOfSlowCallsKeepsItsLimit() {
    new Pool(400, 1_000, 3_000);
    RequestOptions options = new RequestOptions().setTimeoutMs(12_000);
    OpenLoad load = OpenLoad.run(vertx(), scenario, Duration.ofSeconds(50), 333,
        number -> borough.request("handled", Payload.of(""), options));
    assertThat(load.shareOfCapacity(2_000_000_000 / 400)).as("%s", load).isGreaterThan(0.9);
  }

  private void assertThatThePoolCopes(int seconds, RequestOptions options) {
    OpenLoad load = OpenLoad.run(vertx(), scenario, Duration.ofSeconds(seconds), 1_000,
        number -> borough.request("handled", Payload.of(""), options));
    assertThat(load.shareOfCapacity(1_000_000_000 / 400)).as("%s", load).isGreaterThan(0.9);
    assertThat(load.failed()).as("%s", load).isLessThan(load.refused() / 10);
  }

  /** A handler whose calls queue for connections, unless they are polls. */
  private final class Pool {
    private final Queue<Promise<Void>> waiting = new ArrayDeque<>();
    private Future<Void> stall = Future.succeededFuture();
    private int free;
    private long uses;

    Pool(int size, int leastMs, int mostMs) {
      free = size;
      replaceHandler(request -> request.payload().<String>body().startsWith("poll ")
          ? work(request.payload().body())
          : acquire().compose(got -> vertx().timer(leastMs + uses++ * 7_919 % (mostMs - leastMs + 1)))
              .compose(used -> stall).onSuccess(used -> release()).mapEmpty());
    }

    private Future<Void> acquire() {
      if (free > 0) {
        free--;
        return Future.succeededFuture();
      }
      Promise<Void> turn = Promise.promise();
      waiting.add(turn);
      return turn.future();
    }

    private void release() {
      if (waiting.isEmpty()) {
        free++;
      } else {
        waiting.remove().complete();
      }
    }
  }

  private Callers poll(String partitions, int polls, int leastMs, int mostMs) {
    Callers pollers = new Callers(mostMs + 2_000);
    for (int i = 0; i < polls; i++) {
      String partition = partitions.formatted(i);
      String what = "poll " + (leastMs + i * 7_919 % (mostMs - leastMs + 1));
      vertx().setTimer(1 + (long) i * Math.min(leastMs, 8_000) / polls, due -> pollers.add(partition, what));
    }
    return pollers;
  }

  private void pass(long ms) {
    scenario.until(Duration.ofMillis(ms).plusSeconds(20), vertx().timer(ms)::isComplete);
  }

  /** Callers who send their next request when they have an answer, and give up at their first failure. */
  private final class Callers {
    private final List<String> failures = new ArrayList<>();
    private final RequestOptions options;

    Callers(long timeoutMs) {
      options = new RequestOptions().setTimeoutMs(timeoutMs);
    }

    void add(String partition, String what) {
      borough.request(partition, Payload.of(what), options)
          .onComplete(answer -> add(partition, what), failure -> failures.add(failure.getMessage()));
    }
  }

  @ParameterizedTest
  @CsvSource({"9, 500", "3, 1500"})
  void callersWhoseRequestsAllEndJustInTimeAreNotRefused(int callers, long turnMs) {
    String what = "poll " + turnMs;
    assertThatAllAreAnswered(callers, number -> send("actor/slow", what)
        .compose(first -> send("actor/slow", what)).compose(second -> send("actor/slow", what)));
  }

  /** The callers wait 16.5 to 18 s of their 20 s. The first probes come before the wait can be estimated. */
  @ParameterizedTest
  @CsvSource({"actor/slow, 33, poll 500, 1, 1000", "actor/slow, 36, poll 500, 5, 3000",
      "actor/slow, 33, poll 500, 40, 300", "actor/%d, 680, block, 3, 1000", "handled/%d, 680, block, 3, 2000"})
  void impatientCallersGetNoPatientOneRefused(String partitions, int callers, String what, int probes, int probeMs) {
    // After only a cheap call the scheduler would begin most callers at once, and the probes would find no line.
    for (int i = 0; i < 10; i++) {
      scenario.await(send(partitions.formatted(i), what.equals("block") ? what : "cheap"));
    }
    Callers patient = new Callers(20_000);
    for (int i = 0; i < callers; i++) {
      patient.add(partitions.formatted(i), what);
    }
    List<Future<Payload>> probed = new ArrayList<>();
    for (int round = 0; round < 15; round++) {
      pass(round == 0 ? 200 : 3_000);
      for (int i = 0; i < probes; i++) {
        probed.add(borough.request(partitions.formatted(callers + i), Payload.of(what),
            new RequestOptions().setTimeoutMs(probeMs + probeMs * i / probes)));
      }
    }
    assertThat(patient.failures).isEmpty();
    assertThat(probed).noneMatch(Future::succeeded);
  }

  @Test
  void anImpatientCallerDoesNotProlongTheOverloadOfPatientOnes() {
    RequestOptions soon = new RequestOptions().setTimeoutMs(100);
    Callers early = new Callers(5_000);
    for (int i = 0; i < 4; i++) {
      early.add("actor/slow", "poll 500");
    }
    vertx().setPeriodic(1_000, due -> borough.request("actor/slow", Payload.of("cheap"), soon));
    OpenLoad overload = OpenLoad.run(vertx(), scenario, Duration.ofSeconds(5), 100, n -> send("actor/hot", "wait"));
    assertThat(overload.refused()).isPositive();
    pass(6_000);
    Callers later = new Callers(5_000);
    for (int i = 0; i < 5; i++) {
      later.add("actor/slow", "poll 500");
    }
    pass(15_000);
    assertThat(early.failures).isEmpty();
    assertThat(later.failures).isEmpty();
  }

  @Test
  void anOverloadOfCallersWithManyTimeoutsIsRefused() {
    assertThatItCopes(load(3, number -> borough.request(spread(number), Payload.of("block"),
        new RequestOptions().setTimeoutMs(2_000 + number * 7_919 % 3_000))), "many timeouts");
  }

  @Test
  void turnsThatCallOtherActorsDoNotKeepThemFromBeginning() {
    assertThatAllAreAnswered(1_500, number -> send(spread(number), "ask actor/inner" + number));
  }

  /** Requests that have left the line get tasks of their own, which a request that arrives then must not pass. */
  @Test
  void aHandlerGetsTheRequestsThatHaveWaitedInTheirOrder() {
    List<Integer> handled = new ArrayList<>();
    AtomicInteger sent = new AtomicInteger();
    Runnable send = () -> node.call(caller -> caller.request("handled", Payload.of(sent.incrementAndGet())));
    replaceHandler(request -> {
      handled.add(request.payload().body());
      if (handled.size() % 100 == 1 && handled.size() < 1_000) {
        block(Duration.ofMillis(100).toNanos()); // the next round begins a millisecond later, amid these requests
        for (int i = 0; i < 100; i++) {
          scenario.cluster().world().after(i * 15_000, send);
        }
      }
      return Future.succeededFuture();
    });
    send.run();
    scenario.until(() -> handled.size() == 1_001);
    assertThat(handled).isSorted();
  }

  @Test
  void aStallRefusesNothingThatIsSentAfterIt() {
    OpenLoad load = load(0.5, number -> {
      if (number == 100) {
        block(Duration.ofSeconds(3).toNanos());
      }
      return send(spread(number), "block");
    });
    assertThat(load.refused() + load.failed()).as("%s", load).isZero();
  }

  @Test
  void noRefusalOutlastsAnOverload() {
    assertThat(load(3, number -> send(spread(number), "block")).refused()).isPositive();
    assertThatAllAreAnswered(2_000, number -> send(spread(number), "cheap"));
  }

  /** The open sends wait for most of their time at the leader, and the others in the address's queue. */
  @Test
  void noSendFromTheEventBusIsLostToRefusals() {
    scenario.await(borough.expose("actors", "actor/*", new BusOptions().setTimeoutMs(21_000)));
    for (int i = 0; i < 2_000; i++) {
      vertx().eventBus().send("actors", "block", new DeliveryOptions().addHeader("partition", spread(i)));
    }
    scenario.until(Duration.ofSeconds(70), () -> effects.get() == 2_000);
  }

  @Test
  void sendsWhoseTurnsAreSlowWithoutAnOverloadKeepTheirWindow() {
    scenario.await(borough.expose("actors", "actor/*", new BusOptions().setTimeoutMs(8_000)));
    for (int i = 0; i < 1_200; i++) {
      vertx().eventBus().send("actors", "poll 3000", new DeliveryOptions().addHeader("partition", spread(i)));
    }
    scenario.until(Duration.ofSeconds(10), () -> effects.get() == 1_200);
  }

  @Test
  void anActivationThatTakesMostOfItsRequestsTimeIsNoOverload() {
    scenario.await(borough.deployActor("cold/*", () -> new PartitionActor() {
      @Override
      public Future<Void> activate(ReadTurn state) {
        return vertx().timer(600);
      }

      @Override
      public Future<Payload> turn(Turn turn) {
        return Future.succeededFuture();
      }
    }, new ActorOptions()));
    for (int i = 0; i < 10; i++) {
      scenario.await(borough.request("cold/" + i, Payload.of(null), new RequestOptions().setTimeoutMs(1_000)));
    }
  }

  @Test
  void aBacklogOfTimersLeavesCallersTheirShare() {
    for (int i = 0; i < 1_500; i++) {
      borough.partition("actor/timer" + i).setTimer("t", scenario.now().plusSeconds(1), null);
    }
    OpenLoad load = load(0.25, number -> send(spread(number), "block"));
    assertThat(triggers.get()).as("the timers that have run").isBetween(400L, 1_499L);
    assertThat(load.refused() + load.failed()).as("%s", load).isZero();
  }
}

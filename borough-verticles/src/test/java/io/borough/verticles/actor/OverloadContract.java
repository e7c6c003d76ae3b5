package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.verticles.kit.Waits;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with the default options under more requests than it can answer, on virtual time and on real time. */
abstract class OverloadContract {
  static final Buffer KEY = Buffer.buffer("k");
  private static final int PARTITIONS = 10_000;

  final AtomicLong effects = new AtomicLong(); // turns of requests that were committed
  final AtomicLong triggers = new AtomicLong(); // turns of messages and timers
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLong callNanos = new AtomicLong();

  abstract Borough node();

  /** Returns the Vert.x of the callers. */
  abstract Vertx vertx();

  abstract Waits waits();

  /** Keeps the calling thread for a time. */
  abstract void block(long nanos);

  abstract long turnMs();

  abstract Duration loadTime();

  void prepareLoad() {}

  /** Does what the body of a request or a message says. */
  private final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      String what = turn.payload().body();
      if (what.endsWith("message")) {
        triggers.incrementAndGet();
      } else {
        turn.onCommit(revision -> effects.incrementAndGet());
      }
      turn.put(KEY, KEY);
      if (what.startsWith("send ")) {
        turn.send(what.split(" ")[1], Payload.of(what.split(" ")[2] + " message"));
      } else if (what.startsWith("ask ")) {
        return turn.request(what.split(" ")[1], Payload.of("cheap"), new RequestOptions());
      }
      return work(what);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return work(read.payload().body());
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      triggers.incrementAndGet();
      return work("block").mapEmpty();
    }
  }

  Future<Payload> work(String what) {
    long sinceNanos = waits().nanos();
    if (what.startsWith("block")) {
      block(turnMs() * 1_000_000);
      count(sinceNanos);
    } else if (what.startsWith("wait")) {
      return Vertx.currentContext().owner().timer(turnMs()).onComplete(over -> count(sinceNanos)).mapEmpty();
    } else if (what.equals("callback")) {
      return Vertx.currentContext().owner().timer(1).compose(over -> work("block"));
    } else if (what.startsWith("poll ")) {
      return Vertx.currentContext().owner().timer(Long.parseLong(what.split(" ")[1])).mapEmpty();
    }
    return Future.succeededFuture();
  }

  private void count(long sinceNanos) {
    calls.incrementAndGet();
    callNanos.addAndGet(waits().nanos() - sinceNanos);
  }

  final void deploy(ActorOptions options) {
    waits().await(node().deployActor("actor/*", Actor::new, options));
    waits().await(node().deployActor("sender", Actor::new, options)); // on a context that is not overloaded
    waits().await(FunctionHandler.deploy(node(), request -> work(request.payload().body())));
    waits().await(send("actor/first", "cheap"));
    effects.set(0);
  }

  final Future<Payload> send(String partition, String what) {
    return node().request(partition, Payload.of(what));
  }

  static String spread(int number) {
    return "actor/" + number % PARTITIONS;
  }

  final OpenLoad load(double timesCapacity, IntFunction<Future<?>> request) {
    prepareLoad();
    return OpenLoad.run(vertx(), waits(), loadTime(), timesCapacity * 1_000 / turnMs(), request);
  }

  private double shareOf(OpenLoad load, String what) {
    double share = load.shareOfCapacity(callNanos.get() / calls.get());
    System.out.printf("%s: %.0f %% of the capacity answered in time; %s; %d turns took effect%n", what, 100 * share,
        load, effects.get());
    return share;
  }

  final void assertThatItCopes(OpenLoad load, String what) {
    assertThat(shareOf(load, what)).as("the share of the capacity that is answered in time").isGreaterThan(0.85);
    assertThat(load.failed()).as("the requests that were neither answered nor refused")
        .isLessThanOrEqualTo(load.answered() / 50);
    assertThat(load.refusedAtOnce()).as("the prompt refusals").isGreaterThan(load.refused() * 3 / 4);
    assertThat(effects.get()).as("the turns that took effect").isLessThanOrEqualTo(load.answered() * 51 / 50);
  }

  @ParameterizedTest
  @ValueSource(doubles = {1.5, 3})
  void turnsThatBlockTheirThreadAreAnsweredAtItsCapacity(double times) {
    assertThatItCopes(load(times, number -> send(spread(number), "block")), "blocking turns at " + times + " times");
  }

  @Test
  void turnsThatBlockInACallbackAreAnsweredAtTheThreadsCapacity() {
    OpenLoad load = load(3, number -> send(spread(number), "callback"));
    assertThat(shareOf(load, "turns that block in a callback")).isGreaterThan(0.75);
  }

  @Test
  void theAsynchronousTurnsOfOnePartitionAreAnsweredAtItsCapacity() {
    assertThatItCopes(load(3, number -> send("actor/hot", "wait")), "asynchronous turns of one partition");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void readsThatBlockTheirThreadAreAnsweredAtItsCapacity(int partitions) {
    RequestOptions read = new RequestOptions().setRead(true);
    assertThatItCopes(load(3, number -> node().request(spread(number % partitions), Payload.of("block"), read)),
        "blocking reads of " + partitions + " partitions");
  }

  @Test
  void aHandlerThatBlocksItsThreadAnswersAtItsCapacity() {
    assertThatItCopes(load(3, number -> send("handled/" + number, "block")), "a blocking handler");
  }

  @Test
  void aHandlerThatBlocksInACallbackAnswersAtItsCapacity() {
    assertThatItCopes(load(3, number -> send("handled/" + number, "callback")), "a handler that blocks in a callback");
  }

  @Test
  void callersDoNotStarveTheMessagesOfTheirPartition() {
    assertThatTriggersKeepUp(number -> "actor/hot", "wait", number -> send("sender", "send actor/hot wait"));
  }

  @Test
  void callersDoNotStarveTheMessagesOfAnotherPartition() {
    assertThatTriggersKeepUp(OverloadContract::spread, "block",
        number -> send("sender", "send actor/receiver block"));
  }

  @Test
  void callersDoNotStarveTheTimersOfOtherPartitions() {
    assertThatTriggersKeepUp(OverloadContract::spread, "block",
        number -> node().partition("actor/timer" + number).setTimer("t", waits().now(), null));
  }

  /** Triggers need a fifth of the capacity. They are counted when the callers stop, and so cannot catch up later. */
  private void assertThatTriggersKeepUp(IntFunction<String> called, String what, IntFunction<Future<?>> trigger) {
    AtomicLong accepted = new AtomicLong();
    AtomicLong backlog = new AtomicLong();
    OpenLoad load = load(3, number -> {
      if (number % 15 == 0) {
        trigger.apply(number).onSuccess(done -> accepted.incrementAndGet());
      }
      backlog.set(accepted.get() - triggers.get());
      return send(called.apply(number), what);
    });
    double share = shareOf(load, backlog + " of " + accepted + " triggers were left, and for callers");
    assertThat(backlog.get()).as("the triggers that were left").isLessThan(accepted.get() / 5);
    assertThat(share).as("the callers' share of the capacity").isGreaterThan(0.4);
  }

  final void assertThatAllAreAnswered(int count, Function<Integer, Future<Payload>> request) {
    waits().await(Future.all(IntStream.range(0, count).boxed().map(request).toList()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"actor/%d", "actor/one", "handled/%d"})
  void fiveThousandSimultaneousRequestsAreAllAnswered(String partitions) {
    assertThatAllAreAnswered(5_000, number -> send(partitions.formatted(number), "cheap"));
  }
}

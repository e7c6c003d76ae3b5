package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.testing.LongTest;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.verticles.shard.write.SimulatedReplica;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Turns, reads, timers and direct writes of one partition, with everything that may happen to them between their steps:
 * each counts once, though entries and replies are lost and leaders change at any moment.
 *
 * <p>All runs on one event loop, so that a seed repeats its sequence.
 */
@UnitTest
class TurnsWalkTest {
  static final Buffer KEY = Buffer.buffer("count");
  private static final Buffer OUT_OF_ORDER = Buffer.buffer("out of order");
  private static final int CALLERS = 4;
  private static final int MAX_STEPS = 200_000;
  private static final int FAULTY_STEPS = 1_500; // afterwards everything ends

  @TempDir
  Path folder;

  private final SimulatedGroup group = new SimulatedGroup();
  private Vertx vertx;
  private int walks;
  private boolean longTurns;
  private int openTurns; // long ones
  private int readsBeside;

  /** Counts in a field and in the store, and answers with both as they were before. */
  private final class Counter extends PartitionActor {
    private long count;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(KEY).map(stored -> {
        count = numberOf(stored);
        return null;
      });
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      String asked = turn.payload().body();
      return turn.get(KEY).compose(stored -> {
        Payload reply = Payload.of(count + " " + numberOf(stored));
        if (!asked.equals("look")) {
          turn.put(KEY, Buffer.buffer(Long.toString(++count)));
        }
        if (asked.startsWith("timer")) {
          TurnsCaller.timersOf(asked).forEach(id -> turn.setTimer(id, Instant.ofEpochMilli(TurnsCaller.DUE_MS), null));
        }
        return asked.equals("refuse") ? Future.failedFuture(new HandlerException(409, "REFUSED", "on purpose"))
            : pause().map(reply);
      });
    }

    private Future<Void> pause() {
      if (!longTurns || count % 3 != 0) {
        return Future.succeededFuture();
      }
      openTurns++;
      return vertx.timer(4).andThen(over -> openTurns--);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      readsBeside += openTurns;
      return read.get(KEY).map(stored -> Payload.of(count + " " + numberOf(stored)));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      Buffer request = Buffer.buffer(timer.id().split("/")[0]); // the key that counts its timers
      return turn.get(KEY).compose(stored -> turn.get(request)).map(stored -> {
        int before = (int) numberOf(stored);
        if (TurnsCaller.timersOf(request.toString()).indexOf(timer.id()) != before) {
          turn.put(OUT_OF_ORDER, Buffer.buffer(timer.id()));
        }
        turn.put(request, Buffer.buffer(Integer.toString(before + 1))).put(KEY, Buffer.buffer(Long.toString(++count)));
        return null;
      });
    }
  }

  static long numberOf(Buffer stored) {
    return stored == null ? 0 : Long.parseLong(stored.toString());
  }

  private void start(long readWaitMs) {
    vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    for (String name : List.of("a", "b")) {
      group.add(new SimulatedReplica(vertx, group, name, folder.resolve(name), Counter::new,
          new ActorOptions().setReadWaitMs(readWaitMs)));
    }
  }

  @AfterEach
  void stop() {
    group.replicas().forEach(SimulatedReplica::close);
    await(vertx.close());
  }

  @Test
  void everyRequestCountsOnceWhateverHappensBetweenItsSteps() {
    start(60_000);
    walk(30);
  }

  /** Time decides here when a second actor is made, so that a seed repeats its sequence only roughly. */
  @Test
  void readsBesideLongTurnsSeeTheAppliedState() {
    longTurns = true;
    start(1);
    walk(Integer.getInteger("borough.walks", 20));
    assertThat(readsBeside).isPositive();
  }

  /** Some faults need a chance of one in a thousand. */
  @Test
  @LongTest
  void everyRequestCountsOnceInThousandsOfSequences() {
    start(60_000);
    walk(Integer.getInteger("borough.walks", 5_000));
  }

  private void walk(int tries) {
    Trials.run(tries, values -> {
      Walk walk = new Walk(values.random(), "walk-" + ++walks);
      vertx.runOnContext(now -> walk.begin());
      walk.ended.future().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    });
  }

  /** One sequence, on a partition of its own. */
  private final class Walk {
    private final Promise<Void> ended = Promise.promise();
    private final Random random;
    private final TurnsCaller.Ledger ledger;
    private final List<TurnsCaller> callers = new ArrayList<>();
    private int steps;
    private int idle;

    Walk(Random random, String partition) {
      this.random = random;
      this.ledger = new TurnsCaller.Ledger(group, random, partition);
      for (int i = 0; i < CALLERS; i++) {
        callers.add(new TurnsCaller(ledger, i));
      }
    }

    /** Has the walk before this one end completely, so that the seed decides all that follows. */
    void begin() {
      idle = group.rest(random) ? 0 : idle + 1;
      if (idle < 50) {
        vertx.runOnContext(later -> begin());
      } else {
        idle = 0;
        next();
      }
    }

    private void next() {
      try {
        steps++;
        group.setFaults(steps < FAULTY_STEPS);
        if (steps == 1) {
          group.elect(any(), random);
        }
        if (ledger.failure() != null) {
          throw ledger.failure();
        }
        if (callers.stream().allMatch(TurnsCaller::isDone) && ++idle > 300) { // late attempts have ended too
          check();
          ended.complete();
          return;
        }
        if (steps > MAX_STEPS) {
          throw new AssertionError("callers still wait: " + callers);
        }
        step();
      } catch (Throwable failure) {
        ended.tryFail(failure);
        return;
      }
      if (openTurns > 0 && steps % 20 == 0) { // otherwise one long turn would use up all steps with faults
        vertx.setTimer(1, later -> next());
      } else {
        vertx.runOnContext(later -> next());
      }
    }

    private SimulatedReplica any() {
      return group.replicas().get(random.nextInt(group.replicas().size()));
    }

    private void step() {
      if ((group.hasFaults() || !group.isLed()) && random.nextInt(80) == 0) {
        group.elect(any(), random);
      } else if (random.nextInt(20) == 0) {
        group.tell(any());
      } else if (group.hasFaults() && random.nextInt(50_000) == 0) {
        any().reopen();
      }
      for (int tries = 0; tries < 10 && !any().step(random); tries++) {
        callers.get(random.nextInt(callers.size())).step();
      }
    }

    private void check() {
      for (SimulatedReplica replica : group.replicas()) {
        assertThat(ledger.stored(replica)).as("the value, after " + ledger).isEqualTo(ledger.counted());
        assertThat(replica.read(ledger.partition, OUT_OF_ORDER)).as("a timer that has passed an older one").isNull();
      }
    }
  }
}

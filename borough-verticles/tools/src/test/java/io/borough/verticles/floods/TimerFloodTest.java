package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node with {@code -Xmx256m} on which {@code borough.timers} partitions have a timer for one instant, while others
 * set new timers.
 */
@ProcessTest
@LongTest
class TimerFloodTest {
  private static final int TIMERS = Integer.getInteger("borough.timers", 200_000);
  private static final int WARM_UP = 5_000;
  private static final int CALLERS = 256;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(30_000);

  @TempDir
  private Path folder;

  /** Sets a timer, or tells a figure of its process. Each of its turns writes a key. */
  public static final class Device extends PartitionActor {
    private static final AtomicLong RAN = new AtomicLong();
    private static final AtomicLong LAST_MS = new AtomicLong();
    private static final AtomicLong NEW_RAN = new AtomicLong();
    private static final AtomicLong NEW_LATE_MS = new AtomicLong();

    @Override
    public Future<Payload> turn(Turn turn) {
      String[] words = turn.payload().<String>body().split(" ");
      if (words.length == 2) {
        turn.put(Buffer.buffer("state"), Buffer.buffer("set"));
        turn.setTimer(words[0], Instant.ofEpochMilli(Long.parseLong(words[1])), Payload.of("ring"));
      }
      return Future.succeededFuture(Payload.of(Long.toString(switch (words[0]) {
        case "last" -> LAST_MS.get();
        case "newRan" -> NEW_RAN.get();
        case "newLate" -> NEW_LATE_MS.get();
        default -> RAN.get();
      })));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      turn.put(Buffer.buffer("state"), Buffer.buffer("rung"));
      turn.onCommit(revision -> {
        long nowMs = System.currentTimeMillis();
        if (timer.id().equals("new")) {
          NEW_LATE_MS.accumulateAndGet(nowMs - timer.due().toEpochMilli(), Math::max);
          NEW_RAN.incrementAndGet();
        } else {
          LAST_MS.set(nowMs);
          RAN.incrementAndGet();
        }
      });
      return Future.succeededFuture();
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aBacklogRunsAtHalfTheRateOfTurnsAndNewTimersPassIt() {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--actor", "d*=" + Device.class.getName())
        .measured().start(1)) {
      Borough client = cluster.client(new BoroughOptions());
      setAll(client, "d-cold-", WARM_UP, System.currentTimeMillis());
      double warmRate = setAll(client, "d-warm-", WARM_UP, System.currentTimeMillis());
      long dueMs = System.currentTimeMillis() + 2_000 + (long) (1_000 * TIMERS / warmRate);
      double turnRate = setAll(client, "d-", TIMERS, dueMs);
      assertThat(System.currentTimeMillis()).as("the time at which all timers are set").isLessThan(dueMs);
      Awaitility.await().forever().until(() -> System.currentTimeMillis() >= dueMs);

      AtomicInteger set = new AtomicInteger();
      Awaitility.await().forever().pollInterval(Duration.ofMillis(250)).until(() ->
          ask(client, "d-new-" + set.incrementAndGet(), "new " + (System.currentTimeMillis() + 200))
              == 2 * WARM_UP + TIMERS);
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> ask(client, "d", "newRan") == set.get());
      double timerRate = 1_000.0 * TIMERS / (ask(client, "d", "last") - dueMs);
      long lateMs = ask(client, "d", "newLate");
      System.out.printf("%,d due timers: %.0f a second, %.2f of %.0f turns a second; the latest of %d new timers beside"
          + " them was %d ms late%n", TIMERS, timerRate, timerRate / turnRate, turnRate, set.get(), lateMs);
      assertThat(timerRate / turnRate).isGreaterThan(0.5);
      assertThat(lateMs).isLessThan(1_000);
    }
  }

  /** Has so many partitions set a timer, and returns these turns a second. */
  private static double setAll(Borough client, String prefix, int count, long atMs) {
    long begun = System.nanoTime();
    AtomicInteger left = new AtomicInteger(count);
    List<Future<Void>> callers = IntStream.range(0, CALLERS)
        .mapToObj(i -> Future.<Void>future(ended -> setNext(client, prefix, left, atMs, ended))).toList();
    Future<?> all = Future.all(callers);
    Awaitility.await().forever().until(all::isComplete);
    await(all);
    return 1e9 * count / (System.nanoTime() - begun);
  }

  private static void setNext(Borough client, String prefix, AtomicInteger left, long atMs, Promise<Void> ended) {
    int number = left.getAndDecrement();
    if (number <= 0) {
      ended.complete();
    } else {
      client.request(prefix + number, Payload.of("old " + atMs), PATIENT)
          .onComplete(reply -> setNext(client, prefix, left, atMs, ended), ended::fail);
    }
  }

  private static long ask(Borough client, String partition, String order) {
    return Long.parseLong(await(client.request(partition, Payload.of(order), PATIENT)).body());
  }
}

package io.borough.verticles.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class LoadGeneratorTest {
  private static final double SECONDS = 0.2;

  private Vertx vertx;
  private Context context;

  @BeforeEach
  void take(Vertx vertx) {
    this.vertx = vertx;
    context = vertx.getOrCreateContext();
  }

  private Measurement run(LoadGenerator.Step load, int inFlight) {
    return run(new LoadGenerator(context, load, inFlight), 0);
  }

  private Measurement run(LoadGenerator loop, double warmUpSeconds) {
    return Future.<Measurement>future(ended -> context.runOnContext(now ->
        loop.run(warmUpSeconds, SECONDS, seen -> { }).onComplete(ended))).await();
  }

  @Test
  void asManyOperationsAreOpenAsAskedFor() {
    Deque<Promise<Void>> open = new ArrayDeque<>();
    int[] most = new int[1];
    Measurement seen = Awaitility.await().until(() -> run(units -> {
      Promise<Void> promise = Promise.promise();
      open.add(promise);
      most[0] = Math.max(most[0], open.size());
      vertx.runOnContext(later -> {
        units.accept(3);
        open.poll().complete();
      });
      return promise.future();
    }, 7), measured -> measured.operations() > 0);

    assertThat(most[0]).isEqualTo(7);
    assertThat(seen.units()).isBetween(3 * seen.operations() - 21, 3 * seen.operations() + 21);
    assertThat(seen.seconds()).isPositive().isLessThanOrEqualTo(SECONDS);
  }

  /** A loop that calls itself from what is done already would end in a StackOverflowError. */
  @Test
  void operationsThatEndAtOnceDoNotFillTheStack() {
    List<Integer> depths = new ArrayList<>();
    Awaitility.await().until(() -> run(units -> {
      depths.add(new Throwable().getStackTrace().length);
      return Future.succeededFuture();
    }, 1).operations() > 10);
    assertThat(Collections.max(depths) - Collections.min(depths)).isLessThan(10);
  }

  /** As with many feeds that catch up at once. The run is repeated if a stall has taken its whole period. */
  @Test
  void unitsCountAlsoWhenOneOperationOutlastsTheWarmUpAndTheMeasuredPeriod() {
    double warmUpSeconds = 0.05;
    AtomicBoolean open = new AtomicBoolean();
    AtomicBoolean endedWhileOpen = new AtomicBoolean();
    LoadGenerator.Step outlasting = units -> {
      open.set(true);
      long counting = vertx.setPeriodic(1, tick -> units.accept(1));
      return vertx.timer((long) (1_000 * (warmUpSeconds + SECONDS)) + 50).andThen(done -> {
        vertx.cancelTimer(counting);
        units.accept(1);
        open.set(false);
      });
    };

    Measurement seen = Awaitility.await().pollDelay(Duration.ZERO).until(() -> run(
        new LoadGenerator(context, outlasting, 1).around(() -> { }, () -> endedWhileOpen.set(open.get())),
        warmUpSeconds), measured -> measured.unitsPerSecond() > 0);

    assertThat(seen.operations()).isZero();
    assertThat(seen.seconds()).isLessThanOrEqualTo(SECONDS);
    assertThat(endedWhileOpen).as("the nodes' usage is read when the period ends").isTrue();
  }

  @Test
  void failuresAreCountedByTheirCodeAndAreNoOperations() {
    Measurement seen = run(units -> Future.failedFuture(ErrorCode.OVERLOADED.failure("for a test")), 2);

    assertThat(seen.operations()).isZero();
    assertThat(seen.toJson().getJsonObject("errors").getLong("OVERLOADED")).isPositive();
  }

  @Test
  void aMeasurementIsTheSameAfterItsJson() {
    Measurement seen = run(units -> {
      units.accept(1);
      return vertx.timer(1);
    }, 3);

    Measurement read = Measurement.decode(seen.encode());
    assertThat(read.toJson().copy().putNull("maxMs")).isEqualTo(seen.toJson().copy().putNull("maxMs"));
  }
}

package io.borough.verticles.bench;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.borough.error.ErrorCode;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class LoadGeneratorTest {
  private static final double SECONDS = 0.2;

  private final ManualTicker ticker = new ManualTicker();
  private Context context;

  @BeforeEach
  void take(Vertx vertx) {
    context = vertx.getOrCreateContext();
  }

  private LoadGenerator loop(LoadGenerator.Step load, int inFlight) {
    return new LoadGenerator(context, load, inFlight, ticker);
  }

  private Measurement run(LoadGenerator loop, double warmUpSeconds) {
    return await(Future.<Measurement>future(ended -> context.runOnContext(now ->
        loop.run(warmUpSeconds, SECONDS, seen -> { }).onComplete(ended))));
  }

  /** Completes in a later task of the event loop, after the ticker has advanced. */
  private Future<Void> after(long ms) {
    return Future.future(done -> context.runOnContext(later -> {
      ticker.advanceMs(ms);
      done.complete();
    }));
  }

  @Test
  void asManyOperationsAreOpenAsAskedFor() {
    int[] open = new int[1];
    int[] most = new int[1];
    Measurement seen = run(loop(units -> {
      most[0] = Math.max(most[0], ++open[0]);
      return after(1).andThen(done -> {
        units.accept(3);
        open[0]--;
      });
    }, 7), 0);

    assertThat(most[0]).isEqualTo(7);
    assertThat(seen.operations()).as("one in each millisecond before the end").isEqualTo(199);
    assertThat(seen.units()).isEqualTo(3 * 199);
    assertThat(seen.seconds()).isEqualTo(SECONDS);
  }

  @Test
  void aWrongResultFailsTheRunAlsoInTheWarmUp() {
    AtomicBoolean first = new AtomicBoolean(true);
    LoadGenerator loop = loop(units -> first.getAndSet(false)
        ? Future.failedFuture(new WrongResultException("7")) : after(1), 2);

    assertThatThrownBy(() -> run(loop, SECONDS)).hasStackTraceContaining("a wrong result: 7");
  }

  /** On the real clock, since the pace waits by timers. A stall only lowers the count. */
  @Test
  void aPaceAllowsOneStartInEachInterval() {
    AtomicInteger starts = new AtomicInteger();
    LoadGenerator loop = new LoadGenerator(context, units -> after(0).andThen(done -> starts.incrementAndGet()), 3);

    await(Future.<Measurement>future(ended -> context.runOnContext(now ->
        loop.paced(500).run(0, 0.01, seen -> { }).onComplete(ended))));

    assertThat(starts.get()).isLessThanOrEqualTo(5);
  }

  /** A loop that calls itself from what is done already would end in a StackOverflowError. */
  @Test
  void operationsThatEndAtOnceDoNotFillTheStack() {
    List<Integer> depths = new ArrayList<>();
    run(loop(units -> {
      depths.add(new Throwable().getStackTrace().length);
      ticker.advanceMs(1);
      return Future.succeededFuture();
    }, 1), 0);

    assertThat(depths).hasSize(200).containsOnly(depths.get(0));
  }

  /** As with many feeds that catch up at once. */
  @Test
  void unitsCountAlsoWhenOneOperationOutlastsTheWarmUpAndTheMeasuredPeriod() {
    AtomicBoolean open = new AtomicBoolean();
    AtomicBoolean endedWhileOpen = new AtomicBoolean();
    LoadGenerator.Step outlasting = units -> {
      open.set(true);
      for (int i = 0; i < 30; i++) {
        ticker.advanceMs(10);
        units.accept(1);
      }
      open.set(false);
      return Future.succeededFuture();
    };

    Measurement seen = run(loop(outlasting, 1).around(() -> { }, () -> endedWhileOpen.set(open.get())), 0.05);

    assertThat(seen.operations()).isZero();
    assertThat(seen.units()).isEqualTo(19);
    assertThat(seen.seconds()).isEqualTo(SECONDS);
    assertThat(endedWhileOpen).as("the nodes' usage is read when the period ends").isTrue();
  }

  /** The first operation outlasts the warm-up and the whole period. */
  @Test
  void thePeriodIsExtendedUntilEnoughOperationsHaveEndedInIt() {
    Measurement seen = run(loop(units -> after(1_000).andThen(done -> units.accept(1)), 1).atLeast(3), 0.05);

    assertThat(seen.operations()).isGreaterThanOrEqualTo(3);
    assertThat(seen.unitsPerSecond()).isCloseTo(1, within(0.001));
  }

  @Test
  void failuresAreCountedByTheirCodeAndAreNoOperationsButEndAnExtendedPeriod() {
    LoadGenerator.Step failing = units -> after(150).compose(late ->
        Future.failedFuture(ErrorCode.OVERLOADED.failure("for a test")));

    Measurement seen = run(loop(failing, 1).atLeast(5), 0);

    assertThat(seen.operations()).isZero();
    assertThat(seen.toJson().getJsonObject("errors").getLong("OVERLOADED")).isGreaterThanOrEqualTo(5);
  }

  @Test
  void aMeasurementIsTheSameAfterItsJson() {
    int[] count = new int[1];
    Measurement seen = run(loop(units -> {
      units.accept(1);
      return after(++count[0]);
    }, 3), 0);

    Measurement read = Measurement.decode(seen.encode());
    assertThat(read.toJson().copy().putNull("maxMs")).isEqualTo(seen.toJson().copy().putNull("maxMs"));
  }
}

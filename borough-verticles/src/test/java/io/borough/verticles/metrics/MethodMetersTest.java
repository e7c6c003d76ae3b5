package io.borough.verticles.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Invocation.Kind;
import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.message.StatusMessages.FailedCall;
import io.borough.impl.message.StatusMessages.Latencies;
import io.borough.impl.message.StatusMessages.MethodFigures;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.metrics.MethodMeter.Outcome;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The figures of methods, and their last failures. */
@UnitTest
class MethodMetersTest {
  private final ManualTicker ticker = new ManualTicker();
  private final MethodMeters meters = new MethodMeters(ticker);
  private final LastFailures failures = new LastFailures(ticker);

  @Test
  void theFiguresAreThoseOfTheLastPeriodWithTheMostFailuresFirst() {
    MethodMeter pay = meters.ofTurns("order/*", "pay", Kind.REQUEST);
    record(pay, Outcome.FAILED);
    ticker.advanceMs(MethodFigures.PERIOD_MS - 1);
    record(pay, Outcome.REFUSED);
    IntStream.range(0, 3).forEach(i -> record(meters.ofTasks("mail"), Outcome.OK));
    assertThat(figures()).containsExactly("pay 2 1 1", "mail 3 0 0");

    ticker.advanceMs(1);
    assertThat(figures()).containsExactly("mail 3 0 0", "pay 1 1 0");
  }

  @Test
  void aHistogramAddsUpWithAShorterOne() {
    meters.ofTasks("unused");
    meters.ofTasks("mail").record(Outcome.OK, ticker.nanos() - 25_000_000_000L, ticker.nanos());
    assertThat(meters.figures()).singleElement().satisfies(mail -> {
      MethodFigures shorter = new MethodFigures(mail.method(), 0, 0,
          new Latencies(mail.latency().boundsMs().subList(0, 1), List.of(0L, 1L)));
      assertThat(MethodFigures.ranked(Stream.of(mail, shorter))).singleElement()
          .satisfies(sum -> assertThat(sum.latency().counts()).containsExactly(0L, 2L));
    });
  }

  @Test
  void failuresAreBoundedAndAFrequentOneDisplacesNoRareOne() {
    fail("rare", "p", "x".repeat(LastFailures.MAX_CHARACTERS - 2) + "😀".repeat(9), ticker.nanos());
    IntStream.range(0, 15).forEach(i -> fail("often", "p", "no " + i, ticker.nanos()));
    assertThat(failures.all()).hasSize(1 + FailedCall.MAX_PER_METHOD).map(FailedCall::message).endsWith("no 14");

    IntStream.range(0, 300).forEach(i -> fail("m" + i % 20, "p", "no", ticker.nanos()));
    assertThat(failures.all()).hasSize(LastFailures.MAX_KEPT).map(FailedCall::message)
        .contains("x".repeat(LastFailures.MAX_CHARACTERS - 2) + "…");
  }

  @Test
  void anErasureAlsoKeepsOutTheFailuresOfCallsThatBeganBeforeIt() {
    long begunNanos = ticker.nanos();
    fail("m", "erased", "old", begunNanos);
    failures.erase("erased");
    ticker.advanceMs(1);
    fail("m", "erased", "late", begunNanos);
    fail("m", "other", "of another", begunNanos);
    fail("m", "erased", "new", ticker.nanos());

    assertThat(failures.all()).map(FailedCall::message).containsExactly("of another", "new");
  }

  private void record(MethodMeter meter, Outcome outcome) {
    meter.record(outcome, ticker.nanos(), ticker.nanos());
  }

  private List<String> figures() {
    return meters.figures().stream()
        .map(each -> each.method().name() + " " + each.calls() + " " + each.refusals() + " " + each.failures())
        .toList();
  }

  private void fail(String method, String partition, String text, long begunNanos) {
    failures.add(new CalledMethod("*", method, "request"), partition, new IllegalStateException(text), begunNanos, 0);
  }
}

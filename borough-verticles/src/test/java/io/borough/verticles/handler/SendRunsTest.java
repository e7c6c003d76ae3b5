package io.borough.verticles.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.HandlerMessages.RunPlace;
import io.borough.testing.UnitTest;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The runs have even ids, which ask for one instance of any kind of handler. */
@UnitTest
class SendRunsTest {
  private final SendRuns runs = new SendRuns();

  @Test
  void noRequestBeginsBehindOneThatItsHandlersContextHasRefused() {
    LongStream.range(0, 4).forEach(position -> runs.taken(new RunPlace(8, position), null));
    runs.refused(new RunPlace(8, 2));

    assertThat(runs.mayBegin(new RunPlace(8, 1))).isTrue();
    assertThat(runs.mayBegin(new RunPlace(8, 3))).isFalse();
  }

  @Test
  void theLeastRecentRunIsForgottenAndRefused() {
    LongStream.rangeClosed(1, 10_000).forEach(run -> runs.taken(new RunPlace(run << 32, 0), null));

    assertThat(runs.isNext(new RunPlace(1L << 32, 1))).isFalse();
    assertThat(runs.isNext(new RunPlace(10_000L << 32, 1))).isTrue();
    assertThat(runs.isNext(new RunPlace(10_000L << 32, 2))).isFalse();
  }

  @Test
  void aSendThatArrivesAfterItsRepetitionIsRefused() {
    RunPlace first = new RunPlace(8, 0);
    runs.taken(first, null);
    runs.taken(first.repetition(), null);

    assertThat(runs.isNext(first)).isFalse();
    assertThat(runs.isNext(first.next())).isFalse();
    assertThat(runs.isNext(first.repetition().next())).isTrue();
  }
}

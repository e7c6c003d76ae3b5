package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.actor.ActorFate.Outcome;
import io.borough.verticles.actor.ActorFate.Work;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which calls an actor survives, and the reason that it and the metrics are given otherwise. */
@UnitTest
class ActorFateTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', nullValues = {"survives", "any"}, textBlock = """
      # outcome        | work                                            | without a write  | after a write
      SUCCEEDED        | REQUEST MESSAGE TIMER TASK READ ACTIVATION      | survives         | survives
      SUCCEEDED        | MIGRATION                                       | IDLE             | IDLE
      NOT_CALLED       | any                                             | survives         | survives
      REFUSED          | REQUEST MESSAGE                                 | survives         | FAILED
      REFUSED          | TIMER TASK ACTIVATION MIGRATION                 | FAILED           | FAILED
      REFUSED          | READ                                            | survives         | survives
      FAILED           | REQUEST MESSAGE TIMER TASK ACTIVATION MIGRATION | FAILED           | FAILED
      FAILED           | READ                                            | survives         | survives
      ABORTED          | any                                             | FAILED           | FAILED
      STUCK            | any                                             | FAILED           | FAILED
      WRITE_FAILED     | any                                             | FAILED           | FAILED
      OTHER_TERM       | any                                             | LEADERSHIP_LOST  | LEADERSHIP_LOST
      WRITTEN_DIRECTLY | any                                             | WRITTEN_DIRECTLY | WRITTEN_DIRECTLY
      """)
  void anActorEndsWhenItsFieldsMayDifferFromTheStore(Outcome outcome, String works, ActorEnd clean, ActorEnd written) {
    (works == null ? Stream.of(Work.values()) : Stream.of(works.split(" ")).map(Work::valueOf)).forEach(work -> {
      assertThat(ActorFate.of(work, outcome, false).orElse(null)).as("%s without a write", work).isEqualTo(clean);
      assertThat(ActorFate.of(work, outcome, true).orElse(null)).as("%s after a write", work).isEqualTo(written);
    });
  }
}

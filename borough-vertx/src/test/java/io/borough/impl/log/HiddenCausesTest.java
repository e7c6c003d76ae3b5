package io.borough.impl.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.testing.UnitTest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@UnitTest
class HiddenCausesTest {
  private static String shown(String cause) {
    return ErrorCode.TURN_FAILED.failure(cause).toJson().getString("message");
  }

  /** Each id has one line a minute. The bound allows for a minute that ends during the test. */
  @Test
  void aFloodOfOneKindSharesAnIdAndLeavesAnotherKindItsOwn() {
    List<String> flood = IntStream.range(0, 500)
        .mapToObj(each -> shown("no desk " + each + " (java.lang.IllegalStateException at Desk.java:7)")).toList();

    assertThat(flood.stream().distinct().count()).isBetween(4L, 250L);
    assertThat(shown("no till (java.lang.IllegalStateException at Till.java:9)")).isNotIn(flood);
  }
}

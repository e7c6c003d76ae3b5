package io.borough.impl.client.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

@UnitTest
class ScheduleStateTest {
  @Test
  void aStateIsTheseBytes() {
    ScheduleState state = new ScheduleState(258, 3, "no");

    assertThat(HexFormat.of().formatHex(state.toBuffer().getBytes()))
        .isEqualTo("01" + "0000000000000102" + "0000000000000003" + "000000026e6f");
    assertThat(ScheduleState.of(state.toBuffer())).isEqualTo(state);
    assertThat(ScheduleState.key()).hasToString("state");
  }
}

package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class RatisTimersFlagsTest {
  private static boolean sets(int javaVersion, String... flags) {
    return RatisTimers.setsFinalFieldsQuietly(javaVersion, List.of(flags), "ALL-UNNAMED");
  }

  @Test
  void fromJava26AFinalFieldIsSetOnlyIfAFlagAllowsThat() {
    assertThat(sets(25)).isTrue();
    assertThat(sets(26, "--enable-native-access=ALL-UNNAMED", "--enable-final-field-mutation=other")).isFalse();
    assertThat(sets(26, "--enable-final-field-mutation=other,ALL-UNNAMED")).isTrue();
    assertThat(sets(26, "--illegal-final-field-mutation=allow")).isTrue();
  }
}

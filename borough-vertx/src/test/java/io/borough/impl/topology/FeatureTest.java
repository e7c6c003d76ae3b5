package io.borough.impl.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.UnitTest;
import java.util.Map;
import org.junit.jupiter.api.Test;

@UnitTest
class FeatureTest {
  @Test
  void aFeatureIsRefusedBelowItsLevelOnly() {
    assertThatCode(() -> Feature.TIMERS.require(FeatureLevel.TIMERS)).doesNotThrowAnyException();
    assertThatThrownBy(() -> Feature.TIMERS.require(FeatureLevel.TURNS))
        .hasMessageContaining("a timer needs feature level 3, and the cluster has level 2")
        .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
  }

  @Test
  void aRefusedWriteIsNamedByItsLevel() {
    Map.of(FeatureLevel.ENTRY_KINDS, "a value with a time to live", FeatureLevel.TURNS, "a turn",
        FeatureLevel.TIMERS, "a timer", FeatureLevel.RANGES, "a transaction that has scanned",
        FeatureLevel.LIVES, "the write", FeatureLevel.ANCHORS, "a lease",
        FeatureLevel.MESSAGES, "a message or a task").forEach((needed, name) -> {
          assertThatCode(() -> Feature.requireForWrite(needed, needed)).doesNotThrowAnyException();
          assertThatThrownBy(() -> Feature.requireForWrite(needed, needed - 1))
              .hasMessageContaining(name + " needs feature level " + needed);
        });
  }
}

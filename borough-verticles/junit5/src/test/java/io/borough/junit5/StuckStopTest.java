package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import org.junit.jupiter.api.Test;

/** A verticle that never stops does not keep the test kit from ending its node. */
@NodeTest
@BoroughTest
class StuckStopTest {
  private static volatile long presetMs;

  @Configure
  static void configure(BoroughOptions options) {
    presetMs = options.getStopTimeoutMs();
    options.setStopTimeoutMs(200);
  }

  @Test
  void aStopIsCutOffWhileTheKitStillWaits() {
    assertThat(presetMs).isEqualTo(45_000);
  }

  @Test
  void aNodeCrashesAlthoughAVerticleNeverStops(BoroughCluster cluster) {
    cluster.node(0).vertx().deployVerticle(new VerticleBase() {
      @Override
      public Future<?> stop() {
        return Future.future(never -> { });
      }
    }).await();

    assertThatCode(() -> cluster.node(0).crash().restart()).doesNotThrowAnyException();
  }
}

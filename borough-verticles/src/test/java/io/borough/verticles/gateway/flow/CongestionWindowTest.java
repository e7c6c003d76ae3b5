package io.borough.verticles.gateway.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@UnitTest
class CongestionWindowTest {
  private static final long MIB = 1 << 20;
  private static final long MS = 1_000_000;

  private final CongestionWindow window = new CongestionWindow(0);
  private long now;

  private long request(long bytes, long ms) {
    now += ms * MS;
    return window.succeeded(bytes, now - ms * MS, now);
  }

  @Test
  void requestsThatQueueGetPausesUntilTheyAreQuickAgain() {
    request(MIB, 10);
    IntStream.range(0, 10).forEach(i -> request(MIB, 100));
    assertThat(request(MIB, 100)).isEqualTo(400 * MS);
    IntStream.range(0, 10).forEach(i -> request(MIB, 10));
    assertThat(request(MIB, 10)).isZero();
  }

  @Test
  void aLongWayOrALargerSizeIsNoQueue() {
    long first = window.bytes();
    for (int i = 0; i < 100; i++) {
      request(MIB / 16, 80);
      request(4 * MIB, 300);
    }
    assertThat(window.bytes()).isGreaterThan(first);
  }

  @Test
  void requestsThatWereLateTogetherHalveTheWindowOnce() {
    request(MIB, 10);
    long before = window.bytes();
    IntStream.range(0, 4).forEach(i -> window.succeeded(MIB, now, now + 100 * MS));
    assertThat(window.bytes()).isEqualTo(before / 2);
  }
}

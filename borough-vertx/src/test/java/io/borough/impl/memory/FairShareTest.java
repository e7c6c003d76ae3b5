package io.borough.impl.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

@UnitTest
class FairShareTest {
  private final FairShare share = new FairShare(900);

  private long fill(String process, int multiple) {
    while (!share.exceedsFree(process, multiple, 1)) {
      share.add(process, 1);
    }
    return share.bytesOf(process);
  }

  @Test
  void eachFurtherProcessThatDoesNotReadGetsLess() {
    assertThat(fill("a", 2)).isEqualTo(600);
    assertThat(fill("b", 2)).isEqualTo(200);
    assertThat(share.exceedsFree("reader", 1, 100)).isFalse();
    assertThat(share.exceedsFree("reader", 1, 101)).isTrue();
  }

  @Test
  void anyNumberOfProcessesStaysWithinTheCapacity() {
    for (int i = 0; i < 1_000; i++) {
      fill("p" + i, 1);
    }
    assertThat(share.totalBytes()).isEqualTo(900);
  }

  @Test
  void releasedBytesAreFreeForEveryProcess() {
    share.add("a", 2_000);
    assertThat(share.exceedsFree("b", 1, 0)).isTrue();
    share.add("a", -2_000);
    assertThat(share.bytesOf("a")).isZero();
    assertThat(share.totalBytes()).isZero();
    assertThat(fill("b", 1)).isEqualTo(450);
  }
}

package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.RejectedException;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** Which versions of Ratis a node takes. */
@UnitTest
class RatisVersionTest {
  @Test
  void theTestedVersionsAreThoseOfTheBuild() {
    assertThat(RatisVersion.ARTIFACTS).map(RatisVersion::of).containsOnly(RatisVersion.RATIS);
    assertThat(RatisVersion.of("ratis-metrics-default")).isEqualTo(RatisVersion.DEFAULT_METRICS);
    assertThat(RatisVersion.of("ratis-thirdparty-misc")).isEqualTo(RatisVersion.THIRD_PARTY);
  }

  @Test
  void aPatchReleaseOrAJarWithoutAVersionPassesAndOthersAreRefused() {
    RatisVersion.check("ratis-grpc", "3.3.1", "3.3.0");
    RatisVersion.check("ratis-grpc", RatisVersion.of("ratis-absent"), "3.3.0");
    for (String other : new String[] {"3.2.1", "3.4.0", "3.30.0", "4.3.0"}) {
      assertThatThrownBy(() -> RatisVersion.check("ratis-grpc", other, "3.3.0"))
          .isInstanceOf(RejectedException.class).hasMessageContainingAll("ratis-grpc " + other, "3.3.0");
    }
  }
}

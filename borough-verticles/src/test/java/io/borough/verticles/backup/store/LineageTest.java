package io.borough.verticles.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.ClusterIds;
import io.borough.testing.UnitTest;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the id of a restored cluster takes over from that of its backup. */
@UnitTest
class LineageTest {
  private static final UUID FRESH = UUID.fromString("ffffffff-ffff-4fff-bfff-ffffffffffff");

  @ParameterizedTest
  @CsvSource({
      "6a1f1c1e-93f5-400d-8b1d-0c8f6b7a0009, 0, ffffffff-ffff-4fff-bfff-0c8f6b7a0009",
      "6a1f1c1e-93f5-800d-8b1d-0c8f6b7a0009, 13, ffffffff-ffff-800d-bfff-0c8f6b7a0009"})
  void aSuccessorKeepsTheFamilyAndTheFoundingLevel(String clusterId, int level, String successor) {
    assertThat(ClusterIds.foundingLevelOf(clusterId)).isEqualTo(level);
    assertThat(Lineage.successorOf(clusterId, FRESH)).isEqualTo(successor);
  }
}

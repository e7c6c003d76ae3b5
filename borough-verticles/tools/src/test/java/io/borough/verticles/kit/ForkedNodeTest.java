package io.borough.verticles.kit;

import static io.borough.impl.invariant.Invariants.broken;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.invariant.Invariants;
import io.borough.testing.ProcessTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTest
class ForkedNodeTest {
  @Test
  void anInvariantThatAForkedProcessSwallowsFailsTheTest(@TempDir Path folder) {
    try (ForkedNode node = new ForkedNode(folder, List.of(), List.of()).archived(List.of()).withMain(Faulty.class)) {
      assertThat(node.launch().await()).isZero();
    }
    assertThatThrownBy(Invariants::throwIfBroken).hasMessageContainingAll("a sample (ForkedNodeTest", "Faulty.main");
  }

  static final class Faulty {
    public static void main(String[] arguments) {
      CompletableFuture.runAsync(() -> {
        assert broken("a sample");
      }, Runnable::run);
    }
  }
}

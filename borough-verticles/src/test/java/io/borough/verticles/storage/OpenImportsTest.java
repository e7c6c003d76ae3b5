package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.ImportFlag;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.apply.OpenImports;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which partitions a store takes for having a part of an import. */
@UnitTest
class OpenImportsTest extends OpenStore {
  private static Command flag(String partition, long atMs) {
    return Command.of(partition, new Mutation.SetTimer(bytes(ImportFlag.ID), StoredTimer.of(null, 0).toBuffer(), atMs));
  }

  @Test
  void aReplicaThatIsMadeFromASnapshotKnowsTheOpenImports() {
    apply(1_000, flag("open", ImportFlag.AT_MS), flag("own timer", 5_000), flag("dropped", ImportFlag.AT_MS),
        Command.of("dropped", new Mutation.Drop()));
    assertThat(Stream.of("open", "own timer", "dropped").filter(store::isImporting)).containsExactly("open");

    store.checkpoint(root.resolve("snapshot"));
    store.install(root.resolve("snapshot"));

    assertThat(Stream.of("open", "own timer", "dropped").filter(store::isImporting)).containsExactly("open");
  }

  @Test
  void aReadDuringWhichAnImportHasBegunAndEndedIsRefused() {
    OpenImports.Since before = store.memory().imports().now();
    apply(1_000, flag("p", ImportFlag.AT_MS));
    apply(1_000, Command.of("p", new Mutation.RemoveTimer(bytes(ImportFlag.ID), 0)));

    assertThatThrownBy(() -> store.ensureWhole("p", before)).hasMessageContaining("has not ended");
    assertThat(before.includes("other")).isFalse();
    assertThat(store.memory().imports().now().includes("p")).isFalse();
  }
}

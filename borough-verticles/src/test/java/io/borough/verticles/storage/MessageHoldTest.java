package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.message.outbox.OutboxMessages.MarksRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.outbox.OutboxQueries;
import io.borough.verticles.storage.stopped.StoreSeed;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

/** While a backup holds a shard, no message takes effect there. */
@UnitTest
class MessageHoldTest extends OpenStore {
  private long marks;

  private Status step(long timeMs, long token, int step, int forMs) {
    return apply(LogEntry.hold(FeatureLevel.NEWEST, timeMs, new MessageHold(token, step, forMs))).get(0).status();
  }

  private Status message(long timeMs) {
    return apply(timeMs, Command.of("r", new OutboxChange.SetMark("s", ++marks))).get(0).status();
  }

  @Test
  void messagesAreRefusedFromTheFirstStepToTheReleaseAndOtherWritesAreNot() {
    assertThat(step(1_000, 5, 0, 100)).isEqualTo(Status.APPLIED);
    assertThat(message(1_099)).isEqualTo(Status.REFUSED);
    assertThat(apply(1_099, StoreFixture.put("r", "k", "v"), Command.of("r", new OutboxChange.Send("x",
        OutboxStoreTest.MESSAGE, 0)))).map(CommandResult::status).containsOnly(Status.APPLIED);
    assertThat(step(1_099, 5, 1, 10_000)).isEqualTo(Status.APPLIED);
    assertThat(message(9_000)).isEqualTo(Status.REFUSED);
    assertThatThrownBy(() -> OutboxQueries.marks(store, new MarksRequest(SHARD, "r", List.of("s"))))
        .hasMessageContaining("a backup holds");

    assertThat(step(9_000, 5, 2, 0)).isEqualTo(Status.APPLIED);
    assertThat(message(9_000)).isEqualTo(Status.APPLIED);
    assertThat(OutboxQueries.marks(store, new MarksRequest(SHARD, "r", List.of("s"))).numbers()).containsExactly(3L);
  }

  @Test
  void aHoldThatHasLapsedOrWasReplacedCannotBeRenewedOrBegunAgain() {
    step(1_000, 5, 0, 100);
    assertThat(message(1_100)).isEqualTo(Status.APPLIED);
    assertThat(List.of(step(1_100, 5, 1, 100), step(1_100, 5, 0, 100), step(1_100, 4, 0, 100)))
        .containsOnly(Status.REFUSED);

    step(2_000, 6, 0, 100);
    assertThat(step(2_000, 6, 2, 0)).as("a step is missing").isEqualTo(Status.REFUSED);
    step(2_000, 7, 0, 100);
    assertThat(step(2_000, 6, 1, 0)).isEqualTo(Status.REFUSED);
    assertThat(message(2_000)).isEqualTo(Status.REFUSED);
  }

  @Test
  void aHoldTravelsWithASnapshotInTheseBytesAndASeededStoreForgetsIt() throws IOException, RocksDBException {
    step(256, 5, 0, 3);
    store.checkpoint(root.resolve("held"));
    step(256, 5, 1, 0);

    assertThat(StoreFixture.contents(root.resolve("held")))
        .containsEntry("00686f6c64", "0000000000000005" + "00000000" + "0000000000000103" + "0000000000000001");
    store.install(root.resolve("held"));
    assertThat(message(257)).isEqualTo(Status.REFUSED);
    try (StoreSeed seed = StoreSeed.make(SHARD, root.resolve("seed"), root.resolve("held"))) {
      seed.leap(0);
      seed.snapshot(root.resolve("seeded"));
    }
    assertThat(StoreFixture.contents(root.resolve("seeded"))).doesNotContainKey("00686f6c64");
  }
}

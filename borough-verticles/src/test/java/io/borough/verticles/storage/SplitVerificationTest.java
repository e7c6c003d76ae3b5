package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Payload;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.rocks.NativeDb;
import io.borough.verticles.storage.stopped.StoreSeed;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@code StoreVerifier} says of a store at each step of a split. */
@UnitTest
class SplitVerificationTest extends OpenStore {
  private static final int LEVEL = FeatureLevel.NEWEST;
  private static final long HOUR_MS = 3_600_000;
  private static final Arc LOWER = new Arc(0, Long.MAX_VALUE, 3, List.of(), List.of());
  private static final String UPPER_NAME = name(false);

  private int checkpoints;

  private static String name(boolean isLower) {
    return IntStream.range(0, 99).mapToObj(number -> "p" + number).filter(name -> LOWER.contains(name) == isLower)
        .findFirst().orElseThrow();
  }

  @BeforeEach
  void fillAndSplit() {
    apply(LogEntry.setArc(LEVEL, 1, new Arc(0, -1, 1, List.of(), List.of())));
    Buffer message = new StoredMessage(StoredMessage.encode(Payload.of("hi")), null, null, 0, null, null).toBuffer();
    for (String partition : List.of(name(true), UPPER_NAME)) {
      apply(1, Stream.<Mutation>of(
          new OutboxChange.Send("r", message, 0),
          new OutboxChange.Send("r", message, 0),
          new OutboxChange.Send("r", message, HOUR_MS),
          new OutboxChange.AddDeadLetter(7, "r", message, OutboxStoreTest.refusal(7)),
          new Mutation.SetTimer(bytes("t"), bytes("t"), HOUR_MS),
          new TaskChange.Start("k", "mail", bytes("in")))
          .map(change -> Command.of(partition, change)).toArray(Command[]::new));
    }
    apply(LogEntry.split(LEVEL, 1,
        new RingSplit(2, SHARD, Long.MIN_VALUE, ShardId.of(2), new UUID(1, 2), RingSplit.State.OPEN, "")));
  }

  private List<?> problems() {
    Path checkpoint = root.resolve("checkpoint-" + ++checkpoints);
    store.checkpoint(checkpoint);
    return OutboxStoreTest.problemsOf(checkpoint);
  }

  @Test
  void aStoreIsIntactAfterEachEntryOfItsTrim() {
    while (store.untrimmed() != null) {
      assertThat(problems()).as("after entry %d", index).isEmpty();
      apply(LogEntry.trim(LEVEL, 1, LOWER, 1));
    }

    assertThat(checkpoints).isGreaterThan(5);
    assertThat(problems()).isEmpty();
  }

  /** The applier has the last queues and counts in memory. */
  @Test
  void aPartitionThatReturnsAfterATrimHasAnEmptyOutbox() {
    apply(LogEntry.trim(LEVEL, 1, LOWER, 99));
    apply(LogEntry.setArc(LEVEL, 1, new Arc(0, -1, 9, List.of(), List.of())));

    apply(1, Command.of(UPPER_NAME, new OutboxChange.Send("r", OutboxStoreTest.MESSAGE, 0)));

    assertThat(store.outboxTotals().queued()).isEqualTo(3);
    assertThat(problems()).isEmpty();
  }

  @Test
  void aRestoreCompletesATrimThatHasBegunAndCannotWidenItsStore() throws IOException {
    apply(LogEntry.trim(LEVEL, 1, LOWER, 1));
    store.checkpoint(root.resolve("begun"));

    try (StoreSeed seed = StoreSeed.make(SHARD, root.resolve("seed"), root.resolve("begun"))) {
      assertThatThrownBy(() -> seed.fit(new Arc(0, -1, 9, List.of(), List.of())))
          .hasMessageContaining("not Arc[first=0, last=-1");
      seed.fit(LOWER);
      assertThat(seed.untrimmed()).isNull();
      seed.snapshot(root.resolve("fitted"));
    }
    assertThat(OutboxStoreTest.problemsOf(root.resolve("fitted"))).isEmpty();
  }

  @Test
  void aRecordOrAPointerOfTheOtherHalfIsFoundInATrimmedStore() {
    apply(LogEntry.trim(LEVEL, 1, LOWER, 99));
    byte[] entry = KeyLayout.key(KeyLayout.prefix(UPPER_NAME), bytes("k"));
    byte[] value = new byte[KeyLayout.VALUE_HEADER_BYTES];
    KeyLayout.valueHeader(1, value, 0);

    for (byte[] key : List.of(Expiring.TIMERS.pointer(HOUR_MS, entry), entry)) {
      store.onCurrent(current -> current.use("add", db -> {
        NativeDb.drained(db).delete(Expiring.TIMERS.pointer(HOUR_MS, entry));
        NativeDb.drained(db).put(key, value);
        return null;
      }));
      assertThat(problems()).singleElement().asString().contains(UPPER_NAME + ", which belongs to another shard");
    }
  }
}

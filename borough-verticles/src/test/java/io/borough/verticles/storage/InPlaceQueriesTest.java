package io.borough.verticles.storage;

import static io.borough.verticles.metrics.MetricValues.valueOf;
import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.message.OutboxMessages.Marks;
import io.borough.impl.message.OutboxMessages.MarksRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.rocks.InPlaceGets;
import io.borough.verticles.storage.rocks.ReadBounds;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a store answers on the thread of a turn, and what it leaves to its readers. */
@UnitTest
class InPlaceQueriesTest extends OpenStore {
  private static final ReadResult ABSENT = new ReadResult(null, 0);

  private ReadBounds bounds = ReadBounds.NONE;

  private WireMessage ask(WireMessage message) {
    return new InPlaceQueries(stores, bounds).answer(message);
  }

  private ReadReply read(String... keys) {
    return (ReadReply) ask(new ReadRequest(SHARD, true, "p", Stream.of(keys).map(StoreFixture::bytes).toList()));
  }

  private WireMessage replyTo(Buffer id) {
    return ask(new StoredReplyRequest(SHARD, "p", id));
  }

  private WireMessage marks() {
    return ask(new MarksRequest(SHARD, "p", List.of("s", "other")));
  }

  private void emptyTheCache() {
    store.checkpoint(root.resolve("checkpoint"));
    close();
    open();
  }

  @Test
  void theWriteBufferAnswersWithValuesAbsentKeysAndMarks() {
    apply(0, put("p", "a", "1"), put("p", "empty", ""), Command.of("p", new OutboxChange.SetMark("s", 3)));
    assertThat(read("a", "none", "empty").found())
        .containsExactly(new ReadResult(bytes("1"), 1), ABSENT, new ReadResult(bytes(""), 2));
    assertThat(marks()).isEqualTo(new Marks(List.of(3L, 0L), List.of(0L, 0L)));
    assertThat(valueOf(stores, "borough.storage.reads.memory.total")).isEqualTo(2);
    assertThat(ask(new ReadRequest(SHARD, false, "p", List.of(bytes("a"))))).as("a read without its barrier").isNull();
  }

  /** To take such a record for absent would lose a value, or apply a request or a message twice. */
  @Test
  void whatIsOnlyOnTheDiskIsLeftToAReaderWhichCachesIt() {
    apply(0, put("p", "a", "1"), Command.of("p", new OutboxChange.SetMark("s", 3)),
        Command.of("p", new Mutation.StoreReply(bytes("id"), bytes("r"), 100)));
    apply(0, IntStream.range(0, 1_000).mapToObj(i -> (i % 2 == 0 ? "0" : "z") + i) // a load reads the spaces' ends
        .map(name -> new Command.Builder("p").add(new Mutation.Put(bytes(name), bytes("filler")))
            .add(new Mutation.StoreReply(bytes(name), bytes("filler"), 100))
            .add(new OutboxChange.SetMark(name, 1)).build())
        .toArray(Command[]::new));
    emptyTheCache();
    assertThat(read("a")).isNull();
    assertThat(marks()).isNull();
    assertThat(replyTo(bytes("id"))).isNull();
    assertThat(valueOf(stores, "borough.storage.reads.missed.total")).isEqualTo(3);

    assertThat(text(store, "p", "a")).isEqualTo("1");
    assertThat(read("a").found()).containsExactly(new ReadResult(bytes("1"), 1));
  }

  @Test
  void aNewRequestIdIsAbsentAndAKnownOneIsLeftToAReader() {
    Buffer generated = new GeneratedId(new UUID(1, 2), 1).toBuffer();
    apply(0, Command.of("p", new Mutation.StoreReply(bytes("id"), bytes("r"), 100)),
        Command.of("p", new Mutation.StoreReply(generated, bytes("r"), 100, 1)));
    assertThat(replyTo(bytes("new"))).isEqualTo(new ReadReply(List.of(ABSENT)));
    assertThat(replyTo(bytes("id"))).isNull();
    assertThat(replyTo(generated)).isNull();
  }

  @Test
  void largeReadsAreLeftToAReader() {
    String half = "x".repeat(InPlaceGets.MAX_BYTES / 2);
    apply(0, put("p", "a", half), put("p", "b", half), put("p", "c", half + half));
    assertThat(read("a").found()).containsExactly(new ReadResult(bytes(half), 1));
    assertThat(read("a", "b")).isNull();
    assertThat(read("c")).isNull();
    assertThat(read(IntStream.rangeClosed(0, InPlaceGets.MAX_KEYS).mapToObj(i -> "k" + i).toArray(String[]::new)))
        .isNull();
    bounds = new ReadBounds(half.length() - 1, 1);
    assertThat(read("a", "none")).as("a read that the node's limit refuses").isNull();
  }

  @Test
  void aStoreThatMostlyMissesIsRarelyTriedUntilItHitsAgain() {
    apply(0, put("p", "small", "1"), put("p", "large", "x".repeat(InPlaceGets.MAX_BYTES)));
    IntStream.range(0, 1_000).forEach(i -> read("large"));
    assertThat(IntStream.range(0, 32).filter(i -> read("small") != null)).hasSize(2);
    IntStream.range(0, 300).forEach(i -> read("small"));
    assertThat(IntStream.range(0, 32).filter(i -> read("small") != null)).hasSize(32);
  }

  @Test
  void aPartitionThatHasLeftTheShardIsNotAbsent() {
    apply(LogEntry.setArc(FeatureLevel.NEWEST, 0, new Arc(1, 0, 1, List.of("q"), List.of())));
    assertThat(read("a")).isNull();
    assertThat(replyTo(bytes("id"))).isNull();
    assertThat(marks()).isNull();
  }

  /** The keys of each entry have one value, and the database is replaced and closed under the reads. */
  @Test
  void keysAreReadAtOneMomentWhileTheStoreIsWrittenReplacedAndClosed() {
    apply(0, put("p", "a", "0"), put("p", "b", "0"));
    CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
      for (int i = 1; i <= 2_000; i++) {
        apply(0, put("p", "a", "" + i), put("p", "b", "" + i));
        if (i % 1_000 == 500) {
          store.checkpoint(root.resolve("c" + i));
          store.install(root.resolve("c" + i));
        }
      }
      stores.close();
    }, task -> new Thread(task).start());
    while (!writer.isDone()) {
      ReadReply both = read("a", "b");
      if (both != null) {
        assertThat(both.found().get(0).value()).isNotNull().isEqualTo(both.found().get(1).value());
      }
    }
    writer.join();
    assertThat(read("a")).isNull();
  }
}

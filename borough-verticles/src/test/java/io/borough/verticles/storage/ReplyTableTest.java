package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.UnknownOutcomeException;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.apply.ReplyTable;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.SharedReplies;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Replies that are stored in their callers' sessions. */
@UnitTest
class ReplyTableTest extends OpenStore {
  private static final UUID A = new UUID(1, 2);
  private static final UUID B = new UUID(3, 4);
  private static final long KEEP_MS = 15_000;

  private int checkpoints;

  private static Buffer id(UUID session, long sequence) {
    return new GeneratedId(session, sequence).toBuffer();
  }

  /** A turn that puts its reply as a value too. */
  private static Command turn(UUID session, long sequence, long firstOpen, String reply) {
    return new Command.Builder("p").add(new Mutation.Put(bytes("k"), bytes(reply)))
        .add(new Mutation.StoreReply(id(session, sequence), bytes(reply), KEEP_MS, firstOpen)).build();
  }

  private static Command reply(UUID session, long sequence, long firstOpen) {
    return Command.of("p", new Mutation.StoreReply(id(session, sequence), bytes("r"), KEEP_MS, firstOpen));
  }

  private static Command after(UUID session, long sequence, Command next) {
    return next.with(new Condition(id(session, sequence), Condition.REPLIED));
  }

  private void applyAtLevel11(Command... commands) {
    apply(new CommandBatch(1_000, Stream.of(commands).map(each -> new CommandBatch.Item(null, each.toBytes())).toList())
        .toBytes(11));
  }

  private ReadResult found(UUID session, long sequence) {
    return store.reads().storedReply(KeyLayout.prefix("p"), id(session, sequence));
  }

  private boolean hasOwnRecord(UUID session, long sequence) {
    return store.reads().getMany(List.of(KeyLayout.reply(KeyLayout.prefix("p"), id(session, sequence))))
        .get(0).value() != null;
  }

  private void assertReleased(UUID session, long sequence) {
    assertThatThrownBy(() -> found(session, sequence)).isInstanceOf(UnknownOutcomeException.class);
  }

  private Path checkpoint() {
    Path folder = root.resolve("checkpoint-" + ++checkpoints);
    store.checkpoint(folder);
    return folder;
  }

  /** Returns the records in all spaces of replies. */
  private Map<String, String> records() throws RocksDBException {
    Map<String, String> all = StoreFixture.contents(checkpoint());
    all.keySet().removeIf(key -> !key.matches("(03|0d|14).*"));
    return all;
  }

  private void reopen() {
    checkpoint();
    stores.close();
    open();
  }

  @Test
  void theRepliesOfOneEntryAndSessionAreOneRecordOfTheseBytes() throws RocksDBException {
    apply(1_000, turn(A, 2, 1, "b"), turn(A, 1, 1, "a"));

    assertThat(records()).containsOnly(Map.entry("0d" + "00000000000000010000000000000002" + "0000000000000001",
        "01" + "0000000000000001" + "0000000000004268" + "00000002"
            + "0000000000000002" + "0000000000000001" + "0000000162"
            + "0000000000000001" + "0000000000000002" + "0000000161"));
    reopen();
    assertThat(found(A, 1)).isEqualTo(new ReadResult(bytes("a"), 2));
    assertThat(found(A, 2)).isEqualTo(new ReadResult(bytes("b"), 1));
    assertThat(found(A, 3).value()).isNull();
    assertThat(found(B, 1).value()).isNull();
  }

  @Test
  void theSessionsOfOneEntryShareOneRecordOfTheseBytes() throws RocksDBException {
    apply(1_000, turn(A, 1, 1, "a"), turn(B, 1, 1, "b"));

    String header = "0000000000000001" + "01" + "0000000000000001" + "0000000000004268" + "00000001";
    assertThat(records()).containsOnly(Map.entry("0d" + "0000000000000001", "01" + "00000002"
        + "00000000000000010000000000000002" + header + "0000000000000001" + "0000000000000001" + "0000000161"
        + "00000000000000030000000000000004" + header + "0000000000000001" + "0000000000000002" + "0000000162"));
    reopen();
    assertThat(found(A, 1)).isEqualTo(new ReadResult(bytes("a"), 1));
    assertThat(found(B, 1)).isEqualTo(new ReadResult(bytes("b"), 2));
  }

  @Test
  void anEntryOfLevel11BeginsNoSharedRecordButReleasesPartsOfOne() throws RocksDBException {
    applyAtLevel11(reply(A, 1, 1), reply(B, 1, 1));
    assertThat(records()).hasSize(2);
    apply(1_000, reply(A, 2, 2), reply(B, 2, 2));
    assertThat(records()).hasSize(1);

    applyAtLevel11(reply(A, 3, 3));
    ReloadedState.verify(store);
    applyAtLevel11(reply(B, 3, 3));
    assertThat(records()).hasSize(2).doesNotContainKey("0d" + "0000000000000002");
  }

  @Test
  void anExpiredPartOfASharedRecordStaysRemovedAfterARestart() throws RocksDBException {
    apply(1_000, reply(A, 5, 5), Command.of("p", new Mutation.StoreReply(id(B, 1), bytes("r"), 600_000, 1)));
    apply(17_000, StoreFixture.put("p", "x", "y"));
    reopen();

    assertThat(List.of(found(A, 4), found(A, 5))).allMatch(each -> each.value() == null);
    assertThat(found(B, 1).value()).hasToString("r");
    apply(602_000, StoreFixture.put("p", "x", "y"));
    assertThat(records()).isEmpty();
  }

  @Test
  void aReleasedReplyIsRemovedAndItsRequestIsNeverTakenForANewOne() throws RocksDBException {
    apply(1_000, turn(A, 1, 1, "a"), turn(B, 1, 1, "other"));
    apply(1_000, turn(A, 2, 1, "b"));
    apply(1_000, turn(A, 3, 2, "c"));
    reopen();

    assertThat(records()).hasSize(3);
    assertReleased(A, 1);
    assertThat(found(A, 2).value()).hasToString("b");
    assertThat(found(B, 1).value()).hasToString("other");
    assertThat(apply(1_000, turn(A, 1, 1, "late"))).extracting(CommandResult::status).containsExactly(Status.REFUSED);
    assertThat(text(store, "p", "k")).isEqualTo("c");
  }

  /** The second turn has read what the copy has written. */
  @Test
  void aSecondCopyOfARequestIsRefusedAndBreaksItsPipeline() {
    Command link = reply(B, 1, 1);
    apply(1_000, turn(A, 1, 1, "first"));

    assertThat(apply(1_000, turn(A, 1, 1, "copy").withLast(link.mutations()), after(B, 1, turn(A, 2, 1, "next"))))
        .extracting(CommandResult::status).containsExactly(Status.REFUSED, Status.REFUSED);
    assertThat(text(store, "p", "k")).isEqualTo("first");
    assertThat(found(A, 1).value()).hasToString("first");
    assertThat(found(A, 2).value()).isNull();
  }

  @Test
  void aLinkHoldsAfterItsTurnsReplyIsReleased() {
    apply(1_000, turn(A, 1, 1, "first").withLast(reply(B, 1, 1).mutations()));
    reopen();

    assertThat(apply(1_000, reply(A, 3, 2), after(B, 1, turn(A, 2, 2, "next").withLast(reply(B, 2, 2).mutations())),
        after(B, 2, turn(A, 4, 2, "last")))).extracting(CommandResult::status).containsOnly(Status.APPLIED);
  }

  @Test
  void theRepliesOfADeadCallerExpireInOrdinaryEntries() throws RocksDBException {
    apply(1_000, turn(A, 1, 1, "a"));
    apply(5_000, turn(A, 2, 1, "b"));
    apply(16_000, StoreFixture.put("p", "x", "y"));
    assertThat(found(A, 1).value()).hasToString("a");

    apply(17_000, StoreFixture.put("p", "x", "y"));
    assertThat(found(A, 1).value()).isNull();
    assertThat(found(A, 2).value()).hasToString("b");
    assertThat(store.nextExpiryMs()).isEqualTo(21_000);

    apply(LogEntry.expire(FeatureLevel.NEWEST, 21_000, 1));
    assertThat(records()).isEmpty();
    assertThat(store.nextExpiryMs()).isEqualTo(ExpiryIndex.NEVER);
  }

  /** A copy of a request with a long timeout may come long after a request with a short one has released its reply. */
  @Test
  void aReleaseIsKnownForAsLongAsTheReplyWouldHaveBeenKept() {
    apply(1_000, Command.of("p", new Mutation.StoreReply(id(A, 1), bytes("r"), 600_000, 1)));
    apply(2_000, reply(A, 2, 2));
    reopen();
    apply(600_000, StoreFixture.put("p", "x", "y"));

    assertReleased(A, 1);
  }

  /** As when the first attempt has reached a leader of an earlier level. */
  @Test
  void aReplyWithARecordOfItsOwnIsFoundBesideItsSession() {
    apply(1_000, turn(A, 1, 0, "own"));
    apply(1_000, turn(A, 2, 1, "session"));

    assertThat(found(A, 1).value()).hasToString("own");
  }

  @Test
  void aLargeReplyGetsARecordOfItsOwnAndStillReleasesOthers() {
    String largest = "x".repeat(ReplyTable.MAX_REPLY_BYTES);
    apply(1_000, turn(A, 1, 1, largest));
    assertThat(hasOwnRecord(A, 1)).isFalse();

    assertThat(apply(1_000, turn(A, 2, 2, largest + "x"), after(A, 2, reply(B, 1, 1))))
        .extracting(CommandResult::status).containsOnly(Status.APPLIED);
    assertThat(hasOwnRecord(A, 2)).isTrue();
    assertThat(found(A, 2).value()).hasToString(largest + "x");
    assertReleased(A, 1);
  }

  @Test
  void aTableFullOfRepliesEvictsNoneAndRecoversByARelease() {
    int next = ReplyTable.MAX_REPLIES + 1;
    for (int from = 1; from < next; from += 4_096) {
      apply(1_000, IntStream.range(from, from + 4_096).mapToObj(i -> reply(A, i, 1)).toArray(Command[]::new));
    }
    apply(1_000, reply(A, next, 1), reply(B, 1, 1));
    assertThat(List.of(hasOwnRecord(A, next - 1), hasOwnRecord(A, next), hasOwnRecord(B, 1)))
        .containsExactly(false, true, true);
    assertThat(List.of(found(A, 1), found(A, next), found(B, 1))).allMatch(each -> each.value() != null);

    apply(1_000, reply(A, next + 1, next), reply(B, 2, 1));
    assertThat(hasOwnRecord(A, next + 1) || hasOwnRecord(B, 2)).isFalse();
  }

  @Test
  void aTableFullOfRecordsEvictsNoneAndRecoversByExpiry() {
    apply(1_000, IntStream.range(0, ReplyTable.MAX_RECORDS).mapToObj(i -> reply(new UUID(0, i), 1, 1))
        .toArray(Command[]::new));
    reopen();
    UUID releasing = new UUID(0, 0);
    UUID waiting = new UUID(0, 1);
    apply(1_000, reply(A, 1, 1), reply(waiting, 2, 1), reply(releasing, 2, 2));
    assertThat(List.of(hasOwnRecord(A, 1), hasOwnRecord(waiting, 2), hasOwnRecord(releasing, 2)))
        .containsExactly(true, true, false);
    assertThat(found(waiting, 1).value()).isNotNull();

    apply(17_000, reply(A, 2, 1));
    assertThat(hasOwnRecord(A, 2)).isFalse();
  }

  /** What the table knows in memory decides results, so all of it must follow from the store. */
  @Test
  void aReplicaThatRestartsStaysEqualToOneThatDoesNot() throws RocksDBException {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    ShardStore steady = stores.open(ShardId.of(2), root.resolve("steady"), null);
    long timeMs = 0;
    for (int i = 0; i < 200; i++) {
      timeMs += random.nextInt(20) == 0 ? 9_000 : random.nextInt(500);
      List<Command> commands = new ArrayList<>();
      for (int count = random.nextInt(4); count > 0; count--) {
        long sequence = i + 20 + random.nextInt(10);
        commands.add(Command.of("p", new Mutation.StoreReply(id(random.nextBoolean() ? A : B, sequence),
            bytes("x".repeat(random.nextInt(1_200))), 1 + random.nextInt(20_000), sequence - random.nextInt(20))));
      }
      byte[] entry = StoreFixture.entry(timeMs, commands.toArray(Command[]::new));
      assertThat(apply(entry)).as("seed %d", seed).isEqualTo(steady.apply(1, index, entry));
      ReloadedState.verify(steady);
      if (i % 50 == 49) {
        store.install(checkpoint());
      }
    }
    steady.checkpoint(root.resolve("steady-checkpoint"));
    assertThat(StoreFixture.contents(checkpoint())).as("seed %d", seed)
        .isEqualTo(StoreFixture.contents(root.resolve("steady-checkpoint")));
  }

  @Test
  void theVerifierReportsARecordThatCannotBeRead() throws RocksDBException {
    apply(1_000, turn(A, 1, 1, "a"));
    Path folder = checkpoint();
    assertThat(OutboxStoreTest.problemsOf(folder)).isEmpty();

    try (RocksDB db = RocksDB.open(folder.toString())) {
      db.put(KeyLayout.replySession(A, 1), new byte[] {1, 0});
    }
    assertThat(OutboxStoreTest.problemsOf(folder)).singleElement().asString().contains("session's replies");

    try (RocksDB db = RocksDB.open(folder.toString())) {
      db.delete(KeyLayout.replySession(A, 1));
      db.put(SharedReplies.key(1), new byte[] {1, 0});
    }
    assertThat(OutboxStoreTest.problemsOf(folder)).singleElement().asString().contains("entry's replies");
  }
}

package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.clear;
import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.putFor;
import static io.borough.verticles.storage.StoreFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.erasure.ErasureMessages.ErasuresRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.storage.erasure.ErasureLayout;
import io.borough.verticles.storage.erasure.ErasureQuery;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.NativeDb;
import io.borough.verticles.storage.stopped.StoreSeed;
import io.borough.verticles.storage.stopped.StoreVerifier;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

/** What an erasure removes from a store, what it spares, and its records. */
@UnitTest
class ErasureStoreTest extends OpenStore {
  private static final long NOW_MS = 1_000;
  private static final long HOUR_MS = 3_600_000;
  private static final Buffer SECRET = bytes("secret");
  private static final HexFormat HEX = HexFormat.of();
  private static final Arc WHOLE = new Arc(0, -1, 1, List.of(), List.of());

  private int checkpoints;

  private static Command erase(String partition) {
    return Command.of(partition, new Mutation.Erase());
  }

  private static Command reply(String partition, String id, Buffer reply) {
    return Command.of(partition, new Mutation.StoreReply(bytes(id), reply, HOUR_MS));
  }

  private static Command letter(String partition, long number, Buffer message) {
    return Command.of(partition, new OutboxChange.AddDeadLetter(number, "q", message, message));
  }

  private Buffer replyTo(String partition, Buffer id) {
    return store.reads().storedReply(KeyLayout.prefix(partition), id).value();
  }

  private void step(ErasureStep step) {
    apply(LogEntry.erasure(FeatureLevel.NEWEST, NOW_MS, step));
  }

  private void complete() {
    step(new ErasureStep(store.erasures().stream().map(OpenErasure::revision).toList(), 7));
  }

  private Path checkpoint() {
    Path folder = root.resolve("checkpoint-" + ++checkpoints);
    store.checkpoint(folder);
    return folder;
  }

  private void reopen() {
    checkpoint();
    stores.close();
    open();
  }

  private List<String> spacesWithTheSecret() throws RocksDBException {
    return StoreFixture.contents(checkpoint()).entrySet().stream().map(Object::toString)
        .filter(record -> record.contains(HEX.formatHex(SECRET.getBytes()))).map(record -> record.substring(0, 2))
        .distinct().sorted().toList();
  }

  private List<CompleteErasure> completeOf(String partition) {
    apply(LogEntry.setArc(FeatureLevel.NEWEST, NOW_MS, WHOLE));
    return ErasureQuery.list(store, new ErasuresRequest(SHARD, partition, 0, true, 0)).complete();
  }

  @Test
  void noRecordHasThePartitionsDataAfterTheSweep() throws RocksDBException {
    apply(NOW_MS, putFor(HOUR_MS, "p", "a secret", "v"), clear("p", "a", "b"), putFor(HOUR_MS, "p", "secret", "secret"),
        Command.of("p", new Mutation.SetTimer(SECRET, SECRET, HOUR_MS)), reply("p", "1", SECRET),
        Command.of("p", new TaskChange.Start("secret", "mail", SECRET)), letter("p", 1, SECRET), letter("p", 2, SECRET),
        letter("other", 1, bytes("m")), Command.of("p", new OutboxChange.Send("q", bytes("m"), 0)));
    assertThat(spacesWithTheSecret()).containsExactly("01", "03", "04", "07", "0b", "0c", "12", "13", "16");

    apply(NOW_MS, reply("p", "2", SECRET), letter("p", 3, SECRET),
        Command.of("p", new OutboxChange.EndDeadLetter(2, false)), erase("p"));
    assertThat(replyTo("p", bytes("2"))).isEqualTo(Buffer.buffer());
    step(ErasureStep.SWEEP);
    assertThat(store.erasures()).map(OpenErasure::purgeIndex).containsExactly(index);
    assertThat(spacesWithTheSecret()).isEmpty();
    assertThat(store.outboxTotals()).isEqualTo(new OutboxTotals(1, 0, 1));
    complete();
    assertThat(replyTo("p", bytes("2"))).isEqualTo(Buffer.buffer());
    apply(LogEntry.expire(FeatureLevel.NEWEST, 2 * HOUR_MS, 10));
    assertThat(replyTo("p", bytes("2"))).isNull();
  }

  @Test
  void anOpenErasureRefusesARewindOfItsPartitionAlsoInItsOwnEntry() {
    List<Command> rewinds = Stream.of("p", "q").map(name ->
        new Command(name, 0, List.of(ImportFlag.NO_OPEN_ERASURE), List.of(new Mutation.Put(SECRET, SECRET)))).toList();
    assertThat(apply(NOW_MS, erase("p"), rewinds.get(0), rewinds.get(1))).map(CommandResult::status)
        .containsExactly(CommandResult.Status.APPLIED, CommandResult.Status.REFUSED, CommandResult.Status.APPLIED);
    step(ErasureStep.SWEEP);
    reopen();
    assertThat(apply(NOW_MS, rewinds.get(0)).get(0).status()).isEqualTo(CommandResult.Status.REFUSED);
    complete();
    assertThat(apply(NOW_MS, rewinds.get(0)).get(0).status()).isEqualTo(CommandResult.Status.APPLIED);
  }

  /** One message of each kind is stored before the erasure's entry, and another is sent in that entry. */
  @Test
  void anErasureRemovesTheMessagesToItsOwnPartitionFromLevel12On() throws RocksDBException {
    Command queued = Command.of("p", new OutboxChange.Send("p", SECRET, 0));
    Command delayed = Command.of("p", new OutboxChange.Send("p", SECRET, HOUR_MS));
    apply(NOW_MS, queued, delayed, Command.of("p", new OutboxChange.Send("q", bytes("m"), 0)));
    apply(new CommandBatch(NOW_MS, List.of(new CommandBatch.Item(null, erase("p").toBytes())))
        .toBytes(FeatureLevel.LEVEL_11));
    assertThat(store.outboxTotals()).isEqualTo(new OutboxTotals(2, 1, 0));

    long last = (store.revision() + 1) * OutboxChange.MAX_MESSAGES;
    apply(NOW_MS, queued, delayed, erase("p"), Command.of("p", new OutboxChange.Send("p", bytes("later"), 0)));
    assertThat(store.outboxTotals()).isEqualTo(new OutboxTotals(2, 0, 0));
    assertThat(store.nextMessageMs()).isEqualTo(ShardStore.NEVER);
    assertThat(spacesWithTheSecret()).isEmpty();
    assertThat(apply(NOW_MS, put("p", "k", "v").with(new OutboxCondition.MarkIs("p", last).toCondition())))
        .map(CommandResult::status).containsExactly(CommandResult.Status.APPLIED);
  }

  @Test
  void laterWritesAndOtherPartitionsKeepTheirRepliesTimersAndExpiries() {
    Command timer = Command.of("p", new Mutation.SetTimer(SECRET, SECRET, HOUR_MS));
    apply(NOW_MS, putFor(HOUR_MS, "p", "k", "old"), timer, reply("other", "1", SECRET), put("other", "k", "v"));
    apply(NOW_MS, erase("p"), putFor(HOUR_MS, "p", "k", "new"), timer, reply("p", "1", SECRET),
        Command.of("other", new Mutation.Purge()));
    step(ErasureStep.SWEEP);
    assertThat(List.of(replyTo("p", bytes("1")), replyTo("other", bytes("1")))).containsOnly(SECRET);
    assertThat(List.of(text(store, "p", "k"), text(store, "other", "k"))).containsExactly("new", "v");
    assertThat(store.nextTimerMs()).isEqualTo(HOUR_MS);
    apply(LogEntry.expire(FeatureLevel.NEWEST, 2 * HOUR_MS, 10));
    assertThat(text(store, "p", "k")).isNull();
  }

  @Test
  void aReplyInASessionIsHiddenAtOnceAndThePurgeWaitsForItsExpiry() throws RocksDBException {
    Buffer id = new GeneratedId(new UUID(1, 2), 1).toBuffer();
    apply(NOW_MS, Command.of("p", new Mutation.StoreReply(id, SECRET, 15_000, 1)), erase("p"));
    reopen();
    assertThat(replyTo("p", id)).isEqualTo(Buffer.buffer());
    assertThat(store.isSweepDue()).isFalse();
    step(ErasureStep.SWEEP);
    complete();
    assertThat(store.erasures()).map(OpenErasure::isSwept).containsExactly(false);

    Buffer later = new GeneratedId(new UUID(3, 4), 1).toBuffer();
    apply(20_000, Command.of("q", new Mutation.StoreReply(later, bytes("r"), 15_000, 1)));
    assertThat(store.isSweepDue()).isTrue();
    assertThat(spacesWithTheSecret()).isEmpty();
  }

  /** The pointers of each partition share one time, and are more than a step examines. */
  @Test
  void aLongSweepSurvivesRestartsAndAnErasureThatComesMeanwhileGetsTheNextOne() throws RocksDBException {
    apply(NOW_MS, putFor(1, "late", "secret", "v"));
    apply(NOW_MS, IntStream.range(0, 25_000).mapToObj(i -> i < 3_000 ? putFor(2 * HOUR_MS, "p", "secret" + i, "v")
        : putFor(HOUR_MS, "other", "k" + i, "v")).toArray(Command[]::new));
    apply(NOW_MS, erase("p"));
    step(ErasureStep.SWEEP);
    assertThat(store.erasures()).noneMatch(OpenErasure::isSwept);
    apply(NOW_MS, erase("late"));
    reopen();
    for (int steps = 0; steps < 20 && store.isSweepDue(); steps++) {
      step(ErasureStep.SWEEP);
    }
    assertThat(store.erasures()).hasSize(2).allMatch(OpenErasure::isSwept);
    assertThat(spacesWithTheSecret()).isEmpty();
  }

  @Test
  void openAndCompleteErasuresAreBounded() {
    apply(NOW_MS, put("kept", "k", "v"));
    for (int first = 0; first <= CompleteErasure.MAX_KEPT; first += OpenErasure.MAX_OPEN) {
      apply(NOW_MS,
          IntStream.range(first, first + OpenErasure.MAX_OPEN).mapToObj(i -> erase("p" + i)).toArray(Command[]::new));
      assertThat(apply(NOW_MS, erase("kept"), Command.of("view", new Mutation.Purge()))).map(CommandResult::status)
          .containsExactly(CommandResult.Status.REFUSED, CommandResult.Status.APPLIED);
      step(ErasureStep.SWEEP);
      if (first == CompleteErasure.MAX_KEPT) {
        reopen();
      }
      complete();
    }
    assertThat(text(store, "kept", "k")).isEqualTo("v");
    assertThat(Stream.of("p999", "p1000", "view", null)).map(name -> completeOf(name).size())
        .containsExactly(0, 1, 0, 100);
  }

  @Test
  void theLastTrimReplacesForeignErasuresByOnePurgeThatAwaitsEarlierReplies() {
    long point = PartitionHash.of("own");
    Buffer id = new GeneratedId(new UUID(1, 2), 1).toBuffer();
    apply(LogEntry.setArc(FeatureLevel.NEWEST, NOW_MS, WHOLE));
    apply(NOW_MS, erase("own"), erase("foreign"));
    step(ErasureStep.SWEEP);
    apply(NOW_MS, Command.of("foreign", new Mutation.StoreReply(id, SECRET, 15_000, 1)));

    apply(LogEntry.trim(FeatureLevel.NEWEST, NOW_MS, new Arc(point, -1, 2, List.of(), List.of()), 100));
    apply(LogEntry.trim(FeatureLevel.NEWEST, NOW_MS, new Arc(point, point, 3, List.of(), List.of()), 100));
    reopen();
    step(ErasureStep.SWEEP);

    assertThat(store.erasures()).map(OpenErasure::partition, OpenErasure::isSwept)
        .containsExactly(tuple(OpenErasure.FOREIGN, false), tuple("own", true));
    apply(20_000, put("own", "k", "v"));
    assertThat(store.isSweepDue()).isTrue();
    step(ErasureStep.SWEEP);
    complete();
    assertThat(store.erasures()).isEmpty();
  }

  /** A restore applies the log to the files of an older backup, which no replica's purge has reached. */
  @Test
  void aStoreThatReplaysTheEndOfASplitsPurgeHasThatPurgeOpen() throws IOException {
    apply(LogEntry.setArc(FeatureLevel.NEWEST, NOW_MS, WHOLE));
    Path restored = root.resolve("restored");
    try (StoreSeed seed = StoreSeed.make(SHARD, root.resolve("seed"), checkpoint())) {
      seed.trim(new Arc(0, 9, 2, List.of(), List.of()), FeatureLevel.NEWEST);
      for (ErasureStep step : List.of(ErasureStep.SWEEP, new ErasureStep(List.of(-seed.index()), 0))) {
        seed.apply(1, seed.index() + 1, LogEntry.erasure(FeatureLevel.NEWEST, NOW_MS, step));
      }
      seed.leap(NOW_MS);
      seed.snapshot(restored);
    }

    assertThat(stores.open(ShardId.of(2), root.resolve("replica"), restored).erasures()).singleElement()
        .matches(OpenErasure::isOfSplit);
  }

  @Test
  void theSearchArcIsStoredFromLevel12OnAndOutlastsATrim() throws RocksDBException {
    Arc half = new Arc(0, 9, 2, List.of(), List.of());
    String bytes = "01" + "0000000000000000" + "0000000000000009" + "0000000000000002" + "00000000" + "00000000";
    assertThat(HEX.formatHex(LogEntry.setSearchArc(12, NOW_MS, half)))
        .matches("03080c" + "00000000000003e8" + ".{8}" + bytes);
    assertThat(apply(LogEntry.setSearchArc(11, NOW_MS, half)).get(0).status())
        .isEqualTo(CommandResult.Status.UNSUPPORTED);
    apply(LogEntry.setArc(11, NOW_MS, WHOLE));
    apply(LogEntry.setArc(12, NOW_MS, WHOLE));
    assertThat(store.searchArc()).isNull();

    apply(LogEntry.setSearchArc(12, NOW_MS, half));
    apply(LogEntry.trim(12, NOW_MS, new Arc(0, 4, 3, List.of(), List.of()), 100));
    reopen();

    assertThat(store.searchArc()).isEqualTo(half);
    assertThat(StoreFixture.contents(checkpoint()))
        .containsEntry("00" + HEX.formatHex(bytes("search arc").getBytes()), bytes);
  }

  @Test
  void anEntryOfLevel10ErasesNothing() {
    byte[] entry = new CommandBatch(NOW_MS, List.of(new CommandBatch.Item(null, erase("p").toBytes()))).toBytes(10);
    assertThat(List.of(entry, LogEntry.erasure(10, NOW_MS, ErasureStep.SWEEP)))
        .map(each -> apply(each).get(0).status()).containsOnly(CommandResult.Status.UNSUPPORTED);
  }

  @Test
  void writesStepsAndRecordsAreTheseBytes() throws RocksDBException {
    assertThat(HEX.formatHex(erase("p").toBytes())).isEqualTo("0100" + "0000000170" + "00000000" + "00000001" + "1a");
    assertThat(Command.of("p", new Mutation.Purge()).toBytes()).endsWith(0x1b);
    assertThat(HEX.formatHex(LogEntry.erasure(11, NOW_MS, new ErasureStep(List.of(5L), 7))))
        .matches("03070b" + "00000000000003e8" + ".{8}" + "00000001" + "0000000000000005" + "0000000000000007");
    assertThat(HEX.formatHex(ErasureLayout.value(new ErasureLayout.Sweep(3, new byte[] {0x12}))))
        .isEqualTo("01" + "0000000000000003" + "0000000112");
    apply(NOW_MS, put("p", "k", "v"), put("p", "k", "v"), erase("p"));
    step(ErasureStep.SWEEP);
    assertThat(StoreFixture.contents(checkpoint())).containsEntry("0e0000000000000003",
        "01" + "0000000170" + "01" + "0000000000000003" + "0000000000000001" + "00000000000003e8" + "0000000000000002");
    apply(LogEntry.erasure(11, 2_000, new ErasureStep(List.of(3L), 7)));
    String hash = "148de9c5a7a44d19e56cd9ae1a554bf67847afb0c58f6e12fa29ac7ddfca9940";
    assertThat(StoreFixture.contents(checkpoint())).doesNotContainKey("0e0000000000000003")
        .containsEntry("0f0000000000000003", "01" + "00000040" + HEX.formatHex(bytes(hash).getBytes())
            + HEX.toHexDigits(PartitionHash.of("p")) + "0000000000000003" + "00000000000003e8" + "00000000000007d0"
            + "0000000000000007");
  }

  @Test
  void verifyNamesAnUnreadableRecord() {
    List<FileProblem> problems = new ArrayList<>();
    StoreVerifier verifier = new StoreVerifier(problems::add, file -> true);
    apply(NOW_MS, letter("p", 1, SECRET), erase("p"));
    verifier.verify(checkpoint());
    assertThat(problems).isEmpty();
    store.onCurrent(current -> current.use("damage a record", db -> {
      NativeDb.drained(db).put(ErasureLayout.open(2), new byte[] {1, 2});
      return null;
    }));
    verifier.verify(checkpoint());
    assertThat(problems).singleElement().asString().contains("the record of an erasure is unreadable");
  }
}

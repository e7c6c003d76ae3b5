package io.borough.verticles.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Payload;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.WriteId;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.UnitTest;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.cli.Run;
import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.kit.RandomMarkers;
import io.borough.verticles.storage.feed.FeedRecord;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays logs whose times are exact. */
@UnitTest
class PartitionReplayTest {
  private static final long START_MS = 1_000;

  @TempDir
  private Path folder;

  @TempDir
  private Path scratch;

  private ScriptedLog log;

  @BeforeEach
  void begin() throws IOException {
    log = new ScriptedLog(folder);
    log.backup(START_MS);
  }

  @AfterEach
  void leavesNoScratchFiles() {
    log.close();
    assertThat(scratch).isEmptyDirectory();
  }

  private static Command put(String partition, String key, String value) {
    return Command.of(partition, new Mutation.Put(Buffer.buffer(key), Buffer.buffer(value)));
  }

  private PartitionReplay open(long timeMs) throws IOException {
    return PartitionReplay.open(log.target(), log.id(), "p", timeMs, scratch, bytes -> { });
  }

  private static Map<String, String> stateOf(PartitionReplay replay) {
    Map<String, String> state = new HashMap<>();
    replay.export(line -> {
      if (line instanceof ExportLine.Entry entry) {
        state.put(entry.key().toString(), entry.value().toString());
      }
    });
    return state;
  }

  private Map<String, String> stateAt(long timeMs) throws IOException {
    try (PartitionReplay replay = open(timeMs)) {
      return stateOf(replay);
    }
  }

  private List<AppliedWrite> history() throws IOException {
    List<AppliedWrite> writes = new ArrayList<>();
    try (PartitionReplay replay = open(START_MS)) {
      replay.advance(PartitionReplay.END, writes::add);
    }
    return writes;
  }

  @Test
  void aTimeHasAllWritesOfItsMillisecondAlsoBeyondACutAndNoLaterOne() throws IOException {
    log.write(2_000, put("p", "a", "1"), put("p", "b", "1"));
    log.backup(2_000);
    log.write(2_000, put("p", "c", "1"));
    log.moment(2_000);
    log.append(null);
    log.write(2_000, put("p", "a", "2"));
    log.write(2_001, put("p", "a", "3"));
    log.moment(3_000);
    log.moment(9_000); // of an idle shard

    assertThat(stateAt(1_999)).isEmpty();
    try (PartitionReplay replay = open(2_000)) {
      assertThat(stateOf(replay)).isEqualTo(Map.of("a", "2", "b", "1", "c", "1"));
      replay.advance(8_000, write -> { });
      assertThat(stateOf(replay)).containsEntry("a", "3");
      assertThat(replay.timeMs()).isEqualTo(8_000);
    }
  }

  @Test
  void onlyThePartitionsWritesThatTookEffectAreTold() throws IOException {
    UUID session = UUID.randomUUID();
    log.append(ScriptedLog.entry(2_000, WriteId.registering(session), new Command.Builder("p").build()));
    byte[] repeated = ScriptedLog.entry(2_000, new WriteId(session, 1, 1), put("p", "a", "1"));
    log.append(repeated);
    log.append(repeated);
    Mutation brief = new Mutation.PutExpiring(Buffer.buffer("brief"), Buffer.buffer(), 10);
    log.write(3_000, put("p", "a", "refused").with(new Command.Condition(Buffer.buffer("a"), 77)),
        Command.of("other", brief), Command.of("p", brief));
    log.append(LogEntry.expire(ScriptedLog.LEVEL, 4_000, 10));
    log.moment(5_000);

    assertThat(history()).map(write -> write.revision() + " at " + write.timeMs() + " "
            + write.expired().stream().map(FeedRecord.Expired::key).toList())
        .containsExactly("1 at 2000 []", "3 at 3000 []", "4 at 4000 [brief]");
  }

  @Test
  void anEntrysOwnDateIsItsTimeAndEndsNoTimeToLive() throws IOException {
    log.write(2_000, Command.of("p", new Mutation.PutExpiring(Buffer.buffer("a"), Buffer.buffer("1"), 1_000)));
    log.append(EntryDate.add(ScriptedLog.entry(0, null, put("p", "b", "2")), 50_000));
    log.append(EntryDate.add(LogEntry.expire(ScriptedLog.LEVEL, 2_500, 10), 51_000));
    log.moment(60_000);

    assertThat(history()).map(AppliedWrite::timeMs).containsExactly(2_000L, 50_000L);
    assertThat(stateAt(49_999)).containsOnlyKeys("a");
    assertThat(stateAt(55_000)).containsOnlyKeys("a", "b");
  }

  @Test
  void timesAreThoseOfTimersAndAWriteIsFoundAtItsTimeAlthoughTheLagHasFallen() throws IOException {
    log.append(LogEntry.setClockLag(ScriptedLog.LEVEL, 2_000, 50_000));
    log.write(2_000, put("p", "a", "1"));
    log.append(LogEntry.setClockLag(ScriptedLog.LEVEL, 2_100, 49_000));
    log.write(2_200, put("p", "a", "2"));
    log.moment(60_000);

    assertThat(history()).map(AppliedWrite::timeMs).containsExactly(52_000L, 52_000L);
    assertThat(stateAt(51_999)).isEmpty();
    assertThat(stateAt(52_000)).containsEntry("a", "2");
  }

  private void recordErasure(String partition, long revision) {
    log.target().erasures().add(log.id(), new ErasureRecord(PartitionHash.of(partition),
        ErasureRecord.hashOf(partition), revision, 3_000, ErasureRecord.PURGING));
  }

  private int restore(long timeMs) throws IOException {
    Restore restore = new Restore(log.target(), log.target().log().chain(log.id()).toMoment(timeMs), bytes -> { });
    restore.into(folder.resolve("data"), "borough");
    return restore.erased().partitions();
  }

  @Test
  void aViewIsNotReadFromABackupThatMayHaveErasedRows() throws IOException {
    log.write(2_000, put(".view/names", "p", "secret"));
    log.backup(2_500);
    log.target().erasures().add(log.id(),
        new ErasureRecord(PartitionHash.of("p"), ErasureRecord.hashOf("p"), 2, 3_000, log.id().number()));
    log.write(3_000, put(".view/names", "p", ""));
    log.backup(4_000);

    assertThatThrownBy(() -> PartitionReplay.open(log.target(), log.id(), ".view/names", 2_600, folder,
        bytes -> { }).close())
        .hasMessageContaining("rows of an erased partition");
    try (PartitionReplay later =
        PartitionReplay.open(log.target(), log.id(), ".view/names", PartitionReplay.END, folder, bytes -> { })) {
      assertThat(later.export(line -> { }).entries()).isOne();
    }
  }

  @Test
  void onlyWhatWasWrittenAfterAnErasureIsReadOrRestored() throws IOException {
    RandomMarkers markers = new RandomMarkers();
    log.write(2_000, put("p", markers.of("key"), markers.of("value")));
    log.backup(2_500);
    recordErasure("p", log.write(3_000, Command.of("p", new Mutation.Erase())));
    log.write(4_000, put("p", "a", markers.of("later")));
    log.moment(5_000);

    assertThatThrownBy(() -> stateAt(2_999)).hasMessageContaining("was erased at 1970-01-01T00:00:03Z");
    assertThat(stateAt(4_000)).containsOnlyKeys("a");
    assertThat(history()).map(AppliedWrite::timeMs).containsExactly(3_000L, 4_000L);
    String from = "--from=" + folder.resolve("target");
    assertThat(Run.of("history", "p", from).err()).contains("warning: the partition was erased");
    assertThat(Run.of("history", "p", from, "--since=1970-01-01T00:00:03Z").err()).contains(": 1")
        .doesNotContain("warning");
    assertThat(restore(5_000)).isZero();
    assertThat(markers.in(folder.resolve("target/files"))).containsOnlyKeys("key", "value");
    assertThat(markers.in(folder.resolve("data"))).containsOnlyKeys("later");
  }

  /** The target knows only of the erasure of p, which comes after the search's end. */
  @Test
  void aSearchNamesAnErasedPartitionOnlyForItsLaterWrites() throws IOException {
    log.write(2_000, put("p", "a", "1"), put("q", "a", "1"), put("r", "a", "1"));
    log.write(3_000, Command.of("q", new Mutation.Erase()), Command.of("r", new Mutation.Erase()), put("r", "a", "2"));
    recordErasure("p", log.write(4_000, Command.of("p", new Mutation.Erase())));
    log.moment(5_000);

    assertThat(Run.of("history", "*", "--from=" + folder.resolve("target"), "--scratch=" + scratch, "-o", "json",
        "--until=1970-01-01T00:00:03Z").out().replace("1970-01-01T00:00:", ""))
        .isEqualTo("{\"partition\":\"r\",\"first\":\"03.000Z\",\"last\":\"03.000Z\",\"writes\":1}\n");
  }

  @Test
  void theSumsOfMorePartitionsThanTheHeapHoldsAreMergedFromFiles() throws IOException {
    WriteCounts counts = new WriteCounts(scratch, 2);
    for (int i = 0; i < 300; i++) {
      counts.add(new Written("p" + i % 3, i, i, 1, i % 3 == 2 && i > 290 ? 9 : 0));
    }
    List<Written> sums = new ArrayList<>();
    counts.drainTo(sums::add);

    assertThat(sums).containsExactly(new Written("p0", 0, 297, 100, 0), new Written("p1", 1, 298, 100, 0),
        new Written("p2", 293, 299, 3, 9));
  }

  @Test
  void aRestoreErasesAPartitionThatHasOnlyAStalePointerAndMoreThanAShardAdmitsAtOnce() throws IOException {
    List<String> names = IntStream.range(0, OpenErasure.MAX_OPEN).mapToObj(i -> "open/" + i).toList();
    log.write(2_000, names.stream().map(name -> Command.of(name, new Mutation.Erase())).toArray(Command[]::new));
    log.write(2_000, Command.of("p", new Mutation.PutExpiring(Buffer.buffer("a"), Buffer.buffer(), 60_000)));
    long revision = log.write(2_000, Command.of("p", new Mutation.Drop()), put("q", "a", "1"), put("kept", "a", "1"));
    log.moment(2_500);
    List.of("p", "q", "absent").forEach(name -> recordErasure(name, revision + 1));

    assertThat(restore(2_500)).isEqualTo(2);
  }

  private static Command send(String sender, String receiver, String text, long delayMs) {
    return Command.of(sender, new OutboxChange.Send(receiver, messageOf(text), delayMs));
  }

  private static Buffer messageOf(String text) {
    return new StoredMessage(StoredMessage.encode(Payload.of(text)), null, null, 0, null, null).toBuffer();
  }

  /** Only others have anything of the partition "empty". The restored moment has the erasure of "early". */
  @Test
  void aRestoreDropsTheMessagesAndRepliesOfLaterErasuresFromItsFiles() throws IOException {
    RandomMarkers markers = new RandomMarkers();
    recordErasure("early", log.write(2_000, Command.of("early", new Mutation.Erase())));
    Buffer refusal = new StoredMessage.Refusal(7, new HandlerRefusal(409, "NO", "no", null), "not undone").toBuffer();
    Buffer request = new GeneratedId(new UUID(1, 2), 1).toBuffer();
    long revision = log.write(2_000, send("p", "p", markers.of("to itself"), 60_000),
        send("p", "a", markers.of("from it"), 0), send("b", "empty", markers.of("to it"), 0),
        send("b", "empty", markers.of("delayed"), 60_000), send("b", "a", markers.of("of others"), 0),
        send("a", "early", markers.of("after the erasure"), 60_000),
        Command.of("c", new OutboxChange.AddDeadLetter(7, "empty", messageOf(markers.of("letter")), refusal)),
        Command.of("p", new Mutation.StoreReply(Buffer.buffer("id"), Buffer.buffer(markers.of("reply")), 60_000)),
        Command.of("empty", new Mutation.StoreReply(request, Buffer.buffer(markers.of("in a session")), 60_000, 1)));
    log.moment(2_500);
    List.of("p", "empty").forEach(name -> recordErasure(name, revision + 1));
    String data = "--data=" + folder.resolve("data");

    assertThat(Run.of("restore", "--from=" + folder.resolve("target"), data).out())
        .contains("were erased: 1\n", "erased partitions dropped: 5\n", "are named): a, b, c\n");
    assertThat(markers.in(folder.resolve("data"))).containsOnlyKeys("of others", "after the erasure");
    assertThat(Run.of("verify", data).out()).contains(" 0 problems");
  }

  /** The sender stays in the parent, whose revision is below those of both erasures in the child. */
  @Test
  void theShardOfItsReceiverDecidesWhetherAMessagePrecedesAnErasure() throws IOException {
    RandomMarkers markers = new RandomMarkers();
    Map<Boolean, List<String>> names = IntStream.range(0, 20).mapToObj(i -> "p" + i)
        .collect(Collectors.partitioningBy(name -> PartitionHash.of(name) < 0));
    String sender = names.get(false).get(0);
    String early = names.get(true).get(0);
    String late = names.get(true).get(1);
    log.append(LogEntry.setArc(ScriptedLog.LEVEL, 2_000, new Arc(0, -1, 1, List.of(), List.of())));
    log.split(2_000, 1, Long.MIN_VALUE);
    log.choose(1).write(2_000, send(sender, early, markers.of("kept"), 0), send(sender, late, markers.of("gone"), 0));
    long revision = log.choose(2).write(2_000, put(late, "a", "1"), put(late, "b", "1"),
        Command.of(early, new Mutation.Erase()));
    log.moment(2_500);
    recordErasure(early, revision);
    recordErasure(late, revision + 1);

    assertThat(restore(2_500)).isOne();
    assertThat(markers.in(folder.resolve("data"))).containsOnlyKeys("kept");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void missingEntriesAreNamed(int missing) throws IOException {
    log.write(2_000, put("p", "a", "1"));
    log.write(2_000, put("p", "a", "2"));
    log.pending().subList(0, missing).clear();
    Moment moment = log.moment(3_000);

    assertThatThrownBy(() -> stateAt(3_000))
        .hasMessageContainingAll(moment.id().manifest(), "entries 3 to " + (missing + 1) + " are missing");
  }

  @Test
  void anIntactLogThatLeadsToAnotherStateIsRefused() throws IOException {
    log.write(2_000, put("p", "a", "1"));
    log.pending().set(1, new LogFile.Entry(1, 3, ScriptedLog.entry(2_000, null, put("p", "a", "2"))));
    Moment moment = log.moment(3_000);

    assertThatThrownBy(() -> stateAt(3_000)).hasMessageContainingAll(moment.id().manifest(), "another digest");
  }
}

package io.borough.verticles.storage;

import static io.borough.verticles.storage.OutboxStoreTest.MESSAGE;
import static io.borough.verticles.storage.OutboxStoreTest.problemsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.TaskCondition;
import io.borough.impl.message.ExportItem;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.task.TaskMessages.FindTask;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.statemachine.task.TaskTotals;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.inventory.ExportCursor;
import io.borough.verticles.storage.rocks.NativeDb;
import io.borough.verticles.storage.task.TaskQueries;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;

/** What messages and tasks ask of RocksDB, and what a crash leaves of those that are only in a journal. */
@UnitTest
class JournalTest extends OpenStore {
  private static final int PAIRS = 100;
  private static final Command SEND = Command.of("p", new OutboxChange.Send("r", MESSAGE, 0));
  private static final Command START = Command.of("p", new TaskChange.Start("k", "n", Buffer.buffer("in")));

  /** Applies an entry with a command for each pair, and returns the revision of the first. */
  private long applyEach(int level, IntFunction<Command> commands) {
    long first = store.revision() + 1;
    List<CommandBatch.Item> items =
        IntStream.range(0, PAIRS).mapToObj(i -> new CommandBatch.Item(null, commands.apply(i).toBytes())).toList();
    assertThat(apply(new CommandBatch(1, items).toBytes(level))).allMatch(each -> each.status() == Status.APPLIED);
    return first;
  }

  /** Has each sender make a transfer to a receiver that is new to it, in three entries. */
  private void transfer(int level, String to) {
    long sent = applyEach(level, i -> StoreFixture.put("from" + i, "balance", "0")
        .with(new OutboxCondition.HoldsAtMost(9).toCondition())
        .withLast(List.of(new OutboxChange.Send(to + i, MESSAGE, 0))));
    applyEach(level, i -> StoreFixture.put(to + i, "balance", "1")
        .with(new OutboxCondition.MarkIs("from" + i, 0).toCondition())
        .withLast(List.of(new OutboxChange.SetMark("from" + i, (sent + i) * OutboxChange.MAX_MESSAGES))));
    applyEach(level,
        i -> Command.of("from" + i, new OutboxChange.RemoveArrived(to + i, (sent + i) * OutboxChange.MAX_MESSAGES)));
  }

  /** Two of the writes are the balances, and one is the mark. What exceeds the hundreds belongs to the entries. */
  @ParameterizedTest
  @CsvSource({"11, 905", "12, 309"})
  void aHundredTransfersCostTheseWritesAndOneReadEach(int level, long expected) {
    StoreCounts counts = new StoreCounts(stores, SHARD);
    transfer(level, "warm");
    store.settle(JournalLayout.values());
    long writes = counts.writes();
    long reads = counts.readsOfThread();

    transfer(level, "to");
    store.settle(JournalLayout.values());

    assertThat(counts.writes() - writes).as("writes").isEqualTo(expected);
    assertThat(counts.readsOfThread() - reads).as("reads").isEqualTo(PAIRS);
  }

  @ParameterizedTest
  @CsvSource({"11, false, 804", "12, true, 806", "12, false, 9"})
  void aHundredTasksCostTheseWrites(int level, boolean leads, long expected) {
    store.onTasks(leads ? added -> { } : null);
    applyEach(level, i -> StoreFixture.put("p" + i, "k", "v"));
    StoreCounts counts = new StoreCounts(stores, SHARD);
    long writes = counts.writes();

    long started = applyEach(level, i -> Command.of("p" + i, new TaskChange.Start("k", "n", MESSAGE)));
    applyEach(level, i -> Command.of("p" + i, new TaskChange.Cancel("k"))
        .with(new TaskCondition.IsStarted("k", (started + i) * TaskChange.MAX_NUMBERED).toCondition()));
    store.settle(JournalLayout.values());

    assertThat(counts.writes() - writes).isEqualTo(expected);
  }

  private Path crashed(String name) {
    return StoreFixture.crashed(store, root.resolve(name));
  }

  private List<String> journals(Path folder) throws RocksDBException {
    return StoreFixture.contents(folder).entrySet().stream().map(Object::toString).filter(each -> each.startsWith("10"))
        .toList();
  }

  @Test
  void theRecordsOfAJournalAreTheseBytes() throws RocksDBException {
    apply(256, Command.of("p", new OutboxChange.Send("r", Buffer.buffer("m"), 0)));
    apply(256, Command.of("p", new OutboxChange.RemoveArrived("r", 1_024)));
    String name = HexFormat.of().toHexDigits(PartitionHash.of("p")) + "0001 70";
    String count = " 0000000c 09" + name;
    String message = " 00000017 05" + name + "0001 72 0000000000000400 ";
    String queue = " 0000000f 0a" + name + "0001 72 ";
    String totals = " 00000007 00 6f7574626f78 00000018 ";
    String none = "0000000000000000";

    assertThat(journals(crashed("bytes"))).containsExactly(
        ("10 01 00000000 =" + count + "00000011 01 0000000000000001 0000000000000001"
            + message + "00000012 02 0000000000000001 0000000000000100 6d"
            + queue + "00000025 02 0000000000000001" + none + "0000000000000400 0000000000000400 00000000"
            + totals + "0000000000000001" + none + none).replace(" ", ""),
        ("10 01 00000001 =" + message + "ffffffff" + queue + "ffffffff" + count + "ffffffff"
            + totals + none + none + none).replace(" ", ""));
  }

  @Test
  void aCrashLosesNoMessageAndNoTask() throws RocksDBException {
    apply(1, SEND, SEND, START);
    apply(1, Command.of("p", new OutboxChange.RemoveArrived("r", 1_024)));
    Path crashed = crashed("crashed");
    assertThat(journals(crashed)).hasSize(3).last().asString().startsWith("100200000000=");
    assertThat(problemsOf(crashed)).isEmpty();
    store.checkpoint(root.resolve("expected"));

    store.install(crashed);

    assertThat(store.outboxTotals().queued()).isOne();
    assertThat(store.taskTotals()).isEqualTo(Map.of("n", new TaskTotals(1, 0)));
    assertThat(TaskQueries.find(store, new FindTask(SHARD, "p", "k")).task()).isNotNull();
    store.checkpoint(root.resolve("found"));
    assertThat(journals(root.resolve("found"))).isEmpty();
    assertThat(StoreFixture.contents(root.resolve("found"))).isEqualTo(StoreFixture.contents(root.resolve("expected")));
  }

  @Test
  void anExportCountsWhatIsInTheJournals() {
    apply(1, SEND, SEND, START);
    ExportCursor export = store.export(new ExportOpen(SHARD, "p", 9, true, false), 1 << 20, null);
    assertThat(export.page(0, null).entries()).containsExactly(new ExportItem.Summary(0, 2, 1).toItem());
    export.close();
  }

  @Test
  void aJournalSettlesWhenItsEntriesOrItsMemoryReachTheirBound() {
    List<Long> settledAt = new ArrayList<>();
    Command large = Command.of("p", new OutboxChange.Send("r", Buffer.buffer(new byte[300_000]), 0));
    while (index < 1_027) {
      apply(1, index < 2 ? large : SEND);
      if (store.memory().isSettled(JournalLayout.OUTBOXES)) {
        settledAt.add(index);
      }
    }
    assertThat(settledAt).containsExactly(2L, 1_027L);
  }

  @Test
  void verifyFindsARecordOfAJournalThatIsMissingOrCut() {
    apply(1, SEND);
    apply(1, SEND);
    byte[] first = JournalLayout.OUTBOXES.key(0);
    store.onCurrent(current -> current.use("cut", db -> {
      NativeDb.drained(db).put(first, new byte[] {0, 0, 0, 2, 5});
      return null;
    }));
    assertThat(problemsOf(crashed("cut"))).singleElement().asString().contains("a journal cannot be read");
    store.onCurrent(current -> current.use("remove", db -> {
      NativeDb.drained(db).delete(first);
      return null;
    }));
    assertThat(problemsOf(crashed("missing"))).singleElement().asString().contains("a journal lacks its record 0");
  }
}

package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.StorageException;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.TaskChange.Cancel;
import io.borough.impl.command.TaskChange.NoteFailure;
import io.borough.impl.command.TaskChange.Start;
import io.borough.impl.command.TaskChange.StoreOutcome;
import io.borough.impl.command.TaskCondition;
import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.impl.message.task.TaskMessages.DueTasks;
import io.borough.impl.message.task.TaskMessages.DueTasksRequest;
import io.borough.impl.message.task.TaskMessages.FindTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.statemachine.task.QueueChanges;
import io.borough.verticles.statemachine.task.TaskOutcome;
import io.borough.verticles.statemachine.task.TaskTotals;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.NativeDb;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.borough.verticles.storage.task.TaskQueries;
import io.borough.verticles.storage.task.TaskVerifier;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** The bytes of tasks in the log and in a store, and what their changes do. */
@UnitTest
class TaskStoreTest extends OpenStore {
  private static final HexFormat HEX = HexFormat.of();
  private static final Command START = Command.of("p", new Start("k", "n", Buffer.buffer("in")));
  private static final long STARTED = 1_024; // the number of a start at revision 1

  private static String hex(String spaced) {
    return spaced.replace(" ", "");
  }

  private static Command failure(long started, boolean ended, int failures) {
    return Command.of("p", new NoteFailure("k", started, ended, failures, "x", 500));
  }

  /** Returns the records of tasks as key=value, with # for the hash of the partition p. */
  private List<String> records() {
    String hash = HEX.formatHex(KeyLayout.prefix("p"), 1, 9);
    store.settle(JournalLayout.TASKS);
    return store.onCurrent(current -> current.use("read", db -> {
      List<String> found = new ArrayList<>();
      try (RocksIterator each = db.newIterator()) {
        for (each.seek(KeySpace.TASK.prefix()); each.isValid(); each.next()) {
          found.add((HEX.formatHex(each.key()) + "=" + HEX.formatHex(each.value())).replace(hash, "#"));
        }
      }
      return found;
    }));
  }

  private String problem() {
    store.settle(JournalLayout.TASKS);
    return store.onCurrent(current -> current.use("verify", TaskStoreTest::problemOf));
  }

  private static String problemOf(ReadableDb db) throws RocksDBException {
    try {
      new TaskVerifier(db).verify();
      return null;
    } catch (StorageException e) {
      return e.getMessage();
    }
  }

  private StoredTask task() {
    return TaskQueries.find(store, new FindTask(SHARD, "p", "k")).task();
  }

  @Test
  void changesAndConditionsHaveTheseBytes() {
    Command command = new Command("p", 0,
        List.of(new TaskCondition.IsStarted("k", 5).toCondition(),
            new TaskCondition.Fit(9, List.of("k")).toCondition()),
        List.of(new Start("k", "n", Buffer.buffer("in")), new Cancel("k"), new StoreOutcome("k", 5, Buffer.buffer("o")),
            new NoteFailure("k", 5, true, 2, "x", 7)));
    assertThat(HEX.formatHex(command.toBytes())).isEqualTo(hex("01 00 00000001 70 00000002"
        + " 0000000d 00000001 6b 0000000000000005 fffffffffffffff9"
        + " 0000000d 00000009 00000001 00000001 6b fffffffffffffff8 00000004"
        + " 14 00000001 6b 00000001 6e 00000002 696e  15 00000001 6b  16 00000001 6b 0000000000000005 00000001 6f"
        + " 17 00000001 6b 0000000000000005 01 00000002 00000001 78 0000000000000007"));
    assertThat(EncodedCommand.checked(command.toBytes()).level()).isEqualTo(10);
    assertThat(HEX.formatHex(TaskOutcome.ofFailure(3, "R", "x").toBuffer().getBytes()))
        .isEqualTo(hex("01 00000003 01 000001f4 00000001 52 00000001 78 ffffffff"));
  }

  /** Another id would have the outside world do a stored task a second time after an upgrade. */
  @Test
  void aTaskHasTheseRecordsAndThisId() {
    apply(0x1000, START);
    assertThat(records()).containsExactly(
        hex("0b # 0001 70 = 01 0000000000000001 0000000000000001"),
        hex("0b # 0001 70 6b = 02 0000000000000001 0000000000001000 0000000000000400 00000001 6e 0000000000000400"
            + " 0000000000001000 00 00000000 ffffffff"),
        hex("0c # 0001 70 6b = 01 0000000000000001 696e"),
        hex("16 01 6e 0000000000001000 0000000000000400 = 0b # 0001 70 6b"),
        hex("17 01 6e = 0000000000000001 0000000000000000"));
    assertThat(TaskRules.idOf(task())).isEqualTo("3e7f2ff8ef83160cdc82330ddab6ee1ba9332175771757080000000000000400");
  }

  @Test
  void aTaskWithACauseHasTheseBytesAndThisIdFromLevel12On() {
    Command start = Command.of("p", new Start("k", "n", Buffer.buffer("in"), new Cause(1, 2)));
    assertThat(HEX.formatHex(start.toBytes()))
        .endsWith(hex("1d 00000001 6b 00000001 6e 00000002 696e 0000000000000001 0000000000000002"));
    assertThat(EncodedCommand.checked(start.toBytes()).level()).isEqualTo(12);
    apply(0x1000, start);
    assertThat(records().get(1)).endsWith(hex("00 00000000 ffffffff 0000000000000001 0000000000000002"));
    apply(0x1000, failure(STARTED, false, 1));
    assertThat(TaskRules.idOf(task())).isEqualTo("5c872f9d529f949df099f02df5141d3a9155dd4ce4cea4a8802ffb5623369dbf");
  }

  @Test
  void aLeadersChangeCountsOnceAndOnlyForItsTaskAndPhase() {
    apply(1_000, START, failure(STARTED, false, 10));
    StoredTask failed = task();
    assertThat(store.taskTotals()).isEqualTo(Map.of("n", new TaskTotals(1, 1)));
    assertThat(failed.position().atMs()).isEqualTo(1_500);
    apply(2_000, failure(STARTED, false, 10), failure(STARTED + 1, false, 11), failure(STARTED, true, 11),
        Command.of("p", new StoreOutcome("k", STARTED + 1, Buffer.buffer("of another"))));
    assertThat(task()).isEqualTo(failed);
    apply(2_000, Command.of("p", new StoreOutcome("k", STARTED, Buffer.buffer("first"))),
        Command.of("p", new StoreOutcome("k", STARTED, Buffer.buffer("second"))), failure(STARTED, false, 11));
    assertThat(TaskQueries.find(store, new FindTask(SHARD, "p", "k")).outcome()).hasToString("first");
    assertThat(store.taskTotals()).isEqualTo(Map.of("", new TaskTotals(1, 0)));
    assertThat(problem()).isNull();
  }

  @Test
  void theTurnOfAResultIsRefusedASecondTimeAndForATaskThatWasStartedAgain() {
    Command ending = Command.of("p", new Cancel("k")).with(new TaskCondition.IsStarted("k", STARTED).toCondition());
    assertThat(apply(1_000, START, ending, ending, START, ending)).extracting(CommandResult::status)
        .containsExactly(Status.APPLIED, Status.APPLIED, Status.REFUSED, Status.APPLIED, Status.REFUSED);
  }

  @Test
  void aDropLeavesNoRecordOfStoredTasksNorOfThoseInItsOwnEntry() {
    apply(1_000, START, Command.of("p", new Start("other", "m", Buffer.buffer())));
    apply(1_000, START, Command.of("p", new Start("new", "n", Buffer.buffer())),
        Command.of("p", new Command.Mutation.Drop()));
    assertThat(records()).isEmpty();
    assertThat(store.taskTotals()).isEmpty();
  }

  @Test
  void theVerifierFindsEachMissingRecord() {
    apply(1_000, START);
    String hash = HEX.formatHex(KeyLayout.prefix("p"), 1, 9);
    for (String record : records()) {
      String[] parts = record.replace("#", hash).split("=");
      assertThat(problem()).isNull();
      String found = store.onCurrent(current -> current.use("damage", db -> {
        NativeDb.drained(db).delete(HEX.parseHex(parts[0]));
        String seen = problemOf(db);
        NativeDb.drained(db).put(HEX.parseHex(parts[0]), HEX.parseHex(parts[1]));
        return seen;
      }));
      assertThat(found).as(record).isNotNull();
    }
  }

  /** The leader begins a reported task without a read, and reads a queue only from its reported position on. */
  @Test
  void anEntryReportsItsRemainingNewTasksUpToABoundAndThePositionOfTheOthers() {
    List<QueueChanges> reports = new ArrayList<>();
    store.onTasks(reports::add);

    apply(1, Command.of("gone", new Start("k", "n", Buffer.buffer("x"))), Command.of("gone", new Cancel("k")), START,
        Command.of("large", new Start("k", "n", Buffer.buffer(new byte[128 << 10]))),
        Command.of("last", new Start("k", "n", Buffer.buffer())));

    List<DueTask> stored =
        TaskQueries.due(store, new DueTasksRequest(SHARD, "n", TaskPosition.FIRST, Long.MAX_VALUE, 9)).tasks();
    assertThat(stored).map(due -> due.task().partition()).containsExactly("p", "large", "last");
    assertThat(reports).hasSize(1);
    assertThat(reports.get(0).started()).containsExactly(stored.get(0));
    assertThat(reports.get(0).added()).isEqualTo(Map.of("n", stored.get(1).task().position()));
  }

  /** The inputs are empty, so only the names can end the page. */
  @Test
  void aPageOfDueTasksEndsAtAMegabyteOfNames() {
    for (int i = 0; i < 1_000; i++) {
      apply(1, Command.of(i + "p".repeat(500), new Start("k", "n", Buffer.buffer())));
    }

    DueTasks page = TaskQueries.due(store, new DueTasksRequest(SHARD, "n", TaskPosition.FIRST, Long.MAX_VALUE, 1_000));

    assertThat(page.next()).isNotEqualTo(TaskPosition.END);
    assertThat(page.tasks()).hasSizeBetween(500, 900);
  }
}

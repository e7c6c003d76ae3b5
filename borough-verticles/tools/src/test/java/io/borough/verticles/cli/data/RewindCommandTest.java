package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Cron;
import io.borough.DeadLetter;
import io.borough.Migration;
import io.borough.OutboxMessage;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.TaskInfo;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.error.HandlerException;
import io.borough.impl.flow.PullStream;
import io.borough.impl.node.AbstractNode;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cluster.lives.DataFiles;
import io.borough.verticles.gateway.RawHttp;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rewinds partitions of a node whose batches are small, and which makes a moment only when it is asked to. */
@NodeTest
class RewindCommandTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Buffer KEY = buffer("k");

  @TempDir
  private static Path shared;

  private static LocalCluster cluster;
  private static Borough node;

  @TempDir
  private Path folder;

  @TempDir
  private Path scratch;

  private Path target = shared.resolve("backups");
  private Borough serving = node;
  private String token = "";
  private Runnable afterPlan = () -> { };

  /** A wallet that counts euros in version 0, and cents in version 1. */
  public interface Wallet {
    Future<Long> add(long amount);
  }

  private static final class WalletActor extends ServiceActor implements Wallet {
    private final Value<Long> cents = declareValue("cents", Long.class, 0L);

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      return migration.takeValue("euros", Long.class, euros -> cents.set(100 * euros));
    }

    @Override
    public Future<Long> add(long amount) {
      cents.set(cents.get() + amount);
      return Future.succeededFuture(cents.get());
    }
  }

  /** Sets the timer that a request names. */
  private static final class OwnedTimers extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.setTimer(turn.payload().<String>body(), Duration.ofDays(1), null);
      return Future.succeededFuture(Payload.of(null));
    }
  }

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(shared).withShards(2);
    BoroughOptions options = cluster.options(0).setHttpPort(0).setMaxValueBytes(64 << 10).setMaxBatchBytes(128 << 10);
    options.getBackup().setTo(shared.resolve("backups").toString()).setLogEveryMs(3_600_000);
    node = cluster.add(options);
    node.task("hangs", new TaskOptions(), task -> Promise.<Payload>promise().future());
    node.turns("sink", turn -> Future.succeededFuture());
    node.turns("busy/*", turn -> {
      turn.send("sink", Payload.of("hi"));
      turn.startTask(turn.payload().body(), "hangs", null);
      return Future.succeededFuture();
    });
    node.deployActor("owned/*", OwnedTimers::new, new ActorOptions());
    node.view("values", 1, "seen/*", (partition, entry) -> List.of(ViewRow.of(entry.value(), "")));
    await(node.deployService("wallet/*", Wallet.class, WalletActor::new, new ActorOptions().setVersion(1)));
    await(node.admin().backup());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void leavesNoScratchFiles() {
    assertThat(scratch).isEmptyDirectory();
  }

  private Path undo() {
    return folder.resolve("undo.jsonl");
  }

  private Run run(String... arguments) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ByteArrayOutputStream out = new ByteArrayOutputStream() {
      @Override
      public void flush() {
        Runnable once = afterPlan;
        afterPlan = () -> { };
        once.run();
      }
    };
    int exitCode = BoroughCommand.run(Run.patient().variable("BOROUGH_FROM", target.toString())
        .variable("BOROUGH_URL", "http://127.0.0.1:" + await(serving.ring()).nodes().get(0).httpPort())
        .variable("BOROUGH_SCRATCH", scratch.toString()).variable("BOROUGH_UNDO", undo().toString())
        .variable("BOROUGH_TOKEN", token).console(out, err), arguments);
    return new Run(exitCode, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
  }

  private String done(String... arguments) {
    Run run = run(arguments);
    assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    return run.out();
  }

  private String failed(String... arguments) {
    Run run = run(arguments);
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(ExitCodes.FAILED);
    return run.out() + run.err();
  }

  /** Returns a time between the writes so far and those to come. */
  private static String now() {
    return await(node.admin().backupLog()).toString();
  }

  private void put(String partition, String value) {
    await(serving.partition(partition).put(KEY, buffer(value)));
  }

  /** Writes "good" and then "bad", and returns a time between the two. */
  private String spoil(String partition) {
    put(partition, "good");
    String time = now();
    put(partition, "bad");
    return time;
  }

  private void copyTarget() throws IOException {
    Path copy = folder.resolve("copy");
    try (Stream<Path> files = Files.walk(target)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(target.relativize(file)));
      }
    }
    target = copy;
  }

  @Test
  void feedsAndViewsSeeARewindAndItsUndoFileIsTheFormerExport() throws IOException {
    String time = spoil("seen/1");
    await(node.partition("seen/1").put(buffer("a"), buffer("added")));
    String former = done("export", "seen/1");
    List<String> changes = new CopyOnWriteArrayList<>();
    ChangeStream feed = node.partition("seen/1").changes(new ChangeOptions())
        .handler(change -> changes.add(change.kind() + " " + change.value()));
    await(feed.started());

    assertThat(done("rewind", "seen/1", "--at", time, "--dry-run"))
        .endsWith("changes:\n  delete a which is now added\n  put k = good which is now bad\n");
    assertThat(folder).isEmptyDirectory();
    done("rewind", "seen/1", "--at", time);

    Awaitility.await().atMost(PATIENCE).until(() -> changes.contains("PUT good"));
    feed.close();
    assertThat(changes).containsExactly("DELETE null", "PUT good");
    await(node.view("values").awaitCurrent(PATIENCE));
    assertThat(await(node.view("values").list(new ScanOptions())).rows()).extracting(row -> row.key().toString())
        .containsExactly("good");
    assertThat(failed("rewind", "seen/1", "--at", time)).contains("no file is overwritten");
    assertThat(undo()).hasContent(former.replace("\"version\":1", "\"version\":3"));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(undo()))).isEqualTo("rw-------");
    Files.delete(undo());
    assertThat(done("rewind", "seen/1", "--at", time)).endsWith("changes nothing\n");
    assertThat(folder).isEmptyDirectory();
  }

  private static void setTimerAs(Borough through, String principal, String id) {
    await(through.request("owned/1", Payload.of(id), new RequestOptions().setPrincipal(Principal.of(principal))));
  }

  /** Returns the partition's export with whole timers, and the revision of its entry "same". */
  private String exactState() {
    BufferSink sink = new BufferSink();
    await(((AbstractNode) serving).cluster().exportExactly("owned/1", sink, PATIENCE.toMillis()));
    return sink.text() + await(serving.partition("owned/1").getEntry(buffer("same"))).revision();
  }

  @Test
  void aRewindAndItsUndoFileWriteOnlyWhatDiffersAndKeepTimersWhole() {
    Partition owned = node.partition("owned/1");
    await(owned.put(buffer("same"), KEY, Duration.ofDays(1)));
    Stream.of("kept", "cancelled", "taken").forEach(id -> setTimerAs(node, "ada", id));
    await(owned.setCron("cron", Cron.parse("0 0 1 1 *", "UTC"), Payload.of("old")));
    String past = exactState();
    String time = now();
    await(owned.cancelTimer("cancelled"));
    Stream.of("taken", "added").forEach(id -> setTimerAs(node, "bob", id));
    await(owned.setCron("cron", Cron.parse("0 0 1 1 *", "UTC"), Payload.of("new")));
    WriteBatch many = owned.batch();
    IntStream.range(0, 300).forEach(i -> many.put(buffer("a" + i), KEY).put(buffer("z" + i), KEY));
    await(many.write());
    String present = exactState();

    assertThat(new JsonObject(done("rewind", "owned/1", "--at", time, "-o", "json").lines().findFirst().orElseThrow())
        .getJsonObject("changes").getJsonObject("counts"))
        .isEqualTo(JsonObject.of("delete", 600, "cancel-timer", 1, "set-timer", 3));
    assertThat(exactState()).isEqualTo(past);
    assertThat(done("export", "owned/1")).doesNotContain("stored");
    done("import", "owned/1", undo().toString());
    assertThat(exactState()).isEqualTo(present);
    done("import", "owned/1", undo().toString()); // nothing differs
    assertThat(exactState()).isEqualTo(present);
  }

  private String tokenOf(AccessRole... roles) throws IOException {
    String created = Tokens.create();
    Tokens.append(folder.resolve("tokens"),
        Tokens.line(created, new Grant("of " + roles.length, Set.of(roles), List.of())));
    return created;
  }

  @Test
  void onlyAnOperatorSeesAndSetsThePrincipalsOfTimers() throws IOException {
    try (LocalCluster other = new LocalCluster(folder.resolve("other")).withShards(1)) {
      String writer = tokenOf(AccessRole.WRITER);
      token = tokenOf(AccessRole.WRITER, AccessRole.OPERATOR);
      target = folder.resolve("backups");
      BoroughOptions options = other.options(0).setHttpPort(0);
      options.getBackup().setTo(target.toString());
      options.getSecurity().setTokensPath(folder.resolve("tokens").toString());
      serving = other.add(options);
      await(serving.deployActor("owned/*", OwnedTimers::new, new ActorOptions()));
      await(serving.partition("owned/1").put(buffer("same"), KEY));
      String backup = await(serving.admin().backup()).id();
      setTimerAs(serving, "ada", "added");
      String present = exactState();
      assertThat(run("rewind", "owned/1", "--backup", backup, "--force").err()).doesNotContain("also writes");

      String operator = token;
      token = writer;
      assertThat(run("import", "owned/1", undo().toString()).err()).contains("needs the role operator");
      assertThat(await(serving.partition("owned/1").timers(null, 1))).isEmpty();
      assertThat(RawHttp.ask(await(serving.ring()).nodes().get(0).httpPort(), "GET",
          "/partitions/owned%2F1/export?exact", "Authorization: Bearer " + writer).status()).isEqualTo(403);
      token = operator;
      done("import", "owned/1", undo().toString());
      assertThat(exactState()).isEqualTo(present);

      token = writer;
      Files.delete(undo());
      assertThat(failed("rewind", "owned/1", "--backup", backup, "--no-timers"))
          .contains("nothing was changed, since without the role operator", "--force");
      assertThat(await(serving.partition("owned/1").timers(null, 1))).hasSize(1);
      assertThat(undo()).doesNotExist();
      assertThat(run("rewind", "owned/1", "--backup", backup, "--force").err())
          .contains("without the role operator a rewind also writes what its plan does not list");
      assertThat(await(serving.partition("owned/1").timers(null, 1))).isEmpty();
      assertThat(undo()).content().contains("\"version\":1", "added").doesNotContain("stored");
    }
  }

  @Test
  void aTimerThatARewindRunsAgainStartsATaskWithANewId() {
    List<String> ids = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> held = new CompletableFuture<>();
    node.task("charge", new TaskOptions(), task -> {
      ids.add(task.id());
      return Promise.<Payload>promise().future();
    });
    await(node.deployActor("billed/*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        return Future.succeededFuture();
      }

      @Override
      public Future<Void> timer(Turn turn, Timer timer) {
        turn.startTask("due", "charge", null);
        return Future.fromCompletionStage(held, Vertx.currentContext());
      }
    }, new ActorOptions()));
    await(node.partition("billed/1").setTimer("bill", Instant.EPOCH, null));
    String time = now();
    held.complete(null);
    Awaitility.await().atMost(PATIENCE).until(() -> ids.size() == 1);

    assertThat(done("rewind", "billed/1", "--at", time, "--force")).contains("overdue-timer");
    Awaitility.await().atMost(PATIENCE).until(() -> ids.size() == 2);
    assertThat(ids).doesNotHaveDuplicates();
  }

  @Test
  void theActorSeesARewindAndMigratesItAgain() {
    await(node.partition("wallet/1").put(buffer(":euros"), buffer("3")));
    String time = now();
    Wallet wallet = node.service(Wallet.class, "wallet/1");
    assertThat(await(wallet.add(50))).isEqualTo(350);

    assertThat(done("rewind", "wallet/1", "--at", time)).contains("delete :/version");

    assertThat(await(wallet.add(1))).isEqualTo(301);
  }

  @Test
  void messagesAndTasksAreNamedAndNeedForce() {
    await(node.request("busy/1", Payload.of("a")));
    String time = spoil("busy/1");
    put("sink", "changed");
    await(node.request("busy/1", Payload.of("b")));
    await(node.request("busy/1", Payload.of("c")));
    awaitEmptyOutbox("busy/1");

    assertThat(failed("rewind", "sink", "--at", time)).contains("receive from busy/1");
    assertThat(failed("rewind", "busy/1", "--at", time, "--limit", "1")).contains("send to sink with hi",
        "start-task b running hangs", "and 1 more of the kind send", "cancel-task b", "--force")
        .doesNotContain("start-task c");
    assertThat(done("get", "busy/1", "k")).isEqualTo("bad");
    List<JsonObject> forced =
        done("rewind", "busy/1", "--at", time, "--force", "-o", "json").lines().map(JsonObject::new).toList();

    assertThat(forced.get(0).getJsonObject("notUndone").getJsonObject("counts"))
        .isEqualTo(JsonObject.of("send", 2, "start-task", 2, "open-tasks", 1, "lost-tasks", 1));
    assertThat(forced.get(1).getString("undo")).isEqualTo(undo().toString());
    assertThat(done("get", "busy/1", "k")).isEqualTo("good");
    assertThat(await(node.partition("busy/1").tasks(null, 9))).extracting(TaskInfo::key).containsExactly("a");
  }

  @Test
  void aChargeThatABugHasStartedIsNotMadeAfterARewind() {
    AtomicBoolean bankIsUp = new AtomicBoolean();
    Set<String> charged = ConcurrentHashMap.newKeySet();
    node.task("bank", new TaskOptions(), task -> {
      if (!bankIsUp.get()) {
        return Future.failedFuture("the bank is down");
      }
      charged.add(task.payload().body());
      return Future.succeededFuture();
    });
    await(node.deployActor("charging/*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        turn.startTask(turn.payload().body(), "bank", turn.payload());
        return Future.succeededFuture();
      }

      @Override
      public Future<Void> taskEnded(Turn turn, TaskResult result) {
        return Future.succeededFuture();
      }
    }, new ActorOptions()));
    await(node.request("charging/1", Payload.of("right")));
    String time = spoil("charging/1");
    await(node.request("charging/1", Payload.of("wrong")));

    done("rewind", "charging/1", "--at", time, "--force");
    bankIsUp.set(true);

    Awaitility.await().atMost(PATIENCE).until(() -> taskKeys("charging/1").isEmpty());
    assertThat(charged).containsExactly("right");
  }

  private static List<String> taskKeys(String partition) {
    return await(node.partition(partition).tasks(null, 9)).stream().map(TaskInfo::key).toList();
  }

  @Test
  void aTaskThatHasReplacedAnotherIsCancelledAlthoughNoEntryHasChanged() {
    await(node.request("busy/2", Payload.of("kept")));
    await(node.request("busy/2", Payload.of("replaced")));
    String backup = await(node.admin().backup()).id();
    await(node.request("busy/2", Payload.of("replaced")));
    awaitEmptyOutbox("busy/2");

    assertThat(done("rewind", "busy/2", "--backup", backup, "--dry-run")).contains("changes:\n  cancel-task replaced");
    failed("rewind", "busy/2", "--backup", backup);
    assertThat(taskKeys("busy/2")).hasSize(2);
    done("rewind", "busy/2", "--backup", backup, "--force");

    assertThat(taskKeys("busy/2")).containsExactly("kept");
  }

  private static void awaitEmptyOutbox(String partition) {
    Awaitility.await().atMost(PATIENCE).until(() -> await(node.partition(partition).outbox(null, 1)).isEmpty());
  }

  @Test
  void aRewindThatAWriteStopsCancelsNoTask() {
    String time = spoil("busy/3");
    await(node.request("busy/3", Payload.of("a")));
    afterPlan = () -> put("busy/3", "late");

    assertThat(failed("rewind", "busy/3", "--at", time, "--force")).contains("was written meanwhile");
    done("import", "busy/3", undo().toString());

    assertThat(taskKeys("busy/3")).containsExactly("a");
  }

  @Test
  void anUndoCancelsOnlyTheTasksThatBeganAfterItsRewind() throws IOException {
    await(node.request("busy/4", Payload.of("old")));
    awaitEmptyOutbox("busy/4");
    done("rewind", "busy/4", "--at", spoil("busy/4"), "--force");

    await(node.request("busy/4", Payload.of("new")));
    done("import", "busy/4", undo().toString());
    assertThat(taskKeys("busy/4")).containsExactly("old");

    await(node.request("busy/4", Payload.of("young")));
    await(node.partition("busy/4").importFrom(new ListStream<>(List.of(buffer(Files.readAllBytes(undo()))), null)));
    assertThat(taskKeys("busy/4")).containsExactly("old");
  }

  @Test
  void tasksAreComparedBeyondTheirFirstPage() {
    node.turns("crowded", turn -> {
      IntStream.range(0, 100).forEach(i -> turn.startTask(i + "é" + turn.payload().body(), "hangs", null));
      return Future.succeededFuture();
    });
    IntStream.range(0, 11).forEach(i -> await(node.request("crowded", Payload.of("old" + i))));
    String time = spoil("crowded");
    await(node.request("crowded", Payload.of("new")));

    assertThat(done("rewind", "crowded", "--at", time, "--force")).contains("and 80 more of the kind cancel-task");

    assertThat(done("tasks", "crowded", "--limit", "2000")).hasLineCount(1_101).doesNotContain("new");
    await(node.partition("crowded").drop());
  }

  private static List<List<?>> pendingWork(Partition partition) {
    return List.of(await(partition.tasks(null, 9)).stream().map(TaskInfo::id).toList(),
        await(partition.outbox(null, 9)).stream().map(OutboxMessage::number).toList(),
        await(partition.deadLetters(0, 9)).stream().map(DeadLetter::number).toList());
  }

  @Test
  void keptTasksAndAllMessagesAndDeadLettersOutlastARewindAndItsUndo() {
    CompletableFuture<Void> held = new CompletableFuture<>();
    List<String> results = new CopyOnWriteArrayList<>();
    node.task("echo", new TaskOptions(),
        task -> Future.fromCompletionStage(held, Vertx.currentContext()).map(task.payload()));
    node.turns("refuses", turn -> Future.failedFuture(new HandlerException(409, "NO", "no")));
    await(node.deployActor("working/*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        turn.startTask("t", "echo", Payload.of("input"));
        turn.sendAfter(Duration.ofDays(1), "later", Payload.of("hi"));
        turn.send("refuses", Payload.of("hi"));
        return Future.succeededFuture();
      }

      @Override
      public Future<Void> taskEnded(Turn turn, TaskResult result) {
        results.add(result.payload().body());
        return Future.succeededFuture();
      }
    }, new ActorOptions()));
    Partition working = node.partition("working/1");
    String time = spoil("working/1");
    await(node.request("working/1", Payload.of(null)));
    Awaitility.await().atMost(PATIENCE).until(() -> pendingWork(working).stream().allMatch(each -> each.size() == 1));
    List<List<?>> pending = pendingWork(working);

    assertThat(done("rewind", "working/1", "--at", time, "--force", "--keep-tasks")).contains("which stay open");
    assertThat(pendingWork(working)).isEqualTo(pending);
    done("import", "working/1", undo().toString());
    assertThat(pendingWork(working)).isEqualTo(pending);

    held.complete(null);
    Awaitility.await().atMost(PATIENCE).until(() -> await(working.tasks(null, 1)).isEmpty());
    assertThat(results).containsExactly("input");
  }

  /** Makes a partition of 1,201 entries, of which the last one is rewound. */
  private Partition rewoundWide(String name) {
    WriteBatch many = node.partition(name).batch();
    IntStream.range(1_000, 2_200).forEach(i -> many.put(buffer("a" + i), KEY));
    await(many.write());
    done("rewind", name, "--at", spoil(name));
    return node.partition(name);
  }

  @Test
  void theUndoOfManyEntriesWritesOnlyWhatDiffers() {
    Partition wide = rewoundWide("wide/1");
    long revision = await(wide.getEntry(buffer("a2199"))).revision();

    done("import", "wide/1", undo().toString());

    assertThat(await(wide.get(KEY))).hasToString("bad");
    assertThat(await(wide.getEntry(buffer("a2199"))).revision()).isEqualTo(revision);
  }

  @Test
  void aWriteBeyondTheFirstThousandEntriesStopsAnUndo() throws IOException {
    Partition wide = rewoundWide("wide/2");
    Queue<Buffer> file = new ArrayDeque<>(List.of(buffer(Files.readAllBytes(undo()))));
    ReadStream<Buffer> endsAfterAWrite = new PullStream<Buffer, ReadStream<Buffer>>(null) {
      private Future<Void> written;

      @Override
      protected Buffer poll() {
        return file.poll();
      }

      @Override
      protected void advance() {
        if (file.isEmpty() && isWanted() && written == null) {
          written = wide.put(buffer("a2199"), buffer("late")).onComplete(done -> emitEnd()).mapEmpty();
        }
      }
    };

    assertThatThrownBy(() -> await(wide.importFrom(endsAfterAWrite))).hasMessageContaining("Nothing was written");

    assertThat(await(wide.get(KEY))).hasToString("good");
  }

  @Test
  void anOverdueTimerNeedsAFlag() {
    await(node.partition("timed").setTimer("release", Instant.ofEpochSecond(1), null));
    String time = spoil("timed");
    await(node.partition("timed").cancelTimer("release"));

    assertThat(failed("rewind", "timed", "--at", time)).contains("overdue-timer release due 1970-01-01T00:00:01Z");
    assertThat(done("rewind", "timed", "--at", time, "--no-timers")).contains("omitted-timer release");

    assertThat(done("export", "timed")).contains("good").doesNotContain("release");
  }

  @Test
  void aWriteAfterThePlanStopsTheRewind() {
    String time = spoil("raced");
    afterPlan = () -> put("raced", "acknowledged");

    assertThat(failed("rewind", "raced", "--at", time, "--force")).contains("was written meanwhile");

    assertThat(done("get", "raced", "k")).isEqualTo("acknowledged");
  }

  @Test
  void aWriteThatNoExportShowsIsReported() {
    String time = spoil("rewritten");
    afterPlan = () -> put("rewritten", "bad");

    assertThat(failed("rewind", "rewritten", "--at", time)).contains("was rewound, but other writes (1)");
  }

  private static void fillLarge(String letter) {
    await(Future.all(IntStream.range(0, 1_500)
        .mapToObj(i -> node.partition("large").put(buffer("a" + i), buffer(letter.repeat(500)))).toList()));
  }

  @Test
  void aPartitionOfManyBatchesIsRewoundButNotIntoTheMiddleOfThat() throws IOException {
    fillLarge("x");
    String time = spoil("large");
    String wanted = done("export", "large").replace("bad", "good");
    fillLarge("y");

    done("rewind", "large", "--at", time);

    assertThat(done("export", "large")).isEqualTo(wanted);
    Files.delete(undo());
    String begun = done("history", "large", "--since", time).lines().filter(line -> line.contains("borough.import"))
        .findFirst().orElseThrow().split(" ")[0];
    assertThat(failed("rewind", "large", "--at", begun, "--force")).contains("only a part of an import");
    done("rewind", "large", "--before", begun);
    assertThat(done("get", "large", "k")).isEqualTo("bad");
    done("import", "large", undo().toString());
    assertThat(done("export", "large")).isEqualTo(wanted);
  }

  @Test
  void aMisspeltPartitionIsNotRewound() {
    assertThat(run("rewind", "misspelt", "--at", spoil("spelt")).err()).contains("misspelt has been empty all along");
  }

  @Test
  void aClusterWithoutALogIsRewoundToItsOwnBackupByForce() {
    try (LocalCluster other = new LocalCluster(folder.resolve("other")).withShards(1)) {
      BoroughOptions options = other.options(0).setHttpPort(0);
      options.getBackup().setTo(folder.resolve("backups").toString());
      serving = other.add(options);
      put("p", "good");
      String backup = await(serving.admin().backup()).id();
      put("p", "bad");
      assertThat(failed("rewind", "p", "--at", now(), "--force")).contains("has no backup of cluster");
      assertThat(failed("rewind", "p", "--backup", await(node.admin().backups()).get(0).id(), "--force"))
          .contains("is no backup of cluster");
      target = folder.resolve("backups");

      assertThat(failed("rewind", "p", "--at", "1s")).contains("it has no log");
      assertThat(failed("rewind", "p", "--backup", backup)).contains("unknown messages and tasks", "logEveryMs");
      done("rewind", "p", "--backup", backup, "--force");

      assertThat(done("get", "p", "k")).isEqualTo("good");
    }
  }

  @Test
  void noRewindOrHistoryPassesAnErasureOfWhichTheTargetDoesNotKnow() throws IOException {
    try (LocalCluster other = new LocalCluster(folder.resolve("other")).withShards(1)) {
      BoroughOptions options = other.options(0).setHttpPort(0);
      target = folder.resolve("backups");
      options.getBackup().setTo(target.toString()).setLogEveryMs(3_600_000);
      serving = other.add(options);
      await(serving.admin().backupLog());
      put("p", "secret");
      String time = await(serving.admin().backupLog()).toString();
      copyTarget();
      await(serving.partition("p").drop());
      afterPlan = () -> await(serving.admin().startErasure("p"));

      assertThat(failed("rewind", "p", "--at", time, "--force")).contains("it may be a copy", "was erased");
      assertThat(failed("rewind", "p", "--at", time, "--dry-run")).contains("was erased").doesNotContain("secret");
      assertThat(done("history", "p")).doesNotContain("secret");
      assertThat(run("export", "p").err()).contains("has nothing to export");
      assertThat(run("history", "p").err()).contains("warning: the partition was erased");
      assertThat(done("history", "p*")).isEmpty();
      assertThat(undo()).doesNotExist();
    }
  }

  @Test
  void badFlagsTimesAndFilesChangeNothing() throws IOException {
    String time = spoil("kept");

    assertThat(failed("rewind", "kept")).contains("exactly one of");
    assertThat(failed("rewind", ".view/values", "--at", time)).contains("a view follows");
    assertThat(failed("rewind", "kept", "--at", time, "--undo", folder + "/no/file")).contains("is missing");
    assertThat(failed("rewind", "kept", "--at", "2020-01-01T00:00Z")).contains("before the oldest backup");
    assertThat(failed("rewind", "kept", "--at", "2120-01-01T00:00Z")).contains("after the log's last moment");
    copyTarget();
    try (Stream<Path> files = Files.walk(target.resolve("logs"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.writeString(file, "damaged");
      }
    }
    assertThat(failed("rewind", "kept", "--at", time, "--force")).contains("copy/logs/");

    assertThat(done("get", "kept", "k")).isEqualTo("bad");
    assertThat(undo()).doesNotExist();
  }

  @Test
  void aPatternIsRefusedAndAPartitionOfSuchANameIsRewound() {
    await(node.partition("star/*").put(KEY, buffer("right")));
    String backup = await(node.admin().backup()).id();
    await(node.partition("star/*").put(KEY, buffer("wrong")));

    assertThat(failed("rewind", "customer/*", "--backup", backup)).contains("takes no pattern");
    done("rewind", "star/*", "--backup", backup);
    assertThat(await(node.partition("star/*").get(KEY))).hasToString("right");
    assertThat(done("rewind", "star/*", "--backup", backup, "--undo", folder + "/again")).contains("changes nothing");
  }

  @Test
  void aHistoryFromACopyOfTheTargetSaysThatItLacksTheLastWrites() throws IOException {
    DataFiles.copy(target, folder.resolve("copy"));
    target = folder.resolve("copy");

    assertThat(run("history", "p").err()).contains("warning: the target lacks the cluster's moment");
  }
}

package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Internal;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.TaskFailure;
import io.borough.TaskInfo;
import io.borough.Turn;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tasks whose methods return plain results, and block. */
@NodeTest
@BoroughTest(nodes = 3, strict = true, callSeconds = 60, timeoutSeconds = 180,
    lenient = {"ledger/crowd", "ledger/full"}) // the strict mode would rebuild the actor for each task's result
class BlockingTasksTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final ClassLoader LOADER = new ClassLoader(BlockingTasksTest.class.getClassLoader()) {};
  private static final Set<String> BEGUN = ConcurrentHashMap.newKeySet(); // the keys of tasks, as is the next
  private static final Set<String> INTERRUPTED = ConcurrentHashMap.newKeySet();
  private static final Set<String> FAULTS = ConcurrentHashMap.newKeySet();
  private static volatile CountDownLatch gate;
  private static volatile Consumer<Turn> script; // what the next call of begin does

  interface Database {
    long insert(long cents) throws SQLException;

    String describe();

    Future<Boolean> isOnEventLoop();

    /** Blocks for a second, and then until the gate opens. */
    void crowd() throws InterruptedException;

    /** Waits for the gate, and ignores interruptions. So does the next, which times out. */
    void stubborn();

    void late();
  }

  interface Ledger {
    Future<Void> begin();

    Future<String> log();

    Future<Long> count();

    @Internal
    Future<Void> add(long amount);

    @Internal
    Future<Void> note(String text);

    @Internal
    Future<Void> onLoop(boolean isOnLoop);

    @Internal
    Future<Void> failed(TaskFailure failure);
  }

  static final class LedgerActor extends ServiceActor implements Ledger {
    private final Value<String> log = declareValue("log", String.class, "");
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public Future<Void> begin() {
      script.accept(turn());
      return Future.succeededFuture();
    }

    @Override
    public Future<String> log() {
      return Future.succeededFuture(log.get());
    }

    @Override
    public Future<Long> count() {
      return Future.succeededFuture(count.get());
    }

    @Override
    public Future<Void> add(long amount) {
      count.set(count.get() + amount);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> note(String text) {
      log.set(log.get() + text + ";");
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> onLoop(boolean isOnLoop) {
      return note("on a loop: " + isOnLoop);
    }

    @Override
    public Future<Void> failed(TaskFailure failure) {
      return note(failure.reason() + " " + failure.attempts());
    }
  }

  interface Porter {
    /** Waits for the gate, and then passes. */
    void hold();

    void holdLater();

    void pass();

    long count();
  }

  static final class PorterActor extends ServiceActor implements Porter {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public void hold() {
      BEGUN.add(turn().partition());
      try {
        gate.await();
      } catch (InterruptedException e) {
        INTERRUPTED.add(turn().partition());
      }
      pass();
    }

    @Override
    public void holdLater() {
      turn().setTimer("hold", Duration.ZERO, Porter.class, Porter::hold);
    }

    @Override
    public void pass() {
      count.set(count.get() + 1);
    }

    @Override
    public long count() {
      return count.get();
    }
  }

  record Driver(Borough node, AtomicInteger stubbornThreads, Task task, Thread creator) implements Database {
    @Override
    public long insert(long cents) throws SQLException {
      if (cents < 0) {
        throw new HandlerException(402, "DECLINED", "no");
      } else if (task.attempt() == 1) {
        throw new SQLException("the connection is closed");
      }
      return cents;
    }

    @Override
    public String describe() {
      Thread thread = Thread.currentThread();
      return List.of(task.principal().name(), thread.getName(), thread == creator,
          thread.getContextClassLoader() == LOADER,
          thread.isVirtual(),
          node.service(Ledger.class, "ledger/untouched").count().await()).toString();
    }

    @Override
    public Future<Boolean> isOnEventLoop() {
      return Future.succeededFuture(Context.isOnEventLoopThread());
    }

    @Override
    public void crowd() throws InterruptedException {
      try {
        BEGUN.add(task.key());
        Thread.sleep(1_000);
        gate.await();
      } catch (InterruptedException e) {
        INTERRUPTED.add(task.key());
        throw e;
      }
    }

    @Override
    public void stubborn() {
      if (stubbornThreads.incrementAndGet() > 2 || gate.getCount() == 0 && Thread.currentThread().isInterrupted()) {
        FAULTS.add(task.key() + " is a third attempt at once, or has inherited an interruption");
      }
      late();
      stubbornThreads.decrementAndGet();
    }

    @Override
    public void late() {
      BEGUN.add(task.key());
      CountDownLatch own = gate;
      while (own.getCount() > 0) {
        try {
          own.await();
        } catch (InterruptedException e) {
          INTERRUPTED.add(task.key());
        }
      }
      Thread.currentThread().interrupt(); // as a library does that restores the status
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    TaskOptions patient = new TaskOptions().setTimeoutMs(HOUR.toMillis());
    AtomicInteger stubbornThreads = new AtomicInteger();
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(LOADER);
    try {
      node.tasks(Database.class, task -> new Driver(node, stubbornThreads, task, Thread.currentThread()), patient,
          Map.of("crowd", new TaskOptions(patient).setMaxRunning(1_000).setMaxAttempts(1),
              "stubborn", new TaskOptions(patient).setMaxRunning(2).setMaxAttempts(1),
              "late", new TaskOptions().setMaxRunning(1).setTimeoutMs(300).setFirstPauseMs(1)));
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
    return node.deployService("ledger/*", Ledger.class, LedgerActor::new, new ActorOptions().setMaxTasks(1_000))
        .compose(deployed -> node.deployService("porter/*", Porter.class, PorterActor::new,
            new ActorOptions().setConcurrentWhenBlocked(true)
                .setThreadingModel(ServiceActor.threadingModelOf(PorterActor.class))));
  }

  @BeforeEach
  void closeTheGate() {
    List.of(BEGUN, INTERRUPTED, FAULTS).forEach(Set::clear);
    gate = new CountDownLatch(1);
  }

  @AfterEach
  void openTheGate() {
    gate.countDown();
    assertThat(FAULTS).isEmpty();
  }

  private static Ledger begin(Borough borough, String name, Consumer<Turn> steps) {
    script = steps;
    Ledger ledger = borough.service(Ledger.class, name, new RequestOptions().setPrincipal(Principal.of("ada")));
    ledger.begin().await();
    return ledger;
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(condition);
  }

  private static void crowd(Turn turn, String key) {
    turn.runBlockingTask(key, Database.class, Database::crowd).onSuccess(Ledger.class, ledger -> ledger.add(1));
  }

  @Test
  void resultsAndFailuresReachTheirCallbacksFromAThreadOfTheTask(Borough borough, TestClock clock) {
    Ledger ledger = begin(borough, "ledger/results", turn -> {
      turn.callBlockingTask("a", Database.class, db -> db.insert(7)).onSuccess(Ledger.class, Ledger::add);
      turn.callBlockingTask("b", Database.class, db -> db.insert(-1)).onFailure(Ledger.class, Ledger::failed);
      turn.callBlockingTask("c", Database.class, Database::describe).onSuccess(Ledger.class, Ledger::note);
      turn.callTask("d", Database.class, Database::isOnEventLoop).onSuccess(Ledger.class, Ledger::onLoop);
    });
    clock.advance(HOUR);

    assertThat(ledger.count().await()).isEqualTo(7);
    assertThat(ledger.log().await().split(";")).containsExactlyInAnyOrder("DECLINED 1", "on a loop: true",
        "[ada, borough-task-Database.describe, true, true, false, 0]");
  }

  @Test
  void aThousandTasksThatBlockDelayNoTurn(Borough borough, BoroughCluster cluster) {
    Ledger ledger =
        begin(borough, "ledger/crowd", turn -> IntStream.range(0, 1_000).forEach(each -> crowd(turn, "k" + each)));
    await(() -> BEGUN.size() == 1_000);

    for (int i = 0; i < 10; i++) {
      begin(borough, "ledger/beside" + i, turn -> turn.setTimer("t", Duration.ZERO, Ledger.class, own -> own.add(1)));
      assertThat(ledger.count().await()).isZero();
    }
    gate.countDown();
    cluster.awaitDrained(Duration.ofMinutes(2));
    assertThat(ledger.count().await()).isEqualTo(1_000);
  }

  @Test
  void aPoolThatIsFullOfCancelledAttemptsRefusesNothingAndLosesNothing(Borough borough, BoroughCluster cluster) {
    begin(borough, "ledger/full",
        turn -> List.of("a", "b").forEach(key -> turn.runBlockingTask(key, Database.class, Database::stubborn)));
    await(() -> BEGUN.size() == 2);
    Ledger ledger = begin(borough, "ledger/full", turn -> {
      turn.cancelTask("a").cancelTask("b");
      IntStream.range(0, 100).forEach(each -> turn.runBlockingTask("k" + each, Database.class, Database::stubborn)
          .onSuccess(Ledger.class, own -> own.add(1)));
    });
    await(() -> INTERRUPTED.containsAll(Set.of("a", "b")));

    assertThat(borough.partition("ledger/full").tasks(null, 200).await()).hasSize(100)
        .allMatch(task -> task.failures() == 0);
    gate.countDown();
    cluster.awaitDrained();
    assertThat(ledger.count().await()).as("the tasks that have succeeded at their only attempt").isEqualTo(100);
  }

  @Test
  void aTimeoutInterruptsAndUsesNoAttemptOfTheTasksThatWaitForTheThread(Borough borough, BoroughCluster cluster) {
    begin(borough, "ledger/late", turn -> turn.runBlockingTask("first", Database.class, Database::late));
    await(() -> INTERRUPTED.contains("first")
        && borough.partition("ledger/late").tasks(null, 1).await().get(0).failures() > 0);
    TestNode leader = cluster.leaderOf("ledger/late");
    begin(borough, "ledger/late", turn -> turn.runBlockingTask("second", Database.class, Database::late));
    begin(borough, "ledger/late", turn -> turn.callBlockingTask("other", Database.class, Database::describe)
        .onSuccess(Ledger.class, own -> own.add(1)));
    await(() -> borough.service(Ledger.class, "ledger/late").count().await() == 1);

    List<TaskInfo> tasks = borough.partition("ledger/late").tasks(null, 9).await();
    assertThat(tasks.get(0).lastFailure()).contains("timeoutMs");
    if (cluster.leaderOf("ledger/late") == leader) { // another leader has a free thread
      assertThat(tasks).extracting(TaskInfo::state).containsExactly(TaskInfo.State.WAITING, TaskInfo.State.WAITING);
      assertThat(tasks.get(1).failures()).isZero();
    }
    gate.countDown();
    cluster.awaitDrained();
  }

  @ParameterizedTest
  @CsvSource({"cancel, 0", "drop, 0", "replacement, 0", "election, 1", "split, 1", "stop, 1", "crash, 1"})
  void anInterruptionUsesNoAttempt(String how, long successes, Borough borough, BoroughCluster cluster) {
    String name = "ledger/" + how;
    Ledger ledger = begin(borough, name, turn -> crowd(turn, name));
    await(() -> BEGUN.contains(name));
    switch (how) {
      case "cancel" -> borough.partition(name).cancelTask(name).await();
      case "drop" -> borough.partition(name).drop().await();
      case "replacement" -> begin(borough, name, turn -> turn.runBlockingTask(name, Database.class, Database::crowd));
      case "election" -> cluster.deposeLeaderOf(name);
      case "split" -> borough.admin().split(cluster.ring().shardOf(name).shard().number()).await();
      case "stop" -> cluster.leaderOf(name).stop().restart();
      default -> cluster.leaderOf(name).crash().restart();
    }
    await(() -> INTERRUPTED.contains(name));
    gate.countDown();
    cluster.awaitDrained();

    assertThat(ledger.count().await()).isEqualTo(successes);
  }

  @Test
  void aBlockedMessageOrTimerDelaysNoOtherActorAndCountsOnceAfterAHandOver(Borough borough, BoroughCluster cluster) {
    borough.service(Porter.class, "porter/timer").holdLater();
    begin(borough, "ledger/sender", turn -> turn.send(Porter.class, "porter/message", Porter::hold));
    List<String> blocked = List.of("porter/timer", "porter/message");
    await(() -> BEGUN.containsAll(blocked));
    List<String> others = IntStream.range(0, 20).mapToObj(each -> "porter/" + each).toList(); // on every node
    begin(borough, "ledger/sender", turn -> others.forEach(each -> turn.send(Porter.class, each, Porter::pass)));
    await(() -> others.stream().allMatch(each -> borough.service(Porter.class, each).count() == 1));
    assertThat(INTERRUPTED).isEmpty();
    blocked.forEach(cluster::deposeLeaderOf);
    gate.countDown();
    cluster.awaitDrained();

    assertThat(blocked).map(each -> borough.service(Porter.class, each).count()).containsExactly(1L, 1L);
  }

  @Test
  void aScheduleMayBlock(Borough borough, BoroughCluster cluster) {
    CompletableFuture<String> thread = new CompletableFuture<>();
    borough.scheduleBlocking("sweep", Cron.parse("0 * * * *", "UTC"), new TaskOptions(), task -> {
      Thread.sleep(1);
      thread.complete(Thread.currentThread().getName());
    });
    cluster.awaitSettled();
    cluster.clock().advance(HOUR);

    assertThat(thread).isCompletedWithValue("borough-task-sweep");
  }

  @Test
  void aCallThatBreaksARuleFailsItsTurnEvenIfThatCatches(Borough borough) {
    Map.<String, Consumer<Turn>>of(
        "result of Database.insert", turn -> turn.callBlockingTask("k", Database.class, db -> db.insert(1) + 1),
        "result of Database.describe", turn -> turn.runBlockingTask("k", Database.class, Database::describe),
        "runs before", turn -> turn.callBlockingTask("k", Database.class, db -> db.describe().length()),
        "returns a Future", turn -> turn.callBlockingTask("k", Database.class, Database::isOnEventLoop),
        "returns no Future", turn -> turn.callTask("k", Database.class, DescribedCall.plain(Database::describe)),
        "has thrown java.sql", turn -> turn.runBlockingTask("k", Database.class, db -> {
          throw new SQLException();
        }),
        "is null", turn -> turn.runBlockingTask("k", Database.class, null))
        .forEach((text, steps) -> assertThatThrownBy(() -> begin(borough, "ledger/bad", turn -> {
          try {
            steps.accept(turn);
          } catch (RuntimeException e) {
            turn.cancelTimer("caught");
          }
        }), text).hasMessageContaining(text));
  }

  interface Futures {
    Future<Long> count();

    Future<Void> clear();
  }

  interface Plain {
    long count() throws SQLException;

    void clear();
  }

  @Test
  void aFutureAndItsPlainResultHaveOneSchema() {
    List<BoroughSchema> both = List.of(Futures.class, Plain.class).stream().map(type -> BoroughSchema.of(node -> {
      node.tasks(type, task -> null, new TaskOptions().setStoredName("Counts"));
      return Future.succeededFuture();
    })).toList();

    both.get(0).assertCompatibleWith(both.get(1));
    both.get(1).assertCompatibleWith(both.get(0));
  }
}

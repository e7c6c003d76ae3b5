package io.borough.verticles.shard.task;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.Borough;
import io.borough.Listing;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.TaskInfo;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Durable tasks on one node. */
@NodeTest
public class TasksTest {
  private static final int FEW_TASKS = 3;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Map<String, Consumer<Turn>> STEPS = new ConcurrentHashMap<>(); // by the body of a request
  private static final Map<String, Function<Turn, Future<Void>>> ENDINGS = new ConcurrentHashMap<>(); // by partition
  private static final AtomicInteger NAMES = new AtomicInteger();

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;

  /** Runs a test's step for a request, and stores the results of tasks and the ids of timers in their order. */
  private static final class Journal extends PartitionActor {
    private long count;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.list(new ScanOptions().setReverse(true).setLimit(1)).map(last -> {
        count = last.isEmpty() ? 0 : last.get(0).key().getLong(0);
        return null;
      });
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      STEPS.get(turn.payload().<String>body()).accept(turn);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      store(turn, timer.id());
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      store(turn, result.key() + "=" + (result.succeeded() ? result.payload().<String>body()
          : result.failure().reason() + " after " + result.attempts()));
      return ENDINGS.getOrDefault(turn.partition(), any -> Future.succeededFuture()).apply(turn);
    }

    private void store(Turn turn, String text) {
      turn.put(Buffer.buffer().appendLong(++count), Buffer.buffer(text));
    }
  }

  /** A function of a name of its own, which notes its calls. */
  private record Work(String name, List<Task> calls) {
    static Work of(TaskOptions options, Function<Task, Future<Payload>> function) {
      Work work = new Work("work-" + NAMES.incrementAndGet(), Collections.synchronizedList(new ArrayList<>()));
      node.task(work.name, options.setFirstPauseMs(10), task -> {
        work.calls.add(task);
        return function.apply(task);
      });
      return work;
    }

    static Work of(Function<Task, Future<Payload>> function) {
      return of(new TaskOptions(), function);
    }

    static Work echo() {
      return of(task -> Future.succeededFuture(task.payload()));
    }

    void start(String partition, String key, String input) {
      await(step(partition, turn -> turn.startTask(key, name, Payload.of(input))));
    }

    void startMany(String partition, int count) {
      await(step(partition, turn -> IntStream.range(0, count).forEach(i -> turn.startTask("k" + i, name, null))));
    }

    void awaitCalls(int count) {
      awaitTrue(() -> calls.size() >= count);
    }
  }

  /** A body that cannot be encoded. */
  record Unwritable(String value) {
    @Override
    public String value() {
      throw new IllegalStateException("no value");
    }
  }

  interface Order {
    Future<Void> pay();
  }

  private static final class OrderActor extends ServiceActor implements Order {
    @Override
    public Future<Void> pay() {
      turn().startTask("payment", "echo", Payload.of("paid"));
      return Future.succeededFuture();
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      turn().put(Buffer.buffer("state"), Buffer.buffer(result.payload().<String>body()));
      return Future.succeededFuture();
    }
  }

  @BeforeAll
  static void start() {
    node = shared.borough();
    node.task("echo", new TaskOptions(), task -> Future.succeededFuture(task.payload()));
    await(node.deployActor("job/*", Journal::new, new ActorOptions()));
    await(node.deployActor("few/*", Journal::new, new ActorOptions().setMaxTasks(FEW_TASKS)));
  }

  private static String name(String kind) {
    return kind + "/" + NAMES.incrementAndGet();
  }

  private static Future<Payload> step(String partition, Consumer<Turn> step) {
    String id = name("step");
    STEPS.put(id, step);
    return node.request(partition, Payload.of(id), PATIENT).andThen(done -> STEPS.remove(id));
  }

  private static List<String> texts(String partition) {
    return await(node.partition(partition).list(new ScanOptions())).stream().map(each -> each.value().toString())
        .toList();
  }

  private static List<TaskInfo> tasks(String partition) {
    return await(node.partition(partition).tasks(null, 1_000));
  }

  private static void awaitTrue(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(30)).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  /** Waits until the partition has no task, and checks what its turns have stored. */
  private static void awaitEnded(String partition, String... expected) {
    awaitTrue(() -> await(node.partition(partition).tasks(null, 1)).isEmpty());
    assertThat(texts(partition)).containsExactlyInAnyOrder(expected);
  }

  private static ErrorCode codeOf(Future<?> request) {
    return catchThrowableOfType(BoroughException.class, () -> await(request)).code();
  }

  @Test
  void aTaskRunsAfterItsTurnHasCommittedAndItsResultRunsATurn() {
    String job = name("job");
    Work work = Work.of(task -> node.partition(job).get(Buffer.buffer().appendLong(0))
        .map(written -> Payload.of(task.payload().body() + " " + written)));
    List<String> seen = new CopyOnWriteArrayList<>();
    ENDINGS.put(job, turn -> Future.succeededFuture(seen.addAll(List.of(turn.id(), turn.taskResult().id(),
        turn.taskResult().name(), turn.payload().body()))).mapEmpty());
    await(step(job, turn -> turn.startTask("a", work.name, Payload.of("saw"))
        .put(Buffer.buffer().appendLong(0), Buffer.buffer("it"))));
    awaitEnded(job, "it", "a=saw it");
    Task call = work.calls.get(0);
    assertThat(work.calls).hasSize(1);
    assertThat(List.of(call.partition(), call.key(), call.name())).containsExactly(job, "a", work.name);
    assertThat(seen).containsExactly(call.id(), call.id(), work.name, "saw it");
  }

  @Test
  void servicesAndFunctionsGetResults() {
    await(node.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
    await(node.service(Order.class, "order/1").pay());
    awaitEnded("order/1", "paid");
    node.turns("plain/*", turn -> Future.succeededFuture(turn.taskResult() == null ? turn.startTask("a", "echo", null)
        : turn.put(Buffer.buffer("key"), Buffer.buffer(turn.taskResult().key()))).mapEmpty());
    await(node.request("plain/1", Payload.of(null)));
    awaitEnded("plain/1", "a");
  }

  /** With a poll of 250 ms between them, the steps would take 25 seconds. */
  @Test
  @LongTest
  void theTurnOfAResultStartsTheNextStepWithTheSameKeyAtOnce() {
    long begunNanos = System.nanoTime();
    theTurnOfAResultStartsTheNextStepWithTheSameKey();
    assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isLessThan(Duration.ofSeconds(15));
  }

  @Test
  void theTurnOfAResultStartsTheNextStepWithTheSameKey() {
    String job = name("job");
    Work work = Work.echo();
    ENDINGS.put(job, turn -> Future.succeededFuture(work.calls.size() == 100 ? turn
        : turn.startTask("a", work.name, Payload.of("step"))).mapEmpty());
    work.start(job, "a", "step");
    awaitEnded(job, Collections.nCopies(100, "a=step").toArray(String[]::new));
    assertThat(work.calls).extracting(Task::id).doesNotHaveDuplicates();
  }

  @Test
  void anIdIsTheSameInEachAttemptAndDiffersBetweenPartitionsAndAfterADrop() {
    String job = name("job");
    Work work = Work.of(task -> task.attempt() < 3 ? Future.failedFuture("down") : Future.succeededFuture());
    for (String partition : List.of(job, name("job"), job)) {
      work.start(partition, "payment", "x");
      awaitEnded(partition, "payment=null");
      await(node.partition(partition).drop());
    }
    assertThat(work.calls).extracting(Task::attempt).containsExactly(1, 2, 3, 1, 2, 3, 1, 2, 3);
    assertThat(work.calls.subList(0, 3)).extracting(Task::id).containsOnly(work.calls.get(0).id());
    assertThat(work.calls.stream().map(Task::id).distinct()).hasSize(3).allMatch(id -> id.matches("[0-9a-f]{64}"));
  }

  @Test
  void aRefusalIsFinalAndOtherFailuresEndAtTheLimit() {
    String job = name("job");
    Work work = Work.of(new TaskOptions().setMaxAttempts(3).setTimeoutMs(300), task -> switch (task.key()) {
      case "refused" -> throw new HandlerException(402, "DECLINED", "no money");
      case "throws" -> throw new IllegalStateException("a bug");
      case "null" -> null;
      default -> Promise.<Payload>promise().future();
    });
    List.of("refused", "throws", "null", "hangs").forEach(key -> work.start(job, key, ""));
    awaitEnded(job, "refused=DECLINED after 1", "throws=TOO_MANY_FAILURES after 3", "null=TOO_MANY_FAILURES after 3",
        "hangs=TOO_MANY_FAILURES after 3");
    assertThat(work.calls).hasSize(10);
  }

  @Test
  void aResultThatCannotBeStoredEndsTheTaskAfterOneCall() {
    String job = name("job");
    Work work = Work.of(task -> Future.succeededFuture(
        Payload.of(task.key().equals("large") ? Buffer.buffer(new byte[65_537]) : new Unwritable(""))));
    List.of("large", "odd").forEach(key -> work.start(job, key, ""));
    awaitEnded(job, "large=UNUSABLE_RESULT after 1", "odd=UNUSABLE_RESULT after 1");
    assertThat(work.calls).hasSize(2);
  }

  @Test
  void whenTheTurnOfAResultFailsTheTurnComesAgainAfterAPauseAndTheFunctionDoesNot() {
    String job = name("job");
    Work work = Work.echo();
    List<Long> turnNanos = new CopyOnWriteArrayList<>();
    Promise<Void> listed = Promise.promise();
    ENDINGS.put(job, turn -> turnNanos.add(System.nanoTime()) && turnNanos.size() == 1
        ? Future.failedFuture(new HandlerException(409, "NOT_YET", "not yet")) : listed.future());
    work.start(job, "a", "kept");
    awaitTrue(() -> tasks(job).get(0).failures() == 1);
    TaskInfo waiting = tasks(job).get(0);
    assertThat(waiting.state()).isEqualTo(TaskInfo.State.ENDED);
    assertThat(List.of(waiting.lastFailure(), waiting.id())).containsExactly("not yet", work.calls.get(0).id());
    listed.complete();
    awaitEnded(job, "a=kept");
    assertThat(work.calls).hasSize(1);
    assertThat(Duration.ofNanos(turnNanos.get(1) - turnNanos.get(0))).isGreaterThan(Duration.ofMillis(500));
  }

  @Test
  void theResultOfATaskThatWasCancelledDroppedOrStartedAgainRunsNoTurn() {
    Promise<Payload> late = Promise.promise();
    Promise<Payload> renewed = Promise.promise();
    Work work = Work.of(new TaskOptions().setMaxRunning(5),
        task -> (task.payload().body().equals("old") ? late : renewed).future());
    List<String> jobs = List.of(name("job"), name("job"), name("job"), name("job"));
    jobs.forEach(job -> work.start(job, "a", "old"));
    work.awaitCalls(4);
    await(step(jobs.get(0), turn -> turn.cancelTask("a")));
    await(node.partition(jobs.get(1)).cancelTask("a"));
    await(node.partition(jobs.get(2)).drop());
    work.start(jobs.get(3), "a", "new");
    late.complete(Payload.of("old"));
    String probe = name("job");
    IntStream.range(0, 4).forEach(i -> work.start(probe, "k" + i, "new"));
    work.awaitCalls(9); // so the old attempts have released their slots, which they do after their turns
    renewed.complete(Payload.of("new"));
    awaitEnded(jobs.get(3), "a=new");
    jobs.subList(0, 3).forEach(job -> awaitEnded(job));
  }

  @Test
  void aThousandHangingTasksDelayNoTurnNoTimerAndNoTaskOfAnotherName() {
    Promise<Payload> released = Promise.promise();
    Work hanging = Work.of(new TaskOptions().setMaxRunning(1_000).setTimeoutMs(600_000), task -> released.future());
    String job = name("job");
    String backlog = name("job");
    hanging.startMany(job, 1_000);
    hanging.awaitCalls(1_000);
    hanging.startMany(backlog, 200);
    await(step(job, turn -> turn.setTimer("timer", Duration.ZERO, null).startTask("other", "echo", Payload.of("ran"))));
    awaitTrue(() -> texts(job).size() == 2);
    assertThat(texts(job)).containsExactlyInAnyOrder("timer", "other=ran");
    assertThat(tasks(job)).hasSize(1_000).allMatch(task -> task.state() == TaskInfo.State.RUNNING);
    assertThat(tasks(backlog)).hasSize(200).allMatch(task -> task.state() == TaskInfo.State.WAITING);
    assertThat(hanging.calls).hasSize(1_000);
    released.complete();
    awaitEnded(backlog, IntStream.range(0, 200).mapToObj(i -> "k" + i + "=null").toArray(String[]::new));
    awaitTrue(() -> await(node.partition(job).tasks(null, 1)).isEmpty());
    assertThat(await(node.partition(job).scan(new ScanOptions()).collect(Collectors.counting()))).isEqualTo(1_002);
    assertThat(hanging.calls).hasSize(1_200);
  }

  @Test
  void theResultsOfABlockedPartitionAreStoredAndKeepNoSlotFromOthers() {
    String blocked = name("job");
    Promise<Void> released = Promise.promise();
    ENDINGS.put(blocked, turn -> released.future());
    Work work = Work.of(new TaskOptions().setMaxRunning(150), task -> Future.succeededFuture());
    work.startMany(blocked, 300);
    awaitTrue(() -> tasks(blocked).stream().allMatch(task -> task.state() == TaskInfo.State.ENDED));
    List<String> others = IntStream.range(0, 10).mapToObj(i -> name("job")).toList();
    others.forEach(other -> work.start(other, "a", ""));
    others.forEach(other -> awaitEnded(other, "a=null"));
    released.complete();
    awaitEnded(blocked, IntStream.range(0, 300).mapToObj(i -> "k" + i + "=null").toArray(String[]::new));
    assertThat(work.calls).hasSize(310);
  }

  @Test
  void badInputFailsTheTurnWithItsCodeEvenWhenItIsCaughtAndNothingIsWritten() {
    String job = name("job");
    Work work = Work.echo();
    List<Map.Entry<ErrorCode, Consumer<Turn>>> cases = List.of(
        Map.entry(ErrorCode.INVALID_ARGUMENT, turn -> turn.startTask("a", "unknown", null)),
        Map.entry(ErrorCode.INVALID_ARGUMENT, turn -> turn.startTask("a", null, null)),
        Map.entry(ErrorCode.INVALID_ARGUMENT, turn -> turn.startTask("", "echo", null)),
        Map.entry(ErrorCode.INVALID_ARGUMENT, turn -> turn.startTask("\u00e4".repeat(33), "echo", null)),
        Map.entry(ErrorCode.INVALID_ARGUMENT, turn -> turn.cancelTask(null)),
        Map.entry(ErrorCode.PAYLOAD_TOO_LARGE, turn -> turn.startTask("a", "echo", Payload.of("x".repeat(65_537)))),
        Map.entry(ErrorCode.BATCH_TOO_LARGE,
            turn -> IntStream.range(0, 1_024).forEach(i -> turn.startTask("k" + i, "echo", null))));
    cases.forEach(each -> assertThat(codeOf(step(job, turn -> {
      turn.put(Buffer.buffer().appendLong(0), Buffer.buffer("lost")).startTask("good", work.name, null);
      catchThrowableOfType(BoroughException.class, () -> each.getValue().accept(turn));
    }))).isEqualTo(each.getKey()));
    awaitEnded(job);
    assertThat(work.calls).isEmpty();
  }

  @Test
  void aFullPartitionRefusesAFurtherTaskAndStillReplacesOne() {
    String job = name("few");
    Work work = Work.of(task -> Promise.<Payload>promise().future());
    work.startMany(job, FEW_TASKS);
    String further = name("step");
    STEPS.put(further, turn -> turn.startTask("further", work.name, null));
    assertThat(codeOf(node.request(job, Payload.of(further), new RequestOptions().setTimeoutMs(1_500))))
        .isEqualTo(ErrorCode.OVERLOADED);
    await(step(job, turn -> turn.startTask("k0", work.name, null).cancelTask("k1").startTask("k3", work.name, null)));
    assertThat(await(node.partitions(job).collect(Collectors.toList()))).contains(job);
    List<TaskInfo> page = await(node.partition(job).tasks(null, 2));
    assertThat(page).extracting(TaskInfo::key).containsExactly("k0", "k2");
    assertThat(Listing.isCut(page)).isTrue();
    page = await(node.partition(job).tasks("k2", 1));
    assertThat(page).extracting(TaskInfo::key).containsExactly("k3");
    assertThat(Listing.isCut(page)).isFalse();
  }

  @Test
  void callsFromOutsideCheckTheirArguments() {
    assertThat(List.of(codeOf(node.partition("job/x").tasks(null, 0)), codeOf(node.partition("job/x").tasks("", 1)),
        codeOf(node.partition("job/x").cancelTask("")))).containsOnly(ErrorCode.INVALID_ARGUMENT);
    for (String name : Arrays.asList("echo", "", "a b", null)) {
      assertThat(catchThrowableOfType(BoroughException.class, () -> node.task(name, new TaskOptions(), task -> null))
          .code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
    assertThat(catchThrowableOfType(BoroughException.class, () -> new TaskOptions().setMaxRunning(0)).code())
        .isEqualTo(ErrorCode.INVALID_OPTION);
  }
}

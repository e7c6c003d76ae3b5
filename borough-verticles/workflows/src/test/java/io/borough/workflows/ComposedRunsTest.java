package io.borough.workflows;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.FAILED;
import static io.borough.workflows.WorkflowState.RUNNING;
import static io.borough.workflows.WorkflowState.UNDOING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.borough.Borough;
import io.borough.Invocation;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.Futures;
import io.borough.testing.InferredRow;
import io.borough.testing.NodeTest;
import io.borough.workflows.WorkflowStatus.OpenStep;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.RunAction;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Runs that give up, have children, continue, and take an operator's orders, on a node in the strict mode. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class ComposedRunsTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DEADLINE = Duration.ofDays(1);
  private static final Signal<String> NOTE = Signal.of("note", String.class);
  private static final Map<String, BiFunction<Flow, Input, String>> METHODS = new ConcurrentHashMap<>();
  private static final Map<String, Future<Void>> ANSWERS = new ConcurrentHashMap<>(); // absent for a success
  private static final List<Attempt> ATTEMPTS = new CopyOnWriteArrayList<>();
  private static final Map<String, Runnable> AT_TIMER = new ConcurrentHashMap<>(); // by partition; each runs once
  private static final Set<String> INFERRED = ConcurrentHashMap.newKeySet(); // the partitions of such runs
  private static final Future<Void> DOWN = Future.failedFuture("the provider is down");
  private static final Future<Void> DECLINED = Future.failedFuture(new HandlerException(402, "DECLINED", "no"));

  private Borough borough;
  private TestClock clock;
  private String name;
  private String childName;
  private Job job;

  record Input(String method, int round) {}

  private record Attempt(String what, String id) {}

  interface Provider {
    Future<Void> perform(String what);

    Future<Void> performAll(List<String> batch);
  }

  record Outside(Task task) implements Provider {
    @Override
    public Future<Void> performAll(List<String> batch) {
      return perform(batch.toString());
    }

    @Override
    public Future<Void> perform(String what) {
      ATTEMPTS.add(new Attempt(what, task.id()));
      return ANSWERS.getOrDefault(what, Future.succeededFuture());
    }
  }

  interface Job extends Workflow<Input, String> {
    @Override
    Future<Void> start(Input input);

    Future<Void> note(String text);

    Future<Void> revoke();
  }

  static final class JobActor extends WorkflowActor<Input, String> implements Job {
    JobActor() {
      super(WorkflowDeclaration.named(Input.class, String.class,
          (flow, input) -> METHODS.get(input.method()).apply(flow, input)).signals(NOTE).deadline(DEADLINE));
    }

    @Override
    public Future<Void> start(Input given) {
      return INFERRED.contains(given.method()) ? InferredRow.IDS_BY_ARGUMENTS.start(this, turn(), given, DEADLINE)
          : super.start(given);
    }

    @Override
    public Future<Void> note(String text) {
      return deliver(NOTE, text);
    }

    @Override
    public Future<Void> revoke() {
      turn().put(Buffer.buffer("revoked"), Buffer.buffer("yes"));
      return Future.succeededFuture();
    }
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.setHttpPort(0);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.tasks(Provider.class, Outside::new, new TaskOptions().setMaxAttempts(1).setTimeoutMs(300_000));
    node.interceptIncoming((call, next) -> {
      Runnable action = call.kind() == Invocation.Kind.TIMER ? AT_TIMER.remove(call.partition()) : null;
      if (action != null) {
        action.run();
      }
      return next.proceed();
    });
    return node.deployService("job/*", Job.class, JobActor::new, new ActorOptions());
  }

  @BeforeEach
  void nameTheRun(Borough shared, TestClock sharedClock, TestInfo test) {
    borough = shared;
    clock = sharedClock;
    name = "job/" + test.getTestMethod().orElseThrow().getName();
    childName = name + "-child";
    job = borough.service(Job.class, name);
    ANSWERS.clear();
    ATTEMPTS.clear();
  }

  private void start(BiFunction<Flow, Input, String> method) {
    METHODS.put(name, method);
    job.start(new Input(name, 0)).await();
  }

  private static UndoableStep<Provider, Void> task(Flow flow, String what) {
    return flow.callTask(what, Provider.class, provider -> provider.perform(what));
  }

  private static void reserve(Flow flow) {
    task(flow, "reserve").undo(provider -> provider.perform("release")).await();
  }

  private static String pay(Flow flow, Duration limit) {
    task(flow, "pay").giveUpAfter(limit).undo(provider -> provider.perform("void")).await();
    return "paid";
  }

  private UndoableStep<Job, String> child(Flow flow, Function<Flow, String> method) {
    return child(flow, "part", method);
  }

  private UndoableStep<Job, String> child(Flow flow, String step, Function<Flow, String> method) {
    METHODS.put(childName, (inner, input) -> method.apply(inner));
    return flow.child(step, Job.class, childName, new Input(childName, 0));
  }

  private static Promise<Void> hold(String what) {
    Promise<Void> answer = Promise.promise();
    ANSWERS.put(what, answer.future());
    return answer;
  }

  private WorkflowStatus<String> awaitRun(String partition, WorkflowState state, String... open) {
    return await().atMost(Futures.PATIENCE).pollInterval(Duration.ofMillis(20)).ignoreException(HandlerException.class)
        .until(() -> borough.service(Job.class, partition).status().await(), status -> status.state() == state
            && status.open().stream().map(OpenStep::name).toList().equals(List.of(open)));
  }

  private String result() {
    return Futures.await(Workflows.result(borough, job));
  }

  private static String refusal(Future<?> call) {
    return assertThrows(HandlerException.class, call::await).reason();
  }

  /** Returns what the provider was asked, once for each id. */
  private static List<String> effects() {
    return ATTEMPTS.stream().distinct().map(Attempt::what).toList();
  }

  private static void awaitAttempt(String what) {
    await().atMost(Futures.PATIENCE).until(() -> effects().contains(what));
  }

  @Test
  void aTaskThatHasNoResultInTimeIsCancelledAndUndone() {
    hold("pay");
    start((flow, input) -> pay(flow, HOUR));
    awaitAttempt("pay");
    clock.advance(HOUR);
    assertThat(awaitRun(name, FAILED).failure().reason()).isEqualTo(Step.GAVE_UP);
    assertThat(effects()).containsExactly("pay", "void");
    assertThat(borough.partition(name).tasks(null, 10).await()).isEmpty();
  }

  @Test
  void aMethodGoesOnAfterATaskHasGivenUpAndItsDeadlineDoesNotUndoThat() {
    ANSWERS.put("pay", DOWN);
    Promise<Void> voided = hold("void");
    start((flow, input) -> {
      try {
        return pay(flow, HOUR);
      } catch (HandlerException refusal) {
        reserve(flow);
        return refusal.reason();
      }
    });
    awaitAttempt("void");
    awaitRun(name, RUNNING, "pay#undo");
    clock.advance(DEADLINE);
    voided.complete();
    assertThat(result()).isEqualTo(Step.GAVE_UP);
    assertThat(effects()).containsExactlyInAnyOrder("pay", "void", "reserve");
  }

  @Test
  void aLapsedRunUndoesItsOtherStepsWhileTheProviderIsDownAndARetryEndsIt() {
    hold("pay");
    ANSWERS.put("void", DOWN);
    start((flow, input) -> {
      reserve(flow);
      return pay(flow, DEADLINE.multipliedBy(3));
    });
    awaitAttempt("pay");
    clock.advance(DEADLINE);
    assertThat(awaitRun(name, BLOCKED, "pay#undo").failure().reason()).isEqualTo("DEADLINE_PASSED");
    assertThat(effects()).containsExactlyInAnyOrder("reserve", "pay", "void", "release");

    ANSWERS.clear();
    Workflows.retry(borough, name).await();
    awaitRun(name, FAILED);
    assertThat(effects()).as("the undo has kept its id").hasSize(4);
    assertThat(borough.partition(name).timers(null, 10).await()).map(timer -> timer.id()).containsExactly("clear");
  }

  @Test
  void aRetriedStepKeepsItsIdAndARestartedRunGetsNewOnes() {
    ANSWERS.put("mail", DOWN);
    start((flow, input) -> {
      reserve(flow);
      task(flow, "mail").await();
      return "sent";
    });
    awaitRun(name, BLOCKED, "mail");
    assertThat(refusal(Workflows.restart(borough, name))).isEqualTo("NOT_RESTARTABLE");
    ANSWERS.put("mail", DECLINED);
    Workflows.retry(borough, name).await();
    assertThat(awaitRun(name, FAILED).failure().reason()).isEqualTo("DECLINED");
    assertThat(effects()).containsExactly("reserve", "mail", "release");

    ANSWERS.clear();
    Workflows.restart(borough, name).await();
    assertThat(result()).isEqualTo("sent");
    assertThat(effects()).containsExactly("reserve", "mail", "release", "reserve", "mail");
  }

  @Test
  void aRetrySendsTheArgumentsAsTheyWereAtTheStep() {
    ANSWERS.put("[ann]", DOWN);
    start((flow, input) -> {
      List<String> batch = new ArrayList<>(List.of("ann"));
      Step<Void> sent = flow.callTask("send", Provider.class, provider -> provider.performAll(batch));
      batch.clear();
      sent.await();
      return "sent";
    });
    awaitRun(name, BLOCKED, "send");
    ANSWERS.clear();
    Workflows.retry(borough, name).await();
    assertThat(result()).isEqualTo("sent");
    assertThat(effects()).containsExactly("[ann]");
  }

  @Test
  void anInferredRunWhosePaymentMayHaveStayedIsNotRestarted() {
    INFERRED.add(name);
    ANSWERS.put("pay", DOWN);
    start((flow, input) -> {
      task(flow, "pay").giveUpAfter(HOUR).undo((provider, receipt) -> provider.perform("refund")).await();
      return "paid";
    });
    assertThat(awaitRun(name, FAILED).failure().reason()).isEqualTo(Step.GAVE_UP);
    assertThat(refusal(Workflows.restart(borough, name))).isEqualTo("NOT_RESTARTABLE");
  }

  @Test
  void aRunThatHasFailedAfterACommitIsNotRestarted() {
    start((flow, input) -> {
      flow.commit("final");
      throw new HandlerException(409, "NO", "no");
    });
    assertThat(refusal(Workflows.restart(borough, name))).isEqualTo("NOT_RESTARTABLE");
  }

  @Test
  void ordersThatComeTogetherGetTheirOwnRefusals() {
    start((flow, input) -> {
      flow.commit("final");
      throw new HandlerException(409, "NO", "no");
    });
    awaitRun(name, FAILED);
    for (int round = 0; round < 10; round++) {
      List<Future<Void>> orders =
          List.of(Workflows.retry(borough, name), Workflows.restart(borough, name), Workflows.terminate(borough, name));

      assertThat(orders).map(ComposedRunsTest::refusal).containsExactly("RUN_ENDED", "NOT_RESTARTABLE", "RUN_ENDED");
    }
  }

  @Test
  void aRefusedRetryFailsAlthoughAnotherOrderReplacesItsRefusal(BoroughCluster cluster) {
    ANSWERS.put("mail", DOWN);
    ANSWERS.put("print", DOWN);
    String prefix = name;
    List<String> outcomes = new ArrayList<>();
    for (boolean byHttp : List.of(false, true)) {
      for (boolean settles : List.of(false, true)) {
        name = prefix + byHttp + settles;
        job = borough.service(Job.class, name);
        start((flow, input) -> {
          List.of(task(flow, "mail"), task(flow, "print")).forEach(Step::await);
          return "sent";
        });
        await().atMost(Futures.PATIENCE).until(() -> storedStep(1).needsOperator() && storedStep(2).needsOperator());
        METHODS.put(name, (flow, input) -> "a release without these steps");

        outcomes.add(retryBefore(cluster, byHttp, () -> {
          (settles ? Workflows.settle(borough, name, "print", Settlement.refused(new HandlerException(409, "NO", "no")))
              : Workflows.terminate(borough, name)).await();
          await().atMost(Futures.PATIENCE).until(() -> !storedStep(2).needsOperator());
        }));
      }
    }
    assertThat(outcomes).isSubsetOf("NOT_RETRYABLE", "RUN_ENDED");
  }

  @Test
  void theRetryOfAnEndedRunFailsAlthoughARestartFollowsIt(BoroughCluster cluster) {
    start((flow, input) -> {
      throw new HandlerException(409, "NO", "no");
    });
    assertThat(List.of(false, true)).map(byHttp -> {
      awaitRun(name, FAILED);
      return retryBefore(cluster, byHttp, () -> Workflows.restart(borough, name).await());
    }).containsExactly("RUN_ENDED", "RUN_ENDED");
  }

  /**
   * Returns the refusal of a retry, or "none". Another order follows the retry's turn. Meanwhile a timer of the
   * retry's id keeps its caller waiting.
   */
  private String retryBefore(BoroughCluster cluster, boolean byHttp, Runnable otherOrder) {
    Partition run = borough.partition(name);
    Instant never = Instant.parse("2999-01-01T00:00:00Z");
    Promise<Long> held = Promise.promise();
    AT_TIMER.put(name, () -> CompletableFuture.runAsync(
        () -> run.setTimer(RunAction.RETRY.timer(), never, null).onComplete(held)).join());
    CompletableFuture<String> retry = byHttp ? retryByHttp(cluster) : Workflows.retry(borough, name).map("none")
        .otherwise(cause -> ((HandlerException) cause).reason()).toCompletionStage().toCompletableFuture();
    Futures.await(held.future());
    otherOrder.run();
    run.cancelTimer(RunAction.RETRY.timer()).await();
    return retry.join();
  }

  private StepRow storedStep(int number) {
    return StepRow.read(number,
        borough.partition(name).get(Buffer.buffer(StepRow.KEYS + StepRow.keyOf(number))).await());
  }

  private CompletableFuture<String> retryByHttp(BoroughCluster cluster) {
    URI uri = URI.create("http://127.0.0.1:" + cluster.node(0).httpPort() + "/partitions/" + name.replace("/", "%2F")
        + "/run/retry");
    return HttpClient.newHttpClient()
        .sendAsync(HttpRequest.newBuilder(uri).POST(BodyPublishers.noBody()).build(), BodyHandlers.ofString())
        .thenApply(response -> response.body().isEmpty() ? "none" : new JsonObject(response.body()).getString("code"));
  }

  @Test
  void aTerminationEndsABlockedRunThatHasCommittedAndCancelsItsChild() {
    start((flow, input) -> {
      flow.commit("final");
      child(flow, inner -> inner.signal(NOTE).await());
      reserve(flow);
      throw new IllegalStateException("a bug");
    });
    awaitRun(name, BLOCKED, "part");
    assertThat(refusal(job.cancel())).isEqualTo("RUN_COMMITTED");
    Workflows.terminate(borough, name).await();
    assertThat(refusal(Workflows.result(borough, job))).isEqualTo("TERMINATED");
    awaitRun(childName, CANCELLED);
    assertThat(effects()).containsExactly("reserve");
    assertThat(borough.partition(name).timers(null, 10).await()).map(timer -> timer.id()).containsExactly("clear");
  }

  @Test
  void aChildsResultMayBeLargerThanAMessageAndItsPartitionServesAgain() {
    String large = "é€\n".repeat(30_000);
    start((flow, input) -> {
      String first = child(flow, inner -> large + inner.id()).await();
      String second = child(flow, "again", inner -> large + inner.id()).await();
      return first.equals(second) ? "one run" : second;
    });
    assertThat(result()).startsWith(large);
  }

  @Test
  void aChildsFailureFailsItsParent() {
    ANSWERS.put("pay", DECLINED);
    start((flow, input) -> {
      reserve(flow);
      return child(flow, inner -> pay(inner, HOUR)).await();
    });
    assertThat(awaitRun(name, FAILED).failure()).isEqualTo(new WorkflowFailure("part", 402, "DECLINED", "no", null));
    assertThat(effects()).containsExactly("reserve", "pay", "release");
    assertThat(refusal(Workflows.restart(borough, childName))).isEqualTo("NOT_RESTARTABLE");
  }

  @Test
  void aCancelledParentCancelsItsChildAndDoesNotWaitForItsProvider() {
    hold("pay");
    Promise<Void> voided = hold("void");
    start((flow, input) -> {
      reserve(flow);
      return child(flow, inner -> pay(inner, DEADLINE)).await();
    });
    awaitAttempt("pay");
    clock.advance(HOUR); // a checkup must find the child
    job.cancel().await();
    awaitRun(name, CANCELLED);
    awaitRun(childName, UNDOING, "pay#undo");
    voided.complete();
    awaitRun(childName, CANCELLED);
    assertThat(effects()).containsExactlyInAnyOrder("reserve", "pay", "void", "release");
  }

  @Test
  void aChildThatHasCommittedIsCancelledWhenItContinues() {
    start((flow, input) -> child(flow, inner -> {
      inner.commit("final");
      inner.signal(NOTE).await();
      return inner.continueWith(new Input(childName, 1));
    }).await());
    long events = awaitRun(childName, RUNNING, "note").number();
    job.cancel().await();
    await().atMost(Futures.PATIENCE).until(() -> awaitRun(childName, RUNNING, "note").number() > events);
    borough.service(Job.class, childName).note("next").await();
    awaitRun(name, CANCELLED);
  }

  @Test
  void aChildThatHasSucceededIsUndoneByACall() {
    start((flow, input) -> {
      child(flow, inner -> "done").undo(part -> part.revoke()).await();
      throw new HandlerException(409, "NO", "no");
    });
    awaitRun(name, FAILED);
    assertThat(borough.partition(childName).get(Buffer.buffer("revoked")).await()).hasToString("yes");
  }

  /** Only a message makes a run a child, whatever headers a caller sets. */
  @Test
  void aChildDoesNotReplaceARunThatACallerHasStarted() {
    METHODS.put(childName, (flow, input) -> "own");
    borough.service(Job.class, childName, new RequestOptions().addHeader("workflow-parent", "1 1"))
        .start(new Input(childName, 0)).await();
    start((flow, input) -> child(flow, inner -> "child").await());
    assertThat(refusal(Workflows.result(borough, job))).isEqualTo("OTHER_RUN");
    assertThat(Workflows.result(borough, Job.class, childName).await()).isEqualTo("own");
  }

  @Test
  void roundsKeepWaitingSignalsAndTheCallersWaitAndLeaveNoSteps() {
    Promise<Void> first = hold("bill");
    start((flow, input) -> {
      task(flow, "bill").await();
      task(flow, flow.signal(NOTE, HOUR).await().orElseThrow()).await();
      return input.round() == 2 ? "done" : flow.continueWith(new Input(name, input.round() + 1));
    });
    Future<String> result = Workflows.result(borough, job);
    List.of("a", "b", "c").forEach(text -> job.note(text).await());
    first.complete();
    assertThat(Futures.await(result)).isEqualTo("done");
    assertThat(effects()).containsExactly("bill", "a", "bill", "b", "bill", "c");
    assertThat(borough.partition(name).list(new ScanOptions().setPrefix(Buffer.buffer(":s")).setLimit(99)).await())
        .as("the steps and the signal of the last round").hasSize(4);
  }

  /** The caller may have lost the reply, and cannot know that the run has another input by now. */
  @Test
  void roundsWithoutStepsFollowEachOtherAndTheFirstStartCanBeRepeated() {
    start((flow, input) -> input.round() == 9 ? "done" : flow.continueWith(new Input(name, input.round() + 1)));
    assertThat(result()).isEqualTo("done");
    job.start(new Input(name, 0)).await();
    assertThat(refusal(job.start(new Input(name, 5)))).isEqualTo("OTHER_INPUT");
  }
}

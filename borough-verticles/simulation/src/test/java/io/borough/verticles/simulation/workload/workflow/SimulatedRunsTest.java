package io.borough.verticles.simulation.workload.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.storage.StoreCounts;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.Workflows;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a caller gets who awaits the result of a run, and what a lone run costs until then. */
@NodeTest
class SimulatedRunsTest {
  private static final int ROUNDS = 15;
  private static final Duration REST = Duration.ofMillis(113); // no multiple of a period of the nodes
  private static final Duration KEPT = Duration.ofSeconds(30);
  private static final String VOTE = "vote/1";

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private SimulatedCluster cluster;
  private SimulatedNode client;

  /**
   * The cost of one run, counted as in {@code HandOversTest}.
   *
   * @param micros the virtual time, which a wait for a timer or a poll in each step would raise by milliseconds
   */
  private record Cost(long handOvers, long frames, long entries, long reads, long micros) {}

  interface Digits {
    int append(int number, int digit);
  }

  interface Count extends Workflow<Integer, Integer> {}

  static final class CountActor extends WorkflowActor<Integer, Integer> implements Count {
    CountActor() {
      super(WorkflowDeclaration.named(Integer.class, Integer.class, CountActor::run));
    }

    static Integer run(Flow flow, Integer input) {
      int one = flow.callBlockingTask("one", Digits.class, digits -> digits.append(input, 1)).await();
      int two = flow.callBlockingTask("two", Digits.class, digits -> digits.append(one, 2)).await();
      return flow.callBlockingTask("three", Digits.class, digits -> digits.append(two, 3)).await();
    }
  }

  interface Vote extends Workflow<String, String> {
    Future<Void> cast(boolean yes);
  }

  static final class VoteActor extends WorkflowActor<String, String> implements Vote {
    private static final Signal<Boolean> YES = Signal.of("yes", Boolean.class);

    VoteActor() {
      super(WorkflowDeclaration.named(String.class, String.class, VoteActor::run).signals(YES).keepFor(KEPT));
    }

    static String run(Flow flow, String motion) {
      if (!flow.signal(YES).await()) {
        throw new HandlerException(403, "REJECTED", "the vote was no", new JsonObject().put("motion", motion));
      }
      return motion + " has passed";
    }

    @Override
    public Future<Void> cast(boolean yes) {
      return deliver(YES, yes);
    }
  }

  @BeforeEach
  void describe() {
    cluster = scenario.cluster();
    cluster.options(options -> options.setShards(1)).onStart(node -> {
      node.borough().tasks(Digits.class, task -> (number, digit) -> number * 10 + digit, new TaskOptions());
      DeploymentOptions options = new ActorOptions().setInstances(1);
      return Future.all(node.borough().deployService("count/*", Count.class, CountActor::new, options),
          node.borough().deployService("vote/*", Vote.class, VoteActor::new, options));
    });
  }

  private void start() {
    cluster.start(3);
    client = cluster.addClient();
    cluster.await(client.started());
  }

  /** A change that lowers a number lowers it here, and one that raises a number needs a reason. */
  @Test
  void aLoneRunOfThreeStepsHasFourEntriesAndWaitsForNoTimer() {
    cluster.world().makeEven();
    cluster.network().setDelay(Duration.ZERO);
    start();
    List<Cost> runs = IntStream.range(0, ROUNDS).mapToObj(this::costOfRun).toList();

    Cost run = new Cost(median(runs, Cost::handOvers), median(runs, Cost::frames), median(runs, Cost::entries),
        median(runs, Cost::reads), median(runs, Cost::micros));
    System.out.println("A lone run: " + run);
    assertThat(run.entries).as("the start and one for each step").isEqualTo(4);
    assertThat(run.micros).isLessThan(5_000);
    assertThat(run.frames).isLessThanOrEqualTo(9);

    assertThat(run.handOvers).isLessThanOrEqualTo(72);
    assertThat(run.reads).isLessThanOrEqualTo(53);
  }

  private Cost costOfRun(int number) {
    Cost before = totals();
    int result = cluster.await(client.call(borough -> {
      String partition = "count/" + number;
      return borough.service(Count.class, partition).start(number)
          .compose(stored -> Workflows.result(borough, Count.class, partition));
    }));
    Cost ended = totals();
    cluster.runFor(REST);
    Cost rested = totals();
    assertThat(result).isEqualTo(number * 1_000 + 123);
    return new Cost(ended.handOvers - before.handOvers, ended.frames - before.frames, rested.entries - before.entries,
        rested.reads - before.reads, ended.micros - before.micros);
  }

  private Cost totals() {
    StoreCounts store = new StoreCounts(cluster.node(0).stores(), cluster.shardOf(VOTE));
    return new Cost(cluster.world().handOvers(), cluster.network().frames(), store.entries(), store.readsOfThread(),
        scenario.nanos() / 1_000);
  }

  private static long median(List<Cost> runs, ToLongFunction<Cost> count) {
    return runs.stream().mapToLong(count).sorted().toArray()[ROUNDS / 2];
  }

  @Test
  void aResultOutlastsTheDeadlineOfCallsAndTheLossOfTwoLeaders() {
    start();
    call(vote -> vote.start("tea"));
    Future<String> result = result();
    Future<String> byService = client.call(borough -> Workflows.result(borough, borough.service(Vote.class, VOTE)));
    cluster.runFor(Duration.ofSeconds(10));
    for (int crash = 0; crash < 2; crash++) {
      SimulatedNode leader = cluster.leaderOf(VOTE);
      leader.crash();
      cluster.runFor(Duration.ofSeconds(10));
      cluster.await(leader.start());
      cluster.awaitSettled();
    }
    assertThat(result.isComplete()).isFalse();

    call(vote -> vote.cast(true));

    assertThat(cluster.await(result)).isEqualTo("tea has passed");
    assertThat(cluster.await(byService)).isEqualTo("tea has passed");
    assertThat(cluster.await(result())).as("of the ended run").isEqualTo("tea has passed");
  }

  @Test
  void anUnknownAFailedAClearedAndACancelledRunHaveTheirReasons() {
    start();
    assertRefused("404 NO_RUN", result());
    call(vote -> vote.start("tea"));
    Future<String> rejected = result();
    call(vote -> vote.cast(false));
    assertThat(assertRefused("403 REJECTED", rejected).body()).isEqualTo(new JsonObject().put("motion", "tea"));
    cluster.runFor(KEPT.plusSeconds(2));
    assertRefused("404 NO_RUN", result());
    call(vote -> vote.start("coffee"));
    Future<String> cancelled = result();
    call(Vote::cancel);
    assertRefused("409 CANCELLED", cancelled);

    Throwable undeployed = failureOf(client.call(borough -> Workflows.result(borough, Vote.class, "other/1")));
    assertThat(Failures.of(undeployed).code()).isEqualTo(ErrorCode.NO_HANDLER);
  }

  /** The drop breaks the stream, and the partition has another run when the caller asks again. */
  @Test
  void aCallerNeverGetsTheResultOfALaterRun() {
    start();
    call(vote -> vote.start("tea"));
    Future<String> result = result();
    cluster.runFor(Duration.ofSeconds(1));

    cluster.await(client.call(borough -> borough.partition(VOTE).drop().compose(dropped -> {
      Vote vote = borough.service(Vote.class, VOTE);
      return vote.start("coffee").compose(stored -> vote.cast(true));
    })));

    assertRefused("404 NO_RUN", result);
  }

  private void call(Function<Vote, Future<Void>> call) {
    cluster.await(client.call(borough -> call.apply(borough.service(Vote.class, VOTE))));
  }

  private Future<String> result() {
    return client.call(borough -> Workflows.result(borough, Vote.class, VOTE));
  }

  private Throwable failureOf(Future<String> result) {
    return cluster.await(result.transform(done -> Future.succeededFuture(done.cause())));
  }

  private HandlerException assertRefused(String expected, Future<String> result) {
    Throwable failure = failureOf(result);
    assertThat(failure).isInstanceOf(HandlerException.class);
    HandlerException refusal = (HandlerException) failure;
    assertThat(refusal.status() + " " + refusal.reason()).isEqualTo(expected);
    assertThat(refusal.isReceived()).isTrue();
    return refusal;
  }
}

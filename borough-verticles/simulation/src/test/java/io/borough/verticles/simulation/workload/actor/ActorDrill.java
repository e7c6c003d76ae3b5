package io.borough.verticles.simulation.workload.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.Borough;
import io.borough.Deactivation;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.impl.error.Failures;
import io.borough.options.RequestOptions;
import io.borough.verticles.NodeTurns;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Actor;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Script;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A short sequence of calls after the faults, in a new partition, whose outcomes and times are known exactly. A late
 * election or a stalled worker may disturb one attempt, so a drill fails the run when three attempts have failed.
 */
final class ActorDrill {
  /** The time within which a call ends that waits for nothing. */
  static final long PROMPT_MS = 100;

  private static final int ATTEMPTS = 3;

  private final SimulatedCluster cluster;
  private final WatchedActors actors;
  private final String partition;
  private final Map<String, Long> metricsBefore;

  private ActorDrill(SimulatedCluster cluster, WatchedActors actors, String partition) {
    this.cluster = cluster;
    this.actors = actors;
    this.partition = partition;
    this.metricsBefore = metrics();
  }

  static void run(Users users, WatchedActors actors, String name, Consumer<ActorDrill> steps) {
    SimulatedCluster cluster = users.cluster();
    for (int attempt = 1; ; attempt++) {
      ActorDrill drill = new ActorDrill(cluster, actors, actors.prefix() + name + "-" + attempt);
      AssertionError failure = catchThrowableOfType(AssertionError.class, () -> steps.accept(drill));
      if (failure == null) {
        return;
      } else if (attempt == ATTEMPTS) {
        throw new AssertionError("the drill in " + drill.partition + ": " + failure.getMessage(), failure);
      }
      cluster.world().trace().note("run", "the drill in " + drill.partition + " is repeated: " + failure.getMessage());
      cluster.runFor(Duration.ofSeconds(10)); // until the calls that it has left open have ended
      cluster.awaitSettled();
    }
  }

  /** A script that runs another one at once, and holds its outcome back. */
  static final class Held implements Script {
    private final Script script;
    private final Promise<Void> released = Promise.promise();
    private int calls;

    Held(Script script) {
      this.script = script;
    }

    @Override
    public Future<Payload> run(Actor actor, ReadTurn call) {
      calls++;
      Future<Payload> outcome = script.run(actor, call);
      return whenReleased().compose(now -> outcome);
    }

    /** Completes on the caller's context. */
    Future<Void> whenReleased() {
      Context context = Vertx.currentContext();
      return Future.future(done -> released.future().onComplete(any -> context.runOnContext(done::complete)));
    }

    int calls() {
      return calls;
    }

    void release() {
      released.complete();
    }
  }

  String partition() {
    return partition;
  }

  /** Returns the same drill in another partition, which may be in any shard. */
  ActorDrill beside(int number) {
    return new ActorDrill(cluster, actors, partition + "-" + number);
  }

  /** Returns the same drill in other partitions of its shard. */
  List<ActorDrill> neighbours(int count) {
    return IntStream.range(0, 100_000).filter(each -> sharesShard(partition + "-" + each)).limit(count)
        .mapToObj(this::beside).toList();
  }

  boolean sharesShard(String other) {
    return cluster.shardOf(other).equals(cluster.shardOf(partition));
  }

  SimulatedNode leader() {
    SimulatedNode leader = cluster.leaderOf(partition);
    assertThat(leader).as("the leader").isNotNull();
    return leader;
  }

  SimulatedNode client() {
    return cluster.clients().get(0);
  }

  /** Makes a call through the client. The outcome is its result, or the name of its error code. */
  Future<String> call(Function<Borough, Future<String>> call) {
    return client().call(call).otherwise(cause -> Failures.of(cause).code().name());
  }

  Future<String> ask(RequestOptions options, Script script) {
    return ask(() -> Payload.of(null), options, script);
  }

  Future<String> ask(Supplier<Payload> payload, RequestOptions options, Script script) {
    return call(node ->
        node.request(partition, actors.scripted(payload.get(), options, script), options).map(WatchedActors::bodyOf));
  }

  Future<String> turn(Script script) {
    return ask(new RequestOptions(), script);
  }

  Future<String> read(Script script) {
    return ask(new RequestOptions().setRead(true), script);
  }

  /** Sends a turn, and waits until it is open. */
  Future<String> open(Held turn) {
    Future<String> outcome = turn(turn);
    within(PROMPT_MS, "the turn begins", () -> turn.calls > 0);
    return outcome;
  }

  /** Writes the value directly, with the outcome "written". */
  Future<String> put(String value) {
    return call(node -> node.partition(partition).put(WatchedActors.KEY, Buffer.buffer(value)).map("written"));
  }

  /** Checks that a call ends promptly, and how. */
  void expect(Future<String> call, String outcome) {
    within(PROMPT_MS, "a call ends with " + outcome, call::isComplete);
    assertThat(call.result()).as("the outcome of a call").isEqualTo(outcome);
  }

  /** Checks that a call stays open for a time. */
  void expectOpen(Future<String> call, long ms) {
    pass(ms);
    assertThat(call.result()).as("the outcome of a call that has to wait").isNull();
  }

  /** Checks how the partition's actors have ended so far; null stands for one that is active. */
  void expectEnds(Deactivation... ends) {
    cluster.world().runUntil(() -> ends().equals(Arrays.asList(ends)), Duration.ofMillis(PROMPT_MS));
    assertThat(ends()).as("the ends of the actors").containsExactly(ends);
  }

  private List<Deactivation> ends() {
    return actors.of(partition).stream().map(Actor::end).toList();
  }

  /** Checks that a metric has risen at least so far. Other workloads may add to it. */
  void expectRise(String metric, long least) {
    assertThat(rise(metric)).as("the rise of %s", metric).isGreaterThanOrEqualTo(least);
  }

  long rise(String metric) {
    return metrics().get("borough." + metric) - metricsBefore.get("borough." + metric);
  }

  /** Returns the sums of the actors' metrics over all nodes. */
  Map<String, Long> metrics() {
    Map<String, Long> sums = new HashMap<>();
    cluster.running().forEach(node -> NodeTurns.metricsOf(node.borough())
        .registerMetrics((name, description, value) -> sums.merge(name, value.getAsLong(), Long::sum)));
    return sums;
  }

  void within(long ms, String what, BooleanSupplier condition) {
    assertThat(cluster.world().runUntil(condition, Duration.ofMillis(ms))).as("%s within %d ms", what, ms).isTrue();
  }

  void pass(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }
}

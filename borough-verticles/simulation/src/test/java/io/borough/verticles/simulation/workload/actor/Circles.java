package io.borough.verticles.simulation.workload.actor;

import static io.borough.verticles.simulation.workload.actor.WatchedActors.GET;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.NONE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.SUBSCRIBE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.actor.ActorDrill.Held;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Script;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Turns call other partitions by requests, reads and direct writes, and so come to wait for one another. A call that is
 * acknowledged takes effect once, and one that is withdrawn or not sent never does. Nor does the call of a turn that
 * has read an outdated value, or one that was never committed. A circle loses one call within a second.
 */
public final class Circles implements Workload {
  private static final int PARTITIONS = 3;
  private static final long TURN_TIMEOUT_MS = 2_000;
  private static final String DEADLOCK = ErrorCode.WOULD_DEADLOCK.name();

  private final List<Call> calls = new ArrayList<>();
  private final Map<String, Integer> counts = new HashMap<>(); // of the turns up to each value
  private final Map<String, Integer> acknowledged = new HashMap<>(); // the highest count of each partition
  private final Outcomes outcomes = new Outcomes();
  private Users users;
  private WatchedActors actors;

  /** How a turn calls. A read waits for no turn, unless it replies with a stream or its second actor fails. */
  private enum Way { REQUEST, WRITE, READ, STREAMED_READ, FAILED_READ }

  /**
   * A call that writes.
   *
   * @param found the value that the calling turn has found
   * @param isOutdated whether a later value was acknowledged before the call was made
   */
  private record Call(long id, String found, boolean isOutdated, Promise<Void> withdrawn) {}

  @Override
  public void prepare(Users users) {
    this.users = users;
    actors = new WatchedActors(users, "circle/", new ActorOptions().setTurnTimeoutMs(TURN_TIMEOUT_MS));
    counts.put(NONE, 0);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return actors.deploy(node, vertx);
  }

  @Override
  public void start(Users users) {
    users.repeat("calling turn", 170, (node, id) -> {
      List<String> path = new ArrayList<>(IntStream.range(0, PARTITIONS).mapToObj(each -> "circle/" + each).toList());
      Collections.shuffle(path, users.random());
      // The second turn begins while the write of the first is on its way.
      return Future.all(ask(node, path.subList(0, 1)), ask(node, path.subList(0, 2 + users.random().nextInt(2))))
          .map(both -> both.<String>resultAt(1));
    }, ErrorCode.TURN_FAILED, ErrorCode.ACTIVATION_FAILED, ErrorCode.WOULD_DEADLOCK);
  }

  private Future<String> ask(Borough node, List<String> path) {
    Call call = begin(NONE, false);
    return ended(call, actors.ask(node, path.get(0), users.deadline(), visit(call, path.subList(1, path.size()))))
        .map(reply -> note(path.get(0), reply));
  }

  private Call begin(String found, boolean isOutdated) {
    calls.add(new Call(calls.size(), found, isOutdated, Promise.promise()));
    return calls.get(calls.size() - 1);
  }

  private <T> Future<T> ended(Call call, Future<T> reply) {
    return outcomes.note(call.id, reply).onFailure(cause -> {
      if (Failures.of(cause).code() == ErrorCode.WOULD_DEADLOCK) {
        Probes.reached("a call is withdrawn from a deadlock");
        call.withdrawn.complete();
      }
    });
  }

  private String note(String partition, Payload reply) {
    acknowledged.merge(partition, counts.get(reply.<String>body()), Math::max);
    return partition + " has " + reply.body();
  }

  /** Returns the turn of a call, which stores a new value and then calls along a path. */
  private Script visit(Call call, List<String> path) {
    return (actor, turn) -> {
      String value = "run" + counts.size();
      String found = actor.write(turn, value);
      counts.put(value, counts.get(found) + 1);
      ((Turn) turn).put(Buffer.buffer(value), Buffer.buffer(Long.toString(call.id)));
      if (path.isEmpty()) {
        return Future.succeededFuture(Payload.of(value));
      }
      long openUntilMs = users.nowMs() + TURN_TIMEOUT_MS / 2; // the code of a turn that has timed out may still call
      Future<Void> ready = users.random().nextInt(8) > 0 ? Future.succeededFuture()
          : Vertx.currentContext().owner().timer(1 + users.random().nextInt(600));
      return ready.compose(now -> {
        boolean isOutdated =
            users.nowMs() < openUntilMs && counts.get(found) < acknowledged.getOrDefault(turn.partition(), 0);
        Way way = List.of(Way.REQUEST, Way.REQUEST, Way.WRITE, Way.READ).get(users.random().nextInt(4));
        return way == Way.READ ? call(turn, way, path.get(0)) : write(turn, way, begin(found, isOutdated), path);
      }).map(Payload.of(value));
    };
  }

  private Future<Payload> write(ReadTurn turn, Way way, Call call, List<String> path) {
    Probes.reached("a deposed leader's turn calls another partition", call.isOutdated);
    String next = path.get(0);
    if (way == Way.WRITE) {
      return ended(call, turn.otherPartition(next).put(Buffer.buffer("put" + call.id), Buffer.buffer("" + call.id)))
          .mapEmpty();
    }
    return ended(call, request(turn, next, new RequestOptions(), visit(call, path.subList(1, path.size()))))
        .map(reply -> Payload.of(note(next, reply)));
  }

  private Future<Payload> request(ReadTurn turn, String next, RequestOptions options, Script script) {
    return turn.request(next, actors.scripted(Payload.of(null), options, script), options);
  }

  private Future<Payload> call(ReadTurn turn, Way way, String next) {
    Future<?> called = way == Way.WRITE ? turn.otherPartition(next).put(WatchedActors.KEY, Buffer.buffer("written"))
        : request(turn, next, new RequestOptions().setRead(way != Way.REQUEST),
            way == Way.STREAMED_READ ? SUBSCRIBE : GET).map(WatchedActors::bodyOf);
    return called.map(Payload.of("called"));
  }

  @Override
  public String verify(Users users) {
    users.eventually(this::verifyEffects); // the turns of callers that have given up may still run, and call
    Random random = users.cluster().world().choices().of("circles");
    for (Way way : Way.values()) {
      int length = 2 + random.nextInt(2);
      boolean withRead = random.nextBoolean() && way == Way.REQUEST;
      ActorDrill.run(users, actors, way.name(), drill -> circle(drill, way, length, withRead));
    }
    ActorDrill.run(users, actors, "queue", this::aCallThatOnlyWaitsIsNotWithdrawn);
    return outcomes.acknowledged().size() + " of " + calls.size() + " calls were acknowledged";
  }

  private void verifyEffects() {
    Set<String> committed = new HashSet<>(List.of(NONE));
    List<Long> effects = new ArrayList<>();
    IntStream.range(0, PARTITIONS).forEach(each -> actors.stored("circle/" + each).forEach((key, id) -> {
      if (!key.equals(WatchedActors.KEY.toString())) {
        committed.add(key);
        effects.add(Long.valueOf(id));
      }
    }));
    outcomes.check("calls", effects);
    assertThat(effects.stream().sorted().map(id -> calls.get(id.intValue())).filter(call -> call.isOutdated
        || !committed.contains(call.found) || call.withdrawn.future().isComplete()).map(Call::id))
        .as("withdrawn calls, and those of turns with an outdated or uncommitted value, that took effect").isEmpty();
  }

  /** Opens a turn in each partition, or a read in the first, and then lets each call the next partition. */
  private void circle(ActorDrill drill, Way way, int length, boolean withRead) {
    List<ActorDrill> all = IntStream.range(0, length).mapToObj(drill::beside).toList();
    Held start = new Held(GET);
    actors.setActivation(Future::succeededFuture);
    List<Future<String>> outcomes = new ArrayList<>();
    for (ActorDrill each : all) {
      String next = all.get((outcomes.size() + 1) % length).partition();
      Script script = (actor, turn) -> start.run(actor, turn).compose(begun -> call(turn, way, next));
      outcomes.add(withRead && outcomes.isEmpty() ? each.read(script) : each.turn(script));
      drill.within(ActorDrill.PROMPT_MS, "the turn begins", () -> start.calls() == outcomes.size());
      drill.pass(5);
    }
    if (way == Way.READ) { // the second actors' activations outlast the first search for a circle
      actors.setActivation(() -> Vertx.currentContext().owner().timer(250));
    } else if (way == Way.FAILED_READ) {
      long untilMs = users.nowMs() + 2 * ActorOptions.DEFAULT_READ_WAIT_MS;
      actors.setActivation(() -> users.nowMs() < untilMs ? Future.failedFuture("failed") : Future.succeededFuture());
    }
    start.release();
    drill.within(1_000, "the circle is broken", () -> outcomes.stream().allMatch(Future::isComplete));
    actors.setActivation(Future::succeededFuture);
    List<String> results = outcomes.stream().map(Future::result).toList();
    assertThat(results).filteredOn(result -> !result.equals("called")).as("the victims")
        .isEqualTo(way == Way.READ ? List.of() : List.of(DEADLOCK));
    if (way != Way.READ && all.stream().allMatch(each -> each.sharesShard(all.get(0).partition()))) { // by one clock
      assertThat(results).as("the youngest turn's outcome").endsWith(DEADLOCK);
    }
  }

  private void aCallThatOnlyWaitsIsNotWithdrawn(ActorDrill drill) {
    ActorDrill busy = drill.beside(1);
    Held turn = new Held(GET);
    busy.open(turn);
    Future<String> waiting = drill.turn((actor, own) -> call(own, Way.REQUEST, busy.partition()));
    drill.expectOpen(waiting, 300);
    turn.release();
    drill.expect(waiting, "called");
    drill.expect(drill.turn((actor, own) -> call(own, Way.REQUEST, own.partition())), ErrorCode.TURN_FAILED.name());
    drill.expect(drill.turn((actor, own) -> {
      ((Turn) own).onCommit(revision -> request(own, own.partition(), new RequestOptions(), set("later")));
      return set("first").run(actor, own);
    }), NONE);
    drill.within(ActorDrill.PROMPT_MS, "a commit handler's call takes effect",
        () -> actors.revisionOf(drill.partition(), "later") != null);
  }
}

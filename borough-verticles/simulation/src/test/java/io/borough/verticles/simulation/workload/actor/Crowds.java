package io.borough.verticles.simulation.workload.actor;

import static io.borough.Deactivation.FAILED;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.GET;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.NONE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.set;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.slow;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Deactivation;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.probe.Probes;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.NodeTurns;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.actor.ActorDrill.Held;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Bursts of requests fill the queues of actors and the slots of their node. Each turn that is acknowledged takes effect
 * once, and none that is refused. Afterwards queues and slots hold exactly what their options say, keep their order,
 * drop expired requests first, and let no partition, turn or reader starve another.
 */
public final class Crowds implements Workload {
  private static final int MAX_QUEUED = 12;
  private static final int PARTITIONS = 7;
  private static final int MAX_FILLED_SLOTS = 100; // more take too long to fill
  private static final int EXPECTED_BYTES = 5_000;
  private static final String OVERLOADED = ErrorCode.OVERLOADED.name();

  private final Outcomes outcomes = new Outcomes();
  private WatchedActors actors;
  private int slots;
  private long ids;

  @Override
  public void prepare(Users users) {
    actors = new WatchedActors(users, "crowd/", new ActorOptions().setMaxQueued(MAX_QUEUED).setTurnTimeoutMs(3_000));
  }

  @Override
  public void configure(BoroughOptions options) {
    slots = MemoryPlan.openRequests(options.getMaxRequestsInFlight());
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return actors.deploy(node, vertx);
  }

  @Override
  public void start(Users users) {
    users.repeat("crowd", 2_500, (node, id) -> {
      boolean isWide = users.random().nextInt(4) == 0;
      List<Future<?>> burst = IntStream.range(0, isWide ? 80 : 16)
          .<Future<?>>mapToObj(each -> send(users, node, "crowd/" + each % (isWide ? PARTITIONS : 1))).toList();
      return Future.join(burst).transform(ended -> burst.stream().map(Future::cause).filter(Objects::nonNull)
          .filter(cause -> cause instanceof RejectedException || !(cause instanceof BoroughException)).findFirst()
          .map(Future::<String>failedFuture).orElse(Future.succeededFuture(burst.size() + " requests")));
    }, ErrorCode.TURN_FAILED, ErrorCode.ACTIVATION_FAILED);
  }

  private Future<?> send(Users users, Borough node, String partition) {
    RequestOptions options = users.random().nextInt(8) == 0 ? new RequestOptions().setTimeoutMs(20) : users.deadline();
    long sleepMs = users.random().nextInt(10) == 0 ? users.random().nextInt(100) : 0;
    if (users.random().nextInt(5) == 0) {
      return actors.ask(node, partition, options.setRead(true), slow(sleepMs, GET));
    }
    long id = ++ids;
    return outcomes.note(id, actors.ask(node, partition, options, slow(sleepMs, (actor, turn) -> {
      ((Turn) turn).put(Buffer.buffer(id + " after " + actor.value()), Buffer.buffer(Long.toString(id)));
      return set(Long.toString(id)).run(actor, turn);
    })));
  }

  @Override
  public String verify(Users users) {
    ActorDrill.run(users, actors, "queue", this::aQueueKeepsItsOrderAndDropsExpiredRequestsFirst);
    ActorDrill.run(users, actors, "fair", this::readsAndDirectWritesPassABusyPartition);
    ActorDrill.run(users, actors, "bytes", this::aQueueHoldsOnlySoManyBytes);
    ActorDrill.run(users, actors, "memory", this::aReplyWithoutMemoryLimitsTheNextTurns);
    if (slots <= MAX_FILLED_SLOTS) {
      ActorDrill.run(users, actors, "slots", this::aRequestTakesTheLastSlotOfTheLongestQueue);
      ActorDrill.run(users, actors, "reads", this::readsTakeAQuarterOfTheSlots);
    }
    List<Long> effects = new ArrayList<>();
    IntStream.range(0, PARTITIONS).forEach(each -> effects.addAll(turnsOf("crowd/" + each)));
    if (!outcomes.acknowledged().isEmpty()) {
      outcomes.check("turns", effects);
    }
    return effects.size() + " of " + ids + " turns took effect";
  }

  /** Returns the ids of a partition's turns, each of which must have found the value of the one before. */
  private List<Long> turnsOf(String partition) {
    Map<String, String> stored = actors.stored(partition);
    List<String> values = new ArrayList<>(List.of(NONE));
    List<String> found = new ArrayList<>(List.of(Objects.toString(stored.remove(WatchedActors.KEY.toString()), NONE)));
    stored.forEach((key, id) -> {
      values.add(id);
      found.add(key.substring(key.lastIndexOf(' ') + 1));
    });
    assertThat(found).as("the values that the turns of %s have found", partition)
        .containsExactlyInAnyOrderElementsOf(values);
    return stored.values().stream().map(Long::valueOf).toList();
  }

  private void aQueueKeepsItsOrderAndDropsExpiredRequestsFirst(ActorDrill drill) {
    Held first = new Held(set("0"));
    drill.open(first);
    drill.ask(new RequestOptions().setTimeoutMs(300), set("expires second"));
    drill.ask(new RequestOptions().setTimeoutMs(150), set("expires first"));
    List<Future<String>> queued = new ArrayList<>();
    Runnable add = () -> queued.add(drill.turn(set(Integer.toString(queued.size() + 1))));
    IntStream.range(2, MAX_QUEUED).forEach(each -> add.run());
    for (int expired = 0; expired < 2; expired++) {
      drill.expect(drill.turn(set("refused")), OVERLOADED);
      drill.pass(160);
      add.run();
    }
    drill.expect(drill.turn(set("refused")), OVERLOADED);
    assertThat(drill.metrics().get("borough.turns.waiting")).isGreaterThanOrEqualTo(MAX_QUEUED);
    assertThat(NodeTurns.metricsOf(drill.leader().borough()).oldest(300, 100)).as("the open turns")
        .anyMatch(open -> open.partition().equals(drill.partition()) && open.waiting() == MAX_QUEUED);
    first.release();
    IntStream.range(0, MAX_QUEUED).forEach(each -> drill.expect(queued.get(each), Integer.toString(each)));
    assertThat(IntStream.rangeClosed(1, MAX_QUEUED).mapToObj(each -> actors.revisionOf(drill.partition(), "" + each)))
        .as("the revisions of the turns").isSorted();
  }

  /** No turn lasts long enough for a second actor, and together they last much longer than a pipeline. */
  private void readsAndDirectWritesPassABusyPartition(ActorDrill drill) {
    List<Future<String>> turns = IntStream.range(1, MAX_QUEUED).mapToObj(each -> drill.turn(slow(45, set("" + each))))
        .toList();
    drill.pass(10);
    Future<String> read = drill.read(GET);
    drill.within(ActorOptions.DEFAULT_READ_WAIT_MS + ActorDrill.PROMPT_MS, "a read passes the turns", read::isComplete);
    assertThat(read.result()).isIn("1", "2", "3");
    drill.expectEnds((Deactivation) null);
    drill.within(1_000, "the turns end", turns.get(turns.size() - 1)::isComplete);
    turns = IntStream.range(1, MAX_QUEUED).mapToObj(each -> drill.turn(slow(45, set("again " + each)))).toList();
    drill.pass(10);
    Future<String> put = drill.put("direct");
    drill.within(250 + ActorDrill.PROMPT_MS, "a direct write passes the turns", put::isComplete);
    drill.within(1_000, "the turns end", turns.get(turns.size() - 1)::isComplete);
    assertThat(turns).map(Future::result).contains("direct");
  }

  private void aQueueHoldsOnlySoManyBytes(ActorDrill drill) {
    long maxBytes = Probes.limit("the bytes that wait for an actor", Integer.MAX_VALUE, 32 << 10);
    if (maxBytes < Integer.MAX_VALUE) {
      Function<Double, Future<String>> send =
          share -> drill.ask(() -> Payload.of("x".repeat((int) (share * maxBytes))), new RequestOptions(), GET);
      drill.expect(send.apply(1.1), NONE); // an empty queue takes any request
      Held turn = new Held(GET);
      drill.open(turn);
      Future<String> first = send.apply(0.6);
      drill.expect(send.apply(0.6), OVERLOADED);
      Future<String> second = send.apply(0.3);
      drill.expectOpen(second, 20);
      turn.release();
      Stream.of(first, second).forEach(call -> drill.expect(call, NONE));
    }
  }

  /** The node expects an eighth of the dropped reply for each open turn, until two seconds have passed. */
  private void aReplyWithoutMemoryLimitsTheNextTurns(ActorDrill drill) {
    ByteBudget.Account others = drill.leader().messenger().budget().account(1);
    drill.expect(drill.turn((actor, turn) -> {
      others.reserve(2 * others.budgetBytes());
      Vertx.currentContext().owner().setTimer(5, over -> others.release(2 * others.budgetBytes()));
      actor.write(turn, "dropped");
      return Future.succeededFuture(Payload.of("x".repeat(8 * EXPECTED_BYTES)));
    }), OVERLOADED);
    drill.expectEnds(FAILED);
    drill.pass(10);
    long maxBytes = Probes.limit("the bytes of expected replies", Integer.MAX_VALUE, 4_096);
    Held held = new Held(GET);
    List<Future<String>> open = drill.neighbours((int) Math.min(6, maxBytes / EXPECTED_BYTES + 1)).stream()
        .map(each -> each.turn(held)).toList();
    drill.within(ActorDrill.PROMPT_MS, "the turns begin", () -> held.calls() == open.size());
    if (maxBytes < Integer.MAX_VALUE) {
      drill.expect(drill.turn(GET), OVERLOADED);
      drill.pass(2_000);
    }
    drill.expect(drill.turn(GET), NONE);
    held.release();
    open.forEach(call -> drill.expect(call, NONE));
  }

  private void aRequestTakesTheLastSlotOfTheLongestQueue(ActorDrill drill) {
    List<ActorDrill> all = drill.neighbours(slots / (MAX_QUEUED - 2) + 2);
    Held held = new Held(GET);
    List<Future<String>> calls = new ArrayList<>();
    while (calls.size() < slots) { // the first partition's queue is the longest, but not full
      int behindFirst = calls.size() - MAX_QUEUED;
      calls.add(all.get(behindFirst < 0 ? 0 : 1 + behindFirst / (MAX_QUEUED - 2)).turn(held));
    }
    drill.expect(all.get(0).turn(GET), OVERLOADED);
    assertThat(calls).as("the requests that fill the slots").noneMatch(Future::isComplete);
    ActorDrill other = all.get(all.size() - 1);
    drill.expect(other.turn(GET), NONE);
    drill.expect(calls.remove(MAX_QUEUED - 1), OVERLOADED);
    calls.add(all.get(0).turn(held));
    drill.expect(all.get(0).turn(GET), OVERLOADED);
    held.release();
    calls.forEach(call -> drill.expect(call, NONE));
  }

  private void readsTakeAQuarterOfTheSlots(ActorDrill drill) {
    drill.expect(drill.turn(GET), NONE);
    Held held = new Held(GET);
    List<Future<String>> reads = Stream.generate(() -> drill.read(held)).limit(slots / 4 + 2).toList();
    Future<String> turn = drill.turn(set("new"));
    drill.expectOpen(turn, ActorDrill.PROMPT_MS);
    assertThat(held.calls()).as("the open reads").isEqualTo(slots / 4);
    held.release();
    reads.forEach(read -> drill.expect(read, NONE));
    drill.expect(turn, NONE);
  }
}

package io.borough.verticles.simulation.workload.actor;

import static io.borough.Deactivation.FAILED;
import static io.borough.Deactivation.IDLE;
import static io.borough.Deactivation.UNDEPLOYED;
import static io.borough.Deactivation.WRITTEN_DIRECTLY;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.GET;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.NONE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.SUBSCRIBE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.set;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.slow;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Deactivation;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.TypedEntry;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.borough.verticles.NodeTurns;
import io.borough.verticles.metrics.NodeMeters;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.actor.ActorDrill.Held;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Script;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VertxException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * When the actors of {@link Lifecycles} are activated and deactivated, and why, and what their calls wait for.
 *
 * @param intercepted how the calls have ended that the interceptor has seen; null when the nodes have none
 */
record LifecycleDrills(Users users, WatchedActors actors, List<String> intercepted) {
  private static final String ACTIVATION_FAILED = ErrorCode.ACTIVATION_FAILED.name();
  private static final String TURN_FAILED = ErrorCode.TURN_FAILED.name();
  private static final long IDLE_MS = Lifecycles.IDLE_MS;

  void run() {
    MeterRegistry registry = new SimpleMeterRegistry();
    NodeMeters meters = NodeMeters.inOwn(registry);
    users.cluster().running().forEach(node -> NodeTurns.metricsOf(node.borough()).registerMetrics(meters));
    Stream.of(TurnEnding.values()).forEach(ending -> run(ending.name(), drill -> ending(drill, ending, registry)));
    meters.close();
    run("idle", this::idleActorsAreEvicted);
    run("stream", this::aStreamKeepsItsActorUntilATurnFails);
    run("activation", this::aFailedActivationIsRememberedForASecond);
    run("second", this::aSecondActorReadsBesideALongTurn);
    run("failed-second", this::readsWaitWhenTheSecondActorFails);
    run("overwritten", this::aDirectWriteRepeatsAnOpenRead);
    run("impatient", this::anImpatientCallerEndsNoActor);
    run("undeploy", this::undeployingEndsAnOpenTurn);
    run("taken-over", this::aLongerPatternTakesTheQueuedRequests);
    run("triggers", this::turnsWithoutCallersKeepTheirOriginAndEndAFailedActor);
    run("typed", this::aFailedCommitHandlerSparesTheNextAndATypedListIsDecoded);
    if (intercepted != null) {
      run("intercepted", this::anInterceptorsFailureSparesTheActor);
    }
  }

  private void run(String name, Consumer<ActorDrill> steps) {
    if (users.cluster().world().choices().isOn("the drill " + name, 0.7)) {
      ActorDrill.run(users, actors, name, drill -> {
        actors.setActivation(Future::succeededFuture);
        steps.accept(drill);
      });
    }
  }

  private void ending(ActorDrill drill, TurnEnding ending, MeterRegistry registry) {
    boolean fails = ending.failure != null && ending.failure != ErrorCode.HANDLER_REFUSED;
    LongSupplier measured = () -> registry.find("borough.turns.duration").tags("pattern", "life/*", "method", "(none)",
        "kind", "request", "outcome", fails ? "failed" : ending.failure == null ? "ok" : "refused")
        .timers().stream().mapToLong(Timer::count).sum();
    long measuredBefore = measured.getAsLong();
    Future<String> turn = drill.turn(ending.script("new"));
    if (ending == TurnEnding.LATE_REPLY) {
      drill.expectOpen(turn, TurnEnding.TIMEOUT_MS - 1);
    }
    drill.expect(turn, ending.failure == null ? NONE : ending.failure.name());
    drill.expectEnds(ending.keepsActor ? null : FAILED);
    drill.expect(drill.read(GET), ending.takesEffect() ? "new" : NONE);
    assertThat(actors.of(drill.partition())).as("the actors").hasSize(ending.keepsActor ? 1 : 2);

    assertThat(measured.getAsLong() - measuredBefore).as("the turns whose latency was measured").isOne();
    drill.expectRise("turns.total", 1);
    drill.expectRise("actors.reads.total", 1);
    drill.expectRise("actors.spoilt.total", ending.keepsActor ? 0 : 1);
    if (drill.rise("turns.total") == 1 && drill.rise("actors.activated.total") <= 2) { // no other workload has run
      assertThat(drill.rise("turns.failed.total")).isEqualTo(ending.failure == ErrorCode.TURN_FAILED ? 1 : 0);
    }
    Map<String, Long> metrics = drill.metrics();
    assertThat(metrics.get("borough.actors.activated.total") - metrics.get("borough.actors")).as("the ended actors")
        .isEqualTo(Stream.of("idle", "moved", "spoilt", "overwritten", "undeployed")
            .mapToLong(why -> metrics.get("borough.actors." + why + ".total")).sum());
  }

  /** The actor that has been idle the longest gives way, and the others stay for one to two times their time. */
  private void idleActorsAreEvicted(ActorDrill drill) {
    List<ActorDrill> all = drill.neighbours(Lifecycles.MAX_ACTIVE + 1);
    IntStream.of(0, 1, 2, 0, 3).mapToObj(all::get).forEach(each -> each.expect(each.turn(GET), NONE));
    all.forEach(each -> each.expectEnds(each == all.get(1) ? IDLE : null));
    drill.pass(2 * IDLE_MS);
    all.forEach(each -> each.expectEnds(IDLE));
    drill.expectRise("actors.idle.total", all.size());
  }

  private void aStreamKeepsItsActorUntilATurnFails(ActorDrill drill) {
    Future<String> stream = drill.call(node -> actors.ask(node, drill.partition(), new RequestOptions(), SUBSCRIBE)
        .compose(reply -> reply.stream(WatchedActors.STREAM).collect(Collectors.counting())).map("ended"));
    ActorDrill cancelled = drill.beside(1);
    cancelled.expect(cancelled.read(SUBSCRIBE), NONE);
    drill.expectOpen(stream, 2 * IDLE_MS + ActorDrill.PROMPT_MS);
    cancelled.expectEnds(IDLE);
    drill.expect(drill.turn(TurnEnding.THROW.script(null)), TURN_FAILED);
    drill.expect(stream, ErrorCode.STREAM_RESET.name());
    drill.expectEnds(FAILED);
  }

  private void aFailedActivationIsRememberedForASecond(ActorDrill drill) {
    actors.setActivation(() -> Future.failedFuture(new HandlerException(403, TurnEnding.REASON, "for one request")));
    drill.expect(drill.turn(GET), ErrorCode.HANDLER_REFUSED.name());
    actors.setActivation(() -> Promise.<Void>promise().future());
    Future<String> impatient = drill.ask(new RequestOptions().setRead(true).setTimeoutMs(50), GET);
    drill.within(ActorDrill.PROMPT_MS, "an impatient reader gives up", impatient::isComplete);
    drill.expectEnds(FAILED, FAILED);
    actors.setActivation(() -> Future.failedFuture(new VertxException("the activation fails", true)));
    drill.expect(drill.turn(GET), ACTIVATION_FAILED);
    drill.expect(drill.put("repaired"), "written");
    drill.expect(drill.read(GET), ACTIVATION_FAILED);
    actors.setActivation(Future::succeededFuture);
    drill.pass(1_000 - ActorDrill.PROMPT_MS);
    drill.expect(drill.turn(GET), ACTIVATION_FAILED);
    drill.pass(ActorDrill.PROMPT_MS);
    drill.expect(drill.turn(GET), "repaired");
    drill.expectEnds(FAILED, FAILED, FAILED, FAILED, null);
  }

  private void aSecondActorReadsBesideALongTurn(ActorDrill drill) {
    Held turn = new Held(set("new"));
    Future<String> written = drill.open(turn);
    Future<String> read = drill.read(GET);
    drill.expectOpen(read, Lifecycles.READ_WAIT_MS - 1);
    drill.expect(read, NONE);
    Future<String> withStream = drill.read(SUBSCRIBE);
    Future<String> withUpload = drill.ask(() -> Payload.of(null).stream(WatchedActors.STREAM, new Upload("unread")),
        new RequestOptions().setRead(true), GET);
    Held outlasting = new Held(GET);
    Future<String> late = drill.read(outlasting);
    drill.expect(drill.read(GET), NONE);
    drill.expectOpen(withStream, 20);
    assertThat(Stream.of(Lifecycles.READ_WAIT_MS, TurnEnding.TIMEOUT_MS)).as("the ages of the open turn")
        .filteredOn(ms -> NodeTurns.metricsOf(drill.leader().borough()).oldest(ms, 100).stream()
            .anyMatch(open -> open.partition().equals(drill.partition()))).containsExactly(Lifecycles.READ_WAIT_MS);
    turn.release();
    drill.expect(written, NONE);
    drill.expect(withStream, "new");
    drill.expect(withUpload, "new");
    drill.expectEnds(null, null);
    outlasting.release();
    drill.expect(late, "new");
    drill.expectEnds(null, IDLE);
  }

  private void readsWaitWhenTheSecondActorFails(ActorDrill drill) {
    Held turn = new Held(set("new"));
    drill.open(turn);
    actors.setActivation(() -> Future.failedFuture(new VertxException("the activation fails", true)));
    Future<String> read = drill.read(GET);
    drill.expectOpen(read, 3 * Lifecycles.READ_WAIT_MS);
    turn.release();
    drill.expect(read, "new");
    drill.expectEnds(null, FAILED);
  }

  private void aDirectWriteRepeatsAnOpenRead(ActorDrill drill) {
    drill.expect(drill.turn(GET), NONE);
    Held held = new Held(GET);
    Future<String> read = drill.read(held);
    drill.within(ActorDrill.PROMPT_MS, "the read begins", () -> held.calls() == 1);
    drill.expect(drill.put("first"), "written");
    held.release();
    drill.expect(read, "first");
    drill.expect(drill.put("second"), "written");
    drill.expect(drill.turn(GET), "second");
    drill.expectEnds(WRITTEN_DIRECTLY, WRITTEN_DIRECTLY, null);
    drill.expectRise("actors.overwritten.total", 2);
  }

  private void anImpatientCallerEndsNoActor(ActorDrill drill) {
    List<ReadTurn> calls = new ArrayList<>();
    List<Future<Void>> cancelled = new ArrayList<>();
    Function<Script, Script> watching = script -> (actor, call) -> {
      calls.add(call);
      cancelled.add(call.cancelled());
      return script.run(actor, call);
    };
    RequestOptions options = new RequestOptions().setTimeoutMs(150).setPrincipal(Principal.of("ann"));
    drill.expect(drill.ask(new RequestOptions(options).setRequestId("patient"), watching.apply(GET)), NONE);
    assertThat(calls.get(0).cancelled()).isSameAs(cancelled.get(0));
    Instant deadline = Life.EPOCH.plusMillis(users.nowMs() + 150);
    Future<String> turn = drill.ask(options, watching.apply(slow(300, set("new"))));
    drill.expectOpen(turn, 140);
    assertThat(cancelled).as("the calls before their deadline").hasSize(2).noneMatch(Future::isComplete);
    assertThat(calls.get(1).deadline()).isBetween(deadline.minusMillis(5), deadline.plusMillis(50));
    drill.expect(turn, ErrorCode.TIMEOUT.name());
    drill.within(50, "the turn learns that its caller has gone", cancelled.get(1)::isComplete);
    drill.pass(200);
    Future<String> read = drill.ask(new RequestOptions(options).setRead(true), watching.apply(slow(400, GET)));
    drill.pass(160);
    drill.expect(drill.turn(GET), "new");
    drill.expectEnds((Deactivation) null);
    assertThat(read.result()).isIn(ErrorCode.READ_TIMEOUT.name(), TURN_FAILED);
    assertThat(cancelled).map(Future::isComplete).as("which calls are cancelled").containsExactly(false, true, true);
    assertThat(calls.get(0).id()).isEqualTo("patient");
    assertThat(calls.get(1).id()).matches("[0-9a-f]{16,64}").isNotEqualTo(calls.get(2).id());
    assertThat(calls).allMatch(call -> drill.client().borough().nodeId().equals(call.caller()))
        .allMatch(call -> Principal.of("ann").equals(call.principal()));
  }

  private void undeployingEndsAnOpenTurn(ActorDrill drill) {
    ActorDrill idle = drill.neighbours(1).get(0);
    idle.expect(idle.turn(GET), NONE);
    Held turn = new Held(set("new"));
    List<Future<String>> calls = List.of(drill.open(turn), drill.turn((actor, call) -> Future.succeededFuture()));
    drill.pass(10);
    drill.leader().call(node -> actors.redeploy(node, 150));
    drill.expectEnds(UNDEPLOYED);
    idle.expectEnds(UNDEPLOYED);
    drill.expectRise("actors.undeployed.total", 2);
    turn.release();
    drill.within(2_000, "the requests are sent again", () -> calls.stream().allMatch(Future::isComplete));
    assertThat(calls).map(Future::result).containsExactly(NONE, null);
    assertThat(turn.calls()).as("the runs of the turn").isEqualTo(2);
  }

  private void aLongerPatternTakesTheQueuedRequests(ActorDrill drill) {
    Held turn = new Held(set("new"));
    Future<String> open = drill.open(turn);
    Future<String> queued = drill.turn(GET);
    drill.pass(10);
    users.cluster().running().forEach(node -> node.call(each -> actors.deploy(each, node.vertx(), drill.partition())));
    drill.pass(ActorDrill.PROMPT_MS);
    turn.release();
    drill.expect(open, NONE);
    drill.within(1_000, "the queued request is sent again", queued::isComplete);
    drill.expect(queued, "new");
    drill.expect(drill.turn(GET), "new");
    drill.expectEnds(UNDEPLOYED, null);
  }

  /**
   * A request sets a timer that fails once, and then sends a message that is refused and undone. The timer is set for
   * a past time, because after an outage a delay may be a second too long, and the idle actor would be evicted first.
   */
  private void turnsWithoutCallersKeepTheirOriginAndEndAFailedActor(ActorDrill drill) {
    List<String> origins = new ArrayList<>();
    Function<Script, Payload> payload = script -> actors.scripted(Payload.of(""), new RequestOptions(),
        (actor, call) -> {
          origins.add(call.principal() + " " + call.payload().headers().get(Lifecycles.PASSED_ON));
          return script.run(actor, call);
        });
    Script refusal = List.of(TurnEnding.REFUSAL_AFTER_WRITE, TurnEnding.ABORT).get(users.random().nextInt(2))
        .script("refused");
    Script timer = (actor, call) -> {
      ((Turn) call).send(drill.partition(), payload.apply(refusal)).onRefusal(payload.apply(GET));
      return (origins.size() == 1 ? TurnEnding.THROW.script(null) : GET).run(actor, call);
    };
    Principal ann = Principal.of("ann");
    drill.expect(drill.ask(new RequestOptions().setPrincipal(ann).addHeader(Lifecycles.PASSED_ON, "on"),
        (actor, call) -> GET.run(actor, ((Turn) call).setTimer("t", Instant.EPOCH, payload.apply(timer)))), NONE);
    drill.within(5_000, "the message is undone", () -> origins.size() == 4);
    drill.pass(ActorDrill.PROMPT_MS);
    assertThat(origins).as("the principals and headers").containsOnly(ann + (intercepted == null ? " null" : " on"));
    drill.expectEnds(FAILED, FAILED, null);
    if (intercepted != null) {
      assertThat(interceptedIn(drill))
          .containsExactly("REQUEST ok", "TIMER TURN_FAILED", "TIMER ok", "MESSAGE HANDLER_REFUSED", "REFUSAL ok");
    }
  }

  private void aFailedCommitHandlerSparesTheNextAndATypedListIsDecoded(ActorDrill drill) {
    drill.expect(drill.turn((actor, call) -> {
      ((Turn) call).onCommit(revision -> {
        throw new VertxException("the commit handler fails", true);
      }).as(Codec.string(), Codec.of(Long.class)).put("number", 7L);
      return set("text").run(actor, call);
    }), NONE);
    Long revision = actors.revisionOf(drill.partition(), "text");
    Function<Integer, Script> list = limit -> (actor, call) -> call.as(Codec.string(), Codec.of(Long.class))
        .list(new ScanOptions().setLimit(limit)).map(Object::toString)
        .otherwise(cause -> "" + cause.getMessage().matches("(?s)the entry with .*value.* cannot be decoded.*"))
        .map(Payload::of);
    assertThat(revision).as("the revision of the second commit handler").isNotNull();
    drill.expect(drill.read(list.apply(1)), List.of(new TypedEntry<>("number", 7L, revision, null)).toString());
    drill.expect(drill.read(list.apply(2)), "true");
  }

  private List<String> interceptedIn(ActorDrill drill) {
    return intercepted.stream().filter(line -> line.startsWith(drill.partition() + " "))
        .map(line -> line.substring(drill.partition().length() + 1)).toList();
  }

  private void anInterceptorsFailureSparesTheActor(ActorDrill drill) {
    Function<String, RequestOptions> failing =
        id -> new RequestOptions().setRequestId(id).addHeader(Lifecycles.INTERCEPT, "before");
    drill.expect(drill.ask(new RequestOptions().setRequestId("a"), set("new")), NONE);
    drill.expect(drill.ask(failing.apply("b"), set("never")), TURN_FAILED);
    drill.expect(drill.ask(failing.apply("a"), set("never")), ErrorCode.INTERNAL.name());
    drill.expect(drill.ask(new RequestOptions().setRequestId("a"), set("never")), NONE);
    drill.expect(drill.read(GET), "new");
    drill.pass(10);
    drill.expectEnds((Deactivation) null);
    assertThat(interceptedIn(drill))
        .containsExactly("REQUEST ok", "REQUEST TURN_FAILED", "REQUEST again INTERNAL", "REQUEST again ok", "READ ok");
    drill.expect(drill.ask(new RequestOptions().addHeader(Lifecycles.INTERCEPT, "after"), SUBSCRIBE), TURN_FAILED);
    drill.expectEnds(FAILED);
  }
}

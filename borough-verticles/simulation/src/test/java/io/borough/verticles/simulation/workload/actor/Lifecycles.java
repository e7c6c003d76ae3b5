package io.borough.verticles.simulation.workload.actor;

import static io.borough.verticles.simulation.workload.actor.WatchedActors.GET;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.NONE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.SUBSCRIBE;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.slow;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.UnavailableException;
import io.borough.impl.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Linearizability.Verdict;
import io.borough.verticles.kit.history.Operation;
import io.borough.verticles.kit.history.Operation.Kind;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.actor.WatchedActors.Script;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Turns end in every way, beside reads, direct writes, failing activations, evictions and redeployments. Besides what
 * {@link WatchedActors} requires, each turn has the outcome of its {@link TurnEnding}, and the actors' fields are
 * linearizable: no reply or refusal shows a stale value, or that of a failed turn. {@link LifecycleDrills} follow.
 */
public final class Lifecycles implements Workload {
  static final long IDLE_MS = 400;
  static final int MAX_ACTIVE = 3;
  static final long READ_WAIT_MS = 60;
  /** The header by which a request has the interceptor fail, "before" or "after" the actor. */
  static final String INTERCEPT = "intercept";
  /** The header that the interceptor passes on. */
  static final String PASSED_ON = "passed-on";

  private static final int PARTITIONS = 6;

  private final Map<Long, Operation> history = new TreeMap<>(); // by their beginning
  private final List<String> intercepted = new ArrayList<>(); // how the calls have ended
  private Users users;
  private WatchedActors actors;
  private boolean intercepts;
  private long clock;

  @Override
  public void prepare(Users users) {
    this.users = users;
    intercepts = isOn("interceptor");
    actors = new WatchedActors(users, "life/", new ActorOptions().setIdleMs(IDLE_MS).setMaxActive(MAX_ACTIVE)
        .setTurnTimeoutMs(TurnEnding.TIMEOUT_MS).setReadWaitMs(READ_WAIT_MS));
  }

  private boolean isOn(String part) {
    return users.cluster().world().choices().isOn("lifecycles with " + part, 0.6);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    if (intercepts) {
      node.interceptIncoming((call, next) -> call.pattern().equals("life/*") ? intercept(call, next) : next.proceed());
    }
    return actors.deploy(node, vertx);
  }

  private Future<?> intercept(Invocation.Incoming call, Interceptor.Next next) {
    call.outcome().onComplete(ended -> intercepted.add(call.partition() + " " + call.kind()
        + (call.isReplay() ? " again " : " ") + (ended.failed() ? Failures.of(ended.cause()).code() : "ok")));
    if (call.headers().contains(PASSED_ON)) {
      call.passOn(PASSED_ON);
    }
    String fails = call.headers().get(INTERCEPT);
    Future<Payload> reply = "before".equals(fails) ? Future.succeededFuture()
        : users.perhapsLater(Future.succeededFuture()).compose(now -> next.proceed());
    return fails == null ? reply : reply.compose(any -> Future.failedFuture(new VertxException("intercepted", true)));
  }

  @Override
  public void start(Users users) {
    ErrorCode[] allowed = {ErrorCode.TURN_FAILED, ErrorCode.ACTIVATION_FAILED, ErrorCode.NO_HANDLER};
    users.repeat("turn", 130, this::turn, allowed);
    users.repeat("read", 150, this::read, allowed);
    if (isOn("direct writes")) {
      users.repeat("direct write", 500, this::put);
    }
    if (isOn("redeployments")) {
      users.repeat("redeploy", 1_200, (node, id) -> actors.redeploy(node, 1 + users.random().nextInt(200)).mapEmpty());
    }
    if (isOn("failing activations")) {
      actors.setActivation(() -> switch (users.random().nextInt(30)) {
        case 0 -> Future.failedFuture(new VertxException("the activation fails", true));
        case 1, 2, 3 -> Vertx.currentContext().owner().timer(1 + users.random().nextInt(150));
        default -> Future.succeededFuture();
      });
    }
  }

  private String choose() {
    return "life/" + (users.random().nextInt(3) > 0 ? 0 : users.random().nextInt(PARTITIONS));
  }

  private long sleepMs() {
    return users.random().nextInt(4) == 0 ? users.random().nextInt(200) : 0;
  }

  private Future<?> turn(Borough node, long id) {
    TurnEnding[] all = TurnEnding.values();
    TurnEnding ending = users.random().nextInt(3) > 0 ? TurnEnding.WRITE : all[users.random().nextInt(all.length)];
    String partition = choose();
    String value = "v" + id;
    long from = ending.takesEffect() ? begin(partition, value) : ++clock;
    Script script = slow(ending.keepsActor && ending != TurnEnding.STREAM ? sleepMs() : 0, ending.script(value));
    return actors.ask(node, partition, users.deadline(), script).transform(done -> {
      if (done.succeeded()) {
        assertThat(ending.failure).as("the failure of a turn that ends by %s", ending).isNull();
        String found = WatchedActors.bodyOf(done.result());
        if (ending.takesEffect()) {
          verifyRevision(partition, value, done.result());
          history.put(from, new Operation(partition, Kind.COMPARE, valueOf(found), value, true, from, ++clock));
        } else {
          seen(partition, found, from);
        }
      } else if (Failures.of(done.cause()).code() != ending.failure) {
        return failed(from, done.cause(), ending);
      } else if (done.cause() instanceof HandlerException refusal) {
        seen(partition, refusal.getMessage(), from);
      }
      return Future.succeededFuture(ending + " in " + partition);
    });
  }

  /** Only the node that has run a turn calls its commit handler, and does so before it replies. */
  private void verifyRevision(String partition, String value, Payload reply) {
    Long committed = actors.revisionOf(partition, value);
    if (committed != null || !reply.headers().contains("borough-replayed")) {
      assertThat(reply.headers().get("borough-revision")).as("the revision of %s", value).isEqualTo("" + committed);
    }
  }

  private Future<String> failed(long from, Throwable cause, TurnEnding ending) {
    if (cause instanceof UnavailableException) {
      history.remove(from);
    }
    return ending == TurnEnding.STREAM && Failures.of(cause).code() == ErrorCode.REPLY_HAD_STREAMS
        ? Future.succeededFuture("the stream was lost") : Future.failedFuture(cause);
  }

  private Future<?> read(Borough node, long id) {
    String partition = choose();
    long from = ++clock;
    Script script = List.of(GET, GET, GET, SUBSCRIBE, TurnEnding.REFUSAL.script(null)).get(users.random().nextInt(5));
    long sleepMs = script == SUBSCRIBE ? 0 : sleepMs(); // nobody releases a stream that the actor has not returned
    return actors.ask(node, partition, users.deadline().setRead(true), slow(sleepMs, script)).map(WatchedActors::bodyOf)
        .recover(cause -> cause instanceof HandlerException ? Future.succeededFuture(cause.getMessage())
            : Future.failedFuture(cause))
        .map(found -> seen(partition, found, from));
  }

  private Future<?> put(Borough node, long id) {
    String partition = choose();
    long from = begin(partition, "v" + id);
    return node.partition(partition).put(WatchedActors.KEY, Buffer.buffer("v" + id)).map(revision -> {
      history.put(from, new Operation(partition, Kind.PUT, null, "v" + id, true, from, ++clock));
      return partition;
    });
  }

  /** Notes a write whose outcome is not known yet. */
  private long begin(String partition, String value) {
    history.put(++clock, new Operation(partition, Kind.PUT, null, value, false, clock, Operation.NEVER));
    return clock;
  }

  private String seen(String partition, String found, long from) {
    history.put(from, new Operation(partition, Kind.READ, null, valueOf(found), false, from, ++clock));
    return partition + " has " + found;
  }

  private static String valueOf(String found) {
    return found.equals(NONE) ? null : found;
  }

  @Override
  public String verify(Users users) {
    actors.setActivation(Future::succeededFuture);
    IntStream.range(0, PARTITIONS).mapToObj(each -> "life/" + each).forEach(partition -> {
      long from = ++clock;
      seen(partition, actors.stored(partition).getOrDefault(WatchedActors.KEY.toString(), NONE), from);
    });
    // A write of unknown outcome that nobody has seen explains nothing, and would only widen the search.
    Set<String> seen = history.values().stream().map(each -> each.kind() == Kind.READ ? each.value() : each.expected())
        .collect(Collectors.toSet());
    List<Operation> known = history.values().stream()
        .filter(each -> each.returned() != Operation.NEVER || seen.contains(each.value())).toList();
    Verdict verdict = Linearizability.check(known);
    if (verdict.kind() == Verdict.Kind.GIVEN_UP) { // the direct writes of an outage have too many orders
      users.cluster().world().trace().note("run", "only the writes that were seen are put in order: " + verdict);
      verdict = Linearizability.check(
          known.stream().filter(each -> each.kind() != Kind.PUT || seen.contains(each.value())).toList());
    }
    if (verdict.kind() == Verdict.Kind.VIOLATED) {
      throw new AssertionError(verdict + " among " + known);
    }
    new LifecycleDrills(users, actors, intercepts ? intercepted : null).run();
    users.cluster().running().forEach(node -> users.cluster().await(node.call(each -> actors.redeploy(each, 1))));
    actors.verifyEnded();
    return history.size() + " operations";
  }
}

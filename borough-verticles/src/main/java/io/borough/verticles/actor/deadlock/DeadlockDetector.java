package io.borough.verticles.actor.deadlock;

import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.message.Ack;
import io.borough.impl.message.DeadlockMessages.HeldWriteReply;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.message.DeadlockMessages.OpenCall;
import io.borough.impl.message.DeadlockMessages.WaitProbe;
import io.borough.impl.message.DeadlockMessages.WaitReport;
import io.borough.impl.message.DeadlockMessages.WithdrawCalls;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.actor.deadlock.Circle.Wait;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Knows the open calls of one runner's turns, searches for circles from those that wait long, and answers the probes of
 * other searches. A turn without calls is unknown here.
 *
 * <p>The call that closes a circle begins a search after {@value #FIRST_SEARCH_MS} ms. Searches are repeated, because
 * probes may be lost and calls may arrive late. In a partition whose turn has just been a victim, the queued turns are
 * likely to close the same circle one after the other, so they search almost at once.
 *
 * <p>Thread: the runner's context, except {@link #watch}. Bounds: one search at a time for each open turn, and
 * {@value #MAX_CALLS} calls in a report.
 */
public final class DeadlockDetector {
  private static final long FIRST_SEARCH_MS = 150; // most calls are answered by then, and cost no probe
  private static final long PROMPT_SEARCH_MS = 2;
  private static final long MAX_PAUSE_MS = 500; // between two searches
  private static final long VICTIM_MS = 1_000; // how long a victim's partition searches promptly
  private static final int MAX_VICTIMS = 1_024;
  private static final int MAX_CALLS = 256;

  private final Context context;
  private final Ticker ticker;
  private final ProbeSender probes;
  private final Function<HeldWriteRequest, Future<HeldWriteReply>> gates;
  private final DeadlockMetrics metrics;
  private final Map<String, Map<CallingTurn, Waiter>> waiters = new HashMap<>(); // by partition
  private final Map<String, Deadline> victims = new LinkedHashMap<>(); // by partition, the oldest first

  /**
   * Creates a detector without open calls.
   *
   * @param router returns the router of the node's current run
   * @param gates asks this node's Raft groups about a direct write
   */
  public DeadlockDetector(Context context, Ticker ticker, Supplier<RequestRouter> router,
      Function<HeldWriteRequest, Future<HeldWriteReply>> gates, DeadlockMetrics metrics) {
    this.context = context;
    this.ticker = ticker;
    this.probes = new ProbeSender(router, metrics);
    this.gates = gates;
    this.metrics = metrics;
  }

  /** Returns whether a turn has failed because its call, or that of a turn that it called, was withdrawn. */
  public static boolean isWithdrawal(Throwable failure) {
    return failure instanceof RejectedException rejection && rejection.code() == ErrorCode.WOULD_DEADLOCK
        && rejection.isReceived();
  }

  /**
   * Notes that a turn waits for a call, until the reply completes or the turn ends. Any thread.
   *
   * @param call returns null while the call has no id
   */
  public void watch(CallingTurn turn, Supplier<OpenCall> call, Future<?> reply) {
    CallerContext.run(context, () -> {
      if (!turn.hasEnded() && !reply.isComplete()) {
        Waiter waiter = waiterOf(turn);
        long place = waiter.add(call);
        reply.onComplete(done -> CallerContext.run(context, () -> answered(waiter, place, done.cause())));
      }
    });
  }

  private Waiter waiterOf(CallingTurn turn) {
    return waiters.computeIfAbsent(turn.partition(), first -> new LinkedHashMap<>()).computeIfAbsent(turn, first -> {
      Waiter waiter = new Waiter(turn, ticker.environment().random().nextLong());
      Deadline prompt = victims.get(turn.partition());
      searchLater(waiter, prompt != null && !prompt.hasPassed() ? PROMPT_SEARCH_MS : FIRST_SEARCH_MS);
      return waiter;
    });
  }

  private void answered(Waiter waiter, long place, Throwable failure) {
    if (isWithdrawal(failure)) {
      noteVictim(waiter.turn().partition());
    }
    waiter.remove(place);
    if (!waiter.isWaiting()) {
      forget(waiter);
    }
  }

  private void noteVictim(String partition) {
    victims.remove(partition);
    victims.put(partition, Deadline.after(ticker, VICTIM_MS));
    if (victims.size() > MAX_VICTIMS) {
      victims.remove(victims.keySet().iterator().next());
    }
  }

  private void forget(Waiter waiter) {
    context.owner().cancelTimer(waiter.timer());
    waiters.computeIfPresent(waiter.turn().partition(), (partition, ofPartition) -> {
      ofPartition.remove(waiter.turn(), waiter);
      return ofPartition.isEmpty() ? null : ofPartition;
    });
  }

  private void searchLater(Waiter waiter, long pauseMs) {
    waiter.setTimer(Contexts.setTimer(context, pauseMs, timer -> search(waiter, pauseMs)));
  }

  private void search(Waiter waiter, long pausedMs) {
    if (!waiter.isWaiting()) {
      forget(waiter);
      return;
    }
    CircleSearch.from(waiter.describe(MAX_CALLS), probes::ask)
        .compose(circle -> circle == null ? Future.succeededFuture(false) : breakCircle(circle))
        .onComplete(broken -> { // after one circle the turn may be part of another
          boolean prompt = broken.succeeded() && broken.result();
          searchLater(waiter, prompt ? PROMPT_SEARCH_MS : Math.min(MAX_PAUSE_MS, 2 * pausedMs));
        });
  }

  /** Withdraws the victim's call, with its other calls that are queued at the same partition. */
  private Future<Boolean> breakCircle(Circle circle) {
    Wait victim = circle.victim().orElse(null);
    if (victim == null) { // two calls with one request id were mistaken for each other
      return Future.succeededFuture(false);
    }
    String called = victim.call().partition();
    List<OpenCall> calls = victim.turn().calls().stream().filter(call -> call.partition().equals(called)).toList();
    return probes.withdraw(victim.turn().partition(), called, calls, circle.describe(victim)).map(true);
  }

  /**
   * Tells which turns a call waits for.
   *
   * @param queue that of the called partition
   */
  public void report(Inbound<WaitProbe> inbound, BlockedRequests queue) {
    assert onThreadOf(context);
    WaitProbe probe = inbound.message();
    OpenCall call = probe.call();
    if (!waiters.containsKey(call.partition())) {
      inbound.reply(WaitReport.NONE);
    } else if (call.writeId() != null) {
      gates.apply(new HeldWriteRequest(probe.shard(), call.partition(), call.writeId(), null)).onComplete(gate ->
          inbound.reply(gate.succeeded() && gate.result().held() ? holders(call.partition()) : WaitReport.NONE));
    } else {
      Predicate<HandlerRequest> isCall = request -> call.isRequest(request, probe.caller());
      inbound.reply(queue.isBlocked(isCall) ? holders(call.partition())
          : reportOf(false, call.partition(), turn -> turn.request() != null && isCall.test(turn.request())));
    }
  }

  private WaitReport holders(String partition) {
    return reportOf(true, partition, CallingTurn::holdsPartition);
  }

  private WaitReport reportOf(boolean queued, String partition, Predicate<CallingTurn> which) {
    List<Waiter> found = waiters.getOrDefault(partition, Map.of()).values().stream()
        .filter(waiter -> waiter.isWaiting() && which.test(waiter.turn())).limit(MAX_CALLS).toList();
    return new WaitReport(queued, found.stream().map(waiter -> waiter.describe(MAX_CALLS / found.size())).toList());
  }

  /**
   * Fails the calls of a victim that have not begun.
   *
   * @param queue that of the called partition
   */
  public void withdraw(Inbound<WithdrawCalls> inbound, BlockedRequests queue) {
    assert onThreadOf(context);
    WithdrawCalls message = inbound.message();
    BoroughException failure = ErrorCode.WOULD_DEADLOCK.failure(message.reason());
    for (OpenCall call : message.calls()) {
      if (call.writeId() != null) {
        gates.apply(new HeldWriteRequest(message.shard(), message.partition(), call.writeId(), message.reason()))
            .onSuccess(gate -> countIf(gate.held()));
      } else {
        countIf(queue.withdraw(request -> call.isRequest(request, message.caller()), failure));
      }
    }
    inbound.reply(new Ack());
  }

  private void countIf(boolean withdrawn) {
    if (withdrawn) {
      metrics.withdrew();
    }
  }
}

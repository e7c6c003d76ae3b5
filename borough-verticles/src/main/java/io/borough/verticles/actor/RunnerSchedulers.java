package io.borough.verticles.actor;

import io.borough.impl.async.Ticker;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.admission.CallScheduler;
import io.vertx.core.Context;
import java.util.function.Consumer;

/**
 * The schedulers of one runner. Each kind of work has its own line and its own share of the thread, so that none of
 * them starves another.
 *
 * @param callers for requests from outside of turns
 * @param nested for requests of turns, which may be all the calls that the callers' scheduler allows
 * @param triggers for timers, messages and the outcomes of tasks
 */
record RunnerSchedulers(CallScheduler callers, CallScheduler nested, CallScheduler triggers) {
  static RunnerSchedulers of(Context context, Ticker ticker, int maxOpen) {
    return new RunnerSchedulers(new CallScheduler(context, ticker, maxOpen),
        new CallScheduler(context, ticker, maxOpen), new CallScheduler(context, ticker, maxOpen));
  }

  CallScheduler of(TurnRequest request) {
    return request.trigger() != null ? triggers : request.message().callStack().isEmpty() ? callers : nested;
  }

  void forEach(Consumer<CallScheduler> action) {
    action.accept(callers);
    action.accept(nested);
    action.accept(triggers);
  }
}

package io.borough.impl.service;

import io.borough.PartitionActor;
import io.borough.ReadTurn;
import io.borough.impl.async.Contexts;
import io.borough.impl.service.ActorCallers.Visit;
import io.borough.impl.spi.ContextOfCall;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.spi.context.storage.ContextLocal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Gives each call of a service, or of an actor with declared state, a context of its own, on which the call's futures
 * complete. So the call finds its turn, also beside other reads, and when an earlier call has left something behind.
 *
 * <p>Vert.x's public interfaces can neither duplicate a context nor make it the current one.
 */
public final class ServiceCallContext {
  private ServiceCallContext() {}

  /**
   * Calls a method at once on a context that holds the turn: the call's own, or a duplicate of the current one.
   *
   * @param callers those of a service; null for another actor, which cannot look its turn up
   */
  public static <T> Future<T> call(PartitionActor actor, ActorCallers callers, ReadTurn turn,
      Supplier<Future<T>> method) {
    ContextInternal current = ContextInternal.current();
    ContextInternal context = turn instanceof ContextOfCall call && call.ownContext() == current ? current
        : current.duplicate(sharesLocals(current, turn));
    Map<Object, Object> locals = Contexts.locals(context);
    locals.put(actor, turn);
    Visit visit = callers == null ? null : callers.begin(turn);
    if (visit != null) {
      locals.put(Visit.class, visit);
    }
    ContextInternal before = context.beginDispatch();
    try {
      return visit == null ? method.get() : visit.call(method);
    } finally {
      context.endDispatch(before);
    }
  }

  /** Marks a context as made for a turn, so that the turn's call copies its locals, such as a tracer's span. */
  public static void shareLocals(Context context, ReadTurn turn) {
    ContextInternal.LOCAL_MAP.get(context, ConcurrentHashMap::new).put(turn, turn);
  }

  private static boolean sharesLocals(Context context, ReadTurn turn) {
    Map<?, ?> locals = ContextInternal.LOCAL_MAP.get(context);
    return locals != null && locals.containsKey(turn);
  }

  /** Returns the turn of the actor's call that the current context belongs to, or null when there is none. */
  public static ReadTurn turnOf(PartitionActor actor) {
    ContextInternal context = ContextInternal.current();
    return context == null ? null
        : (ReadTurn) ContextInternal.LOCAL_MAP.get(context, ConcurrentHashMap::new).get(actor);
  }

  /** Returns the same for the actor's own code. Where the principal is ambiguous, the result refuses to use it. */
  public static ReadTurn turnForCodeOf(PartitionActor actor) {
    ReadTurn turn = turnOf(actor);
    return turn != null && Contexts.local(ContextInternal.current(), Visit.class) instanceof Visit visit
        && visit.isAmbiguous() ? AmbiguousCall.of(turn) : turn;
  }

  /** Returns a context on the event loop of the current one, which may be a worker's, with the application's locals. */
  static Context eventLoop() {
    ContextInternal current = ContextInternal.current();
    Context loop = current.toBuilder().withThreadingModel(ThreadingModel.EVENT_LOOP).build().duplicate();
    current.owner().contextLocals().stream().filter(local -> local != ContextInternal.LOCAL_MAP)
        .forEach(local -> share(local, current, loop));
    return loop;
  }

  private static <T> void share(ContextLocal<T> local, Context from, Context to) {
    local.put(to, local.get(from));
  }
}

package io.borough.verticles.handler;

import io.borough.Payload;
import io.borough.Request;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.HandlerStrands;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.StatusMessages.HandlerFigures;
import io.borough.verticles.admission.CallScheduler;
import io.borough.verticles.admission.ReplyForecast;
import io.borough.verticles.admission.RequestLimit;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Handlers that share requests: those of one pattern, or a node's handlers without a pattern. Thread: any. */
public final class HandlerPool {
  /** A handler's reserve is this part of its limit. */
  private static final int RESERVE_SHARE = 64;

  private final List<Instance> instances = new CopyOnWriteArrayList<>();
  private final AtomicInteger next = new AtomicInteger();
  private final Ticker ticker;
  private final ReplyForecast replies;

  private HandlerPool standIns; // null until it is asked for; guarded by this

  /** Creates a pool without handlers. */
  public HandlerPool(Ticker ticker) {
    this(ticker, new ReplyForecast(ticker));
  }

  HandlerPool(Ticker ticker, ReplyForecast replies) {
    this.ticker = ticker;
    this.replies = replies;
  }

  /**
   * Creates a handler without open requests, which is yet to be added.
   *
   * @param name the name of its class
   * @param takesRequests false while the handler starts, and while it finishes its last requests
   */
  Instance newInstance(String name, Context context, Function<Request, Future<Payload>> handler, RequestLimit limit,
      BooleanSupplier takesRequests) {
    return new Instance(name, context, handler, limit, takesRequests, ticker);
  }

  void add(Instance instance) {
    instances.add(instance);
  }

  void remove(Instance instance) {
    if (instances.remove(instance)) {
      instance.run(instance.scheduler::stop);
    }
  }

  /**
   * Returns the handlers whose undeployments are held up. While this pool is empty they take the requests that their
   * callers send again after a break, since the end of an undeployment may break these.
   */
  synchronized HandlerPool standIns() {
    standIns = standIns != null ? standIns : new HandlerPool(ticker, replies);
    return standIns;
  }

  /** Returns whether no handler takes requests. */
  boolean isEmpty() {
    for (Instance each : instances) {
      if (each.takesRequests.getAsBoolean()) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether one of some handlers is in this pool, and takes requests. */
  boolean hasAnyOf(Predicate<Instance> takers) {
    return instances.stream().anyMatch(each -> takers.test(each) && each.takesRequests.getAsBoolean());
  }

  /** Returns the number of open requests of this pool's handlers. */
  int open() {
    return instances.stream().mapToInt(Instance::open).sum();
  }

  /** Returns the contexts of this pool's handlers. */
  public List<Context> contexts() {
    return instances.stream().map(each -> each.context).toList();
  }

  /**
   * Returns the figures of this pool's handlers, one item for each class.
   *
   * @param pattern empty for the handlers without one
   */
  public Stream<HandlerFigures> figures(String pattern) {
    Map<String, HandlerFigures> byClass = new TreeMap<>();
    for (Instance each : instances) {
      byClass.merge(each.name,
          new HandlerFigures(pattern, each.name, 1, each.open(), each.requests.sum(), each.failures.sum()),
          HandlerFigures::plus);
    }
    return byClass.values().stream();
  }

  /** Returns the forecast for the replies of this pool's handlers. */
  ReplyForecast replies() {
    return replies;
  }

  /**
   * Returns the handler for the next request and counts the request as open. Returns null when all handlers are at
   * their limits. Thread: the dispatcher's.
   *
   * <p>A handler that has not begun its last requests is busy or blocked, so the one with the fewest of these comes
   * first; among equals the one with the fewest open requests, and then each in turn.
   *
   * <p>A handler cannot give a request back. So when a few partitions have all of its slots, the others use a small
   * reserve beyond them.
   *
   * @param own the open requests of the request's partition
   * @param partitions how many partitions have open requests
   * @param takers which handlers may take the request
   */
  Instance acquire(int own, int partitions, Predicate<Instance> takers) {
    Object[] now = instances.toArray();
    int first = next.getAndIncrement();
    Instance least = null;
    for (int i = 0; i < now.length; i++) {
      Instance each = (Instance) now[Math.floorMod(first + i, now.length)];
      if (takers.test(each) && each.hasRoom(own, partitions) && (least == null || each.isFreerThan(least))) {
        least = each;
      }
    }
    if (least != null) {
      least.acquire();
      if (!least.takesRequests.getAsBoolean()) { // its undeployment may have counted the open requests just before
        least.begun();
        least.release();
        return acquire(own, partitions, takers);
      }
    }
    return least;
  }

  /** A deployed handler: its function, its context and the number of its open requests. Any thread. */
  static final class Instance {
    private final String name;
    private final Context context;
    private final HandlerStrands strands; // null unless the handler runs on virtual threads
    private final Function<Request, Future<Payload>> handler;
    private final RequestLimit limit;
    private final CallScheduler scheduler;
    private final BooleanSupplier takesRequests;
    private final RequestLimit.Count open;
    private final AtomicInteger waiting = new AtomicInteger(); // those of the open requests that were not begun
    private final LongAdder requests = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final InstanceStreams streams;
    private volatile boolean undeployed;
    private volatile boolean stoppedFirst;
    private int posted; // calls that have begun and wait for their task; belongs to the handler's context

    private Instance(String name, Context context, Function<Request, Future<Payload>> handler, RequestLimit limit,
        BooleanSupplier takesRequests, Ticker ticker) {
      this.takesRequests = takesRequests;
      this.name = name;
      this.context = Contexts.snapshot(context);
      this.strands = HandlerStrands.of(context);
      this.handler = handler;
      this.limit = limit;
      this.open = limit.newCount();
      this.streams = new InstanceStreams(ticker.environment());
      this.scheduler = new CallScheduler(strands != null ? strands.main() : context, ticker, limit.perInstance());
    }

    /** Returns the strands on which the handler runs, or null. */
    HandlerStrands strands() {
      return strands;
    }

    /** Returns the scheduler, which belongs to the handler's context, or to the main one of its strands. */
    CallScheduler scheduler() {
      return scheduler;
    }

    /** Runs a call in a later task of its own context, or returns false. Thread: the handler's. */
    boolean post(Context own, Runnable call) {
      boolean taken = CallerContext.runLater(own, () -> {
        posted--;
        call.run();
      });
      posted += taken ? 1 : 0;
      return taken;
    }

    /** Returns whether a call that is run at once would pass one of {@link #post}. Thread: the handler's. */
    boolean hasPosted() {
      return posted > 0;
    }

    /** Runs a task on the scheduler's context, unless that has ended. */
    void run(Runnable task) {
      CallerContext.run(strands != null ? strands.main() : context, task);
    }

    /** Returns the name of the handler's class. */
    String name() {
      return name;
    }

    void setStoppedFirst() {
      stoppedFirst = true;
    }

    /** Returns whether the handler is stopped without a wait for its open requests, which may still be answered. */
    boolean isStoppedFirst() {
      return stoppedFirst;
    }

    InstanceStreams streams() {
      return streams;
    }

    /** Notes that the {@code stop} of the handler's verticle is about to be called. */
    void setUndeployed() {
      undeployed = true;
    }

    /** Returns whether the handler's verticle is stopping or has stopped, so that its clients may be closed. */
    boolean isUndeployed() {
      return undeployed || isClosed();
    }

    /** Returns whether the handler's verticle has stopped, and Vert.x cancels its timers. */
    boolean isClosed() {
      return context.deploymentID() != null && Contexts.isClosed(context); // isDeployment ends with the deployment
    }

    /** Returns a context for one request. It begins with the locals that the verticle has set while it started. */
    Context newContext() {
      return strands != null ? strands.newRequest(context) : Contexts.copy(context);
    }

    private boolean hasRoom(int own, int partitions) {
      int reserve = limit.perInstance() / RESERVE_SHARE;
      return takesRequests.getAsBoolean() && (open.hasRoom() || own < reserve && partitions < RESERVE_SHARE
          && (!limit.isFixed() || open.get() < limit.perInstance() + reserve));
    }

    private boolean isFreerThan(Instance other) {
      int byWaiting = Integer.compare(waiting.get(), other.waiting.get());
      return byWaiting < 0 || byWaiting == 0 && open.get() < other.open.get();
    }

    private void acquire() {
      waiting.incrementAndGet();
      open.take();
      requests.increment();
    }

    /** Records that a request does not wait for the handler's context any more. */
    void begun() {
      waiting.decrementAndGet();
    }

    int open() {
      return open.get();
    }

    void countFailure() {
      failures.increment();
    }

    void release() {
      open.release();
    }

    /** Calls the handler; must run on its context. An exception fails the returned future. */
    Future<Payload> call(Request request) {
      try {
        Future<Payload> reply = handler.apply(request);
        return reply != null ? reply : Future.failedFuture("the handler returned a null future");
      } catch (Throwable thrown) { // user code; the caller must see any failure
        return Future.failedFuture(thrown);
      }
    }
  }
}

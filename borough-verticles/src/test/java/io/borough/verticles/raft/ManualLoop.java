package io.borough.verticles.raft;

import static io.borough.verticles.raft.Stubs.stub;

import io.borough.impl.async.Ticker;
import io.borough.testing.ManualTicker;
import io.borough.verticles.raft.server.RatisThreads;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/** A node's event loop, workers, timers and ticker, which run on the test's thread when the test says so. */
public final class ManualLoop implements Executor {
  private static final long POLL_MS = 250; // a node polls its monitors four times in an election timeout

  private final ManualTicker ticker = new ManualTicker(-TimeUnit.HOURS.toNanos(1)); // no decision may rely on 0
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> work = new ConcurrentLinkedQueue<>();
  private final Queue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::id));
  private long lastTimer;
  private boolean workersHang;

  private record Timer(long id, long dueNanos, Runnable task) {}

  public Ticker ticker() {
    return ticker;
  }

  /** Queues a task for the event loop. Any thread. */
  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  /** Returns workers whose tasks run between those of the event loop. */
  public RatisThreads workers() {
    return new RatisThreads(new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
      @Override
      public void execute(Runnable task) {
        work.add(task);
      }
    });
  }

  /** Makes the tasks of the workers wait, or lets them run. */
  public void setWorkersHang(boolean hang) {
    workersHang = hang;
    run();
  }

  /** Returns a Vert.x that has this event loop and its timers, and nothing else. */
  @SuppressWarnings("unchecked") // the types of the parameters of these two methods
  public Vertx vertx() {
    Context context = stub(Context.class, Map.of("runOnContext", arguments -> {
      execute(() -> ((Handler<Void>) arguments[0]).handle(null));
      return null;
    }));
    return stub(Vertx.class, Map.of(
        "getOrCreateContext", none -> context,
        "setTimer", arguments -> after((long) arguments[0], () -> ((Handler<Long>) arguments[1]).handle(0L))));
  }

  /** Sets a timer, and returns its id. */
  public long after(long ms, Runnable task) {
    timers.add(new Timer(++lastTimer, ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(ms), task));
    return lastTimer;
  }

  /** Runs what is queued, and what that queues. No time passes. */
  public void run() {
    for (Runnable task = next(); task != null; task = next()) {
      task.run();
    }
  }

  private Runnable next() {
    return tasks.isEmpty() && !workersHang ? work.poll() : tasks.poll();
  }

  /** Runs tasks until a condition holds, for code that queues them from another thread. The ticker stands still. */
  public void runUntil(BooleanSupplier condition) {
    Awaitility.await().pollInSameThread().atMost(Duration.ofSeconds(30)).until(() -> {
      run();
      return condition.getAsBoolean();
    });
  }

  /** Lets time pass, and runs each timer when it is due. */
  public void advanceMs(long ms) {
    long untilNanos = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(ms);
    run();
    while (!timers.isEmpty() && timers.peek().dueNanos() <= untilNanos) {
      Timer due = timers.remove();
      ticker.advanceNanos(Math.max(0, due.dueNanos() - ticker.nanos()));
      due.task().run();
      run();
    }
    ticker.advanceNanos(untilNanos - ticker.nanos());
  }

  /** Lets time pass, and polls four times a second and at the end. */
  public void pollFor(long ms, Runnable poll) {
    long leftMs = ms;
    do {
      advanceMs(Math.min(POLL_MS, leftMs));
      poll.run();
      run();
      leftMs -= POLL_MS;
    } while (leftMs > 0);
  }

  /** Lets time pass in which nothing runs, as in a paused process. */
  public void pauseMs(long ms) {
    ticker.advanceMs(ms);
  }
}

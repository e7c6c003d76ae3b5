package io.borough.verticles.node;

import io.borough.impl.async.Contexts;
import io.borough.verticles.logging.EscapingLogger;
import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Notices, on a thread of its own, when an event loop of the node's parts does not run its tasks. Raft's threads go on
 * then, so that the other voters keep this node as the leader of shards that it cannot serve.
 *
 * <p>A loop is blocked when it has run no task for {@value #LOOKS} polls in a row. Polls are counted, not time, so that
 * a pause of the whole process counts as one.
 *
 * <p>Thread: any may call.
 */
final class EventLoopWatchdog implements AutoCloseable {
  private static final Logger LOG = EscapingLogger.of(EventLoopWatchdog.class);
  private static final int LOOKS = 8;

  private final Map<EventLoop, Watched> loops = new ConcurrentHashMap<>(); // at most the loops of one Vert.x
  private final Runnable whenBlocked;
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
    Thread own = new Thread(task, "borough-watchdog");
    own.setDaemon(true);
    return own;
  });
  private volatile String blocked; // the name of a blocked loop's thread, or null
  private volatile Runnable afterPoll = () -> { };

  /**
   * Starts to watch.
   *
   * @param blockedMs the time after which a loop that runs no task is blocked
   * @param whenBlocked called on the watchdog's thread when a loop is blocked, and again after each further {@code
   *     blockedMs}; must not wait
   */
  EventLoopWatchdog(long blockedMs, Runnable whenBlocked) {
    this.whenBlocked = whenBlocked;
    long lookMs = Math.max(1, blockedMs / LOOKS);
    thread.scheduleWithFixedDelay(this::poll, lookMs, lookMs, TimeUnit.MILLISECONDS);
  }

  /** Watches the event loop of a context. */
  void watch(Context context) {
    loops.computeIfAbsent(Contexts.eventLoop(context), Watched::new);
  }

  /** Sets what the watchdog's thread runs after each poll. It must not wait for an event loop's tasks. */
  void onPoll(Runnable listener) {
    afterPoll = listener;
  }

  /** Returns the name of the thread of a blocked event loop, or null when all respond. */
  String blocked() {
    return blocked;
  }

  private void poll() {
    String found = null;
    boolean isDue = false;
    for (Watched loop : loops.values()) {
      loop.poll();
      if (loop.missed >= LOOKS) {
        found = loop.thread.getName();
        isDue |= loop.missed % LOOKS == 0;
      }
    }
    blocked = found;
    if (isDue) {
      try {
        whenBlocked.run();
      } catch (RuntimeException e) { // otherwise the executor would stop polling
        LOG.warn("The leaderships of a node with a blocked event loop are not transferred", e);
      }
    }
    try {
      afterPoll.run();
    } catch (RuntimeException | OutOfMemoryError e) { // the latter also when no thread can be created
      LOG.warn("The threads of this node were not measured", e);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  /** A loop and the task that it was last given. Thread: the watchdog's, but for {@link #ran}. */
  private static final class Watched {
    private final EventLoop loop;
    private volatile boolean ran = true;
    private volatile Thread thread = Thread.currentThread(); // the loop's own from its first task or missed poll on
    private volatile ProcessorQueue queue = ProcessorQueue.unknown(); // of the loop's thread from its first task on
    private boolean hasRun; // belongs to the loop
    private int missed;
    private boolean reported; // the present silence
    private long askedNanos;
    private long waitedMs; // by the loop's thread until it was asked

    Watched(EventLoop loop) {
      this.loop = loop;
      if (loop.inEventLoop()) { // which may be busy for long with the start of a part
        queue = ProcessorQueue.ofThisThread();
      }
      poll(); // so that the loop's thread is known before the loop can be blocked
    }

    void poll() {
      if (!ran) {
        missed++;
        if (!loop.inEventLoop(thread)) { // it was blocked before its first task
          Thread.getAllStackTraces().keySet().stream().filter(loop::inEventLoop).forEach(own -> thread = own);
        }
        if (missed == LOOKS / 2 || missed == LOOKS) {
          report();
        }
        return;
      }
      if (reported) {
        LOG.warn("Event loop {} of this node responds again", thread.getName());
      }
      missed = 0;
      reported = false;
      waitedMs = queue.waitedMs();
      askedNanos = System.nanoTime();
      ran = false;
      try {
        loop.execute(() -> {
          if (!hasRun) {
            hasRun = true;
            thread = Thread.currentThread();
            queue = ProcessorQueue.ofThisThread();
          }
          ran = true;
        });
      } catch (RejectedExecutionException e) { // the Vert.x is closed, and the node ends
        ran = true;
      }
    }

    private void report() {
      long silentMs = (System.nanoTime() - askedNanos) / 1_000_000;
      long queuedMs = queue.waitedMs() - waitedMs;
      if (queuedMs > silentMs / 2) {
        reported = true;
        LOG.warn("Event loop {} of this node has waited for a processor for {} of the last {} ms: this machine has too "
            + "much to do", thread.getName(), queuedMs, silentMs);
      } else if (missed == LOOKS) {
        reported = true;
        LOG.error("Event loop {} of this node is blocked, and the node can serve no shard", thread.getName(),
            placeOf(thread));
      }
    }

    /** Returns an exception with the present stack of a thread, which shows what blocks it. */
    private static Throwable placeOf(Thread thread) {
      Throwable place = new IllegalStateException("the thread is here");
      place.setStackTrace(thread.getStackTrace());
      return place;
    }
  }
}

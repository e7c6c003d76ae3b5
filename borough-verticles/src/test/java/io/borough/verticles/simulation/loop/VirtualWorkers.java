package io.borough.verticles.simulation.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** A pool of worker threads whose tasks the world runs, each after a delay that the seed chooses. */
class VirtualWorkers extends AbstractExecutorService {
  private static final long WORK_NANOS = 300_000;

  private final Life life;
  private final String name;
  private final boolean ordered;
  private final int maxWaiting;
  private final List<Runnable> waiting = new ArrayList<>();
  private long lastDueNanos;
  private boolean shutDown;

  /** Creates a pool; an ordered one stands for a single thread. */
  VirtualWorkers(Life life, String name, boolean ordered, int maxWaiting) {
    this.life = life;
    this.name = name;
    this.ordered = ordered;
    this.maxWaiting = maxWaiting;
  }

  @Override
  public void execute(Runnable work) {
    if (shutDown || waiting.size() > maxWaiting) {
      throw new RejectedExecutionException("the workers are shut down, or their queue is full");
    }
    waiting.add(work);
    lastDueNanos = Math.max(life.world().nanos(), ordered ? lastDueNanos : 0) + life.delay(WORK_NANOS);
    life.world().schedule(lastDueNanos, life, null, () -> life.runIn(name, () -> {
      Runnable next = ordered && !waiting.isEmpty() ? waiting.get(0) : work; // a blocked task may be overtaken
      if (waiting.remove(next)) {
        next.run();
      }
    }));
    life.world().handedOver(null);
  }

  @Override
  public void shutdown() {
    shutDown = true;
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    List<Runnable> dropped = List.copyOf(waiting);
    waiting.clear();
    return dropped;
  }

  @Override
  public boolean isShutdown() {
    return shutDown;
  }

  @Override
  public boolean isTerminated() {
    return shutDown && waiting.isEmpty();
  }

  /** Runs the waiting tasks at once, since the caller cannot block for them. */
  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    while (life.isAlive() && !waiting.isEmpty()) {
      waiting.remove(0).run();
    }
    return shutDown;
  }
}

package io.borough.verticles.simulation.loop;

import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * One process of a {@link World}, from its start to its kill: a Vert.x, workers and clocks.
 *
 * <p>Thread: the world's.
 */
public final class Life {
  /** The time of day at which every run begins. */
  public static final Instant EPOCH = Instant.parse("2030-01-01T00:00:00Z");

  private final World world;
  private final String name;
  private final RandomGenerator delays;
  private final long originNanos; // the tickers of two processes cannot be compared
  private final List<World.Task> held = new ArrayList<>();
  private final Executor workers = new VirtualWorkers(this, "workers", false, Integer.MAX_VALUE);
  private final Ticker ticker;
  private final Vertx vertx;
  private final List<Runnable> blockedWork = new ArrayList<>();
  private Set<String> blockedPools = Set.of();
  private long skewMs;
  private boolean paused;
  private boolean alive = true;

  private final NodeClock clock = new NodeClock() {
    @Override
    public long wallMs() {
      return EPOCH.toEpochMilli() + world.nowMs() + skewMs;
    }

    @Override
    public long nanos() {
      return originNanos + world.nanos();
    }
  };

  Life(World world, String name) {
    this.world = world;
    this.name = name;
    this.delays = world.fork();
    this.originNanos = delays.nextLong(1L << 40, 1L << 55);
    this.ticker = new SeededEnvironment(this, world.fork());
    this.vertx = VirtualVertx.of(this).exceptionHandler(world::fail);
  }

  public String name() {
    return name;
  }

  public Vertx vertx() {
    return vertx;
  }

  public Ticker ticker() {
    return ticker;
  }

  public NodeClock clock() {
    return clock;
  }

  /** Sets by how much the time of day is ahead of the true one. */
  public void skew(long ms) {
    skewMs = ms;
  }

  public boolean isSkewed() {
    return skewMs != 0;
  }

  /** Runs work of this life without a context, before any further time passes. */
  public void execute(Runnable work) {
    world.schedule(world.nanos(), this, null, work);
  }

  /** Returns an executor that runs each task without a context, after a delay that the seed chooses. */
  public Executor workers() {
    return workers;
  }

  /** Holds all tasks and timers back, as a stopped process does. The clocks continue. */
  public void pause() {
    paused = true;
  }

  /** Ends a pause. */
  public void resume() {
    paused = false;
    world.release(held);
    held.clear();
  }

  /** Keeps the pools of some names from running their tasks, and lets all others continue. */
  public void block(Set<String> pools) {
    blockedPools = pools;
    blockedWork.forEach(this::execute);
    blockedWork.clear();
  }

  /** Runs a task of a pool now, or once that pool is not blocked. */
  void runIn(String pool, Runnable work) {
    if (blockedPools.contains(pool)) {
      blockedWork.add(() -> runIn(pool, work));
    } else {
      work.run();
    }
  }

  public boolean isPaused() {
    return paused;
  }

  /** Ends this life: no further task of it runs, so the caller must close the files that it has open. */
  public void kill() {
    alive = false;
    held.clear();
  }

  public boolean isAlive() {
    return alive;
  }

  @Override
  public String toString() {
    return name;
  }

  World world() {
    return world;
  }

  /** Returns whether a task that is due may run now. Keeps the task if this life is paused. */
  boolean admits(World.Task task) {
    if (alive && paused) {
      held.add(task);
    }
    return alive && !paused;
  }

  /** Draws a delay of up to {@code usualNanos}. Now and then it is up to 20 times as long, and rarely 500 times. */
  long delay(long usualNanos) {
    if (world.isEven()) {
      return usualNanos / 2;
    }
    int luck = world.isSteady() ? Integer.MAX_VALUE : delays.nextInt(2_000);
    return 1 + delays.nextLong(usualNanos * (luck == 0 ? 500 : luck < 40 ? 20 : 1));
  }
}

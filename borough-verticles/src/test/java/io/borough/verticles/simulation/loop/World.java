package io.borough.verticles.simulation.loop;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The time, the randomness and the tasks of one simulated run. Time passes only within {@link #runFor},
 * {@link #runUntil} and {@link #await}, which throw an {@link AssertionError} once the run has {@link #fail failed}.
 *
 * <p>Thread: the one that creates it, or the one of its {@link SeededThreads} to which a task has handed the baton. A
 * task from any other thread fails the run.
 */
public final class World implements AutoCloseable {
  /** More tasks than this at one instant are taken to be a loop without an end. */
  private static final int MAX_TASKS_AT_ONCE = 1_000_000;

  private final Thread owner = Thread.currentThread();
  private final long seed;
  private final SplittableRandom random;
  private final Trace trace = new Trace(this::nanos);
  private final Agenda tasks = new Agenda();
  private final SeededThreads threads = new SeededThreads(this);
  private final List<Life> lives = new ArrayList<>();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final List<VirtualLoop> preempted = new ArrayList<>(); // their tasks are half done, one within the other
  private final List<Task> deferred = new ArrayList<>(); // until a preempted task continues
  private final Set<String> expectedErrors = new LinkedHashSet<>();
  private boolean steady;
  private boolean even;
  private Preemption preemption; // null when every task runs to its end
  private long nanos;
  private long limitNanos; // of the script's wait
  private long taskCount;
  private long handOvers;
  private int tasksAtOnce;
  private Task running;
  private AssertionError brokenInvariant; // the first one, or null

  /** Work that is due at a time. The life is null for work of the world, and the loop for work of no event loop. */
  record Task(long dueNanos, long number, Life life, VirtualLoop loop, Runnable work) implements Comparable<Task> {
    @Override
    public int compareTo(Task other) {
      return dueNanos != other.dueNanos ? Long.compare(dueNanos, other.dueNanos) : Long.compare(number, other.number);
    }
  }

  /** Creates a world without lives, at the time 0. */
  public World(long seed) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
  }

  /** Returns the thread that has created the world for which the calling thread works, or else the calling thread. */
  public static Thread ownerOfCaller() {
    return SeededThreads.ownerOfCaller();
  }

  public long seed() {
    return seed;
  }

  public Choices choices() {
    return new Choices(seed);
  }

  public RandomGenerator random() {
    return random;
  }

  /** Returns a new source of random numbers, whose use does not change the numbers that others draw. */
  public RandomGenerator fork() {
    return random.split();
  }

  /** Returns the nanoseconds since the run began. */
  public long nanos() {
    return nanos;
  }

  /** Returns the milliseconds since the run began. */
  public long nowMs() {
    return nanos / 1_000_000;
  }

  public Trace trace() {
    return trace;
  }

  /** Starts a process, which has a Vert.x of its own. */
  public Life start(String name) {
    Life life = new Life(this, name);
    lives.add(life);
    return life;
  }

  /** Returns the life whose task runs on the calling thread now, or null. */
  public Life current() {
    return running == null || !threads.callerHasBaton() ? null : running.life();
  }

  /** Runs work of no life after a delay. Work that is due at the same time runs in the order of the calls. */
  public void after(long delayNanos, Runnable work) {
    schedule(nanos + delayNanos, null, null, work);
  }

  /** Runs work of no life as soon as no task is half done. */
  public void betweenTasks(Runnable work) {
    after(0, () -> {
      if (preempted.isEmpty()) {
        work.run();
      } else {
        deferred.add(running);
      }
    });
  }

  /**
   * Lets event loops lose their processor right after they have handed work to another thread, so that the future of
   * that work may be complete when they get it.
   *
   * @param oneIn one of so many hand-overs is followed by a preemption; 0 for none
   */
  public void preempt(int oneIn) {
    preemption = oneIn == 0 ? null : new Preemption(choices().of("preemptions"), oneIn);
  }

  /** Sets whether tasks are spared their rare long delays, so that a script can bound durations closely. */
  public void setSteady(boolean next) {
    steady = next;
  }

  public boolean isSteady() {
    return steady;
  }

  /** Gives every later task of a thread the same delay, so that the order of tasks does not depend on the seed. */
  public void makeEven() {
    even = true;
  }

  public boolean isEven() {
    return even;
  }

  /**
   * Returns how often a thread has given a task to a worker or to another event loop of a process. Timers that are due
   * and frames that arrive do not count.
   */
  public long handOvers() {
    return handOvers;
  }

  /** Allows the errors in the nodes' logs that a fault of this run explains: those that begin with a pattern. */
  public void expectError(String pattern) {
    expectedErrors.add(pattern);
  }

  /** Returns whether a line of a node's log is an expected error. */
  public boolean isExpected(String line) {
    return expectedErrors.stream().anyMatch(pattern -> line.matches("(?s)ERROR " + pattern + ".*"));
  }

  /** Lets time pass. */
  public void runFor(Duration time) {
    runUntil(() -> false, time);
  }

  /** Runs tasks until a condition holds, which is checked after each task. Returns false at the limit. */
  public boolean runUntil(BooleanSupplier condition, Duration limit) {
    if (running != null) {
      throw new IllegalStateException("a task cannot wait for other tasks");
    }
    InvariantWatch watch = new InvariantWatch(this);
    try (watch) {
      return runTasks(condition, nanos + limit.toNanos());
    }
  }

  private boolean runTasks(BooleanSupplier condition, long endNanos) {
    limitNanos = endNanos;
    while (failure.get() == null) {
      if (condition.getAsBoolean()) {
        return true;
      }
      Task next = tasks.pollUntil(endNanos);
      if (next == null) {
        nanos = Math.max(nanos, endNanos);
        return false;
      }
      run(next);
    }
    throw new AssertionError("seed " + seed + " failed at " + nowMs() + " ms: " + failure.get(), failure.get());
  }

  /** Runs tasks until a future is complete, and returns its result or throws its cause. */
  public <T> T await(Future<T> future, Duration limit) {
    if (!runUntil(future::isComplete, limit)) {
      throw new AssertionError("seed " + seed + ": no result within " + limit.toMillis() + " ms of virtual time");
    }
    if (future.cause() instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    if (future.failed()) {
      throw new AssertionError(future.cause());
    }
    return future.result();
  }

  /** Fails the run: no further task runs. Only the first cause is kept. Thread: any. */
  public void fail(Throwable cause) {
    failure.compareAndSet(null, cause);
  }

  /** Returns the first invariant of the product that this run has broken. */
  public Optional<AssertionError> brokenInvariant() {
    return Optional.ofNullable(brokenInvariant);
  }

  void failByInvariant(AssertionError error) {
    brokenInvariant = brokenInvariant().orElse(error);
    fail(error);
  }

  /** Returns the event loop whose task runs now, or null. */
  VirtualLoop currentLoop() {
    return running == null ? null : running.loop();
  }

  /** Kills all lives, and ends their threads. The trace stays readable. */
  @Override
  public void close() {
    lives.forEach(Life::kill);
    lives.clear();
    trace.end();
    threads.close();
    tasks.clear();
  }

  SeededThreads threads() {
    return threads;
  }

  void schedule(long dueNanos, Life life, VirtualLoop loop, Runnable work) {
    if (life != null && !life.isAlive()) {
      return;
    }
    if (!threads.callerHasBaton()) {
      fail(new IllegalStateException("the thread " + Thread.currentThread().getName() + " has handed in a task"));
    } else {
      tasks.add(new Task(dueNanos, taskCount++, life, loop, work), nanos);
    }
  }

  /** Notes that the running task has handed work to a loop, or to a worker if that is null. Others may run now. */
  void handedOver(VirtualLoop to) {
    if (current() == null || to != null && running.loop() == to) {
      return;
    }
    handOvers++;
    if (preemption != null && running.loop() != null) {
      preemption.perhaps(this::runOthers);
    }
  }

  private void runOthers(long forNanos) {
    long endNanos = nanos + forNanos;
    Task suspended = running;
    preempted.add(suspended.loop());
    for (Task next; failure.get() == null && (next = tasks.pollUntil(endNanos)) != null;) {
      if (preempted.contains(next.loop())) {
        deferred.add(next);
      } else {
        run(next);
      }
    }
    preempted.remove(suspended.loop());
    running = suspended;
    nanos = Math.max(nanos, endNanos);
    release(deferred);
    deferred.clear();
  }

  /** Takes back tasks that were held, as by a paused life. They are overdue, and so keep their order. */
  void release(List<Task> held) {
    held.forEach(task -> tasks.add(task, nanos));
  }

  /** Lets time pass within a task. No other task runs meanwhile, as if all machines stalled. */
  void stall(long stallNanos) {
    nanos += stallNanos;
  }

  /** Lets time pass within a task unless another task is due by then, and returns whether it has passed. */
  boolean skip(long skipNanos) {
    boolean isFree = failure.get() == null && nanos + skipNanos <= limitNanos && !tasks.hasUntil(nanos + skipNanos);
    nanos += isFree ? skipNanos : 0;
    return isFree;
  }

  boolean runs(VirtualLoop loop, Thread thread) {
    return thread == owner && running != null && running.loop() == loop;
  }

  private void run(Task task) {
    if (task.life() != null && !task.life().admits(task)) {
      return;
    }
    if (task.dueNanos() > nanos) {
      nanos = task.dueNanos();
      tasksAtOnce = 0;
    } else if (++tasksAtOnce > MAX_TASKS_AT_ONCE) {
      fail(new IllegalStateException("time stands still: " + task.work()));
    }
    trace.mix(nanos);
    running = task;
    try {
      task.work().run();
    } catch (Throwable thrown) { // also a failed assertion
      fail(thrown);
    } finally {
      running = null;
    }
  }
}

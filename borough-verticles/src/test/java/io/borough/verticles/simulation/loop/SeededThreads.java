package io.borough.verticles.simulation.loop;

import io.borough.impl.invariant.Invariants;
import io.borough.impl.probe.Probes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Stands in for the virtual threads of a world's lives. Code that waits needs a stack, so these are real threads. But
 * only the holder of one baton runs: a task of the world hands it to a thread, and gets it back when that thread ends
 * or waits. So the seed decides when a thread begins and continues.
 *
 * <p>Java ends a thread only by running its catch blocks, which a crash must not do. So the waiting threads of a killed
 * life never get the baton again until the world is closed.
 *
 * <p>Thread: the holder of the baton.
 */
final class SeededThreads {
  private static final long WAKE_NANOS = 50_000;
  private static final long TASK_NANOS = 2_000;
  private static final long NEVER_NANOS = Long.MAX_VALUE / 2;
  private static final long SAMPLE_MS = 100;
  /** A thread that waits for so many samples in a row waits for something that only the baton could bring about. */
  private static final int STUCK_SAMPLES = 200;

  private final World world;
  private final Thread owner = Thread.currentThread();
  private final List<Runner> all = new ArrayList<>();
  private final ArrayDeque<Runner> idle = new ArrayDeque<>();
  private volatile Thread holder = owner;
  private boolean closed;

  SeededThreads(World world) {
    this.world = world;
  }

  /** Returns the thread that has created the world for which the calling thread works, or else the calling thread. */
  static Thread ownerOfCaller() {
    return Thread.currentThread() instanceof Runner runner ? runner.owner() : Thread.currentThread();
  }

  boolean callerHasBaton() {
    return Thread.currentThread() == holder;
  }

  /** Runs work on a thread after a delay. The caller is not preempted, because it may hold a lock. */
  void start(Life life, Runnable work) {
    world.schedule(world.nanos() + life.delay(WAKE_NANOS), life, null, () -> run(life, work));
  }

  /** Runs work on a thread, within the calling task until the work ends or waits. */
  void run(Life life, Runnable work) {
    if (idle.isEmpty()) {
      Runner added = new Runner();
      all.add(added);
      idle.push(added);
      added.start();
    }
    Runner runner = idle.pop();
    runner.life = life;
    runner.work = work;
    runner.interruptDue = false;
    runner.proceed();
  }

  /** Lets the time of a short task pass for the calling thread. It keeps the baton unless other work is due by then. */
  void takeTime() {
    Runner self = caller();
    long nanos = self.life.delay(TASK_NANOS);
    if (closed || !world.skip(nanos)) {
      self.park(nanos, false);
    }
  }

  /** Returns a latch of the count 1, for which one of these threads can wait on virtual time. */
  CountDownLatch newLatch() {
    return new Latch();
  }

  /** Ends all threads, one after the other. Those that wait throw an error. */
  void close() {
    closed = true;
    for (Runner each : all) {
      if (!each.stuck) {
        each.proceed();
      }
    }
    all.clear();
    idle.clear();
  }

  private static Runner caller() {
    if (Thread.currentThread() instanceof Runner runner) {
      return runner;
    }
    throw new IllegalStateException("only a virtual thread of the simulation can wait");
  }

  private final class Latch extends CountDownLatch {
    private Runner waiter;

    Latch() {
      super(1);
    }

    @Override
    public void countDown() {
      super.countDown();
      if (waiter != null) {
        waiter.wakeSoon();
      }
    }

    @Override
    public void await() throws InterruptedException {
      await(NEVER_NANOS, TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean await(long timeout, TimeUnit unit) throws InterruptedException {
      if (getCount() > 0 && timeout > 0 && !Thread.currentThread().isInterrupted()) {
        waiter = caller();
        waiter.park(unit.toNanos(timeout), true);
        waiter = null;
      }
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      return getCount() == 0;
    }
  }

  /** Unwinds a thread when its world is closed. */
  private static final class Closed extends Error {
    private static final long serialVersionUID = 1;

    Closed() {
      super("the simulated run has ended", null, false, false);
    }
  }

  private final class Runner extends Thread {
    private final Semaphore given = new Semaphore(0);
    private final Semaphore returned = new Semaphore(0);
    private Life life;
    private Runnable work;
    private Probes.Observer probes;
    private Invariants.Observer invariants;
    private long wakeUps; // tells the tasks that would end an earlier wait
    private boolean wakeable;
    private boolean interruptDue;
    private boolean stuck;

    Runner() {
      super(null, null, "simulated-virtual-thread", 0, false);
      setDaemon(true);
      setUncaughtExceptionHandler((thread, thrown) -> world.fail(thrown));
    }

    Thread owner() {
      return owner;
    }

    @Override
    public void run() {
      for (takeBaton(); !closed; takeBaton()) {
        try {
          work.run();
        } catch (Throwable thrown) { // also a failed assertion
          world.fail(thrown);
        }
        work = null;
        if (closed) {
          break;
        }
        Thread.interrupted();
        idle.push(this);
        returned.release();
      }
      returned.release();
    }

    /** An interrupt by another thread arrives with the baton. */
    @Override
    public void interrupt() {
      if (Thread.currentThread() == this) {
        super.interrupt();
      } else {
        interruptDue = true;
        wakeSoon();
      }
    }

    /** Hands the baton to this thread, and waits until it comes back. */
    void proceed() {
      Thread giver = holder;
      probes = closed ? null : Probes.observer();
      invariants = closed ? broken -> {} : Invariants.observer();
      holder = this;
      given.release();
      try {
        awaitBaton();
      } finally {
        holder = giver;
      }
    }

    private void awaitBaton() {
      boolean interrupted = false;
      for (int samples = 0; samples < STUCK_SAMPLES; samples = getState() == State.RUNNABLE ? 0 : samples + 1) {
        try {
          if (returned.tryAcquire(SAMPLE_MS, TimeUnit.MILLISECONDS)) {
            if (interrupted) {
              Thread.currentThread().interrupt();
            }
            return;
          }
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      stuck = true;
      AssertionError failure = new AssertionError(life + " waits for something that the simulation cannot see");
      failure.setStackTrace(getStackTrace());
      world.fail(failure);
      super.interrupt();
    }

    private void takeBaton() {
      given.acquireUninterruptibly();
      if (Probes.isEnabled()) {
        Probes.observe(probes);
      }
      Invariants.observe(invariants);
      if (interruptDue) {
        interruptDue = false;
        super.interrupt();
      }
    }

    /** Gives the baton back for some time, which {@link #wakeSoon} may shorten if that is allowed. */
    void park(long nanos, boolean mayWake) {
      if (!closed) {
        wakeable = mayWake;
        if (nanos < NEVER_NANOS) {
          wakeAfter(nanos);
        }
        returned.release();
        takeBaton();
      }
      if (closed) {
        throw new Closed();
      }
    }

    void wakeSoon() {
      if (wakeable) {
        wakeable = false;
        wakeAfter(life.delay(WAKE_NANOS));
      }
    }

    private void wakeAfter(long nanos) {
      long wait = wakeUps;
      world.schedule(world.nanos() + nanos, life, null, () -> {
        if (wait == wakeUps) {
          wakeUps++;
          wakeable = false;
          proceed();
        }
      });
    }
  }
}

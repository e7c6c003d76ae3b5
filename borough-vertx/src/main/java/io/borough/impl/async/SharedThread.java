package io.borough.impl.async;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the tasks of many <i>strands</i> one after the other, in the order of their arrival, until one of them blocks.
 *
 * <p>One thread is the <i>current</i> one, and a monitor samples its state. When the monitor finds it blocked, that
 * thread keeps its task and its strand, and a new thread becomes the current one. Further tasks of that strand wait
 * until the blocked task has ended. So two tasks of one strand never overlap, and tasks of different strands only if
 * one has blocked. Code of the {@link #main} strand runs only on the current thread, and must not block.
 *
 * <p>Thread: any. Bound: one blocked thread for each strand; the callers bound the tasks.
 */
final class SharedThread {
  /** The pause after a blocked thread was found. It doubles with each sample, so many such threads are found soon. */
  private static final long FIRST_SAMPLE_NANOS = 1 << 15;
  /** A shorter wait, as for a logger's lock, does not let a task overlap with others. */
  private static final int PARKED_SAMPLES = 10;
  /** For so many samples after a blocked thread was found, every wait counts. */
  private static final int ALERT_SAMPLES = 100;
  /** A thread that blocks in native code looks like one that computes or loads classes. */
  private static final int RUNNING_SAMPLES = 2_000;
  private static final int LONG_SAMPLES = 500;
  private static final long CLOSE_MS = 5_000;
  private static final long INTERRUPTED_MS = 1_000;

  final Strand main = new Strand();
  private final Executor threads;
  private final ScheduledExecutorService timers;
  private final long maxBlockedMs;
  private final ThreadLocal<Worker> own = new ThreadLocal<>();
  private final ReentrantLock lock = new ReentrantLock(); // guards all changes, also in strands and workers
  private final Condition idle = lock.newCondition();
  private final ArrayDeque<Task> ready = new ArrayDeque<>();
  private final Set<Worker> blocked = new LinkedHashSet<>();
  private final Set<Suspension> suspended = new LinkedHashSet<>();
  private Worker current; // null when no task is ready
  private boolean monitored;
  private int calmSamples = ALERT_SAMPLES; // since a blocked thread was found
  private int parkedSamples; // in a row
  private int taskSamples; // of the current task
  private boolean closed;
  private boolean rejected; // the executor gives no more threads

  /** Tasks that never overlap. */
  final class Strand {
    private final ArrayDeque<Task> held = new ArrayDeque<>(0); // behind the blocked task
    private Worker holder; // null unless a task has blocked

    /** Runs a task later. It must not throw. */
    void execute(Runnable code) {
      lock.lock();
      try {
        ready.add(new Task(this, code, null));
        if (current == null) {
          advance(null);
        }
        if (rejected) {
          throw new RejectedExecutionException("Vert.x was closed");
        }
      } finally {
        lock.unlock();
      }
    }

    /** Returns whether the calling thread runs code of this strand. */
    boolean inThread() {
      Worker self = own.get();
      return self != null && (self.onMain ? main : self.strand) == this;
    }

    /** Interrupts the strand's task if it has blocked. */
    void interrupt() {
      locked(() -> {
        if (holder != null) {
          holder.interrupt();
        }
      });
    }

    /** Returns whether the strand's task was interrupted, and has not ended. */
    boolean isStuck() {
      lock.lock();
      try {
        return holder != null && holder.interrupted;
      } finally {
        lock.unlock();
      }
    }
  }

  /** New code, or a thread that waits to continue. */
  private record Task(Strand strand, Runnable code, Suspension waiting) {}

  private static final class Worker {
    private volatile Thread thread; // null before it starts, and during a suspension
    private volatile boolean onMain; // within a task of its strand
    private Strand strand;
    private Future<?> timer; // interrupts it while it is blocked
    private boolean interrupted;

    void interrupt() {
      Thread running = thread;
      if (running != null) {
        interrupted = true;
        running.interrupt();
      }
    }
  }

  /**
   * Creates the strands' thread, which exists only while there are tasks.
   *
   * @param threads starts a thread for each call
   * @param maxBlockedMs how long after it has blocked a task is interrupted
   */
  SharedThread(Executor threads, ScheduledExecutorService timers, long maxBlockedMs) {
    this.threads = threads;
    this.timers = timers;
    this.maxBlockedMs = maxBlockedMs;
  }

  /** Returns whether the calling thread runs a task of any strand. */
  boolean inThread() {
    return own.get() != null;
  }

  /** Calls code of the main strand within the calling task. A task that has blocked waits to be current again. */
  <T> T callOnMain(Supplier<T> code) {
    Worker self = own.get();
    boolean nested = self.onMain;
    Suspension back = null;
    lock.lock();
    try {
      self.onMain = true;
      if (self != current) {
        back = new Suspension();
        back.enqueue();
      }
    } finally {
      lock.unlock();
    }
    try {
      if (back != null) {
        back.awaitTurn();
      }
      return code.get();
    } finally {
      self.onMain = nested;
    }
  }

  /** A wait of the task that creates it, during which other tasks of its strand run. */
  final class Suspension extends CountDownLatch {
    private final Worker worker = own.get();
    private boolean resumed;

    Suspension() {
      super(1);
    }

    /** Frees the strand, and returns what the caller must await; or returns null when it must not wait. */
    CountDownLatch trySuspend() {
      lock.lock();
      try {
        if (resumed || closed) {
          return null;
        }
        suspended.add(this);
        worker.thread = null;
        leave(worker, null);
        return this;
      } finally {
        lock.unlock();
      }
    }

    /** Lets the task continue, before the tasks that have not begun. */
    void resume() {
      locked(() -> {
        resumed = true;
        if (suspended.remove(this)) {
          enqueue();
        }
      });
    }

    private void enqueue() {
      ready.addFirst(new Task(worker.strand, null, this));
      if (current == null) {
        advance(null);
      }
    }

    @Override
    public void await() throws InterruptedException {
      try {
        super.await();
      } finally {
        awaitTurn();
      }
    }

    @Override
    public boolean await(long timeout, TimeUnit unit) throws InterruptedException {
      try {
        return super.await(timeout, unit);
      } finally {
        awaitTurn();
      }
    }

    /** Returns when this thread is the current one, which a timeout or an interrupt does not make it. */
    private void awaitTurn() {
      boolean interrupted = false;
      while (getCount() > 0) {
        resume();
        try {
          super.await();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      worker.thread = Thread.currentThread();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void work(Worker self, Runnable first) {
    own.set(self);
    self.thread = Thread.currentThread();
    for (Runnable code = first; code != null;) {
      try {
        code.run();
      } catch (Throwable thrown) { // by an exception handler of the application; the other tasks must go on
        self.thread.getUncaughtExceptionHandler().uncaughtException(self.thread, thrown);
      }
      lock.lock();
      try {
        code = leave(self, self);
        Thread.interrupted(); // an interrupt was meant for the task that has ended
      } finally {
        lock.unlock();
      }
    }
    own.remove();
  }

  /** Frees a worker's strand, and does as {@link #advance} unless another worker is the current one. */
  private Runnable leave(Worker worker, Worker free) {
    unblock(worker);
    return current == worker || current == null ? advance(free) : null;
  }

  private void unblock(Worker worker) {
    Strand strand = worker.strand;
    if (strand.holder == worker) {
      strand.holder = null;
      blocked.remove(worker);
      worker.interrupted = false;
      if (worker.timer != null) {
        worker.timer.cancel(false);
      }
      while (!strand.held.isEmpty()) {
        ready.addFirst(strand.held.pollLast());
      }
    }
  }

  /**
   * Begins or continues the next task.
   *
   * @param free the calling worker if it has no task, or null
   * @return the code that the free worker is to run, or null
   */
  private Runnable advance(Worker free) {
    taskSamples = 0;
    for (Task next = ready.poll(); next != null; next = ready.poll()) {
      Worker waiting = next.waiting == null ? null : next.waiting.worker;
      if (next.strand.holder != null && next.strand.holder != waiting) {
        next.strand.held.add(next);
        continue;
      }
      Worker worker = waiting != null ? waiting : free != null ? free : new Worker();
      Runnable code = next.code;
      worker.strand = next.strand;
      if (waiting != null) {
        unblock(waiting);
        next.waiting.countDown();
      } else if (free == null && !start(() -> work(worker, code))) {
        continue;
      }
      current = worker;
      if (!monitored && next.strand != main) {
        monitored = true;
        ThreadMonitor.watch(this);
      }
      return worker == free ? code : null;
    }
    current = null;
    idle.signalAll();
    return null;
  }

  private boolean start(Runnable code) {
    try {
      threads.execute(code);
      return true;
    } catch (RejectedExecutionException e) {
      rejected = true;
      return false;
    }
  }

  /**
   * Looks at the current thread. It counts samples and reads no clock, so that a pause of the whole process does not
   * look like a blocked task.
   *
   * @return the nanoseconds until the next sample
   */
  long sample() {
    lock.lock();
    try {
      if (current == null && blocked.isEmpty()) {
        monitored = false;
        ThreadMonitor.forget(this);
      } else {
        sampleCurrent();
      }
      return FIRST_SAMPLE_NANOS << Math.min(calmSamples, Byte.SIZE);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the threads of the blocked tasks, and that of the current one if it has run for long. Each may be null. */
  List<Thread> longRunning() {
    lock.lock();
    try {
      return Stream.concat(blocked.stream(), Stream.ofNullable(taskSamples < LONG_SAMPLES ? null : current))
          .map(worker -> worker.thread).toList();
    } finally {
      lock.unlock();
    }
  }

  private void sampleCurrent() {
    calmSamples = Math.min(calmSamples + 1, ALERT_SAMPLES);
    Thread thread = current == null || current.onMain || current.strand == main ? null : current.thread;
    // In this order: a thread that is parked at this lock has joined its queue before.
    boolean parked = thread != null && thread.getState() != Thread.State.RUNNABLE && !lock.hasQueuedThread(thread);
    parkedSamples = parked ? parkedSamples + 1 : 0;
    if (parkedSamples >= (calmSamples < ALERT_SAMPLES ? 1 : PARKED_SAMPLES)
        || thread != null && ++taskSamples >= RUNNING_SAMPLES) {
      calmSamples = 0;
      parkedSamples = 0;
      block(current);
      advance(null);
    }
  }

  private void block(Worker worker) {
    Strand strand = worker.strand;
    strand.holder = worker;
    blocked.add(worker);
    try {
      worker.timer = timers.schedule(strand::interrupt, maxBlockedMs, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      worker.interrupt(); // Vert.x was closed
    }
  }

  /**
   * Waits a few seconds for the tasks to end, and then interrupts the blocked ones and ends all suspensions. Blocks.
   * Later tasks still run, and cannot be suspended.
   */
  void close() {
    locked(() -> {
      awaitIdle(CLOSE_MS);
      closed = true;
      blocked.forEach(Worker::interrupt);
      List.copyOf(suspended).forEach(Suspension::resume);
      awaitIdle(INTERRUPTED_MS);
    });
  }

  private void awaitIdle(long ms) {
    try {
      for (long nanos = TimeUnit.MILLISECONDS.toNanos(ms); nanos > 0 && (current != null || !blocked.isEmpty());) {
        nanos = idle.awaitNanos(nanos);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void locked(Runnable code) {
    lock.lock();
    try {
      code.run();
    } finally {
      lock.unlock();
    }
  }
}

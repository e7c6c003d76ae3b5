package io.borough.impl.async;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the tasks of many <i>strands</i> one after the other, in the order of their arrival, until one of them blocks.
 *
 * <p>One thread is the <i>current</i> one, and a monitor samples its state. When the monitor finds it blocked, that
 * thread keeps its task and its strand, and a new thread becomes the current one. A thread is blocked when it has
 * waited for more than a moment, or has computed past its time. Further tasks of its strand wait until its task has
 * ended, unless it waits for a lock that a suspended task of the strand may hold. So tasks overlap only if one has
 * blocked. Code of the {@link #main} strand runs only on the current thread, and must not block.
 *
 * <p>Thread: any. Bound: the callers bound the tasks, each of which may have a thread.
 */
final class SharedThread {
  private static final int DOUBTS_PER_SAMPLE = 16;
  private static final long LOOK_MS = 50;
  private static final long CLOSE_MS = 5_000;
  private static final long INTERRUPTED_MS = 1_000;
  private static final long POLL_MS = 2;

  final Strand main = new Strand();
  private final Environment environment;
  private final ScheduledExecutorService timers;
  private final long maxBlockedMs;
  private final ThreadLocal<Worker> own = new ThreadLocal<>();
  private final ReentrantLock lock = new ReentrantLock(); // guards all changes, also in strands and workers
  private final BlockDetector detector;
  private final ArrayDeque<Task> ready = new ArrayDeque<>();
  private final Set<Worker> blocked = new LinkedHashSet<>();
  private final Set<Suspension> suspended = new LinkedHashSet<>();
  private final ArrayDeque<Worker> doubted = new ArrayDeque<>(); // holders of strands that have suspended tasks
  private Worker current; // null when no task is ready
  private boolean monitored;
  private long taskCount; // of those that have begun or continued
  private long busyNanos; // less the time at which the current thread has followed none
  private boolean closed;
  private boolean rejected; // the executor gives no more threads

  /** Tasks that never overlap. */
  final class Strand {
    private final ArrayDeque<Task> held = new ArrayDeque<>(0); // behind the blocked task
    String partition; // for reports; null unless it is the strand of an actor
    private Worker holder; // null unless a task has blocked
    private Set<Worker> blockedTasks = Set.of(); // the holder, and those that have lost the strand
    private Call latest; // that has begun, or null
    private int suspensions;
    private long maxHoldMs; // 0 when a blocked task holds the strand until it ends
    private long holds; // so far
    private Worker overdue; // has lost the strand after that time, and is still blocked; or null

    /** Runs a task later. It must not throw. */
    void execute(Runnable code) {
      execute(code, null);
    }

    /** Does as {@link #execute(Runnable)} with the first task of a call. */
    void execute(Runnable code, Call call) {
      lock();
      try {
        ready.add(new Task(this, code, call, null));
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

    /**
     * Interrupts the threads of a call that are suspended or blocked.
     *
     * @param anyBlocked whether the strand's blocked tasks are interrupted too, unless they have begun other calls
     */
    void abandon(Call call, boolean anyBlocked) {
      locked(() -> {
        call.abandoned = true;
        blockedTasks.stream().filter(each -> each.call == call || anyBlocked && each.call == null)
            .forEach(Worker::interrupt);
        if (call.suspensions != null) {
          call.suspensions.forEach(each -> each.thread.interrupt());
        }
      });
    }

    SharedThread thread() {
      return SharedThread.this;
    }

    /** Lets the strand go on beside a task that has been blocked for a time, and until that ends beside any other. */
    void limitHolds(long ms) {
      locked(() -> maxHoldMs = ms);
    }

    private void releaseLater(Worker worker) {
      long hold = ++holds;
      try {
        timers.schedule(() -> locked(() -> {
          if (holder == worker && holds == hold) {
            overdue = overdue != null ? overdue : worker;
            release(this);
            if (current == null) {
              advance(null);
            }
          }
        }), overdue != null ? 0 : maxHoldMs, TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException e) {
        release(this); // Vert.x was closed
      }
    }

    /** Counts the strand's task as blocked if it has computed for a while. */
    void evict() {
      locked(() -> {
        if (current != null && current.strand == this && !current.onMain && detector.hasRunLong()) {
          block(current, false);
          advance(null);
        }
      });
    }

    /** Returns whether a task of this strand has begun, and has not ended. */
    boolean isBusy() {
      lock();
      try {
        return !blockedTasks.isEmpty() || suspensions > 0 || current != null && current.strand == this;
      } finally {
        lock.unlock();
      }
    }

    /** Makes a thread from elsewhere a task of this strand, and waits for its turn. Returns what ends that task. */
    Runnable adopt() {
      Worker self = new Worker();
      self.strand = this;
      own.set(self);
      takeTurn();
      return () -> {
        own.remove();
        locked(() -> leave(self, null));
      };
    }

    /** Has a task of this strand that has blocked wait until it is the current one again. */
    void rejoin() {
      Worker self = own.get();
      if (self != null && self.strand == this && self.isBlocked) {
        takeTurn();
      }
    }

    private void takeTurn() {
      Suspension turn = new Suspension(null);
      locked(() -> {
        turn.worker.thread = null;
        turn.enqueue();
      });
      turn.awaitTurn();
    }

    /** Returns whether a task of the strand was interrupted, and has not ended. */
    boolean isStuck() {
      lock();
      try {
        return blockedTasks.stream().anyMatch(each -> each.interrupted);
      } finally {
        lock.unlock();
      }
    }
  }

  /** Tasks of one strand that have a deadline together. */
  static final class Call {
    private final Deadline deadline;
    private Set<Suspension> suspensions; // null before the first
    private boolean abandoned;
    volatile boolean ownsCallbacks; // its deadline also holds for the later tasks of its strand

    Call(Deadline deadline) {
      this.deadline = deadline;
    }
  }

  /**
   * New code, or a thread that waits to continue.
   *
   * @param call null unless the code begins one
   */
  private record Task(Strand strand, Runnable code, Call call, Suspension waiting) {}

  private static final class Worker {
    private volatile Thread thread; // null before it starts, and during a suspension
    private volatile boolean onMain; // within a task of its strand
    private Strand strand;
    private Call call; // that its task has begun, or null
    private ScheduledFuture<?> timer; // interrupts it while it is blocked or suspended
    private boolean used; // by another strand than the main one, whose code may have left thread-local values
    private volatile boolean isBlocked;
    private boolean isDoubted;
    private boolean wasAtLock; // at the last look
    private long task; // its number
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
   * @param environment has the threads and their waits, so that the simulation can run them
   * @param maxBlockedMs how long a task may compute, and how long after it has blocked it is interrupted
   */
  SharedThread(Environment environment, ScheduledExecutorService timers, long maxBlockedMs) {
    this.environment = environment;
    this.timers = timers;
    this.maxBlockedMs = maxBlockedMs;
    this.detector = new BlockDetector(lock, maxBlockedMs);
  }

  /** From now on, a task that has computed for about two seconds counts as blocked. */
  void allowConcurrency() {
    locked(detector::allowConcurrency);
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
    lock();
    try {
      self.onMain = true;
      if (self != current) {
        back = new Suspension(null);
        back.enqueue();
      }
    } finally {
      lock.unlock();
    }
    if (back != null) {
      back.awaitTurn();
    }
    boolean interrupted = Thread.interrupted(); // the main strand also works for other calls
    try {
      return code.get();
    } finally {
      self.onMain = nested;
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A wait of the task that creates it, during which other tasks of its strand run. */
  final class Suspension extends CountDownLatch {
    private final Worker worker = own.get();
    private final Thread thread = Thread.currentThread();
    private final CountDownLatch turn = environment.newLatch(); // opens when the thread is the current one
    private final Call call; // null for none
    private boolean begun;
    private boolean resumed;

    /** Prepares a wait for the call that the task has begun, or else for the given one, which may be null. */
    Suspension(Call ofContext) {
      super(1);
      call = worker.call != null ? worker.call : ofContext;
    }

    /** Frees the strand, and returns what the caller must await; or returns null when it must not wait. */
    CountDownLatch trySuspend() {
      lock();
      try {
        if (resumed || closed) {
          return null;
        }
        begin();
        leave(worker, null);
        doubt(worker.strand);
        if (call != null && call.abandoned) { // it has caught its interrupt, and may clean up
          interruptLater(worker, thread::interrupt);
        }
        return this;
      } finally {
        lock.unlock();
      }
    }

    private void begin() {
      begun = true;
      suspended.add(this);
      worker.thread = null;
      worker.strand.suspensions++;
      if (call != null) {
        call.suspensions = call.suspensions == null ? new LinkedHashSet<>(2) : call.suspensions;
        call.suspensions.add(this);
      }
    }

    /** Lets the thread, which has become the current one, continue. */
    private void end() {
      if (begun) {
        worker.strand.suspensions--;
        if (call != null) {
          call.suspensions.remove(this);
        }
      }
      turn.countDown();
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
      ready.addFirst(new Task(worker.strand, null, null, this));
      if (current == null) {
        advance(null);
      }
    }

    @Override
    public void await() throws InterruptedException {
      try {
        turn.await();
      } finally {
        awaitTurn();
      }
    }

    @Override
    public boolean await(long timeout, TimeUnit unit) throws InterruptedException {
      try {
        return turn.await(timeout, unit);
      } finally {
        awaitTurn();
      }
    }

    /** Returns when this thread is the current one, which a timeout or an interrupt does not make it. */
    private void awaitTurn() {
      boolean interrupted = false;
      while (turn.getCount() > 0) {
        resume();
        try {
          turn.await();
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      worker.thread = thread;
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void work(Worker self, Runnable first) {
    own.set(self);
    self.thread = Thread.currentThread();
    for (Runnable code = first; code != null;) {
      environment.beforeTask();
      try {
        code.run();
      } catch (Throwable thrown) { // by an exception handler of the application; the other tasks must go on
        self.thread.getUncaughtExceptionHandler().uncaughtException(self.thread, thrown);
      }
      lock();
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
    if (worker.timer != null) {
      worker.timer.cancel(false);
      worker.timer = null;
    }
    if (worker.isBlocked) {
      worker.isBlocked = false;
      worker.interrupted = false;
      blocked.remove(worker);
      worker.strand.blockedTasks.remove(worker);
      if (worker.strand.overdue == worker) {
        worker.strand.overdue = null;
      }
      if (worker.strand.holder == worker) {
        release(worker.strand);
      }
    }
  }

  private void release(Strand strand) {
    strand.holder = null;
    while (!strand.held.isEmpty()) {
      ready.addFirst(strand.held.pollLast());
    }
  }

  /**
   * Begins or continues the next task.
   *
   * @param free the calling worker if it has no task, or null
   * @return the code that the free worker is to run, or null
   */
  private Runnable advance(Worker free) {
    detector.nextTask();
    for (Task next = ready.poll(); next != null; next = ready.poll()) {
      Worker waiting = next.waiting == null ? null : next.waiting.worker;
      if (next.strand.holder != null && next.strand.holder != waiting) {
        next.strand.held.add(next);
        continue;
      }
      boolean reuses = free != null && (!free.used || next.strand == main); // Java cannot clear a thread's locals
      Worker worker = waiting != null ? waiting : reuses ? free : new Worker();
      Runnable code = next.code;
      worker.task = ++taskCount;
      if (waiting != null) {
        unblock(waiting);
        next.waiting.end();
      } else {
        worker.strand = next.strand;
        worker.call = next.call;
        next.strand.latest = next.call != null ? next.call : next.strand.latest;
        worker.used |= next.strand != main;
        if (!reuses && !start(() -> work(worker, code))) {
          continue;
        }
      }
      if (current == null) {
        busyNanos -= realNanos();
      }
      current = worker;
      if (next.strand != main) {
        monitor();
      }
      return worker == free ? code : null;
    }
    if (current != null) {
      busyNanos += realNanos();
    }
    current = null;
    return null;
  }

  private void monitor() {
    if (!monitored && environment.allowsThreadMonitor()) {
      monitored = ThreadMonitor.watch(this);
    }
  }

  private long realNanos() {
    return environment.allowsThreadMonitor() ? ThreadMonitor.nanos() : 0;
  }

  /** Returns for how long there has been a current thread, in all. */
  long busyNanos() {
    lock();
    try {
      return current == null ? busyNanos : busyNanos + realNanos();
    } finally {
      lock.unlock();
    }
  }

  private boolean start(Runnable code) {
    try {
      environment.startVirtualThread(code);
      return true;
    } catch (RejectedExecutionException e) {
      rejected = true;
      return false;
    }
  }

  /**
   * Looks at the current thread.
   *
   * @return the nanoseconds until the next sample
   */
  long sample() {
    detector.measure(); // slow, so without the lock
    lock();
    try {
      if (current == null && doubted.isEmpty()) {
        monitored = false;
        ThreadMonitor.forget(this);
      } else {
        sampleDoubted();
        sampleCurrent();
      }
      return detector.pauseNanos();
    } finally {
      lock.unlock();
    }
  }

  /** Does as {@link Strands#running}. The wait is bounded, since a thread without a carrier may be ahead of it. */
  List<Strands.Running> running() throws InterruptedException {
    if (!lock.tryLock(LOOK_MS, TimeUnit.MILLISECONDS)) {
      return List.of();
    }
    try {
      return Stream.concat(blocked.stream(), Stream.ofNullable(current))
          .map(worker -> new Strands.Running(worker.thread, worker.task, worker.strand.partition))
          .filter(task -> task.thread() != null).toList();
    } finally {
      lock.unlock();
    }
  }

  private void sampleCurrent() {
    Thread thread = current == null || current.onMain || current.strand == main ? null : current.thread;
    Call latest = thread == null ? null : current.strand.latest;
    Call call = latest == null ? null : current.call != null ? current.call : latest.ownsCallbacks ? latest : null;
    BlockDetector.Verdict verdict = detector.sample(thread, call == null ? null : call.deadline);
    if (verdict != BlockDetector.Verdict.RUNS) {
      // A call's owner abandons it, when it has ended the call.
      block(current, closed || verdict == BlockDetector.Verdict.OVERDUE && call == null);
      advance(null);
    }
  }

  private void block(Worker worker, boolean interruptsNow) {
    worker.strand.holder = worker;
    worker.isBlocked = true;
    blocked.add(worker);
    if (worker.strand.blockedTasks.isEmpty()) {
      worker.strand.blockedTasks = new LinkedHashSet<>(2);
    }
    worker.strand.blockedTasks.add(worker);
    if (worker.strand.maxHoldMs > 0) {
      worker.strand.releaseLater(worker);
    }
    doubt(worker.strand);
    if (interruptsNow) {
      worker.interrupt();
    } else {
      interruptLater(worker, worker::interrupt);
    }
  }

  private void interruptLater(Worker worker, Runnable interrupt) {
    try {
      worker.timer = timers.schedule(() -> locked(() -> {
        if (worker.timer != null && worker.timer.getDelay(TimeUnit.NANOSECONDS) <= 0) { // not one of a later wait
          interrupt.run();
        }
      }), maxBlockedMs, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      interrupt.run(); // Vert.x was closed
    }
  }

  /** Has the monitor watch a strand's blocked task if that keeps suspended ones from continuing. */
  private void doubt(Strand strand) {
    Worker holder = strand.holder;
    if (holder != null && strand.suspensions > 0 && !holder.isDoubted) {
      holder.isDoubted = true;
      doubted.add(holder);
      monitor();
    }
  }

  /** Takes the strand from tasks that wait for a lock: two reads that await within one lock would never end. */
  private void sampleDoubted() {
    for (int left = Math.min(doubted.size(), DOUBTS_PER_SAMPLE); left > 0; left--) {
      Worker worker = doubted.remove();
      Strand strand = worker.strand;
      Thread thread = worker.thread;
      boolean atLock = strand.holder == worker && !worker.onMain && !strand.held.isEmpty()
          && detector.isAtLock(thread);
      worker.isDoubted = false;
      if (atLock && worker.wasAtLock) {
        release(strand);
      }
      worker.wasAtLock = atLock && strand.holder == worker;
      doubt(strand);
    }
    if (current == null) {
      advance(null);
    }
  }

  /**
   * Waits a few seconds for the tasks to end, and then interrupts the blocked ones and ends all suspensions. The wait
   * needs no virtual thread, because tasks that compute may have all carriers. Later tasks still run, and cannot be
   * suspended.
   *
   * @param ended is called on any thread
   */
  void close(Runnable ended) {
    allowConcurrency();
    whenIdle(CLOSE_MS, () -> {
      abort();
      whenIdle(INTERRUPTED_MS, ended);
    });
  }

  /** Does as {@link #close}, and waits for nothing. */
  void abort() {
    locked(() -> {
      closed = true;
      blocked.forEach(Worker::interrupt);
      List.copyOf(suspended).forEach(Suspension::resume);
    });
  }

  private void whenIdle(long atMostMs, Runnable then) {
    try {
      if (atMostMs > 0 && !isIdle()) {
        timers.schedule(() -> whenIdle(atMostMs - POLL_MS, then), POLL_MS, TimeUnit.MILLISECONDS);
        return;
      }
    } catch (RejectedExecutionException e) {
      // Vert.x was closed, and nobody is left to wait
    }
    then.run();
  }

  private boolean isIdle() {
    lock();
    try {
      return current == null && blocked.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** A platform thread tries again and again: the virtual thread before it in the lock's queue may get no carrier. */
  private void lock() {
    if (Thread.currentThread().isVirtual()) {
      lock.lock();
      return;
    }
    boolean interrupted = false;
    for (boolean taken = lock.tryLock(); !taken;) {
      try {
        taken = lock.tryLock(POLL_MS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void locked(Runnable code) {
    lock();
    try {
      code.run();
    } finally {
      lock.unlock();
    }
  }
}

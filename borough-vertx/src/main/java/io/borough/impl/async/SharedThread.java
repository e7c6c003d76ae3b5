package io.borough.impl.async;

import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.StampedLock;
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
  /** The pause after a blocked thread was found. It doubles with each sample, so many such threads are found soon. */
  private static final long FIRST_SAMPLE_NANOS = 1 << 15;
  /** A shorter wait, as for a logger's lock, does not let a task overlap with others. */
  private static final int PARKED_SAMPLES = 10;
  /** For so many samples after a blocked thread was found, every wait counts. */
  private static final int ALERT_SAMPLES = 100;
  /** A thread that waits in native code is runnable, so its CPU time is compared after each such number of samples. */
  private static final int CPU_SAMPLES = 250;
  private static final long IDLE_CPU_NANOS = 1_000_000;
  /** A call has at least these, because a pause of the process or another call may have used up its time. */
  private static final int LATE_SAMPLES = 250;
  /** Of a task that computes, if others may run beside it. Loading classes takes less. */
  private static final int RUNNING_SAMPLES = 2_000;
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
  private final ArrayDeque<Task> ready = new ArrayDeque<>();
  private final Set<Worker> blocked = new LinkedHashSet<>();
  private final Set<Suspension> suspended = new LinkedHashSet<>();
  private final ArrayDeque<Worker> doubted = new ArrayDeque<>(); // holders of strands that have suspended tasks
  private Worker current; // null when no task is ready
  private boolean concurrent; // others run beside a task that computes
  private boolean monitored;
  private int calmSamples = ALERT_SAMPLES; // since a blocked thread was found
  private int parkedSamples; // in a row
  private int taskSamples; // of the current task
  private long cpuNanos = -1; // of the current task's thread at the last comparison; -1 for none
  private Thread measured; // whose CPU time the next sample needs, or null; only the monitor uses this
  private long taskCount; // of those that have begun or continued
  private boolean closed;
  private boolean rejected; // the executor gives no more threads

  /** Tasks that never overlap. */
  final class Strand {
    private final ArrayDeque<Task> held = new ArrayDeque<>(0); // behind the blocked task
    String partition; // for reports; null unless it is the strand of an actor
    private Worker holder; // null unless a task has blocked
    private int suspensions;
    private long maxHoldMs; // 0 when a blocked task holds the strand until it ends
    private long holds; // so far
    private Worker overdue; // has lost the strand after that time, and is still blocked; or null

    /** Runs a task later. It must not throw. */
    void execute(Runnable code) {
      execute(code, null);
    }

    /** Does as {@link #execute(Runnable)} with the first task of a call, which gets a thread without locals. */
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
     * @param anyBlocked whether the strand's blocked task is interrupted even if it is not the call's first one
     */
    void abandon(Call call, boolean anyBlocked) {
      locked(() -> {
        call.abandoned = true;
        if (holder != null && (anyBlocked || holder.call == call)) {
          holder.interrupt();
        }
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
        if (current != null && current.strand == this && !current.onMain && taskSamples >= LATE_SAMPLES) {
          block(current, false);
          advance(null);
        }
      });
    }

    /** Returns whether a task of this strand has begun, and has not ended. */
    boolean isBusy() {
      lock();
      try {
        return holder != null || suspensions > 0 || current != null && current.strand == this;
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

    /** Returns whether the strand's task was interrupted, and has not ended. */
    boolean isStuck() {
      lock();
      try {
        return holder != null && holder.interrupted;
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
  }

  /** From now on, a task that has computed for about two seconds counts as blocked. */
  void allowConcurrency() {
    locked(() -> concurrent = true);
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
    taskSamples = 0;
    cpuNanos = -1;
    for (Task next = ready.poll(); next != null; next = ready.poll()) {
      Worker waiting = next.waiting == null ? null : next.waiting.worker;
      if (next.strand.holder != null && next.strand.holder != waiting) {
        next.strand.held.add(next);
        continue;
      }
      boolean reuses = free != null && !(free.used && next.call != null); // Java cannot clear a thread's locals
      Worker worker = waiting != null ? waiting : reuses ? free : new Worker();
      Runnable code = next.code;
      worker.task = ++taskCount;
      if (waiting != null) {
        unblock(waiting);
        next.waiting.end();
      } else {
        worker.strand = next.strand;
        worker.call = next.call;
        worker.used |= next.strand != main;
        if (!reuses && !start(() -> work(worker, code))) {
          continue;
        }
      }
      current = worker;
      if (!monitored && next.strand != main && environment.allowsThreadMonitor()) {
        monitored = ThreadMonitor.watch(this);
      }
      return worker == free ? code : null;
    }
    current = null;
    return null;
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
   * Looks at the current thread. It counts samples, so that a pause of the whole process does not look like a blocked
   * task.
   *
   * @return the nanoseconds until the next sample
   */
  long sample() {
    long usedNanos = measured == null ? -1 : cpuNanosOf(measured); // slow, so without the lock
    measured = null;
    lock();
    try {
      if (current == null && blocked.isEmpty()) {
        monitored = false;
        ThreadMonitor.forget(this);
      } else {
        sampleDoubted();
        sampleCurrent(usedNanos);
      }
      return FIRST_SAMPLE_NANOS << Math.min(calmSamples, Byte.SIZE);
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

  private void sampleCurrent(long usedNanos) {
    calmSamples = Math.min(calmSamples + 1, ALERT_SAMPLES);
    Thread thread = current == null || current.onMain || current.strand == main ? null : current.thread;
    parkedSamples = thread != null && isParked(thread) ? parkedSamples + 1 : 0;
    if (thread == null) {
      return;
    }
    taskSamples++;
    Call call = current.call;
    boolean overdue = call == null ? taskSamples >= Math.max(LATE_SAMPLES, maxBlockedMs)
        : taskSamples >= LATE_SAMPLES && call.deadline.hasPassed();
    if (parkedSamples >= (calmSamples < ALERT_SAMPLES ? 1 : PARKED_SAMPLES) || overdue
        || concurrent && taskSamples >= RUNNING_SAMPLES || waitsInNativeCode(thread, usedNanos)) {
      calmSamples = 0;
      parkedSamples = 0;
      block(current, closed || overdue && call == null); // a call's owner abandons it, when it has ended the call
      advance(null);
    }
  }

  private boolean isParked(Thread thread) {
    // In this order: a thread that is parked at this lock has joined its queue before.
    return thread.getState() != Thread.State.RUNNABLE && !lock.hasQueuedThread(thread);
  }

  private boolean waitsInNativeCode(Thread thread, long usedNanos) {
    if (taskSamples % CPU_SAMPLES != 0) {
      measured = (taskSamples + 1) % CPU_SAMPLES == 0 ? thread : null;
      return false;
    }
    long beforeNanos = cpuNanos;
    cpuNanos = usedNanos;
    return beforeNanos >= 0 && usedNanos >= beforeNanos && usedNanos - beforeNanos < IDLE_CPU_NANOS;
  }

  /** Returns the CPU time of a platform thread or of a virtual thread's present carrier; -1 when it is unknown. */
  private static long cpuNanosOf(Thread thread) {
    Thread carrier = thread.isVirtual() ? carrierOf(thread) : thread;
    try {
      return carrier == null ? -1 : ManagementFactory.getThreadMXBean().getThreadCpuTime(carrier.threadId());
    } catch (UnsupportedOperationException | LinkageError e) { // the JVM lacks the clock or the module
      return -1;
    }
  }

  /** Java names the carrier of a virtual thread only in {@code toString}. */
  private static Thread carrierOf(Thread virtual) {
    String description = virtual.toString();
    String name = description.substring(description.lastIndexOf('@') + 1);
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] all = new Thread[2 * root.activeCount()];
    return Arrays.stream(all, 0, root.enumerate(all)).filter(each -> each.getName().equals(name)).findAny()
        .orElse(null);
  }

  private void block(Worker worker, boolean interruptsNow) {
    worker.strand.holder = worker;
    worker.isBlocked = true;
    blocked.add(worker);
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
    }
  }

  /** Takes the strand from tasks that wait for a lock: two reads that await within one lock would never end. */
  private void sampleDoubted() {
    for (int left = Math.min(doubted.size(), DOUBTS_PER_SAMPLE); left > 0; left--) {
      Worker worker = doubted.remove();
      Strand strand = worker.strand;
      Thread thread = worker.thread;
      boolean atLock = strand.holder == worker && !worker.onMain && !strand.held.isEmpty() && isAtLock(thread);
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

  private boolean isAtLock(Thread thread) {
    return thread != null && isParked(thread) && (thread.getState() == Thread.State.BLOCKED
        || LockSupport.getBlocker(thread) instanceof AbstractOwnableSynchronizer
        || LockSupport.getBlocker(thread) instanceof StampedLock);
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

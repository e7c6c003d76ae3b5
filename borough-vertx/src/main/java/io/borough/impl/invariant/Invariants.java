package io.borough.impl.invariant;

import io.borough.impl.async.Contexts;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Reports a broken invariant. Every call stands in an {@code assert} statement, so a JVM without assertions evaluates
 * neither the condition nor the message:
 *
 * <pre>{@code
 * assert revision >= applied || broken("the revision falls from " + applied + " to " + revision);
 * assert onThreadOf(context);
 * }</pre>
 *
 * <p>Borough's own tests set {@value #STRICT_PROPERTY}, and a broken invariant then throws. A future or a catch block
 * may swallow that error, so it is also kept until the end of the test calls {@link #throwIfBroken}.
 *
 * <p>The tests of applications run with assertions too. There a broken invariant is only logged, at a bounded rate, so
 * that a node behaves as it does in production.
 *
 * <p>Thread: any.
 */
public final class Invariants {
  /** The system property that makes a broken invariant throw. */
  public static final String STRICT_PROPERTY = "borough.strictInvariants";
  /** The beginning of the message of every broken invariant. */
  public static final String PREFIX = "Broken invariant: ";
  /** The most items that a frequent check looks at, so that a large backlog does not slow its test down. */
  public static final int MAX_ITEMS = 32;

  private static final EscapingLog LOG = new EscapingLog(Invariants.class);
  private static final LogLimiter LINES = new LogLimiter(1, Duration.ofMinutes(1), 10);
  private static final AtomicReference<AssertionError> FIRST = new AtomicReference<>();
  private static final ThreadLocal<Observer> OBSERVER = ThreadLocal.withInitial(() -> Invariants::keep);

  /** Receives the invariants that one thread breaks in strict mode. A simulated run has an observer of its own. */
  public interface Observer {
    /** Takes an error that is about to be thrown. */
    void onBroken(AssertionError error);

    /** Returns the identity of the calling thread, real or simulated; null if the caller may act for any thread. */
    default Object currentThread() {
      return Thread.currentThread();
    }
  }

  private Invariants() {}

  /**
   * Reports that an invariant does not hold.
   *
   * @return true, so that the {@code assert} statement itself throws nothing
   */
  public static boolean broken(String what) {
    if (Boolean.getBoolean(STRICT_PROPERTY)) {
      AssertionError error = new AssertionError(PREFIX + what + caller());
      observer().onBroken(error);
      throw error;
    }
    if (LINES.allows()) {
      LOG.warn(PREFIX + what, new IllegalStateException("this is a bug in Borough"));
    }
    return true;
  }

  /** Reports a call by another thread than the one that runs the context's tasks. */
  public static boolean onThreadOf(Context context) {
    return Contexts.inThread(context) || observer().currentThread() == null
        || broken(observer().currentThread() + " uses what belongs to another context's thread");
  }

  /** Logs an error and keeps it for {@link #throwIfBroken}, unless an earlier one is kept, which may be its cause. */
  public static void keep(AssertionError error) {
    if (FIRST.compareAndSet(null, error)) {
      LOG.warn(error.getMessage(), error);
    }
  }

  /** Throws the first invariant that any thread has broken in strict mode since the last call. */
  public static void throwIfBroken() {
    AssertionError first = FIRST.getAndSet(null);
    if (first != null) {
      throw first;
    }
  }

  /** Returns the observer of the calling thread. The default one calls {@link #keep}. */
  public static Observer observer() {
    return OBSERVER.get();
  }

  /** Replaces the observer of the calling thread. The caller must restore the former one. */
  public static void observe(Observer observer) {
    OBSERVER.set(observer);
  }

  /** Returns the place of the assertion, for reports that have no room for a stack. */
  private static String caller() {
    return StackWalker.getInstance().walk(frames -> frames
        .filter(frame -> !frame.getClassName().startsWith(Invariants.class.getPackageName()))
        .map(frame -> " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")").findFirst().orElse(""));
  }
}

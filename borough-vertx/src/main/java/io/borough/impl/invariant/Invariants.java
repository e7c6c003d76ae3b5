package io.borough.impl.invariant;

import io.borough.impl.async.Contexts;
import io.borough.impl.text.EscapingLog;
import io.vertx.core.Context;

/**
 * Reports a broken invariant. Every call stands in an {@code assert} statement, so a JVM without assertions evaluates
 * neither the condition nor the message:
 *
 * <pre>{@code
 * assert revision >= applied || broken("the revision falls from " + applied + " to " + revision);
 * assert onThreadOf(context);
 * }</pre>
 *
 * <p>Borough's own tests set {@value #STRICT_PROPERTY}, and a broken invariant then throws. The tests of applications
 * run with assertions too. There a broken invariant is only logged, so that a node behaves as it does in production.
 *
 * <p>Thread: any.
 */
public final class Invariants {
  /** The system property that makes a broken invariant throw. */
  public static final String STRICT_PROPERTY = "borough.strictInvariants";

  private static final EscapingLog LOG = new EscapingLog(Invariants.class);

  private Invariants() {}

  /**
   * Reports that an invariant does not hold.
   *
   * @return true, so that the {@code assert} statement itself throws nothing
   */
  public static boolean broken(String what) {
    AssertionError error = new AssertionError("Broken invariant: " + what);
    LOG.warn(error.getMessage(), error);
    if (Boolean.getBoolean(STRICT_PROPERTY)) {
      throw error;
    }
    return true;
  }

  /** Reports a call by another thread than the one that runs the context's tasks. */
  public static boolean onThreadOf(Context context) {
    return Contexts.inThread(context) || broken("the thread " + Thread.currentThread().getName() + " is not the owner");
  }
}

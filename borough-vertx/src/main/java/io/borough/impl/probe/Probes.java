package io.borough.impl.probe;

/**
 * Tells a simulated run which rare events happen in it, and lets its seed shrink limits. In a JVM without assertions
 * these methods do nothing, and the compiler removes their calls, so an argument must be cheap and have no effect.
 *
 * <p>Each name is a literal, because the simulation reads from the source which probes there are.
 *
 * <p>Thread: any. Only the thread of a simulated run has an observer.
 */
public final class Probes {
  private static final boolean ENABLED = Probes.class.desiredAssertionStatus();
  private static final ThreadLocal<Observer> OBSERVER = new ThreadLocal<>();

  /** The side of a simulated run. */
  public interface Observer {
    /** Counts an event. */
    void reached(String event);

    /** Returns the value that a limit has throughout the run. */
    long limit(String name, long usual, long least);
  }

  private Probes() {}

  /** Returns whether probes work in this JVM. A condition that locks or allocates tests this first. */
  public static boolean isEnabled() {
    return ENABLED;
  }

  /** Notes a rare event. The simulation's test fails if none of its default seeds reaches it. */
  public static void reached(String event) {
    reached(event, true);
  }

  /** Notes a rare event if a condition holds. */
  public static void reached(String event, boolean condition) {
    if (ENABLED && condition && OBSERVER.get() != null) {
      OBSERVER.get().reached(event);
    }
  }

  /**
   * Returns the usual value of a limit, such as the size of a page. In a simulated run it may be as small as
   * {@code least}, and is then the same for all nodes and calls.
   */
  public static long limit(String name, long usual, long least) {
    return ENABLED && OBSERVER.get() != null ? OBSERVER.get().limit(name, usual, least) : usual;
  }

  /** Does the same for a limit of the type {@code int}. */
  public static int limit(String name, int usual, int least) {
    return (int) limit(name, (long) usual, least);
  }

  /** Returns the observer of the calling thread, or null. */
  public static Observer observer() {
    return OBSERVER.get();
  }

  /** Sets the observer of the calling thread, or none for null. */
  public static void observe(Observer observer) {
    if (!ENABLED) {
      throw new IllegalStateException("probes need a JVM with assertions (-ea)");
    }
    OBSERVER.set(observer);
  }
}

package io.borough.impl.schema;

import io.borough.impl.log.Escapes;

/**
 * A change between two schemas that can do harm.
 *
 * @param pattern null for a task
 * @param name the stored name of the method or task that has changed; null for state, and for a whole pattern
 * @param place such as "the value order.lines[]"
 * @param problem a sentence without its full stop
 * @param remedy a sentence without its full stop
 */
public record Difference(Kind kind, String pattern, String name, String place, String problem, String remedy) {
  /** The place of the warning that a version has fallen. */
  public static final String VERSION = "the version";

  /** When a change does harm. */
  public enum Kind {
    /** Stored values or rows would be misread, or not be read. */
    MISREADS_STATE,
    /** Calls between old and new code would be misread, whether they are pending or live, or live ones refused. */
    MISREADS_CALLS,
    /** Older code of the same version would lose or misread what the new code stores. */
    NEEDS_VERSION,
    /** An alias would misread some data. A cluster looks for that data, since this is also a {@link Hazard}. */
    MERGES,
    /** Timers, messages or tasks of that name could not run, if there are any. */
    STRANDS_PENDING,
    /** The change needs care, but may be deployed. */
    WARNING
  }

  /** Returns one line with the place, the problem and the remedy. */
  @Override
  public String toString() {
    return Escapes.line((pattern == null ? "" : pattern + ", ") + place + ": " + problem + ". " + remedy + ".");
  }
}

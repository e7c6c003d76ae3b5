package io.borough.impl.schema;

import io.borough.Entry;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.schema.Difference.Kind;
import io.vertx.core.buffer.Buffer;
import java.util.function.Predicate;

/**
 * A change that harms only some stored bytes, so that the bytes decide whether it may be deployed.
 *
 * @param pattern null for a task
 * @param name the stored key of the value, the prefix of the table, or the stored name of the method or task
 * @param place as in a {@link Difference}, and so are the problem and the remedy
 * @param harms tests the bytes of the holder
 */
public record Hazard(String pattern, Holder holder, String name, Evidence evidence, String place, String problem,
    String remedy, Predicate<Buffer> harms) {
  /** What holds the bytes. */
  public enum Holder {
    /** A value, or the value of a table's row. */
    VALUE,
    /** The key of a row, without its table's prefix. */
    KEY,
    /** The {@link JsonText body} of a stored call. */
    ARGUMENTS,
    /** The result of a workflow's finished step. */
    RESULT
  }

  /** What shows the harm. */
  public enum Evidence {
    /** The schemas show that ordinary data is misread, if there is any, or they do not say what was meant. */
    SCHEMAS,
    /** Only stored bytes can show it. */
    BYTES
  }

  /** Returns whether declared state holds the bytes. */
  public boolean isOfState() {
    return holder == Holder.VALUE || holder == Holder.KEY;
  }

  /** Returns whether the change harms an entry of its value or table. */
  public boolean harms(Entry entry) {
    return harms.test(holder == Holder.VALUE ? entry.value()
        : entry.key().getBuffer(Buffer.buffer(name).length(), entry.key().length()));
  }

  /** Returns the verdict of a check that has no data, and assumes that there is some. */
  public Difference withoutData() {
    Kind kind = evidence == Evidence.BYTES ? Kind.WARNING
        : isOfState() ? Kind.MISREADS_STATE : Kind.MISREADS_CALLS;
    return new Difference(kind, pattern, isOfState() ? null : name, place, problem, remedy);
  }

  /** Returns one line with the place, the problem and the remedy. */
  @Override
  public String toString() {
    return withoutData().toString();
  }
}

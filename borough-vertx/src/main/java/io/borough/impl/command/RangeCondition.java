package io.borough.impl.command;

import io.borough.impl.command.Command.Condition;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;

/**
 * The condition that a range of keys is as a scan has found it: no entry was added, changed or removed.
 *
 * <p>The number of entries and their newest revision prove that. An entry that was written after the scan has a newer
 * revision. If the range has no such entry, only removals can have changed it, and they lower the number.
 *
 * <p>In a command it is a {@link Condition} with the revision {@link Condition#UNCHANGED}, whose key holds the fields.
 *
 * @param from the first key
 * @param to the key after the last, or null for the partition's end
 * @param entries how many entries the scan has found, at most {@link #MAX_ENTRIES}
 * @param newest the highest revision among them; 0 when there were none
 */
public record RangeCondition(Buffer from, Buffer to, int entries, long newest) {
  /** The most entries in all ranges of a command: every replica reads them while it applies the command. */
  public static final int MAX_ENTRIES = 1_000;

  /** Returns the condition as it stands in a command. */
  public Condition toCondition() {
    WireWriter wire = new WireWriter().int32(entries).int64(newest).bytes(from).nullableBytes(to);
    return new Condition(Buffer.buffer(wire.toBytes()), Condition.UNCHANGED);
  }

  /**
   * Returns the range of a condition with the revision {@link Condition#UNCHANGED}.
   *
   * @throws WireFormatException when its key is no range
   */
  public static RangeCondition of(Condition condition) {
    WireReader wire = new WireReader(condition.key().getBytes());
    int entries = wire.int32();
    long newest = wire.int64();
    RangeCondition range = new RangeCondition(wire.buffer(), wire.nullableBuffer(), entries, newest);
    wire.end();
    if (entries < 0 || entries > MAX_ENTRIES) {
      throw new WireFormatException("a condition on a range of " + entries + " entries");
    }
    return range;
  }
}

package io.borough.impl.command;

import io.borough.impl.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects mutations in their encoded form, for {@link Command#toBytes(EncodedMutations)}. As objects, small mutations
 * would take ten times their bytes.
 *
 * <p>Thread: one at a time.
 */
public final class EncodedMutations {
  private static final int PART_BYTES = 64 * 1_024; // one growing array would hold up to twice its content

  private final List<byte[]> parts = new ArrayList<>();
  private WireWriter last = new WireWriter();
  private int partsLength;
  private int count;

  public void add(Command.Mutation mutation) {
    CommandCodec.write(last, mutation);
    count++;
    if (last.length() >= PART_BYTES) {
      parts.add(last.toBytes());
      partsLength += last.length();
      last = new WireWriter();
    }
  }

  public int count() {
    return count;
  }

  int length() {
    return partsLength + last.length();
  }

  void writeTo(WireWriter wire) {
    parts.forEach(part -> wire.raw(part, 0, part.length));
    wire.raw(last.toBytes(), 0, last.length());
  }
}

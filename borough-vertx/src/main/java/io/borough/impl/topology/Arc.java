package io.borough.impl.topology;

import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The partitions that a shard holds, as the shard itself knows them: the points of the circle from one to another, and
 * the names that are set apart. A replica refuses every other partition, whatever ring its caller has.
 *
 * @param first the first point, unsigned
 * @param last the last point, unsigned; below the first when the shard holds only names that are set apart
 * @param epoch of the ring that says so: a shard never goes back to an older ring
 * @param in names that the shard holds though their points are outside
 * @param out names that another shard holds though their points are inside
 * @see "docs/internals/decisions/0001-shards-as-arcs.md"
 */
public record Arc(long first, long last, long epoch, List<String> in, List<String> out) implements WireMessage {
  private static final int VERSION = 1;

  public Arc {
    in = List.copyOf(in);
    out = List.copyOf(out);
  }

  /**
   * Returns whether the shard holds a partition.
   *
   * @param point the hash of its name
   * @param bytes hold the name in UTF-8, from {@code at} on
   */
  public boolean contains(long point, byte[] bytes, int at, int length) {
    boolean within = hasPoint(point);
    List<String> apart = within ? out : in;
    return apart.isEmpty() ? within
        : within != apart.contains(new String(bytes, at, length, StandardCharsets.UTF_8));
  }

  /** Returns whether the shard holds a partition. */
  public boolean contains(String partition) {
    byte[] name = partition.getBytes(StandardCharsets.UTF_8);
    return contains(PartitionHash.of(name), name, 0, name.length);
  }

  /** Returns whether a point lies between the first and the last one. */
  public boolean hasPoint(long point) {
    return Long.compareUnsigned(first, point) <= 0 && Long.compareUnsigned(point, last) <= 0;
  }

  /** Returns whether the arc begins and ends at these points. */
  public boolean spans(long from, long to) {
    return first == from && last == to;
  }

  /** Returns whether the arc has no point outside these two. */
  public boolean liesWithin(long from, long to) {
    return Long.compareUnsigned(from, first) <= 0 && Long.compareUnsigned(last, to) <= 0;
  }

  /** Returns whether the arc has every point of another. */
  public boolean covers(Arc other) {
    return other.liesWithin(first, last);
  }

  @Override
  public void writeTo(WireWriter wire) {
    wire.int8(VERSION).int64(first).int64(last).int64(epoch).list(in, WireWriter::text).list(out, WireWriter::text);
  }

  /**
   * Reads an arc.
   *
   * @throws io.borough.impl.wire.WireFormatException when it is damaged, or of a later version
   */
  public static Arc readFrom(WireReader wire) {
    wire.version(VERSION);
    return new Arc(
        wire.int64(), wire.int64(), wire.int64(), wire.list(WireReader::text), wire.list(WireReader::text));
  }
}

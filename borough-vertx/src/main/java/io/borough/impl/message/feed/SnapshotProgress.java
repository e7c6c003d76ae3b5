package io.borough.impl.message.feed;

import io.borough.ChangeCursor;
import io.borough.error.ErrorCode;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;

/**
 * A position within an interleaved snapshot, after which a feed continues that snapshot without a mark. Only the feeds
 * of views have it as their cursor, because it names entries, and is valid only for the same range of keys.
 *
 * <p>A reader may resume at an earlier progress than it has reached, provided that no arc has begun since: it then gets
 * the later changes again, and these correct whatever it holds.
 *
 * <p>Its text is Base64 for URLs of format 1: the format (1 byte), the hashes of the cluster's id and of the prefix (8
 * each), the prefix's length (4), and the list of the arcs. An arc has its start and its revision (8 each), and whether
 * it has unread entries (1). If so, their first hash (8), and the partition and the key of the last read entry follow.
 * Immutable.
 */
public final class SnapshotProgress implements ChangeCursor {
  private static final int VERSION = 1;

  private final Feed origin;
  private final List<Arc> arcs; // by their starts

  /**
   * The feed that a progress belongs to.
   *
   * @param cluster the hash of the cluster's id
   * @param name the hash of the prefix
   */
  public record Feed(long cluster, long name, int nameLength) {}

  /**
   * What a reader has of one arc.
   *
   * @param revision up to which it has the changes; 0 while it has nothing
   * @param unread null when it has all entries
   */
  public record Arc(long start, long revision, ScanStart unread) {}

  /** Creates a progress that keeps the list, whose arcs are in the order of their starts. */
  public SnapshotProgress(Feed origin, List<Arc> arcs) {
    this.origin = origin;
    this.arcs = arcs;
  }

  /** Reads the text of a progress. Returns null for any other text, such as that of a later format. */
  public static SnapshotProgress parse(String text) {
    try {
      WireReader wire = new WireReader(Base64.getUrlDecoder().decode(text));
      wire.version(VERSION);
      SnapshotProgress read = new SnapshotProgress(
          new Feed(wire.int64(), wire.int64(), wire.int32()), wire.list(SnapshotProgress::readArc));
      wire.end();
      if (read.arcs.isEmpty() || read.arcs.get(0).start() != 0) {
        throw new WireFormatException("the arcs do not begin at the first hash");
      }
      return read;
    } catch (IllegalArgumentException e) { // of Base64 or of the format
      return null;
    }
  }

  private static Arc readArc(WireReader wire) {
    return new Arc(wire.int64(), wire.int64(),
        wire.bool() ? new ScanStart(wire.int64(), wire.nullableText(), wire.nullableBuffer()) : null);
  }

  private static void writeArc(WireWriter wire, Arc arc) {
    wire.int64(arc.start()).int64(arc.revision()).bool(arc.unread() != null);
    if (arc.unread() != null) {
      wire.int64(arc.unread().point()).nullableText(arc.unread().partition()).nullableBytes(arc.unread().key());
    }
  }

  /** Returns a progress that names only entries of some partitions, and reads the others from their beginning. */
  public SnapshotProgress naming(Predicate<String> partitions) {
    return new SnapshotProgress(origin, arcs.stream()
        .map(arc -> arc.unread() == null || arc.unread().partition() == null
            || partitions.test(arc.unread().partition()) ? arc
            : new Arc(arc.start(), arc.revision(), ScanStart.at(arc.unread().point()))).toList());
  }

  /** Throws {@code COMPACTED} unless a feed can resume here. */
  public void ensureResumes(Feed feed) {
    if (!origin.equals(feed)) {
      throw ErrorCode.COMPACTED.failure("the snapshot is from before the restore of this cluster, or of another feed");
    }
  }

  /** Returns the points at which the arcs begin. */
  public long[] starts() {
    return arcs.stream().mapToLong(Arc::start).toArray();
  }

  /** Returns the arc with a point. */
  public Arc arcAt(long point) {
    int arc = arcs.size() - 1;
    while (Long.compareUnsigned(arcs.get(arc).start(), point) > 0) {
      arc--;
    }
    return arcs.get(arc);
  }

  @Override
  public boolean includes(String partition, long revision) {
    return false;
  }

  @Override
  public boolean includes(ChangeCursor other) {
    return false;
  }

  @Override
  public long revisionsSince(ChangeCursor earlier) {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SnapshotProgress progress && origin.equals(progress.origin) && arcs.equals(progress.arcs);
  }

  @Override
  public int hashCode() {
    return 31 * origin.hashCode() + arcs.hashCode();
  }

  @Override
  public String toString() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(new WireWriter().int8(VERSION)
        .int64(origin.cluster()).int64(origin.name()).int32(origin.nameLength())
        .list(arcs, SnapshotProgress::writeArc).toBytes());
  }
}

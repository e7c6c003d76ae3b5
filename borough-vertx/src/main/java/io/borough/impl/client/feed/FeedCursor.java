package io.borough.impl.client.feed;

import io.borough.ChangeCursor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.feed.SnapshotProgress;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.LongStream;
import java.util.zip.CRC32;

/**
 * A cursor: a revision for each arc of a prefix, or the one revision of a partition. The revision of an arc is also
 * that of its parts, because both halves of a split continue the revisions of the whole.
 *
 * <p>Its text is Base64 for URLs, without padding, of format 1: the format (1 byte), flags (1), the hash of the
 * cluster's id (8), the hash of the name (8), the name's length in characters, the number of arcs, each arc's start and
 * revision, and a CRC-32 (4). Numbers without a size have seven bits a byte, the lowest first. A start is written as
 * its exclusive or with the start of an equal division, which makes it one byte. Immutable.
 */
public final class FeedCursor implements ChangeCursor {
  private static final int VERSION = 1;
  private static final int FLAG_PREFIX = 1;
  private static final int FLAG_SNAPSHOT = 2;
  private static final int MAX_CHARS = 65_536; // twice what 1,024 arcs can take
  private static final int MAX_UNKNOWN_SPLITS = 64; // each arc takes a poll, and anybody can write a cursor

  private final Origin origin;
  private final long[] starts; // ascending as unsigned numbers, from 0; none within a snapshot
  private final long[] revisions;
  private String text; // made when it is first needed; a race makes it twice

  /**
   * The feed that a cursor belongs to. Names are hashed, so that the text is short and discloses none.
   *
   * @param nameLength in characters, by which a partition's prefix is found
   */
  record Origin(long cluster, long name, int nameLength, boolean byPrefix) {
    static Origin of(String clusterId, String name, boolean byPrefix) {
      return new Origin(PartitionHash.of(clusterId), PartitionHash.of(name), name.length(), byPrefix);
    }

    SnapshotProgress.Feed ofProgress() {
      return new SnapshotProgress.Feed(cluster, name, nameLength);
    }

    private boolean hasNameOf(Origin other) {
      return name == other.name && nameLength == other.nameLength && byPrefix == other.byPrefix;
    }

    private boolean has(String partition) {
      return (byPrefix ? partition.length() >= nameLength : partition.length() == nameLength)
          && PartitionHash.of(partition.substring(0, nameLength)) == name;
    }
  }

  /** Makes a cursor that keeps the arrays. */
  FeedCursor(Origin origin, long[] starts, long[] revisions) {
    this.origin = origin;
    this.starts = starts;
    this.revisions = revisions;
  }

  /** Returns the cursor of a reader that has a part of a snapshot. */
  static FeedCursor withinSnapshot(Origin origin) {
    return new FeedCursor(origin, new long[0], new long[0]);
  }

  /** Returns any implementation's cursor as one of this class. Throws as {@link #parse} does. */
  static FeedCursor of(ChangeCursor cursor) {
    return cursor instanceof FeedCursor own ? own : parse(cursor.toString());
  }

  /** See {@link ChangeCursor#parse}. */
  public static FeedCursor parse(String text) {
    if (text == null || text.length() > MAX_CHARS) {
      throw malformed(text == null ? "it is null" : "it is too long");
    }
    try {
      FeedCursor cursor = read(new WireReader(Base64.getUrlDecoder().decode(text)));
      if (!cursor.toString().equals(text)) { // which also compares the checksum
        throw malformed("it was changed");
      }
      return cursor;
    } catch (IllegalArgumentException e) { // of Base64 or of the format
      throw malformed("it was cut or changed, or a later version has written it");
    }
  }

  private static FeedCursor read(WireReader wire) {
    wire.version(VERSION);
    int flags = wire.int8();
    Origin origin = new Origin(
        wire.int64(), wire.int64(), count(wire, PartitionHash.MAX_NAME_BYTES), (flags & FLAG_PREFIX) != 0);
    long[] starts = new long[count(wire, origin.byPrefix() ? wire.remaining() : 1)];
    long[] revisions = new long[starts.length];
    for (int i = 0; i < starts.length; i++) {
      starts[i] = number(wire) ^ equalStart(i, starts.length);
      revisions[i] = number(wire);
      if (revisions[i] < 0 || (i == 0 ? starts[i] != 0 : Long.compareUnsigned(starts[i - 1], starts[i]) >= 0)) {
        throw new WireFormatException("arc " + i + " is out of order, or has a negative revision");
      }
    }
    return new FeedCursor(origin, starts, revisions);
  }

  private static int count(WireReader wire, int most) {
    long count = number(wire);
    if (count < 0 || count > most) {
      throw new WireFormatException("a count of " + count);
    }
    return (int) count;
  }

  private static long number(WireReader wire) {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      int part = wire.int8();
      number |= (part & 0x7fL) << shift;
      if (part < 0x80) {
        return number;
      }
    }
    throw new WireFormatException("a number of more than 64 bits");
  }

  private static void number(WireWriter wire, long number) {
    long rest = number;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      wire.int8((int) rest | 0x80);
    }
    wire.int8((int) rest);
  }

  /** Returns arc * 2^64 / arcs, rounded down. */
  private static long equalStart(int arc, int arcs) {
    long high = (long) arc << Integer.SIZE;
    return high / arcs << Integer.SIZE | (high % arcs << Integer.SIZE) / arcs;
  }

  private static BoroughException malformed(String why) {
    return Failures.received(ErrorCode.INVALID_CURSOR.failure("the text is no cursor of a feed: " + why));
  }

  /**
   * Throws {@code INVALID_CURSOR} or {@code COMPACTED} unless a feed can resume here. A restore gives a cluster a new
   * id, so a restored cluster cannot tell its former cursors from those of other clusters.
   */
  void ensureResumes(Origin feed, Ring ring) {
    boolean isOfCluster = origin.cluster() == feed.cluster();
    if (!origin.hasNameOf(feed)) {
      throw ErrorCode.INVALID_CURSOR.failure("the cursor belongs to the feed of another partition or prefix");
    } else if (!isOfCluster && !ring.mayBeRestored()) {
      throw ErrorCode.INVALID_CURSOR.failure("the cursor belongs to another cluster");
    } else if (!isOfCluster && !isWithinSnapshot()) {
      throw ErrorCode.COMPACTED.failure(
          "the cursor is from before the restore of this cluster, or belongs to another one");
    } else if (starts.length > ring.shards().size() + MAX_UNKNOWN_SPLITS) {
      throw ErrorCode.INVALID_CURSOR.failure("the cursor has " + starts.length + " arcs, far more than the cluster");
    }
  }

  boolean isWithinSnapshot() {
    return starts.length == 0;
  }

  /** Returns the points at which the arcs begin. Nobody changes the array. */
  long[] starts() {
    return starts;
  }

  /** Returns the revision of the arc with a point. Not within a snapshot. */
  long revisionAt(long point) {
    int arc = 0;
    for (int after = starts.length; after - arc > 1;) {
      int middle = arc + after >>> 1;
      if (Long.compareUnsigned(starts[middle], point) <= 0) {
        arc = middle;
      } else {
        after = middle;
      }
    }
    return revisions[arc];
  }

  @Override
  public boolean includes(String partition, long revision) {
    return !isWithinSnapshot() && origin.has(partition) && revisionAt(PartitionHash.of(partition)) >= revision;
  }

  @Override
  public boolean includes(ChangeCursor other) {
    FeedCursor earlier = of(other);
    return isComparable(earlier) && leadsOver(earlier).allMatch(lead -> lead >= 0);
  }

  @Override
  public long revisionsSince(ChangeCursor other) {
    FeedCursor earlier = of(other);
    return isComparable(earlier) ? leadsOver(earlier).filter(lead -> lead > 0).sum() : Long.MAX_VALUE;
  }

  private boolean isComparable(FeedCursor other) {
    return !isWithinSnapshot() && !other.isWithinSnapshot() && origin.equals(other.origin);
  }

  /** Returns the difference of the revisions for each of the finer arcs of both cursors. */
  private LongStream leadsOver(FeedCursor other) {
    LongStream points = Arrays.equals(starts, other.starts) ? Arrays.stream(starts)
        : LongStream.concat(Arrays.stream(starts), Arrays.stream(other.starts)).distinct();
    return points.map(point -> revisionAt(point) - other.revisionAt(point));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof FeedCursor cursor && origin.equals(cursor.origin) && Arrays.equals(starts, cursor.starts)
        && Arrays.equals(revisions, cursor.revisions);
  }

  @Override
  public int hashCode() {
    return 31 * origin.hashCode() + Arrays.hashCode(revisions);
  }

  @Override
  public String toString() {
    String made = text;
    if (made == null) {
      made = Base64.getUrlEncoder().withoutPadding().encodeToString(toBytes());
      text = made;
    }
    return made;
  }

  private byte[] toBytes() {
    WireWriter wire = new WireWriter();
    wire.int8(VERSION).int8((origin.byPrefix() ? FLAG_PREFIX : 0) | (isWithinSnapshot() ? FLAG_SNAPSHOT : 0));
    wire.int64(origin.cluster()).int64(origin.name());
    number(wire, origin.nameLength());
    number(wire, starts.length);
    for (int i = 0; i < starts.length; i++) {
      number(wire, starts[i] ^ equalStart(i, starts.length));
      number(wire, revisions[i]);
    }
    CRC32 checksum = new CRC32();
    checksum.update(wire.toBytes());
    return wire.int32((int) checksum.getValue()).toBytes();
  }
}

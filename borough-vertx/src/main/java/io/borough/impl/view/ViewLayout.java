package io.borough.impl.view;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ViewPage;
import io.borough.impl.topology.OwnPartitions;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/**
 * The partitions, keys and values of views. They are a stored format.
 *
 * <pre>
 * h                                          the head, see ViewHead
 * b                                          the heartbeat of a follower that is busy; empty, or STOP
 * g GENERATION r ROWKEY 00 00 ENTRY ORDINAL  a row: the sizes and bytes of its partition and source key, and its value
 * g GENERATION s PARTITION KEY               a source: the sizes and bytes of its key and of its rows' positions
 * g GENERATION t DEPTH GROUP                 a total: the count (8) and each sum (16) of the rows that begin with GROUP
 * </pre>
 *
 * GENERATION has 8 bytes, and tells one build from another. ROWKEY has {@code 00 ff} for each {@code 00}, so that rows
 * sort by it. ENTRY and PARTITION are the first 16 bytes of a SHA-256, and ORDINAL counts the entry's rows of one key.
 * A KEY above {@value #WHOLE_KEY_BYTES} bytes is cut there and followed by its digest, so that an entry with the
 * longest name and key has a source too. A row's <em>position</em> is its key from ROWKEY on.
 *
 * <p>GROUP is the first DEPTH components of a record, and DEPTH has one byte. A group without rows has no total. In a
 * view with totals, a source that has rows ends with the size -1 and the amounts (8) of one row after the other.
 */
final class ViewLayout {
  static final String PREFIX = OwnPartitions.VIEWS.prefix();
  /** The partition whose keys are the names of the views, and behind a slash those of removed views. */
  static final String CATALOG = PREFIX;
  static final Buffer HEAD = Buffer.buffer("h");
  static final Buffer HEARTBEAT = Buffer.buffer("b");
  /** The keys of which a working follower writes at least one. */
  static final List<Buffer> SIGNS_OF_LIFE = List.of(HEAD, HEARTBEAT);
  /** The heartbeat by which an erasure tells the follower that it has replaced the head. */
  static final Buffer STOP = Buffer.buffer("stop");

  private static final int WHOLE_KEY_BYTES = 200;
  private static final int DIGEST_BYTES = 16;
  private static final int AMOUNTS_FOLLOW = -1;
  private static final int SECTION_BYTES = 1 + Long.BYTES + 1;
  private static final int SUFFIX_BYTES = 2 + DIGEST_BYTES + Short.BYTES;

  /** What a row's stored key has besides its position. */
  static final int ROW_PREFIX_BYTES = SECTION_BYTES;

  /**
   * What the view remembers of an entry.
   *
   * @param positions of its rows. A source is stored without any only when its entry was skipped as unreadable
   * @param amounts of each row; empty in a view without totals
   */
  record Source(Buffer key, List<Buffer> positions, List<List<Long>> amounts) {
    Buffer encode() {
      Buffer bytes = sized(Buffer.buffer(), key);
      positions.forEach(position -> sized(bytes, position));
      if (!amounts.isEmpty()) {
        bytes.appendInt(AMOUNTS_FOLLOW);
        amounts.forEach(row -> row.forEach(bytes::appendLong));
      }
      return bytes;
    }

    static Source decode(Buffer bytes) {
      List<Buffer> parts = new ArrayList<>();
      int at = 0;
      for (; at < bytes.length() && bytes.getInt(at) != AMOUNTS_FOLLOW; at += Integer.BYTES + bytes.getInt(at)) {
        parts.add(sizedAt(bytes, at));
      }
      return new Source(parts.get(0), parts.subList(1, parts.size()), at == bytes.length() ? List.of()
          : amounts(bytes.slice(at + Integer.BYTES, bytes.length()), parts.size() - 1));
    }

    private static List<List<Long>> amounts(Buffer bytes, int rows) {
      int sums = bytes.length() / Long.BYTES / rows;
      List<List<Long>> amounts = new ArrayList<>(rows);
      for (int row = 0; row < rows; row++) {
        Long[] ofRow = new Long[sums];
        for (int sum = 0; sum < sums; sum++) {
          ofRow[sum] = bytes.getLong((row * sums + sum) * Long.BYTES);
        }
        amounts.add(List.of(ofRow));
      }
      return amounts;
    }
  }

  private ViewLayout() {}

  static boolean isOfViews(String partition) {
    return partition.startsWith(PREFIX);
  }

  /** Returns the revision of the last write to the entries of {@link #SIGNS_OF_LIFE}. */
  static long newestRevision(List<Entry> signs) {
    return signs.stream().filter(Objects::nonNull).mapToLong(Entry::revision).max().orElse(0);
  }

  /** Returns the rows, the sources and the totals of one build. */
  static KeyRange generation(long generation) {
    return KeyRange.prefix(Buffer.buffer("g").appendLong(generation));
  }

  private static Buffer section(long generation, char kind) {
    return Buffer.buffer().appendByte((byte) 'g').appendLong(generation).appendByte((byte) kind);
  }

  /** Returns what tells the rows of an entry from those of other entries with the same key. */
  static Buffer entryId(String partition, Buffer key) {
    return digest(sized(Buffer.buffer(), Buffer.buffer(partition)).appendBuffer(key));
  }

  static Buffer position(Buffer rowKey, Buffer entryId, int ordinal) {
    return escaped(rowKey).appendShort((short) 0).appendBuffer(entryId).appendShort((short) ordinal);
  }

  static boolean isPosition(Buffer bytes) {
    return bytes.length() >= SUFFIX_BYTES && bytes.getShort(bytes.length() - SUFFIX_BYTES) == 0;
  }

  static Buffer positionOf(Buffer storedKey) {
    return storedKey.getBuffer(SECTION_BYTES, storedKey.length());
  }

  static Buffer rowKey(long generation, Buffer position) {
    return section(generation, 'r').appendBuffer(position);
  }

  static Buffer rowValue(String partition, Buffer sourceKey, Buffer value) {
    return sized(sized(Buffer.buffer(), Buffer.buffer(partition)), sourceKey).appendBuffer(value);
  }

  /** Returns the key that the function has given the row at a position. */
  static Buffer keyOf(Buffer position) {
    return unescaped(position, 0, position.length() - SUFFIX_BYTES);
  }

  static ViewPage.Row row(Entry stored) {
    Buffer key = unescaped(stored.key(), SECTION_BYTES, stored.key().length() - SUFFIX_BYTES);
    Buffer bytes = stored.value();
    Buffer partition = sizedAt(bytes, 0);
    Buffer sourceKey = sizedAt(bytes, Integer.BYTES + partition.length());
    Buffer value = bytes.getBuffer(2 * Integer.BYTES + partition.length() + sourceKey.length(), bytes.length());
    return new ViewPage.Row(key, value, partition.toString(), sourceKey);
  }

  /**
   * Returns the stored keys of the rows in a range.
   *
   * @param after a position behind which to begin, in the direction of the scan; null for none
   */
  static KeyRange rows(long generation, KeyRange keys, Buffer after, boolean reverse) {
    Buffer start = rowKey(generation, escaped(keys.startInclusive()));
    Buffer end = keys.endExclusive() == null ? section(generation, 's')
        : rowKey(generation, escaped(keys.endExclusive()));
    return behind(start, end, after == null ? null : rowKey(generation, after), reverse);
  }

  /** Returns the stored keys of the totals of a depth whose groups have a prefix, otherwise as {@link #rows}. */
  static KeyRange groups(long generation, int depth, Buffer prefix, KeyRange keys, Buffer after, boolean reverse) {
    Buffer start = totalKey(generation, depth, compare(keys.startInclusive(), prefix) > 0 ? keys.startInclusive()
        : prefix);
    Buffer end = KeyRange.prefix(totalKey(generation, depth, prefix)).endExclusive();
    Buffer bound = keys.endExclusive() == null ? end : totalKey(generation, depth, keys.endExclusive());
    return behind(start, compare(bound, end) < 0 ? bound : end,
        after == null ? null : totalKey(generation, depth, after), reverse);
  }

  private static KeyRange behind(Buffer start, Buffer end, Buffer last, boolean reverse) {
    if (last != null && reverse && compare(last, end) < 0) {
      return KeyRange.all().gte(start).lt(last);
    } else if (last != null && !reverse && compare(last, start) >= 0) {
      return KeyRange.all().gt(last).lt(end);
    }
    return KeyRange.all().gte(start).lt(end);
  }

  static Buffer totalKey(long generation, int depth, Buffer group) {
    return totalKey(generation, depth, group.getBytes(), group.length());
  }

  /** Allocates exactly, because each changed row needs the keys of all its totals. */
  private static Buffer totalKey(long generation, int depth, byte[] rowKey, int groupBytes) {
    return Buffer.buffer(ByteBuffer.allocate(SECTION_BYTES + 1 + groupBytes).put((byte) 'g').putLong(generation)
        .put((byte) 't').put((byte) depth).put(rowKey, 0, groupBytes).array());
  }

  /** Returns the stored keys of the totals that count a row, beginning with that of all rows. */
  static List<Buffer> totalKeys(long generation, Buffer rowKey) {
    List<Buffer> keys = new ArrayList<>();
    byte[] bytes = rowKey.getBytes();
    keys.add(totalKey(generation, 0, bytes, 0));
    for (int at = 0; at < bytes.length;) {
      at = endOfComponent(bytes, at);
      keys.add(totalKey(generation, keys.size(), bytes, at));
    }
    return keys;
  }

  static Buffer groupOf(Buffer totalKey) {
    return totalKey.getBuffer(SECTION_BYTES + 1, totalKey.length());
  }

  /** Returns the bytes that a record's key has for one component. */
  static Buffer component(Buffer bytes) {
    return escaped(bytes).appendShort((short) 0);
  }

  /** Splits a record's key. Throws {@link IllegalArgumentException} for other bytes. */
  static List<Buffer> components(Buffer key) {
    List<Buffer> components = new ArrayList<>();
    byte[] bytes = key.getBytes();
    for (int at = 0; at < bytes.length;) {
      int end = endOfComponent(bytes, at);
      components.add(unescaped(key, at, end - Short.BYTES));
      at = end;
    }
    return components;
  }

  private static int endOfComponent(byte[] key, int start) {
    for (int at = start; at < key.length - 1; at++) {
      if (key[at] == 0 && key[at + 1] == 0) {
        return at + Short.BYTES;
      } else if (key[at] == 0 && key[at + 1] != (byte) 0xff) {
        break;
      }
    }
    throw new IllegalArgumentException("its bytes are not whole components of a record");
  }

  static Buffer sourceKey(long generation, String partition, Buffer key) {
    Buffer stored = sourcePrefix(generation, partition).appendBuffer(cut(key));
    return key.length() > WHOLE_KEY_BYTES ? stored.appendBuffer(digest(key)) : stored;
  }

  /** Returns the stored keys of the sources in a range, and of those that share the cut key of a long bound. */
  static KeyRange sources(long generation, String partition, KeyRange keys) {
    Buffer prefix = sourcePrefix(generation, partition);
    Buffer end = keys.endExclusive();
    Buffer behind = end == null ? KeyRange.prefix(prefix).endExclusive()
        : end.length() <= WHOLE_KEY_BYTES ? prefix.copy().appendBuffer(end)
        : KeyRange.prefix(prefix.copy().appendBuffer(cut(end))).endExclusive();
    return KeyRange.all().gte(prefix.copy().appendBuffer(cut(keys.startInclusive()))).lt(behind);
  }

  /** Returns the stored keys of all sources of a partition, given the SHA-256 of its name in hexadecimal digits. */
  static KeyRange sourcesOf(long generation, String nameHash) {
    return KeyRange.prefix(section(generation, 's').appendBytes(HexFormat.of().parseHex(nameHash), 0, DIGEST_BYTES));
  }

  private static Buffer sourcePrefix(long generation, String partition) {
    return section(generation, 's').appendBuffer(digest(Buffer.buffer(partition)));
  }

  private static Buffer cut(Buffer key) {
    return key.length() > WHOLE_KEY_BYTES ? key.getBuffer(0, WHOLE_KEY_BYTES) : key;
  }

  private static Buffer escaped(Buffer key) {
    Buffer bytes = Buffer.buffer(key.length() + SUFFIX_BYTES);
    for (int at = 0; at < key.length(); at++) {
      bytes.appendByte(key.getByte(at));
      if (key.getByte(at) == 0) {
        bytes.appendByte((byte) 0xff);
      }
    }
    return bytes;
  }

  private static Buffer unescaped(Buffer bytes, int start, int end) {
    byte[] key = bytes.getBytes(start, end);
    int length = 0;
    for (int at = 0; at < key.length; at += key[at] == 0 ? 2 : 1) {
      key[length++] = key[at];
    }
    return Buffer.buffer(length).appendBytes(key, 0, length);
  }

  private static Buffer sized(Buffer target, Buffer part) {
    return target.appendInt(part.length()).appendBuffer(part);
  }

  private static Buffer sizedAt(Buffer bytes, int at) {
    return bytes.getBuffer(at + Integer.BYTES, at + Integer.BYTES + bytes.getInt(at));
  }

  private static int compare(Buffer one, Buffer other) {
    return Arrays.compareUnsigned(one.getBytes(), other.getBytes());
  }

  private static Buffer digest(Buffer bytes) {
    try {
      return Buffer.buffer(Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(bytes.getBytes()), DIGEST_BYTES));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}

package io.borough.verticles.storage.format;

import io.borough.error.ErrorCode;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.wire.NettyBuffers;
import io.borough.verticles.statemachine.Untrimmed;
import io.borough.verticles.storage.apply.WriteSession;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * What is in a shard's RocksDB, byte by byte. Format {@value #FORMAT}; all numbers big-endian. NAME stands for int64
 * hash of the partition's name, int16 length of the name, and the name.
 *
 * <pre>
 * 00 | text                           -> metadata: "format" -> int16, "applied" -> {@link AppliedState},
 *                                     "arc" -> {@link Arc}, "clock lag" -> int64; since format 3
 *                                     "untrimmed" -> {@link Untrimmed}; since feature level 11
 *                                     "unchanged" -> int64 revision | int64 later revision; since feature level 12
 * 01 | NAME | key                     -> 01 | int64 revision | value
 *                                     or 02 | int64 revision | int64 when it expires | value; since format 3
 * 02 | 16 bytes of a session's id | int64 index -> {@link WriteSession}; since format 2
 * 03 | NAME | id of a request         -> 02 | int64 revision | int64 when it is forgotten | the stored reply
 * 04 | NAME | id of a timer           -> 02 | int64 revision | int64 when it runs next | the timer
 * 05 to 0A, and 15                    messages between partitions: see {@code OutboxLayout}
 * 0B, 0C, 16 and 17                   durable tasks: see {@code TaskLayout}
 * 0D | 16 bytes of a session's id | int64 index -> {@link ReplyRecord}; since feature level 10
 * 0D | int64 index                    -> {@link SharedReplies}; since feature level 12
 * 0E and 0F                           erasures: see {@code ErasureLayout}
 * 10                                  changes of outboxes and tasks: see {@link JournalLayout}
 * 12 | int64 when it expires | NAME | key       -> nothing; since format 3
 *                                     or 01 when the entry is an anchor; since feature level 9
 * 13 | int64 when it runs next | NAME | id of a timer      -> nothing
 * 14 | int64 when it is forgotten | NAME | id of a request -> nothing
 * </pre>
 *
 * <p>{@link KeySpace} says what becomes of the records of each space. Spaces 01 to 10 hold the truth. Spaces 12 to 15
 * hold only pointers into these, which may be stale and are checked when their time has come.
 *
 * <p>A database is written in format {@value #FORMER_FORMAT} until it applies an entry of feature level {@link
 * io.borough.impl.topology.FeatureLevel#ENTRY_KINDS}. So nodes of the former version can read its snapshots for as long
 * as the cluster has any.
 *
 * <p>RocksDB orders keys as unsigned bytes. So partitions lie in the order of their hashes, each as one range, and the
 * keys of a partition lie in their own order. Because the name's length comes first, no key belongs to two partitions.
 */
public final class KeyLayout {
  /** The newest format that this program reads, and the one it writes. */
  public static final int FORMAT = 3;
  /** The format before there were expiring entries. */
  public static final int FORMER_FORMAT = 2;

  /** Metadata: the format of everything else. */
  public static final byte[] FORMAT_KEY = metadata("format");
  /** Metadata: how far the log has been applied. */
  public static final byte[] APPLIED_KEY = metadata("applied");

  /** Metadata: the partitions that the shard holds; absent until an entry of the log says them. */
  public static final byte[] ARC_KEY = metadata("arc");

  /** Metadata: the state of a split, while the store has records outside its arc. */
  public static final byte[] UNTRIMMED_KEY = metadata("untrimmed");
  /** Metadata: how far the log's clock is behind the voters' clocks; absent until an entry of the log says it. */
  public static final byte[] CLOCK_LAG_KEY = metadata("clock lag");

  /** Metadata: the last step of a hold of messages; absent until an entry of the log has one. */
  public static final byte[] HOLD_KEY = metadata("hold");

  /** Metadata: two revisions, after the first of which no entry of an application has changed up to the second. */
  public static final byte[] UNCHANGED_KEY = metadata("unchanged");

  /** The bytes of a stored value before the user's bytes. */
  public static final int VALUE_HEADER_BYTES = 9;
  /** The bytes of a stored value that expires before the user's bytes. */
  public static final int EXPIRING_HEADER_BYTES = 17;
  /** The longest time to live or delay: a thousand years, so that no sum overflows. */
  public static final long MAX_TTL_MS = TimeUnit.DAYS.toMillis(365_000);

  /** The bytes that a pointer has more than the key that it points to. */
  static final int POINTER_BYTES = 8;

  private static final int SESSION_KEY_BYTES = 25;
  private static final byte VALUE_FORMAT = 1;
  private static final byte EXPIRING_FORMAT = 2;
  private static final int MAX_NAME_BYTES = 0xffff;
  private static final int NAME_AT = 11;
  private static final VarHandle INT64 = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private KeyLayout() {}

  public static byte[] metadata(String name) {
    byte[] text = name.getBytes(StandardCharsets.US_ASCII);
    byte[] key = new byte[1 + text.length];
    key[0] = KeySpace.METADATA.id();
    System.arraycopy(text, 0, key, 1, text.length);
    return key;
  }

  /** Returns the stored form of a number of 64 bits. */
  public static byte[] int64(long number) {
    byte[] stored = new byte[Long.BYTES];
    INT64.set(stored, 0, number);
    return stored;
  }

  /** Returns the number of a stored form. */
  public static long int64(byte[] stored) {
    return (long) INT64.get(stored, 0);
  }

  /** Returns the stored form of a format's number. */
  public static byte[] format(int format) {
    return new byte[] {(byte) (format >>> 8), (byte) format};
  }

  /**
   * Returns the prefix of every key of a partition. It is also the partition's first key, that of the empty key.
   *
   * @throws io.borough.error.RejectedException {@code NAME_INVALID} when the name is too long
   */
  public static byte[] prefix(String partition) {
    return prefix(partition.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the prefix of every key of a partition, whose name is given in UTF-8. */
  public static byte[] prefix(byte[] name) {
    if (name.length > MAX_NAME_BYTES) {
      throw ErrorCode.NAME_INVALID.failure("a partition's name has " + name.length + " bytes");
    }
    byte[] prefix = new byte[NAME_AT + name.length];
    prefix[0] = KeySpace.ENTRY.id();
    INT64.set(prefix, 1, PartitionHash.of(name));
    prefix[9] = (byte) (name.length >>> 8);
    prefix[10] = (byte) name.length;
    System.arraycopy(name, 0, prefix, NAME_AT, name.length);
    return prefix;
  }

  /** Returns whether the partition of a stored key, or of a prefix, is one of an arc. */
  public static boolean isWithin(Arc arc, byte[] stored) {
    return arc.contains((long) INT64.get(stored, 1), stored, NAME_AT, nameLength(stored));
  }

  /** Returns whether a stored key comes after all keys of an arc in its space; false for a null arc. */
  public static boolean isBehind(Arc arc, byte[] stored) {
    return arc != null && Long.compareUnsigned((long) INT64.get(stored, 1), arc.last()) > 0;
  }

  /** Returns whether a stored key has a whole name of a partition, and that name's hash. */
  public static boolean namesPartition(byte[] stored) {
    return stored.length >= NAME_AT && nameLength(stored) <= stored.length - NAME_AT && (long) INT64.get(stored, 1)
        == PartitionHash.of(Arrays.copyOfRange(stored, NAME_AT, NAME_AT + nameLength(stored)));
  }

  /** Returns the prefix of the partition of a stored key. */
  public static byte[] prefixOf(byte[] stored) {
    return Arrays.copyOf(stored, NAME_AT + nameLength(stored));
  }

  /** Returns when a value expires that is written at a time with a time to live. */
  public static long expiryAfter(long timeMs, long ttlMs) {
    return timeMs + Math.min(ttlMs, MAX_TTL_MS);
  }

  /** Returns the key of a session's record of one log entry. */
  public static byte[] session(UUID session, long index) {
    byte[] key = new byte[SESSION_KEY_BYTES];
    key[0] = KeySpace.SESSION.id();
    INT64.set(key, 1, session.getMostSignificantBits());
    INT64.set(key, 9, session.getLeastSignificantBits());
    INT64.set(key, 17, index);
    return key;
  }

  /** Returns the key of the record with the replies that one log entry has added to a session. */
  public static byte[] replySession(UUID session, long index) {
    byte[] key = session(session, index);
    key[0] = KeySpace.SESSION_REPLY.id();
    return key;
  }

  /** Returns the session in a record's key. */
  public static UUID session(byte[] key) {
    if (key.length != SESSION_KEY_BYTES) {
      throw ErrorCode.CORRUPT_DATA.failure("a session's key has " + key.length + " bytes");
    }
    return new UUID((long) INT64.get(key, 1), (long) INT64.get(key, 9));
  }

  /** Returns the index of the log entry in a record's key. */
  public static long sessionIndex(byte[] key) {
    return (long) INT64.get(key, 17);
  }

  /** Returns the stored key of a partition's key. */
  public static byte[] key(byte[] prefix, Buffer key) {
    byte[] stored = Arrays.copyOf(prefix, prefix.length + key.length());
    key.getBytes(stored, prefix.length);
    return stored;
  }

  /** Returns the stored key of the reply of a request to a partition. */
  public static byte[] reply(byte[] prefix, Buffer requestId) {
    byte[] stored = key(prefix, requestId);
    stored[0] = KeySpace.REPLY.id();
    return stored;
  }

  /** Returns the stored key of a partition's timer; with an empty id, the first key that a timer of it may have. */
  public static byte[] timer(byte[] prefix, Buffer id) {
    return KeySpace.TIMER.key(key(prefix, id));
  }

  /** Returns the stored key of a partition's {@link ImportFlag}. */
  public static byte[] importFlag(byte[] prefix) {
    return timer(prefix, Buffer.buffer(ImportFlag.ID));
  }

  /** Returns the key before the entries of every partition whose hash is a point or comes after it. */
  public static byte[] from(long point) {
    byte[] first = new byte[1 + Long.BYTES];
    first[0] = KeySpace.ENTRY.id();
    INT64.set(first, 1, point);
    return first;
  }

  /** Returns the name of the partition in a stored key. */
  public static String partition(byte[] stored) {
    return new String(stored, NAME_AT, nameLength(stored), StandardCharsets.UTF_8);
  }

  /** Returns the user's part of a stored key, which follows the partition's name. */
  public static Buffer userKey(byte[] stored) {
    int from = NAME_AT + nameLength(stored);
    return Buffer.buffer(stored.length - from).appendBytes(stored, from, stored.length - from);
  }

  private static int nameLength(byte[] stored) {
    return (stored[9] & 0xff) << 8 | stored[10] & 0xff;
  }

  /**
   * Returns the stored key at which a range ends: that of {@code to} or, when that is null, the first behind the
   * partition.
   */
  public static byte[] end(byte[] prefix, Buffer to) {
    return to == null ? afterAll(prefix) : key(prefix, to);
  }

  /** Returns the first key behind all that begin with the prefix. */
  public static byte[] afterAll(byte[] prefix) {
    byte[] end = prefix.clone();
    int last = end.length - 1;
    while (end[last] == (byte) 0xff) { // the first byte is 1, so the loop ends there at the latest
      end[last--] = 0;
    }
    end[last]++;
    return end;
  }

  /** Returns the key right after this one. */
  public static byte[] after(byte[] stored) {
    return Arrays.copyOf(stored, stored.length + 1);
  }

  /** Writes the header of a stored value. */
  public static void valueHeader(long revision, byte[] bytes, int at) {
    bytes[at] = VALUE_FORMAT;
    INT64.set(bytes, at + 1, revision);
  }

  /** Writes the header of a stored value that expires. */
  public static void valueHeader(long revision, long expiresMs, byte[] bytes, int at) {
    bytes[at] = EXPIRING_FORMAT;
    INT64.set(bytes, at + 1, revision);
    INT64.set(bytes, at + 9, expiresMs);
  }

  /** Returns the revision of a stored value. The value's header is enough. */
  public static long revision(byte[] stored) {
    headerBytes(stored);
    return (long) INT64.get(stored, 1);
  }

  /** Returns when a stored value expires by the log's clock, or 0 when it does not. The value's header is enough. */
  public static long expiresMs(byte[] stored) {
    return headerBytes(stored) == VALUE_HEADER_BYTES ? 0 : (long) INT64.get(stored, 9);
  }

  private static int headerBytes(byte[] stored) {
    if (stored.length >= VALUE_HEADER_BYTES && stored[0] == VALUE_FORMAT) {
      return VALUE_HEADER_BYTES;
    } else if (stored.length >= EXPIRING_HEADER_BYTES && stored[0] == EXPIRING_FORMAT) {
      return EXPIRING_HEADER_BYTES;
    }
    throw ErrorCode.CORRUPT_DATA.failure("a stored value of " + stored.length + " bytes is of no known format");
  }

  /** Returns the user's part of a stored value. */
  public static Buffer userValue(byte[] stored) {
    int header = headerBytes(stored);
    return Buffer.buffer(stored.length - header).appendBytes(stored, header, stored.length - header);
  }

  /** Returns the user's part of a stored value as a view of the array, which cannot grow. */
  public static Buffer userValueView(byte[] stored) {
    int header = headerBytes(stored);
    return NettyBuffers.wrap(Unpooled.wrappedBuffer(stored, header, stored.length - header));
  }

  /** Returns the timer that a pointer names. */
  public static DueTimer timerOf(byte[] pointer) {
    byte[] timer = Expiring.TIMERS.pointedTo(pointer);
    return new DueTimer(partition(timer), userKey(timer), Expiring.TIMERS.pointerMs(pointer));
  }

  /** The records that expire, each kind with pointers of its own. */
  public enum Expiring {
    /** Entries of partitions. */
    ENTRIES(KeySpace.ENTRY_POINTER, KeySpace.ENTRY),
    /** Stored replies. */
    REPLIES(KeySpace.REPLY_POINTER, KeySpace.REPLY),
    /** Timers, which do not expire by themselves: their expiry is the time at which they run next. */
    TIMERS(KeySpace.TIMER_POINTER, KeySpace.TIMER),
    /** Delayed messages, likewise: their expiry is the time at which they are due. */
    MESSAGES(KeySpace.DELAYED_POINTER, KeySpace.DELAYED);

    private final KeySpace pointers;
    private final KeySpace records;

    Expiring(KeySpace pointers, KeySpace records) {
      this.pointers = pointers;
      this.records = records;
    }

    public KeySpace pointers() {
      return pointers;
    }

    public KeySpace records() {
      return records;
    }

    /** Returns the key before all pointers to records that expire at that time or later. */
    public byte[] pointersFrom(long fromMs) {
      byte[] first = new byte[1 + POINTER_BYTES];
      first[0] = pointers.id();
      INT64.set(first, 1, fromMs);
      return first;
    }

    /** Returns the key of the pointer to a record that expires. */
    public byte[] pointer(long expiresMs, byte[] stored) {
      byte[] pointer = new byte[stored.length + POINTER_BYTES];
      pointer[0] = pointers.id();
      INT64.set(pointer, 1, expiresMs);
      System.arraycopy(stored, 1, pointer, 1 + POINTER_BYTES, stored.length - 1);
      return pointer;
    }

    /** Returns when the record of a pointer expires, or {@link Long#MAX_VALUE} when the key is no such pointer. */
    public long pointerMs(byte[] key) {
      return key.length > POINTER_BYTES && key[0] == pointers.id() ? (long) INT64.get(key, 1) : Long.MAX_VALUE;
    }

    /** Returns the stored key that a pointer points to. */
    public byte[] pointedTo(byte[] pointer) {
      byte[] stored = Arrays.copyOfRange(pointer, POINTER_BYTES, pointer.length);
      stored[0] = records.id();
      return stored;
    }
  }

  /** Returns the read result of a stored value, or of an absent one when it is null. */
  public static ReadResult found(byte[] stored) {
    if (stored == null) {
      return new ReadResult(null, 0);
    }
    return new ReadResult(userValue(stored), revision(stored), expiresMs(stored));
  }
}

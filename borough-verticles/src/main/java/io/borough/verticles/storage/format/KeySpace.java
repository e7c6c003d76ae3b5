package io.borough.verticles.storage.format;

import static io.borough.verticles.storage.format.KeySpace.Effect.AWAITED;
import static io.borough.verticles.storage.format.KeySpace.Effect.CLEARED;
import static io.borough.verticles.storage.format.KeySpace.Effect.EMPTIED;
import static io.borough.verticles.storage.format.KeySpace.Effect.KEPT;
import static io.borough.verticles.storage.format.KeySpace.Effect.RECOUNTED;
import static io.borough.verticles.storage.format.KeySpace.Effect.REMOVED;
import static io.borough.verticles.storage.format.KeySpace.Effect.STALE;
import static io.borough.verticles.storage.format.KeySpace.Effect.SWEPT;
import static io.borough.verticles.storage.format.KeySpace.Keyed.BY_NAME;
import static io.borough.verticles.storage.format.KeySpace.Keyed.BY_PARTITION;
import static io.borough.verticles.storage.format.KeySpace.Keyed.BY_POSITION;
import static io.borough.verticles.storage.format.KeySpace.Keyed.BY_REVISION;
import static io.borough.verticles.storage.format.KeySpace.Keyed.BY_SESSION;
import static io.borough.verticles.storage.format.KeySpace.Keyed.BY_TIME;
import static io.borough.verticles.storage.format.KeySpace.Trait.CONTENT;
import static io.borough.verticles.storage.format.KeySpace.Trait.EXPORTED;
import static io.borough.verticles.storage.format.KeySpace.Trait.LISTED;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The key spaces of a shard's store, in the order of their keys: how each is keyed, and what becomes of a partition's
 * records in it. {@link KeyLayout} has their bytes. The effects decide what entries of the log do, so a row changes
 * only with a feature level. Thread: any.
 */
public enum KeySpace {
  // the first byte, what follows it, the effects of a drop, an erasure and a split, and the traits
  /** Has the totals of the outboxes. */
  METADATA(0x00, BY_NAME, KEPT, RECOUNTED, RECOUNTED),
  ENTRY(0x01, BY_PARTITION, CLEARED, CLEARED, CLEARED, CONTENT, LISTED, EXPORTED),
  SESSION(0x02, BY_SESSION, KEPT, KEPT, KEPT),
  /** Outlives its partition, so that a request that is sent again does not take effect twice. */
  REPLY(0x03, BY_PARTITION, KEPT, EMPTIED, CLEARED, CONTENT),
  TIMER(0x04, BY_PARTITION, CLEARED, CLEARED, REMOVED, CONTENT, LISTED, EXPORTED),
  /** Outlives its partition, since the message was sent. An erasure removes those to the partition itself. */
  MESSAGE(0x05, BY_PARTITION, KEPT, KEPT, REMOVED, CONTENT),
  /** Outlives its partition until a floor passes it, so that a late copy of a message does not take effect. */
  MARK(0x06, BY_PARTITION, KEPT, KEPT, CLEARED),
  DEAD_LETTER(0x07, BY_PARTITION, KEPT, REMOVED, REMOVED, CONTENT),
  DELAYED(0x08, BY_PARTITION, KEPT, KEPT, REMOVED, CONTENT),
  OUTBOX_COUNT(0x09, BY_PARTITION, KEPT, RECOUNTED, REMOVED),
  QUEUE(0x0A, BY_PARTITION, KEPT, KEPT, REMOVED, CONTENT),
  TASK(0x0B, BY_PARTITION, REMOVED, REMOVED, REMOVED, CONTENT, LISTED),
  TASK_CONTENT(0x0C, BY_PARTITION, REMOVED, REMOVED, REMOVED, CONTENT),
  SESSION_REPLY(0x0D, BY_SESSION, KEPT, AWAITED, KEPT, CONTENT),
  /** After a split, one purge of all foreign partitions takes the place of their erasures. */
  OPEN_ERASURE(0x0E, BY_REVISION, KEPT, KEPT, REMOVED),
  /** A list leaves out those of foreign partitions. */
  COMPLETE_ERASURE(0x0F, BY_REVISION, KEPT, KEPT, KEPT),
  /** Has changes of outboxes and tasks. A trim and a purge first write them to their own spaces. */
  JOURNAL(0x10, BY_POSITION, KEPT, REMOVED, REMOVED, CONTENT),
  /** Has the entry's key, which a later erasure would not reach in the other half of a split. */
  ENTRY_POINTER(0x12, BY_TIME, STALE, SWEPT, REMOVED, CONTENT),
  /** A drop leaves stale ones below feature level 13, and beyond a bound. */
  TIMER_POINTER(0x13, BY_TIME, REMOVED, SWEPT, REMOVED, CONTENT),
  REPLY_POINTER(0x14, BY_TIME, KEPT, KEPT, STALE),
  DELAYED_POINTER(0x15, BY_TIME, KEPT, KEPT, REMOVED),
  TASK_POINTER(0x16, BY_NAME, REMOVED, REMOVED, REMOVED, CONTENT),
  TASK_TOTALS(0x17, BY_NAME, RECOUNTED, RECOUNTED, RECOUNTED);

  private final byte id;
  private final Keyed keyed;
  private final Effect onDrop;
  private final Effect onErasure;
  private final Effect onSplit;
  private final List<Trait> traits;

  /** What follows the first byte of a key. */
  public enum Keyed {
    /** The hash and name of a partition, so that a partition is one range, and so is an arc. */
    BY_PARTITION,
    /** A time, and then the key of a record of a partition. */
    BY_TIME,
    BY_SESSION,
    BY_REVISION,
    BY_POSITION,
    /** The name of an item of metadata, or of a task's function. */
    BY_NAME
  }

  /** What becomes of the records that concern a partition. */
  public enum Effect {
    KEPT,
    /** Deleted as a range, with no regard to other records. */
    CLEARED,
    /** Deleted one by one, because records, pointers and counts must agree. */
    REMOVED,
    /** Counts that lose what is removed from other spaces. */
    RECOUNTED,
    /** Pointers that stay without their records, until their time has come. */
    STALE,
    /** Pointers that an erasure's sweep deletes. */
    SWEPT,
    /** An erasure's sweep leaves the keys, and the headers of the values. */
    EMPTIED,
    /** The records name no partition, so an erasure waits until they have expired. */
    AWAITED
  }

  /** Who else reads a space. */
  public enum Trait {
    /** It has keys or values of users, so an erasure rewrites its files. */
    CONTENT,
    /** A record makes its partition appear in the list of partitions. */
    LISTED,
    /** A partition's export has its records. */
    EXPORTED
  }

  KeySpace(int id, Keyed keyed, Effect onDrop, Effect onErasure, Effect onSplit, Trait... traits) {
    this.id = (byte) id;
    this.keyed = keyed;
    this.onDrop = onDrop;
    this.onErasure = onErasure;
    this.onSplit = onSplit;
    this.traits = List.of(traits);
  }

  /** Returns some spaces, in the order of their keys. */
  public static List<KeySpace> where(Predicate<KeySpace> chosen) {
    return Stream.of(values()).filter(chosen).toList();
  }

  /** Returns the first byte of the space's keys. */
  public byte id() {
    return id;
  }

  public boolean isByPartition() {
    return keyed == BY_PARTITION;
  }

  public Keyed keyed() {
    return keyed;
  }

  public Effect onDrop() {
    return onDrop;
  }

  public Effect onErasure() {
    return onErasure;
  }

  /** Returns what each half of a split shard has to do with the records of the other half's partitions. */
  public Effect onSplit() {
    return onSplit;
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  /** Returns what every key of the space begins with. */
  public byte[] prefix() {
    return new byte[] {id};
  }

  /** Returns a key of another space, or a beginning of keys, as one of this space. */
  public byte[] key(byte[] other) {
    byte[] key = other.clone();
    key[0] = id;
    return key;
  }
}

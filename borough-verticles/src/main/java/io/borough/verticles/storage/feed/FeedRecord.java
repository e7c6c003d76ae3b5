package io.borough.verticles.storage.feed;

import io.borough.impl.command.EncodedCommand;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.KeyLayout;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What one log entry has done to a shard's entries: all that is needed to tell its changes without the store. It refers
 * to the entry's bytes, and says where the commands are that took effect, so that nothing is decoded until it is read.
 *
 * <p>Each record begins at the revision at which the one before ends, which shows a history to be without holes. A
 * revision without a change, such as that of a timer, has no write here. Nobody changes the arrays.
 *
 * @param timeMs the log's clock when the entry was applied
 * @param timeOfDayMs the entry's date
 * @param afterRevision the shard's revision before the entry
 * @param revision the shard's revision after the entry; higher
 * @param entry the entry's bytes; none when there are no writes, and only theirs when the entry also writes to a view
 * @param writes three numbers for each command that has changed entries, in their order: its revision less {@code
 *     afterRevision}, its position in the entry, and its length
 * @param expired what the entry has removed under {@code revision}; an entry with writes has none
 * @param removed the parts of the blobs whose heads the writes have deleted
 */
public record FeedRecord(long term, long index, long timeMs, long timeOfDayMs, long afterRevision, long revision,
    byte[] entry, int[] writes, List<Expired> expired, List<Removed> removed) {
  private static final int WRITE_FIELDS = 3;
  private static final int OBJECT_BYTES = 128; // what a record or an expired key takes besides its contents, roughly
  private static final byte[] NO_ENTRY = {};
  private static final byte[] VIEW_PREFIX = OwnPartitions.VIEWS.prefix().getBytes(StandardCharsets.UTF_8);

  /**
   * A key that has expired.
   *
   * @param isAnchor whether all keys that begin with it were removed too
   */
  public record Expired(String partition, Buffer key, boolean isAnchor) {}

  /** The keys with a prefix, which the write of a revision has removed although its command does not name them. */
  public record Removed(long revision, Buffer prefix) {}

  /** Makes the record of an entry that has deleted no blob. */
  public FeedRecord(long term, long index, long timeMs, long timeOfDayMs, long afterRevision, long revision,
      byte[] entry, int[] writes, List<Expired> expired) {
    this(term, index, timeMs, timeOfDayMs, afterRevision, revision, entry, writes, expired, List.of());
  }

  /** Returns whether a feed can have a change from this record. */
  public boolean hasChanges() {
    return writes.length > 0 || !expired.isEmpty();
  }

  /** Returns about how much memory the record takes. */
  public long heldBytes() {
    long bytes = OBJECT_BYTES + entry.length + (long) Integer.BYTES * writes.length;
    for (Expired each : expired) {
      bytes += OBJECT_BYTES + each.partition().length() + each.key().length();
    }
    for (Removed each : removed) {
      bytes += OBJECT_BYTES + each.prefix().length();
    }
    return bytes;
  }

  /**
   * Returns the content of this record in a {@code FeedLog}, which holds the revisions itself: term, index, both
   * times, the entry, the numbers of the writes, the expired keys, and since feature level 15 the removed parts if
   * there are any. Another format needs a new version of the files.
   */
  byte[] toBytes() {
    WireWriter wire = new WireWriter((int) heldBytes()).int64(term).int64(index).int64(timeMs).int64(timeOfDayMs);
    wire.bytes(entry).int32(writes.length);
    for (int number : writes) {
      wire.int32(number);
    }
    wire.list(expired, (out, each) -> out.text(each.partition()).bytes(each.key()).bool(each.isAnchor()));
    if (!removed.isEmpty()) {
      wire.list(removed, (out, each) -> out.int64(each.revision()).bytes(each.prefix()));
    }
    return wire.takeBytes();
  }

  /** Reads what {@link #toBytes} has written. */
  public static FeedRecord read(long afterRevision, long revision, byte[] content) {
    WireReader wire = new WireReader(content);
    return new FeedRecord(wire.int64(), wire.int64(), wire.int64(), wire.int64(), afterRevision, revision,
        wire.bytes(), readNumbers(wire),
        wire.list(content.length, in -> new Expired(in.text(), in.buffer(), in.bool())),
        wire.remaining() == 0 ? List.of() : wire.list(content.length, in -> new Removed(in.int64(), in.buffer())));
  }

  private static int[] readNumbers(WireReader wire) {
    int[] numbers = new int[wire.int32()];
    Arrays.setAll(numbers, index -> wire.int32());
    return numbers;
  }

  /**
   * Returns this record without the changes that precede an erasure of their partition, and without the entry's other
   * commands, which may be replies, timers or refused writes of that partition. Returns itself if it has neither.
   *
   * @param arc the changes outside it are left out too; may be null
   */
  FeedRecord without(ErasedPartitions erased, Arc arc) {
    int[] kept = IntStream.range(0, writeCount())
        .filter(write -> stays(partitionOf(write), revisionOf(write), erased, arc))
        .flatMap(write -> Arrays.stream(writes, WRITE_FIELDS * write, WRITE_FIELDS * (write + 1))).toArray();
    byte[] commands = Builder.extract(entry, kept);
    List<Expired> left = expired.stream().filter(each -> stays(each.partition(), revision, erased, arc)).toList();
    List<Removed> ofKept = removed.stream().filter(each -> IntStream.range(0, kept.length / WRITE_FIELDS)
        .anyMatch(write -> afterRevision + kept[WRITE_FIELDS * write] == each.revision())).toList();
    return commands.length == entry.length && left.size() == expired.size() ? this
        : new FeedRecord(term, index, timeMs, timeOfDayMs, afterRevision, revision, commands, kept, left, ofKept);
  }

  private static boolean stays(String partition, long revision, ErasedPartitions erased, Arc arc) {
    return !erased.hides(partition, revision) && (arc == null || KeyLayout.isWithin(arc, KeyLayout.prefix(partition)));
  }

  int writeCount() {
    return writes.length / WRITE_FIELDS;
  }

  long revisionOf(int write) {
    return afterRevision + writes[WRITE_FIELDS * write];
  }

  String partitionOf(int write) {
    return EncodedCommand.partitionOf(entry, writes[WRITE_FIELDS * write + 1], writes[WRITE_FIELDS * write + 2]);
  }

  EncodedCommand commandOf(int write) {
    return EncodedCommand.applied(entry, writes[WRITE_FIELDS * write + 1], writes[WRITE_FIELDS * write + 2]);
  }

  /** Collects a record while its entry is applied. One thread. */
  public static final class Builder {
    private final long afterRevision;
    private final int[] writes;
    private final List<Expired> expired = new ArrayList<>();
    private final List<Removed> removed = new ArrayList<>();
    private int length;
    private boolean writesView;

    /** Begins the record of an entry with so many commands. */
    public Builder(long afterRevision, int commands) {
      this.afterRevision = afterRevision;
      this.writes = new int[WRITE_FIELDS * commands];
    }

    /** Notes a command that takes effect for the first time. */
    public void applied(EncodedCommand command, long revision) {
      if (hasChanges(command)) {
        writes[length++] = (int) (revision - afterRevision);
        writes[length++] = command.start();
        writes[length++] = command.length();
      } else if (isOfView(command)) {
        writesView = true;
      }
    }

    /** Returns whether a feed can have a change from a command. Stores record that, so it is part of their format. */
    public static boolean hasChanges(EncodedCommand command) {
      return command.changesEntries() && !isOfView(command);
    }

    private static boolean isOfView(EncodedCommand command) {
      return command.nameLength() >= VIEW_PREFIX.length && Arrays.equals(command.bytes(), command.nameAt(),
          command.nameAt() + VIEW_PREFIX.length, VIEW_PREFIX, 0, VIEW_PREFIX.length);
    }

    /** Notes the stored key of an entry that expires. */
    public void expired(byte[] stored, boolean isAnchor) {
      expired.add(new Expired(KeyLayout.partition(stored), KeyLayout.userKey(stored), isAnchor));
    }

    /** Notes the stored prefix of the parts that the command of a revision has removed with their head. */
    public void removed(byte[] stored, long revision) {
      removed.add(new Removed(revision, KeyLayout.userKey(stored)));
    }

    /** Returns the record of an entry that has led to this state. */
    public FeedRecord build(byte[] entry, AppliedState state, long timeOfDayMs) {
      int[] noted = length == writes.length ? writes : Arrays.copyOf(writes, length);
      return new FeedRecord(state.term(), state.index(), state.timeMs(), timeOfDayMs, afterRevision, state.revision(),
          length == 0 ? NO_ENTRY : writesView ? extract(entry, noted) : entry, noted, List.copyOf(expired),
          List.copyOf(removed));
    }

    /** Copies the commands of some writes out of their entry, and sets their positions to those in the copy. */
    private static byte[] extract(byte[] entry, int[] noted) {
      int size = 0;
      for (int at = 0; at < noted.length; at += WRITE_FIELDS) {
        size += noted[at + 2];
      }
      byte[] commands = new byte[size];
      int position = 0;
      for (int at = 0; at < noted.length; at += WRITE_FIELDS) {
        System.arraycopy(entry, noted[at + 1], commands, position, noted[at + 2]);
        noted[at + 1] = position;
        position += noted[at + 2];
      }
      return commands;
    }
  }
}

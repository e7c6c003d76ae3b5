package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.command.Command.Condition;
import io.borough.impl.topology.Arc;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.format.KeySpace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads the staged batch of one entry back, and asserts that it agrees with the entry's results and with what the
 * {@link CommandApplier} has tracked for conditions. Only an assertion creates it, and it never reads the database.
 *
 * <p>Thread: the one that applies.
 */
final class EntryAudit implements RawWriteBatch.Reader {
  private final long formerRevision;
  private final long revision;
  private final Arc arc; // null when the shard does not know its partitions yet
  private final NavigableMap<byte[], Long> watched; // the revisions that conditions see
  private final NavigableMap<byte[], Long> written; // the revisions that the batch gives to the same keys
  private final RangeChecks ranges; // null when no command has a condition on a range
  private final Set<ByteBuffer> pointers = new HashSet<>(); // those that the batch has put and not deleted again

  EntryAudit(long formerRevision, long revision, Arc arc, NavigableMap<byte[], Long> watched, RangeChecks ranges) {
    this.formerRevision = formerRevision;
    this.revision = revision;
    this.arc = arc;
    this.watched = watched;
    this.written = new TreeMap<>(watched);
    this.ranges = ranges;
  }

  boolean check(LogEntry.Kind kind, List<CommandResult> results, RawWriteBatch batch) {
    long reported = formerRevision;
    boolean anyApplied = false;
    for (CommandResult result : results) { // a repeated write and a refusal report an earlier revision
      boolean isApplied = result.status() == Status.APPLIED;
      assert result.revision() <= reported + (isApplied ? 1 : 0)
          || broken("an entry skips the revision after " + reported);
      reported = Math.max(reported, result.revision());
      anyApplied |= isApplied;
    }
    assert reported == revision || broken("an entry reports the revision " + reported + ", but takes " + revision);
    assert anyApplied || batch.count() == 0 || broken("an entry is refused, but changes " + batch.count() + " records");
    if (kind == LogEntry.Kind.COMMANDS || kind == LogEntry.Kind.EXPIRE) {
      batch.readBack(KeyLayout.EXPIRING_HEADER_BYTES, this);
      assert written.equals(watched) || broken("an entry changes a key without telling the key's conditions");
    }
    return true;
  }

  @Override
  public void put(byte[] key, byte[] header) {
    if (isIn(KeySpace.ENTRY_POINTER, key) || isIn(KeySpace.REPLY_POINTER, key)) {
      pointers.add(ByteBuffer.wrap(key));
    } else if (isIn(KeySpace.ENTRY, key)) {
      checkRecord(key, header);
      checkPointer(Expiring.ENTRIES, key, KeyLayout.expiresMs(header));
      checkChange(key);
      written.replace(key, KeyLayout.revision(header));
    } else if (isIn(KeySpace.REPLY, key)) {
      checkRecord(key, header);
      checkPointer(Expiring.REPLIES, key, KeyLayout.expiresMs(header));
    } else if (isIn(KeySpace.TIMER, key)) { // a timer by cron may keep its former pointer
      checkRecord(key, header);
    }
  }

  @Override
  public void delete(byte[] key) {
    if (isIn(KeySpace.ENTRY, key)) {
      checkChange(key);
      written.replace(key, Condition.ABSENT);
    } else {
      pointers.remove(ByteBuffer.wrap(key));
    }
  }

  @Override
  public void deleteRange(byte[] first, byte[] end) {
    assert Arrays.compareUnsigned(first, end) < 0 || broken("an entry deletes a range whose ends are crossed");
    if (isIn(KeySpace.ENTRY, first)) {
      checkChange(first);
      written.subMap(first, end).replaceAll((key, former) -> Condition.ABSENT);
    }
  }

  private void checkRecord(byte[] key, byte[] header) {
    long stored = KeyLayout.revision(header);
    assert stored > formerRevision && stored <= revision
        || broken("an entry stores a revision that is not its own: " + stored);
    assert arc == null || KeyLayout.isWithin(arc, key) || broken("an entry writes to a partition of another shard");
  }

  private void checkPointer(Expiring kind, byte[] key, long expiresMs) {
    assert expiresMs == 0 || pointers.contains(ByteBuffer.wrap(kind.pointer(expiresMs, key)))
        || broken("an entry writes a record that would never expire, because it has no pointer");
  }

  private void checkChange(byte[] key) {
    assert revision > formerRevision || broken("an entry changes a key without taking a revision");
    assert ranges == null || ranges.isNoted(key)
        || broken("an entry changes a key without telling the conditions on ranges");
  }

  private static boolean isIn(KeySpace space, byte[] key) {
    return key[0] == space.id();
  }
}

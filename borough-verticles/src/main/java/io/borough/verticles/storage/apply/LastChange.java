package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.storage.batch.CommittedEntry;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Knows a revision after which the shard's feeds have no change.
 *
 * <p>A crash loses the feeds' recent history, and with it the cursors before the store's revision. But some writes take
 * a revision that no feed shows. For example, the cursor of an idle view always lies before the write that has stored
 * it. Such an entry records the last change and its own revision, so that the cursors between the two outlive a crash.
 * An entry with a change writes nothing: the record counts only while it names the store's revision.
 *
 * <p>Thread: the one that applies.
 */
final class LastChange {
  private long revision;

  /** Reads the value of {@link KeyLayout#UNCHANGED_KEY}, which may be null. */
  LastChange(byte[] stored, long storeRevision) {
    boolean isCurrent = stored != null && ByteBuffer.wrap(stored).getLong(Long.BYTES) == storeRevision;
    revision = isCurrent ? ByteBuffer.wrap(stored).getLong() : storeRevision;
  }

  long revision() {
    return revision;
  }

  /** Notes an entry that has raised the store's revision. Entries below feature level 12 write no record. */
  void note(RawWriteBatch batch, CommittedEntry entry, long storeRevision, boolean hasChanges) {
    assert storeRevision > revision || broken("the revision " + storeRevision + " follows a change at " + revision);
    if (hasChanges || !entry.hasLevel(FeatureLevel.LEVEL_12)) {
      revision = storeRevision;
    } else {
      batch.put(KeyLayout.UNCHANGED_KEY,
          ByteBuffer.allocate(2 * Long.BYTES).putLong(revision).putLong(storeRevision).array());
    }
  }

  /** Counts skipped revisions as changes, because another copy of the shard may have given them. */
  void leapTo(OverlaidRocksDb db, WriteOptions writes, long storeRevision) throws RocksDBException {
    revision = storeRevision;
    db.delete(writes, KeyLayout.UNCHANGED_KEY);
  }
}

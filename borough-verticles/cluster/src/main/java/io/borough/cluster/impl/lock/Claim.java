package io.borough.cluster.impl.lock;

import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.UUID;

/**
 * One holder's writes to the entry of a lock. Each is conditional, so none touches the entry of another holder.
 *
 * <p>Stored format: a lock's partition has the key {@code holder} while the lock is held, with the lease as its time to
 * live. The value is the version 1 in a byte, and 16 random bytes, by which a holder knows its entry after a write with
 * an unknown outcome. Any other value counts as another holder's. Thread: the {@link LockLoop}.
 */
final class Claim {
  static final Buffer KEY = Buffer.buffer("holder");

  private static final byte VERSION = 1;

  private final Partition partition;
  private final Duration lease;
  private final Buffer value;
  private long revision; // of the last write that is known; 0 before the first

  Claim(Partition partition, Duration lease, UUID id) {
    this.partition = partition;
    this.lease = lease;
    this.value = Buffer.buffer().appendByte(VERSION).appendLong(id.getMostSignificantBits())
        .appendLong(id.getLeastSignificantBits());
  }

  /** Takes the lock, or renews it once it is taken. Returns the write's revision, or fails with a mismatch. */
  Future<Long> write() {
    return partition.compareAndPut(KEY, value, revision, lease).map(written -> revision = written);
  }

  /** Returns whether the entry is this holder's, and learns its revision. */
  Future<Boolean> find() {
    return partition.getEntry(KEY).map(entry -> {
      boolean own = entry != null && entry.value().equals(value);
      if (own) {
        revision = Math.max(revision, entry.revision());
      }
      return own;
    });
  }

  /** Deletes the entry if it is this holder's. Only a write that was sent before can make it try again. */
  Future<Void> remove() {
    return revision == 0 ? removeIfFound() : partition.compareAndDelete(KEY, revision).<Void>mapEmpty()
        .recover(cause -> has(cause, ErrorCode.REVISION_MISMATCH) ? removeIfFound() : Future.failedFuture(cause));
  }

  private Future<Void> removeIfFound() {
    return find().compose(own -> own ? remove() : Future.succeededFuture());
  }

  static boolean has(Throwable cause, ErrorCode code) {
    return cause instanceof BoroughException failure && failure.code() == code;
  }
}

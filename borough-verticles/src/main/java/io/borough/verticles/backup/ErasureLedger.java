package io.borough.verticles.backup;

import io.borough.error.ErrorCode;
import io.borough.impl.command.OpenErasure;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.ErasureRecord;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.LongFunction;

/**
 * Records erasures in the target of backups, and tells which backups may hold their bytes.
 *
 * <p>Thread: one event loop. The target is called on a thread of its own.
 */
public final class ErasureLedger {
  private final NodeId nodeId;
  private final BackupTarget target;
  private final BackupWorker worker;
  private Future<List<BackupId>> listing; // shared while it runs; null before the first

  /** Creates the ledger. The target is null when the node has none. */
  public ErasureLedger(Vertx vertx, NodeId nodeId, BackupTarget target) {
    this.nodeId = nodeId;
    this.target = target;
    this.worker = new BackupWorker(vertx, "erasures");
  }

  /** Records erasures that have begun. */
  public Future<Void> begun(Ring ring, List<OpenErasure> erasures) {
    return add(ring, erasures, ErasureRecord.PURGING);
  }

  /** Records that no backup after the ring's last attempt has the bytes of these erasures. */
  public Future<Void> purged(Ring ring, List<OpenErasure> erasures) {
    return add(ring, erasures, ring.lastAttempt());
  }

  private Future<Void> add(Ring ring, List<OpenErasure> erasures, long lastAttempt) {
    if (erasures.isEmpty()) {
      return Future.succeededFuture();
    }
    return target == null ? withoutTarget(ring) : worker.run(() -> erasures.forEach(each ->
        target.erasures().add(BackupId.of(ring.clusterId(), 1), new ErasureRecord(PartitionHash.of(each.partition()),
            ErasureRecord.hashOf(each.partition()), each.revision(), each.timeMs(), lastAttempt))));
  }

  /** Returns the ids of the backups that are not newer than an attempt, as a function of that attempt's number. */
  public Future<LongFunction<List<String>>> holders(Ring ring) {
    if (listing == null || listing.isComplete()) {
      listing = target == null ? withoutTarget(ring).map(List.of())
          : worker.call(() -> target.erasures().holders(BackupId.of(ring.clusterId(), 1), ErasureRecord.PURGING));
    }
    return listing.map(ids -> last -> ids.stream().filter(id -> id.number() <= last).map(BackupId::toString).toList());
  }

  private Future<Void> withoutTarget(Ring ring) {
    return ring.backups().complete().number() == 0 ? Future.succeededFuture()
        : Future.failedFuture(ErrorCode.INVALID_OPTION.failure(
            "the cluster has made backups, and node " + nodeId + " was started without backup.to"));
  }

  public void close() {
    worker.close();
  }
}

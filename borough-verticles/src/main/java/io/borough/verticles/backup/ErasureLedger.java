package io.borough.verticles.backup;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.info.BackupInfo;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.backup.store.Lineage;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Records erasures in the target of backups, and tells which backups may hold their bytes.
 *
 * <p>Thread: one event loop. The target is called on a thread of its own.
 */
public final class ErasureLedger {
  private final NodeId nodeId;
  private final BackupTarget target;
  private final BackupWorker worker;
  private Future<Holders> listing; // callers share a listing that is running; null before the first

  private record Holders(List<BackupInfo> ofRelatives, List<BackupId> own) {
    List<String> of(CompleteErasure erasure) {
      return Stream.concat(
          ofRelatives.stream().filter(its -> its.timeMs() <= erasure.completedMs()).map(BackupInfo::id),
          own.stream().filter(id -> id.number() <= erasure.lastBackup()).map(BackupId::toString)).toList();
    }
  }

  /** Creates the ledger. The target is null when the node has none. */
  public ErasureLedger(Vertx vertx, Ticker ticker, NodeId nodeId, BackupTarget target) {
    this.nodeId = nodeId;
    this.target = target;
    this.worker = new BackupWorker(vertx, ticker, "erasures");
  }

  /** Records erasures that have begun. */
  public Future<Void> begun(Ring ring, List<OpenErasure> erasures) {
    return target == null ? withoutTarget(ring) : worker.run(() ->
        target.erasures().addForRelatives(ring.clusterId(), add(ring, erasures, ErasureRecord.PURGING)));
  }

  /**
   * Records that no backup after the last attempt has the bytes of these erasures, and returns that attempt's number.
   * The target's numbers count too, because a ring that was recovered from an old copy has forgotten some.
   */
  public Future<Long> purged(Ring ring, List<OpenErasure> erasures) {
    if (erasures.isEmpty()) {
      return Future.succeededFuture(ring.lastAttempt());
    }
    return target == null ? withoutTarget(ring).map(ring.lastAttempt()) : worker.call(() -> {
      long lastAttempt = Math.max(ring.lastAttempt(), target.highestNumber(anyOf(ring)));
      add(ring, erasures, lastAttempt);
      return lastAttempt;
    });
  }

  private List<ErasureRecord> add(Ring ring, List<OpenErasure> erasures, long lastAttempt) {
    List<ErasureRecord> records = erasures.stream().map(each -> new ErasureRecord(PartitionHash.of(each.partition()),
        ErasureRecord.hashOf(each.partition()), each.revision(), each.timeMs(), lastAttempt)).toList();
    records.forEach(each -> target.erasures().add(anyOf(ring), each));
    return records;
  }

  /** Returns the ids of the backups that may hold an erasure's bytes, as a function of that erasure. */
  public Future<Function<CompleteErasure, List<String>>> holders(Ring ring) {
    if (listing == null || listing.isComplete()) {
      listing = target == null ? withoutTarget(ring).map(new Holders(List.of(), List.of()))
          : worker.call(() -> new Holders(Lineage.backupsOfRelatives(target, ring.clusterId()),
              target.erasures().holders(anyOf(ring), ErasureRecord.PURGING)));
    }
    return listing.map(holders -> holders::of);
  }

  private static BackupId anyOf(Ring ring) {
    return BackupId.of(ring.clusterId(), 1);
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

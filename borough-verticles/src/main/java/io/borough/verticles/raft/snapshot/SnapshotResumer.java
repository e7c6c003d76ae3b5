package io.borough.verticles.raft.snapshot;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.RaftMessages.SnapshotFile;
import io.borough.impl.message.RaftMessages.SnapshotPart;
import io.borough.impl.message.RaftMessages.SnapshotPartsReply;
import io.borough.impl.message.RaftMessages.SnapshotPartsRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.raft.snapshot.SnapshotTransfer.Prepared;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.slf4j.Logger;

/**
 * Leaves out of a snapshot the files that its receiver has from an attempt that broke off.
 *
 * <p>A store's files never change once they are written, and later snapshots contain most of them again. So files are
 * spared also when the leader has a later snapshot by the time of the next attempt.
 *
 * <p>Thread: each transfer prepares its snapshot on a thread of its own, since verifying and comparing a large one
 * takes minutes. Bounds: one transfer for each follower of each group, of which {@value #MAX_TRANSFERS} are under way.
 */
public final class SnapshotResumer implements MetricSource {
  private static final Logger LOG = EscapingLogger.of(SnapshotResumer.class);
  /**
   * 4: when a node returns after a long time, all its shards need snapshots at once. Each part of a snapshot must
   * arrive within an election timeout, or its leader receives no replies when the third node is dead, and steps down.
   */
  private static final int MAX_TRANSFERS = 4;
  private static final long FAILED_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long NO_ROOM_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long WAIT_MS = 30_000; // the receiver may have to read its files

  private final Messenger messenger;
  private final Function<String, BusId> busIds;
  private final Executor eventLoop;
  private final Verification verification;
  private final FileChecksums checksums = new FileChecksums();
  private final Semaphore turns = new Semaphore(MAX_TRANSFERS, true);
  private final LogLimiter refusals = new LogLimiter(10, Duration.ofMinutes(1));
  private final LongAdder spared = new LongAdder();

  /** Verifies a snapshot before it is sent. */
  public interface Verification {
    /**
     * Returns when the snapshot's files are complete. Blocks on the disk.
     *
     * @throws io.borough.error.StorageException when they are not; the replica has been told
     */
    void verify(UUID groupId, Path snapshot);
  }

  /**
   * Creates a resumer that has spared nothing yet.
   *
   * @param busIds returns the bus id of the node that runs with a peer id, or null; called on the event loop
   */
  public SnapshotResumer(Messenger messenger, Function<String, BusId> busIds, Executor eventLoop,
      Verification verification) {
    this.messenger = messenger;
    this.busIds = busIds;
    this.eventLoop = eventLoop;
    this.verification = verification;
  }

  /**
   * Begins to transfer a group's latest snapshot: verifies it, and finds out which of its files must be sent. These are
   * all when the receiver does not say what it has. When the snapshot is damaged, or a voter has no room for it, the
   * transfer ends after a pause, because Ratis begins the next at once.
   *
   * @param voter false for a new replica, which is sent the snapshot also without room: adding it must fail
   * @param signal called when the snapshot can be sent, and when the transfer has ended before
   */
  SnapshotTransfer begin(UUID groupId, String receiver, boolean voter, SnapshotStore snapshots, Runnable signal) {
    return SnapshotTransfer.begin(receiver + "-" + groupId, turns,
        transfer -> prepare(groupId, receiver, voter, snapshots.takeNewest(transfer)), signal);
  }

  private Prepared prepare(UUID groupId, String receiver, boolean voter, SnapshotInfo snapshot) {
    try {
      String attempt = UUID.randomUUID().toString();
      return new Prepared(attempt, snapshot, remaining(groupId, receiver, voter, attempt, snapshot));
    } catch (RuntimeException e) {
      if (!isNoRoom(e) || refusals.allowsDistinct(receiver + groupId)) {
        LOG.warn("group {}: snapshot {} is not sent to {}: {}", groupId, snapshot.getTermIndex(), receiver,
            Failures.messageOf(e));
      }
      LockSupport.parkNanos(isNoRoom(e) ? NO_ROOM_NANOS : FAILED_NANOS);
      throw e;
    }
  }

  private static boolean isNoRoom(Throwable failure) {
    return failure instanceof BoroughException coded && coded.code() == ErrorCode.DISK_FULL;
  }

  private SnapshotInfo remaining(UUID groupId, String receiver, boolean voter, String attempt, SnapshotInfo snapshot) {
    Path path = snapshot.getFiles().get(0).getPath().getParent();
    verification.verify(groupId, path);
    List<SnapshotFile> files = new ArrayList<>();
    for (FileInfo file : snapshot.getFiles()) {
      files.add(new SnapshotFile(nameOf(file), file.getFileSize()));
    }
    String folder = path.getFileName().toString();
    try {
      List<SnapshotPart> there = ask(receiver, new SnapshotPartsRequest(groupId, attempt, folder, files));
      return there.isEmpty() ? snapshot : without(there, snapshot);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted before a snapshot was sent", e);
    } catch (ExecutionException | TimeoutException | IOException e) {
      if (voter && isNoRoom(e.getCause())) {
        throw Failures.of(e.getCause());
      }
      LOG.info("group {}: {} is sent all files of snapshot {}, since it did not say which it has: {}",
          groupId, receiver, folder, Failures.messageOf(e));
      return snapshot;
    }
  }

  private List<SnapshotPart> ask(String receiver, SnapshotPartsRequest request)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<List<SnapshotPart>> answer = new CompletableFuture<>();
    eventLoop.execute(() -> {
      BusId busId = busIds.apply(receiver);
      if (busId == null) {
        answer.completeExceptionally(ErrorCode.NODE_UNREACHABLE.failure(receiver + " is not connected"));
        return;
      }
      messenger.<SnapshotPartsReply>request(busId, request, WAIT_MS)
          .onSuccess(reply -> answer.complete(reply.parts()))
          .onFailure(answer::completeExceptionally);
    });
    return answer.get(WAIT_MS + 1_000, TimeUnit.MILLISECONDS); // a stopping node gets no reply
  }

  private SnapshotInfo without(List<SnapshotPart> there, SnapshotInfo snapshot) throws IOException {
    Map<String, String> received = new HashMap<>();
    there.forEach(part -> received.put(part.name(), part.md5()));
    List<FileInfo> missing = new ArrayList<>();
    long left = 0;
    for (FileInfo file : snapshot.getFiles()) {
      String checksum = received.get(nameOf(file));
      if (checksum == null || !checksums.of(file.getPath()).equals(checksum)) {
        missing.add(file);
      } else {
        left += file.getFileSize();
      }
    }
    if (missing.isEmpty()) { // the receiver installs the snapshot after the last chunk, so one must be sent
      FileInfo last = snapshot.getFiles().get(snapshot.getFiles().size() - 1);
      missing.add(last);
      left -= last.getFileSize();
    }
    spared.add(left);
    LOG.info("snapshot {} is resumed: its receiver has {} of its {} files, {} bytes",
        snapshot.getTermIndex(), snapshot.getFiles().size() - missing.size(), snapshot.getFiles().size(), left);
    return new FileListSnapshotInfo(missing, snapshot.getTermIndex());
  }

  private static String nameOf(FileInfo file) {
    return file.getPath().getFileName().toString();
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.snapshots.spared.bytes",
        "Bytes of snapshots not sent, since they had arrived before the sending broke off", spared::sum);
  }
}

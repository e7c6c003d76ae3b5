package io.borough.verticles.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.Deadline;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.backup.BackupMessages.AbandonUpload;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.message.backup.BackupMessages.CutShard;
import io.borough.impl.message.backup.BackupMessages.UploadRequest;
import io.borough.impl.message.backup.BackupMessages.UploadState;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingShard;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.Manifest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The coordinator's side of one attempt's uploads: it has the {@link Uploader}s of some nodes upload either checkpoints
 * or log entries, and polls them until they are done. Thread: the event loop.
 */
final class NodeUploads {
  /** How long an upload may make no progress, and how long a call of the target may take. */
  private static final long STALL_MS = 60_000;

  private static final long QUESTION_MS = 10_000;
  private static final Backoff POLLS = new Backoff(10, 250);

  private final Vertx vertx;
  private final Messenger messenger;
  private final LiveNodes nodes;
  private final BackupId id;
  private final boolean ofLog;
  private final Map<NodeId, Integer> failures;
  private final Map<NodeId, UploadState> uploads = new HashMap<>();
  private final Set<NodeId> asked = new HashSet<>();
  private boolean ended;

  /**
   * Prepares the uploads.
   *
   * @param failures how often each node has failed in earlier attempts; this one adds to it
   */
  NodeUploads(BackupHost host, BackupId id, boolean ofLog, Map<NodeId, Integer> failures) {
    this.vertx = host.vertx();
    this.messenger = host.messenger();
    this.nodes = host.nodes();
    this.id = id;
    this.ofLog = ofLog;
    this.failures = failures;
  }

  static long stallMs() {
    return Probes.limit("the milliseconds that a target may stall", STALL_MS, 700);
  }

  BackupId id() {
    return id;
  }

  /** Returns whether a node has begun to upload. */
  boolean hasUploads() {
    return !uploads.isEmpty();
  }

  long doneBytes() {
    return uploads.values().stream().mapToLong(UploadState::doneBytes).sum();
  }

  long totalBytes() {
    return uploads.values().stream().mapToLong(UploadState::totalBytes).sum();
  }

  /** Returns the node that {@link #choose} chooses among the live ones that are not excepted, or null. */
  NodeId source(RingShard shard, Manifest former, LeaderHint leader, Set<NodeId> except) {
    return choose(shard, former, leader == null ? null : leader.nodeId(),
        node -> nodes.byNodeId(node) != null && !except.contains(node), failures);
  }

  /**
   * Has a node link a shard's files for the upload, once its replica has applied the entry at {@code index}.
   *
   * @param first the first log entry to upload; 0 for a checkpoint
   */
  Future<Checkpointed> linkFiles(NodeId node, RingShard shard, long index, long first) {
    asked.add(node);
    return ask(node, new CutShard(id.toString(), shard.shard(), shard.groupId(), index, first),
        ClusterCut.CHECKPOINT_MS);
  }

  /** Has nodes upload the files that they have linked, and returns the files. */
  Future<List<BackupFile>> upload(Collection<NodeId> sources) {
    return Future.all(sources.stream().distinct().map(this::upload).toList())
        .map(done -> uploads.values().stream().flatMap(state -> state.files().stream()).toList());
  }

  private Future<Void> upload(NodeId node) {
    Promise<Void> uploaded = Promise.promise();
    poll(node, 0, Deadline.after(messenger.ticker(), stallMs()), uploaded);
    return uploaded.future();
  }

  private void poll(NodeId node, int polls, Deadline stall, Promise<Void> uploaded) {
    this.<UploadState>ask(node, new UploadRequest(id.toString(), ofLog), QUESTION_MS).onFailure(uploaded::fail)
        .onSuccess(state -> {
          UploadState before = uploads.put(node, state);
          boolean getsOn = before == null || state.steps() > before.steps();
          if (state.files() != null) {
            uploaded.complete();
          } else if (!getsOn && stall.hasPassed()) {
            uploaded.fail(ErrorCode.BACKUP_FAILED.failure("node " + node + ": the target is too slow: it has taken no"
                + " byte for " + stallMs() / 1_000 + " s"));
          } else {
            Deadline next = getsOn ? Deadline.after(messenger.ticker(), stallMs()) : stall;
            vertx.setTimer(POLLS.delayMs(polls), timer -> poll(node, polls + 1, next, uploaded));
          }
        });
  }

  /** Asks a node. A failure names the node, and makes the next attempt prefer others. */
  private <R extends WireMessage> Future<R> ask(NodeId node, WireMessage request, long timeoutMs) {
    if (ended) {
      return Future.failedFuture(ErrorCode.NOT_LEADER.failure("backup " + id + " was abandoned"));
    }
    NodeAnnouncement live = nodes.byNodeId(node);
    Future<R> reply = live == null ? Future.failedFuture(ErrorCode.NODE_UNREACHABLE.failure("it is not reachable"))
        : messenger.request(live.busId(), request, timeoutMs);
    return reply.recover(cause -> {
      BoroughException failure = Failures.of(cause);
      if (!ended) {
        failures.merge(node, 1, Integer::sum);
      }
      return Future.failedFuture(failure.code().failure("node " + node + ": " + Failures.messageOf(failure)));
    });
  }

  /** Asks nothing more of the nodes, and has them delete the files that they have linked. */
  void end() {
    if (!ended) {
      asked.forEach(node -> ask(node, new AbandonUpload(id.toString(), ofLog), QUESTION_MS));
      ended = true;
    }
  }

  /**
   * Returns the node of the live replica that gives a shard's checkpoint, or null when there is none. Pure.
   *
   * <p>The replica of the former backup comes first, because only its files are in the target. Then comes a follower,
   * whose pause for the checkpoint no caller notices.
   *
   * @param former null when there is no earlier backup
   * @param leader null when none is known
   * @param failures how often each node has failed in earlier attempts at this backup
   */
  static NodeId choose(RingShard shard, Manifest former, NodeId leader, Predicate<NodeId> isLive,
      Map<NodeId, Integer> failures) {
    NodeId same = former == null ? null : former.shards().stream().filter(each -> each.shard().equals(shard.shard()))
        .map(Manifest.Shard::node).findFirst().orElse(null);
    NodeId leaving = shard.move() == null ? null : shard.move().remove();
    return shard.replicas().stream().filter(isLive)
        .min(Comparator.<NodeId>comparingInt(node -> failures.getOrDefault(node, 0))
            .thenComparing(node -> node.equals(leaving))
            .thenComparing(node -> !node.equals(same))
            .thenComparing(node -> node.equals(leader)))
        .orElse(null);
  }
}

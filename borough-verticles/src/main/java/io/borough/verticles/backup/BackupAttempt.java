package io.borough.verticles.backup;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.command.MessageHold;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.BackupMessages.AbandonUpload;
import io.borough.impl.message.BackupMessages.BackupFile;
import io.borough.impl.message.BackupMessages.Checkpointed;
import io.borough.impl.message.BackupMessages.CutShard;
import io.borough.impl.message.BackupMessages.HoldMessages;
import io.borough.impl.message.BackupMessages.MessagesHeld;
import io.borough.impl.message.BackupMessages.UploadRequest;
import io.borough.impl.message.BackupMessages.UploadState;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.Manifest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One attempt at a backup, from the cut of all shards to the uploaded files.
 *
 * <p>The cut has four steps, each for all shards before the next: hold the messages; renew the hold, whose entry is the
 * least that a checkpoint must have; make the checkpoints; release the hold, which proves that it has not lapsed. A
 * message that has taken effect in a checkpoint did so before the first step ended, so its sender's checkpoint has the
 * turn that sent it. And one that its sender's checkpoint has removed had taken effect by then too.
 *
 * <p>Thread: the event loop.
 */
final class BackupAttempt {
  /** How long a target may take no byte, and leave a question unanswered. */
  static final long STALL_MS = 60_000;

  private static final long HOLD_MS = 5_000; // the time for one step
  private static final long CHECKPOINT_MS = 8_000; // within one step of the hold
  private static final long RENEWAL_MS = MessageHold.MAX_MS - CHECKPOINT_MS; // a hold that is older is renewed
  private static final int CHECKPOINTS_AT_ONCE = 24; // few enough for one node within CHECKPOINT_MS
  private static final long QUESTION_MS = 10_000;
  private static final Backoff POLLS = new Backoff(10, 250);

  private final Vertx vertx;
  private final Messenger messenger;
  private final RequestRouter router;
  private final LiveNodes nodes;
  private final Ring ring;
  private final BackupId id;
  private final Map<NodeId, Integer> failures;
  private final Map<ShardId, NodeId> sources = new HashMap<>();
  private final Map<ShardId, Integer> steps = new HashMap<>(); // of the hold: the last that each shard has logged
  private final Map<ShardId, Checkpointed> applied = new HashMap<>();
  private final Map<NodeId, UploadState> uploads = new HashMap<>();
  private boolean ended;

  /**
   * Prepares an attempt.
   *
   * @param ring the one that has begun the attempt
   * @param failures how often each node has failed in the attempts at this backup; the attempt adds to it
   */
  BackupAttempt(Vertx vertx, Messenger messenger, RequestRouter router, LiveNodes nodes, Ring ring,
      Map<NodeId, Integer> failures) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.router = router;
    this.nodes = nodes;
    this.ring = ring;
    this.id = BackupId.of(ring.clusterId(), ring.backups().begun());
    this.failures = failures;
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

  /**
   * Cuts and uploads all shards.
   *
   * @param former the newest complete backup, or null
   * @param timeMs the time of day now
   * @return the manifest, which is not written yet
   */
  Future<Manifest> run(Manifest former, long timeMs) {
    for (RingShard shard : shards()) {
      LeaderHint leader = router.routes().leaderOf(shard.shard());
      NodeId source = BackupSources.choose(shard, former, leader == null ? null : leader.nodeId(),
          node -> nodes.byNodeId(node) != null, failures);
      if (source == null) {
        return Future.failedFuture(ErrorCode.NO_QUORUM.failure("no replica of shard " + shard.shard() + " is live"));
      }
      sources.put(shard.shard(), source);
    }
    return cut()
        .compose(cut -> Future.all(Set.copyOf(sources.values()).stream().map(this::upload).toList()))
        .map(uploaded -> manifest(former, timeMs))
        .onComplete(done -> end());
  }

  private List<RingShard> shards() {
    return ring.shards().stream().filter(shard -> !shard.shard().isSystem()).toList();
  }

  private Future<?> cut() {
    Map<ShardId, Long> indexes = new HashMap<>();
    return forEachShard(shard -> hold(shard, MessageHold.MAX_MS))
        .compose(held -> forEachShard(shard ->
            hold(shard, MessageHold.MAX_MS).onSuccess(index -> indexes.put(shard.shard(), index))))
        .compose(renewed -> checkpoints(shards(), indexes, nextRenewal()))
        .transform(made -> forEachShard(shard ->
                steps.containsKey(shard.shard()) ? hold(shard, 0) : Future.succeededFuture())
            .transform(released -> made.failed() ? Future.failedFuture(made.cause())
                : released.failed() ? Future.failedFuture(released.cause()) : Future.succeededFuture()));
  }

  /** Makes some checkpoints at a time, and renews the holds in between, since many shards take longer than one hold. */
  private Future<?> checkpoints(List<RingShard> rest, Map<ShardId, Long> indexes, Deadline renewal) {
    if (rest.isEmpty()) {
      return Future.succeededFuture();
    } else if (renewal.hasPassed()) {
      return forEachShard(shard -> hold(shard, MessageHold.MAX_MS))
          .compose(renewed -> checkpoints(rest, indexes, nextRenewal()));
    }
    int count = Math.min(CHECKPOINTS_AT_ONCE, rest.size());
    return Future.join(rest.stream().limit(count).map(shard -> checkpoint(shard, indexes.get(shard.shard()))).toList())
        .compose(made -> checkpoints(rest.subList(count, rest.size()), indexes, renewal));
  }

  private Deadline nextRenewal() {
    return Deadline.after(messenger.ticker(), RENEWAL_MS);
  }

  private Future<?> forEachShard(Function<RingShard, Future<?>> step) {
    return Future.join(shards().stream().map(step).toList());
  }

  /** Logs the next step of a shard's hold, and returns the index of its entry. */
  private Future<Long> hold(RingShard shard, int forMs) {
    MessageHold hold = new MessageHold(ring.epoch(), steps.getOrDefault(shard.shard(), -1) + 1, forMs);
    return router.<MessagesHeld>callAt(shard.arcStart(), (at, busId) -> new HoldMessages(at, hold), RetryPolicy.WRITE,
        HOLD_MS).map(held -> {
          if (held.reply().index() < 0) {
            throw ErrorCode.UNAVAILABLE.failure("the checkpoints took longer than shard " + shard.shard()
                + " holds its messages");
          }
          steps.put(shard.shard(), hold.step());
          return held.reply().index();
        });
  }

  private Future<?> checkpoint(RingShard shard, long index) {
    CutShard cut = new CutShard(id.toString(), shard.shard(), shard.groupId(), index);
    return this.<Checkpointed>ask(sources.get(shard.shard()), cut, CHECKPOINT_MS)
        .onSuccess(made -> applied.put(shard.shard(), made));
  }

  private Future<Void> upload(NodeId node) {
    Promise<Void> uploaded = Promise.promise();
    poll(node, 0, Deadline.after(messenger.ticker(), STALL_MS), uploaded);
    return uploaded.future();
  }

  private void poll(NodeId node, int polls, Deadline stall, Promise<Void> uploaded) {
    this.<UploadState>ask(node, new UploadRequest(id.toString()), QUESTION_MS).onFailure(uploaded::fail)
        .onSuccess(state -> {
          UploadState before = uploads.put(node, state);
          boolean getsOn = before == null || state.steps() > before.steps();
          if (state.files() != null) {
            uploaded.complete();
          } else if (!getsOn && stall.hasPassed()) {
            uploaded.fail(ErrorCode.BACKUP_FAILED.failure("node " + node + ": the target is too slow: it has taken no"
                + " byte for " + STALL_MS / 1_000 + " s"));
          } else {
            Deadline next = getsOn ? Deadline.after(messenger.ticker(), STALL_MS) : stall;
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

  private Manifest manifest(Manifest former, long timeMs) {
    List<BackupFile> files = uploads.values().stream().flatMap(state -> state.files().stream()).toList();
    Map<ShardId, List<BackupFile>> byShard = files.stream().collect(Collectors.groupingBy(BackupFile::shard));
    List<Manifest.Shard> shards = new ArrayList<>();
    for (RingShard row : shards()) {
      List<BackupFile> own = byShard.get(row.shard());
      if (own == null) {
        throw ErrorCode.UNAVAILABLE.failure("the checkpoint of shard " + row.shard() + " was lost before its upload");
      }
      shards.add(
          new Manifest.Shard(row.shard(), row.arcStart(), sources.get(row.shard()), applied.get(row.shard()), own));
    }
    Set<String> known = new HashSet<>();
    if (former != null) {
      former.files().forEach(file -> known.add(file.object()));
    }
    long added = files.stream().filter(file -> known.add(file.object())).mapToLong(BackupFile::bytes).sum();
    return new Manifest(ring.clusterName(), ring.clusterId(), id.number(), timeMs, ring.featureLevel(), ring.epoch(),
        ring.redundancy(), added, shards);
  }

  /** Asks nothing more of the nodes, and has them delete their checkpoints. */
  void end() {
    if (!ended) {
      Set.copyOf(sources.values()).forEach(node -> ask(node, new AbandonUpload(id.toString()), QUESTION_MS));
      ended = true;
    }
  }
}

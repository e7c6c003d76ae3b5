package io.borough.verticles.shard.erasure;

import io.borough.impl.async.Deadline;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.PurgeReason;
import io.borough.impl.message.erasure.PurgeMessages.PurgeRequest;
import io.borough.impl.message.erasure.PurgeMessages.PurgeState;
import io.borough.impl.message.erasure.PurgeMessages.WantEntry;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.chore.Chores;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.LastFailures;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.replica.ShardLogs;
import io.borough.verticles.shard.replica.Workers;
import io.borough.verticles.shard.term.ShardFeature;
import io.borough.verticles.statemachine.PurgeWait;
import io.borough.verticles.statemachine.SeedFolder;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Has each replica of this node purge the open erasures of its store, and tells how far it has come. The erasures that
 * are due together share a purge. Nothing of it is stored: a replica that is opened purges all open erasures again.
 *
 * <p>Thread: the event loop; purges advance on a worker. Bounds: one replica advances at a time, and each begins at
 * most one purge in an interval.
 */
public final class ReplicaPurges implements ShardFeature {
  private static final Logger LOG = EscapingLogger.of(ReplicaPurges.class);
  private static final long MAX_INTERVAL_MS = 60_000;
  private static final int RECLAIMS_PER_INTERVAL = 6;
  private static final long ENTRY_TIMEOUT_MS = 1_000;
  /**
   * A purge that still has to wait says so at once. When a call of {@code advance} runs for longer than this, the last
   * wait is therefore over, and {@link #report} says that files are being rewritten.
   */
  private static final long WORKING_AFTER_MS = 1_000;
  private static final PurgeWait WORKING = new PurgeWait(PurgeReason.WORKING);
  private static final PurgeWait NOTHING = new PurgeWait(PurgeReason.NONE);

  private final Vertx vertx;
  private final RaftConfig setup;
  private final Messenger messenger;
  private final PeerDirectory peers;
  private final RoutingTable routes;
  private final Replicas replicas;
  private final ShardLogs logs;
  private final Workers workers;
  private final Executor eventLoop;
  private final Map<Replica, Progress> progresses = new HashMap<>();
  private final Set<Progress> waiting = new LinkedHashSet<>(); // the purges that have begun, in line for the worker
  private final Chores<Replica> proposing = new Chores<>();
  private volatile LastFailures failures; // null until the node serves the application
  private Progress advancing; // the one that the worker has, or null
  private Deadline working; // from when that one is reported as working

  /** What a replica has purged since it was opened or has installed a snapshot. */
  private static final class Progress {
    private final Replica replica;
    private final long installs;
    private long purgedIndex = -1;
    private PurgeWait waitsFor = NOTHING;
    private ShardStore.Purge purge; // null between purges
    private long purgingIndex; // the purgedIndex after that purge
    private List<OpenErasure> seen = List.of(); // the open erasures at the last poll
    private Deadline interval; // no purge begins before it; null before the first purge

    Progress(Replica replica) {
      this.replica = replica;
      this.installs = replica.log().installs();
    }

    /** Returns whether the progress says nothing about the replica's present files. */
    boolean isVoid() {
      return replica.isClosed() || installs != replica.log().installs();
    }
  }

  public ReplicaPurges(Vertx vertx, RaftConfig setup, Messenger messenger, PeerDirectory peers, RoutingTable routes,
      Replicas replicas, ShardLogs logs, Workers workers, Executor eventLoop) {
    this.vertx = vertx;
    this.setup = setup;
    this.messenger = messenger;
    this.peers = peers;
    this.routes = routes;
    this.replicas = replicas;
    this.logs = logs;
    this.workers = workers;
    this.eventLoop = eventLoop;
  }

  /** Takes the node's last failures, and forgets those that it has: an erasure may have passed them by. Any thread. */
  public void alsoPurge(LastFailures kept) {
    failures = kept;
    kept.retain(partition -> false);
  }

  @Override
  public void addHandlers(MessageDispatcher table, Replicas same) {
    table.on(PurgeRequest.class, this::report).on(WantEntry.class, this::logEntry);
  }

  @Override
  public void afterPolls(Collection<Replica> open) {
    Ring ring = routes.ring();
    if (failures != null && ring != null) { // an erasure reaches only the nodes that have a replica of its shard
      failures.retain(partition -> replicas.of(ring.shardOf(partition).groupId()) != null);
    }
    progresses.values().removeIf(Progress::isVoid);
    for (Replica replica : open) {
      if (!replica.isClosed()) {
        Progress progress = progresses.computeIfAbsent(replica, Progress::new);
        List<OpenErasure> erasures = replica.store().erasures();
        forgetFailures(progress, erasures);
        if (progress.purge != null || begin(progress, erasures)) {
          waiting.add(progress);
        }
      }
    }
    next();
  }

  /** Forgets a partition's failures when its erasure begins, and again when the erasure is swept. */
  private void forgetFailures(Progress progress, List<OpenErasure> erasures) {
    if (failures != null && !erasures.equals(progress.seen)) {
      Set<OpenErasure> seen = new HashSet<>(progress.seen);
      erasures.stream().filter(each -> each.drops() && !seen.contains(each))
          .forEach(each -> failures.erase(each.partition()));
      progress.seen = List.copyOf(erasures);
    }
  }

  /** Begins a purge if one is due, and returns whether it did. */
  private boolean begin(Progress progress, List<OpenErasure> erasures) {
    long applied = progress.replica.appliedIndex();
    List<OpenErasure> due = erasures.stream()
        .filter(each -> each.purgeIndex() > Math.max(0, progress.purgedIndex) && each.purgeIndex() <= applied).toList();
    if (due.isEmpty()) {
      return false;
    } else if (progress.interval != null && !progress.interval.hasPassed()) {
      if (progress.waitsFor.reason() != PurgeReason.FAILED) { // a failure tells an operator more
        progress.waitsFor = new PurgeWait(PurgeReason.INTERVAL);
      }
      return false;
    }
    progress.interval = Deadline.after(
        setup.ticker(), Math.min(MAX_INTERVAL_MS, RECLAIMS_PER_INTERVAL * setup.options().getReclaimMs()));
    progress.waitsFor = WORKING;
    progress.purgingIndex = due.stream().mapToLong(OpenErasure::purgeIndex).max().orElseThrow();
    progress.purge = thenAwaitSeeds(progress.replica.shard(), progress.replica.log()
        .purge(due.stream().map(OpenErasure::partition).distinct().toList(), progress.purgingIndex));
    return true;
  }

  /**
   * Adds the wait for the seeds of splits, which link the store's files. The order matters: if the purge looked for
   * seeds first, a split could then link the old files before the purge replaces them.
   */
  private ShardStore.Purge thenAwaitSeeds(ShardId shard, ShardStore.Purge ofReplica) {
    return new ShardStore.Purge() {
      private boolean purged;

      @Override
      public PurgeWait advance() throws IOException {
        PurgeWait waitsFor = purged ? null : ofReplica.advance();
        purged = waitsFor == null;
        return purged ? waitsForSeeds(seed -> !isOfOthers(seed, shard)) : waitsFor;
      }

      @Override
      public void leaveGap() {
        ofReplica.leaveGap();
      }
    };
  }

  /** A seed does not name its parent, so only that of the ring's last split is known to be of other shards. */
  private boolean isOfOthers(SeedFolder seed, ShardId shard) {
    Ring ring = routes.ring();
    RingSplit split = ring == null ? RingSplit.NONE : ring.split();
    return split.groupId().equals(seed.group()) && !split.parent().equals(shard) && !split.child().equals(shard);
  }

  private PurgeWait waitsForSeeds(Predicate<SeedFolder> counts) throws IOException {
    return SeedFolder.list(setup.folder()).stream().filter(counts).findFirst()
        .map(seed -> new PurgeWait(PurgeReason.SEED, seed.path().getFileName().toString())).orElse(null);
  }

  private PurgeWait waitsForClosed(UUID groupId) throws IOException {
    // A node renames a seed to the group's folder. If it did so between a look at the folder and a look at the seeds,
    // neither look would find the files. So the seeds come first.
    PurgeWait seed = waitsForSeeds(any -> true);
    return seed != null ? seed : logs.waitsForClosed(groupId);
  }

  private void next() {
    waiting.removeIf(Progress::isVoid);
    if (advancing == null && !waiting.isEmpty()) {
      Progress progress = waiting.iterator().next();
      advancing = progress;
      working = Deadline.after(setup.ticker(), WORKING_AFTER_MS);
      workers.call(vertx, progress.purge::advance).onComplete(waitsFor -> eventLoop.execute(() -> {
        advancing = null;
        waiting.remove(progress);
        advanced(progress, waitsFor);
        next();
      }));
    }
  }

  private void advanced(Progress progress, AsyncResult<PurgeWait> waitsFor) {
    if (progress.isVoid()) {
      return;
    }
    if (waitsFor.failed()) {
      progress.purge = null;
      progress.waitsFor = new PurgeWait(PurgeReason.FAILED, Failures.messageOf(waitsFor.cause()));
      LOG.warn("shard {}: {}", progress.replica.shard(), PurgeReason.FAILED.clause(progress.waitsFor.detail()));
    } else if (waitsFor.result() == null) {
      progress.purgedIndex = progress.purgingIndex;
      progress.purge = null;
      progress.waitsFor = NOTHING;
    } else {
      progress.waitsFor = waitsFor.result();
      if (progress.waitsFor.reason() == PurgeReason.NEEDS_ENTRY) {
        wantEntry(progress);
      }
    }
  }

  /** Asks the shard's leader for an empty entry. A request that fails is sent again after the next poll. */
  private void wantEntry(Progress progress) {
    String leader = progress.replica.role().leader();
    BusId node = leader == null ? null : peers.busIdOf(leader);
    if (node != null) {
      messenger.request(node, new WantEntry(progress.replica.shard()), ENTRY_TIMEOUT_MS);
    }
  }

  /** Logs an entry without commands, unless one is in flight. */
  private void logEntry(Inbound<WantEntry> inbound) {
    Replica replica = replicas.led(inbound, inbound.message().shard());
    if (replica == null) {
      return;
    }
    if (replica.mayPropose()) {
      int level = setup.features().level();
      proposing.run(replica, () -> Future.<Void>future(ended ->
              replica.propose(timeMs -> new CommandBatch(timeMs, List.of()).toBytes(level), ended::complete)))
          .onFailure(cause -> LOG.error("Shard {} cannot propose an entry for a purge", replica.shard(), cause));
    }
    inbound.reply(new Ack());
  }

  /** Replies with how far this node has purged a group, also when it has no replica of it. */
  private void report(Inbound<PurgeRequest> inbound) {
    UUID groupId = inbound.message().groupId();
    Progress progress = progresses.get(replicas.of(groupId));
    if (progress != null && !progress.isVoid()) {
      if (inbound.message().leavesGap() && progress.purge != null
          && progress.waitsFor.reason() == PurgeReason.KEPT_FOR_BACKUP) {
        progress.purge.leaveGap();
      }
      inbound.reply(
          stateOf(progress.purgedIndex, progress == advancing && working.hasPassed() ? WORKING : progress.waitsFor));
      return;
    }
    workers.call(vertx, () -> waitsForClosed(groupId))
        .onSuccess(left -> inbound.reply(left == null ? stateOf(Long.MAX_VALUE, NOTHING) : stateOf(-1, left)))
        .onFailure(cause -> inbound.fail(Failures.of(cause)));
  }

  private static PurgeState stateOf(long purgedIndex, PurgeWait waitsFor) {
    return PurgeState.of(purgedIndex, waitsFor.reason(), waitsFor.detail());
  }
}

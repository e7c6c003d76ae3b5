package io.borough.verticles.shard.monitor;

import io.borough.error.Failures;
import io.borough.impl.async.Deadline;
import io.borough.impl.command.CommandBatch;
import io.borough.impl.command.OpenErasure;
import io.borough.impl.message.Ack;
import io.borough.impl.message.PurgeMessages.PurgeRequest;
import io.borough.impl.message.PurgeMessages.PurgeState;
import io.borough.impl.message.PurgeMessages.WantEntry;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.replica.ShardLog;
import io.borough.verticles.shard.replica.ShardLogs;
import io.borough.verticles.shard.replica.Workers;
import io.borough.verticles.statemachine.SeedFolder;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.AsyncResult;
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
import org.slf4j.Logger;

/**
 * Has each replica of this node purge the open erasures of its store, and tells how far it has come. The erasures that
 * are due together share a purge. Nothing of it is stored: a replica that is opened purges all open erasures again.
 *
 * <p>Thread: the event loop; purges advance on a worker. Bounds: one replica advances at a time, and each begins at
 * most one purge in an interval.
 */
public final class ReplicaPurges {
  private static final Logger LOG = EscapingLogger.of(ReplicaPurges.class);
  private static final long MAX_INTERVAL_MS = 60_000;
  private static final int RECLAIMS_PER_INTERVAL = 6;
  private static final long ENTRY_TIMEOUT_MS = 1_000;
  private static final long LOOK_MS = 1_000; // a step that takes longer has got past its pin
  private static final String WORKING = "its files are being rewritten";

  private final Vertx vertx;
  private final RaftConfig setup;
  private final Messenger messenger;
  private final PeerDirectory peers;
  private final Replicas replicas;
  private final ShardLogs logs;
  private final Workers workers;
  private final Executor eventLoop;
  private final Map<Replica, Progress> progresses = new HashMap<>();
  private final Set<Progress> waiting = new LinkedHashSet<>();
  private final Set<Replica> proposing = new HashSet<>();
  private Progress advancing; // null while no step runs
  private Deadline look; // of that step

  /** What a replica has purged since it was opened or has installed a snapshot. */
  private static final class Progress {
    private final Replica replica;
    private final long installs;
    private long purgedIndex = -1;
    private String pin = "";
    private ShardStore.Purge purge; // null between purges
    private long purgingIndex; // of that purge
    private Deadline rest; // null before the first purge

    Progress(Replica replica) {
      this.replica = replica;
      this.installs = replica.log().installs();
    }

    boolean isVoid() {
      return replica.isClosed() || installs != replica.log().installs();
    }
  }

  public ReplicaPurges(Vertx vertx, RaftConfig setup, Messenger messenger, PeerDirectory peers, Replicas replicas,
      ShardLogs logs, Workers workers, Executor eventLoop) {
    this.vertx = vertx;
    this.setup = setup;
    this.messenger = messenger;
    this.peers = peers;
    this.replicas = replicas;
    this.logs = logs;
    this.workers = workers;
    this.eventLoop = eventLoop;
  }

  public void poll(Collection<Replica> open) {
    progresses.values().removeIf(Progress::isVoid);
    for (Replica replica : open) {
      if (!replica.isClosed()) {
        Progress progress = progresses.computeIfAbsent(replica, Progress::new);
        if (progress.purge != null || begin(progress)) {
          waiting.add(progress);
        }
      }
    }
    next();
  }

  /** Begins a purge if one is due, and returns whether it did. */
  private boolean begin(Progress progress) {
    long applied = progress.replica.appliedIndex();
    List<OpenErasure> due = progress.replica.store().erasures().stream()
        .filter(each -> each.purgeIndex() > Math.max(0, progress.purgedIndex) && each.purgeIndex() <= applied).toList();
    if (due.isEmpty()) {
      return false;
    } else if (progress.rest != null && !progress.rest.hasPassed()) {
      progress.pin = progress.pin.isEmpty() ? "the shard's next purge begins within a minute" : progress.pin;
      return false;
    }
    progress.rest = Deadline.after(
        setup.ticker(), Math.min(MAX_INTERVAL_MS, RECLAIMS_PER_INTERVAL * setup.options().getReclaimMs()));
    progress.pin = WORKING;
    progress.purgingIndex = due.stream().mapToLong(OpenErasure::purgeIndex).max().orElseThrow();
    progress.purge = thenAwaitSeeds(progress.replica.log()
        .purge(due.stream().map(OpenErasure::partition).distinct().toList(), progress.purgingIndex));
    return true;
  }

  /** Seeds come last: one that is made after the purge has none of the bytes. */
  private ShardStore.Purge thenAwaitSeeds(ShardStore.Purge ofReplica) {
    return new ShardStore.Purge() {
      private boolean purged;

      @Override
      public String advance() throws IOException {
        String pin = purged ? null : ofReplica.advance();
        purged = pin == null;
        return purged ? pinOfSeeds() : pin;
      }
    };
  }

  private String pinOfSeeds() throws IOException {
    return SeedFolder.list(setup.folder()).stream().findFirst()
        .map(seed -> "a split has made shards/" + seed.path().getFileName()).orElse(null);
  }

  private String pinOfClosed(UUID groupId) throws IOException {
    String pin = pinOfSeeds(); // first, since a seed may become the group's folder meanwhile
    return pin != null ? pin : logs.pinOfClosed(groupId);
  }

  private void next() {
    waiting.removeIf(Progress::isVoid);
    if (advancing == null && !waiting.isEmpty()) {
      Progress progress = waiting.iterator().next();
      advancing = progress;
      look = Deadline.after(setup.ticker(), LOOK_MS);
      workers.call(vertx, progress.purge::advance).onComplete(pin -> eventLoop.execute(() -> {
        advancing = null;
        waiting.remove(progress);
        advanced(progress, pin);
        next();
      }));
    }
  }

  private void advanced(Progress progress, AsyncResult<String> pin) {
    if (progress.isVoid()) {
      return;
    }
    if (pin.failed()) {
      progress.purge = null;
      progress.pin = "the purge has failed, and begins again: " + Failures.messageOf(pin.cause());
      LOG.warn("shard {}: {}", progress.replica.shard(), progress.pin);
    } else if (pin.result() == null) {
      progress.purgedIndex = progress.purgingIndex;
      progress.purge = null;
      progress.pin = "";
    } else {
      progress.pin = pin.result();
      if (progress.pin.equals(ShardLog.NEEDS_ENTRY)) {
        wantEntry(progress);
      }
    }
  }

  /** A request that fails is sent again after the next poll. */
  private void wantEntry(Progress progress) {
    String leader = progress.replica.role().leader();
    BusId node = leader == null ? null : peers.busIdOf(leader);
    if (node != null) {
      messenger.request(node, new WantEntry(progress.replica.shard()), ENTRY_TIMEOUT_MS);
    }
  }

  /** Logs an entry without commands, unless one is in flight. */
  public void logEntry(Inbound<WantEntry> inbound) {
    Replica replica = replicas.led(inbound, inbound.message().shard());
    if (replica == null) {
      return;
    }
    if (replica.mayPropose() && proposing.add(replica)) {
      int level = setup.features().level();
      replica.propose(timeMs -> new CommandBatch(timeMs, List.of()).toBytes(level), () -> proposing.remove(replica));
    }
    inbound.reply(new Ack());
  }

  /** Replies with how far this node has purged a group, also when it has no replica of it. */
  public void report(Inbound<PurgeRequest> inbound) {
    UUID groupId = inbound.message().groupId();
    Progress progress = progresses.get(replicas.of(groupId));
    if (progress != null && !progress.isVoid()) {
      boolean working = progress == advancing && look.hasPassed();
      inbound.reply(new PurgeState(progress.purgedIndex, working ? WORKING : progress.pin));
      return;
    }
    workers.call(vertx, () -> pinOfClosed(groupId))
        .onSuccess(pin -> inbound.reply(pin == null ? new PurgeState(Long.MAX_VALUE, "") : new PurgeState(-1, pin)))
        .onFailure(cause -> inbound.fail(Failures.of(cause)));
  }
}

package io.borough.verticles.shard.split;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.SplitMessages.CheckRoom;
import io.borough.impl.message.SplitMessages.EndSplit;
import io.borough.impl.message.SplitMessages.PrepareSeed;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.chore.Chores;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.replica.LeadershipTransfer;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.statemachine.Untrimmed;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.slf4j.Logger;

/**
 * Takes the {@link SplitStep}s of the shards that this node leads.
 *
 * <p>Thread: the event loop. Bound: one step at a time for each shard.
 *
 * @see "docs/internals/splits.md"
 */
public final class SplitDriver {
  private static final Logger LOG = EscapingLogger.of(SplitDriver.class);
  private static final long ROOM_MS = 10_000; // may be long, since the shard still serves meanwhile
  /** Limits each wait for seeds or the ring. Calls are paused meanwhile, and must not time out. */
  private static final int WAIT_MS = 2_000;
  private static final int TRIM_RECORDS = 4_096; // some milliseconds of the shard's time
  private static final long PAUSE_MS = 3; // between two steps, which leaves the log to requests
  private static final long AGAIN_MS = 100; // after a step that has changed nothing

  private final Messenger messenger;
  private final PeerDirectory peers;
  private final RoutingTable routes;
  private final LeadershipTransfer transfers;
  private final Scheduler scheduler;
  private final Consumer<Replica> stepped;
  private final Chores<Replica> steps = new Chores<>();
  /**
   * What the parent's leader has decided in {@link #outcomeTerm}, or null. If the coordinator does not answer, the
   * leader sends it again, and does not pause the shard for another attempt. A later term decides anew, which is safe
   * because the ring takes only the first outcome of a split.
   */
  private EndSplit outcome;
  private long outcomeTerm;

  /**
   * Creates a driver.
   *
   * @param stepped called after each step; it must call {@link #poll} again
   */
  public SplitDriver(Messenger messenger, PeerDirectory peers, RoutingTable routes, LeadershipTransfer transfers,
      Scheduler scheduler, Consumer<Replica> stepped) {
    this.messenger = messenger;
    this.peers = peers;
    this.routes = routes;
    this.transfers = transfers;
    this.scheduler = scheduler;
    this.stepped = stepped;
  }

  /** Begins the next step of a shard, if this node leads it. */
  public void poll(Replica replica) {
    Ring ring = routes.ring();
    if (ring == null || replica.shard().isSystem() || steps.isRunning(replica) || !replica.mayPropose()) {
      return;
    }
    RingShard row = ring.shard(replica.shard());
    Untrimmed untrimmed = replica.store().untrimmed();
    Arc held = replica.store().arc();
    if (held == null || row == null || !row.groupId().equals(replica.groupId())) {
      return;
    }
    SplitStep step = SplitStep.of(ring, replica.shard(), held, untrimmed, replica.role().term());
    if (step != SplitStep.NONE) {
      steps.run(replica, () -> takeAndPause(step, replica, ring, held, untrimmed)).onComplete(
          paused -> stepped.accept(replica),
          thrown -> LOG.error("Shard {} cannot take the step {} of its split", replica.shard(), step, thrown));
    }
  }

  /** Succeeds after the pause, also when the step has failed. */
  private Future<Void> takeAndPause(SplitStep step, Replica replica, Ring ring, Arc held, Untrimmed untrimmed) {
    long applied = replica.appliedIndex();
    return take(step, replica, ring, held, untrimmed).transform(done -> {
      if (done.failed()) {
        LOG.debug("Shard {}, {} of its split, tries again: {}", replica.shard(), step, done.cause().toString());
      }
      boolean hasAdvanced = done.succeeded() && (step == SplitStep.DECIDE || replica.appliedIndex() > applied);
      return Future.future(paused -> scheduler.after(hasAdvanced ? PAUSE_MS : AGAIN_MS, paused::complete));
    });
  }

  private Future<?> take(SplitStep step, Replica replica, Ring ring, Arc held, Untrimmed untrimmed) {
    int level = routes.featureLevel();
    Arc wanted = untrimmed != null && untrimmed.decided() ? held : ring.arcOf(replica.shard());
    if (step == SplitStep.WIDEN) {
      Probes.reached("a shard takes its arc back after an abandoned split");
      return log(replica, timeMs -> LogEntry.setArc(level, timeMs, wanted));
    } else if (step == SplitStep.TRIM) {
      int records = Probes.limit("the records of a trim's entry", TRIM_RECORDS, 4);
      return log(replica, timeMs -> LogEntry.trim(level, timeMs, wanted, records));
    }
    long term = replica.role().term();
    if (term != outcomeTerm) {
      outcome = null;
      outcomeTerm = term;
    }
    if (outcome != null && outcome.number() == ring.split().number()) {
      return report(outcome);
    } else if (step == SplitStep.END_TERM) {
      return transfers.endTerm(replica, () -> replica.log().stand());
    }
    return step == SplitStep.NARROW ? narrow(replica, ring, level) : decide(replica, ring, untrimmed);
  }

  /** Asks the replicas for room first, so that a split which one of them declines does not pause the shard. */
  private Future<?> narrow(Replica replica, Ring ring, int level) {
    RingSplit split = ring.split();
    return askAll(votersOf(replica, ring), new CheckRoom(replica.shard(), replica.appliedIndex()), ROOM_MS)
        .compose(room -> transfers.awaitOpen(replica).compose(idle -> drainAndNarrow(replica, split, level)),
            cause -> abandon(split, cause));
  }

  private Future<Void> drainAndNarrow(Replica replica, RingSplit split, int level) {
    if (!replica.mayPropose() || !routes.ring().split().isOpen(split.number())) {
      return Future.succeededFuture();
    }
    return transfers
        .endTerm(replica, () -> log(replica, timeMs -> LogEntry.split(level, timeMs, split))
            .compose(ended ->
                replica.isUntrimmed() ? replica.log().stand().otherwiseEmpty() : Future.succeededFuture()))
        .recover(cause -> abandon(split, cause));
  }

  private Future<Void> decide(Replica replica, Ring ring, Untrimmed untrimmed) {
    RingSplit split = ring.split();
    List<RingNode> voters = votersOf(replica, ring);
    return askAll(voters, new PrepareSeed(split, untrimmed.term(), untrimmed.index(), voters), WAIT_MS).compose(
        prepared -> report(
            new EndSplit(split.number(), voters.stream().map(RingNode::nodeId).toList(), "", untrimmed.index())),
        cause -> abandon(split, cause));
  }

  private static List<RingNode> votersOf(Replica replica, Ring ring) {
    return ring.shard(replica.shard()).replicas().stream().map(ring::node).toList();
  }

  /** Fails as soon as one node does, and names that node. */
  private Future<?> askAll(List<RingNode> nodes, WireMessage request, long timeoutMs) {
    return Future.all(nodes.stream().map(node -> {
      BusId busId = peers.busIdOf(node.peerId());
      Future<WireMessage> reply = busId != null ? messenger.request(busId, request, timeoutMs)
          : Future.failedFuture(ErrorCode.NODE_UNREACHABLE.failure("it cannot be reached"));
      return reply.recover(cause -> Future.failedFuture(
          ErrorCode.UNAVAILABLE.failure("node " + node.nodeId() + ": " + Failures.messageOf(cause))));
    }).toList());
  }

  private Future<Void> abandon(RingSplit split, Throwable cause) {
    return report(new EndSplit(split.number(), List.of(), Failures.messageOf(cause)));
  }

  private Future<Void> report(EndSplit end) {
    outcome = end;
    return messenger.<RingReply>request(messenger.busId(), end, WAIT_MS)
        .onSuccess(reply -> routes.setRing(reply.ring())).mapEmpty();
  }

  /** Completes when the entry was applied or has failed. The store tells which. */
  private static Future<Void> log(Replica replica, LongFunction<byte[]> entry) {
    return Future.future(ended -> replica.propose(entry, ended::complete));
  }
}

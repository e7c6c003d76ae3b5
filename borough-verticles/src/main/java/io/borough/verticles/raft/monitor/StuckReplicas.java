package io.borough.verticles.raft.monitor;

import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.server.Elections;
import io.borough.verticles.raft.server.RatisThreads;
import io.borough.verticles.shard.monitor.StallTimer;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RoleSnapshot;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Restarts a replica as a follower when its part in Raft has stopped in a way that the other voters cannot see. Without
 * this a shard could stay without a working leader although a majority of its replicas is intact:
 *
 * <ul>
 *   <li>An error, such as a lack of memory, ends the thread with which Ratis's leader commits entries. Its heartbeats
 *       go on, so that nobody else stands for election.
 *   <li>A leader ignores that a voter is in a later term, because Ratis takes the voter for a new one. Nothing is
 *       committed, and no read answered, when the leader needs this voter.
 *   <li>When a new replica cannot be added, a leader may stop to send to a voter too, for the same reason.
 *   <li>A follower waits for the end of a request that has failed half-way, and never stands for election. Nobody else
 *       can win when its log is the latest.
 *   <li>A candidate cannot store its vote, and Ratis ends its election for good. This replica fails and is reopened.
 * </ul>
 *
 * <p>Ratis takes a voter for a new one after an error in reading the log for that voter.
 *
 * <p>Each {@link ReplicaSymptom} is also shown in normal work, for a moment. It counts when nothing has moved for four
 * election timeouts. A false alarm costs a leader one election, and a follower nothing.
 *
 * <p>Thread: the event loop. Bounds: one open attempt for each group.
 */
public final class StuckReplicas implements GroupMonitor {
  private static final Logger LOG = EscapingLogger.of(StuckReplicas.class);

  private final Vertx vertx;
  private final Messenger messenger;
  private final PeerDirectory peers;
  private final Elections elections;
  private final RatisThreads workers;
  private final Predicate<HostedGroup> readsWait;
  private final long electionTimeoutMs;
  private final StallTimer<HostedGroup> stalls;

  public StuckReplicas(Vertx vertx, Messenger messenger, PeerDirectory peers, Elections elections, RatisThreads workers,
      Predicate<HostedGroup> readsWait, long electionTimeoutMs) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.peers = peers;
    this.elections = elections;
    this.workers = workers;
    this.readsWait = readsWait;
    this.electionTimeoutMs = electionTimeoutMs;
    this.stalls = new StallTimer<>(electionTimeoutMs, 4);
  }

  @Override
  public void poll(Collection<HostedGroup> open) {
    stalls.begin(open, messenger.ticker().nanos());
    for (HostedGroup group : open) {
      ReplicaSymptom symptom = symptomOf(group);
      if (stalls.isStuck(group, symptom)) {
        repair(group, symptom);
      }
    }
  }

  private ReplicaSymptom symptomOf(HostedGroup group) {
    ReplicaSymptom symptom = group.isMember() ? ReplicaSymptom.of(group.division(), electionTimeoutMs) : null;
    RoleSnapshot role = group.role();
    return symptom == null && role.ready() && readsWait.test(group) // perhaps until a majority confirms
        ? new ReplicaSymptom(ReplicaSymptom.Kind.NO_MAJORITY, role.term(), 0) : symptom;
  }

  private void repair(HostedGroup group, ReplicaSymptom symptom) {
    switch (symptom.kind()) {
      case COMMITS_NOTHING -> stepDown(group, symptom, "a majority has written entries that it does not commit");
      case FORGETS_VOTER -> stepDown(group, symptom, "it sends nothing to one of the voters");
      case NO_MAJORITY -> askForLaterTerm(group, symptom);
      case STAYS_CANDIDATE -> run(group, () -> {
        elections.checkCandidate(group.division(), symptom.term());
        return null;
      });
      default -> {
        LOG.warn("Shard {}: a request of the last leader has not ended, and this replica restarts as a follower",
            group.shard());
        begin(group, symptom.term());
      }
    }
  }

  /** A follower that only catches up is in the leader's term. */
  private void askForLaterTerm(HostedGroup group, ReplicaSymptom symptom) {
    for (String peer : group.quorum().current()) {
      BusId busId = peer.equals(group.self()) ? null : peers.busIdOf(peer);
      if (busId != null) {
        messenger.<GroupState>request(busId, new ReplicaRequest(group.shard()), electionTimeoutMs).onSuccess(voter -> {
          if (voter.groupId().equals(group.groupId()) && voter.term() > symptom.term()
              && group.role().term() == symptom.term()) {
            stepDown(group, symptom, peer + " is in the later term " + voter.term());
          }
        });
      }
    }
  }

  private void stepDown(HostedGroup group, ReplicaSymptom symptom, String why) {
    LOG.warn("Shard {}: this leader has stopped to work, and steps down: {}", group.shard(), why);
    begin(group, symptom.term() + 1);
  }

  private void begin(HostedGroup group, long term) {
    run(group, () -> {
      elections.followAnew(group.division(), term);
      return null;
    });
  }

  private void run(HostedGroup group, Callable<Void> repair) {
    if (!stalls.setRepairing(group, true)) {
      return;
    }
    workers.call(vertx, repair)
        .onFailure(failure -> LOG.warn("Shard {}: the replica does not restart as a follower: {}", group.shard(),
            failure.toString()))
        .onComplete(ended -> stalls.setRepairing(group, false));
  }
}

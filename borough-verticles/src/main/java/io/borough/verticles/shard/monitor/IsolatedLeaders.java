package io.borough.verticles.shard.monitor;

import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.replica.LeadershipTransfer;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Transfers leaderships away from this node when Raft reaches the other voters and the event bus does not: Raft keeps
 * such a leader, but callers do not reach it, and it can confirm no read.
 *
 * <p>While this node leads, it asks each voter of its shards for a reply over the bus, with one small message for all
 * shards. A shard is transferred when no majority has replied for two election timeouts, to the first voter that takes
 * it over. A shard with two voters stays: neither of them is reached better than the other.
 *
 * <p>Thread: the event loop. Bounds: one open question for each voter.
 */
public final class IsolatedLeaders {
  private static final Logger LOG = EscapingLogger.of(IsolatedLeaders.class);
  private static final long TRANSFER_MS = 2_000;
  /** 10 s: when the bus has failed between all nodes, no transfer helps. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Messenger messenger;
  private final PeerDirectory peers;
  private final LeadershipTransfer transfers;
  private final long electionTimeoutMs;
  private final StallTimer<String> silences; // by peer id; since the voter replied last
  private final Set<String> asked = new HashSet<>(); // peer ids of voters that have not replied yet
  private final Map<Replica, Attempts> attempts = new HashMap<>();
  private long askedNanos;

  public IsolatedLeaders(Messenger messenger, PeerDirectory peers, LeadershipTransfer transfers,
      long electionTimeoutMs) {
    this.messenger = messenger;
    this.peers = peers;
    this.transfers = transfers;
    this.electionTimeoutMs = electionTimeoutMs;
    this.silences = new StallTimer<>(electionTimeoutMs, 2);
    this.askedNanos = messenger.ticker().nanos();
  }

  /** Asks the voters, and transfers the shards of which too few have replied. */
  public void poll(Collection<Replica> open) {
    long now = messenger.ticker().nanos();
    List<Replica> led = open.stream().filter(replica -> replica.role().ready() && replica.isMember()).toList();
    attempts.keySet().retainAll(open);
    Set<String> voters = new HashSet<>();
    led.forEach(replica -> replica.peers().stream().filter(peer -> !peer.equals(replica.self()))
        .forEach(voters::add));
    silences.begin(voters, now);
    if (now - askedNanos >= TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs) / 2) {
      askedNanos = now;
      voters.forEach(this::ask);
    }
    led.stream().filter(replica -> isIsolated(replica, now)).forEach(replica -> transfer(replica, now));
  }

  private void ask(String voter) {
    BusId busId = peers.busIdOf(voter);
    if (busId != null && asked.add(voter)) {
      messenger.<TermsConfirmed>request(busId, new ConfirmTerms(List.of()), electionTimeoutMs)
          .onSuccess(reply -> silences.restart(voter, messenger.ticker().nanos()))
          .onComplete(ended -> asked.remove(voter));
    }
  }

  private boolean isIsolated(Replica replica, long now) {
    Attempts before = attempts.get(replica);
    return replica.peers().size() > 2 && !replica.isRetiring()
        && (before == null || before.haveEndedFor(PAUSE_NANOS, now)) && !reachesMajority(replica, now);
  }

  private boolean reachesMajority(Replica replica, long now) {
    return replica.quorum().isMajority(peer -> peer.equals(replica.self()) || hasReplied(peer, now));
  }

  private boolean hasReplied(String voter, long now) {
    return !silences.hasExpired(voter, now);
  }

  private void transfer(Replica replica, long now) {
    List<String> reached = Successors.withMajority(replica.log(), electionTimeoutMs);
    if (reached.isEmpty()) {
      return; // the others elect a leader by themselves, or could neither elect one nor commit
    }
    Attempts own = attempts.computeIfAbsent(replica, first -> new Attempts());
    own.open = true;
    LeadershipTransfer.toFirstOf(Successors.inTurn(reached, peer -> hasReplied(peer, now), own.last),
            transferee -> transfer(replica, transferee, own))
        .onFailure(failure -> LOG.warn("Shard {}: this node stays the leader: {}", replica.shard(), failure.toString()))
        .onComplete(ended -> {
          own.open = false;
          own.endedNanos = messenger.ticker().nanos();
        });
  }

  private Future<Void> transfer(Replica replica, String transferee, Attempts own) {
    if (!replica.role().ready() || reachesMajority(replica, messenger.ticker().nanos())) {
      return Future.succeededFuture(); // another voter leads after all, or the bus is back
    }
    Probes.reached("a leader that only Raft reaches hands over");
    own.last = transferee;
    LOG.warn("Shard {}: only Raft reaches a majority of the voters, and this node transfers the leadership to {}",
        replica.shard(), own.last);
    return transfers.to(replica, transferee, TRANSFER_MS).onFailure(failure ->
        LOG.warn("Shard {}: {} does not take the leadership over: {}", replica.shard(), transferee,
            failure.toString()));
  }

  /** The attempts to transfer one shard. */
  private static final class Attempts {
    private String last = ""; // the peer id of the voter that was tried last
    private boolean open;
    private long endedNanos;

    boolean haveEndedFor(long nanos, long now) {
      return !open && now - endedNanos > nanos;
    }
  }
}

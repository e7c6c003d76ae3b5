package io.borough.verticles.shard.monitor;

import io.borough.impl.async.Ticker;
import io.borough.impl.probe.Probes;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.replica.LeadershipTransfer;
import io.borough.verticles.shard.replica.Replica;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Transfers leaderships away from this node when Raft keeps it as the leader, but callers do not reach it over the bus.
 * While this node leads, it pings the other nodes, once for all shards. It transfers a shard in two cases, each of
 * which must have lasted for two election timeouts:
 *
 * <ul>
 *   <li>No majority of the voters replies, so this node can confirm no read. The shard goes to the first voter that
 *       Raft reaches and that takes it over. A shard with two voters stays: neither is reached better than the other.
 *   <li>A node does not reply, and a voter reaches that node. The shard goes to such a voter if the voter also reaches
 *       every node that this one reaches. Each such transfer adds callers, so the leadership comes to rest.
 * </ul>
 *
 * <p>Thread: the event loop. Bounds: six open pings for each node, and one open question for each voter.
 */
public final class IsolatedLeaders {
  private static final Logger LOG = EscapingLogger.of(IsolatedLeaders.class);
  private static final long TRANSFER_MS = 2_000;
  /** 10 s: each attempt holds up writes, and when the bus has failed between all nodes, no transfer helps. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Reachability reach;
  private final Ticker ticker;
  private final LeadershipTransfer transfers;
  private final long electionTimeoutMs;
  private final StallTimer<String> silences; // by peer id; since the node replied last
  private final StallTimer<Replica> brokenLinks; // since a voter has reached a node that this one misses
  private final Set<String> asked = new HashSet<>(); // peer ids of voters that are pinging the missed nodes
  private final Map<String, List<String>> reachedByVoter = new HashMap<>(); // of the missed nodes
  private final Map<Replica, Attempts> attempts = new HashMap<>();
  private long pingedNanos;

  private enum Cause { NO_MAJORITY, BROKEN_LINK }

  public IsolatedLeaders(Reachability reach, LeadershipTransfer transfers) {
    this.reach = reach;
    this.ticker = reach.messenger().ticker();
    this.transfers = transfers;
    this.electionTimeoutMs = reach.electionTimeoutMs();
    this.silences = new StallTimer<>(electionTimeoutMs, 2);
    this.brokenLinks = new StallTimer<>(electionTimeoutMs, 2);
    this.pingedNanos = ticker.nanos();
  }

  /** Pings the nodes, and transfers the shards that another voter would serve better. */
  public void poll(Collection<Replica> open) {
    long now = ticker.nanos();
    List<Replica> led = open.stream().filter(replica -> replica.role().ready() && replica.isMember()).toList();
    attempts.keySet().retainAll(open);
    Set<String> nodes = new TreeSet<>();
    led.forEach(replica -> nodes.addAll(reach.nodesOf(replica)));
    silences.begin(nodes, now);
    brokenLinks.begin(led, now);
    List<String> missed = nodes.stream().filter(node -> isMissed(node, now)).toList();
    reachedByVoter.keySet().removeIf(voter -> missed.isEmpty() || missed.contains(voter) || !nodes.contains(voter));
    if (now - pingedNanos >= TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs) / 2) {
      pingedNanos = now;
      nodes.forEach(this::ping);
      reach.pingDistrusted();
      if (!missed.isEmpty()) {
        led.stream().flatMap(replica -> replica.peers().stream()).distinct()
            .filter(voter -> nodes.contains(voter) && !missed.contains(voter)).forEach(voter -> ask(voter, missed));
      }
    }
    led.forEach(replica -> check(replica, now));
  }

  /** Pings overlap, so that neither a busy link nor one lost ping makes a node seem silent. */
  private void ping(String node) {
    reach.ping(node, 2 * electionTimeoutMs).onSuccess(replied -> {
      if (replied) {
        silences.restart(node, ticker.nanos());
      }
    });
  }

  private void ask(String voter, List<String> missed) {
    if (asked.add(voter)) {
      reach.reachedBy(voter, missed).otherwise(List.of()).onSuccess(nodes -> {
        asked.remove(voter);
        reachedByVoter.put(voter, nodes);
      });
    }
  }

  private void check(Replica replica, long now) {
    List<String> better = betterConnected(replica, now);
    brokenLinks.observe(replica, better.isEmpty() ? null : Cause.BROKEN_LINK);
    if (replica.peers().size() > 2 && !reachesMajority(replica, now)) {
      attempt(replica, Cause.NO_MAJORITY, Successors.withOwnVote(replica.log(), electionTimeoutMs),
          voter -> leaveMinority(replica, voter));
    } else if (brokenLinks.hasExpired(replica, now)) {
      attempt(replica, Cause.BROKEN_LINK, better, voter -> leaveBrokenLink(replica, voter));
    }
  }

  /** Returns the voters that reach a node which this one misses, and that could serve the same requests. */
  private List<String> betterConnected(Replica replica, long now) {
    return replica.peers().stream()
        .filter(voter -> reachedByVoter.getOrDefault(voter, List.of()).stream()
            .anyMatch(node -> isMissed(node, now) && reach.nodesOf(replica).contains(node)))
        .filter(voter -> replica.log().hasReplied(voter, electionTimeoutMs))
        .filter(voter -> !reach.peers().lacksActorsOf(voter, replica.self()))
        .toList();
  }

  private boolean isMissed(String node, long now) {
    return silences.stalledMs(node, now) > electionTimeoutMs;
  }

  private boolean reachesMajority(Replica replica, long now) {
    return replica.quorum().isMajority(peer -> peer.equals(replica.self()) || hasReplied(peer, now));
  }

  private boolean hasReplied(String voter, long now) {
    return !silences.hasExpired(voter, now);
  }

  /** Tries some voters in turn, unless an attempt is open, or one for the same cause has ended a short while ago. */
  private void attempt(Replica replica, Cause cause, List<String> voters, Function<String, Future<Void>> transfer) {
    long now = ticker.nanos();
    Attempts before = attempts.get(replica);
    if (voters.isEmpty() || replica.isRetiring() || before != null && !before.allow(cause, now)) {
      return;
    }
    Attempts own = attempts.computeIfAbsent(replica, first -> new Attempts());
    own.open = true;
    Function<String, Future<Void>> tryOne = voter -> {
      own.last = voter;
      return transfer.apply(voter).onFailure(failure ->
          LOG.warn("Shard {}: {} does not take the leadership over: {}", replica.shard(), voter, failure.toString()));
    };
    LeadershipTransfer.toFirstOf(Successors.inTurn(voters, voter -> hasReplied(voter, now), own.last), tryOne)
        .onFailure(failure -> LOG.warn("Shard {}: this node stays the leader: {}", replica.shard(), failure.toString()))
        .onComplete(ended -> {
          own.open = false;
          own.paused = ended.succeeded() && cause == Cause.BROKEN_LINK ? null : cause;
          own.endedNanos = ticker.nanos();
        });
  }

  private Future<Void> leaveMinority(Replica replica, String voter) {
    if (!replica.role().ready() || reachesMajority(replica, ticker.nanos())) {
      return Future.succeededFuture(); // another voter leads after all, or the bus is back
    }
    Probes.reached("a leader that only Raft reaches hands over");
    LOG.warn("Shard {}: only Raft reaches a majority of the voters, and this node transfers the leadership to {}",
        replica.shard(), voter);
    return transfers.to(replica, voter, TRANSFER_MS);
  }

  private Future<Void> leaveBrokenLink(Replica replica, String voter) {
    return reach.requireSameReach(replica, voter).compose(same -> {
      if (!replica.role().ready() || !betterConnected(replica, ticker.nanos()).contains(voter)) {
        return Future.succeededFuture(); // another voter leads after all, or the link is back
      }
      Probes.reached("a leader hands over to a voter that reaches more nodes");
      LOG.warn("Shard {}: this node cannot reach {}, and transfers the leadership to {}, which can", replica.shard(),
          reachedByVoter.get(voter), voter);
      reach.distrust(reachedByVoter.get(voter));
      return transfers.to(replica, voter, TRANSFER_MS);
    });
  }

  /** The attempts to transfer one shard. */
  private static final class Attempts {
    private String last = ""; // the peer id of the voter that was tried last
    private boolean open;
    private Cause paused; // for which the next attempt waits, or null
    private long endedNanos;

    boolean allow(Cause cause, long now) {
      return !open && (cause != paused || now - endedNanos > PAUSE_NANOS);
    }
  }
}

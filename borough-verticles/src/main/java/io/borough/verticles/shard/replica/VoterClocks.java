package io.borough.verticles.shard.replica;

import io.borough.impl.async.NodeClock;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.shard.time.TermClock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What the clocks of the other voters said last, for all groups of this node. Asks before this node leads anything, so
 * that a new leader can set its clock at once.
 *
 * <p>A clock is kept as its distance from this node's monotonic clock, which stays right for as long as both run: also
 * that of a voter that has died. Thread: the event loop asks, and any thread may read the clocks. Bound: the peers of
 * the open groups.
 */
public final class VoterClocks {
  /** 1,000 ms: healthy clocks differ by less. */
  public static final long MAX_DIFFERENCE_MS = 1_000;

  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long RETIME_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long TIMEOUT_MS = 1_000; // the answer's way is an error of the clock
  private static final long MS = 1_000_000;
  private static final long RECENT_NANOS = 3 * ASK_NANOS;
  private static final long ROUNDING_MS = 2; // of two distances, each between two clocks in whole milliseconds

  private final Messenger messenger;
  private final PeerDirectory peers;
  private final NodeClock node;
  private final Map<String, Long> distances = new ConcurrentHashMap<>(); // in ms
  private final Map<String, Bounds> bounds = new ConcurrentHashMap<>();
  private final Map<String, Long> askedNanos = new ConcurrentHashMap<>();
  private final Map<String, Long> answeredNanos = new ConcurrentHashMap<>();
  private final Map<String, Long> roundTrips = new ConcurrentHashMap<>(); // the shortest, in nanoseconds
  private long retimedNanos;

  /** The distances that a clock may have by its answers, each of which it gave at some time during a round trip. */
  private record Bounds(long leastMs, long mostMs) {
    /** Narrows the bounds by a later answer, or replaces them if the clock has moved. */
    Bounds then(Bounds later) {
      Bounds both = new Bounds(Math.max(leastMs, later.leastMs), Math.min(mostMs, later.mostMs));
      return both.leastMs <= both.mostMs ? both : later;
    }

    /** Returns by how much a distance is above the bounds, negative when it is below them. */
    long excessOf(long distanceMs) {
      return distanceMs > mostMs ? distanceMs - mostMs : Math.min(0, distanceMs - leastMs);
    }

    boolean contain(long distanceMs) {
      return leastMs - ROUNDING_MS <= distanceMs && distanceMs <= mostMs + ROUNDING_MS;
    }
  }

  public VoterClocks(Messenger messenger, PeerDirectory peers, NodeClock node) {
    this.messenger = messenger;
    this.peers = peers;
    this.node = node;
    this.retimedNanos = messenger.ticker().nanos();
  }

  /** Asks the voters of these groups for their clocks, each once in a while. */
  public void poll(Collection<Replica> replicas) {
    Set<String> wanted = new HashSet<>();
    for (Replica replica : replicas) {
      wanted.addAll(replica.peers());
      wanted.remove(replica.self());
    }
    distances.keySet().retainAll(wanted);
    bounds.keySet().retainAll(wanted);
    askedNanos.keySet().retainAll(wanted);
    answeredNanos.keySet().retainAll(wanted);
    roundTrips.keySet().retainAll(wanted);
    wanted.forEach(this::ask);
  }

  private void ask(String peer) {
    long nanos = messenger.ticker().nanos();
    Long last = askedNanos.get(peer);
    BusId busId = peers.busIdOf(peer);
    if (busId == null || last != null && nanos - last < ASK_NANOS) {
      return;
    }
    askedNanos.put(peer, nanos);
    long sentMs = node.nanos() / MS;
    messenger.<TermsConfirmed>request(busId, new ConfirmTerms(List.of()), TIMEOUT_MS).onComplete(reply -> {
      long gotMs = node.nanos() / MS;
      if (reply.failed() || gotMs - sentMs > TIMEOUT_MS) { // a pause, or a test that has advanced the clock
        askedNanos.remove(peer, nanos);
      } else if (reply.result().nowMs() > 0) { // nodes of the former version do not say it
        bounds.merge(peer, new Bounds(reply.result().nowMs() - gotMs, reply.result().nowMs() - sentMs), Bounds::then);
        distances.put(peer, distanceOf(distances.get(peer), reply.result().nowMs(), sentMs, gotMs));
        answeredNanos.put(peer, messenger.ticker().nanos());
        roundTrips.merge(peer, messenger.ticker().nanos() - nanos, Math::min);
      }
    });
  }

  /**
   * Returns how far this node's wall clock is certainly ahead of the voters' clocks, negative when it is behind. Only
   * the voters that have answered recently count, and a slow answer makes no clock seem wrong.
   */
  public long ownAheadMs() {
    long ownMs = node.wallMs() - node.nanos() / MS;
    long nowNanos = messenger.ticker().nanos();
    List<Long> leads = new ArrayList<>();
    bounds.forEach((peer, measured) -> {
      Long answered = answeredNanos.get(peer);
      if (answered != null && nowNanos - answered < RECENT_NANOS) {
        leads.add(measured.excessOf(ownMs));
      }
    });
    return aheadOfMedianMs(leads);
  }

  /**
   * Returns how far a clock is ahead of the median of itself and others. Of two middle clocks the farther one counts:
   * if two clocks differ, or two pairs, each of them may be the wrong one.
   *
   * @param leads how far the clock is ahead of each of the others
   */
  static long aheadOfMedianMs(List<Long> leads) {
    List<Long> sorted = Stream.concat(Stream.of(0L), leads.stream()).sorted().toList();
    long lower = sorted.get((sorted.size() - 1) / 2);
    long upper = sorted.get(sorted.size() / 2);
    return Math.abs(lower) > Math.abs(upper) ? lower : upper;
  }

  /**
   * Returns the shortest time in which a majority, with this node, has answered. An unknown time counts as 0.
   *
   * <p>The few answers to {@link #poll} may all have waited for a cold or busy node, so that a fast network seems slow.
   * While this is called, round trips of a millisecond or more are therefore timed again at short intervals.
   */
  long roundTripNanos(Collection<String> voters) {
    long nanos = messenger.ticker().nanos();
    if (nanos - retimedNanos >= RETIME_NANOS) {
      retimedNanos = nanos;
      voters.forEach(voter -> retime(voter, nanos));
    }
    return voters.stream().mapToLong(voter -> roundTrips.getOrDefault(voter, 0L)).sorted().skip(voters.size() / 2)
        .findFirst().orElse(0);
  }

  private void retime(String voter, long sentNanos) {
    BusId busId = roundTrips.getOrDefault(voter, 0L) < MS ? null : peers.busIdOf(voter);
    if (busId != null) {
      messenger.request(busId, new ConfirmTerms(List.of()), TIMEOUT_MS).onSuccess(reply ->
          roundTrips.computeIfPresent(voter, (same, least) -> Math.min(least, messenger.ticker().nanos() - sentNanos)));
    }
  }

  /** Returns a clock's distance. The known one stays if the answer fits it, because a slow answer tells less. */
  static long distanceOf(Long knownMs, long saidMs, long sentMs, long gotMs) {
    boolean fits = knownMs != null && saidMs - gotMs <= knownMs && knownMs <= saidMs - sentMs;
    return fits ? knownMs : saidMs - (sentMs + (gotMs - sentMs) / 2);
  }

  /** The clocks of a replica's voters, whoever they are at the time of a question. */
  record OfReplica(VoterClocks clocks, Replica replica) implements TermClock.Voters {
    @Override
    public Long medianMs() {
      Collection<String> voters = replica.peers();
      long wallMs = clocks.node.wallMs(); // only once, because the clock may step before a second reading
      if (clocks.confirmOwnClock(wallMs, voters, replica.self())) {
        return wallMs; // which has no error of measurement
      }
      return medianOf(clocks.known(voters, replica.self()), voters.size());
    }

    @Override
    public List<Long> knownMs() {
      return clocks.known(replica.peers(), replica.self());
    }

    @Override
    public int count() {
      return replica.peers().size();
    }
  }

  /** Returns whether a majority's clocks equal this node's, as exactly as they were measured. */
  private boolean confirmOwnClock(long wallMs, Collection<String> voters, String self) {
    long ownMs = wallMs - node.nanos() / MS;
    int confirming = 0;
    for (String voter : voters) {
      Bounds measured = bounds.get(voter);
      if (voter.equals(self) || measured != null && measured.contain(ownMs)) {
        confirming++;
      }
    }
    return confirming > voters.size() / 2;
  }

  private List<Long> known(Collection<String> voters, String self) {
    List<Long> known = new ArrayList<>(voters.size());
    for (String voter : voters) {
      Long distance = distances.get(voter);
      if (voter.equals(self)) {
        known.add(node.wallMs());
      } else if (distance != null) {
        known.add(node.nanos() / MS + distance);
      }
    }
    return known;
  }

  /**
   * Returns the median of clocks, or null when less than a majority is known. The clocks that could be the median of
   * all must agree: when one of two clocks is wrong, or two of three known ones among five, nobody knows which.
   */
  public static Long medianOf(Collection<Long> known, int voters) {
    if (known.isEmpty() || known.size() <= voters / 2) {
      return null;
    }
    List<Long> sorted = known.stream().sorted().toList();
    int upper = Math.max(known.size() / 2, (voters - 1) / 2);
    long differenceMs = sorted.get(upper) - sorted.get(known.size() - 1 - upper);
    return differenceMs > MAX_DIFFERENCE_MS ? null : sorted.get((known.size() - 1) / 2);
  }
}

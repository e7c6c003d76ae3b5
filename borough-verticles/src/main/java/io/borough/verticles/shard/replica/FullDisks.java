package io.borough.verticles.shard.replica;

import io.borough.impl.async.Ticker;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.DiskFull;
import io.borough.impl.message.RaftMessages.FullReplica;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.shard.read.Quorum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Knows which nodes' disks are full, so that a leader takes no write that a majority could not log. Such a write would
 * wait until its deadline, and its entry would take the last space of the disks. Where a live majority has space, the
 * leader takes writes, and sends no entries to the followers without space: their logs would grow until the disk
 * refuses. Such a follower gets entries again when the shard has become smaller than its replica, since it needs the
 * removals to free space.
 *
 * <p>A node whose disk is full tells the leaders of its groups about once a second. One that is silent for three
 * seconds has space again, or is dead, which the leader notices otherwise. Thread: the event loop, but for
 * {@link #isHeldBack}. Bound: one entry for each node of the cluster, and one for each group.
 */
public final class FullDisks {
  static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Messenger messenger;
  private final PeerDirectory peers;
  private final Ticker ticker;
  private final Map<BusId, Report> reports = new HashMap<>();
  private final Map<UUID, Set<String>> heldBack = new ConcurrentHashMap<>(); // by group

  private record Report(DiskFull disk, long atNanos) {}

  /** Creates a record without full disks. */
  public FullDisks(Messenger messenger, PeerDirectory peers, Ticker ticker) {
    this.messenger = messenger;
    this.peers = peers;
    this.ticker = ticker;
  }

  /** Tells the leaders of these groups when this node's disk is full. */
  public void tell(DiskSpaceGuard own, Collection<Replica> replicas) {
    if (!own.isFull()) {
      return;
    }
    Map<BusId, List<FullReplica>> byLeader = new HashMap<>();
    for (Replica replica : replicas) {
      String leader = replica.role().leader();
      if (leader != null && !leader.equals(replica.self())) {
        byLeader.computeIfAbsent(peers.busIdOf(leader), busId -> new ArrayList<>()).add(
            new FullReplica(replica.groupId(), replica.appliedIndex(), replica.log().footprint().tableBytes()));
      }
    }
    byLeader.remove(null); // not on the bus
    byLeader.forEach((leader, full) -> messenger.send(leader, new DiskFull(own.bytes(), full)));
  }

  /** Notes that the disk of the message's sender is full. */
  public void note(Inbound<DiskFull> message) {
    forgetOld();
    reports.put(message.from(), new Report(message.message(), ticker.nanos()));
    message.reply(new Ack()); // for a sender that asks
  }

  private void forgetOld() {
    long now = ticker.nanos();
    reports.values().removeIf(report -> now - report.atNanos() > VALID_NANOS);
  }

  /** Returns false when no group is blocked, which a write finds out without collecting its group's voters. */
  public boolean hasReports() {
    return !reports.isEmpty();
  }

  /** Returns whether the disk of any of these voters is full. */
  public boolean includesFull(Quorum voters) {
    return !full(voters).isEmpty();
  }

  /**
   * Returns whether a group cannot log a write, although its leader may have space: some of its voters have full disks,
   * and the others that have replied to the leader are no majority.
   *
   * @param isLive whether a voter is the leader, or has replied to it lately
   */
  public boolean blocks(Quorum voters, Predicate<String> isLive) {
    return blocks(voters, isLive, full(voters));
  }

  private static boolean blocks(Quorum voters, Predicate<String> isLive, Set<String> full) {
    return !full.isEmpty() && !voters.isMajority(voter -> !full.contains(voter) && isLive.test(voter));
  }

  /** Returns whether a group cannot even log a removal. A node of an earlier build does not say what it has left. */
  public boolean blocksRemovals(Quorum voters, Predicate<String> isLive) {
    return blocks(voters, isLive, reporting(voters,
        disk -> !disk.replicas().isEmpty() && disk.freeBytes() < DiskSpaceGuard.MIN_REMOVAL_BYTES));
  }

  /** Returns the voters whose disks are full. */
  private Set<String> full(Quorum voters) {
    return reporting(voters, disk -> true);
  }

  private Set<String> reporting(Quorum voters, Predicate<DiskFull> test) {
    if (reports.isEmpty()) {
      return Set.of();
    }
    forgetOld();
    Set<String> full = voters.all();
    full.removeIf(voter -> {
      BusId busId = peers.busIdOf(voter);
      return busId == null || !reports.containsKey(busId) || !test.test(reports.get(busId).disk());
    });
    return full;
  }

  /**
   * Decides which followers of a group get no entries for now. None is held back when the others that have space and
   * can log entries now are no majority. Writes in flight must then still come to an end. A new leader's first entry
   * and changes of the configuration must be committed, or the shard would have no leader and no way out.
   *
   * @param keepsUp whether a voter is the leader, or follows it closely
   * @param own of this node's replica
   */
  public void poll(UUID group, Quorum voters, Predicate<String> keepsUp, ShardLog.Footprint own) {
    Set<String> full = full(voters);
    if (full.isEmpty() || blocks(voters, keepsUp, full)) {
      heldBack.remove(group);
    } else {
      full.removeIf(voter -> gainsRoom(group, voter, own));
      Probes.reached("a follower with a full disk is held back");
      heldBack.put(group, full);
    }
  }

  /** Forgets the followers of all groups but these, which are open, and the reports that are too old. */
  public void retain(Stream<UUID> open) {
    forgetOld(); // a node without replicas reads no report
    if (!heldBack.isEmpty()) {
      heldBack.keySet().retainAll(open.collect(Collectors.toSet()));
    }
  }

  private boolean gainsRoom(UUID group, String voter, ShardLog.Footprint own) {
    Report report = reports.get(peers.busIdOf(voter));
    return report != null && report.disk().replicas().stream()
        .anyMatch(replica -> replica.groupId().equals(group) && own.makesRoomFor(replica, report.disk().freeBytes()));
  }

  /** Returns whether a follower gets no entries for now. Any thread. */
  public boolean isHeldBack(UUID group, String peerId) {
    return heldBack.getOrDefault(group, Set.of()).contains(peerId);
  }
}

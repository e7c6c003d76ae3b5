package io.borough.verticles.simulation.log;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.simulation.log.RaftDisk.Entry;
import io.borough.verticles.simulation.log.RaftDisk.Position;
import io.borough.verticles.simulation.log.RaftDisk.Snapshot;
import io.borough.verticles.simulation.log.RaftMember.Progress;
import io.vertx.core.Completable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** One term of a leader: it replicates and commits entries, and changes the voters. */
final class RaftLeader {
  private static final int MAX_BATCH = 64;
  private static final int CATCH_UP_GAP = 20; // entries that a new voter may lack

  private final RaftMember member;
  private final RaftDisk disk;
  private final long term;
  private final long electedMs;
  private final Map<String, Follower> followers = new TreeMap<>();
  private Change change; // null while none is open

  private record Change(List<String> voters, long beganMs, Completable<Void> done) {}

  private static final class Follower {
    private int sentIndex;
    private int matchIndex = -1;
    private int commitIndex = -1;
    private long repliedMs = Integer.MIN_VALUE;
  }

  RaftLeader(RaftMember member) {
    this.member = member;
    this.disk = member.disk;
    this.term = disk.term;
    this.electedMs = member.nowMs();
  }

  /** Appends the term's first entry. As in Ratis, that is a configuration which ends an open transition. */
  void begin() {
    configure(member.quorum().current(), List.of());
    member.after(member.timeouts(0.4, 0.5), this::heartbeat);
  }

  void end() {
    endChange(ErrorCode.NOT_LEADER.failure("the leader of term " + term + " has stepped down"));
  }

  private void heartbeat() {
    if (member.leading() != this) {
      return;
    }
    if (!hasMajority(member.timeouts(1.5, 3))) {
      member.follow(null);
      return;
    }
    followers.forEach(this::send);
    advance();
    member.after(member.timeouts(0.4, 0.5), this::heartbeat);
  }

  void append(byte[] content) {
    disk.entries.add(new Entry(term, content, member.quorum()));
    replicate();
  }

  private void configure(List<String> current, List<String> previous) {
    Quorum quorum = new Quorum(current, previous, disk.entries.size());
    followers.keySet().retainAll(quorum.all()); // so a removed voter is not told
    addFollowers(quorum.all());
    disk.entries.add(new Entry(term, null, quorum));
    replicate();
  }

  private void addFollowers(Collection<String> peers) {
    for (String peer : peers) {
      if (!peer.equals(member.self) && !sendsTo(peer)) {
        Follower follower = new Follower();
        follower.sentIndex = disk.lastIndex();
        followers.put(peer, follower);
      }
    }
  }

  private void replicate() {
    followers.forEach(this::send);
    advance();
  }

  /** Sends the next entries without waiting for earlier replies. The follower refuses what comes after a gap. */
  private void send(String peer, Follower follower) {
    int previous = follower.sentIndex;
    Function<RaftMember, Progress> request;
    boolean isHeldBack = member.machine.holdsBack(peer);
    if (previous + 1 < disk.firstIndex && !isHeldBack) {
      Snapshot snapshot = disk.snapshot;
      follower.sentIndex = snapshot.index();
      request = other -> other.install(member.self, term, snapshot);
    } else {
      int count = isHeldBack ? 0 : 1 + member.group.random.nextInt(MAX_BATCH);
      follower.sentIndex = Math.min(disk.lastIndex(), previous + count);
      Position after = new Position(disk.termAt(previous), previous);
      List<Entry> entries = List.copyOf(disk.entries.subList(previous + 1, follower.sentIndex + 1));
      int commitIndex = member.commitIndex();
      request = other -> other.append(member.self, term, after, entries, commitIndex);
    }
    member.group.request(member, peer, request, progress -> replied(peer, follower, progress));
  }

  private void replied(String peer, Follower follower, Progress progress) {
    member.observe(progress.term());
    if (member.leading() != this || followers.get(peer) != follower) {
      return;
    }
    follower.repliedMs = member.nowMs();
    follower.commitIndex = progress.commitIndex();
    if (progress.accepted()) {
      follower.matchIndex = Math.max(follower.matchIndex, progress.index());
      follower.sentIndex = Math.max(follower.sentIndex, progress.index());
    } else {
      follower.sentIndex = progress.index();
    }
    if (follower.sentIndex < disk.lastIndex() && !member.machine.holdsBack(peer)) {
      send(peer, follower);
    }
    advance();
  }

  /** Commits the entries of this term that a majority has, and takes the next step of a change. */
  private void advance() {
    for (int index = disk.lastIndex(); index > member.commitIndex() && disk.termAt(index) == term; index--) {
      int needed = index;
      if (member.quorum().isMajority(voter -> has(voter, needed))) {
        member.commit(index);
      }
    }
    if (change != null && member.quorum().index() <= member.commitIndex()) {
      advanceChange(member.quorum());
    }
  }

  /** Lets a new voter catch up, and then commits the joint configuration and the new one. */
  void changeVoters(Quorum expected, List<String> next, Completable<Void> done) {
    if (change != null) {
      done.fail(ErrorCode.UNAVAILABLE.failure("another change of the voters is open"));
    } else if (!Set.copyOf(member.quorum().current()).equals(Set.copyOf(expected.current()))) {
      done.fail(ErrorCode.STALE_EPOCH.failure("the voters are " + member.quorum().current()));
    } else {
      change = new Change(next, member.nowMs(), done);
      addFollowers(next);
      replicate();
    }
  }

  private void advanceChange(Quorum committed) {
    List<String> added = change.voters().stream().filter(voter -> !committed.current().contains(voter)).toList();
    long needed = Math.max(committed.index(), member.commitIndex() - CATCH_UP_GAP);
    long patienceMs = member.options.getCatchUpTimeoutMs();
    if (!committed.previous().isEmpty()) {
      configure(committed.current(), List.of());
    } else if (added.isEmpty() && committed.current().size() == change.voters().size()) {
      member.trace("has the voters " + committed.current());
      endChange(null);
      if (!member.isVoter()) {
        member.close();
      }
    } else if (added.stream().allMatch(voter -> has(voter, needed))) {
      configure(change.voters(), committed.current());
    } else if (member.nowMs() - change.beganMs() > patienceMs && !hasReplied(added.get(0), patienceMs)) {
      added.forEach(followers::remove);
      endChange(ErrorCode.UNAVAILABLE.failure(added + " does not catch up"));
    }
  }

  private void endChange(BoroughException failure) {
    Change ended = change;
    change = null;
    if (ended != null) {
      ended.done().complete(null, failure);
    }
  }

  boolean sendsTo(String peer) {
    return followers.containsKey(peer);
  }

  /** Returns whether a peer has confirmed an entry. */
  boolean has(String peer, long index) {
    return peer.equals(member.self) || sendsTo(peer) && followers.get(peer).matchIndex >= index;
  }

  boolean hasReplied(String peer, long withinMs) {
    return sendsTo(peer) && member.nowMs() - followers.get(peer).repliedMs <= withinMs;
  }

  boolean hasMajority(long withinMs) {
    return member.nowMs() - electedMs < withinMs
        || member.quorum().isMajority(voter -> voter.equals(member.self) || hasReplied(voter, withinMs));
  }

  OptionalLong commitIndexOf(String peer) {
    return sendsTo(peer) ? OptionalLong.of(followers.get(peer).commitIndex) : OptionalLong.empty();
  }
}

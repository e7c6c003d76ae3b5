package io.borough.verticles.simulation.log;

import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.NodeId;
import io.borough.options.RaftOptions;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RoleSnapshot;
import io.borough.verticles.simulation.log.RaftDisk.Entry;
import io.borough.verticles.simulation.log.RaftDisk.Position;
import io.borough.verticles.simulation.log.RaftDisk.Snapshot;
import io.borough.verticles.simulation.loop.Life;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** One replica's Raft from its opening to its end: it votes, stands for election and follows. */
final class RaftMember {
  private static final int FORCED_ELECTIONS = 5;

  final RaftGroup group;
  final String self;
  final NodeId node;
  final RaftDisk disk;
  final RaftOptions options;
  final StateMachine machine;
  private final Life life;
  private final Quorum initial;
  private RaftLeader leading; // null unless this member leads
  private Set<String> votes; // null unless this member stands for election
  private String leader;
  private int commitIndex;
  private long heardMs; // when a leader was last heard
  private long electionMs; // when the election timeout ends
  private int forcedElections;
  private boolean closed;

  /** Applies a member's committed entries. */
  interface StateMachine {
    int appliedIndex();

    /** The commit index has risen. */
    void committed();

    /** The role, term, leader or configuration may have changed. */
    void changed();

    /** Returns whether a follower is to get heartbeats only, because its disk is full. */
    default boolean holdsBack(String peer) {
      return false;
    }

    /** Installs a leader's snapshot, and returns this member's copy; null when the leader has deleted it. */
    Snapshot install(Snapshot snapshot);
  }

  /** The reply to a leader: the last index that matches if it is {@code accepted}, and otherwise one to try. */
  record Progress(long term, boolean accepted, int index, int commitIndex) {}

  /** The reply to a candidate; {@code removed} tells it that it is no longer a voter. */
  private record Vote(long term, boolean granted, boolean removed) {}

  /** Opens a member, whose {@code initialVoters} count while its log is empty. */
  RaftMember(RaftGroup group, String self, List<String> initialVoters, Life life, RaftOptions options,
      StateMachine machine) {
    this.group = group;
    this.self = self;
    this.node = PeerDirectory.nodeIdOf(self);
    this.disk = group.diskOf(self);
    this.initial = new Quorum(initialVoters, List.of(), -1);
    this.life = life;
    this.options = options;
    this.machine = machine;
    this.commitIndex = machine.appliedIndex();
    group.add(this);
    after(quorum().isMajority(self::equals) ? 0 : timeouts(0.25, 0.75), this::watchLeader);
  }

  boolean isRunning() {
    return !closed && life.isAlive();
  }

  boolean isReady() {
    return leading != null && disk.termAt(appliedIndex()) == disk.term;
  }

  boolean isVoter() {
    return quorum().current().contains(self);
  }

  RoleSnapshot role() {
    RaftRole role = leading != null ? RaftRole.LEADER : votes != null ? RaftRole.CANDIDATE : RaftRole.FOLLOWER;
    return new RoleSnapshot(role, isReady(), disk.term, leader);
  }

  /** Returns this member's leadership, or null. */
  RaftLeader leading() {
    return leading;
  }

  Quorum quorum() {
    return disk.entries.isEmpty() ? initial : disk.entries.get(disk.lastIndex()).quorum();
  }

  int commitIndex() {
    return commitIndex;
  }

  int appliedIndex() {
    return machine.appliedIndex();
  }

  private void watchLeader() {
    if (nowMs() >= electionMs) {
      restartTimeout();
      stand(true);
    }
    after(electionMs - nowMs(), this::watchLeader);
  }

  private void restartTimeout() {
    electionMs = nowMs() + timeouts(1, 1.5);
  }

  /** Stands at once if {@code wanted}, and a few times more whenever it has caught up with another leader. */
  void seekLeadership(boolean wanted) {
    forcedElections = wanted ? FORCED_ELECTIONS : 0;
    after(0, this::standIfForced);
  }

  private void standIfForced() {
    if (forcedElections > 0) {
      forcedElections = stand(false) ? forcedElections - 1 : 0;
    }
  }

  /** Asks for votes, and returns whether this member may do so. A pre-vote changes no term. */
  boolean stand(boolean preVote) {
    if (leading != null || !isVoter() || disk.last().isBefore(disk.floor)) {
      return false;
    }
    long term = disk.term + 1;
    if (!preVote) {
      disk.term = term;
      disk.votedFor = self;
    }
    Set<String> round = new TreeSet<>();
    Position last = disk.last();
    votes = round;
    leader = null;
    restartTimeout();
    machine.changed();
    for (String voter : others()) {
      group.request(this, voter, other -> other.vote(self, term, last, preVote), vote -> {
        observe(vote.term());
        if (votes == round && vote.removed()) {
          close();
        } else if (votes == round && vote.granted()) {
          count(voter, preVote);
        }
      });
    }
    count(self, preVote);
    return true;
  }

  private Vote vote(String candidate, long term, Position last, boolean preVote) {
    Quorum quorum = quorum();
    if (leading != null && !quorum.all().contains(candidate)) {
      return new Vote(disk.term, false,
          last.index() < quorum.index() && quorum.index() <= commitIndex && !leading.sendsTo(candidate));
    }
    boolean complete = !last.isBefore(disk.last()) && !last.isBefore(disk.floor);
    if (preVote) {
      boolean led = leading != null || leader != null && nowMs() - heardMs < options.getElectionTimeoutMs();
      return new Vote(disk.term, complete && !led, false);
    }
    observe(term);
    boolean granted = complete && term == disk.term && disk.votedFor == null;
    if (granted) {
      disk.votedFor = candidate;
      restartTimeout();
    }
    return new Vote(disk.term, granted, false);
  }

  private void count(String voter, boolean preVote) {
    votes.add(voter);
    boolean won = quorum().isMajority(votes::contains);
    if (won && preVote) {
      stand(false);
    } else if (won) {
      votes = null;
      leader = self;
      forcedElections = 0;
      group.elected(this);
      trace("leads term " + disk.term + " from entry " + disk.entries.size());
      leading = new RaftLeader(this);
      leading.begin();
      machine.changed();
    }
  }

  /** Takes up a later term that another member has named. */
  void observe(long term) {
    if (term > disk.term) {
      follow(null);
      disk.term = term;
      disk.votedFor = null;
    }
  }

  /** Ends a leadership or a candidacy. The next leader is null while it is not known. */
  void follow(String next) {
    RaftLeader ended = leading;
    leading = null;
    votes = null;
    leader = next;
    if (ended != null) {
      trace("stops leading term " + disk.term);
      restartTimeout();
      ended.end();
    }
    machine.changed();
  }

  private boolean acceptsLeader(String sender, long term) {
    observe(disk.floor.term());
    if (term < disk.term) {
      return false;
    }
    observe(term);
    if (!sender.equals(leader)) {
      follow(sender);
    }
    heardMs = nowMs();
    restartTimeout();
    return true;
  }

  /** Takes a leader's entries, which follow the {@code previous} one. */
  Progress append(String sender, long term, Position previous, List<Entry> entries, int leaderCommit) {
    int index = (int) previous.index();
    if (!acceptsLeader(sender, term) || !disk.has(index, previous.term())) {
      return progress(false, index > disk.lastIndex() ? disk.lastIndex() : commitIndex);
    }
    for (Entry entry : entries) {
      if (!disk.has(++index, entry.term())) {
        truncate(index);
        disk.entries.add(entry);
      }
    }
    commit(Math.min(index, leaderCommit));
    if (forcedElections > 0 && index >= leaderCommit) {
      standIfForced();
    }
    return progress(true, index);
  }

  private void truncate(int index) {
    if (index <= disk.lastIndex()) {
      group.check(index > commitIndex, "overwrites the committed entry", index);
      trace("drops the entries " + index + " to " + disk.lastIndex());
      disk.entries.subList(index, disk.entries.size()).clear();
    }
  }

  /** Takes a leader's snapshot, unless this member's log has its last entry. */
  Progress install(String sender, long term, Snapshot snapshot) {
    int index = snapshot.index();
    List<Entry> replaced = group.committedThrough(index);
    if (!acceptsLeader(sender, term)) {
      return progress(false, commitIndex);
    }
    if (!disk.has(index, replaced.get(index).term())) {
      Snapshot copy = machine.install(snapshot);
      if (copy == null) {
        return progress(false, commitIndex);
      }
      trace("has installed the snapshot of entry " + index);
      disk.entries.clear();
      disk.entries.addAll(replaced);
      disk.snapshot = copy;
      disk.firstIndex = index + 1;
      disk.installedIndex = index;
    }
    commit(index);
    return progress(true, index);
  }

  private Progress progress(boolean accepted, int index) {
    return new Progress(disk.term, accepted, index, commitIndex);
  }

  void commit(int index) {
    while (commitIndex < index) {
      commitIndex++;
      group.commit(commitIndex, disk.entries.get(commitIndex));
      machine.committed();
    }
  }

  void close() {
    if (!closed) {
      closed = true;
      follow(null);
      trace("is closed");
    }
  }

  List<String> others() {
    return quorum().all().stream().filter(voter -> !voter.equals(self)).sorted().toList();
  }

  long nowMs() {
    return group.world.nowMs();
  }

  /** Draws milliseconds between two multiples of the election timeout. */
  long timeouts(double least, double most) {
    return (long) (options.getElectionTimeoutMs() * group.random.nextDouble(least, most));
  }

  /** Runs a task in this member's process after a delay, if the member still runs then. */
  void after(long ms, Runnable task) {
    group.world.after(TimeUnit.MILLISECONDS.toNanos(ms), () -> life.execute(() -> ifRunning(task)));
  }

  void ifRunning(Runnable task) {
    if (isRunning()) {
      task.run();
    }
  }

  void trace(String text) {
    group.world.trace().add(life.name(), "shard " + group.shard + " " + text);
  }
}

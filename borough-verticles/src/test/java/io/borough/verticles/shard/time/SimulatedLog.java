package io.borough.verticles.shard.time;

import io.borough.impl.async.NodeClock;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.replica.VoterClocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A log, and the machines that take turns in leading it: their clocks are the real ones, and time passes as the test
 * says. An entry reaches at once every machine that is up.
 */
final class SimulatedLog implements TermClock.Voters {
  /** An entry's time, and the clock's lag that it says or null. */
  private record Entry(long timeMs, Long lagMs) {}

  /** A machine with a replica. */
  final class Machine implements NodeClock {
    private long wallErrorMs;
    private boolean up;
    private boolean cutOff;
    private long bootMs;
    private ReplicaClock heard;
    private TermClock clock;
    private int applied; // what follows is on its disk
    private long storeMs;
    private long lagMs;
    private int lastOnOpening;

    @Override
    public long wallMs() {
      return trueMs + wallErrorMs;
    }

    @Override
    public long nanos() {
      return (trueMs - bootMs) * 1_000_000 + 17;
    }

    /** Sets its time of day. */
    Machine off(long errorMs) {
      wallErrorMs = errorMs;
      return this;
    }

    void start() {
      up = true;
      bootMs = trueMs;
      heard = new ReplicaClock(this);
      heard.heard(storeMs, false);
      lastOnOpening = applied;
      clock = new TermClock(this, heard, () -> lagMs, () -> nextExpiryMs, SimulatedLog.this);
      catchUp();
    }

    void stop() {
      up = false;
      leader = leader == this ? null : leader;
    }

    void cutOff() {
      cutOff = true;
      leader = leader == this ? null : leader;
    }

    /** Ends the time for which it was cut off, by a snapshot of another machine. */
    void install(Machine from) {
      cutOff = false;
      applied = from.applied;
      storeMs = from.storeMs;
      lagMs = from.lagMs;
      heard.heard(storeMs, false);
    }

    private void catchUp() {
      while (up && !cutOff && applied < log.size()) {
        Entry entry = log.get(applied++);
        storeMs = Math.max(storeMs, entry.timeMs);
        lagMs = entry.lagMs == null ? lagMs : entry.lagMs;
        heard.heard(storeMs, applied > lastOnOpening);
      }
    }

    boolean isUp() {
      return up && !cutOff;
    }

    boolean isSet() {
      return clock.isSet(term);
    }
  }

  private final List<Entry> log = new ArrayList<>();
  private final List<Machine> voters = new ArrayList<>();
  private long trueMs = 1_700_000_000_000L; // what no machine knows
  private long term;
  private Machine leader;
  private long nextExpiryMs; // something is always due, unless a test says otherwise

  void expireAt(long timeMs) {
    nextExpiryMs = timeMs;
  }

  /** Adds a voter that is up, and has the log by a snapshot. */
  Machine join(long wallErrorMs) {
    Machine joined = new Machine().off(wallErrorMs);
    if (leader != null) {
      joined.applied = leader.applied;
      joined.storeMs = leader.storeMs;
      joined.lagMs = leader.lagMs;
    }
    joined.start();
    voters.add(joined);
    return joined;
  }

  @Override
  public List<Long> knownMs() {
    return voters.stream().filter(Machine::isUp).map(Machine::wallMs).toList();
  }

  @Override
  public int count() {
    return voters.size();
  }

  @Override
  public Long medianMs() {
    return VoterClocks.medianOf(knownMs(), count());
  }

  /** Returns the machine that leads, or null. */
  Machine leader() {
    return leader;
  }

  void lead(Machine next) {
    leader = next;
    term++;
    poll();
  }

  /** Has one of the machines lead that may, if there is a majority. */
  void elect(Random random) {
    List<Machine> up = voters.stream().filter(Machine::isUp).toList();
    leader = null;
    trueMs++; // an election takes time
    if (up.size() > voters.size() / 2) {
      lead(up.get(random.nextInt(up.size())));
    }
  }

  /** Lets time pass without any write. */
  void pass(long ms) {
    trueMs += ms;
    poll();
  }

  /** Does what {@link ClockLagProposer} does. */
  void poll() {
    Long lagMs = leader == null ? null : leader.clock.lagMs(term);
    if (lagMs != null && ClockLagProposer.isWrong(leader.lagMs, lagMs)) {
      append(lagMs);
    }
  }

  /** Appends an entry, and returns the time of the log's clock with it. */
  long write() {
    append(null);
    return leader.storeMs;
  }

  private void append(Long lagMs) {
    log.add(new Entry(leader.clock.nowMs(term), lagMs));
    voters.forEach(Machine::catchUp);
  }

  /** Returns the leader's clock. */
  TermClock clock() {
    return leader.clock;
  }

  long term() {
    return term;
  }

  /** Returns the time from which a delay counts that is written now. */
  long delaysFromMs() {
    return LogEntry.timersMs(clock().nowMs(term), leader.lagMs);
  }

  /** Returns the time up to which the leader runs timers, as its replica does. The clock must be set. */
  long timersMs() {
    long lagMs = Math.min(leader.lagMs, clock().lagMs(term));
    return Math.min(LogEntry.timersMs(clock().nowMs(term), lagMs), clock().earliestMs(term));
  }

  long trueMs() {
    return trueMs;
  }
}

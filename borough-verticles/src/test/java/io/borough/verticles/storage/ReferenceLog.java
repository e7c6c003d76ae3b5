package io.borough.verticles.storage;

import io.borough.impl.command.Command;
import io.borough.impl.command.WriteId;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.apply.SessionTable;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.RunningDigest;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A shard's log with entries by chance, and the state that each of them leads to, kept in maps: what a replica must
 * hold once it has applied the log up to there. The first index is 0, as in Ratis.
 */
public final class ReferenceLog {
  private static final int SESSIONS = 3;
  private static final int ALL = 100_000;
  private static final CommandResult EXPIRED = new CommandResult(CommandResult.Status.EXPIRED, 0);

  /**
   * One entry.
   *
   * @param bytes an encoded {@link LogEntry}, or null for an entry of Raft itself
   */
  public record Entry(long term, long index, byte[] bytes) {}

  private record State(Entry entry, AppliedState applied, Map<String, List<ScanEntry>> partitions) {}

  private final List<State> states = new ArrayList<>();
  private final StoreModel model = new StoreModel();
  private final Map<UUID, Session> sessions = new HashMap<>();
  private long timeMs = 1_000_000;

  /** What a shard must know of a client, while it knows it. */
  private static final class Session {
    private final Map<Long, CommandResult> results = new TreeMap<>();
    private long firstOpen = 1;
    private long lastTimeMs;
  }

  /** Returns the index of the last entry, -1 when there is none. */
  public long last() {
    return states.size() - 1L;
  }

  /** Returns the entry at an index. */
  public Entry entry(long index) {
    return states.get((int) index).entry;
  }

  private AppliedState applied() {
    return states.isEmpty() ? AppliedState.NOTHING : states.get(states.size() - 1).applied;
  }

  /** Adds an entry of Raft itself, perhaps of a new leader, whose term is the next one. */
  public void addWithoutCommands(Random random) {
    AppliedState before = applied();
    long term = Math.max(1, before.term()) + (random.nextInt(3) == 0 ? 1 : 0);
    add(new Entry(term, last() + 1, null),
        new AppliedState(term, last() + 1, before.revision(), before.timeMs(), before.digest()));
  }

  /** Adds an entry with writes, some of which were sent before, or belong to clients that are forgotten. */
  public void addCommands(Random random) {
    AppliedState before = applied();
    long term = Math.max(1, before.term());
    timeMs += random.nextInt(20) == 0 ? SessionTable.IDLE_MS / 2 : random.nextInt(1_000) - 100;
    long now = Math.max(before.timeMs(), timeMs);
    sessions.values().removeIf(session -> now - session.lastTimeMs > SessionTable.IDLE_MS);
    model.setTime(now);
    if (random.nextInt(8) == 0) {
      add(before, now, LogEntry.expire(FeatureLevel.NEWEST, timeMs, ALL), List.of(model.expire()));
      return;
    }
    List<CommandBatch.Item> items = new ArrayList<>();
    List<CommandResult> results = new ArrayList<>();
    for (Command command : model.commands(random, term)) {
      WriteId id = random.nextBoolean() ? null : writeId(random);
      items.add(new CommandBatch.Item(id, command.toBytes()));
      results.add(apply(term, now, id, command));
    }
    add(before, now, new CommandBatch(timeMs, items).toBytes(), results);
  }

  private void add(AppliedState before, long now, byte[] bytes, List<CommandResult> results) {
    long term = Math.max(1, before.term());
    long digest = RunningDigest.next(before.digest(), last() + 1, bytes, results);
    add(new Entry(term, last() + 1, bytes), new AppliedState(term, last() + 1, model.revision(), now, digest));
  }

  /** Returns the id of a first attempt or of a repetition. */
  private WriteId writeId(Random random) {
    UUID id = new UUID(0, random.nextInt(SESSIONS));
    Session session = sessions.get(id);
    if (session == null) {
      return random.nextInt(4) == 0 ? new WriteId(id, 1, 1) : WriteId.registering(id);
    }
    long next = session.firstOpen + session.results.size();
    long sequence = Math.max(1, next - (random.nextInt(3) == 0 ? random.nextInt(4) : 0));
    return new WriteId(id, sequence, Math.max(1, sequence - random.nextInt(4)));
  }

  private CommandResult apply(long term, long now, WriteId id, Command command) {
    if (id == null) {
      return model.apply(term, List.of(command)).get(0);
    }
    if (id.registers()) {
      sessions.computeIfAbsent(id.session(), key -> new Session()).lastTimeMs = now;
      return new CommandResult(CommandResult.Status.APPLIED, 0);
    }
    Session session = sessions.get(id.session());
    if (session == null) {
      return EXPIRED;
    }
    session.lastTimeMs = now;
    session.firstOpen = Math.max(session.firstOpen, id.firstOpen());
    session.results.keySet().removeIf(sequence -> sequence < session.firstOpen);
    return id.sequence() < session.firstOpen ? EXPIRED
        : session.results.computeIfAbsent(id.sequence(), key -> model.apply(term, List.of(command)).get(0));
  }

  private void add(Entry entry, AppliedState applied) {
    Map<String, List<ScanEntry>> partitions = new HashMap<>();
    for (String name : StoreModel.PARTITIONS) {
      List<ScanEntry> entries = new ArrayList<>();
      model.partition(name).forEach((key, found) ->
          entries.add(new ScanEntry(key, found.value(), found.revision(), found.expiresMs())));
      partitions.put(name, entries);
    }
    states.add(new State(entry, applied, partitions));
  }

  /** Returns what a store holds otherwise than the log says for the store's applied index; null when all is equal. */
  public String difference(RocksStores stores, ShardId shard) {
    RocksStore store = stores.find(shard);
    long index = store.appliedIndex();
    if (index > last()) {
      return "it has applied entry " + index + ", and the log ends with " + last();
    }
    AppliedState stored = store.onCurrent(GuardedRocksDb::applied);
    AppliedState expected = index < 0 ? AppliedState.NOTHING : states.get((int) index).applied;
    AppliedState found = new AppliedState(
        store.appliedTerm(), index, stored.revision(), stored.timeMs(), stored.digest());
    if (!found.equals(expected)) {
      return "it says " + found + " and not " + expected;
    }
    for (String name : StoreModel.PARTITIONS) {
      List<ScanEntry> entries = StoreFixture.read(stores.scans(), store, StoreFixture.all(shard, name));
      List<ScanEntry> wanted = index < 0 ? List.of() : states.get((int) index).partitions.get(name);
      if (!entries.equals(wanted)) {
        return "at index " + index + " partition " + name + " has " + entries + " and not " + wanted;
      }
    }
    return null;
  }
}

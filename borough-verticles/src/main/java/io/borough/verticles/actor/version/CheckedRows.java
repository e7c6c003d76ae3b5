package io.borough.verticles.actor.version;

import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.schema.OldForms;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How far each {@link MigrationCheck} has come that ran out of time. A partition that is forgotten is checked from its
 * first row again. Thread: any, and one for each partition. Bound: {@link #MAX_KEPT} partitions.
 */
public final class CheckedRows {
  private static final int MAX_KEPT = 10_000;

  private final Map<String, Reached> reached = new ConcurrentHashMap<>();

  private record Reached(LeaderHint leader, OldForms forms, Map<Buffer, Buffer> lastKeys) {}

  /** Returns the last checked keys by their tables, for the check to change. Other code or a new term has none. */
  public Map<Buffer, Buffer> of(String partition, LeaderHint leader, OldForms forms) {
    Reached last = reached.get(partition);
    return last != null && last.leader.equals(leader) && last.forms == forms ? last.lastKeys : new HashMap<>();
  }

  /** Keeps the last checked keys for the next run of the step. */
  public void keep(String partition, LeaderHint leader, OldForms forms, Map<Buffer, Buffer> lastKeys) {
    if (reached.size() >= MAX_KEPT) {
      reached.clear(); // most of them have another leader, or were dropped
    }
    reached.put(partition, new Reached(leader, forms, lastKeys));
  }

  void forget(String partition) {
    reached.remove(partition);
  }
}

package io.borough.impl.transport.bus;

import io.borough.impl.topology.BusId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Whose certificate speaks for each process on the event bus, so that no client speaks in the name of a node or of
 * another client. The rules are those of {@code SocketPeers.admit}: the first client that uses a name keeps it until a
 * node comes.
 *
 * <p>Thread: the messenger's.
 */
final class BusSenders {
  private static final int MAX_PROCESSES = 4_096;
  private static final String NODE = ""; // all nodes are believed alike

  private final Supplier<Set<String>> processes;
  private final Map<String, String> holders = new HashMap<>(); // by the process

  /**
   * Creates an empty table.
   *
   * @param processes returns the processes that can be reached; others are forgotten when there are too many
   */
  BusSenders(Supplier<Set<String>> processes) {
    this.processes = processes;
  }

  /**
   * Notes that a node has used a bus id.
   *
   * @return whether a client had used it before
   */
  boolean isNode(BusId busId) {
    return hasRoomFor(busId) && !NODE.equals(before(holders.put(busId.instance(), NODE)));
  }

  private static String before(String holder) {
    return holder == null ? NODE : holder;
  }

  /** Returns whether a client, known by its certificate, may use a bus id. */
  boolean mayBe(BusId busId, String client) {
    if (!hasRoomFor(busId)) {
      return false;
    }
    String holder = holders.putIfAbsent(busId.instance(), client);
    return holder == null || holder.equals(client);
  }

  private boolean hasRoomFor(BusId busId) {
    if (holders.size() >= MAX_PROCESSES && !holders.containsKey(busId.instance())) {
      holders.keySet().retainAll(processes.get());
    }
    return holders.size() < MAX_PROCESSES || holders.containsKey(busId.instance());
  }
}

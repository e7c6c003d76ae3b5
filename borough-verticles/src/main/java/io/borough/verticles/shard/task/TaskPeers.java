package io.borough.verticles.shard.task;

import io.borough.impl.message.task.TaskMessages.SlotExchange;
import io.borough.impl.message.task.TaskMessages.SlotReport;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.vertx.core.Future;
import java.util.Map;

/** The other data nodes, with which this node shares the limits of tasks. Thread: the event loop. */
interface TaskPeers {
  BusId self();

  /** Returns the other nodes of the ring that are live. */
  Map<BusId, NodeId> live();

  /** Sends a report and returns that of the peer, in a later task of the event loop. */
  Future<SlotReport> exchange(BusId peer, SlotExchange request, long timeoutMs);

  /** Returns the time of the node's ticker. */
  long nanos();
}

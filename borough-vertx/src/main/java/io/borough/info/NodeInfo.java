package io.borough.info;

import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A node's row in the ring.
 *
 * @param nodeId its id, the same after a restart
 * @param host the address that its ports are bound to
 * @param port the cluster's port, which {@code base} names
 * @param busPort the event bus's port; 0 for a node with the transport SOCKETS
 * @param raftPort Raft's port
 * @param httpPort the gateway's port; -1 when it is off
 * @param state its state in the cluster
 * @param zone the failure domain that it is in; empty when it has none
 * @param weight how many replicas it should hold, relative to other nodes; 1 to 100
 * @param featureLevel the highest feature level that the node's version has; 0 also when it is not known
 * @param versions the {@link io.borough.options.ActorOptions#setVersion versions} of its actors by their patterns,
 *     without those of version 0; empty while the node cannot be reached
 */
public record NodeInfo(
    String nodeId,
    String host,
    int port,
    int busPort,
    int raftPort,
    int httpPort,
    NodeState state,
    String zone,
    int weight,
    int featureLevel,
    Map<String, Integer> versions) {
  /** Checks that nothing is null. */
  public NodeInfo {
    Objects.requireNonNull(nodeId, "nodeId");
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(zone, "zone");
    versions = Collections.unmodifiableMap(new TreeMap<>(versions));
  }

  /** Creates the row of a node whose actors have no versions. */
  public NodeInfo(String nodeId, String host, int port, int busPort, int raftPort, int httpPort, NodeState state,
      String zone, int weight, int featureLevel) {
    this(nodeId, host, port, busPort, raftPort, httpPort, state, zone, weight, featureLevel, Map.of());
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"nodeId","host","port","busPort","raftPort","httpPort","state","zone","weight","featureLevel"}},
   *     and {@code "versions"} if there are any
   */
  public JsonObject toJson() {
    JsonObject json = new JsonObject()
        .put("nodeId", nodeId)
        .put("host", host)
        .put("port", port)
        .put("busPort", busPort)
        .put("raftPort", raftPort)
        .put("httpPort", httpPort)
        .put("state", state.name())
        .put("zone", zone)
        .put("weight", weight)
        .put("featureLevel", featureLevel);
    return versions.isEmpty() ? json : json.put("versions", new JsonObject(new TreeMap<>(versions)));
  }
}

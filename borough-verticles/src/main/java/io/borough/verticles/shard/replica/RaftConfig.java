package io.borough.verticles.shard.replica;

import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.info.NodeState;
import io.borough.options.RaftOptions;
import io.borough.verticles.access.HandshakeGuard;
import io.borough.verticles.access.MessageRefusals;
import java.nio.file.Path;

/**
 * The identity, address, folder and options of a node's Raft part.
 *
 * @param nodeId the node's id in the ring
 * @param peerId the node's {@code RingNode.peerId()}
 * @param host the IP address to bind; {@code 0.0.0.0} or {@code ::} for every address of this machine
 * @param raftPort the port to bind, or 0 for any free one
 * @param folder holds the groups' folders and nothing else
 * @param minFreeBytes the free bytes of the folder's disk below which writes are refused; 0 for no limit
 * @param keptLogBytes how much log each replica may keep for its backup
 * @param snapshotBytesPerSecond how fast the node sends snapshots, 1 MiB at least; 0 for no limit
 * @param certificates with them, Raft demands the certificate of a node from every peer; null for none
 * @param features tells which formats the node may write into logs
 * @param ticker the node's ticker, which is also its messenger's
 * @param clock the clocks of the node's machine
 * @param handshakes bounds the connections that have not shown yet who is at their other end
 * @param refusals records the requests that are refused
 */
public record RaftConfig(
    NodeId nodeId,
    String peerId,
    String host,
    int raftPort,
    Path folder,
    RaftOptions options,
    long minFreeBytes,
    long keptLogBytes,
    long snapshotBytesPerSecond,
    NodeCertificates certificates,
    FeatureLevel features,
    Ticker ticker,
    NodeClock clock,
    HandshakeGuard handshakes,
    MessageRefusals refusals) {
  private static final long SLOWEST = 1024 * 1024; // a chunk must arrive while its receiver waits for it

  /** Raises a rate that is too low for a snapshot to arrive. */
  public RaftConfig {
    snapshotBytesPerSecond = snapshotBytesPerSecond == 0 ? 0 : Math.max(SLOWEST, snapshotBytesPerSecond);
  }

  /** Returns how many replicas this node holds, or will hold when all nodes have as many; whichever is more. */
  public long expectedReplicas(Ring ring) {
    long up = Math.max(1, ring.nodes().stream().filter(node -> node.state() == NodeState.UP).count());
    return Math.max(ring.shards().stream().filter(shard -> shard.concerns(nodeId)).count(),
        ring.shards().size() * Math.min(up, ring.redundancy() + 1) / up);
  }
}

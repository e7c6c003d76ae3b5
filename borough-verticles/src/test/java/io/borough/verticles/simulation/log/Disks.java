package io.borough.verticles.simulation.log;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.NodeId;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.loop.World;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/** The faults of the nodes' disks, as their replicas meet them. The files themselves stay intact. */
public final class Disks {
  static final String FAULT = "a simulated fault of the disk";
  private static final int CHECKSUM_AT = 11; // in a log's entry

  private final World world;
  private final Set<NodeId> refusing = new HashSet<>();
  private final Set<String> failingShards = new HashSet<>(); // as patterns of their numbers
  private final Map<NodeId, List<Runnable>> hanging = new LinkedHashMap<>(); // with the tasks that wait

  Disks(World world) {
    this.world = world;
  }

  /** Stops a replica as a failed read does. A damaged one must be rebuilt, and any other may be opened again. */
  public void failReplica(Replica replica, boolean isDamaged) {
    expectFailures(replica.shard().toString());
    ((MemoryLog) replica.log()).failSoon(isDamaged ? ErrorCode.CORRUPT_DATA : ErrorCode.STORAGE_FAILED);
  }

  /** Has a replica apply one text in place of another, which is equally long, so that its store differs. */
  public void misapply(Replica replica, String right, String wrong) {
    expectFailures(replica.shard().toString());
    world.expectError("ConsistencyChecker: shard " + replica.shard() + ": a replica differs");
    ((MemoryLog) replica.log()).misapply(entry -> {
      String text = new String(entry, ISO_8859_1);
      return text.contains(right) ? withChecksum(text.replace(right, wrong).getBytes(ISO_8859_1)) : entry;
    });
  }

  private static byte[] withChecksum(byte[] entry) {
    CRC32C checksum = new CRC32C();
    checksum.update(entry, 0, CHECKSUM_AT);
    checksum.update(entry, CHECKSUM_AT + Integer.BYTES, entry.length - CHECKSUM_AT - Integer.BYTES);
    return ByteBuffer.wrap(entry).putInt(CHECKSUM_AT, (int) checksum.getValue()).array();
  }

  /** Sets whether a disk refuses all writes, so that no replica opens, and each open one stops at its next entry. */
  public void setRefusing(NodeId node, boolean refuses) {
    if (refuses) {
      expectFailures("\\d+");
      refusing.add(node);
    } else {
      refusing.remove(node);
    }
  }

  /** Sets whether the tasks that open or delete a node's replicas wait. */
  public void setHanging(NodeId node, boolean hangs) {
    if (hangs) {
      hanging.putIfAbsent(node, new ArrayList<>());
    } else if (hanging.containsKey(node)) {
      hanging.remove(node).forEach(Runnable::run);
    }
  }

  /** Returns whether a failure names the closed store of a shard whose replica a fault of a disk may have stopped. */
  public boolean explains(ErrorCode code, String message) {
    return code == ErrorCode.STORAGE_FAILED
        && failingShards.stream().anyMatch(shards -> message.matches(".*the store of shard " + shards + " is closed"));
  }

  private void expectFailures(String shards) {
    failingShards.add(shards);
    world.expectError("Replicas: shard " + shards + ": this replica stops");
    world.expectError("PlacementVerticle: Shard " + shards + ": this node's replica is lost");
  }

  boolean refuses(NodeId node) {
    return refusing.contains(node);
  }

  /** Runs a task as soon as a node's disk does not hang. */
  void whenAnswering(NodeId node, Runnable task) {
    if (hanging.containsKey(node)) {
      hanging.get(node).add(task);
    } else {
      task.run();
    }
  }

  void calm() {
    refusing.clear();
    List.copyOf(hanging.keySet()).forEach(node -> setHanging(node, false));
  }
}

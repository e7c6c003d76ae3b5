package io.borough.verticles.simulation.log;

import io.borough.verticles.shard.read.Quorum;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What outlives the crash of a replica. Every change is durable at once. */
final class RaftDisk {
  /** Has all entries from index 0, also those before {@link #firstIndex}. */
  final List<Entry> entries = new ArrayList<>();
  /** The entry by which this node's previous replica of the group was removed. */
  final Position floor;
  long term;
  String votedFor;
  int firstIndex; // a follower that needs an earlier entry gets the snapshot
  int installedIndex = -1; // of the last snapshot that a leader has sent
  long droppedIndex = -1; // the entries up to it are not kept for the backup of the log
  Snapshot snapshot; // null before the first
  boolean flushed = true; // whether the store was closed in order

  /**
   * An entry. All replicas share the object that the leader has made.
   *
   * @param content null for an entry of Raft's own
   * @param quorum the configuration from this entry on
   */
  record Entry(long term, byte[] content, Quorum quorum) {}

  record Snapshot(int index, Path folder) {}

  record Position(long term, long index) {
    static final Position NONE = new Position(0, -1);

    boolean isBefore(Position other) {
      return term != other.term ? term < other.term : index < other.index;
    }
  }

  RaftDisk(Position floor) {
    this.floor = floor;
  }

  int lastIndex() {
    return entries.size() - 1;
  }

  Position last() {
    return new Position(termAt(lastIndex()), lastIndex());
  }

  long termAt(int index) {
    return index < 0 ? 0 : entries.get(index).term();
  }

  boolean has(int index, long ofTerm) {
    return index <= lastIndex() && termAt(index) == ofTerm;
  }
}

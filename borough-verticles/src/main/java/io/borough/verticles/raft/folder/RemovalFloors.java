package io.borough.verticles.raft.folder;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.verticles.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;

/**
 * Keeps, for each replica that this node has deleted, a log entry that was committed at or after the replica's removal.
 *
 * <p>A replica that is built again has the peer id of the deleted one, but neither its votes nor its log. A voter that
 * has missed the removal still counts on both, and could lead with the new replica's help beside the real leader. So
 * the new replica acts as if it had the log up to the floor. Every rightful leader has that entry.
 *
 * <p>A floor is the name of an empty file, {@code .floor_<group>_<term>_<index>}. Thread: any; {@link #raise} blocks,
 * one thread at a time for each group. Bound: one floor for each group that the node has held.
 */
public final class RemovalFloors {
  private static final Pattern NAME = Pattern.compile(
      "\\.floor_(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})_(\\d{1,18})_(\\d{1,18})");

  private final Path folder;
  private final Map<UUID, TermIndex> floors = new ConcurrentHashMap<>();

  /** Reads the floors of a folder of groups. Blocks. */
  RemovalFloors(Path folder) {
    this.folder = folder;
    try {
      for (Path file : DurableFiles.list(folder)) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (name.matches()) {
          TermIndex floor = TermIndex.valueOf(Long.parseLong(name.group(2)), Long.parseLong(name.group(3)));
          floors.merge(UUID.fromString(name.group(1)), floor, BinaryOperator.maxBy(TermIndex::compareTo));
        }
      }
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure(folder + " cannot be listed: " + e, e);
    }
  }

  /** Returns a group's floor, or null. */
  public TermIndex of(UUID group) {
    return floors.get(group);
  }

  /** Stores a floor, unless its term is 0 or the group has a higher one. It is on the disk when this returns. */
  public void raise(UUID group, TermIndex floor) {
    TermIndex former = floors.get(group);
    if (floor.getTerm() == 0 || former != null && former.compareTo(floor) >= 0) {
      return;
    }
    try {
      Files.deleteIfExists(file(group, floor)); // of an attempt whose sync has failed
      DurableFiles.createEmpty(file(group, floor));
      assert former == null || floor.compareTo(former) > 0 || broken("floor " + floor + " follows " + former);
      floors.put(group, floor);
      if (former != null) {
        Files.deleteIfExists(file(group, former));
      }
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure(file(group, floor) + " cannot be written: " + e, e);
    }
  }

  private Path file(UUID group, TermIndex floor) {
    return folder.resolve(".floor_" + group + "_" + floor.getTerm() + "_" + floor.getIndex());
  }

  /** Returns why a peer's request is refused: its sender has missed this replica's removal. Otherwise null. */
  public String refusal(RaftRpcRequestProto header, Object request) {
    if (floors.isEmpty() || header.getRaftGroupId().getId().size() != 2 * Long.BYTES) {
      return null;
    }
    TermIndex floor = floors.get(ProtoUtils.toRaftGroupId(header.getRaftGroupId()).getUuid());
    return floor != null && isBelow(request, floor) ? "the sender lacks the committed entry " + floor : null;
  }

  private static boolean isBelow(Object request, TermIndex floor) {
    return request instanceof AppendEntriesRequestProto append && append.getLeaderTerm() < floor.getTerm()
        || request instanceof InstallSnapshotRequestProto snapshot && snapshot.getLeaderTerm() < floor.getTerm()
        || request instanceof RequestVoteRequestProto vote
            && TermIndex.valueOf(vote.getCandidateLastEntry()).compareTo(floor) < 0;
  }
}

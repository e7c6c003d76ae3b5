package io.borough.verticles.shard.replica;

import io.borough.error.ErrorCode;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.SplitMessages.PrepareSeed;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.statemachine.SeedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;

/**
 * The seeds of this node: folders that become the replicas of splits' children. A replica makes a seed when it applies
 * the split's entry. The seed is <i>prepared</i> when it also has the child's first voters, and only a prepared seed is
 * ever <i>published</i>, that is renamed to the child's folder. A replica that applies the entry again after a restart
 * makes the seed again, but nobody prepares it. So it cannot replace a lost child by one that has forgotten its votes.
 *
 * <p>Thread: any that may block. The lock keeps a seed from being deleted while it is prepared or published.
 */
public final class SplitSeeds {
  private static final Logger LOG = EscapingLogger.of(SplitSeeds.class);
  private static final String VOTERS = "first-voters";
  private static final int VERSION = 1;

  private final Path groups;
  private final ShardLogs logs;

  /** Creates the seeds in a folder of groups. */
  public SplitSeeds(Path groups, ShardLogs logs) {
    this.groups = groups;
    this.logs = logs;
  }

  /** Prepares the seed of a replica that has applied the split's entry. Throws {@code UNAVAILABLE} without a seed. */
  public synchronized void prepare(PrepareSeed request) throws IOException {
    SeedFolder seed = new SeedFolder(groups, request.split().number(), request.split().groupId());
    if (Files.notExists(seed.snapshot(request.term(), request.index()))) {
      throw ErrorCode.UNAVAILABLE.failure("the replica has no checkpoint of the split");
    }
    logs.prepareSeed(seed.path(), request.term());
    DurableFiles.replace(seed.path().resolve(VOTERS),
        new WireWriter().int8(VERSION).list(request.peers(), WireWriter::message).toBytes());
  }

  /**
   * Makes a group's prepared seed its folder, unless it has one.
   *
   * @return the request, with the first voters of a split's child in place of its own
   */
  synchronized OpenGroup publish(OpenGroup request) {
    Path folder = folderOf(request.groupId());
    try {
      SeedFolder seed = Files.exists(folder) ? null : newest(request.groupId());
      if (seed != null && Files.exists(seed.path().resolve(VOTERS))) {
        DurableFiles.move(seed.path(), folder);
      }
      return Files.notExists(folder.resolve(VOTERS)) ? request
          : new OpenGroup(request.shard(), request.groupId(), votersIn(folder.resolve(VOTERS)));
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure("the seed of group " + request.groupId() + " cannot be used: " + e, e);
    }
  }

  /** Returns none for a damaged file. The replica then has its voters from its log, or gets them from its leader. */
  private static List<RingNode> votersIn(Path file) throws IOException {
    try {
      WireReader wire = new WireReader(Files.readAllBytes(file));
      wire.version(VERSION);
      List<RingNode> voters = wire.list(RingNode::readFrom);
      wire.end();
      return voters;
    } catch (WireFormatException e) {
      LOG.warn("{} is damaged, and is ignored: {}", file, e.getMessage());
      return List.of();
    }
  }

  private SeedFolder newest(UUID group) throws IOException {
    return SeedFolder.list(groups).stream().filter(seed -> seed.group().equals(group)).findFirst().orElse(null);
  }

  /** Deletes the seeds of a group from which this node was removed. */
  synchronized void delete(UUID group) {
    try {
      for (SeedFolder seed = newest(group); seed != null; seed = newest(group)) {
        delete(seed);
      }
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure("the seed of group " + group + " cannot be deleted: " + e, e);
    }
  }

  /** Deletes the seeds that will never be published. The ring may be an old copy. */
  public synchronized void deleteUnused(Ring ring, NodeId own) throws IOException {
    for (SeedFolder seed : SeedFolder.list(groups)) {
      boolean hasEnded = ring.epoch() > seed.number() && !ring.split().isOpen(seed.number());
      boolean isAwaited = Files.notExists(folderOf(seed.group()))
          && ring.shards().stream().anyMatch(row -> row.groupId().equals(seed.group()) && row.concerns(own));
      if (hasEnded && !isAwaited) {
        delete(seed);
      }
    }
  }

  private static void delete(SeedFolder seed) throws IOException {
    if (Files.deleteIfExists(seed.path().resolve(VOTERS))) {
      DurableFiles.sync(seed.path()); // a crash must not leave a prepared seed without its files
    }
    DurableFiles.delete(seed.path());
  }

  private Path folderOf(UUID group) {
    return groups.resolve(group.toString());
  }
}

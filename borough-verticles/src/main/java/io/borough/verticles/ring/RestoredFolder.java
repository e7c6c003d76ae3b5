package io.borough.verticles.ring;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The data folder of the first node of a restored cluster, while it is being made. A marker is its first file and is
 * deleted last. No node starts from a folder with the marker, and another restore begins again in it.
 *
 * <p>One thread; blocks on the disk.
 */
public final class RestoredFolder implements AutoCloseable {
  static final String MARKER = "restoring";

  private static final Set<String> UNUSED = Set.of("lock", "lost+found"); // of a refused start, and of a new disk
  private static final Set<String> OWN = Set.of("shards", "node.json", "node.json.tmp", "ring.bin", "ring.bin.tmp");

  private final Path folder;
  private final FileChannel lockFile;
  private final NodeRecord node;

  private RestoredFolder(Path folder, FileChannel lockFile, NodeRecord node) {
    this.folder = folder;
    this.lockFile = lockFile;
    this.node = node;
  }

  /**
   * Takes a folder that is missing, empty, or left by an interrupted restore.
   *
   * @param random gives the node's id
   * @throws BoroughException {@code DATA_DIR_UNUSABLE} when it has anything else, which stays as it is;
   *     {@code DATA_DIR_IN_USE}
   */
  public static RestoredFolder open(Path folder, String clusterName, RandomGenerator random) throws IOException {
    Path absolute = folder.toAbsolutePath().normalize();
    requireUnused(absolute);
    FileChannel lockFile = DataFolder.lock(absolute);
    try {
      requireUnused(absolute); // a node may have been faster
      if (!Files.exists(absolute.resolve(MARKER))) {
        DurableFiles.createEmpty(absolute.resolve(MARKER));
      }
      RestoredFolder opened = new RestoredFolder(absolute, lockFile, NodeRecord.minted(clusterName, random));
      opened.empty();
      new PrivateFiles().tighten(absolute);
      PrivateFiles.makeFolder(opened.shards());
      return opened;
    } catch (IOException | BoroughException e) {
      lockFile.close();
      throw e;
    }
  }

  private static void requireUnused(Path folder) throws IOException {
    boolean interrupted = Files.exists(folder.resolve(MARKER));
    for (Path path : DurableFiles.listIfPresent(folder)) {
      String name = path.getFileName().toString();
      if (!UNUSED.contains(name) && !(interrupted && (name.equals(MARKER) || OWN.contains(name)))) {
        throw ErrorCode.DATA_DIR_UNUSABLE.failure("--data: " + folder + (DataFolder.isKnown(folder)
            ? " is the data folder of a node" : " is not empty: it has " + name) + ". A restore needs an empty folder");
      }
    }
  }

  static BoroughException incomplete(String option, Path folder) {
    return ErrorCode.DATA_DIR_UNUSABLE.failure(option + ": the restore into " + folder + " is not complete; run"
        + " 'borough restore' again, or delete the folder");
  }

  /** Deletes what a restore has made, but for the marker. */
  public void empty() throws IOException {
    for (String name : OWN) {
      DurableFiles.delete(folder.resolve(name));
    }
  }

  /** Returns the folder of the replicas. */
  public Path shards() {
    return folder.resolve("shards");
  }

  /** Returns the node's row in the first ring. Its start replaces the addresses. */
  public RingNode row(int featureLevel) {
    return new RingNode(node.nodeId(), node.incarnation(), "127.0.0.1", 0, 0, 0, -1, "", 1, NodeState.UP, featureLevel);
  }

  /** Makes the folder that of the only node of a ring, whose replicas it has. */
  public void finish(Ring ring) throws IOException {
    NodeRecord member = node.memberOf(ring.clusterId(), ring.shard(ShardId.SYSTEM).groupId()).withLevels();
    DurableFiles.replace(shards().resolve("owner"), DataFolder.owner(member));
    DurableFiles.replace(folder.resolve("ring.bin"), RingFile.toBytes(ring));
    DurableFiles.replace(folder.resolve("node.json"), member.toBytes());
    Files.delete(folder.resolve(MARKER));
    DurableFiles.sync(folder);
  }

  @Override
  public void close() throws IOException {
    lockFile.close();
  }
}

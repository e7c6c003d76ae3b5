package io.borough.verticles.ring;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.error.StorageException;
import io.borough.impl.async.Environment;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.GuardedFile;
import io.borough.verticles.io.PrivateFiles;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.statemachine.ShardStores;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * A data node's folder. It holds {@code lock}, locked while the folder is open; {@code node.json}, the node's identity;
 * {@code ring.bin}, the last ring that the node knew; {@code shards/<groupId>}, its replicas; {@code shards/owner}, the
 * id of the node that the replicas belong to. The folder is private to the user that runs the node.
 *
 * <p>Every method that opens, saves or closes blocks on the disk and belongs on a worker, one call at a time. The
 * others return what is in memory and may be called on any thread.
 */
public final class DataFolder implements AutoCloseable {
  private static final Logger LOG = EscapingLogger.of(DataFolder.class);

  private static final String NODE_FILE = "node.json";

  private final Path folder;
  private final FileChannel lockFile;
  private volatile NodeRecord node; // written by open and save only
  private volatile Ring ring;
  private volatile int storedLevel = FeatureLevel.OLDEST;

  private DataFolder(Path folder, FileChannel lockFile) {
    this.folder = folder;
    this.lockFile = lockFile;
  }

  /**
   * Opens a node's folder. A new folder is made, with a new identity for its node.
   *
   * @param clusterName the cluster that the node shall belong to
   * @throws BoroughException whose message names {@code dataDir}: {@code DATA_DIR_IN_USE} when a node of this or of
   *     another process has the folder open; {@code DATA_DIR_UNUSABLE} when the folder cannot be made, read or written;
   *     {@code FORMAT_TOO_NEW}, {@code WRONG_CLUSTER}, {@code NODE_LEFT} or {@code CORRUPT_DATA} by the content of
   *     {@code node.json}; {@code FORMAT_TOO_NEW} also by the feature level of {@code ring.bin}; {@code
   *     CORRUPT_DATA} also when the node belongs to a cluster and its {@code shards} are missing; {@code
   *     DATA_DIR_COPIED} when it belongs to a cluster and the folder is a copy. After a failure the folder is not
   *     locked and nothing in it was changed
   */
  public static DataFolder open(Path folder, String clusterName) {
    return open(folder, clusterName, Environment.SYSTEM);
  }

  /** Opens a node's folder in the same way, and takes the random parts of its identity from an environment. */
  public static DataFolder open(Path folder, String clusterName, Environment environment) {
    Path absolute = folder.toAbsolutePath().normalize();
    FileChannel lockFile = lock(absolute);
    try {
      DataFolder opened = new DataFolder(absolute, lockFile);
      opened.load(clusterName, environment.strongRandom());
      return opened;
    } catch (IOException e) {
      closeAfter(lockFile, e);
      throw unusable(absolute, e);
    } catch (BoroughException e) {
      closeAfter(lockFile, e);
      throw e;
    }
  }

  /** Returns whether a folder belongs to a node already. */
  public static boolean isKnown(Path folder) {
    return Files.exists(folder.resolve(NODE_FILE));
  }

  /** Creates and locks a folder, until the returned file is closed. */
  static FileChannel lock(Path folder) {
    FileChannel file = null;
    try {
      String owner = PrivateFiles.foreignOwner(folder);
      if (owner != null) {
        throw ErrorCode.DATA_DIR_UNUSABLE.failure("dataDir: " + folder + " belongs to user " + owner
            + ", who could read and replace all data in it. Run the node as that user, or give it the folder");
      }
      PrivateFiles.makeFolder(folder);
      file = PrivateFiles.openFile(
          folder.resolve("lock"), EnumSet.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
      FileLock lock = file.tryLock();
      if (lock != null) {
        return file;
      }
    } catch (IOException e) {
      closeAfter(file, e);
      throw unusable(folder, e);
    } catch (OverlappingFileLockException e) {
      LOG.debug("{} is open in this process", folder);
    }
    BoroughException inUse = ErrorCode.DATA_DIR_IN_USE.failure("dataDir: another node uses " + folder);
    closeAfter(file, inUse);
    throw inUse;
  }

  private static void closeAfter(FileChannel file, Exception cause) {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      LOG.warn("The lock file was not closed after {}", cause.toString(), e);
    }
  }

  private static BoroughException unusable(Path folder, IOException e) {
    return ErrorCode.DATA_DIR_UNUSABLE.failure("dataDir: " + folder + " cannot be used: " + e, e);
  }

  private void load(String clusterName, RandomGenerator random) throws IOException {
    if (Files.exists(folder.resolve(RestoredFolder.MARKER))) {
      throw RestoredFolder.incomplete("dataDir", folder);
    }
    byte[] known = readIfThere(nodeFile());
    if (known != null) {
      NodeRecord record = readNode(known);
      if (!record.clusterName().equals(clusterName)) {
        throw ErrorCode.WRONG_CLUSTER.failure("dataDir: " + folder + " belongs to cluster " + record.clusterName()
            + ", not to " + clusterName + " (clusterName)");
      }
      if (record.left()) {
        throw ErrorCode.NODE_LEFT.failure("dataDir: node " + record.nodeId() + " of " + folder
            + " has left its cluster for good");
      }
      if (record.hasCluster() && !names(readIfThere(ownerFile()), owner(record))) {
        throw ErrorCode.CORRUPT_DATA.failure("dataDir: " + shards() + " is not that of node " + record.nodeId()
            + " (" + ownerFile().getFileName() + "): a node without its replicas must not rejoin with its old id;"
            + " give it an empty dataDir, so that it joins as a new one");
      }
      if (record.hasCluster() && FolderIdentity.differs(record.folder(), FolderIdentity.of(folder))) {
        throw ErrorCode.DATA_DIR_COPIED.failure("dataDir: " + folder + " is a copy of the folder of node "
            + record.nodeId() + ": what that node acknowledged after the copy was made is not in it. Give it an empty"
            + " dataDir, so that it joins as a new node. Only if the original will not run again, and has written"
            + " nothing since: borough adopt --data " + folder);
      }
      node = record;
      Ring stored = readRing();
      storedLevel = record.storedLevel(stored);
      ring = stored == null ? null : stored.lifted();
      if (record.hasCluster()) {
        AbandonedCluster.deleteIn(shards());
      }
    }
    PrivateFiles.makeFolder(shards());
    makePrivate();
    NodeRecord named = started(known != null ? node : NodeRecord.minted(clusterName, random), random);
    NodeRecord next = named.folder().equals(FolderIdentity.ANY) ? named : named.in(FolderIdentity.of(folder));
    DurableFiles.replace(ownerFile(), owner(next)); // before node.json, so that a folder with node.json has both
    DurableFiles.replace(nodeFile(), next.toBytes()); // also in a known folder: finds out whether it can be written
    new GuardedFile(nodeFile()).copy();
    node = next;
  }

  /** Returns the record of this start: with the next {@link Life}, unless the ring has yet to record the last one. */
  private NodeRecord started(NodeRecord last, RandomGenerator random) {
    RingNode row = ring == null ? null : ring.node(last.nodeId());
    boolean isRecorded = last.life().equals(Life.NONE) || row != null && row.life().equals(last.life());
    return isRecorded ? last.withLife(last.life().next(random)) : last;
  }

  /** Makes everything in the folder private: folders of earlier versions, and existing ones, may be open to others. */
  private void makePrivate() throws IOException {
    PrivateFiles files = new PrivateFiles();
    boolean wasOpen = files.tighten(folder);
    for (String file : List.of("lock", "node.json", "node.json.tmp", "node.json.copy", "node.json.copy.tmp", "ring.bin",
        "ring.bin.tmp", "schemas", "schemas.tmp")) { // .tmp: of a crash
      Path path = folder.resolve(file);
      if (!Files.isSymbolicLink(path)) { // a link leads to a file that is not the node's
        files.tighten(path);
      }
    }
    files.tightenAllIn(shards());
    if (wasOpen) {
      LOG.info("dataDir: {} was open to other users and is private to this user now, with {} files and folders in it",
          folder, files.tightened() - 1);
    }
    if (files.stayedOpen() != null) {
      LOG.warn("dataDir: other users may read files whose permissions this user may not change: {}. The folder is"
          + " private when the user that runs the node owns {} and everything in it", files.stayedOpen(), folder);
    }
  }

  /** Reads {@code node.json}, after restoring it from its copy if one byte of it has changed. */
  private NodeRecord readNode(byte[] known) throws IOException {
    try {
      return NodeRecord.read(known, nodeFile().toString());
    } catch (StorageException e) {
      int changed = new GuardedFile(nodeFile()).restore();
      if (changed < 0) {
        throw e;
      }
      LOG.warn("{}: the byte at offset {} had changed on the disk, and was restored from the file's copy", nodeFile(),
          changed);
      return NodeRecord.read(readIfThere(nodeFile()), nodeFile().toString());
    }
  }

  /** Returns whether the owner that was found is the expected one, perhaps with a byte that has changed on the disk. */
  private static boolean names(byte[] found, byte[] owner) {
    int at = found == null ? 0 : Arrays.mismatch(found, owner);
    return at < 0 || found != null && found.length == owner.length
        && Arrays.equals(found, at + 1, found.length, owner, at + 1, owner.length);
  }

  private static byte[] readIfThere(Path file) throws IOException {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /** Reads the copy of the ring. An unreadable copy is ignored: the system shard and other nodes have the ring. */
  private Ring readRing() throws IOException {
    byte[] bytes = readIfThere(ringFile());
    if (bytes == null) {
      return null;
    }
    try {
      Ring copy = RingFile.readAsStored(bytes);
      if (copy.clusterId().equals(node.clusterId())) {
        return copy;
      }
      LOG.warn("{} belongs to another cluster ({}) and is ignored", ringFile(), copy.clusterId());
    } catch (RejectedException e) { // the replicas' logs may be as new as the ring
      throw e.code().failure("dataDir: " + ringFile() + ": " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      LOG.warn("{} cannot be read and is ignored: {}", ringFile(), e.getMessage());
    }
    return null;
  }

  /** Returns the node's identity. */
  public NodeRecord node() {
    return node;
  }

  /** Returns the last ring that was saved, or null. */
  public Ring ring() {
    return ring;
  }

  /** Returns the feature level that the folder had when it was opened, or the lowest one that it may have had. */
  public int storedLevel() {
    return storedLevel;
  }

  /** Returns whether no replica may open before {@link #saveLift}, because earlier releases still open the folder. */
  boolean awaitsLift() {
    return storedLevel < FeatureLevel.OLDEST && node.format() < NodeRecord.LIFTED;
  }

  /**
   * Makes the releases that do not lift rings refuse a folder that {@link #awaitsLift}.
   *
   * @throws io.borough.error.StorageException when {@code node.json} was not written
   */
  void saveLift() {
    if (awaitsLift()) {
      save(node.lifted());
      LOG.info("dataDir: {} has feature level {} from now on, and earlier releases refuse it", folder,
          FeatureLevel.OLDEST);
    }
  }

  /** Returns the folder of the replicas; each is in a folder named by its Raft group. */
  public Path shards() {
    return folder.resolve("shards");
  }

  /** Returns the file in which the node notes the schemas that it has served, which may not exist. */
  public Path schemas() {
    return folder.resolve("schemas");
  }

  /** Returns the folder for the checkpoints of a running backup, which may not exist. */
  public Path checkpoints() {
    return shards().resolve(ShardStores.BACKUP_FOLDER);
  }

  /** Returns the folder for the logs of a running moment, which are hard links to the replicas' files. */
  public Path momentLogs() {
    return shards().resolve(ShardStores.MOMENT_FOLDER);
  }

  /** Returns whether there is a replica of a Raft group. */
  boolean holds(UUID group) {
    return Files.isDirectory(shards().resolve(group.toString()));
  }

  /**
   * Replaces {@code node.json}. The new file is on the disk when this method returns.
   *
   * @throws io.borough.error.StorageException when it was not written
   */
  public void save(NodeRecord next) {
    write(nodeFile(), next.toBytes());
    try {
      new GuardedFile(nodeFile()).copy();
    } catch (IOException e) { // it only helps to restore the file
      LOG.warn("{} has no copy: {}", nodeFile(), e.toString());
    }
    node = next;
  }

  /**
   * Replaces {@code ring.bin}. With the first ring above the lowest feature level, earlier versions refuse the folder.
   *
   * @throws io.borough.error.StorageException when it was not written
   */
  public void save(Ring next) {
    saveLift(); // only the file that is replaced shows that the folder had a lower level
    if (next.featureLevel() > FeatureLevel.BASE && node.format() < NodeRecord.LEVELS) {
      save(node.withLevels());
    }
    write(ringFile(), RingFile.toBytes(next));
    ring = next;
  }

  /** Removes all that names the node's cluster, except its replicas. */
  void forgetCluster() throws IOException {
    Files.deleteIfExists(schemas());
    save(node.withoutCluster());
    Files.deleteIfExists(ringFile());
    ring = null;
    storedLevel = FeatureLevel.OLDEST;
  }

  private static void write(Path file, byte[] bytes) {
    try {
      DurableFiles.replace(file, bytes);
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure(file + " was not written: " + e, e);
    }
  }

  /**
   * Returns the content of {@code shards/owner}. It shows that the replicas are this node's: a node without its former
   * replicas would vote in their groups although it has lost writes that it acknowledged.
   */
  static byte[] owner(NodeRecord record) {
    return (record.nodeId() + "-" + record.incarnation() + "\n").getBytes(StandardCharsets.UTF_8);
  }

  private Path ownerFile() {
    return shards().resolve("owner");
  }

  private Path nodeFile() {
    return folder.resolve(NODE_FILE);
  }

  private Path ringFile() {
    return folder.resolve("ring.bin");
  }

  /** Unlocks the folder. A second call does nothing. */
  @Override
  public void close() {
    try {
      lockFile.close(); // and releases the lock
    } catch (IOException e) {
      LOG.warn("The lock of {} was not released", folder, e);
    }
  }
}

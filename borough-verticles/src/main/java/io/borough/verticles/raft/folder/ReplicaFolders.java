package io.borough.verticles.raft.folder;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.PurgeReason;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.raft.log.LogRepair;
import io.borough.verticles.raft.snapshot.SnapshotStore;
import io.borough.verticles.statemachine.PurgeWait;
import io.borough.verticles.statemachine.ShardStores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The folders of this node's replicas: makes sure that Ratis may open one, and deletes those that are not needed.
 *
 * <p>Thread: any that may block, one at a time for each group.
 */
public final class ReplicaFolders {
  /** What the name of a replica's folder begins with when a recovery has taken it out of use. */
  public static final String FORMER = ".former-";
  /** What it begins with while a recovery makes it, and after that recovery was interrupted. */
  public static final String RECOVERING = ".recovering-";

  private final Path folder;
  private final PendingDeletions trash;
  private final ReplicaMarkers held;
  private final RemovalFloors floors;

  /** Opens the folder of all replicas, which must exist, and completes deletions that a crash interrupted. */
  public ReplicaFolders(Path folder) {
    this.folder = folder;
    this.trash = PendingDeletions.in(folder);
    this.held = new ReplicaMarkers(folder);
    this.floors = new RemovalFloors(folder);
  }

  /** Writes the vote file of a replica that has never been opened. Ratis empties a folder without one. */
  public static void writeFirstVote(Path replica, long term) throws IOException {
    Path current = replica.resolve("current");
    DurableFiles.createFolders(current);
    DurableFiles.replace(current.resolve("raft-meta"),
        ("term=" + term + "\nvotedFor=\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  public RemovalFloors floors() {
    return floors;
  }

  /**
   * Makes the folder of a replica ready to be opened, if there is one.
   *
   * @throws BoroughException {@code STORAGE_FAILED} when it cannot be read; {@code CORRUPT_DATA} when what it holds is
   *     damaged, or when it is missing although this node had a replica of the group
   */
  public void prepare(UUID group) {
    if (held.isLost(group)) {
      throw ErrorCode.CORRUPT_DATA.failure("group " + group + " was here and its folder is gone: a replica that has"
          + " forgotten its votes must not come back; give this node an empty dataDir, so that it joins as a new one");
    }
    repair(group);
  }

  /** Repairs what can be repaired of the files that Ratis is about to read, and refuses the replica otherwise. */
  private void repair(UUID group) {
    FileProblem damage;
    try {
      Path files = folder.resolve(group.toString());
      SnapshotStore.finishRenewal(files.resolve("sm"));
      damage = LogRepair.repair(files.resolve("current"), SnapshotStore.newestIndex(files.resolve("sm")));
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure("the files of group " + group + " cannot be read: " + e, e);
    }
    if (damage != null) {
      throw ErrorCode.CORRUPT_DATA.failure("group " + group + " is damaged: " + damage.file() + ", offset "
          + damage.offset() + ": " + damage.problem());
    }
  }

  /**
   * Tries whether the disk takes writes again, before a replica that failed is opened again and perhaps leads.
   *
   * @param group the replica's group; each writes a file of its own
   * @throws BoroughException {@code STORAGE_FAILED} when it does not
   */
  public void requireWritable(UUID group) {
    Path probe = folder.resolve(".probe-" + group);
    try {
      DurableFiles.replace(probe, new byte[512]);
      Files.delete(probe);
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure("the disk takes no writes: " + e, e);
    }
  }

  /** Returns whether the disk has a folder of the group, also one that is being deleted. */
  public boolean has(UUID group) {
    return !Files.notExists(folder.resolve(group.toString())) || trash.has(group.toString());
  }

  /** Returns the folders from which backups upload checkpoints and logs. */
  public List<Path> uploads() throws IOException {
    List<Path> uploads = new ArrayList<>(DurableFiles.listIfPresent(folder.resolve(ShardStores.BACKUP_FOLDER)));
    uploads.addAll(DurableFiles.listIfPresent(folder.resolve(ShardStores.MOMENT_FOLDER)));
    return uploads;
  }

  /**
   * Returns which copy outside the replicas' folders may hold erased bytes; null when none does.
   *
   * @param uploads the folders of those uploads that may have the bytes
   */
  public PurgeWait waitsForCopies(List<Path> uploads) throws IOException {
    if (!uploads.stream().allMatch(Files::notExists)) {
      return new PurgeWait(PurgeReason.UPLOAD);
    }
    return DurableFiles.list(folder).stream().map(path -> path.getFileName().toString())
        .filter(name -> name.startsWith(FORMER) || name.startsWith(RECOVERING)).findFirst()
        .map(name -> new PurgeWait(PurgeReason.RECOVERY_FOLDER, name)).orElse(null);
  }

  /** Records that this node has a replica of the group, whose folder must not be missing later. */
  public void keep(UUID group) {
    held.add(group);
  }

  /**
   * Deletes the folder of a closed replica if there is one.
   *
   * @throws BoroughException {@code STORAGE_FAILED} when it cannot be deleted
   */
  public void delete(UUID group) {
    held.remove(group);
    trash.discard(group.toString());
  }
}

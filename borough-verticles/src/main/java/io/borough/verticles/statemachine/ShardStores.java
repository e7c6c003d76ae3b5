package io.borough.verticles.statemachine;

import io.borough.impl.topology.ShardId;
import java.nio.file.Path;

/** Opens the stores of this node's shards. Any thread. */
public interface ShardStores {
  /** The folder beside those of the groups in which a running backup keeps its checkpoints. */
  String BACKUP_FOLDER = ".backup";
  /** The folder beside those of the groups in which a running moment keeps its logs. */
  String MOMENT_FOLDER = ".moment";

  /**
   * Opens a shard's store, or creates it when the folder has none.
   *
   * <p>Blocks on the disk, so it is never called on an event loop. When {@code snapshot} is newer than the store, or
   * the store is missing or damaged, the store is rebuilt from the snapshot. When the snapshot is damaged and the store
   * has all its entries, the snapshot is deleted.
   *
   * @param root the group's folder; the store is in {@code db} below it
   * @param snapshot the newest complete snapshot's folder, or null; its name ends with the index of its last entry
   * @throws io.borough.error.StorageException when it cannot be opened
   */
  ShardStore open(ShardId shard, Path root, Path snapshot);

  /**
   * Discards a group's store, which is not open: the next {@link #open} makes an empty one. For a damaged store whose
   * log can be applied from its first entry. Blocks on the disk.
   *
   * @param root the group's folder
   * @throws io.borough.error.StorageException when the disk refuses; the store is then as it was
   */
  void giveUp(Path root);

  /**
   * Verifies that the files of a checkpoint are intact. Blocks on the disk; files that were verified within the last
   * hour are not read again.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when a file is damaged; {@code STORAGE_FAILED} when
   *     one cannot be read
   */
  void verify(Path checkpoint);
}

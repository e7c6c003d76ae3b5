package io.borough.verticles.raft.log;

/**
 * How much of its log a leader may keep for a follower that copies the shard. That follower needs all that is written
 * while its snapshot is on its way, which may be more than the snapshot itself.
 *
 * @param bytes on the disk
 * @param entries of the log, each of which takes heap
 */
public record CopyRoom(long bytes, long entries) {
  /** The room until the first measurement. */
  public static final CopyRoom ANY = new CopyRoom(Long.MAX_VALUE, Long.MAX_VALUE);

  /**
   * Returns the bytes of the files that a copy needs. Returns 0 when they do not fit, or when some are purged: the
   * follower then needs another snapshot, and has no use for the rest.
   *
   * @param nextIndex of the log
   */
  public long bytesFor(LogFiles files, long firstNeeded, long nextIndex) {
    long needed = files.bytesAfter(firstNeeded - 1);
    return files.reachesBackTo(firstNeeded + 1) && needed <= bytes && nextIndex - firstNeeded <= entries ? needed : 0;
  }
}

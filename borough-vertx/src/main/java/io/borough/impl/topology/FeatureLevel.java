package io.borough.impl.topology;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;

/**
 * Tells what every node of the cluster can read. Formats and messages that earlier versions do not know are used only
 * from their level on, so that a cluster may run two versions side by side while its nodes are replaced.
 *
 * <p>"Every node" means every data node: a client may be of any version from {@link #OLDEST} on. What a client
 * receives grows only as {@link io.borough.impl.wire} says.
 *
 * <p>A level never falls. Thread: any.
 */
@FunctionalInterface
public interface FeatureLevel {
  /** What every version reads: log entries of format 2. */
  int BASE = 0;

  /** Log entries of format 3: expiring entries, and shards that know their arc. */
  int ENTRY_KINDS = 1;

  /** Turns: replies of requests that are stored beside their effects. */
  int TURNS = 2;

  /** Timers of partitions, and partitions that can be listed and dropped. */
  int TIMERS = 3;

  /** Conditions on ranges of keys, for transactions that have scanned. */
  int RANGES = 4;

  /** The start count of each node in the ring. */
  int LIVES = 5;

  /** Stored replies are removed at their time without being read, so that an entry may remove more large ones. */
  int UNREAD_REPLIES = 6;

  /**
   * Tombstones for the targets of abandoned moves: a node first makes sure that it has not become a voter.
   */
  int TARGET_TOMBSTONES = 7;

  /** Log entries with their leader's checksum: every replica refuses what it cannot read in an undamaged entry. */
  int ENTRY_CHECKSUMS = 8;

  /** Anchors: entries whose expiry also removes the keys that begin with theirs, such as the parts of an upload. */
  int ANCHORS = 9;

  /**
   * Messages between partitions, durable tasks, timers that call methods, deadlock probes, backups, exports,
   * replies in sessions, and change feeds.
   */
  int MESSAGES = 10;

  /**
   * Splits, erasures, log backups, versions of partitions, principals, cron expressions, and the salt that keeps the
   * ids of messages apart from those of other clusters.
   */
  int LEVEL_11 = 11;

  /** What the table of feature levels in {@code docs/reference/formats.md} lists for level 12. */
  int LEVEL_12 = 12;

  /** What the table of feature levels in {@code docs/reference/formats.md} lists for level 13. */
  int LEVEL_13 = 13;

  /** What the table of feature levels in {@code docs/reference/formats.md} lists for level 14. */
  int LEVEL_14 = 14;

  /** Keys by name for every new run of a workflow, and the {@link FormerKeys} of a restored cluster. */
  int LEVEL_15 = 15;

  /**
   * The lowest level of a running cluster. A stored ring of a lower level is lifted when it is read, and nodes and
   * clients of a lower level are refused. Log entries, stores and backups of every level are still read.
   */
  int OLDEST = LEVEL_14;

  /** The highest level that this version reads. */
  int NEWEST = LEVEL_15;

  /** Returns the highest level that every node of the cluster can read. */
  int level();

  /** Throws {@code UNSUPPORTED} unless a cluster of this level reads a write of the needed one. */
  static void requireForWrite(int needed, int level) {
    if (level < needed) {
      throw ErrorCode.UNSUPPORTED.failure("the write needs feature level " + needed + ", and the cluster has level "
          + level + " until every node runs a version that reads a higher one");
    }
  }

  /**
   * Returns the failure of a node that must not run in a cluster, because it could not read what the others write.
   *
   * @param node names the node or its version
   * @param readable the highest level that it reads
   * @param level the ring's
   */
  static BoroughException tooNew(String node, int readable, int level) {
    return ErrorCode.FORMAT_TOO_NEW.failure("the cluster has feature level " + level + ", which never falls, and "
        + node + " reads levels up to " + readable + ": start the node with the version that the other nodes run");
  }

  /**
   * Returns the failure of a node or client of this version that meets a running cluster below {@link #OLDEST}.
   *
   * @param what names the node or the ring that has the level
   */
  static BoroughException tooOld(String what, int level) {
    return ErrorCode.UNSUPPORTED.failure(what + " has feature level " + level + ", and this version runs only with"
        + " level " + OLDEST + " or higher: stop all nodes of the cluster, and then start them with this version");
  }
}

package io.borough.impl.message;

import java.util.stream.Stream;

/**
 * Why a node has not purged a replica yet. Nodes decide by the number, which is never used again for another reason.
 * The clause is for people, and may have a {@code %s} for a detail.
 *
 * @see "docs/internals/erasures.md"
 */
public enum PurgeReason {
  /** No purge is due, or the node has not named a reason that this build knows. */
  NONE(0, ""),
  WORKING(1, "its files are being rewritten"),
  INTERVAL(2, "the shard's next purge begins within a minute"),
  NEEDS_ENTRY(3, "the log waits for an entry from the shard's leader"),
  OLDER_SCAN(4, "an older scan, export or snapshot of a feed is open"),
  OLDER_COMPACTION(5, "an older compaction is running"),
  NO_ROOM(6, "the disk has no room to compact the tables"),
  REPLACED_TABLES(7, "replaced tables are not deleted yet"),
  SNAPSHOT_IN_USE(8, "a snapshot is being sent or installed"),
  OLDER_SNAPSHOT(9, "an older snapshot is being sent"),
  KEPT_FOR_FOLLOWER(10, "the log is kept for a follower that is catching up"),
  LOG_FILES(11, "files of the log are not deleted yet"),
  /** Nodes of feature level 11 send and recognize this clause in place of the number, so it must not change. */
  KEPT_FOR_BACKUP(12, "the log is kept until it is in the backup"),
  RECEIVED_PARTS(13, "received parts of a snapshot are kept for ten minutes"),
  UPLOAD(14, "a backup is being uploaded"),
  RECOVERY_FOLDER(15, "a recovery has left shards/%s, which an operator must delete"),
  SEED(16, "a split has made shards/%s"),
  FAILED(17, "the purge has failed, and begins again: %s"),
  NOT_OPEN(18, "the replica is not open"),
  NODE_DOWN(19, "it is down; start it, or remove it for good"),
  NO_ANSWER(20, "it does not answer: %s");

  private final int number;
  private final String clause;

  PurgeReason(int number, String clause) {
    this.number = number;
    this.clause = clause;
  }

  public static PurgeReason of(int number) {
    return Stream.of(values()).filter(each -> each.number == number).findAny().orElse(NONE);
  }

  public int number() {
    return number;
  }

  public String clause(String detail) {
    return clause.formatted(detail);
  }
}

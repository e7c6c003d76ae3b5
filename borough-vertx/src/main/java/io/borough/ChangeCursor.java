package io.borough;

import io.borough.impl.client.feed.FeedCursor;

/**
 * A position in a change feed, between two writes: {@link ChangeStream#cursor()} returns one, and {@link
 * ChangeOptions#setAfter} resumes there.
 *
 * <p>A cursor belongs to one cluster, and to one partition or one prefix. It is valid on every node, with any key range
 * and other options, for as long as a replica has the changes that follow it. It is no secret and grants no access.
 * Immutable; cursors with the same text are equal.
 */
public interface ChangeCursor {
  /**
   * Reads the text of a cursor. Every later release reads it too.
   *
   * @param text what {@link #toString()} has returned
   * @return the cursor
   * @throws io.borough.error.RejectedException {@code INVALID_CURSOR} when the text is null, cut or changed
   */
  static ChangeCursor parse(String text) {
    return FeedCursor.parse(text);
  }

  /**
   * Returns whether a write lies at or before this position, so that the feed will not deliver it any more.
   *
   * @param partition the partition that was written
   * @param revision what the write has returned
   * @return false also for a partition that is not the feed's, and for a cursor that was taken within a snapshot
   */
  boolean includes(String partition, long revision);

  /**
   * Returns whether this position is at or after another one in every shard.
   *
   * @param other any cursor
   * @return false also for a cursor of another feed, and when either was taken within a snapshot
   */
  boolean includes(ChangeCursor other);

  /**
   * Returns by how many revisions this position is ahead of another one, summed over the shards. Writes to all
   * partitions count, so a reader can tell when a saved cursor is worth replacing. Revisions from before a split may
   * count for both halves.
   *
   * @param earlier any cursor
   * @return 0 or more; {@link Long#MAX_VALUE} for a cursor of another feed, and when either was taken within a snapshot
   */
  long revisionsSince(ChangeCursor earlier);

  /**
   * Returns the cursor as text.
   *
   * @return letters, digits, '-' and '_': about 40, and for a prefix up to 12 more for each further shard, or 24
   *     once shards have split
   */
  @Override
  String toString();
}

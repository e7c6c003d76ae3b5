package io.borough.impl.client.feed;

import io.borough.ChangeCursor;

/** Makes cursors that no feed has returned. */
public final class Cursors {
  private Cursors() {}

  /** Returns the cursor of a partition. */
  public static ChangeCursor of(String clusterId, String partition, long revision) {
    return new FeedCursor(FeedCursor.Origin.of(clusterId, partition, false), new long[1], new long[] {revision});
  }
}

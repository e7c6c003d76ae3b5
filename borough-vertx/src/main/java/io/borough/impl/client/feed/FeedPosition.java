package io.borough.impl.client.feed;

/**
 * How far a feed has delivered each arc. An arc whose position is not known yet has revision 0, from which a resumed
 * feed skips nothing.
 *
 * <p>Thread: any, since applications ask for the cursor on any thread.
 */
final class FeedPosition {
  private final FeedCursor.Origin origin;
  private final long[] starts;
  private final long[] revisions;
  private boolean withinSnapshot;
  private boolean known;
  private FeedCursor cursor; // null when the position has changed since it was made
  private int rememberedArc;
  private long rememberedRevision;
  private boolean rememberedWithinSnapshot;

  FeedPosition(FeedCursor.Origin origin, long[] starts, boolean withinSnapshot) {
    this.origin = origin;
    this.starts = starts;
    this.revisions = new long[starts.length];
    this.withinSnapshot = withinSnapshot;
    this.known = withinSnapshot;
  }

  /** Sets an arc's revision, and returns whether that has changed it. */
  synchronized boolean set(int arc, long revision) {
    known = true;
    if (revisions[arc] == revision) {
      return false;
    }
    revisions[arc] = revision;
    cursor = null;
    return true;
  }

  synchronized void endSnapshot() {
    withinSnapshot = false;
    cursor = null;
  }

  /** Notes the position before the next item, which moves at most this arc. */
  synchronized void remember(int arc) {
    rememberedArc = arc;
    rememberedRevision = revisions[arc];
    rememberedWithinSnapshot = withinSnapshot;
  }

  /** Returns to the position before the last item, which the reader has failed to handle. */
  synchronized void rewind() {
    revisions[rememberedArc] = rememberedRevision;
    withinSnapshot = rememberedWithinSnapshot;
    cursor = null;
  }

  /** Returns the position, or null while no arc has one. */
  synchronized FeedCursor cursor() {
    if (cursor == null && known) {
      cursor = withinSnapshot ? FeedCursor.withinSnapshot(origin) : new FeedCursor(origin, starts, revisions.clone());
    }
    return cursor;
  }
}

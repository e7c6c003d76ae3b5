package io.borough.impl.client.feed;

import io.borough.ChangeCursor;
import io.borough.impl.message.feed.ScanStart;
import io.borough.impl.message.feed.SnapshotProgress;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * How far a feed has delivered each arc. An arc whose position is not known yet has revision 0, from which a resumed
 * feed skips nothing. The arcs are numbered as they were added, so a split renumbers none.
 *
 * <p>Thread: any, since applications ask for the cursor on any thread.
 */
final class FeedPosition {
  private final FeedCursor.Origin origin;
  private final boolean showsProgress;
  private final BitSet rememberedArcs = new BitSet(); // one, and those that were divided from it
  private long[] starts;
  private long[] revisions;
  private ScanStart[] unread; // null for an arc that is not being read in ranges
  private int[] order; // the arcs by their starts
  private long[] orderedStarts; // shared by the cursors
  private boolean withinSnapshot;
  private boolean known;
  private ChangeCursor cursor; // null when the position has changed since it was made
  private long rememberedRevision;
  private boolean rememberedWithinSnapshot;

  /**
   * Creates a position without revisions.
   *
   * @param showsProgress whether the cursor within the snapshot is a {@link SnapshotProgress}
   */
  FeedPosition(FeedCursor.Origin origin, long[] starts, boolean withinSnapshot, boolean showsProgress) {
    this.origin = origin;
    this.showsProgress = showsProgress;
    this.unread = new ScanStart[starts.length];
    this.starts = starts;
    this.revisions = new long[starts.length];
    this.withinSnapshot = withinSnapshot;
    this.known = withinSnapshot;
    sort();
  }

  private void sort() {
    order = IntStream.range(0, starts.length).boxed()
        .sorted((one, other) -> Long.compareUnsigned(starts[one], starts[other])).mapToInt(arc -> arc).toArray();
    orderedStarts = ordered(starts);
  }

  private long[] ordered(long[] byArc) {
    long[] values = new long[order.length];
    Arrays.setAll(values, place -> byArc[order[place]]);
    return values;
  }

  /** Adds an arc with the next number: the part of another arc from a point on, with that arc's revision. */
  synchronized void divide(int arc, long point) {
    int added = starts.length;
    starts = Arrays.copyOf(starts, added + 1);
    revisions = Arrays.copyOf(revisions, added + 1);
    unread = Arrays.copyOf(unread, added + 1);
    starts[added] = point;
    unread[added] = unread[arc];
    revisions[added] = revisions[arc];
    rememberedArcs.set(added, rememberedArcs.get(arc));
    sort();
    cursor = null;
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

  /** Sets what the reader has of an arc that is read in ranges, as {@link SnapshotProgress.Arc} says. */
  synchronized void set(int arc, long revision, ScanStart rest) {
    revisions[arc] = revision;
    unread[arc] = rest;
    cursor = null;
  }

  synchronized SnapshotProgress.Arc of(int arc) {
    return new SnapshotProgress.Arc(starts[arc], revisions[arc], unread[arc]);
  }

  synchronized void endSnapshot() {
    withinSnapshot = false;
    cursor = null;
  }

  /** Notes the position before the next item, which moves at most this arc. */
  synchronized void remember(int arc) {
    rememberedArcs.clear();
    rememberedArcs.set(arc);
    rememberedRevision = revisions[arc];
    rememberedWithinSnapshot = withinSnapshot;
  }

  /** Returns to the position before the last item, which the reader has failed to handle. */
  synchronized void rewind() {
    rememberedArcs.stream().forEach(arc -> revisions[arc] = rememberedRevision);
    withinSnapshot = rememberedWithinSnapshot;
    cursor = null;
  }

  /** Returns the position, or null while no arc has one. */
  synchronized ChangeCursor cursor() {
    if (cursor == null && known) {
      cursor = !withinSnapshot ? new FeedCursor(origin, orderedStarts, ordered(revisions))
          : showsProgress ? new SnapshotProgress(origin.ofProgress(),
              Arrays.stream(order).mapToObj(this::of).toList())
          : FeedCursor.withinSnapshot(origin);
    }
    return cursor;
  }
}

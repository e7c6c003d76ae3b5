package io.borough.verticles.shard.timer;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The places of open batches of timers. A batch has its place until it ends, so quick timers run as fast as the machine
 * ends them, with a short queue before the callers' requests.
 *
 * <p>A batch that is slow or refused frees its place after {@link #HELD_MS}. So actors that wait or hang keep no places
 * from others, and their runner bounds their batches.
 *
 * <p>Thread: the event loop.
 */
final class BatchPlaces {
  static final long HELD_MS = 50;

  private final Set<Place> held = new LinkedHashSet<>(); // the oldest first

  /** The place of one batch. */
  final class Place {
    private final long takenMs;

    private Place(long takenMs) {
      this.takenMs = takenMs;
    }

    void free() {
      held.remove(this);
    }
  }

  /** Returns how many places are taken. */
  int taken(long nowMs) {
    for (Iterator<Place> oldest = held.iterator(); oldest.hasNext() && oldest.next().takenMs <= nowMs - HELD_MS;) {
      oldest.remove();
    }
    return held.size();
  }

  Place take(long nowMs) {
    Place place = new Place(nowMs);
    held.add(place);
    return place;
  }
}

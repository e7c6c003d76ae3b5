package io.borough.impl.http.socket;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.memory.BufferLoan;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Lets the sockets of exchanges take turns with their large items. A write queue always takes one item, and a few
 * hundred items of a megabyte fill a heap. So an item that exceeds a queue's allowance is read on only when it has a
 * place here, which it keeps until its answer. An unfinished item takes only its own bytes while half of all are free,
 * so that clients that pause within an item keep nobody waiting. Otherwise it takes the place of the largest item, so
 * that every item that has begun can end.
 *
 * <p>Thread: any. Places are granted in the order of asking.
 */
final class LargeItems {
  private final long maxBytes;
  private final int maxItemBytes;
  private final Set<Place> waiting = new LinkedHashSet<>(); // guarded by this, as all state of places and senders
  private long grantedBytes;

  private static final class Place {
    private final long item;
    private long bytes; // that are granted
    private long wantedBytes; // in all, while the place waits
    private Promise<Void> granted;

    Place(long item) {
      this.item = item;
    }
  }

  LargeItems(long maxBytes, int maxItemBytes) {
    this.maxBytes = maxBytes;
    this.maxItemBytes = maxItemBytes;
  }

  synchronized long grantedBytes() {
    return grantedBytes;
  }

  private void grant() {
    List<Promise<Void>> granted = new ArrayList<>(0);
    synchronized (this) {
      assert grantedBytes >= 0 || broken("large items have returned more bytes than they were granted");
      while (!waiting.isEmpty()) {
        Place next = waiting.iterator().next();
        if (grantedBytes > next.bytes && grantedBytes - next.bytes + next.wantedBytes > maxBytes) {
          break;
        }
        resize(next, next.wantedBytes);
        granted.add(next.granted);
      }
    }
    granted.forEach(Promise::complete);
  }

  /** Asks for the bytes that an item has so far. */
  private synchronized Future<Void> ask(Place place, long bytes, boolean last) {
    if (bytes > place.bytes) {
      boolean plenty = waiting.isEmpty() && grantedBytes - place.bytes + bytes <= maxBytes / 2;
      place.wantedBytes = last || plenty ? bytes : maxItemBytes;
      if (waiting.add(place)) {
        place.granted = Promise.promise();
      }
    } else if (last) {
      resize(place, bytes);
    }
    return place.granted.future();
  }

  /** Ends the wait of a place, and gives it a size. With 0 it is released. */
  private synchronized void resize(Place place, long bytes) {
    waiting.remove(place);
    grantedBytes += bytes - place.bytes;
    place.bytes = bytes;
  }

  /** The items of one socket. Thread: the socket's context. */
  final class Sender {
    private final Deque<Place> places = new ArrayDeque<>(0);
    private long items; // that are finished
    private long answers;
    private long itemBytes; // of the unfinished item
    private long checkedAnswers = -1; // at the last check, if the socket had a place then
    private boolean closed;

    /** Counts a part of an item. Returns a future that must complete before the part is passed on. */
    Future<Void> received(int bytes, boolean last) {
      itemBytes += bytes;
      Future<Void> granted = Future.succeededFuture();
      if (itemBytes > BufferLoan.ALLOWANCE_BYTES && !closed) {
        if (places.isEmpty() || places.getLast().item != items) {
          places.add(new Place(items));
        }
        granted = ask(places.getLast(), Math.min(itemBytes, maxItemBytes), last);
        grant();
      }
      if (last) {
        items++;
        itemBytes = 0;
      }
      return granted;
    }

    /** Returns whether the socket has a place, or waits for one. */
    boolean hasPlace() {
      return !places.isEmpty();
    }

    void answered() {
      if (!places.isEmpty() && places.getFirst().item == answers) {
        resize(places.remove(), 0);
        grant();
      }
      answers++;
    }

    /** Returns whether others wait, while this socket has had a place and no answer since the last call. */
    boolean keepsOthersWaiting() {
      synchronized (LargeItems.this) {
        boolean holds = !places.isEmpty() && !waiting.contains(places.getFirst());
        boolean stalled = holds && checkedAnswers == answers;
        checkedAnswers = holds ? answers : -1;
        return stalled && !waiting.isEmpty();
      }
    }

    void close() {
      closed = true;
      while (!places.isEmpty()) {
        resize(places.remove(), 0);
      }
      grant();
    }
  }
}

package io.borough.impl.node;

import java.lang.ref.WeakReference;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Verticles that were constructed and have not learned their Vert.x yet. One that is never deployed is forgotten when
 * it is collected. Thread: any.
 */
final class Unstarted<T> {
  private final Queue<WeakReference<T>> verticles = new ConcurrentLinkedQueue<>();

  void add(T verticle) {
    remove(null);
    verticles.add(new WeakReference<>(verticle));
  }

  /** Returns whether the verticle was there. */
  synchronized boolean remove(T verticle) {
    return verticles.removeIf(each -> each.refersTo(verticle));
  }

  boolean isEmpty() {
    return verticles.isEmpty() || remove(null) && verticles.isEmpty();
  }
}

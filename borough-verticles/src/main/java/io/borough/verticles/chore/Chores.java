package io.borough.verticles.chore;

import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A {@link Chore} for each key, such as a replica, without a pause. A key is held only while its step runs, so a key
 * that goes away needs no cleanup.
 *
 * <p>Thread: the owner's event loop, on which the steps must complete too.
 *
 * @param <K> the keys
 */
public final class Chores<K> {
  private final Set<K> running = new HashSet<>();

  /** Returns whether a step of the key has begun and not ended. */
  public boolean isRunning(K key) {
    return running.contains(key);
  }

  /**
   * Begins a step unless the key has one running.
   *
   * @return completes like the step, when the key is free again; succeeds at once if the key had a step
   */
  public Future<Void> run(K key, Supplier<Future<?>> step) {
    if (!running.add(key)) {
      return Future.succeededFuture();
    }
    return Future.succeededFuture().compose(begun -> step.get().<Void>mapEmpty()).andThen(ended -> running.remove(key));
  }
}

package io.borough.impl.spi;

import io.borough.Payload;
import io.vertx.core.buffer.Buffer;

/** A turn that starts the tasks of interfaces. Except for the checks, its methods fail it with what they throw. */
public interface TypedTasks {
  /**
   * A method that the end of a task calls.
   *
   * @param method its stored name
   * @param takesOutcome whether the result or the failure goes before the bound arguments
   * @param bound JSON as in the body of a call; empty for no arguments
   */
  record Callback(String method, boolean takesOutcome, Buffer bound) {}

  /** A task that the turn has started. */
  interface Started {
    /** Adds the callback for success, or that for the final failure. */
    void add(boolean ofSuccess, Callback callback);
  }

  /**
   * Starts a task.
   *
   * @param call the request for a method of the interface
   */
  Started startTyped(String key, Class<?> tasks, Payload call);

  /** Has the id of a task that this turn has started follow from a text in place of its key. */
  void setKeyInId(String key, String keyInId);

  /** Sends a message whose answer calls callbacks, as the end of a task does. */
  Started askTyped(String partition, Payload call);

  /** Returns the stored name of an interface of tasks, or null when this node has not registered it. */
  String storedNameOf(Class<?> tasks);

  /** Returns whether a new run of a workflow gets the {@link io.borough.impl.topology.FormerKeys former keys}. */
  boolean givesFormerKeys();

  /** Returns whether the cluster has feature level 15, so that no node of release 14 replays a new run. */
  boolean isBeyondRelease14();

  /** Throws what {@link #startTyped} would throw for this call. */
  void checkTyped(Class<?> tasks, Payload call);

  /** Throws what {@link #askTyped} would throw for this receiver and call. */
  void checkAsked(String partition, Payload call);
}

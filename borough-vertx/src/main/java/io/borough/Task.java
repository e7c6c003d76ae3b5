package io.borough;

import org.jspecify.annotations.Nullable;

/**
 * One attempt of a durable task, as its {@link Borough#task function} gets it. A turn has started the task by {@link
 * Turn#startTask}.
 *
 * @param id the idempotency key for the outside world: 64 hexadecimal digits that no other task has. It is the same in
 *     every attempt on every node, and a task that is started again with the same key has a new one. When a restored
 *     cluster repeats the turn of a timer, a message or a task's result, the task with the same key and function has
 *     its former id, whatever its input. A request that is sent to a restored cluster again starts new tasks
 * @param partition the partition whose turn has started the task
 * @param key distinguishes the task from the other tasks of its partition, and from no others
 * @param name the name of the function
 * @param payload the input; never null
 * @param attempt 1, plus the failures that are stored. An attempt that ends with its node's leadership is not counted,
 *     so a first attempt may have been made before
 * @param principal that of the turn which has started the task, without claims; null when nobody is known
 */
public record Task(String id, String partition, String key, String name, Payload payload, int attempt,
    @Nullable Principal principal) {
  /**
   * Makes an attempt without a principal.
   *
   * @param id the idempotency key
   * @param partition the partition whose turn has started the task
   * @param key of the task within its partition
   * @param name the name of the function
   * @param payload the input
   * @param attempt from 1 on
   */
  public Task(String id, String partition, String key, String name, Payload payload, int attempt) {
    this(id, partition, key, name, payload, attempt, null);
  }
}

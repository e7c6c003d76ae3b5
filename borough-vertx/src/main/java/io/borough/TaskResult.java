package io.borough;

import io.borough.error.HandlerException;
import org.jspecify.annotations.Nullable;

/**
 * How a durable task has ended: with the result of its function, or with a final failure. It runs one turn of the
 * task's partition, {@link PartitionActor#taskEnded}.
 *
 * @param id the {@link Task#id}
 * @param key the key with which the task was started
 * @param name the name of its function
 * @param payload what the function has returned; never null, and without a body after a failure
 * @param failure null after success. Otherwise the refusal that the function has thrown, or one with the reason
 *     {@value #TOO_MANY_FAILURES} or {@value #UNUSABLE_RESULT}
 * @param attempts the {@link Task#attempt} that has ended the task
 */
public record TaskResult(String id, String key, String name, Payload payload, @Nullable HandlerException failure,
    int attempts) {
  /** The reason when the last permitted attempt has failed. Any of the attempts may have had its effect outside. */
  public static final String TOO_MANY_FAILURES = "TOO_MANY_FAILURES";
  /** The reason when the function's result or refusal is too large, has streams, or cannot be encoded. */
  public static final String UNUSABLE_RESULT = "UNUSABLE_RESULT";

  /** {@return whether the function has returned a result} */
  public boolean succeeded() {
    return failure == null;
  }
}

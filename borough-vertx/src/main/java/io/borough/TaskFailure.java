package io.borough;

import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The final failure of a task, as its {@link StartedTask#onFailure(Class, java.util.function.BiConsumer) callback} gets
 * it: the fields of the {@link io.borough.error.HandlerException} that the function has thrown, or that the node has
 * made.
 *
 * @param id the {@link Task#id}, by which the outside world may know the task
 * @param status 400 to 599
 * @param reason the function's own, or {@value TaskResult#TOO_MANY_FAILURES} or {@value TaskResult#UNUSABLE_RESULT}.
 *     After these two the task may have had its effect
 * @param message what has happened, for people
 * @param body null for none
 * @param attempts the {@link Task#attempt} that has ended the task
 */
public record TaskFailure(String id, int status, String reason, String message, @Nullable JsonObject body,
    int attempts) {}

package io.borough;

import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The refusal of a {@link Turn#ask question}, as its callback gets it. Whatever the reason, the receiver has written
 * nothing.
 *
 * @param partition the one that was asked
 * @param status 400 to 599
 * @param reason the receiver's own, or {@value DeadLetter#TOO_MANY_FAILURES} or {@value Answer#UNUSABLE_RESULT}
 * @param message what has happened, for people
 * @param body null for none
 */
public record MessageFailure(String partition, int status, String reason, String message, @Nullable JsonObject body) {}

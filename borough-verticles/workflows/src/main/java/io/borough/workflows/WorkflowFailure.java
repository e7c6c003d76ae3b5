package io.borough.workflows;

import io.borough.error.HandlerException;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Why a run has failed or is blocked: the fields of a {@link HandlerException}, with the step that they concern.
 *
 * @param step the step's name; null when no step is the cause
 * @param status 400 to 599
 * @param reason a code for programs
 * @param message what has happened, for people
 * @param body null for none
 */
public record WorkflowFailure(@Nullable String step, int status, String reason, String message,
    @Nullable JsonObject body) {}

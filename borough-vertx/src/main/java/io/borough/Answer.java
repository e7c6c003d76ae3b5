package io.borough;

import io.borough.error.HandlerException;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link Turn#ask question}, as the turn of its callback finds it in {@link Turn#answer}.
 *
 * @param partition the one that was asked
 * @param json the result of a typed question as JSON, which is the text {@code null} for a null or void result; null
 *     after a refusal, and when the question was a payload
 * @param refusal null after success. Otherwise why the question has not taken effect, as in {@link MessageFailure}
 * @param reply the receiver's reply to a question that was a payload; otherwise null, as after a refusal
 */
public record Answer(String partition, @Nullable String json, @Nullable HandlerException refusal,
    @Nullable Payload reply) {
  /** The reason of the refusal when the result has more than 64 KiB, has streams, or is not that of a method. */
  public static final String UNUSABLE_RESULT = "UNUSABLE_RESULT";

  /** {@return whether the question has taken effect} */
  public boolean succeeded() {
    return refusal == null;
  }
}

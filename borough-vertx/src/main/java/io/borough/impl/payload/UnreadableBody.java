package io.borough.impl.payload;

import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;

/**
 * The body of a request is no value of the class that its handler has asked for. A handler may catch this as any
 * {@link IllegalArgumentException}. Otherwise it is unwrapped, and the caller gets the refusal that is its cause.
 */
public final class UnreadableBody extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  UnreadableBody(IllegalArgumentException failure) {
    super(failure.getMessage(), new HandlerException(400, "UNREADABLE_BODY",
        "the body cannot be read: " + Failures.messageOfDecoding(failure)));
    addSuppressed(failure);
  }
}

package io.borough.error;

import io.vertx.core.buffer.Buffer;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The request can never succeed as it is: nothing was written, and the caller must change the request.
 *
 * <p>Codes 100 to 199. With {@link ErrorCode#REVISION_MISMATCH} it carries the key's current revision where that is
 * known, so that a caller may decide without another read.
 */
public final class RejectedException extends BoroughException {
  private static final long serialVersionUID = 1L;
  private static final long NOT_KNOWN = -1;

  private final long currentRevision;
  private final byte[] storedBody; // null without one
  private final boolean received;

  RejectedException(ErrorCode code, String message, Throwable cause) {
    super(code, message, cause);
    this.currentRevision = NOT_KNOWN;
    this.storedBody = null;
    this.received = false;
  }

  RejectedException(ErrorCode code, String message, long currentRevision) {
    super(code, message, null);
    this.currentRevision = currentRevision;
    this.storedBody = null;
    this.received = false;
  }

  private RejectedException(String message, Buffer storedBody) {
    super(ErrorCode.REPLY_HAD_STREAMS, message, null);
    this.currentRevision = NOT_KNOWN;
    this.storedBody = storedBody.getBytes();
    this.received = true;
  }

  /** Copies a rejection, with the stack trace of the current thread. */
  RejectedException(RejectedException made, String call, boolean received) {
    super(made, call);
    this.currentRevision = made.currentRevision;
    this.storedBody = made.storedBody;
    this.received = received;
  }

  @Override
  BoroughException copy(String call) {
    return new RejectedException(this, call, received);
  }

  /**
   * Returns whether a call to Borough has failed with this exception. A request handler that lets it pass has not
   * answered: its caller gets {@code HANDLER_FAILED}, because the handler may have written before. A rejection that the
   * handler makes itself reaches the caller as it is.
   *
   * @return false for an exception that the application has made by {@link ErrorCode#failure(String)} or {@link
   *     ErrorCode#mismatch}
   */
  public boolean isReceived() {
    return received;
  }

  /**
   * Makes the failure of a request whose stored reply had streams. For nodes, not for applications.
   *
   * @param message what happened
   * @param storedBody the encoded body of that reply
   * @return a failure with {@link ErrorCode#REPLY_HAD_STREAMS}
   */
  public static RejectedException replyHadStreams(String message, Buffer storedBody) {
    return new RejectedException(message, storedBody);
  }

  /**
   * Returns the body of the first reply to a request that has failed with {@link ErrorCode#REPLY_HAD_STREAMS}.
   *
   * @return its bytes, for text and JSON in UTF-8; empty for every other code
   */
  public Optional<Buffer> storedBody() {
    return Optional.ofNullable(storedBody).map(Buffer::buffer);
  }

  /**
   * Returns the revision that the key had when a compare-and-put or compare-and-delete was refused.
   *
   * @return the revision, 0 when the key was absent; empty for every other code, and when the failing node did not send
   *     it
   */
  public OptionalLong currentRevision() {
    return currentRevision == NOT_KNOWN ? OptionalLong.empty() : OptionalLong.of(currentRevision);
  }
}

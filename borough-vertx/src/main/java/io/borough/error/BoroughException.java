package io.borough.error;

import io.vertx.core.VertxException;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;

/**
 * A failure of Borough. Its class says what the caller may do next, its {@link #code()} says what happened, and its
 * message holds the values.
 *
 * <table>
 *   <caption>The five families</caption>
 *   <tr><th>class</th><th>codes</th><th>what is true</th><th>what to do</th></tr>
 *   <tr><td>{@link RejectedException}</td><td>100 to 199</td><td>nothing was written</td><td>change the
 *   request</td></tr>
 *   <tr><td>{@link UnavailableException}</td><td>200 to 299</td><td>nothing was written</td><td>send it again
 *   later</td></tr>
 *   <tr><td>{@link UnknownOutcomeException}</td><td>300 to 399</td><td>a write may have happened</td>
 *       <td>read before sending it again</td></tr>
 *   <tr><td>{@link StorageException}</td><td>400 to 499</td><td>a replica cannot trust its disk</td>
 *       <td>an operator must check the disk</td></tr>
 *   <tr><td>{@link HandlerException}</td><td>500</td><td colspan="2">what the application's handler says</td></tr>
 * </table>
 *
 * <p>{@link ErrorCode#failure(String)} makes one. It has no stack trace and takes no suppressed exceptions, so it is
 * immutable. One that is made from another throwable has {@link ErrorCode#INVALID_ARGUMENT} for an {@link
 * IllegalArgumentException}, and {@link ErrorCode#INTERNAL} for anything unforeseen.
 */
public abstract sealed class BoroughException extends VertxException
    permits RejectedException, UnavailableException, UnknownOutcomeException, StorageException, HandlerException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_MESSAGE_CHARS = 16_384;
  private static final int KEPT_CODE_POINTS = 4_000;

  private final ErrorCode code;

  BoroughException(ErrorCode code, String message, Throwable cause) {
    super(cut(message), cause, true); // no stack trace: see the package
    this.code = Objects.requireNonNull(code, "code");
  }

  /**
   * Returns the code that says what happened.
   *
   * @return the code, of the family of this exception's class; never null
   */
  public final ErrorCode code() {
    return code;
  }

  /**
   * Returns the status with which the gateway answers this failure. The class does not decide it: a turn that throws
   * is a {@link RejectedException}, because nothing was written, and has the status 500.
   *
   * @return {@link HandlerException#status()} for a handler's refusal, otherwise {@link ErrorCode#httpStatus()}
   */
  public final int httpStatus() {
    return this instanceof HandlerException refusal ? refusal.status() : code.httpStatus();
  }

  /**
   * Returns the headers with which the gateway answers this failure.
   *
   * @return {@code retry-after} for {@code OVERLOADED}, and {@code etag} with the current revision for {@code
   *     REVISION_MISMATCH} when the key exists; otherwise an empty map
   */
  public final Map<String, String> httpHeaders() {
    if (this instanceof RejectedException rejected && rejected.currentRevision().orElse(0) > 0) {
      return Map.of("etag", "\"" + rejected.currentRevision().getAsLong() + "\"");
    }
    return code == ErrorCode.OVERLOADED ? Map.of("retry-after", "1") : Map.of();
  }

  /**
   * Returns the body with which the gateway answers this failure.
   *
   * @return a new object with {@code code}, {@code number} and {@code message}, and {@code storedBody} in Base64 when
   *     the failure has {@linkplain RejectedException#storedBody() one}
   */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("code", code.name()).put("number", code.number())
        .put("message", getMessage());
    if (this instanceof RejectedException rejected) {
      rejected.storedBody()
          .ifPresent(body -> json.put("storedBody", Base64.getEncoder().encodeToString(body.getBytes())));
    }
    return json;
  }

  /** Returns the class, the code with its number or a refusal's status and reason, and the message, for a log line. */
  @Override
  public final String toString() {
    return getClass().getName() + ": " + label() + ": " + getMessage();
  }

  String label() {
    return code + " (" + code.number() + ")";
  }

  /** A message may quote the application's failure, and goes into responses, replies and caches. */
  private static String cut(String message) {
    if (message == null || message.length() <= MAX_MESSAGE_CHARS) {
      return message;
    }
    int kept = message.offsetByCodePoints(0, KEPT_CODE_POINTS);
    return message.substring(0, kept) + " [" + (message.length() - kept) + " characters omitted]";
  }
}

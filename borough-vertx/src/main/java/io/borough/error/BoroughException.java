package io.borough.error;

import io.borough.impl.log.HiddenCauses;
import io.vertx.core.VertxException;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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
 * <p>{@link ErrorCode#failure(String)} makes one. One that is made from another throwable has {@link
 * ErrorCode#INVALID_ARGUMENT} for an {@link IllegalArgumentException}, and {@link ErrorCode#INTERNAL} for anything
 * unforeseen.
 *
 * <p>The failure of a call names that {@link #call()}. What a method of Borough throws has the stack trace of its
 * caller, and so has what {@code await()} throws for a future of Borough, or for one that is derived from it.
 */
public abstract sealed class BoroughException extends VertxException
    permits RejectedException, UnavailableException, UnknownOutcomeException, StorageException, HandlerException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_MESSAGE_CHARS = 16_384;
  private static final int KEPT_CODE_POINTS = 4_000;

  private final ErrorCode code;
  private final String call; // null when it is not known

  BoroughException(ErrorCode code, String message, Throwable cause) {
    super(cut(message), cause, false);
    this.code = code;
    this.call = null;
    if (isMistakeOfCaller(code)) { // see the package
      fillInStackTrace();
    }
  }

  /** Copies a failure, with the stack trace of the current thread. */
  BoroughException(BoroughException made, String call) {
    super(made.getMessage(), made.getCause(), false);
    this.code = made.code;
    this.call = cut(call);
    fillInStackTrace();
  }

  /** Gives this failure the stack trace of the current thread, as {@code await()} does before it throws it. */
  @Override
  public final Throwable fillInStackTrace() {
    return code == null ? this : super.fillInStackTrace(); // null in the constructor of Throwable
  }

  /**
   * Returns the {@code BoroughException} or {@link RetryLater} that a future or a reflective call has wrapped. Borough
   * judges the failures of an application's code by what this method returns.
   *
   * <p>The wrappers are {@code CompletionException}, {@code ExecutionException}, {@code InvocationTargetException},
   * {@code UndeclaredThrowableException}, and those of Guava's futures and of {@code StructuredTaskScope}. So is {@code
   * new RuntimeException(e)} or {@code new IllegalStateException(e)} around an {@code ExecutionException}, which is
   * checked. Any other exception is a failure of its own, whatever its cause.
   *
   * @param failure may be null
   * @return the wrapped failure if it is of one of the two classes, and otherwise the argument
   */
  public static @Nullable Throwable unwrap(@Nullable Throwable failure) {
    return FailureWrappers.unwrap(failure);
  }

  private static boolean isMistakeOfCaller(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, INVALID_OPTION, NOT_STARTED, PROVIDER_MISSING -> true;
      default -> false;
    };
  }

  /** Returns a copy with the stack trace of the current thread, and with this call, which may be null. */
  abstract BoroughException copy(String call);

  /**
   * Returns the call that has met this failure, as text for people. {@link #toString()} ends with it.
   *
   * @return such as {@code Cart.add of partition cart/7}; empty when no call is known
   */
  public final Optional<String> call() {
    return Optional.ofNullable(call);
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
   * Returns the body with which a client over HTTP is answered. A message that may quote an exception of the
   * application, such as that of {@code TURN_FAILED}, is logged under an id, and the body has only that id.
   *
   * @return a new object with {@code code}, {@code number} and {@code message}, and {@code storedBody} in Base64 when
   *     the failure has {@linkplain RejectedException#storedBody() one}
   */
  public JsonObject toJson() {
    JsonObject json = toJsonWithMessage();
    return PrivateMessages.isPrivate(this) ? json.put("message", HiddenCauses.hide(toString())) : json;
  }

  /** Returns the body for operators and nodes, who get every message. */
  JsonObject toJsonWithMessage() {
    JsonObject json = new JsonObject().put("code", code.name()).put("number", code.number())
        .put("message", getMessage());
    if (this instanceof RejectedException rejected) {
      rejected.storedBody()
          .ifPresent(body -> json.put("storedBody", Base64.getEncoder().encodeToString(body.getBytes())));
    }
    return json;
  }

  /** Returns the class, the code with its number or a refusal's status and reason, the message and the call. */
  @Override
  public final String toString() {
    return getClass().getName() + ": " + label() + ": " + getMessage() + (call == null ? "" : " (in " + call + ")");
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

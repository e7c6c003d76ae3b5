package io.borough.impl.error;

import com.fasterxml.jackson.core.JacksonException;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.log.HiddenCauses;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * Makes a {@link BoroughException} from any throwable: the one place where failures of other libraries get a code.
 */
public final class Failures {
  private static final int MAX_DEPTH = 32; // causes may form a cycle

  private Failures() {}

  /**
   * Returns a failure as a {@link BoroughException}.
   *
   * <ul>
   *   <li>A {@link BoroughException} stays as it is, and loses its {@link BoroughException#unwrap wrappers}.
   *   <li>A {@link ReplyException} with the number of {@link ErrorCode#HANDLER_REFUSED} is the {@link HandlerException}
   *       that its message describes.
   *   <li>Any other {@link ReplyException} from a recipient has the code of its number; without a handler at the
   *       address it is {@link ErrorCode#NODE_UNREACHABLE}; timed out it is {@link ErrorCode#TIMEOUT}, because the
   *       message may have been read; from Vert.x itself (a negative number) it is {@link ErrorCode#INTERNAL}.
   *   <li>{@link IllegalArgumentException} is {@link ErrorCode#INVALID_ARGUMENT}.
   *   <li>{@link CompletionException} and {@link ExecutionException} are what caused them.
   *   <li>Anything else is {@link ErrorCode#INTERNAL}: unforeseen, so a write may have happened.
   * </ul>
   *
   * @param cause the failure; null is {@link ErrorCode#INTERNAL}
   * @return never null; unless it is {@code cause} itself, its {@link Throwable#getCause()} is {@code cause}
   */
  public static BoroughException of(Throwable cause) {
    if (cause == null) {
      return ErrorCode.INTERNAL.failure("a failure without a cause");
    }
    if (BoroughException.unwrap(cause) instanceof BoroughException failure) {
      return failure;
    }
    if (cause instanceof ReplyException reply) {
      ErrorCode code = codeOf(reply);
      return code == ErrorCode.HANDLER_REFUSED ? FailureCopies.ofReply(messageOf(reply), reply)
          : received(because(reply, code));
    }
    if ((cause instanceof CompletionException || cause instanceof ExecutionException) && cause.getCause() != null) {
      return of(cause.getCause());
    }
    if (cause instanceof IllegalArgumentException) {
      return because(cause, ErrorCode.INVALID_ARGUMENT);
    }
    return because(cause, ErrorCode.INTERNAL);
  }

  /**
   * Returns a failure as a call to Borough reports it to the application. Every rejection passes here before
   * it leaves the API.
   *
   * @param failure not null
   * @return for a rejection one that {@link RejectedException#isReceived}; any other failure as it is
   */
  public static BoroughException received(BoroughException failure) {
    return failure instanceof RejectedException made && !made.isReceived()
        ? metIn(failure.call().orElse(null), failure) : failure;
  }

  /**
   * Returns a failure as {@link #received} does, and names the call that has met it.
   *
   * @param call such as {@code a write to partition orders/1}; may be null
   * @param failure not null
   * @return a copy with the stack trace of the current thread
   */
  public static BoroughException metIn(String call, BoroughException failure) {
    return failure instanceof RejectedException made ? FailureCopies.received(made, call)
        : FailureCopies.copy(failure, call);
  }

  /**
   * Returns a failure that is about to be thrown on another thread than the one that has made it.
   *
   * @param failure not null
   * @return a copy with the stack trace of the current thread
   */
  public static BoroughException thrownHere(BoroughException failure) {
    return FailureCopies.copy(failure, failure.call().orElse(null));
  }

  /**
   * Returns a failure's message, or the name of its class when it has no message.
   *
   * @param cause a failure, not null
   * @return its message, or its class's name; never null
   */
  public static String messageOf(Throwable cause) {
    return cause.getMessage() != null ? cause.getMessage() : cause.getClass().getName();
  }

  /**
   * Returns what a caller is told whose value was not decoded. A decoder's complaint and a constructor's check are
   * about that value. Whatever else a constructor throws is its own fault, and is only logged.
   *
   * @param failure of the decoding, not null
   * @return its message, or a sentence with an id of the log
   */
  public static String messageOfDecoding(Throwable failure) {
    Throwable root = failure;
    for (int depth = 0; depth < MAX_DEPTH && root.getCause() != null; depth++) {
      root = root.getCause();
    }
    boolean isCheck = root instanceof IllegalArgumentException || root instanceof NullPointerException
        || root instanceof ClassCastException || root instanceof ArithmeticException
        || root instanceof DateTimeException || root instanceof JacksonException || root instanceof DecodeException
        || root instanceof BoroughException;
    return isCheck ? messageOf(failure) : HiddenCauses.hide(root + ", in: " + messageOf(failure));
  }

  /**
   * Returns the JSON of a failure for an operator or a node. Unlike {@link BoroughException#toJson}, it hides nothing.
   *
   * @param failure not null
   * @return a new object
   */
  public static JsonObject toJsonWithMessage(BoroughException failure) {
    return FailureCopies.toJsonWithMessage(failure);
  }

  private static ErrorCode codeOf(ReplyException reply) {
    return switch (reply.failureType()) {
      case NO_HANDLERS -> ErrorCode.NODE_UNREACHABLE;
      case TIMEOUT -> ErrorCode.TIMEOUT;
      case RECIPIENT_FAILURE -> ErrorCode.of(reply.failureCode());
      default -> ErrorCode.INTERNAL; // ERROR: the bus failed, perhaps after the message was read
    };
  }

  private static BoroughException because(Throwable cause, ErrorCode code) {
    return code.failure(messageOf(cause), cause);
  }
}

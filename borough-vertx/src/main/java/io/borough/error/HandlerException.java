package io.borough.error;

import com.fasterxml.jackson.core.util.JsonParserDelegate;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A failure that a request handler or an actor gives as its answer, and that its caller gets as it is.
 *
 * <pre>{@code
 * throw new HandlerException(429, "RATE_LIMITED", "three messages a second are enough");
 * }</pre>
 *
 * <p>Over HTTP the response has the status, and code, message and body as JSON. At an exposed address the caller gets
 * a {@code ReplyException} with the status as its code and this JSON as its message.
 *
 * <p>What the failure means, and whether the request may be sent again, is said by the application. Borough itself does
 * not send the request again. A turn that fails has written nothing; what a request handler wrote before stays.
 */
public final class HandlerException extends BoroughException {
  /** The most bytes of a body as JSON text. */
  public static final int MAX_BODY_BYTES = 65_536;

  private static final long serialVersionUID = 1L;
  private static final int MAX_REASON = 128;
  private static final int MAX_MESSAGE = 4_096;

  private final int status;
  private final String reason;
  private final String body; // text, because a JsonObject could be changed
  private final boolean received;

  /**
   * Makes an answer without a body.
   *
   * @param status the HTTP status, 400 to 599
   * @param reason the application's code for the failure, 1 to 128 characters without control characters
   * @param message what happened, for people; of more than 4,096 characters the first ones are kept
   * @throws IllegalArgumentException when an argument is out of its range
   */
  public HandlerException(int status, String reason, String message) {
    this(status, reason, message, null);
  }

  /**
   * Makes an answer with a body.
   *
   * @param status the HTTP status, 400 to 599
   * @param reason the application's code for the failure, 1 to 128 characters without control characters
   * @param message what happened, for people; of more than 4,096 characters the first ones are kept
   * @param body what the caller's program needs to know, of at most 64 KiB as JSON text; null for nothing
   * @throws IllegalArgumentException when an argument is out of its range
   */
  public HandlerException(int status, String reason, String message, @Nullable JsonObject body) {
    this(status, reason, message, body == null ? null : body.encode(), null, false);
  }

  private HandlerException(int status, String reason, String message, String body, Throwable cause, boolean received) {
    super(ErrorCode.HANDLER_REFUSED, shortened(message), cause);
    if (status < 400 || status > 599) {
      throw new IllegalArgumentException("status: " + status + " is not 400 to 599");
    }
    if (reason == null || reason.isEmpty() || reason.length() > MAX_REASON
        || reason.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("reason: must have 1 to " + MAX_REASON + " characters, no control characters");
    }
    if (body != null && (body.length() > MAX_BODY_BYTES
        || body.getBytes(StandardCharsets.UTF_8).length > MAX_BODY_BYTES)) {
      throw new IllegalArgumentException("body: is longer than " + MAX_BODY_BYTES + " bytes");
    }
    this.status = status;
    this.reason = reason;
    this.body = body;
    this.received = received;
  }

  private HandlerException(HandlerException made, String call) {
    super(made, call);
    this.status = made.status;
    this.reason = made.reason;
    this.body = made.body;
    this.received = made.received;
  }

  @Override
  BoroughException copy(String call) {
    return new HandlerException(this, call);
  }

  /**
   * Makes the failure of a request that another handler has answered so. For nodes, not for applications.
   *
   * @param status as the other handler gave it, as all parameters
   * @param reason the other application's code
   * @param message what happened
   * @param body null for nothing
   * @return a failure that {@link #isReceived} tells from an answer
   */
  public static HandlerException received(int status, String reason, String message, @Nullable JsonObject body) {
    return new HandlerException(status, reason, message, body == null ? null : body.encode(), null, true);
  }

  private static String shortened(String message) {
    Objects.requireNonNull(message, "message");
    return message.length() <= MAX_MESSAGE ? message : message.substring(0, MAX_MESSAGE);
  }

  /**
   * Returns the HTTP status.
   *
   * @return 400 to 599
   */
  public int status() {
    return status;
  }

  /**
   * Returns the application's code for the failure. {@link #code()} is always {@link ErrorCode#HANDLER_REFUSED}.
   *
   * @return what the handler gave, such as {@code RATE_LIMITED}
   */
  public String reason() {
    return reason;
  }

  /**
   * Returns the body.
   *
   * @return a new object at each call; null when the handler gave none
   */
  public @Nullable JsonObject body() {
    return body == null ? null : decode(body);
  }

  /** Decodes JSON without rounding it: a number that a double would change is a decimal, as in a payload's body. */
  private static JsonObject decode(String text) {
    return (JsonObject) JacksonCodec.fromParser(new JsonParserDelegate(JacksonCodec.createParser(text)) {
      @Override
      public Number getNumberValue() throws IOException {
        Number number = super.getNumberValue();
        if (!(number instanceof Double rounded)) {
          return number;
        }
        BigDecimal exact = new BigDecimal(getText());
        return rounded.isInfinite() || exact.compareTo(BigDecimal.valueOf(rounded)) != 0 ? exact : number;
      }
    }, Object.class);
  }

  /**
   * Returns whether this is the answer of another handler, with which a request has failed. A handler or an actor that
   * lets it pass has not answered itself: its caller gets {@code HANDLER_FAILED} or {@code TURN_FAILED}. To pass it on,
   * throw a new one.
   *
   * @return false for an exception that was made by a constructor
   */
  public boolean isReceived() {
    return received;
  }

  /**
   * Returns the failure as it is sent over HTTP and the plain event bus. A refusal that Borough has made from an
   * exception, such as {@code TOO_MANY_FAILURES}, has an id of the log in place of its message.
   *
   * @return {@code code} (the {@link #reason()}), {@code number} (that of {@link #code()}), {@code status}, {@code
   *     message}, and {@code body} unless it is null
   */
  @Override
  public JsonObject toJson() {
    return super.toJson();
  }

  @Override
  JsonObject toJsonWithMessage() {
    JsonObject json = new JsonObject().put("code", reason).put("number", code().number()).put("status", status)
        .put("message", getMessage());
    return body == null ? json : json.put("body", body());
  }

  @Override
  String label() {
    return code() + ", " + status + " " + reason; // the code's number, 500, would be taken for the status
  }

  /** Returns the failure in the text of a reply of the plain event bus. */
  static HandlerException ofReply(String text, Throwable cause) {
    try {
      JsonObject json = decode(text);
      JsonObject body = json.getJsonObject("body");
      return new HandlerException(json.getInteger("status"), json.getString("code"), json.getString("message"),
          body == null ? null : body.encode(), cause, true);
    } catch (DecodeException | ClassCastException | NullPointerException | IllegalArgumentException e) {
      return unnamed(text, cause); // the number was sent by another program than Borough
    }
  }

  /** Returns a failure of which only a message is known. */
  static HandlerException unnamed(String message, Throwable cause) {
    return new HandlerException(500, ErrorCode.HANDLER_REFUSED.name(), message, null, cause, true);
  }
}

package io.borough.impl.client.outbox;

import io.borough.Answer;
import io.borough.DeadLetter;
import io.borough.MessageFailure;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.request.StoredPrincipal;
import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.command.Cause;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.stream.Digests;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * A message as an outbox keeps it. Encoded: the format (1 byte), then the fields in their order, each that may be null
 * behind a boolean; texts and payloads as in messages between nodes. A salt of 0 is left out unless
 * a {@link StoredPrincipal} follows it.
 *
 * @param payload what the sender's turn has sent
 * @param onRefusal the payload of the sender's turn after a refusal, or null. In a question also that after a result
 * @param refusal null in a message of a turn; otherwise the message is on its way back from the receiver that refused
 * @param salt a random part of the message's id; 0 in a message that was sent below feature level 11, and {@link
 *     #OF_DERIVED_ID} in one whose id follows from its cause alone
 * @param principal that of the sender's turn, or null
 * @param cause left out when null, as in a message that was sent below feature level 12
 * @param question left out when null, as it is unless the sender asks for an answer; needs a cause
 */
public record StoredMessage(PayloadParts payload, PayloadParts onRefusal, Refusal refusal, long salt,
    Principal principal, Cause cause, StoredQuestion question) {
  /** The most bytes of an encoded payload's body. */
  public static final int MAX_PAYLOAD_BYTES = 64 * 1_024;

  /** The salt of a message after {@link io.borough.Turn#deriveNextId}; since feature level 14. */
  public static final long OF_DERIVED_ID = Long.MIN_VALUE;

  private static final int VERSION = 1;
  private static final int ID_DIGEST_BYTES = 24;

  /** Creates a message that asks for no answer. */
  public StoredMessage(PayloadParts payload, PayloadParts onRefusal, Refusal refusal, long salt, Principal principal,
      Cause cause) {
    this(payload, onRefusal, refusal, salt, principal, cause, null);
  }

  /**
   * Why a message has not taken effect.
   *
   * @param number the one that the message had in its sender's outbox
   * @param undoFailure in a dead letter, why the sender's turn for the refusal has failed; otherwise null
   */
  public record Refusal(long number, HandlerRefusal why, String undoFailure) {
    /** Returns that of a message that lies below its receiver's floor. Every replica stores it, so it is a format. */
    public static Refusal ofUnknownArrival(long number) {
      return new Refusal(number, new HandlerRefusal(500, DeadLetter.UNKNOWN_ARRIVAL,
          "the sender's shard has lost writes, so the receiver cannot tell whether it has had this message", null),
          "no turn was called, because the message may have taken effect");
    }

    public Buffer toBuffer() {
      return write(new WireWriter().int8(VERSION)).toBuffer();
    }

    /** Returns what the receiver's actor has thrown. */
    public HandlerException toException() {
      return why.toException() instanceof HandlerException own ? own
          : HandlerException.received(why.status(), why.reason(), why.text(), null);
    }

    private WireWriter write(WireWriter wire) {
      return wire.int64(number).int32(why.status()).text(why.reason()).text(why.text()).nullableText(why.body())
          .nullableText(undoFailure);
    }

    /** Reads the refusal of a stored dead letter. */
    public static Refusal of(Buffer stored) {
      WireReader wire = new WireReader(stored);
      wire.version(VERSION);
      return read(wire);
    }

    private static Refusal read(WireReader wire) {
      return new Refusal(wire.int64(), new HandlerRefusal(wire.int32(), wire.text(), wire.text(), wire.nullableText()),
          wire.nullableText());
    }
  }

  /**
   * Encodes a payload as it is now.
   *
   * @throws io.borough.error.RejectedException {@code PAYLOAD_TOO_LARGE}, or {@code INVALID_ARGUMENT} when the payload
   *     is null, has streams or cannot be encoded
   */
  public static PayloadParts encode(Payload payload) {
    if (payload == null || !payload.streamNames().isEmpty()) {
      throw ErrorCode.INVALID_ARGUMENT.failure(payload == null ? "the message is null" : "a message has no streams");
    }
    PayloadParts parts =
        PayloadStreams.withinDepth(payload, new PayloadStreams(null, null, Integer.MAX_VALUE).encode(payload));
    if (parts.body().length() > MAX_PAYLOAD_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.failure("a message of " + parts.body().length() + " bytes; at most "
          + MAX_PAYLOAD_BYTES + ": store more as a blob, and send its key");
    }
    return payload.rawBody() instanceof Buffer own // the only body that is its own encoding
        ? new PayloadParts(parts.kind(), parts.typeName(), own.copy(), parts.headers(), parts.streams()) : parts;
  }

  /** Decodes one of a message's payloads. Throws when this node does not know the type of its body. */
  public static Payload decode(PayloadParts parts) {
    return PayloadStreams.ofStored(parts);
  }

  /** Decodes a payload for a list, which one message must not break: a body that cannot be decoded stays bytes. */
  public static Payload decodeOrKeep(PayloadParts parts) {
    try {
      return decode(parts);
    } catch (BoroughException e) {
      return decode(new PayloadParts(BodyCodec.KIND_BUFFER, "", parts.body(), parts.headers(), parts.streams()));
    }
  }

  /** Returns the message on its way back with a refusal, or without one for a retry. Each is new work. */
  public StoredMessage with(Refusal other) {
    return new StoredMessage(payload, onRefusal, other, salt, principal,
        cause == null ? null : cause.then(other == null ? "retry" : "refusal"), question);
  }

  /** Returns whether the message brings the result of a question. */
  public boolean isResult() {
    return question != null && question.answeredBy() != null;
  }

  /** Returns whether the receiver must send its result back. */
  public boolean wantsResult() {
    return question != null && !isResult() && refusal == null
        && (onRefusal != null || question.callbacks().onSuccess() != null);
  }

  /**
   * Returns the message that brings this question's result back. That for a callback has the question's headers.
   *
   * @param reply the receiver's, or null
   * @throws HandlerException {@link Answer#UNUSABLE_RESULT}
   */
  public StoredMessage answered(String receiver, long number, Payload reply) {
    PayloadParts result;
    try {
      result = encode(reply == null ? Payload.of(null) : reply);
      if (onRefusal == null && !isOfMethod(decode(result))) {
        throw ErrorCode.INVALID_ARGUMENT.failure("it is neither a JSON object nor an array of one value");
      }
    } catch (BoroughException e) {
      throw new HandlerException(500, Answer.UNUSABLE_RESULT, "the result cannot be sent back: " + e.getMessage());
    }
    TaskCallbacks needed = question.callbacks().after(true);
    List<PayloadHeader> headers = onRefusal != null ? result.headers()
        : payload.headers().stream().map(each -> each.name().equals(ServiceActor.METHOD)
            ? new PayloadHeader(each.name(), needed.onSuccess().method()) : each).toList();
    return new StoredMessage(new PayloadParts(result.kind(), result.typeName(), result.body(), headers, List.of()),
        onRefusal, null, salt, principal, cause.then("answer"), new StoredQuestion(receiver, number, needed));
  }

  /** Returns whether a reply is one value. More or fewer would shift the bound arguments of a callback. */
  private static boolean isOfMethod(Payload reply) {
    return reply.rawBody() == null || reply.rawBody() instanceof JsonText json && (json.isObject() || json.size() == 1);
  }

  /**
   * Returns the answer that a question on its way back brings.
   *
   * @param sender the partition whose outbox has the message
   */
  public Answer toAnswer(String sender) {
    if (!isResult()) {
      return new Answer(sender, null, refusal.toException(), null);
    } else if (onRefusal != null) {
      return new Answer(question.answeredBy(), null, null, decode(payload));
    }
    JsonText result = (JsonText) decode(payload).rawBody();
    String json = result == null ? "null" : TaskCallbacks.itemsOf(result.bytes()).toString();
    return new Answer(question.answeredBy(), json, null, null);
  }

  /** Returns the request for the {@link StoredQuestion#callback}, with the headers of the question. */
  public Payload toCallback(String sender) {
    Payload carried = decode(payload);
    if (isResult()) {
      return TaskCallbacks.callOf(question.callback(), (JsonText) carried.rawBody(), carried.headers());
    }
    HandlerException why = refusal.toException();
    MessageFailure failure = new MessageFailure(sender, why.status(), why.reason(), why.getMessage(), why.body());
    return TaskCallbacks.callOf(question.callback(), JsonValues.toText(failure, MessageFailure.class),
        carried.headers());
  }

  /** Returns whether the message's id, and the cause of its turn, follow from its cause alone. */
  public boolean hasDerivedId() {
    return cause != null && salt == OF_DERIVED_ID;
  }

  /** Returns the same message with another cause, which may be null. */
  public StoredMessage causedBy(Cause other) {
    return new StoredMessage(payload, onRefusal, refusal, salt, principal, other, question);
  }

  /**
   * Returns the message's {@link io.borough.Call#id}, which must not change while the message is stored. The body
   * counts unless the sender has derived the id, because a turn that comes again after a restore may send something
   * else in this message's place.
   */
  public String id(String sender, long number) {
    if (cause != null) {
      return cause.id(hasDerivedId() ? Buffer.buffer() : payload.body());
    }
    byte[] digest = Digests.sha256().digest(
        salt == 0 ? sender.getBytes(StandardCharsets.UTF_8) : new WireWriter().text(sender).int64(salt).toBytes());
    return HexFormat.of().formatHex(digest, 0, ID_DIGEST_BYTES) + HexFormat.of().toHexDigits(number);
  }

  /**
   * Returns a refused message for the application.
   *
   * @param receiver the partition that has refused it
   */
  public DeadLetter toDeadLetter(String receiver) {
    return new DeadLetter(refusal.number(), receiver, decode(payload), refusal.toException(), refusal.undoFailure());
  }

  public Buffer toBuffer() {
    WireWriter wire = new WireWriter().int8(VERSION).message(payload).bool(onRefusal != null);
    if (onRefusal != null) {
      wire.message(onRefusal);
    }
    wire.bool(refusal != null);
    if (refusal != null) {
      refusal.write(wire);
    }
    if (cause != null) {
      cause.write(StoredPrincipal.writeBeforeMore(wire.int64(salt), principal));
      return (question == null ? wire : question.write(wire)).toBuffer();
    }
    return StoredPrincipal.write(salt == 0 && principal == null ? wire : wire.int64(salt), principal).toBuffer();
  }

  /** Reads a stored message. */
  public static StoredMessage of(Buffer stored) {
    WireReader wire = new WireReader(stored);
    wire.version(VERSION);
    return new StoredMessage(PayloadParts.readFrom(wire), wire.bool() ? PayloadParts.readFrom(wire) : null,
        wire.bool() ? Refusal.read(wire) : null, wire.remaining() == 0 ? 0 : wire.int64(), StoredPrincipal.read(wire),
        Cause.readIfPresent(wire), StoredQuestion.readIfPresent(wire));
  }
}

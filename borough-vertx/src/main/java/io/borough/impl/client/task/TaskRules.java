package io.borough.impl.client.task;

import io.borough.Payload;
import io.borough.Principal;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.request.StoredPrincipal;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.stream.Digests;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** What the names, keys and inputs of tasks must keep to, and how an input and an id are made. Thread: any. */
public final class TaskRules {
  static final int MAX_BODY_BYTES = 64 * 1_024;
  private static final int MAX_KEY_BYTES = 64;
  private static final int ID_DIGEST_BYTES = 24;
  private static final int INPUT_VERSION = 1;
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");

  private TaskRules() {}

  /** Returns whether a function may have this name, which may be null. */
  public static boolean isName(String name) {
    return name != null && NAME.matcher(name).matches();
  }

  /** Returns the failure of an invalid key, or null. */
  public static BoroughException refusalOfKey(String key) {
    if (key == null || key.isEmpty() || !StandardCharsets.UTF_8.newEncoder().canEncode(key)
        || key.getBytes(StandardCharsets.UTF_8).length > MAX_KEY_BYTES) {
      return ErrorCode.INVALID_ARGUMENT.failure("a task's key is UTF-8 of 1 to " + MAX_KEY_BYTES + " bytes");
    }
    return null;
  }

  /**
   * Returns the failure of a list with an invalid argument, or null.
   *
   * @param after a key or null
   */
  public static BoroughException refusalOfList(String after, int limit) {
    BoroughException bad = after == null ? null : refusalOfKey(after);
    return bad != null ? bad : SizeLimits.ofLimit(limit);
  }

  /**
   * Returns a task's {@link io.borough.Task#id}, which must not change while the task is stored. For a task without a
   * cause, the number is unique within the partition, and the time keeps the ids of two clusters apart.
   */
  public static String idOf(StoredTask task) {
    if (task.cause() != null) {
      return task.cause().id(Buffer.buffer());
    }
    byte[] digest = Digests.sha256().digest(new WireWriter().text(task.partition()).int64(task.startedMs()).toBytes());
    return HexFormat.of().formatHex(digest, 0, ID_DIGEST_BYTES) + HexFormat.of().toHexDigits(task.started());
  }

  /**
   * Encodes an input, which may be null: the format (1 byte), then the payload as in messages between nodes, and a
   * {@link StoredPrincipal}.
   *
   * @throws io.borough.error.RejectedException {@code PAYLOAD_TOO_LARGE}, or {@code INVALID_ARGUMENT} when the payload
   *     has streams or cannot be encoded
   */
  public static Buffer encodeInput(Payload input, Principal principal) {
    PayloadParts parts = PayloadStreams.withinDepth(input, partsOf(input, "input"));
    WireWriter wire = new WireWriter().int8(INPUT_VERSION).message(parts);
    return StoredPrincipal.write(wire, principal).toBuffer();
  }

  /** Returns the encoded input of a task of an interface, given that without a principal and without callbacks. */
  public static Buffer withCallbacks(Buffer bare, Principal principal, TaskCallbacks callbacks) {
    return bare.copy().appendBuffer(TaskCallbacks.write(new WireWriter(), principal, callbacks).toBuffer());
  }

  /** Returns the principal of an encoded input, or null. */
  public static Principal principalOf(Buffer stored) {
    WireReader wire = new WireReader(stored);
    readInput(wire);
    return StoredPrincipal.read(wire);
  }

  /** Returns the callbacks in an encoded input, or null when the task is not of an interface. */
  public static TaskCallbacks callbacksOf(Buffer stored) {
    WireReader wire = new WireReader(stored);
    readInput(wire);
    StoredPrincipal.read(wire);
    return TaskCallbacks.readFrom(wire);
  }

  /** Decodes an input. Throws when this node does not know the type of its body. */
  public static Payload decodeInput(Buffer stored) {
    return PayloadStreams.ofStored(partsOfInput(stored));
  }

  public static PayloadParts partsOfInput(Buffer stored) {
    return readInput(new WireReader(stored));
  }

  private static PayloadParts readInput(WireReader wire) {
    wire.version(INPUT_VERSION);
    return PayloadParts.readFrom(wire);
  }

  public static PayloadParts partsOf(Payload given, String role) {
    Payload payload = given == null ? Payload.of(null) : given;
    if (!payload.streamNames().isEmpty()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the " + role + " of a task has no streams");
    }
    PayloadParts parts = new PayloadStreams(null, null, Integer.MAX_VALUE).encode(payload);
    if (parts.body().length() > MAX_BODY_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.failure("the " + role + " of a task has " + parts.body().length()
          + " bytes; at most " + MAX_BODY_BYTES + ": store more as a blob, and pass its key");
    }
    return parts;
  }
}

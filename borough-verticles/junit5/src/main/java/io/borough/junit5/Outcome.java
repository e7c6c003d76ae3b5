package io.borough.junit5;

import io.borough.KeyRange;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.encoding.BodyCodec;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.admission.Refusals;
import io.vertx.core.AsyncResult;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one run of a turn or read has produced, in a form that can be compared.
 *
 * @param result the reply, the refusal or the failure, as text
 * @param writes empty when the run has failed
 * @param failure null unless the run has failed in another way than by a refusal
 */
record Outcome(String result, List<Mutation> writes, Throwable failure) {
  private static final int MAX_CHARACTERS = 300;

  /** Describes a run whose actor has just ended. */
  static Outcome of(ReadableData data, AsyncResult<?> ended) {
    TurnData turn = data instanceof TurnData writing ? writing : null;
    Throwable failure =
        turn != null && turn.aborted() != null ? turn.aborted() : BoroughException.unwrap(ended.cause());
    if (Refusals.isAnswer(failure) && failure instanceof HandlerException refusal) {
      return new Outcome("the refusal " + refusal.reason() + " (" + refusal.getMessage() + ")", List.of(), null);
    } else if (failure != null) {
      return failed(failure);
    }
    try {
      return new Outcome(ended.result() instanceof Payload reply ? describe(reply) : "no reply",
          turn == null ? List.of() : netEffect(turn.command(1).mutations()), null);
    } catch (BoroughException e) { // the node refuses the reply or the writes too
      return failed(e);
    }
  }

  /** Returns the last write of each key, and all writes in an order that early and late reads do not change. */
  private static List<Mutation> netEffect(List<Mutation> writes) {
    Map<Buffer, Mutation> byKey = new TreeMap<>(Overlay.ORDER);
    List<Mutation> others = new ArrayList<>();
    for (Mutation write : writes) {
      if (write instanceof Mutation.Clear clear) {
        byKey.keySet().removeIf(KeyRange.all().gte(clear.from()).lt(clear.to())::contains);
      }
      if (keyOf(write) != null) {
        byKey.put(keyOf(write), write);
      } else {
        others.add(write);
      }
    }
    others.sort(Comparator.comparing(Outcome::subjectOf));
    return Stream.concat(byKey.values().stream(), others.stream()).toList();
  }

  private static Buffer keyOf(Mutation write) {
    return write instanceof Mutation.Put put ? put.key() : write instanceof Mutation.PutExpiring put ? put.key()
        : write instanceof Mutation.Delete delete ? delete.key() : null;
  }

  /** Returns the same text for writes whose order matters. */
  private static String subjectOf(Mutation write) {
    return write instanceof OutboxChange.Send send ? "message " + send.receiver()
        : write instanceof Mutation.SetTimer set ? "timer " + set.id()
        : write instanceof Mutation.RemoveTimer remove ? "timer " + remove.id() : write.toString();
  }

  Set<Buffer> writtenKeys() {
    return writes.stream().map(Outcome::keyOf).filter(Objects::nonNull).collect(Collectors.toSet());
  }

  static Outcome failed(Throwable failure) {
    return new Outcome("the failure " + failure, List.of(), failure);
  }

  boolean hasFailed() {
    return failure != null;
  }

  /** Returns whether the run has failed in a way that no fault of the cluster explains. */
  boolean hasFailedByItself() {
    return hasFailed() && !(failure instanceof UnavailableException || failure instanceof UnknownOutcomeException);
  }

  private static String describe(Payload reply) {
    Buffer body = BodyCodec.encode(reply.rawBody()).bytes();
    List<String> headers = reply.headers().entries().stream()
        .filter(header -> !header.getKey().equalsIgnoreCase("content-type"))
        .map(header -> header.getKey() + ": " + header.getValue()).toList();
    return (body.length() == 0 ? "an empty reply" : "the reply " + text(body))
        + (headers.isEmpty() ? "" : " with the headers " + headers)
        + (reply.streamNames().isEmpty() ? "" : " with the streams " + reply.streamNames());
  }

  /** Returns how another outcome differs from this one, or null when it does not. */
  String differenceTo(Outcome other) {
    if (hasFailed() && other.hasFailed()) { // both write nothing, and their messages may name anything
      return null;
    } else if (!result.equals(other.result)) {
      return shortened(result) + ", against " + shortened(other.result);
    }
    for (int i = 0; i < Math.max(writes.size(), other.writes.size()); i++) {
      if (i >= writes.size() || i >= other.writes.size() || !writes.get(i).equals(other.writes.get(i))) {
        return shortened(describeWrite(i)) + ", against " + shortened(other.describeWrite(i));
      }
    }
    return null;
  }

  private String describeWrite(int index) {
    Mutation write = index < writes.size() ? writes.get(index) : null;
    if (write instanceof Mutation.Put put) {
      return "the write " + text(put.key()) + " = " + text(put.value());
    } else if (write instanceof OutboxChange.Send send) {
      return "the message " + text(StoredMessage.of(send.message()).payload().body()) + " to " + send.receiver();
    } else if (write instanceof Mutation.SetTimer set) {
      return "the timer " + set.id() + (set.atMs() < 0 ? " in " + Duration.ofMillis(-set.atMs())
          : " at " + Instant.ofEpochMilli(set.atMs())) + " with " + text(StoredTimer.of(set.timer()).payload().body());
    }
    return write == null ? "no further write" : "the write " + write;
  }

  /** Returns printable bytes as they are, and others as hexadecimal digits. */
  private static String text(Buffer bytes) {
    String text = bytes.toString();
    return Buffer.buffer(text).equals(bytes) && text.chars().noneMatch(Character::isISOControl) ? text
        : "0x" + HexFormat.of().formatHex(bytes.getBytes());
  }

  private static String shortened(String text) {
    return text.length() > MAX_CHARACTERS ? text.substring(0, MAX_CHARACTERS) + "..." : text;
  }
}

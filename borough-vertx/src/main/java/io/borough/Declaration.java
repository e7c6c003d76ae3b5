package io.borough;

import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.KeptValue;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ServiceCallContext;
import io.borough.impl.spi.KeyUpdates;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;

/**
 * What a {@link Value} and a {@link Table} have in common: finds the call that uses them, and names them in failures.
 *
 * @param description such as "the value balance"
 * @param key of a value, or the prefix of a table's keys; never changed
 * @param bound the call that the application has named; null when the current context tells the call
 */
record Declaration(PartitionActor actor, String description, Buffer key, ReadTurn bound) {
  Declaration in(ReadTurn turn) {
    if (turn == null) {
      throw invalid("the turn for " + description + " is null", null);
    }
    return new Declaration(actor, description, key, turn);
  }

  ReadTurn reading() {
    ReadTurn turn = bound != null ? bound : ServiceCallContext.turnOf(actor);
    if (turn == null) {
      throw new IllegalStateException(description + " is used outside of a call of its actor. On another thread"
          + " or context, pass the method's turn() to in(turn). The iterator of a stream belongs to no call, nor does"
          + " an onCommit handler: read the state in the method, or stream a scan");
    }
    return turn;
  }

  Turn writing() {
    if (reading() instanceof Turn turn) {
      return turn;
    }
    throw new IllegalStateException(
        description + " is written by a call that only reads: a method that is marked @Shared, read or activate");
  }

  /** Returns the bytes of a value, or null when it is absent. They must not be changed. */
  Buffer loaded() {
    if (reading() instanceof ActorCalls.LoadedValues values) {
      return values.loaded(key);
    }
    throw new IllegalStateException(description + " is read in a turn that no node has made");
  }

  /** Returns what {@link #decode} would, from the kept form of a value's bytes; or null when they must be decoded. */
  <T> T build(Codec<T> codec, Buffer stored) {
    KeptValue.Source<T> source = sourceOf(codec);
    if (source == null || !(reading() instanceof KeptValue.Holder holder)) {
      return null;
    }
    KeptValue kept = holder.kept(key);
    if (kept == null || !source.owns(kept)) {
      kept = source.parse(stored);
      if (kept == null) {
        return null;
      }
      holder.keep(key, stored, kept);
    }
    T built = source.build(kept);
    if (built != null) {
      noteDecoding(key, codec, stored);
    }
    return built;
  }

  /** Writes a value, and keeps the form in which its codec has read it back. */
  <T> void set(Codec<T> codec, T value) {
    Turn turn = writing();
    KeptValue.Source<T> source = sourceOf(codec);
    KeptValue[] parsed = new KeptValue[1];
    Buffer bytes = source == null ? encodeValue(codec, codec::encode, value)
        : encodeValue(codec, each -> source.encode(each, kept -> parsed[0] = kept), value);
    turn.put(key, bytes);
    if (parsed[0] != null && turn instanceof KeptValue.Holder holder) {
      holder.keep(key, bytes, parsed[0]);
    }
  }

  @SuppressWarnings("unchecked") // a codec keeps the values that it decodes
  private static <T> KeptValue.Source<T> sourceOf(Codec<T> codec) {
    return codec instanceof KeptValue.Source<?> source ? (KeptValue.Source<T>) source : null;
  }

  /** Encodes a key or a value; the role says which. */
  <T> Buffer encode(Codec<T> codec, T object, String role) {
    return encodeBy(codec::encode, object, role);
  }

  /** Encodes a value that the running turn stores. */
  <T> Buffer encodeValue(Codec<T> codec, Function<T, Buffer> encoder, T value) {
    return writing() instanceof KeyUpdates turn
        ? turn.withinDepth(description, codec, () -> encodeBy(encoder, value, "value"))
        : encodeBy(encoder, value, "value");
  }

  /** Returns the key in the partition for an encoded key of a table. */
  Buffer stored(Buffer encoded) {
    return key.copy().appendBuffer(encoded);
  }

  <T, R> R encodeBy(Function<T, R> encoder, T object, String role) {
    if (object == null) {
      throw invalid(description + " takes no null as a " + role, null);
    }
    try {
      return encoder.apply(object);
    } catch (RuntimeException e) { // also anything that a user's codec throws
      throw invalid(description + " cannot encode a " + role + ": " + Failures.messageOf(e), e);
    }
  }

  <T> T decode(Codec<T> codec, Buffer bytes) {
    noteDecoding(key, codec, bytes);
    try {
      return StateCodecs.decodeDeclared(codec, bytes);
    } catch (RuntimeException e) { // also anything that a user's codec throws
      throw invalid(description + " has stored bytes that cannot be decoded: " + Failures.messageOf(e), e);
    }
  }

  /** Decodes the key or the value of the row that has a stored key. */
  <T> T decodeRow(Codec<T> codec, Buffer bytes, Codec<?> keys, Buffer storedKey) {
    noteDecoding(storedKey, codec, bytes);
    try {
      return StateCodecs.decodeDeclared(codec, bytes);
    } catch (RuntimeException e) { // also anything that a user's codec throws
      String row = StateCodecs.describeKey(keys, storedKey.getBuffer(key.length(), storedKey.length()));
      throw invalid(description + " has stored bytes that cannot be decoded, at " + row
          + " (asBytes() reads or deletes the row): " + Failures.messageOf(e), e);
    }
  }

  private void noteDecoding(Buffer storedKey, Codec<?> codec, Buffer bytes) {
    if (actor != null && actor.decoded != null) {
      actor.decoded.decodes(storedKey, codec, bytes);
    }
  }

  static BoroughException invalid(String message, Throwable cause) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(message, cause));
  }

  @Override
  public String toString() {
    return description;
  }
}

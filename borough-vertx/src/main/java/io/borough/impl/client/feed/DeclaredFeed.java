package io.borough.impl.client.feed;

import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.borough.StateDeclaration;
import io.borough.TypedChange;
import io.borough.TypedChangeStream;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.error.Failures;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;

/**
 * Limits a feed to one declared value or table, and decodes its changes. Immutable.
 *
 * @param <K> the type of a table's keys
 * @param <V> the type of the value, or of the rows
 */
public final class DeclaredFeed<K, V> {
  private final String description;
  private final Codec<K> keys; // null for a value
  private final Codec<V> values;
  private final int prefixBytes;
  private final KeyRange range;

  private DeclaredFeed(String description, Buffer key, Codec<K> keys, Codec<V> values) {
    this.description = description;
    this.keys = keys;
    this.values = values;
    this.prefixBytes = key.length();
    this.range = keys == null ? KeyRange.all().gte(key).lte(key) : KeyRange.prefix(key);
  }

  /** Returns the feed of what an actor has declared. */
  public static DeclaredFeed<?, ?> of(DeclaredState state) {
    return new DeclaredFeed<>(state.toString(), state.storedKey(), state.keys(), state.values());
  }

  /** Returns the feed of a typed partition, which is one table without a prefix. */
  public static <K, V> DeclaredFeed<K, V> of(Codec<K> keys, Codec<V> values) {
    return new DeclaredFeed<>("an entry", Buffer.buffer(), Objects.requireNonNull(keys, "keys"),
        Objects.requireNonNull(values, "values"));
  }

  /** Returns the feed of an application's constant. */
  @SuppressWarnings("unchecked") // the codecs are those of the declaration
  public static <K, V> DeclaredFeed<K, V> of(StateDeclaration<K, V> declaration) {
    return (DeclaredFeed<K, V>) of(ActorCalls.stateOf(declaration));
  }

  /** Opens a typed feed. One that cannot begin reports that to its exception handler. */
  public static <K, V> TypedChangeStream<K, V> open(StateDeclaration<K, V> declaration, FeedStream.Opening whole) {
    DeclaredFeed<K, V> feed = declaration == null ? null : of(declaration);
    return FeedStream.typed(new FeedStream.Opening(whole.context(), whole.node(), () -> {
      if (feed == null) {
        throw ErrorCode.INVALID_ARGUMENT.failure("the declaration is null");
      }
      FeedRequest request = whole.request().get();
      return new FeedRequest(request.name(), request.byPrefix(), feed.narrow(request.options()), request.withOwn());
    }), change -> feed.decode(change));
  }

  /** Returns a copy of options that has only the declaration's keys. Throws when they have a range of their own. */
  public ChangeOptions narrow(ChangeOptions options) {
    if (!options.getRange().equals(KeyRange.all())) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the feed of " + description + " takes no range of keys");
    }
    return new ChangeOptions(options).setRange(range);
  }

  private TypedChange<K, V> decode(Change stored) {
    Change change = asDeclared(stored);
    return new TypedChange<>(keyOf(change), valueOf(change), change);
  }

  /** Returns a change as the declaration's reader gets it: a clear that reaches a value has deleted it. */
  public Change asDeclared(Change change) {
    return keys != null || change.kind() != Kind.CLEAR ? change
        : new Change(Kind.DELETE, change.partition(), range.startInclusive(), null, null, change.revision(),
            change.time(), null, change.requestId(), change.last());
  }

  /** Returns a row's key, or null where the change has none. Throws when it cannot be decoded. */
  public K keyOf(Change change) {
    return keys == null || change.key() == null ? null : decode(keys, withinTable(change.key()), change);
  }

  /** Returns the value, or null where the change has none. Throws when it cannot be decoded. */
  public V valueOf(Change change) {
    return change.value() == null ? null : decode(values, change.value(), change);
  }

  /** Returns a stored key or a clear's bound without the table's prefix; null for the end of the table. */
  public Buffer withinTable(Buffer key) {
    return key != null && range.contains(key) ? key.getBuffer(prefixBytes, key.length()) : null;
  }

  /** Returns the codec of a table's keys; null for a value. */
  public Codec<K> keys() {
    return keys;
  }

  public Codec<V> values() {
    return values;
  }

  private <T> T decode(Codec<T> codec, Buffer bytes, Change change) {
    try {
      return Objects.requireNonNull(codec.decode(bytes), "the codec has returned null");
    } catch (RuntimeException e) { // also anything that a user's codec throws
      String row = keys == null ? "" : ", at " + StateCodecs.describeKey(keys, withinTable(change.key()));
      throw ErrorCode.INVALID_ARGUMENT.failure(description + " of partition " + change.partition()
          + " has stored bytes that cannot be decoded" + row + ": " + Failures.messageOf(e)
          + ". If a migration converts such entries, run \"borough migrate\" first", e);
    }
  }
}

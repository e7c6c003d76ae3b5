package io.borough.verticles.handler.turn.view;

import io.borough.Listing;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.TypedEntry;
import io.borough.TypedReadTurn;
import io.borough.codec.Codec;
import io.vertx.core.Future;
import java.util.Objects;

/** The reads of a view with typed keys and values. Thread: the actor's context. */
class TypedReadView<K, V> implements TypedReadTurn<K, V> {
  final Codec<K> keys;
  final Codec<V> values;
  private final ReadTurn view;

  TypedReadView(ReadTurn view, Codec<K> keys, Codec<V> values) {
    this.view = view;
    this.keys = Objects.requireNonNull(keys, "keys");
    this.values = Objects.requireNonNull(values, "values");
  }

  @Override
  public Future<V> get(K key) {
    return view.get(keys.encode(key)).map(value -> value == null ? null : values.decode(value));
  }

  @Override
  public Future<Listing<TypedEntry<K, V>>> list(ScanOptions options) {
    return view.list(options).map(entries -> Listing.map(entries, entry ->
        new TypedEntry<>(keys.decode(entry.key()), values.decode(entry.value()), entry.revision(), entry.expiresAt())));
  }
}

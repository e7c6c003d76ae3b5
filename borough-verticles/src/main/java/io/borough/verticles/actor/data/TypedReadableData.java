package io.borough.verticles.actor.data;

import io.borough.Listing;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.TypedEntry;
import io.borough.TypedReadTurn;
import io.borough.codec.Codec;
import io.borough.impl.encoding.KeyPlaces;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.spi.KeyUpdates;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Objects;

/** Reads a partition's data with typed keys and values. Thread: the actor's context. */
class TypedReadableData<K, V> implements TypedReadTurn<K, V> {
  final Codec<K> keys;
  final Codec<V> values;
  private final ReadTurn data;
  private final KeyUpdates.Reads reads; // the same object

  <D extends ReadTurn & KeyUpdates.Reads> TypedReadableData(D data, Codec<K> keys, Codec<V> values) {
    this.data = data;
    this.reads = data;
    this.keys = Objects.requireNonNull(keys, "keys");
    this.values = Objects.requireNonNull(values, "values");
  }

  @Override
  public Future<V> get(K key) {
    List<Buffer> places = KeyPlaces.toRead(keys, key);
    return reads.getFirst(places).map(value -> value == null ? null : decode(values, value, places.getFirst()));
  }

  @Override
  public Future<Listing<TypedEntry<K, V>>> list(ScanOptions options) {
    return data.list(options).map(entries -> Listing.map(entries, entry ->
        new TypedEntry<>(decode(keys, entry.key(), entry.key()), decode(values, entry.value(), entry.key()),
            entry.revision(), entry.expiresAt())));
  }

  private <T> T decode(Codec<T> codec, Buffer bytes, Buffer key) {
    try {
      return codec.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw e.getClass() != IllegalArgumentException.class ? e // the application may catch its own class
          : new IllegalArgumentException(
              "the entry with " + StateCodecs.describeKey(keys, key) + " cannot be decoded: " + e.getMessage(), e);
    }
  }
}

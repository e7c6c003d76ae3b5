package io.borough;

import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;

/**
 * The name and the types of a value or a table, as a constant that an actor, a view and a feed share. Immutable.
 *
 * @param <K> the type of a table's keys; {@code Void} for a value
 * @param <V> the type of the value, or of the rows
 */
public abstract sealed class StateDeclaration<K, V> permits ValueDeclaration, TableDeclaration {
  final Codec<K> keys; // null for a value
  final Codec<V> values;
  private final String name;
  private final String description;
  private final Buffer key; // of a value, or the prefix of a table's keys; never changed

  StateDeclaration(String name, Codec<K> keys, Codec<V> values) {
    String kind = keys == null ? "value" : "table";
    this.key = Declarations.keyOf(kind, name, keys == null ? "" : "/");
    Declarations.requireCodec(name, values);
    Declarations.requireKept(name, keys);
    Declarations.requireKept(name, values);
    this.name = name;
    this.description = Declarations.describe(kind, name);
    this.keys = keys;
    this.values = values;
  }

  /** {@return the name, which identifies the value or table within a partition} */
  public final String name() {
    return name;
  }

  /** Binds the declaration to an actor; with null it only encodes and decodes. */
  final Declaration in(PartitionActor actor) {
    return new Declaration(actor, description, key, null);
  }

  @Override
  public final String toString() {
    return description;
  }
}

package io.borough.impl.schema;

import io.borough.codec.Codec;
import io.borough.codec.StateCodecs;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Compares the value of a view's row with the class that reads it, since no schema has its type. Thread: any. */
public final class RowShapes {
  private static final ClassValue<ActorSchema> READERS = new ClassValue<>() {
    @Override
    protected ActorSchema computeValue(Class<?> type) {
      return ActorSchemas.ofValue(type);
    }
  };

  private RowShapes() {}

  /** Returns what a class loses of a value that it has decoded, or null. */
  public static <V> Loss lossOf(Class<V> type, Buffer value) {
    ActorSchema reader = type == Buffer.class || type == String.class ? ActorSchema.EMPTY : READERS.get(type);
    if (reader.types().isEmpty()) {
      return null;
    }
    Shape shape = reader.values().get(ActorSchemas.ONLY_VALUE);
    List<Loss> losses = new StoredJson(reader, shape, value).losses();
    if (losses.isEmpty()) {
      return null;
    }
    Codec<V> codec = StateCodecs.ofErased(type);
    StoredJson own = new StoredJson(reader, shape, codec.encode(codec.decode(value))); // has the computed properties
    return losses.stream().filter(each -> !own.hasUnknown(each.name())).findFirst().orElse(null);
  }
}

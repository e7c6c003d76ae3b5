package io.borough.impl.schema;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.borough.codec.Codec;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.sealed.SealedTypes;
import io.borough.impl.codec.sealed.Unions;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.spi.RowTypes;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Compares a row of a view with the type that reads it, since no schema says which type has written it. A
 * reader may take a part of a row, and have optional fields. So a field that the row lacks needs a further reason to
 * count as renamed, such as a similar name.
 *
 * <p>Thread: any. Bound: the application's types.
 */
public final class RowShapes {
  private static final Map<Type, ActorSchema> READERS = new ConcurrentHashMap<>();

  private RowShapes() {}

  /**
   * Returns what a class loses of a view's row that it has decoded, or null. No field is optional in a class that rows
   * are made of, and no primitive one in any class.
   */
  public static Loss lossOf(Class<?> type, Buffer value) {
    ActorSchema reader = type == Buffer.class || type == String.class ? ActorSchema.EMPTY : readerOf(type);
    if (reader.types().isEmpty()) {
      return null;
    }
    Codec<?> codec = StateCodecs.ofErased(type);
    Predicate<Shape> required = field ->
        RowTypes.makesRows(type) || field instanceof Simple simple && ShapeComparison.isPrimitive(simple.name());
    Shape shape = reader.values().get(ActorSchemas.ONLY_VALUE);
    for (Loss loss : new StoredJson(reader, shape, value).losses(required)) {
      if (loss.name().equals(SealedTypes.NAME_FIELD) && isVariant(StateCodecs.typeOf(codec))) {
        continue;
      }
      Buffer own = OldForms.rewritten(codec, value); // has the computed properties
      if (own == null || !new StoredJson(reader, shape, own).hasUnknown(loss.name())
          && !OldForms.readsItself(codec, value, new StoredJson(reader, shape, value), loss)) {
        return loss;
      }
    }
    return null;
  }

  private static boolean isVariant(Type type) {
    ObjectMapper mapper = JsonMappers.current();
    return new Unions(mapper).isVariant(mapper.constructType(type).getRawClass());
  }

  /** Returns a schema whose only value has a codec's type. It has no types unless the codec reads objects of JSON. */
  static ActorSchema readerOf(Codec<?> codec) {
    Type type = StateCodecs.typeOf(codec);
    return type == null || !codec.contentType().equals(Codec.json().contentType()) ? ActorSchema.EMPTY : readerOf(type);
  }

  private static ActorSchema readerOf(Type type) {
    return READERS.computeIfAbsent(type, first -> {
      try {
        return ActorSchemas.ofValue(type);
      } catch (RuntimeException e) { // a class that is only read need not have a form that Jackson can write
        return ActorSchema.EMPTY;
      }
    });
  }
}

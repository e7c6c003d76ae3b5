package io.borough.impl.exact;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.MapperCache;
import io.borough.impl.reflect.JdkClasses;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Refuses the values of a type that would not be read as they were written. Each value is judged, by its {@link Proof}
 * or else by a {@link ValueComparison}. All refusals are an {@link IllegalArgumentException}.
 *
 * <p>Thread: any.
 */
public final class ExactValues {
  private static final MapperCache<Type, ExactValues> BY_TYPE = new MapperCache<>(ExactValues::new);
  private static final ExactValues UNCHECKED = new ExactValues();

  private final ObjectMapper mapper;
  private final JavaType type;
  private final Proof proof;
  private final String refusal; // of all values; null if there is none
  private final boolean isReadable;

  private ExactValues() {
    this.mapper = null;
    this.type = TypeFactory.unknownType();
    this.proof = Proof.ALWAYS;
    this.refusal = null;
    this.isReadable = true;
  }

  private ExactValues(ObjectMapper mapper, Type declared) {
    this.mapper = mapper;
    this.type = mapper.constructType(declared);
    IllegalArgumentException refused = null;
    try {
      ReadableTypes.requireLossless(mapper, type, true);
    } catch (IllegalArgumentException e) {
      refused = e;
    }
    this.refusal = refused == null ? null : refused.getMessage();
    this.isReadable = refused == null || isOfChange(refused) && ReadableTypes.isReadable(type, true);
    this.proof = refusal == null ? Proofs.of(mapper, type) : Proof.NEVER;
  }

  /** Returns the check of a type whose values are being written. */
  public static ExactValues of(Type type) {
    return JsonMappers.isAsRelease14() ? UNCHECKED : BY_TYPE.get(type); // the former bytes are only compared
  }

  /**
   * Checks a declared type before it has values.
   *
   * @param written whether Jackson must be able to write it, which it need not for a client over HTTP
   */
  public static void requireType(Type type, boolean written) {
    ReadableTypes.requireLossless(JsonMappers.forInspection(), type, written);
  }

  /** Returns whether a refusal is that of a class that can be read, but would be changed. */
  public static boolean isOfChange(Throwable refusal) {
    return refusal instanceof ChangedValue;
  }

  /** Refuses a class of which no value is kept. */
  public void requireClass() {
    if (refusal != null) {
      throw new ChangedValue(refusal);
    }
  }

  /**
   * Checks a value that has been written, and will be read as this type.
   *
   * @param reader reads the value's JSON
   */
  public void require(Object value, Callable<Object> reader) {
    if (!isProved(value)) {
      compare(value, reader);
    }
  }

  /** Checks as {@link #require} does, and reads also a proved value: unreadable state would close its partition. */
  public void requireAndRead(Object value, Callable<Object> reader) {
    if (!isProved(value)) {
      compare(value, reader);
    } else if (this != UNCHECKED && !Proofs.isScalar(type.getRawClass())) {
      readBack(reader);
    }
  }

  private void compare(Object value, Callable<Object> reader) {
    requireClass();
    ValueComparison.check(type.toCanonical(), value, readBack(reader));
  }

  /**
   * Checks a result or a body as {@link #require} does, unless only HTTP clients can read its form: its class has no
   * creator, has a serializer without a deserializer, or has raw JSON.
   */
  public void requireUnlessOneWay(Object value, Callable<Object> reader) {
    try {
      if (isReadable) {
        require(value, reader);
      }
    } catch (IllegalArgumentException e) {
      JsonMappingException failure = mappingFailureOf(e);
      boolean isOneWay = e instanceof ChangedValue changed ? changed.isOfRawValue()
          : failure instanceof MismatchedInputException && !(failure instanceof InvalidTypeIdException);
      if (!isOneWay) {
        throw e;
      }
    }
  }

  /** Returns whether a value needs no comparison. */
  private boolean isProved(Object value) {
    try {
      return proof.holdsFor(value);
    } catch (Exception e) { // the comparison meets it again, and names the place
      return false;
    }
  }

  /**
   * Checks a value that has been written, and whose reader will name the type. Each part is checked as its own class.
   *
   * @param stored whether a class that cannot be read is refused
   */
  public static void requireParts(Object value, boolean stored) {
    switch (value) {
      case null -> { }
      case String _, Number _, Boolean _, Enum<?> _ -> { }
      case Collection<?> all -> all.forEach(each -> requireParts(each, stored));
      case Object[] all -> requireParts(Arrays.asList(all), stored);
      case Optional<?> maybe -> requireParts(maybe.orElse(null), stored);
      case Map<?, ?> map -> map.forEach((key, each) -> {
        if (key != null && !(key instanceof Enum<?>) && !JdkClasses.isOfJdk(key.getClass())) {
          of(JsonMappers.current().getTypeFactory().constructMapType(Map.class, key.getClass(), Long.class))
              .requireOwn(Map.of(key, 0L), stored);
        }
        requireParts(each, stored);
      });
      default -> {
        if (!JdkClasses.isOfJdk(value.getClass()) && !value.getClass().getName().startsWith("io.vertx.core.")) {
          of(value.getClass()).requireOwn(value, stored);
        }
      }
    }
  }

  private void requireOwn(Object value, boolean stored) {
    Callable<Object> reader = () -> mapper.readValue(mapper.writerFor(type).writeValueAsBytes(value), type);
    if (type.getRawClass().getTypeParameters().length > 0 && !type.isMapLikeType()) {
      if (isReadable) { // otherwise the bound of a type parameter may be at fault
        requireClass();
        requireFixedFields(value, reader);
      }
      StateField.of(value.getClass()).stream().filter(StateField::inJson)
          .forEach(field -> requireParts(field.in(value), stored));
    } else if (stored) {
      require(value, reader);
    } else {
      requireUnlessOneWay(value, reader);
    }
  }

  private void requireFixedFields(Object generic, Callable<Object> reader) {
    if (proof instanceof ObjectProof object && object.hasPlainCode()) {
      return;
    }
    Object read;
    try {
      read = reader.call();
    } catch (Exception e) { // its code may need the type arguments, which only its receiver has
      return;
    }
    ValueComparison.checkFixedFields(generic, read);
  }

  private Object readBack(Callable<Object> reader) {
    try {
      return reader.call();
    } catch (Exception e) { // also whatever a user's constructor or deserializer throws
      throw new IllegalArgumentException(placeOf(e) + " cannot be read from its own JSON: " + e.getMessage(), e);
    }
  }

  private static JsonMappingException mappingFailureOf(Throwable failure) {
    return failure instanceof JsonMappingException mapping ? mapping
        : failure.getCause() == null ? null : mappingFailureOf(failure.getCause());
  }

  /** Returns the innermost field that a failure names. */
  private String placeOf(Throwable failure) {
    String place = type.toCanonical();
    if (mappingFailureOf(failure) instanceof JsonMappingException mapping) {
      for (JsonMappingException.Reference step : mapping.getPath()) {
        Object from = step.getFrom();
        if (from != null && step.getFieldName() != null && !(from instanceof Map<?, ?>)) {
          place = (from instanceof Class<?> owner ? owner : from.getClass()).getName() + "." + step.getFieldName();
        }
      }
    }
    return place;
  }
}

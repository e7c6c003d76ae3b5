package io.borough.verticles.cluster.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.borough.testing.Values;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** Draws a value of a type by its declaration: of records, sealed interfaces, collections, arrays and simple types. */
public final class RandomValues {
  private static final int MAX_ELEMENTS = 3;
  private static final int MAX_CHARS = 200;
  private static final int MAX_DEPTH = 4; // of records; below it, collections are empty
  private static final TypeFactory TYPES = TypeFactory.defaultInstance();

  private final Values draw;
  private final Map<Class<?>, Supplier<?>> simple = new HashMap<>();
  private int depth;

  public RandomValues(Values draw) {
    this.draw = draw;
    add(draw::bool, boolean.class, Boolean.class);
    add(draw::int8, byte.class, Byte.class);
    add(draw::int16, short.class, Short.class);
    add(draw::int32, int.class, Integer.class);
    add(draw::int64, long.class, Long.class);
    add(() -> (char) draw.int16(), char.class, Character.class);
    add(this::float32, float.class, Float.class);
    add(this::float64, double.class, Double.class);
    add(this::text, String.class);
    add(this::integer, BigInteger.class);
    add(() -> new BigDecimal(integer(), draw.between(-30, 30)), BigDecimal.class);
    add(() -> new UUID(draw.int64(), draw.int64()), UUID.class);
    add(() -> new Date(draw.int64()), Date.class);
    add(() -> draw.<Object>oneOf(text(), draw.int32() + (1L << 40), draw.int32() / 4.0, draw.bool(),
        List.of(draw.int32()), Map.of("text", text())), Object.class);
    add(() -> draw.oneOf(OptionalInt.empty(), OptionalInt.of(draw.int32())), OptionalInt.class);
    add(() -> draw.oneOf(OptionalLong.empty(), OptionalLong.of(draw.int64())), OptionalLong.class);
    add(() -> draw.oneOf(OptionalDouble.empty(), OptionalDouble.of(float64())), OptionalDouble.class);
    add(() -> Duration.ofSeconds(draw.int64() / 2, draw.int32()), Duration.class);
    add(() -> Period.of(draw.int32(), draw.int32(), draw.int32()), Period.class);
    add(this::time, ZonedDateTime.class);
    add(() -> time().toInstant(), Instant.class);
    add(() -> time().toLocalDate(), LocalDate.class);
    add(() -> time().toLocalTime(), LocalTime.class);
    add(() -> time().toLocalDateTime(), LocalDateTime.class);
    add(() -> time().toOffsetDateTime(), OffsetDateTime.class);
    add(() -> time().toOffsetDateTime().toOffsetTime(), OffsetTime.class);
    add(() -> Year.from(time()), Year.class);
    add(() -> YearMonth.from(time()), YearMonth.class);
    add(() -> MonthDay.from(time()), MonthDay.class);
    add(() -> time().getZone(), ZoneId.class);
    add(() -> time().getOffset(), ZoneOffset.class);
  }

  private void add(Supplier<?> value, Class<?>... types) {
    Arrays.stream(types).forEach(type -> simple.put(type, value));
  }

  private float float32() {
    return draw.oneOf(Float.intBitsToFloat(draw.random().nextInt()), draw.int32() / 100f,
        draw.oneOf(-0f, Float.NaN, Float.NEGATIVE_INFINITY, Float.MIN_VALUE, Float.MAX_VALUE));
  }

  private double float64() {
    return draw.oneOf(Double.longBitsToDouble(draw.random().nextLong()), draw.int64() / 100.0,
        draw.oneOf(-0.0, Double.NaN, Double.POSITIVE_INFINITY, Double.MIN_VALUE, Double.MAX_VALUE));
  }

  private String text() {
    String text = draw.text();
    return text.substring(0, Math.min(MAX_CHARS, text.length()));
  }

  private BigInteger integer() {
    return BigInteger.valueOf(draw.int64()).pow(draw.between(1, 3));
  }

  private ZonedDateTime time() {
    return Instant.ofEpochSecond(draw.int64() >> 12, draw.between(0, 999_999_999))
        .atZone(ZoneId.of(draw.oneOf("Z", "+05:45", "Europe/Berlin", "America/St_Johns")));
  }

  /** Returns a value that is not null. */
  public Object of(Type declared) {
    JavaType type = TYPES.constructType(declared);
    Class<?> raw = type.getRawClass();
    if (simple.containsKey(raw)) {
      return simple.get(raw).get();
    } else if (raw.isEnum()) {
      return draw.oneOf(raw.getEnumConstants());
    } else if (raw.isRecord()) {
      return record(type);
    } else if (raw.isSealed()) {
      return of(TYPES.constructSpecializedType(type, draw.oneOf(raw.getPermittedSubclasses())));
    }
    List<Object> first = depth > MAX_DEPTH ? List.of()
        : draw.list(MAX_ELEMENTS, () -> of(raw.isArray() ? type.getContentType() : type.containedType(0)));
    if (raw.isArray()) {
      Object array = Array.newInstance(raw.getComponentType(), first.size());
      for (int i = 0; i < first.size(); i++) {
        Array.set(array, i, first.get(i));
      }
      return array;
    } else if (type.isMapLikeType()) {
      Map<Object, Object> map = raw == Map.class ? new HashMap<>() : new LinkedHashMap<>();
      first.forEach(key -> map.put(key instanceof String text ? new String(text.getBytes(UTF_8), UTF_8) : key,
          of(type.getContentType()))); // a key with half a surrogate pair is refused
      return map;
    }
    return raw == Optional.class ? first.stream().findFirst() : raw == Set.class ? new HashSet<>(first)
        : raw == SequencedSet.class ? new LinkedHashSet<>(first) : first;
  }

  private Object record(JavaType type) {
    depth++;
    Object[] fields = Arrays.stream(type.getRawClass().getRecordComponents()).map(each -> field(type, each)).toArray();
    depth--;
    try {
      Constructor<?> constructor = type.getRawClass().getDeclaredConstructors()[0];
      constructor.setAccessible(true);
      return constructor.newInstance(fields);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private Object field(JavaType owner, RecordComponent field) {
    JavaType type = TYPES.resolveMemberType(field.getGenericType(), owner.getBindings());
    boolean nullable = !type.isPrimitive() && !type.getRawClass().getSimpleName().startsWith("Optional");
    return nullable && draw.random().nextInt(8) == 0 ? null : of(type);
  }
}

package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/** The codecs of {@link Codec#ordered}, whose bytes sort as the keys do. Their bytes are part of the data format. */
public final class OrderedCodecs {
  private static final int ESCAPED_ZERO = 0xff;
  private static final Map<Class<?>, Codec<?>> SIMPLE = new HashMap<>();

  private static final ClassValue<Codec<?>> CODECS = new ClassValue<>() {
    @Override
    protected Codec<?> computeValue(Class<?> type) {
      return type.isRecord() ? ofRecord(type) : ofSimple(type);
    }
  };

  static {
    SIMPLE.put(String.class, Codecs.STRING);
    SIMPLE.put(Buffer.class, Codecs.BUFFER);
    SIMPLE.put(Long.class, Codecs.INT64);
    number(Integer.class, Integer::longValue, Long::intValue);
    number(Short.class, Short::longValue, Long::shortValue);
    number(Byte.class, Byte::longValue, Long::byteValue);
    number(Boolean.class, flag -> flag ? 1 : 0, number -> number != 0);
    number(Double.class, key -> orderedBits(key.doubleValue()), OrderedCodecs::fromOrderedBits);
    number(Float.class, key -> orderedBits(key.doubleValue()), bits -> (float) fromOrderedBits(bits));
    number(LocalDate.class, LocalDate::toEpochDay, LocalDate::ofEpochDay);
    number(LocalTime.class, LocalTime::toNanoOfDay, LocalTime::ofNanoOfDay);
    number(Character.class, Character::charValue, number -> (char) number.longValue());
    number(Year.class, Year::getValue, number -> Year.of(number.intValue()));
    number(YearMonth.class, month -> month.getLong(ChronoField.PROLEPTIC_MONTH),
        number -> YearMonth.of(0, 1).plusMonths(number));
    number(MonthDay.class, day -> 100L * day.getMonthValue() + day.getDayOfMonth(),
        number -> MonthDay.of(number.intValue() / 100, number.intValue() % 100));
    SIMPLE.put(BigDecimal.class, exact(BigDecimal.class, OrderedDecimals::encode, OrderedDecimals::decode));
    SIMPLE.put(BigInteger.class,
        exact(BigInteger.class, key -> OrderedDecimals.encode(key, 0), bytes -> OrderedDecimals.decode(bytes, 0)));
    pair(Instant.class, Instant::getEpochSecond, Instant::getNano, Instant::ofEpochSecond);
    pair(Duration.class, Duration::getSeconds, Duration::getNano, Duration::ofSeconds);
    pair(LocalDateTime.class, time -> time.toEpochSecond(ZoneOffset.UTC), LocalDateTime::getNano,
        (seconds, nanos) -> LocalDateTime.ofEpochSecond(seconds, nanos.intValue(), ZoneOffset.UTC));
    pair(UUID.class, id -> id.getMostSignificantBits() ^ Long.MIN_VALUE, // unsigned, as the text sorts
        id -> id.getLeastSignificantBits() ^ Long.MIN_VALUE,
        (high, low) -> new UUID(high ^ Long.MIN_VALUE, low ^ Long.MIN_VALUE));
  }

  private OrderedCodecs() {}

  @SuppressWarnings("unchecked") // each class has a codec of its own objects
  public static <T> Codec<T> of(Class<T> type) {
    return (Codec<T>) CODECS.get(type);
  }

  /** Encodes a key to look for. A release may have stored a record that the codec refuses to write. */
  static <T> Buffer toFind(Codec<T> codec, T key) {
    return codec instanceof RecordKeys<T> records ? records.unchecked.encode(key) : codec.encode(key);
  }

  /**
   * Returns the beginning that a key's bytes share with all keys that differ only in the scale of their last part.
   *
   * @return null unless the key is a {@link BigDecimal}, or a record that ends with one
   */
  public static Buffer withoutScale(Codec<?> codec, Buffer key) {
    if (codec == SIMPLE.get(BigDecimal.class)) {
      return key.getBuffer(0, key.length() - OrderedDecimals.SCALE_BYTES);
    } else if (codec instanceof RecordKeys<?> records && !records.components.isEmpty()
        && records.components.getLast().codec() == SIMPLE.get(BigDecimal.class)) {
      List<Buffer> parts = split(key);
      Buffer number = parts.removeLast();
      Buffer bytes = Buffer.buffer();
      parts.forEach(part -> appendEscaped(bytes, part));
      appendEscaped(bytes, number.getBuffer(0, number.length() - OrderedDecimals.SCALE_BYTES));
      return bytes.getBuffer(0, bytes.length() - Short.BYTES); // the component goes on
    }
    return null;
  }

  private static <T> void number(Class<T> type, ToLongFunction<T> encode, Function<Long, T> decode) {
    SIMPLE.put(type, exact(type, key -> Codecs.INT64.encode(encode.applyAsLong(key)),
        bytes -> decode.apply(Codecs.INT64.decode(bytes))));
  }

  private static <T> void pair(Class<T> type, ToLongFunction<T> first, ToLongFunction<T> second,
      BiFunction<Long, Long, T> decode) {
    SIMPLE.put(type, exact(type,
        key -> Codecs.INT64.encode(first.applyAsLong(key)).appendBuffer(Codecs.INT64.encode(second.applyAsLong(key))),
        bytes -> decode.apply(Codecs.INT64.decode(bytes.getBuffer(0, Long.BYTES)),
            Codecs.INT64.decode(bytes.getBuffer(Long.BYTES, bytes.length())))));
  }

  /** Returns a codec that decodes only the bytes that it would encode, so that two rows never have the same key. */
  private static <T> Codec<T> exact(Class<T> type, Function<T, Buffer> encode, Function<Buffer, T> decode) {
    return Codecs.of(type, ContentTypes.OCTET_STREAM, encode, bytes -> {
      T key;
      try {
        key = decode.apply(bytes);
      } catch (IndexOutOfBoundsException | DateTimeException | ArithmeticException e) {
        throw new IllegalArgumentException("the bytes are no " + type.getSimpleName(), e);
      }
      if (key == null || !encode.apply(key).equals(bytes)) {
        throw new IllegalArgumentException("the bytes are no " + type.getSimpleName());
      }
      return key;
    });
  }

  /** Returns a number that sorts as {@link Double#compare} does: the bits of negative numbers count downwards. */
  private static long orderedBits(double number) {
    long bits = Double.doubleToLongBits(number);
    return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
  }

  private static double fromOrderedBits(long bits) {
    return Double.longBitsToDouble(bits < 0 ? bits ^ Long.MAX_VALUE : bits);
  }

  private static Codec<?> ofSimple(Class<?> type) {
    Codec<?> codec = type.isEnum() ? ofEnum(type) : SIMPLE.get(MethodType.methodType(type).wrap().returnType());
    if (type == OffsetDateTime.class || type == ZonedDateTime.class) {
      throw new IllegalArgumentException(
          type.getName() + " has no order as a key, since one moment has many of them: use an Instant");
    } else if (codec == null) {
      throw new IllegalArgumentException(type.getName() + " has no order as a key: give a Codec, or use an enum, "
          + String.join(", ", SIMPLE.keySet().stream().map(Class::getSimpleName).sorted().toList())
          + " or a record of these");
    }
    return codec;
  }

  /** Stores the name. With ordinals, a constant that is inserted later would take over the rows of another one. */
  private static <T> Codec<T> ofEnum(Class<T> type) {
    Map<String, T> constants = new HashMap<>();
    Function<T, String> name = constant -> ((Enum<?>) constant).name();
    List.of(type.getEnumConstants()).forEach(constant -> constants.put(name.apply(constant), constant));
    return exact(type, name.andThen(Codecs.STRING::encode), bytes -> constants.get(Codecs.STRING.decode(bytes)));
  }

  /** Stores the components in their order. In each a zero byte becomes 00 ff, and 00 00 follows it. */
  private static <T> Codec<T> ofRecord(Class<T> type) {
    List<Component<?>> components = new ArrayList<>();
    Constructor<T> constructor;
    try {
      for (RecordComponent each : type.getRecordComponents()) {
        Method accessor = each.getAccessor();
        accessor.setAccessible(true);
        components.add(new Component<>(accessor, ofSimple(each.getType())));
      }
      constructor = type.getDeclaredConstructor(
          Arrays.stream(type.getRecordComponents()).map(RecordComponent::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
    } catch (NoSuchMethodException | RuntimeException e) { // also a module that does not open its package
      throw new IllegalArgumentException("the record " + type.getName() + " cannot be a key: " + e.getMessage(), e);
    }
    return new RecordKeys<>(type, constructor, components, exact(type, key -> {
      Buffer bytes = Buffer.buffer();
      components.forEach(component -> appendEscaped(bytes, component.encode(key)));
      return bytes;
    }, bytes -> {
      List<Buffer> parts = split(bytes);
      return construct(constructor, components, i -> components.get(i).codec().decode(parts.get(i)));
    }));
  }

  /** Refuses a key that would be listed as another one, or could not be listed at all. */
  private record RecordKeys<T>(Class<T> type, Constructor<T> constructor, List<Component<?>> components,
      Codec<T> unchecked) implements Codecs.Typed<T> {
    @Override
    public Buffer encode(T key) {
      Buffer bytes = unchecked.encode(key);
      T rebuilt = construct(constructor, components, i -> components.get(i).of(key));
      if (!rebuilt.equals(key) || !components.stream().allMatch(each -> each.of(key).equals(each.of(rebuilt)))) {
        throw new IllegalArgumentException("the key " + type.getName() + " is changed by its constructor or an"
            + " accessor when it is read: compute its components before you call the constructor");
      }
      return bytes;
    }

    @Override
    public T decode(Buffer bytes) {
      return unchecked.decode(bytes);
    }
  }

  private record Component<C>(Method accessor, Codec<C> codec) {
    Buffer encode(Object key) {
      return codec.encode(of(key));
    }

    @SuppressWarnings("unchecked") // the codec is that of the accessor's type
    C of(Object key) {
      C value;
      try {
        value = (C) accessor.invoke(key);
      } catch (ReflectiveOperationException e) {
        throw new IllegalArgumentException("the component " + accessor.getName() + " cannot be read", e);
      }
      if (value == null) {
        throw new IllegalArgumentException("the component " + accessor.getName() + " is null");
      }
      return value;
    }
  }

  private static <T> T construct(Constructor<T> constructor, List<Component<?>> components, IntFunction<?> valueAt) {
    Object[] values = new Object[components.size()];
    Arrays.setAll(values, valueAt);
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("the constructor has refused the key: " + e.getCause(), e);
    }
  }

  private static void appendEscaped(Buffer bytes, Buffer part) {
    for (byte each : part.getBytes()) {
      bytes.appendByte(each);
      if (each == 0) {
        bytes.appendByte((byte) ESCAPED_ZERO);
      }
    }
    bytes.appendShort((short) 0);
  }

  private static List<Buffer> split(Buffer bytes) {
    List<Buffer> parts = new ArrayList<>();
    Buffer part = Buffer.buffer();
    int at = 0;
    while (at < bytes.length()) {
      byte each = bytes.getByte(at++);
      if (each != 0 || bytes.getUnsignedByte(at++) == ESCAPED_ZERO) {
        part.appendByte(each);
      } else {
        parts.add(part);
        part = Buffer.buffer();
      }
    }
    return parts;
  }
}

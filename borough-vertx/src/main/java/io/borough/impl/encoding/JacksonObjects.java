package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.impl.TypeWrappedSerializer;
import com.fasterxml.jackson.databind.util.LRUMap;
import io.borough.impl.codec.DataObjects;
import io.borough.impl.codec.DecimalsAsText;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.MapperCache;
import io.borough.impl.codec.OptionalTypes;
import io.borough.impl.codec.OrderedMaps;
import io.borough.impl.codec.PartsReader;
import io.borough.impl.codec.StrictScalars;
import io.borough.impl.codec.fields.CheckingMappers;
import io.borough.impl.codec.fields.FieldWatch;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.codec.fields.NullRule;
import io.borough.impl.codec.sealed.SealedTypes;
import io.borough.impl.codec.sealed.Unions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.Writer;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Objects as JSON text, by the mapper of {@link JsonMappers}. Nodes of two versions of an application read each other's
 * objects: a field that the reader does not know is skipped. The methods refuse by {@link IllegalArgumentException}.
 *
 * <p>Needs jackson-databind, and so is used only where that is on the class path.
 */
final class JacksonObjects {
  /** Found by its name, because Jackson has it from 2.19 on. */
  private static final SerializationFeature[] FAIL_ON_INCOMPARABLE_KEYS = Arrays.stream(SerializationFeature.values())
      .filter(feature -> feature.name().equals("FAIL_ON_ORDER_MAP_BY_INCOMPARABLE_KEY"))
      .toArray(SerializationFeature[]::new);

  /** Jackson keeps no serializers of a class under another declared type, and finding one takes reflection. */
  private static final LRUMap<Usage, JsonSerializer<Object>> SERIALIZERS = new LRUMap<>(64, 2_000);

  // Readers and writers are kept, because making one copies the mapper's settings several times.
  private static final List<MapperCache<Type, ObjectReader>> READERS =
      Arrays.stream(JsonReading.values()).map(JacksonObjects::readersOf).toList();
  private static final MapperCache<Type, PartsReader> PARTS =
      new MapperCache<>((mapper, type) -> new PartsReader(mapper, readerOf(type, JsonReading.STORED), type));
  private static final MapperCache<Type, Writers> WRITERS = new MapperCache<>(Writers::of);
  private static final MapperCache<Class<?>, Storing> STORING = new MapperCache<>(Storing::of);

  /** The writers of what is sent as a declared type. */
  private record Writers(ObjectMapper mapper, JavaType declared, ObjectWriter plain, ObjectWriter sorting) {
    static Writers of(ObjectMapper mapper, Type type) {
      JavaType declared = mapper.constructType(type);
      ObjectWriter plain = DecimalsAsText.enable(SealedTypes.declaring(mapper.writer(), declared), declared)
          .without(SerializationFeature.INDENT_OUTPUT);
      return new Writers(mapper, declared, plain,
          plain.with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).withoutFeatures(FAIL_ON_INCOMPARABLE_KEYS));
    }
  }

  /** The writer of what is stored as a declared class. The union is null unless that class is one. */
  private record Storing(ObjectMapper mapper, ObjectWriter writer, JavaType union) {
    static Storing of(ObjectMapper mapper, Class<?> type) {
      JavaType declared = mapper.constructType(type);
      return new Storing(mapper, SealedTypes.declaring(mapper.writer(), declared),
          new Unions(mapper).isUnion(type) ? declared : null);
    }
  }

  /** A class whose objects are written where a type is declared. */
  private record Usage(ObjectMapper mapper, JavaType declared, Class<?> actual) {
    JsonSerializer<Object> serializer(SerializerProvider provider) throws IOException {
      JavaType type = !declared.hasGenericTypes() ? provider.constructType(actual)
          : declared.isArrayType() ? declared : provider.constructSpecializedType(declared, actual);
      TypeSerializer typeIds = provider.findTypeSerializer(declared.isJavaLangObject() ? type : declared);
      JsonSerializer<Object> serializer =
          provider.findPrimaryPropertySerializer(typeIds == null && losesArguments(type) ? declared : type, null);
      return typeIds == null ? serializer : new TypeWrappedSerializer(typeIds, serializer);
    }

    /** An inner class, such as that of a map's values, takes its type arguments from an object that is not known. */
    private boolean losesArguments(JavaType own) {
      boolean writable = declared.isConcrete() || declared.isContainerType() || declared.hasRawClass(Iterable.class)
          || declared.hasRawClass(Map.Entry.class);
      JavaType[] arguments = own.findTypeParameters(declared.getRawClass());
      return writable && IntStream.range(0, Math.min(arguments.length, declared.containedTypeCount()))
          .anyMatch(i -> !arguments[i].isTypeOrSubTypeOf(declared.containedType(i).getRawClass()));
    }
  }

  private JacksonObjects() {}

  private static MapperCache<Type, ObjectReader> readersOf(JsonReading reading) {
    return new MapperCache<>(() -> CheckingMappers.of(reading), (mapper, type) -> {
      ObjectReader sent = mapper.reader().forType(type).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
      return reading.isStored() ? StrictScalars.forStored(sent) : sent;
    });
  }

  private static ObjectReader readerOf(Type type, JsonReading reading) {
    return READERS.get(reading.ordinal()).get(type);
  }

  /** Returns whether a type leaves it to the reader what to make of the JSON, as a generic record's class does. */
  static boolean isUntyped(Type type) {
    return type instanceof Class<?> raw ? raw == Object.class || raw.getTypeParameters().length > 0
        : type instanceof JavaType resolved && resolved.isJavaLangObject();
  }

  /** Writes an object as {@link #toStored(Object)} does, but a variant has its name only if the class needs it. */
  static Buffer toStored(Object value, Class<?> declared) {
    Storing storing = STORING.get(declared);
    try {
      return Buffer.buffer(storing.writer.writeValueAsBytes(storing.union == null ? value
          : new Declared(value, new Usage(storing.mapper, storing.union, value.getClass()))));
    } catch (IOException | StackOverflowError e) {
      throw refused(e);
    }
  }

  /** Writes an object as it is stored where nothing is declared: as its own class, with decimals as numbers. */
  static Buffer toStored(Object value) {
    try {
      return Buffer.buffer(JsonMappers.current().writeValueAsBytes(value));
    } catch (IOException | StackOverflowError e) {
      throw refused(e);
    }
  }

  /**
   * Writes an object as it is sent.
   *
   * @param type as which the receiver reads it
   * @param arguments null unless the object is one of these. Its maps without an order are then sorted by their keys
   * @throws io.borough.error.RejectedException {@code PAYLOAD_TOO_LARGE}, as {@link BodyBytes} says
   */
  static byte[] toBody(Object value, Type type, SentArguments arguments) {
    Writers writers = WRITERS.get(type);
    Declared declared = new Declared(value, new Usage(writers.mapper, writers.declared, value.getClass()));
    BodyBytes text = new BodyBytes();
    try {
      byte[] sorted = arguments != null ? sorted(writers.sorting, declared, arguments) : null;
      if (sorted != null) {
        return sorted;
      }
      writers.plain.writeValue(text, declared);
      return text.bytes();
    } catch (IOException | StackOverflowError e) {
      text.requireRoom();
      throw refused(e);
    }
  }

  /** Writes an item or a stored value as {@link #toBody} writes a result. Its caller has a limit of its own. */
  static byte[] toSent(Object value, Type type) {
    Writers writers = WRITERS.get(type);
    try {
      return writers.plain.writeValueAsBytes(
          new Declared(value, new Usage(writers.mapper, writers.declared, value.getClass())));
    } catch (IOException | StackOverflowError e) {
      throw refused(e);
    }
  }

  /** Writes an object as {@link NormalizedJson}. */
  static String toNormalized(Object value, Type type) {
    if (value instanceof String text) {
      return NormalizedJson.quoted(text);
    } else if (value instanceof Integer || value instanceof Long || value instanceof Boolean) {
      return value.toString();
    }
    Writers writers = WRITERS.get(type);
    try {
      return NormalizedJson.write(writers.plain,
          new Declared(value, new Usage(writers.mapper, writers.declared, value.getClass())));
    } catch (IOException | StackOverflowError e) {
      throw refused(e);
    }
  }

  /** Writes an object to nowhere, through a generator that watches. */
  static void visit(Object value, Type type, UnaryOperator<JsonGenerator> watcher) {
    Writers writers = WRITERS.get(type);
    try (JsonGenerator json = watcher.apply(writers.plain.createGenerator(Writer.nullWriter()))) {
      writers.plain.writeValue(json,
          new Declared(value, new Usage(writers.mapper, writers.declared, value.getClass())));
    } catch (IOException | StackOverflowError e) {
      throw refused(e);
    }
  }

  /** Returns null if that fails, as it does for keys without an order. Any other failure recurs without sorting. */
  private static byte[] sorted(ObjectWriter writer, Declared value, SentArguments arguments) {
    BodyBytes text = new BodyBytes();
    try (JsonGenerator json = new WholeMaps(writer.createGenerator(text), arguments)) {
      writer.writeValue(json, value);
    } catch (IOException e) {
      text.requireRoom();
      return null;
    }
    return text.bytes();
  }

  /** Reads a stored value, with the few checks of {@link StrictScalars#forStored}. */
  static <T> T fromStored(Buffer text, Type type) {
    return decode(readerOf(type, JsonReading.STORED), text);
  }

  /** Reads a stored value whose class may have changed without a schema check. */
  static <T> T fromUnseen(Buffer text, Type type) {
    return decode(readerOf(type, JsonReading.STORED_UNSEEN), text);
  }

  /** Returns what reads stored values in two steps, with the results of {@link #fromStored}. */
  static PartsReader partsReader(Type type) {
    return PARTS.get(type);
  }

  /** Reads the text of one JSON value. */
  static <T> T decode(Buffer text, Type type) {
    return decode(text, type, JsonReading.SENT);
  }

  static <T> T decode(Buffer text, Type type, JsonReading reading) {
    return OwnJson.isUsedFor(type) ? ofOwnJson(text, type) : decode(readerOf(type, reading), text);
  }

  @SuppressWarnings("unchecked") // the caller has named the type
  private static <T> T ofOwnJson(Buffer text, Type type) {
    return (T) DataObjects.fromJson(JsonText.of(text).tree(), type);
  }

  private static <T> T decode(ObjectReader reader, Buffer text) {
    try {
      return reader.readValue(text.getBytes());
    } catch (IOException e) {
      throw refused(e);
    }
  }

  /** Reads an object as one value, or an array as one value for each type. The rules of the values may be null. */
  static Object[] decodeAll(JsonText text, Type[] types, JsonReading reading, NullRule[] nulls) {
    ObjectMapper mapper = CheckingMappers.of(reading);
    try (JsonParser parser = mapper.createParser(text.bytes().getBytes())) {
      if (text.isArray()) {
        parser.nextToken();
      }
      Object[] values = new Object[types.length];
      for (int i = 0; i < types.length; i++) {
        parser.nextToken();
        try {
          JsonParser value = nulls == null ? parser : FieldWatch.ofValue(parser, nulls[i]);
          values[i] = OwnJson.isUsedFor(types[i])
              ? dataObjectOf(read(mapper, value, mapper.constructType(Object.class)), types[i], reading)
              : read(mapper, value, readerOf(types[i], reading).getValueType());
        } catch (JsonMappingException e) {
          throw new IllegalArgumentException(ReadFailures.describe(e, types.length > 1 ? "value " + (i + 1) : ""), e);
        }
      }
      return values;
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e); // without a place in text that no caller has sent
    } catch (IOException e) {
      throw refused(e);
    }
  }

  private static Object dataObjectOf(Object json, Type type, JsonReading reading) {
    String lack = reading == JsonReading.REQUEST ? DataObjects.lackIn(json, type) : null;
    if (lack != null) {
      throw new IllegalArgumentException("the required field " + lack + " is missing or null");
    }
    return DataObjects.fromJson(json, type);
  }

  /** A whole argument or result that is declared as an {@code Object} is JSON of Vert.x, as a payload's body is. */
  @SuppressWarnings("unchecked") // the names of JSON are text
  private static Object read(ObjectMapper mapper, JsonParser parser, JavaType type) throws IOException {
    if (parser.hasToken(JsonToken.VALUE_NULL) && !type.isPrimitive() && !OptionalTypes.includes(type.getRawClass())) {
      return null;
    }
    Object value = mapper.readValue(parser, type);
    if (!type.isJavaLangObject()) {
      return value;
    }
    return value instanceof Map<?, ?> map ? new JsonObject((Map<String, Object>) map)
        : value instanceof List<?> list ? new JsonArray(list) : value;
  }

  private static IllegalArgumentException refused(Throwable cause) {
    return cause instanceof StackOverflowError ? Codecs.tooDeep()
        : new IllegalArgumentException(cause.getMessage(), cause);
  }

  /**
   * A value that is written as a field of its declared type is: with all fields of its own class, and with the type
   * type ids that its reader expects. Jackson's writer for a declared type would omit the fields of subclasses, and its
   * writer for an object the type ids of a list's elements.
   */
  private record Declared(Object value, Usage usage) implements JsonSerializable {
    @Override
    public void serialize(JsonGenerator json, SerializerProvider provider) throws IOException {
      JsonSerializer<Object> serializer = SERIALIZERS.get(usage);
      if (serializer == null) {
        serializer = usage.serializer(provider);
        SERIALIZERS.put(usage, serializer);
      }
      serializer.serialize(value, json, provider);
    }

    @Override
    public void serializeWithType(JsonGenerator json, SerializerProvider provider, TypeSerializer ofThisRecord)
        throws IOException {
      serialize(json, provider);
    }
  }

  /** Fails where sorting would drop an entry: the keys 1.0 and 1.00 differ, and compare as equal. */
  private static final class WholeMaps extends JsonGeneratorDelegate implements OrderedMaps.Listener {
    private final SentArguments arguments;

    WholeMaps(JsonGenerator json, SentArguments arguments) {
      super(json, true);
      this.arguments = arguments;
    }

    @Override
    public void keptOrder() {
      arguments.noteOrderedMap();
    }

    @Override
    public void writeStartObject(Object value) throws IOException {
      if (value instanceof Map<?, ?> map && !(map instanceof SortedMap<?, ?>)
          && map.keySet().stream().allMatch(key -> key instanceof Comparable<?>)
          && !map.keySet().stream().allMatch(key -> key instanceof String)
          && new TreeSet<>(map.keySet()).size() < map.size()) {
        throw new IOException("two keys of a map compare as equal");
      }
      super.writeStartObject(value);
    }
  }
}

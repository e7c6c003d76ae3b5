package io.borough.impl.exact;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.cfg.ConfigFeature;
import com.fasterxml.jackson.databind.deser.BasicDeserializerFactory;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BasicSerializerFactory;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import io.borough.impl.reflect.JdkClasses;
import io.borough.impl.reflect.MemberCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Finds the {@link Proof} of a type in the serializers and deserializers that Jackson has chosen for it. There is none
 * where an annotation, a module or a setting may change a value.
 *
 * <p>Thread: one.
 */
final class Proofs {
  private static final Set<Class<?>> SCALARS = Set.of(String.class, Boolean.class, Character.class, Byte.class,
      Short.class, Integer.class, Long.class, Float.class, Double.class, BigInteger.class, BigDecimal.class, UUID.class,
      URI.class, Currency.class);
  private static final Set<Class<?>> OTHER_LEAVES = Set.of(OptionalInt.class, OptionalLong.class, OptionalDouble.class,
      Buffer.class, JsonObject.class, JsonArray.class, JsonNode.class);
  private static final Set<Class<?>> HARMLESS_ON_MEMBERS = Set.of(JsonProperty.class, JsonAlias.class, JsonGetter.class,
      JsonInclude.class, JsonPropertyDescription.class, JsonValue.class);
  private static final List<Class<? extends Annotation>> HARMFUL_ON_CLASSES = List.of(JsonFormat.class,
      JsonFilter.class, JsonIdentityInfo.class, JsonSerialize.class, JsonDeserialize.class);
  private static final Set<JsonInclude.Include> ALL = Set.of(JsonInclude.Include.USE_DEFAULTS,
      JsonInclude.Include.ALWAYS);
  /** Those of enums and times count where their values are tried. */
  private static final Pattern HARMLESS_FEATURES = Pattern.compile("ENUM|DATE|DURATION|^INDENT_OUTPUT|^ACCEPT_SINGLE"
      + "|^FAIL_ON_(UNKNOWN_PROPERTIES|TRAILING_TOKENS|EMPTY_BEANS|NULL_FOR_PRIMITIVES)");
  /** Each has all the digits that a format of Jackson's module can drop. */
  private static final List<Object> FINE_TIMES = List.of(LocalDate.of(1234, 5, 16), LocalTime.of(17, 8, 9, 123_456_789),
      LocalDateTime.of(1234, 5, 16, 17, 8, 9, 123_456_789), Instant.ofEpochSecond(-9_876_543_210L, 123_456_789),
      Duration.ofSeconds(9_876_543_210L, 123_456_789), YearMonth.of(1234, 5));

  private final ObjectMapper mapper;
  private final DeserializationContext reading;
  private final DeserializationConfig config;
  private final SerializerProvider writing;
  private final Map<JavaType, Proof> known = new HashMap<>();

  private Proofs(ObjectMapper mapper) {
    this.mapper = mapper;
    this.reading = Jackson.readingOf(mapper);
    this.config = reading.getConfig();
    this.writing = mapper.getSerializerProviderInstance();
  }

  static Proof of(ObjectMapper mapper, JavaType type) {
    Proofs proofs = new Proofs(mapper);
    try {
      return proofs.hasPlainSettings() || isScalar(type.getRawClass()) && !type.hasRawClass(BigDecimal.class)
          ? proofs.of(type) : Proof.NEVER;
    } catch (IOException | RuntimeException | LinkageError e) { // the comparison reports what matters of it
      return Proof.NEVER;
    }
  }

  private boolean hasPlainSettings() {
    JsonInclude.Value included = mapper.getSerializationConfig().getDefaultPropertyInclusion();
    return Stream.<Iterable<?>>of(config.getAnnotationIntrospector().allIntrospectors(),
            ((BasicDeserializerFactory) reading.getFactory()).getFactoryConfig().deserializerModifiers(),
            ((BasicSerializerFactory) mapper.getSerializerFactory()).getFactoryConfig().serializerModifiers())
        .flatMap(parts -> StreamSupport.stream(parts.spliterator(), false))
        .allMatch(part -> isStandard(part) || isIn(part, "com.fasterxml.jackson.datatype.")
            || isIn(part, "com.fasterxml.jackson.module.paramnames."))
        && Arrays.stream(DeserializationFeature.values()).allMatch(each -> isPlain(each, mapper.isEnabled(each)))
        && Arrays.stream(SerializationFeature.values()).allMatch(each -> isPlain(each, mapper.isEnabled(each)))
        && !mapper.isEnabled(JsonGenerator.Feature.WRITE_BIGDECIMAL_AS_PLAIN)
        && omitsAtMostNull(included.getValueInclusion()) && omitsAtMostNull(included.getContentInclusion())
        && config.getDefaultSetterInfo().nonDefaultValueNulls() == null
        && config.getDefaultSetterInfo().nonDefaultContentNulls() == null
        && !Boolean.TRUE.equals(config.getDefaultMergeable()) && config.getDefaultTyper(null) == null
        && mapper.getSerializationConfig().getActiveView() == null && config.getActiveView() == null;
  }

  private static <F extends Enum<F> & ConfigFeature> boolean isPlain(F feature, boolean enabled) {
    return enabled == feature.enabledByDefault() || HARMLESS_FEATURES.matcher(feature.name()).find();
  }

  private Proof of(JavaType type) throws IOException {
    TypeDeserializer names = config.findTypeDeserializer(type);
    return names == null ? ofConcrete(type) : ofVariants(type, names, writing.findTypeSerializer(type));
  }

  private Proof ofVariants(JavaType type, TypeDeserializer reader, TypeSerializer writer) throws IOException {
    Map<Class<?>, Proof> variants = new HashMap<>();
    if (writer != null && writer.getTypeInclusion() == JsonTypeInfo.As.PROPERTY && writer.getTypeIdResolver() != null
        && isStandard(writer.getTypeIdResolver())) {
      for (JavaType variant : Jackson.variantsOf(mapper, type, reader)) {
        String name = writer.getTypeIdResolver().idFromValueAndType(null, variant.getRawClass());
        JavaType named = name == null ? null : reader.getTypeIdResolver().typeFromId(reading, name);
        if (named != null && named.hasRawClass(variant.getRawClass()) && config.introspect(variant).findProperties()
            .stream().noneMatch(each -> each.getName().equals(writer.getPropertyName()))) {
          variants.put(variant.getRawClass(), ofConcrete(variant));
        }
      }
    }
    return Proof.ofVariants(variants);
  }

  private Proof ofConcrete(JavaType type) throws IOException {
    Proof proof = known.get(type);
    if (proof == null) {
      Proof[] found = {Proof.NEVER};
      known.put(type, value -> found[0].holdsFor(value)); // for a type that contains itself
      found[0] = known.size() > Jackson.MAX_TYPES ? Proof.NEVER : find(type);
      proof = found[0];
      known.put(type, proof);
    }
    return proof;
  }

  private Proof find(JavaType type) throws IOException {
    Class<?> raw = type.getRawClass();
    JsonSerializer<?> writer = writing.findValueSerializer(type);
    JsonDeserializer<?> reader = Jackson.unwrap(reading.findContextualValueDeserializer(type, null));
    Annotated annotations = config.introspectClassAnnotations(type).getClassInfo();
    if (raw.isEnum()) {
      return keepsAll(type, List.of(raw.getEnumConstants())) ? Proof.ALWAYS : Proof.NEVER;
    } else if (isIn(writer, "com.fasterxml.jackson.datatype.jsr310.")) {
      List<Object> fine = FINE_TIMES.stream().filter(raw::isInstance).toList();
      return !fine.isEmpty() && keepsAll(type, fine) ? Proof.ALWAYS : Proof.NEVER;
    } else if (config.findConfigOverride(raw) != null || !isStandard(writer) || !isStandard(reader)
        || HARMFUL_ON_CLASSES.stream().anyMatch(annotations::hasAnnotation)) {
      return Proof.NEVER;
    } else if (isScalar(raw) || OTHER_LEAVES.contains(raw) || raw.isArray() && raw.getComponentType().isPrimitive()) {
      return Proof.ALWAYS;
    } else if (raw == Date.class) {
      return mapper.isEnabled(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS) ? Proof.ofClass(raw) : Proof.NEVER;
    } else if (raw == Object.class) {
      return Proof.UNTYPED;
    } else if (raw.isArray()) {
      return Proof.ofArray(of(type.getContentType()));
    } else if (JdkClasses.isOfJdk(raw)) {
      return ofContainer(type);
    } else if (writer instanceof JsonValueSerializer && reader instanceof BeanDeserializer wrapper) {
      return isPlainWrapper(type, wrapper.getValueInstantiator()) ? Proof.ALWAYS : Proof.NEVER;
    }
    return writer instanceof BeanSerializerBase properties && reader instanceof BeanDeserializer bean
        && reader.handledType() == raw && omitsAtMostNull(annotations) ? ofObject(type, properties, bean) : Proof.NEVER;
  }

  private Proof ofContainer(JavaType type) throws IOException {
    if (type.hasRawClass(Optional.class) && !type.getContentType().isReferenceType()) {
      return Proof.ofOptional(of(type.getContentType()));
    } else if (type.isCollectionLikeType()) {
      return Proof.ofCollection(type.isTypeOrSubTypeOf(Set.class), of(type.getContentType()));
    }
    return type.isMapLikeType() && keepsKeys(type.getKeyType()) ? Proof.ofMap(of(type.getContentType()),
        !ALL.contains(mapper.getSerializationConfig().getDefaultPropertyInclusion().getContentInclusion()))
        : Proof.NEVER;
  }

  /** Returns whether a record is written as its only component, such as an id's text, and is made from that. */
  private boolean isPlainWrapper(JavaType type, ValueInstantiator creators) throws IOException {
    Class<?> raw = type.getRawClass();
    if (!raw.isRecord() || raw.getRecordComponents().length != 1 || raw.getDeclaredConstructors().length != 1
        || !config.introspect(type).getFactoryMethods().isEmpty()) {
      return false;
    }
    RecordComponent only = raw.getRecordComponents()[0];
    AnnotatedMember value = mapper.getSerializationConfig().introspect(type).findJsonValueAccessor();
    boolean isRead = creators.canCreateUsingDelegate()
        ? isHarmless(creators.getDelegateCreator().getParameter(0))
        : only.getType() == String.class && creators.canCreateFromString();
    return isRead && isHarmless(value) && isScalar(only.getType()) && only.getType() != BigDecimal.class
        && of(mapper.constructType(only.getType())) == Proof.ALWAYS
        && only.getName().equals(MemberCode.of(value.getMember()).returned())
        && only.getName().equals(MemberCode.of(raw.getDeclaredConstructors()[0]).assigned().get(0));
  }

  private boolean keepsKeys(JavaType key) throws IOException {
    if (key.isEnumType()) {
      Map<Object, String> all = new HashMap<>();
      Arrays.stream(key.getRawClass().getEnumConstants()).forEach(each -> all.put(each, ""));
      return keepsConstants(mapper.getTypeFactory().constructMapType(Map.class, key.getRawClass(), String.class), all);
    }
    return isScalar(key.getRawClass()) && isStandard(writing.findKeySerializer(key, null))
        && isStandard(reading.findKeyDeserializer(key, null));
  }

  private boolean keepsAll(JavaType type, List<?> values) throws IOException {
    return keepsConstants(mapper.getTypeFactory().constructCollectionType(List.class, type), values);
  }

  private boolean keepsConstants(JavaType type, Object constants) throws IOException {
    return constants.equals(mapper.readValue(mapper.writerFor(type).writeValueAsBytes(constants), type));
  }

  private Proof ofObject(JavaType type, BeanSerializerBase writer, BeanDeserializer reader) throws IOException {
    ValueInstantiator creators = reader.getValueInstantiator();
    AnnotatedWithParams creator =
        creators.canCreateFromObjectWith() ? creators.getWithArgsCreator() : creators.getDefaultCreator();
    BeanDescription description = config.introspect(type);
    if (creator == null || !isStandard(creators) || creators.canCreateUsingDelegate()
        || description.findAnySetterAccessor() != null || description.findInjectables() != null) {
      return Proof.NEVER;
    }
    List<ObjectProof.Property> properties = new ArrayList<>();
    for (Iterator<PropertyWriter> all = writer.properties(); all.hasNext();) {
      PropertyWriter written = all.next();
      SettableBeanProperty read = reader.findProperty(written.getName());
      if (written.getClass() != BeanPropertyWriter.class && !Jackson.isOfBorough(written)
          || !isHarmless(written.getMember())) {
        return Proof.NEVER;
      } else if (read != null) { // otherwise it is a helper's result, which readers skip
        if (!read.getType().equals(written.getType()) || !isHarmless(read.getMember()) || read.isIgnorable()
            || read.isRequired() && ((BeanPropertyWriter) written).willSuppressNulls()
            || read.getMember() instanceof AnnotatedWithParams method && method.getParameterCount() == 0) {
          return Proof.NEVER;
        }
        properties.add(new ObjectProof.Property((BeanPropertyWriter) written, read, of(read.getType())));
      }
    }
    return properties.stream().filter(each -> each.parameter() >= 0).count() < creator.getParameterCount()
        ? Proof.NEVER : ObjectProof.of(type.getRawClass(), creator, properties);
  }

  private static boolean isHarmless(AnnotatedMember member) {
    return member != null && omitsAtMostNull(member) && (member.getAllAnnotations() == null
        || StreamSupport.stream(member.getAllAnnotations().annotations().spliterator(), false)
            .map(Annotation::annotationType)
            .allMatch(each -> HARMLESS_ON_MEMBERS.contains(each) || !each.getName().startsWith("com.fasterxml.")));
  }

  private static boolean omitsAtMostNull(Annotated annotated) {
    JsonInclude include = annotated.getAnnotation(JsonInclude.class);
    return include == null || omitsAtMostNull(include.value()) && ALL.contains(include.content());
  }

  private static boolean omitsAtMostNull(JsonInclude.Include include) {
    return ALL.contains(include) || include == JsonInclude.Include.NON_NULL;
  }

  static boolean isScalar(Class<?> type) {
    return type.isPrimitive() || SCALARS.contains(type) || type.getPackageName().equals("java.time") && !type.isArray();
  }

  private static boolean isStandard(Object part) {
    return Jackson.isOfBorough(part) || isIn(part, "com.fasterxml.jackson.databind.")
        || isIn(part, "com.fasterxml.jackson.datatype.jdk8.") || isIn(part, "io.vertx.core.json.");
  }

  private static boolean isIn(Object part, String packagePrefix) {
    return part.getClass().getName().startsWith(packagePrefix);
  }
}

package io.borough.impl.schema;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.SetterlessProperty;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.SubtypeResolver;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.fields.ExpectedFields;
import io.borough.impl.codec.sealed.SealedTypes;
import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.schema.Shape.Constants;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Fields;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Ref;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the shapes in which Borough's mapper reads types. It inspects the deserializers that Jackson builds, so
 * annotations, mix-ins, naming strategies and modules count. Needs jackson-databind.
 */
final class JsonShapes {
  // A generic type can contain ever larger forms of itself. What lies beyond a bound counts as custom.
  private static final int MAX_DEPTH = 100;
  private static final int MAX_TYPES = 2_000;

  private static final List<String> LIBRARIES =
      List.of("java.", "javax.", "io.vertx.core.", "com.fasterxml.jackson.", "io.borough.impl.encoding.",
          JsonMappers.class.getPackageName() + ".");
  private static final Map<Class<?>, Shape> SAME_JSON = Map.of(
      Object.class, Shape.ANY,
      JsonNode.class, Shape.ANY,
      ObjectNode.class, new Simple("JsonObject"),
      ArrayNode.class, new Simple("JsonArray"),
      byte[].class, new Simple("Buffer"),
      char[].class, new Simple("String"),
      CharSequence.class, new Simple("String"),
      OptionalInt.class, new Simple("Integer"),
      OptionalLong.class, new Simple("Long"),
      OptionalDouble.class, new Simple("Double"));

  private final ObjectMapper mapper;
  private final DeserializationConfig config;
  private final AnnotationIntrospector annotations;
  private final DeserializationContext reading;
  private final Map<Usage, Ref> known = new HashMap<>();
  private final Map<String, Source> sources = new HashMap<>();
  private final Map<String, Shape> types;
  private int depth;

  /** A type, with what the annotations of the field that holds it have made of it. */
  private record Usage(JavaType type, String variant) {}

  /**
   * What Jackson knows of a named shape. It is no part of a schema, in which the names of classes do not count.
   *
   * @param parts the fields or components by their names
   * @param content what a value is read as, if it has one part without a name; or null
   * @param typeIds null unless values name their subtype
   */
  record Source(JavaType type, Map<String, SettableBeanProperty> parts, JavaType content, TypeDeserializer typeIds) {
    Source(JavaType type) {
      this(type, new LinkedHashMap<>(), null, null);
    }
  }

  /** Creates a walk that adds what its references stand for to a map. */
  JsonShapes(Map<String, Shape> types) {
    this(types, JsonMappers.forInspection());
  }

  private JsonShapes(Map<String, Shape> types, ObjectMapper mapper) {
    this.types = types;
    this.mapper = mapper;
    this.config = mapper.getDeserializationConfig();
    this.annotations = config.getAnnotationIntrospector();
    this.reading = ((DefaultDeserializationContext) mapper.getDeserializationContext()).createDummyInstance(config);
  }

  /** Creates a walk for a schema that is remembered, which unchanged code must have in every release. */
  static JsonShapes remembered(Map<String, Shape> types) {
    return new JsonShapes(types, JsonMappers.forSchemas());
  }

  /** Returns the shape of a type, and names the types that are new after a place. */
  Shape of(Type type, String place) {
    return visit(mapper.constructType(type), null, place);
  }

  /** Returns the shape of a type within a field, which may be null. */
  Shape within(JavaType type, BeanProperty field) {
    JsonDeserializer<?> reader = field instanceof SettableBeanProperty read && read.getType() == type
        ? read.getValueDeserializer() : type.getValueHandler();
    return visit(type, reader, field, type.toCanonical());
  }

  Source sourceOf(Ref ref) {
    return sources.get(ref.name());
  }

  ObjectMapper mapper() {
    return mapper;
  }

  private Shape visit(JavaType type, BeanProperty field, String place) {
    return visit(type, type.getValueHandler(), field, place);
  }

  /** Visits a type whose deserializer may be known. */
  private Shape visit(JavaType type, JsonDeserializer<?> reader, BeanProperty field, String place) {
    try {
      if (++depth > MAX_DEPTH || types.size() >= MAX_TYPES) {
        return Shape.CUSTOM;
      }
      TypeDeserializer typeIds = type.getTypeHandler() != null ? type.getTypeHandler()
          : reading.getFactory().findTypeDeserializer(config, type);
      if (typeIds != null && SealedTypes.variantsOf(typeIds) != null && SealedTypes.hasOwnForm(field)) {
        typeIds = null;
      }
      return typeIds != null && !type.isContainerType() ? cases(type, typeIds, field, place)
          : unmarked(type, reader, field, place);
    } catch (JsonMappingException e) {
      return Shape.CUSTOM; // Codec.of and deployActor accept types that Jackson cannot read
    } finally {
      depth--;
    }
  }

  private Shape unmarked(JavaType type, JsonDeserializer<?> given, BeanProperty field, String place) {
    JsonDeserializer<?> reader = given != null ? given : readerOf(type, field);
    while (reader instanceof DelegatingDeserializer wrapper) {
      reader = wrapper.getDelegatee();
    }
    Class<?> raw = type.getRawClass();
    if (reader == null || !isOfLibrary(reader.getClass()) || reader instanceof StdDelegatingDeserializer<?>) {
      return Shape.CUSTOM;
    } else if (SAME_JSON.containsKey(raw)) {
      return SAME_JSON.get(raw);
    } else if (type.isEnumType()) {
      return constants(type, field, place);
    } else if (type.isReferenceType()) {
      return visit(type.getContentType(), field, place);
    } else if (reader instanceof BeanDeserializerBase bean && !isOfLibrary(raw)) {
      return bean(bean, field, place);
    } else if (raw == Map.Entry.class) {
      return new MapOf(key(type.containedTypeOrUnknown(0), place), visit(type.containedTypeOrUnknown(1), field, place));
    } else if (type.isContainerType() || raw == Iterable.class) {
      JavaType content = type.isContainerType() ? type.getContentType() : type.containedTypeOrUnknown(0);
      Shape item = visit(content, reader instanceof ContainerDeserializerBase<?> container
          ? container.getContentDeserializer() : content.getValueHandler(), field, place + "[]");
      return type.isMapLikeType() ? new MapOf(key(type.getKeyType(), place), item)
          : new Container(type.isTypeOrSubTypeOf(Set.class) ? Container.SET : Container.LIST, item);
    }
    JsonFormat.Value format = formatOf(type, field);
    return !isOfLibrary(raw) ? Shape.CUSTOM
        : new Simple(raw.getSimpleName() + (format.hasPattern() ? " as " + format.getPattern() : ""));
  }

  /** Returns null for a type that Jackson cannot read. */
  private JsonDeserializer<?> readerOf(JavaType type, BeanProperty field) {
    try {
      return reading.findContextualValueDeserializer(type, field);
    } catch (JsonMappingException e) {
      return null;
    }
  }

  static boolean isOfLibrary(Class<?> type) {
    return type.isPrimitive() || LIBRARIES.stream().anyMatch(type.getName()::startsWith);
  }

  private JsonFormat.Value formatOf(JavaType type, BeanProperty field) {
    return JsonFormat.Value.mergeAll(JsonFormat.Value.empty(), annotations.findFormat(classOf(type)),
        field == null ? config.getDefaultPropertyFormat(type.getRawClass())
            : field.findPropertyFormat(config, type.getRawClass()));
  }

  private AnnotatedClass classOf(JavaType type) {
    return config.introspectClassAnnotations(type).getClassInfo();
  }

  private Shape key(JavaType type, String place) {
    return type.getValueHandler() == null && (type.isEnumType() || isOfLibrary(type.getRawClass()))
        ? unmarked(type, null, null, place + " key") : Shape.CUSTOM;
  }

  private Ref named(Source source, String variant, String place, Function<String, Shape> describe) {
    Usage usage = new Usage(source.type(), variant);
    if (!known.containsKey(usage)) {
      String name = place;
      while (types.putIfAbsent(name, Shape.CUSTOM) != null) {
        name += "'";
      }
      known.put(usage, new Ref(name));
      sources.put(name, source);
      types.put(name, describe.apply(name));
    }
    return known.get(usage);
  }

  private Shape constants(JavaType type, BeanProperty field, String place) {
    JsonFormat.Shape format = formatOf(type, field).getShape();
    Enum<?>[] constants = (Enum<?>[]) type.getRawClass().getEnumConstants();
    if (constants == null || format == JsonFormat.Shape.OBJECT) {
      return Shape.CUSTOM;
    }
    boolean byIndex = onlyValueOf(type) == null && (format.isNumeric()
        || format != JsonFormat.Shape.STRING && mapper.isEnabled(SerializationFeature.WRITE_ENUMS_USING_INDEX));
    return named(new Source(type), "by index " + byIndex, place, name -> {
      Set<String> names = new TreeSet<>();
      Stream.of(constants).forEach(constant -> names.add(storedName(constant, byIndex)));
      String[][] aliases = new String[constants.length][];
      annotations.findEnumAliases(config, classOf(type), constants, aliases);
      Map<String, String> successors = new TreeMap<>();
      Stream.of(aliases).filter(Objects::nonNull).flatMap(Stream::of).filter(alias -> isRead(alias, type))
          .forEach(alias -> successors.put(alias, storedName(mapper.convertValue(alias, type), byIndex)));
      return new Constants(names, successors.keySet(), successors,
          annotations.findDefaultEnumValue(classOf(type), constants) != null || isRead("no such constant", type));
    });
  }

  private String storedName(Enum<?> constant, boolean byIndex) {
    return byIndex ? constant.name() + " as " + constant.ordinal()
        : String.valueOf(mapper.convertValue(constant, Object.class));
  }

  /** An alias has no effect in an enum with a {@code @JsonValue} or a {@code @JsonCreator}. */
  private boolean isRead(String alias, JavaType type) {
    try {
      return mapper.convertValue(alias, type) != null;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private AnnotatedMember onlyValueOf(JavaType type) {
    return mapper.getSerializationConfig().introspect(type).findJsonValueAccessor();
  }

  private Shape bean(BeanDeserializerBase bean, BeanProperty field, String place) {
    JavaType type = bean.getValueType(); // the builder, if the class has one
    ValueInstantiator creators = bean.getValueInstantiator();
    AnnotatedMember only = onlyValueOf(type);
    JavaType content = creators.canCreateFromObjectWith() && only == null ? null
        : creators.canCreateUsingDelegate() ? creators.getDelegateType(config)
        : creators.canCreateUsingArrayDelegate() ? creators.getArrayDelegateType(config)
        : only == null ? null : only.getType();
    if (content != null) {
      return named(new Source(type, Map.of(), content, null), "content", place, name -> {
        Shape shape = visit(content, null, name);
        return shape instanceof Ref ref ? types.get(ref.name()) : shape;
      });
    } else if (!creators.canCreateUsingDefault() && !creators.canCreateFromObjectWith()) {
      return Shape.CUSTOM;
    }
    List<String> order =
        config.introspect(type).findProperties().stream().map(BeanPropertyDefinition::getName).toList();
    List<SettableBeanProperty> properties =
        propertiesOf(bean, field).stream().sorted(Comparator.comparing(each -> order.indexOf(each.getName()))).toList();
    List<String> names = properties.stream().map(SettableBeanProperty::getName).toList();
    Source source = new Source(type);
    if (formatOf(type, field).getShape() == JsonFormat.Shape.ARRAY) {
      properties.forEach(each -> source.parts().put(each.getName(), each));
      return named(source, "array " + names, place, name -> new Tuple(names, properties.stream()
          .map(each -> visit(each.getType(), each.getValueDeserializer(), each, name + "." + each.getName()))
          .toList()));
    }
    return named(source, new TreeSet<>(names) + " without " + ignoredOf(type, field), place, name -> {
      Fields fields = new Fields(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
      addFields(fields, source, bean, field, NameTransformer.NOP, name);
      fields.demanded().addAll(demandedBy(bean, field));
      return fields;
    });
  }

  private List<String> demandedBy(BeanDeserializerBase bean, BeanProperty field) {
    try {
      return new ExpectedFields(mapper, reading, bean, field).required();
    } catch (JsonMappingException e) { // no request with this class is read at all
      return List.of();
    }
  }

  private List<SettableBeanProperty> propertiesOf(BeanDeserializerBase bean, BeanProperty field) {
    Map<String, SettableBeanProperty> properties = new LinkedHashMap<>();
    bean.properties().forEachRemaining(each -> properties.put(each.getName(), each));
    bean.creatorProperties().forEachRemaining(each -> properties.putIfAbsent(each.getName(), each));
    properties.keySet().removeAll(ignoredOf(bean.getValueType(), field));
    return properties.values().stream()
        .filter(each -> !SealedTypes.isName(each))
        .filter(each -> !each.isIgnorable() && !each.isInjectionOnly() && unwrapperOf(each.getMember()) == null)
        .toList();
  }

  private Set<String> ignoredOf(JavaType type, BeanProperty field) {
    JsonIgnoreProperties.Value ignored = JsonIgnoreProperties.Value.merge(
        config.getDefaultPropertyIgnorals(type.getRawClass(), classOf(type)),
        field == null || field.getMember() == null ? null
            : annotations.findPropertyIgnoralByName(config, field.getMember()));
    return ignored == null ? Set.of() : new TreeSet<>(ignored.findIgnoredForDeserialization());
  }

  private NameTransformer unwrapperOf(AnnotatedMember member) {
    return member == null ? null : annotations.findUnwrappingNameTransformer(member);
  }

  private void addFields(Fields into, Source source, BeanDeserializerBase bean, BeanProperty field,
      NameTransformer names, String place) {
    ignoredOf(bean.getValueType(), field).forEach(each -> into.ignored().add(names.transform(each)));
    propertiesOf(bean, field).stream().sorted(Comparator.comparing(SettableBeanProperty::getName)).forEach(each -> {
      String name = names.transform(each.getName());
      into.fields().put(name, visit(each.getType(), each.getValueDeserializer(), each, place + "." + name));
      source.parts().put(name, each);
      if (each instanceof SetterlessProperty && bean.getValueType().isRecordType()) {
        into.computed().add(name);
      }
      each.findAliases(config).forEach(alias -> into.aliases().put(alias.getSimpleName(), name));
      if (each instanceof CreatorProperty
          && (each.isRequired() || config.isEnabled(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES))) {
        into.required().add(name);
      }
    });
    // A deserializer does not show the properties that have @JsonUnwrapped.
    config.introspect(bean.getValueType()).findProperties().stream()
        .sorted(Comparator.comparing(BeanPropertyDefinition::getName)).forEach(each -> {
          NameTransformer unwrapper = unwrapperOf(each.getPrimaryMember());
          if (unwrapper != null && depth < MAX_DEPTH
              && readerOf(each.getPrimaryType(), null) instanceof BeanDeserializerBase inner) {
            depth += MAX_DEPTH / 10; // a class may unwrap itself more than once
            addFields(into, source, inner, null, NameTransformer.chainedTransformer(names, unwrapper), place);
            depth -= MAX_DEPTH / 10;
          }
        });
  }

  private Shape cases(JavaType type, TypeDeserializer typeIds, BeanProperty field, String place) {
    if (typeIds.getTypeInclusion() == null) {
      return Shape.CUSTOM; // the subtype is deduced from the fields
    }
    String discriminator = switch (typeIds.getTypeInclusion()) {
      case PROPERTY, EXISTING_PROPERTY -> Cases.INNER_FIELD + typeIds.getPropertyName();
      case EXTERNAL_PROPERTY -> Cases.OUTER_FIELD + typeIds.getPropertyName();
      default -> typeIds.getTypeInclusion().name();
    };
    Map<String, Class<?>> subtypes = subtypesOf(type, typeIds, field);
    return named(new Source(type, Map.of(), null, typeIds), discriminator + subtypes, place, name -> {
      Map<String, Shape> cases = new TreeMap<>();
      subtypes.forEach((id, subtype) -> {
        try {
          JavaType special = reading.constructSpecializedType(type, subtype);
          cases.put(id, unmarked(special, null, field, name + "<" + id + ">"));
        } catch (IllegalArgumentException e) {
          // The subtype has other type arguments, so no value of this type has it.
        }
      });
      return new Cases(discriminator, cases);
    });
  }

  private Map<String, Class<?>> subtypesOf(JavaType type, TypeDeserializer typeIds, BeanProperty field) {
    if (SealedTypes.variantsOf(typeIds) != null) {
      return new TreeMap<>(SealedTypes.variantsOf(typeIds));
    }
    SubtypeResolver resolver = config.getSubtypeResolver();
    List<NamedType> listed = new ArrayList<>(field == null || field.getMember() == null
        ? resolver.collectAndResolveSubtypesByTypeId(config, classOf(type))
        : resolver.collectAndResolveSubtypesByTypeId(config, field.getMember(), type));
    JsonTypeInfo.Id kind = typeIds.getTypeIdResolver().getMechanism();
    boolean byClass = kind == JsonTypeInfo.Id.CLASS || kind == JsonTypeInfo.Id.MINIMAL_CLASS;
    if (byClass) {
      addPermitted(type.getRawClass(), listed);
    }
    Map<String, Class<?>> subtypes = new TreeMap<>();
    for (NamedType each : listed) {
      Class<?> subtype = each.getType();
      if (type.isTypeOrSuperTypeOf(subtype) && (subtype.isEnum() || !Modifier.isAbstract(subtype.getModifiers()))) {
        if (byClass || each.hasName()) {
          subtypes.put(byClass ? subtype.getName() : each.getName(), subtype);
        } else if (kind != JsonTypeInfo.Id.CUSTOM) { // Jackson stores the name of the class
          subtypes.put(kind == JsonTypeInfo.Id.SIMPLE_NAME ? subtype.getSimpleName()
              : subtype.getName().substring(subtype.getName().lastIndexOf('.') + 1), subtype);
        }
      }
    }
    if (typeIds.getDefaultImpl() != null && type.isTypeOrSuperTypeOf(typeIds.getDefaultImpl())) {
      subtypes.put(Cases.UNMARKED, typeIds.getDefaultImpl());
    }
    return subtypes;
  }

  private static void addPermitted(Class<?> type, List<NamedType> into) {
    if (type.isSealed() && !type.isEnum()) {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        into.add(new NamedType(permitted));
        addPermitted(permitted, into);
      }
    }
  }
}

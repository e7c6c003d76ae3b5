package io.borough.impl.exact;

import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.impl.TypeNameIdResolver;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.borough.impl.codec.AsyncKind;
import io.borough.impl.codec.JsonMappers;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;

/**
 * Finds a class within a type of which Jackson can read no value. It inspects the deserializers that Jackson builds, so
 * annotations and modules count, and it trusts every deserializer that it does not know.
 */
public final class ReadableTypes {
  private final ObjectMapper mapper;
  private final DeserializationContext reading;
  private final SerializerProvider writing;
  private final boolean written; // false where clients may write JSON that Jackson would not
  private final boolean lossless;
  private final Set<JavaType> visited = new HashSet<>();
  private final Set<JavaType> unions = new HashSet<>();

  private ReadableTypes(ObjectMapper mapper, boolean written, boolean lossless) {
    this.mapper = mapper;
    this.reading = Jackson.readingOf(mapper);
    this.writing = mapper.getSerializerProviderInstance();
    this.written = written;
    this.lossless = lossless;
  }

  /**
   * Returns whether Jackson can read a type, apart from the values in it that name their class.
   *
   * @param written whether Jackson also writes the values
   */
  public static boolean isReadable(Type type, boolean written) {
    try {
      new ReadableTypes(JsonMappers.forInspection(), written, false).check(type);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Checks that all classes within a type can be read, and pass {@link LosslessClasses}.
   *
   * @throws IllegalArgumentException with the class, which is a {@link ChangedValue} if that can be read
   */
  static void requireLossless(ObjectMapper mapper, Type type, boolean written) {
    new ReadableTypes(mapper, written, true).check(type);
  }

  private void check(Type type) {
    if (mapper.getDeserializationConfig().getProblemHandlers() != null) {
      return; // the application's handler may make any value
    }
    try {
      visit(mapper.constructType(type), null, null);
    } catch (JsonMappingException e) {
      String problem = e.getOriginalMessage();
      throw new IllegalArgumentException(problem + (!problem.contains("Key deserializer") ? ""
          : ": give the key a @JsonValue text and a @JsonCreator that reads it, or use a list of entries"), e);
    }
  }

  /** Visits the whole value or the content of a container, whose deserializer may be known. */
  private void visit(JavaType type, JsonDeserializer<?> known, BeanProperty property) throws JsonMappingException {
    JsonDeserializer<?> deserializer = known != null ? known
        : type.getValueHandler() != null ? type.getValueHandler()
        : reading.findContextualValueDeserializer(type, property);
    TypeDeserializer typeIds = type.getTypeHandler() != null ? type.getTypeHandler()
        : reading.getFactory().findTypeDeserializer(reading.getConfig(), type);
    visit(type, deserializer, typeIds == null ? null : typeIds.forProperty(property), property);
  }

  private void visit(JavaType type, JsonDeserializer<?> wrapped, TypeDeserializer typeIds, BeanProperty property)
      throws JsonMappingException {
    JsonDeserializer<?> deserializer = Jackson.unwrap(wrapped);
    if (lossless) {
      LosslessClasses.checkAnnotations(type.getRawClass());
    }
    boolean isAbstract = deserializer instanceof AbstractDeserializer && deserializer.getObjectIdReader() == null;
    if (isAbstract && (typeIds == null || hasNoSubtypes(typeIds))) {
      throw refused(type, property, "is abstract: make it sealed, or name its classes by @JsonTypeInfo and"
          + " @JsonSubTypes, or its only class by @JsonDeserialize(as = ...)");
    } else if (typeIds != null) {
      if (lossless && unions.size() < Jackson.MAX_TYPES && unions.add(type)) {
        for (JavaType variant : Jackson.variantsOf(mapper, type, typeIds)) {
          visit(variant, reading.findContextualValueDeserializer(variant, property), null, property);
        }
      }
    } else if (deserializer instanceof UnsupportedTypeDeserializer) {
      throw refused(type, property, "needs a Jackson module at DatabindCodec.mapper()");
    } else if (deserializer instanceof BeanDeserializerBase bean) {
      visitBean(bean.getValueType(), bean, property);
    } else if (deserializer instanceof ContainerDeserializerBase<?> container && type.getContentType() != null) {
      if (lossless) {
        LosslessClasses.checkContainer(mapper, type.getRawClass());
      }
      visit(type.getContentType(), container.getContentDeserializer(), property);
    } else if (deserializer instanceof ReferenceTypeDeserializer<?> && type.isReferenceType()) {
      visit(type.getContentType(), null, property);
    }
  }

  private static boolean hasNoSubtypes(TypeDeserializer typeIds) {
    return typeIds.getDefaultImpl() == null && typeIds.getTypeIdResolver() instanceof TypeNameIdResolver names
        && names.getDescForKnownTypeIds().equals(Set.of().toString());
  }

  private void visitBean(JavaType type, BeanDeserializerBase bean, BeanProperty property) throws JsonMappingException {
    ValueInstantiator creators = bean.getValueInstantiator();
    boolean fromObject = creators.canCreateUsingDefault() || creators.canCreateFromObjectWith();
    boolean delegates = creators.canCreateUsingDelegate() || creators.canCreateUsingArrayDelegate();
    boolean creatable = creators.canInstantiate() || creators.canCreateFromBigDecimal()
        || creators.canCreateFromBigInteger();
    if (lossless && fromObject && !delegates && bean instanceof BeanDeserializer plain && !type.isThrowable()
        && !visited.contains(type) && (property == null || property.getAnnotation(JsonSerialize.class) == null)) {
      JsonSerializer<?> serializer = writing.findValueSerializer(type);
      boolean isEmpty = writing.isUnknownTypeSerializer(serializer);
      if (serializer instanceof BeanSerializerBase || isEmpty) {
        LosslessClasses.checkFields(mapper, type, plain, isEmpty && !written ? null : serializer);
      }
    }
    if (written && property == null && type.isConcrete()) { // a property may have a serializer of its own
      JsonSerializer<?> serializer = writing.findValueSerializer(type);
      if (writing.isUnknownTypeSerializer(serializer)) {
        throw refused(type, null, "has no public fields or getters");
      }
      boolean takesObject = creators.canCreateUsingArrayDelegate()
          || delegates && !Proofs.isScalar(creators.getDelegateType(reading.getConfig()).getRawClass());
      creatable &= fromObject || takesObject || type.isThrowable() || !(serializer instanceof BeanSerializerBase);
    }
    if (!creatable && ClassUtil.isNonStaticInnerClass(type.getRawClass())) {
      throw refused(type, property, "is an inner class, as every class of a compact source file is without static:"
          + " declare it static, or make it a record");
    } else if (!creatable) {
      throw refused(type, property, "cannot be made from its JSON: make it a record, or mark its constructor"
          + " @JsonCreator and each parameter @JsonProperty(\"name\")");
    }
    if (fromObject && visited.size() < Jackson.MAX_TYPES && visited.add(type)) {
      for (Iterator<SettableBeanProperty> properties = bean.properties(); properties.hasNext();) {
        SettableBeanProperty each = properties.next();
        if (!each.isIgnorable() && each.getInjectableValueId() == null) {
          visit(each.getType(), each.getValueDeserializer(), each.getValueTypeDeserializer(), each);
        }
      }
    }
  }

  private static IllegalArgumentException refused(JavaType type, BeanProperty property, String why) {
    AsyncKind kind = AsyncKind.of(type.getRawClass());
    return new IllegalArgumentException(type.getRawClass().getName()
        + (property == null ? " " : ", in the field " + property.getName() + ", ")
        + (kind == null ? why : "is " + kind.noun() + ", which cannot be a part of a JSON value"));
  }
}

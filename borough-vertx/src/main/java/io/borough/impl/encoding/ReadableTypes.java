package io.borough.impl.encoding;

import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.impl.TypeNameIdResolver;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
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
final class ReadableTypes {
  private final DeserializationContext reading;
  private final SerializerProvider writing; // null where clients may write JSON that Jackson would not
  private final Set<JavaType> visited = new HashSet<>();
  private boolean hasTypeIds;

  private ReadableTypes(ObjectMapper mapper, boolean written) {
    reading = ((DefaultDeserializationContext) mapper.getDeserializationContext())
        .createDummyInstance(mapper.getDeserializationConfig());
    writing = written ? mapper.getSerializerProviderInstance() : null;
  }

  /**
   * Checks a type.
   *
   * @param written whether Jackson also writes the values
   * @return whether it has values that name their class, which are not checked
   * @throws IllegalArgumentException with the class that cannot be read
   */
  static boolean check(Type type, boolean written) {
    ObjectMapper mapper = JsonMappers.forInspection();
    if (mapper.getDeserializationConfig().getProblemHandlers() != null) {
      return false; // the application's handler may make any value
    }
    try {
      ReadableTypes types = new ReadableTypes(mapper, written);
      types.visit(mapper.constructType(type), null, null);
      return types.hasTypeIds;
    } catch (JsonMappingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    }
  }

  /** Visits the whole value or the content of a container, whose deserializer may be known. */
  private void visit(JavaType type, JsonDeserializer<?> known, BeanProperty property) throws JsonMappingException {
    JsonDeserializer<?> deserializer = known != null ? known
        : type.getValueHandler() != null ? type.getValueHandler()
        : reading.findContextualValueDeserializer(type, property);
    TypeDeserializer typeIds = type.getTypeHandler() != null ? type.getTypeHandler()
        : reading.getFactory().findTypeDeserializer(reading.getConfig(), type);
    visit(type, deserializer, typeIds, property);
  }

  private void visit(JavaType type, JsonDeserializer<?> deserializer, TypeDeserializer typeIds, BeanProperty property)
      throws JsonMappingException {
    boolean isAbstract = deserializer instanceof AbstractDeserializer && deserializer.getObjectIdReader() == null;
    if (isAbstract && (typeIds == null || hasNoSubtypes(typeIds))) {
      throw refused(type, property, "is abstract: name its classes by @JsonTypeInfo and @JsonSubTypes, or its only"
          + " class by @JsonDeserialize(as = ...)");
    } else if (typeIds != null) {
      hasTypeIds = true;
      return; // each value names its class, and some of these may be readable
    }
    if (deserializer instanceof UnsupportedTypeDeserializer) {
      throw refused(type, property, "needs a Jackson module at DatabindCodec.mapper()");
    } else if (deserializer instanceof BeanDeserializerBase bean) {
      visitBean(type, bean, property);
    } else if (deserializer instanceof ContainerDeserializerBase<?> container && type.getContentType() != null) {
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
    boolean creatable = creators.canInstantiate() || creators.canCreateFromBigDecimal()
        || creators.canCreateFromBigInteger();
    if (writing != null && property == null && type.isConcrete()) { // a property may have a serializer of its own
      JsonSerializer<?> serializer = writing.findValueSerializer(type);
      if (writing.isUnknownTypeSerializer(serializer)) {
        throw refused(type, null, "has no public fields or getters");
      }
      creatable &= fromObject || creators.canCreateUsingDelegate() || creators.canCreateUsingArrayDelegate()
          || type.isThrowable() || !(serializer instanceof BeanSerializerBase);
    }
    if (!creatable) {
      throw refused(type, property, "has neither a constructor without parameters nor a @JsonCreator");
    }
    if (fromObject && visited.add(type)) {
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

package io.borough.impl.codec;

import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.BasicDeserializerFactory;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.CollectionDeserializer;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.StringCollectionDeserializer;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import com.fasterxml.jackson.databind.deser.std.UUIDDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotationMap;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import io.borough.impl.codec.ValueShape.Component;
import io.vertx.core.json.jackson.VertxModule;
import java.io.IOException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Finds the {@link ValueShape} of a type in the deserializers that Jackson has chosen for it. A type has no shape when
 * an annotation, a module or a setting may have a say in how it is read, or when it contains itself.
 *
 * <p>Thread: one.
 */
final class ShapeInspection {
  private static final int MAX_TYPES = 500;
  private static final Set<Class<?>> IMMUTABLE = Set.of(String.class, Boolean.class, Character.class, Byte.class,
      Short.class, Integer.class, Long.class, Float.class, Double.class, BigInteger.class, BigDecimal.class,
      UUID.class);
  private static final Set<Class<?>> SCALAR_READERS =
      Set.of(StringDeserializer.class, EnumDeserializer.class, UUIDDeserializer.class);
  private static final Map<Class<?>, Supplier<Collection<Object>>> COLLECTIONS = Map.of(ArrayList.class, ArrayList::new,
      HashSet.class, LinkedCollections::newSet, LinkedHashSet.class, LinkedHashSet::new, TreeSet.class, TreeSet::new);
  private static final Map<Class<?>, Supplier<Map<Object, Object>>> MAPS = Map.of(
      LinkedHashMap.class, LinkedHashMap::new, HashMap.class, LinkedCollections::newMap, TreeMap.class, TreeMap::new);

  private final DeserializationContext context;
  private final DeserializationConfig config;
  private final Set<Class<?>> enclosing = new HashSet<>(); // the records around the inspected type
  private int typeCount;

  private ShapeInspection(DeserializationContext context) {
    this.context = context;
    this.config = context.getConfig();
  }

  /** Returns the shape of a type, or null. */
  static ValueShape of(DeserializationContext context, JavaType type) {
    ShapeInspection inspection = new ShapeInspection(context);
    try {
      return inspection.hasPlainSettings() ? inspection.shapeOf(type, context.findRootValueDeserializer(type)) : null;
    } catch (IOException | RuntimeException | LinkageError e) { // Jackson reports it when it reads the type
      return null;
    }
  }

  private boolean hasPlainSettings() {
    for (BeanDeserializerModifier modifier
        : ((BasicDeserializerFactory) context.getFactory()).getFactoryConfig().deserializerModifiers()) {
      if (!isIn(modifier, StrictScalars.class.getPackageName())
          && !isIn(modifier, "com.fasterxml.jackson.datatype.jsr310")) {
        return false;
      }
    }
    return config.getAnnotationIntrospector().allIntrospectors().stream()
        .filter(each -> !isIn(each, StoredForms.class.getPackageName())).map(Object::getClass).toList()
        .equals(List.of(JacksonAnnotationIntrospector.class))
        && config.getProblemHandlers() == null && config.getActiveView() == null && !config.useRootWrapping()
        && !config.isEnabled(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
  }

  private ValueShape shapeOf(JavaType type, JsonDeserializer<?> reader) throws IOException {
    Class<?> raw = type.getRawClass();
    if (++typeCount > MAX_TYPES || config.findTypeDeserializer(type) != null) {
      return null;
    } else if (raw.isPrimitive() || raw.isEnum() || IMMUTABLE.contains(raw)
        || raw.getPackageName().equals("java.time") && !raw.isArray()) {
      boolean standard = SCALAR_READERS.contains(reader.getClass())
          || isIn(reader, StrictScalars.class.getPackageName()) || isIn(reader, VertxModule.class.getPackageName());
      return standard ? new ValueShape.Scalar(reader) : null;
    } else if (isCustomized(raw)) {
      return null;
    } else if (raw.isRecord() && reader.getClass() == BeanDeserializer.class && enclosing.add(raw)) {
      ValueShape shape = ofRecord(raw, (BeanDeserializer) reader);
      enclosing.remove(raw);
      return shape;
    }
    boolean container = reader.getClass() == MapDeserializer.class || reader.getClass() == CollectionDeserializer.class
        || reader.getClass() == StringCollectionDeserializer.class;
    return container ? ofContainer(type, (ContainerDeserializerBase<?>) reader) : null;
  }

  private ValueShape ofContainer(JavaType type, ContainerDeserializerBase<?> reader) throws IOException {
    ValueInstantiator creator = reader.getValueInstantiator();
    boolean isLinked = creator instanceof LinkedCollections.Creator;
    if (!isLinked && !isIn(creator, "com.fasterxml.jackson.databind") || !creator.canCreateUsingDefault()
        || creator.canCreateUsingDelegate() || creator.canCreateUsingArrayDelegate()
        || creator.canCreateFromObjectWith() || !type.getRawClass().getPackageName().equals("java.util")) {
      return null;
    }
    Class<?> created = isLinked ? creator.getValueClass() : creator.createUsingDefault(context).getClass();
    JsonDeserializer<?> ofContent = reader.getContentDeserializer(); // null for the standard one of a list of text
    ValueShape content = shapeOf(type.getContentType(), ofContent == null ? StringDeserializer.instance : ofContent);
    if (content == null || isCustomized(created)) {
      return null;
    } else if (COLLECTIONS.containsKey(created)) {
      return new ValueShape.Elements(COLLECTIONS.get(created), content);
    }
    boolean hasTextKeys = MAPS.containsKey(created) && type.getKeyType().hasRawClass(String.class)
        && isIn(context.findKeyDeserializer(type.getKeyType(), null), "com.fasterxml.jackson.databind");
    return hasTextKeys ? new ValueShape.Entries(MAPS.get(created), content) : null;
  }

  private ValueShape ofRecord(Class<?> raw, BeanDeserializer reader) throws IOException {
    ValueInstantiator creator = reader.getValueInstantiator();
    if (creator.getClass() != StdValueInstantiator.class || !creator.canCreateFromObjectWith()
        || creator.canCreateUsingDelegate() || creator.canCreateUsingArrayDelegate()
        || Arrays.stream(raw.getDeclaredMethods()).anyMatch(ShapeInspection::mayAddProperty)) {
      return null;
    }
    Component[] components = new Component[creator.getWithArgsCreator().getParameterCount()];
    for (Iterator<SettableBeanProperty> all = reader.creatorProperties(); all.hasNext();) {
      SettableBeanProperty property = all.next();
      AnnotationMap annotations = property.getMember().getAllAnnotations();
      if (property.getClass() != CreatorProperty.class || annotations != null && annotations.size() > 0
          || property.hasValueTypeDeserializer() || property.isIgnorable()) {
        return null;
      }
      JsonDeserializer<?> ofValue = property.getValueDeserializer();
      ValueShape shape = shapeOf(property.getType(), ofValue);
      if (shape == null) {
        return null;
      }
      boolean nullable = !property.getType().isPrimitive() && property.getNullValueProvider() == ofValue
          && ofValue.getNullValue(context) == null;
      components[property.getCreatorIndex()] = new Component(property.getName(), shape, nullable);
    }
    return Arrays.asList(components).contains(null) ? null
        : new ValueShape.Components(creator.getWithArgsCreator(), List.of(components));
  }

  /** The JSON of such a record would be parsed in vain each time. */
  private static boolean mayAddProperty(Method method) {
    String name = method.getName();
    return method.getParameterCount() == 0 && (name.startsWith("get") || name.startsWith("is"))
        && Arrays.stream(method.getDeclaringClass().getRecordComponents()).noneMatch(own -> own.getName().equals(name))
        || method.getAnnotations().length > 0;
  }

  private boolean isCustomized(Class<?> raw) {
    return config.findConfigOverride(raw) != null || config.findMixInClassFor(raw) != null
        || config.introspectClassAnnotations(raw).getClassInfo().hasAnnotations();
  }

  private static boolean isIn(Object part, String packagePrefix) {
    return part.getClass().getName().startsWith(packagePrefix + ".");
  }
}

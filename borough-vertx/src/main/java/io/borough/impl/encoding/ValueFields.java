package io.borough.impl.encoding;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.reflect.PrivateFields;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the fields that hold a class's state: those that are neither transient nor excluded by an annotation. */
final class ValueFields extends ClassValue<List<ValueFields.StateField>> {
  /**
   * An accessible field.
   *
   * @param name with that of its class
   * @param inJson whether Jackson writes a property of this field
   */
  record StateField(Field field, String name, boolean inJson) {
    Object of(Object owner) {
      try {
        return field.get(owner);
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  static boolean isOfJdk(Class<?> type) {
    return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
  }

  @Override
  protected List<StateField> computeValue(Class<?> type) {
    if (isOfJdk(type)) {
      return List.of();
    }
    ObjectMapper mapper = JsonMappers.current();
    BeanDescription writing = mapper.getSerializationConfig().introspect(mapper.constructType(type));
    BeanDescription reading = mapper.getDeserializationConfig().introspect(writing.getType());
    Set<String> inJson = new HashSet<>();
    Set<String> ignored = new HashSet<>();
    try {
      writing.findProperties().forEach(property -> inJson.add(property.getInternalName()));
      reading.findProperties(); // collects the ignored names
      ignored.addAll(reading.getIgnoredPropertyNames());
    } catch (IllegalArgumentException | IllegalStateException e) {
      inJson.clear(); // the class is no bean, and has a serializer of its own
    }
    JsonIgnoreProperties.Value listed =
        mapper.getSerializationConfig().getDefaultPropertyIgnorals(type, writing.getClassInfo());
    ignored.addAll(listed == null ? Set.of() : listed.getIgnored());
    List<StateField> fields = new ArrayList<>();
    for (AnnotatedField each : writing.getClassInfo().fields()) { // also inherited; neither static nor synthetic
      if (!isExcluded(each) && !ignored.contains(each.getName()) && open(each.getAnnotated())) {
        fields.add(new StateField(each.getAnnotated(), type.getName() + "." + each.getName(),
            inJson.contains(each.getName())));
      }
    }
    return List.copyOf(fields);
  }

  private static boolean open(Field field) {
    boolean isOpen = field.trySetAccessible();
    if (!isOpen) {
      PrivateFields.warn(ValueFields.class, field.getDeclaringClass(), field.getName(),
          "it does not check that JSON keeps its value");
    }
    return isOpen;
  }

  private static boolean isExcluded(AnnotatedField field) {
    JsonProperty property = field.getAnnotation(JsonProperty.class);
    return field.isTransient() || isOfJdk(field.getDeclaringClass()) || field.hasAnnotation(JsonIgnore.class)
        || field.hasAnnotation(JacksonInject.class) || field.hasAnnotation(JsonBackReference.class)
        || field.getRawType().isAnnotationPresent(JsonIgnoreType.class)
        || property != null && property.access() == JsonProperty.Access.WRITE_ONLY;
  }
}

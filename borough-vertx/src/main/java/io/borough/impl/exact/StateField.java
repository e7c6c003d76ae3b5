package io.borough.impl.exact;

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
import io.borough.impl.reflect.JdkClasses;
import io.borough.impl.reflect.PrivateFields;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;

/**
 * A field that holds a part of its class's state: it is neither transient nor excluded by an annotation.
 *
 * @param name with that of its class
 * @param inJson whether Jackson writes a property of this name, or the whole object as one value
 */
record StateField(Field field, String name, boolean inJson) {
  private static final ClassValue<List<StateField>> OF_CLASS = new ClassValue<>() {
    @Override
    protected List<StateField> computeValue(Class<?> type) {
      return find(JsonMappers.current(), type);
    }
  };

  /** Returns the fields of a class whose objects have been written. Later mix-ins do not count for such a class. */
  static List<StateField> of(Class<?> type) {
    return OF_CLASS.get(type);
  }

  static List<StateField> find(ObjectMapper mapper, Class<?> type) {
    if (JdkClasses.isOfJdk(type)) {
      return List.of();
    }
    BeanDescription writing = mapper.getSerializationConfig().introspect(mapper.constructType(type));
    BeanDescription reading = mapper.getDeserializationConfig().introspect(writing.getType());
    Set<String> inJson = new HashSet<>();
    Set<String> ignored = new HashSet<>();
    try {
      writing.findProperties().forEach(property -> inJson.add(property.getInternalName()));
      if (writing.findJsonValueAccessor() != null) {
        writing.getClassInfo().fields().forEach(each -> inJson.add(each.getName()));
      }
      reading.findProperties(); // collects the ignored names
      ignored.addAll(reading.getIgnoredPropertyNames());
    } catch (IllegalArgumentException | IllegalStateException e) {
      inJson.clear(); // the class is no bean, and has a serializer of its own
    }
    JsonIgnoreProperties.Value listed =
        mapper.getSerializationConfig().getDefaultPropertyIgnorals(type, writing.getClassInfo());
    for (AnnotatedField each : writing.getClassInfo().fields()) {
      if (isHiddenByHelper(writing, each)) {
        ignored.remove(each.getName());
      }
    }
    ignored.addAll(listed == null ? Set.of() : listed.getIgnored());
    List<StateField> fields = new ArrayList<>();
    for (AnnotatedField each : writing.getClassInfo().fields()) { // also inherited; neither static nor synthetic
      if (!isExcluded(each) && !ignored.contains(each.getName())) {
        each.getAnnotated().trySetAccessible(); // only a value that must be compared needs the access
        fields.add(new StateField(each.getAnnotated(), type.getName() + "." + each.getName(),
            inJson.contains(each.getName())));
      }
    }
    return List.copyOf(fields);
  }

  /** Jackson drops a field with an ignored method of its name, also if that is not the field's getter. */
  private static boolean isHiddenByHelper(BeanDescription owner, AnnotatedField field) {
    return StreamSupport.stream(owner.getClassInfo().memberMethods().spliterator(), false)
        .filter(each -> each.hasAnnotation(JsonIgnore.class) && each.getParameterCount() == 0
            && each.getRawReturnType() != field.getRawType())
        .anyMatch(each -> each.getName().equalsIgnoreCase("get" + field.getName())
            || each.getName().equalsIgnoreCase("is" + field.getName()));
  }

  /** Returns the refusal's words for a field that is not in the JSON. */
  String loss() {
    return "is not restored from the JSON: mark it @JsonProperty, or "
        + (field.getDeclaringClass().isRecord() ? "@JsonIgnore if it may be lost" : "transient if it is a cache");
  }

  private static boolean isExcluded(AnnotatedField field) {
    JsonProperty property = field.getAnnotation(JsonProperty.class);
    return field.isTransient() || JdkClasses.isOfJdk(field.getDeclaringClass()) || field.hasAnnotation(JsonIgnore.class)
        || field.hasAnnotation(JacksonInject.class) || field.hasAnnotation(JsonBackReference.class)
        || field.getRawType().isAnnotationPresent(JsonIgnoreType.class)
        || property != null && property.access() == JsonProperty.Access.WRITE_ONLY;
  }

  /** Returns the field's value. Refuses it if its module is closed, since nothing else shows that JSON keeps it. */
  Object in(Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      Class<?> type = field.getDeclaringClass();
      throw new ChangedValue(name + " cannot be compared with its JSON: open its package, as by "
          + PrivateFields.flagToOpen(type.getModule(), type.getPackageName(), StateField.class.getModule()));
    }
  }
}

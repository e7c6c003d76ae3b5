package io.borough.impl.exact;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.borough.impl.codec.sealed.SealedTypes;
import io.borough.impl.reflect.JdkClasses;
import io.borough.impl.reflect.MemberCode;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Refuses a class of which it is certain, before there is any value, that JSON does not keep it. */
final class LosslessClasses {
  private static final String JACKSON_3 = "tools.jackson.";
  private static final String JACKSON_2 = "com.fasterxml.jackson.";

  private LosslessClasses() {}

  /** Refuses an annotation of Jackson 3, which Jackson 2 would ignore, unless its twin stands beside it. */
  static void checkAnnotations(Class<?> type) {
    for (Class<?> each = type; each != null && !JdkClasses.isOfJdk(each); each = each.getSuperclass()) {
      checkAnnotations(each.getName(), List.of(each));
      for (Field field : each.getDeclaredFields()) {
        checkAnnotations(each.getName() + "." + field.getName(), List.of(field));
      }
      for (Executable code : Stream.concat(Arrays.stream(each.getDeclaredMethods()),
          Arrays.stream(each.getDeclaredConstructors())).toList()) {
        checkAnnotations(code.toString(), List.of(code));
        checkAnnotations(code.toString(), List.of(code.getParameters()));
      }
    }
  }

  private static void checkAnnotations(String place, List<? extends AnnotatedElement> elements) {
    for (AnnotatedElement element : elements) {
      List<String> names = Arrays.stream(element.getDeclaredAnnotations()).map(Annotation::annotationType)
          .map(Class::getName).toList();
      for (String name : names) {
        String twin = name.replace(JACKSON_3, JACKSON_2);
        if (name.startsWith(JACKSON_3) && !names.contains(twin)) {
          throw new ChangedValue(place + " has @" + name + " of Jackson 3, which Borough does not follow: add @" + twin
              + ". If values are stored already, they have the form without the annotation, so remove it instead");
        }
      }
    }
  }

  /**
   * Refuses a field that no code restores from the JSON, and one that is restored from a property that none writes.
   *
   * @param writer null for an argument without any getter, which only other languages can send
   */
  static void checkFields(ObjectMapper mapper, JavaType type, BeanDeserializer reader, JsonSerializer<?> writer) {
    ValueInstantiator creators = reader.getValueInstantiator();
    List<MemberCode> reading = new ArrayList<>();
    if (creators.canCreateFromObjectWith()) {
      reading.add(codeOf(creators.getWithArgsCreator()));
    }
    reader.properties().forEachRemaining(each -> {
      if (!(each instanceof CreatorProperty) && !SealedTypes.isName(each)) {
        reading.add(codeOf(each.getMember()));
      }
    });
    BeanDescription description = mapper.getDeserializationConfig().introspect(type);
    Stream.concat(Stream.ofNullable(description.findAnySetterAccessor()), description.findProperties().stream()
            .map(BeanPropertyDefinition::getNonConstructorMutator)
            .filter(each -> each != null && each.hasAnnotation(JsonUnwrapped.class))) // which the reader does not list
        .forEach(each -> reading.add(codeOf(each)));
    List<MemberCode> writing = new ArrayList<>();
    if (writer != null) {
      writer.properties().forEachRemaining(each -> writing.add(codeOf(each.getMember())));
    }
    for (StateField field : StateField.find(mapper, type.getRawClass())) {
      String name = field.field().getName();
      boolean isGiven = reading.stream().anyMatch(code -> code.assigned().containsValue(name));
      boolean isNeverSet = !type.isRecordType() && !mayReach(reading, name) && holdsData(field.field());
      if (isGiven ? writer != null && !mayReach(writing, name) : isNeverSet) {
        throw lost(field);
      }
    }
  }

  /** Refuses a collection or a map of the application that has state beside its content. */
  static void checkContainer(ObjectMapper mapper, Class<?> type) {
    StateField.find(mapper, type).stream().filter(each -> !isContainer(each.field().getType()))
        .filter(each -> holdsData(each.field()) && isJdkContainer(type.getSuperclass())).findFirst().ifPresent(each -> {
          throw new ChangedValue(each.name() + " is lost, because the JSON of a collection has only its content: put"
              + " both into a record");
        });
  }

  private static boolean isJdkContainer(Class<?> type) {
    return type != null && JdkClasses.isOfJdk(type) && isContainer(type) && !Modifier.isAbstract(type.getModifiers());
  }

  private static ChangedValue lost(StateField field) {
    return new ChangedValue(field.name() + (field.field().getDeclaringClass().isRecord() && field.inJson()
        ? " is not what its accessor returns: return the component, and compute in another method"
        : " " + field.loss()));
  }

  private static MemberCode codeOf(AnnotatedMember annotated) {
    return MemberCode.of(annotated == null ? null : annotated.getMember());
  }

  private static boolean mayReach(List<MemberCode> members, String field) {
    return members.stream().anyMatch(code -> code.fields() == null || code.fields().contains(field));
  }

  /** A final field of another class, such as a lock or a logger, may be the same in each object: its values tell. */
  private static boolean holdsData(Field field) {
    Class<?> type = field.getType();
    return !Modifier.isFinal(field.getModifiers()) || type.isPrimitive() || type.isArray() || type.isEnum()
        || type.isRecord() || isContainer(type) || Number.class.isAssignableFrom(type)
        || Comparable.class.isAssignableFrom(type);
  }

  private static boolean isContainer(Class<?> type) {
    return Iterable.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
  }
}

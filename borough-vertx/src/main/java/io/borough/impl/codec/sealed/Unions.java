package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.BasicDeserializerFactory;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedClassResolver;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.ser.BasicSerializerFactory;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.util.Converter;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.borough.impl.reflect.JdkClasses;
import java.lang.annotation.Annotation;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Tells which sealed types are unions for a mapper, and what their variants are called. The answers take reflection, so
 * ask when a type is declared, and not for each value.
 *
 * <p>Thread: any. Needs jackson-databind.
 */
public final class Unions {
  private final ObjectMapper mapper;

  /** Creates a view of a mapper that follows its mix-ins and modules. */
  public Unions(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /** Returns whether a class is sealed and abstract, and has no form from Java, an annotation or a module. */
  public boolean isUnion(Class<?> raw) {
    if (!raw.isSealed() || isConcrete(raw) || JdkClasses.isOfJdk(raw) || Throwable.class.isAssignableFrom(raw)
        || JsonSerializable.class.isAssignableFrom(raw)) {
      return false;
    }
    JavaType type = mapper.constructType(raw);
    BeanDescription description = reading().introspectClassAnnotations(type);
    AnnotatedClass annotated = description.getClassInfo();
    return !type.isContainerType() && !hasOwnForm(annotated) && reading().getDefaultTyper(type) == null
        && annotated.getFactoryMethods().stream().noneMatch(each -> each.hasAnnotation(JsonCreator.class))
        && Stream.<Iterable<? extends Annotated>>of(annotated.memberMethods(), annotated.fields())
            .flatMap(members -> StreamSupport.stream(members.spliterator(), false))
            .noneMatch(each -> Boolean.TRUE.equals(reading().getAnnotationIntrospector().hasAsValue(each)))
        && !isOfModule(type, description);
  }

  /**
   * Returns the variants of a union by each name that is read, in the order of {@code permits}.
   *
   * @throws IllegalArgumentException with the remedy, when names clash or the variants are not all known
   */
  public Map<String, Class<?>> variantsOf(Class<?> union) {
    Map<String, Class<?>> variants = new LinkedHashMap<>();
    for (Class<?> each : permittedBy(union).toList()) {
      if (!isConcrete(each)) {
        if (!each.isSealed()) {
          throw refused(union, "permits " + each.getName() + ", whose classes are not known: make it sealed");
        }
      } else if (usesNameField(each)) {
        throw refused(union, "names its variants in the field type, which " + each.getName() + " has too: give that"
            + " field another name, as by @JsonProperty(\"kind\")");
      } else {
        for (String name : namesOf(each)) {
          Class<?> namesake = variants.put(name, each);
          if (namesake != null) {
            throw refused(union, "has two variants of the name " + name + ", " + namesake.getName() + " and "
                + each.getName() + ": give the newer one another name by @JsonTypeName");
          }
        }
      }
    }
    return variants;
  }

  /** Returns whether the objects of a class may have their name in a field, also where no union is declared. */
  public boolean isVariant(Class<?> raw) {
    return isConcrete(raw) && !raw.isEnum() && unionsOf(raw).findAny().isPresent()
        && !reading().introspectClassAnnotations(raw).getClassInfo().hasAnnotation(JsonTypeInfo.class)
        && !usesNameField(raw);
  }

  /** Returns whether a class is sealed and abstract, or permitted by another. It asks no mapper, and so is quick. */
  public static boolean mayBeNamed(Class<?> raw) {
    return !JdkClasses.isOfJdk(raw) && !raw.isEnum()
        && (raw.isSealed() && !isConcrete(raw) || sealedAbove(raw).findAny().isPresent());
  }

  /** Returns the names that are read as a variant. The first one is written. */
  List<String> namesOf(Class<?> variant) {
    List<String> listed = sealedAbove(variant).map(each -> ownAnnotation(each, JsonSubTypes.class))
        .filter(Objects::nonNull).flatMap(each -> Stream.of(each.value())).filter(each -> each.value() == variant)
        .flatMap(each -> Stream.concat(Stream.of(each.name()), Stream.of(each.names())))
        .filter(name -> !name.isEmpty()).distinct().toList();
    JsonTypeName own = ownAnnotation(variant, JsonTypeName.class);
    return !listed.isEmpty() ? listed
        : List.of(own == null || own.value().isEmpty() ? variant.getSimpleName() : own.value());
  }

  /** Returns the names that only the other variants of a variant's unions have. */
  Set<String> siblingsOf(Class<?> variant) {
    Set<String> names = new HashSet<>();
    unionsOf(variant).flatMap(Unions::permittedBy).filter(Unions::isConcrete)
        .forEach(each -> names.addAll(namesOf(each)));
    namesOf(variant).forEach(names::remove);
    return names;
  }

  /** Returns the classes below a sealed one, at any depth. */
  static Stream<Class<?>> permittedBy(Class<?> type) {
    return !type.isSealed() || type.isEnum() ? Stream.empty() : Stream.of(type.getPermittedSubclasses())
        .flatMap(each -> Stream.concat(Stream.of(each), permittedBy(each))).distinct();
  }

  static boolean isConcrete(Class<?> type) {
    return type.isEnum() || !Modifier.isAbstract(type.getModifiers());
  }

  /** Returns whether the annotations of a class or a field say how its values are written or read. */
  static boolean hasOwnForm(Annotated annotated) {
    JsonDeserialize read = annotated.getAnnotation(JsonDeserialize.class);
    JsonSerialize written = annotated.getAnnotation(JsonSerialize.class);
    return annotated.hasAnnotation(JsonTypeInfo.class)
        || read != null && isAnySet(read.using(), read.contentUsing(), read.as(), read.contentAs(), read.converter(),
            read.contentConverter(), read.builder())
        || written != null && isAnySet(written.using(), written.contentUsing(), written.converter(),
            written.contentConverter());
  }

  /** Returns whether a getter gives a property for which its class has no field, setter or parameter. */
  boolean isOnlyWritten(AnnotatedMember getter) {
    JavaType owner = mapper.constructType(getter.getDeclaringClass());
    return mapper.getSerializationConfig().introspect(owner).findProperties().stream()
        .filter(each -> each.hasGetter() && each.getGetter().getMember().equals(getter.getMember()))
        .anyMatch(written -> reading().introspect(owner).findProperties().stream()
            .noneMatch(read -> read.getName().equals(written.getName()) && read.couldDeserialize()));
  }

  DeserializationConfig reading() {
    return mapper.getDeserializationConfig();
  }

  private static boolean isAnySet(Class<?>... settings) {
    return Stream.of(settings).anyMatch(each -> each != Void.class && each != JsonDeserializer.None.class
        && each != JsonSerializer.None.class && each != Converter.None.class);
  }

  private Stream<Class<?>> unionsOf(Class<?> variant) {
    return sealedAbove(variant).filter(this::isUnion);
  }

  private static Stream<Class<?>> sealedAbove(Class<?> type) {
    return Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .filter(Class::isSealed).flatMap(each -> Stream.concat(Stream.of(each), sealedAbove(each))).distinct();
  }

  private <A extends Annotation> A ownAnnotation(Class<?> type, Class<A> annotation) {
    return AnnotatedClassResolver.resolveWithoutSuperTypes(reading(), type).getAnnotation(annotation);
  }

  private boolean usesNameField(Class<?> variant) {
    JavaType type = mapper.constructType(variant);
    return !variant.isEnum() && Stream.of(reading().introspect(type), mapper.getSerializationConfig().introspect(type))
        .anyMatch(bean -> usesNameField(bean, NameTransformer.NOP, new HashSet<>()));
  }

  private boolean usesNameField(BeanDescription bean, NameTransformer names, Set<Class<?>> visited) {
    AnnotationIntrospector annotations = reading().getAnnotationIntrospector();
    return visited.add(bean.getBeanClass()) && bean.findProperties().stream().anyMatch(property -> {
      AnnotatedMember member = property.getPrimaryMember();
      NameTransformer inner = member == null ? null : annotations.findUnwrappingNameTransformer(member);
      if (inner != null) {
        return usesNameField(reading().introspect(property.getPrimaryType()),
            NameTransformer.chainedTransformer(names, inner), visited);
      }
      List<PropertyName> aliases = member == null ? null : annotations.findPropertyAliases(member);
      return Stream.concat(Stream.of(property.getFullName()), aliases == null ? Stream.empty() : aliases.stream())
          .map(name -> names.transform(name.getSimpleName())).anyMatch(this::isNameField);
    });
  }

  private boolean isNameField(String name) {
    return mapper.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES)
        ? SealedTypes.NAME_FIELD.equalsIgnoreCase(name) : SealedTypes.NAME_FIELD.equals(name);
  }

  private boolean isOfModule(JavaType type, BeanDescription description) {
    for (Serializers each : ((BasicSerializerFactory) mapper.getSerializerFactory()).getFactoryConfig().serializers()) {
      if (each.findSerializer(mapper.getSerializationConfig(), type, description) != null) {
        return true;
      }
    }
    BasicDeserializerFactory readers = (BasicDeserializerFactory) mapper.getDeserializationContext().getFactory();
    try {
      for (Deserializers each : readers.getFactoryConfig().deserializers()) {
        if (each.findBeanDeserializer(type, reading(), description) != null) {
          return true;
        }
      }
      return !readers.mapAbstractType(reading(), type).hasRawClass(type.getRawClass());
    } catch (JsonMappingException e) {
      return true; // the module knows the type, and reports this when the type is read
    }
  }

  private static IllegalArgumentException refused(Class<?> union, String why) {
    return new IllegalArgumentException("the sealed type " + union.getName() + " " + why);
  }
}

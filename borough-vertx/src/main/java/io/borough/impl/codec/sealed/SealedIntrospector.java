package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedClassResolver;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.SubtypeResolver;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Answers for sealed types what their annotations leave open. It stands behind the mapper's own introspector. */
final class SealedIntrospector extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1L;

  private final transient Unions unions;
  private final transient Predicate<AnnotatedMember> unnamed;

  /** Takes the test whether a field holds the values of a union without their names. */
  SealedIntrospector(Unions unions, Predicate<AnnotatedMember> unnamed) {
    this.unions = unions;
    this.unnamed = unnamed;
  }

  @Override
  public TypeResolverBuilder<?> findTypeResolver(MapperConfig<?> config, AnnotatedClass annotated, JavaType type) {
    return unions.isUnion(annotated.getRawType()) ? new Builder() : null;
  }

  @Override
  public TypeResolverBuilder<?> findPropertyTypeResolver(MapperConfig<?> config, AnnotatedMember field, JavaType type) {
    return unions.isUnion(type.getRawClass()) && unnamed.test(field) ? new NoNames() : null;
  }

  @Override
  public TypeResolverBuilder<?> findPropertyContentTypeResolver(MapperConfig<?> config, AnnotatedMember field,
      JavaType container) {
    return findPropertyTypeResolver(config, field, container.getContentType());
  }

  /**
   * Returns the permitted classes that nothing lists. They get no name here, so that Jackson reads them by the name
   * that it writes for a class that is not listed, such as {@code Standing$Active}.
   */
  @Override
  public List<NamedType> findSubtypes(Annotated annotated) {
    JsonTypeInfo typeIds = annotated.getAnnotation(JsonTypeInfo.class);
    if (typeIds == null || typeIds.use() != JsonTypeInfo.Id.NAME && typeIds.use() != JsonTypeInfo.Id.SIMPLE_NAME) {
      return null;
    }
    JavaType type = VariantWriter.slotOf(annotated instanceof AnnotatedMethod setter && setter.getParameterCount() == 1
        ? setter.getParameterType(0) : annotated.getType());
    if (type == null || !type.getRawClass().isSealed()) {
      return null;
    }
    DeserializationConfig plain = unions.reading().with(new JacksonAnnotationIntrospector());
    SubtypeResolver resolver = plain.getSubtypeResolver();
    Collection<NamedType> listed = annotated instanceof AnnotatedMember field
        ? resolver.collectAndResolveSubtypesByTypeId(plain, field, type)
        : resolver.collectAndResolveSubtypesByTypeId(plain, (AnnotatedClass) annotated);
    Map<String, Class<?>> names = new HashMap<>();
    listed.stream().filter(each -> Unions.isConcrete(each.getType())).forEach(each ->
        names.put(each.hasName() ? each.getName() : nameOf(each.getType(), typeIds, plain), each.getType()));
    List<Class<?>> missing = Unions.permittedBy(type.getRawClass())
        .filter(each -> Unions.isConcrete(each) && listed.stream().noneMatch(known -> known.getType() == each))
        .toList();
    for (Class<?> each : missing) {
      Class<?> namesake = names.put(nameOf(each, typeIds, plain), each);
      if (namesake != null) {
        throw new IllegalArgumentException(each.getName() + " has the name of " + namesake.getName()
            + " in JSON: give it another name by @JsonTypeName");
      }
    }
    return missing.stream().map(NamedType::new).toList();
  }

  private static String nameOf(Class<?> type, JsonTypeInfo typeIds, MapperConfig<?> config) {
    JsonTypeName own = AnnotatedClassResolver.resolveWithoutSuperTypes(config, type).getAnnotation(JsonTypeName.class);
    return own != null && !own.value().isEmpty() ? own.value() : typeIds.use() == JsonTypeInfo.Id.SIMPLE_NAME
        ? type.getSimpleName() : type.getName().substring(type.getName().lastIndexOf('.') + 1);
  }

  private final class Builder extends StdTypeResolverBuilder {
    @Override
    public TypeSerializer buildTypeSerializer(SerializationConfig config, JavaType union, Collection<NamedType> all) {
      return new UnionWriter(namesOf(union, config), unnamed);
    }

    @Override
    public TypeDeserializer buildTypeDeserializer(DeserializationConfig config, JavaType union,
        Collection<NamedType> all) {
      return new UnionReader(union, namesOf(union, config));
    }

    private VariantNames namesOf(JavaType union, MapperConfig<?> config) {
      return new VariantNames(union, unions.variantsOf(union.getRawClass()), config);
    }
  }

  /** Builds a reader that withdraws from its field. For null, Jackson would take the reader of the class. */
  private static final class NoNames extends StdTypeResolverBuilder {
    @Override
    public TypeSerializer buildTypeSerializer(SerializationConfig config, JavaType union, Collection<NamedType> all) {
      return null;
    }

    @Override
    public TypeDeserializer buildTypeDeserializer(DeserializationConfig config, JavaType union,
        Collection<NamedType> all) {
      return new UnionReader(union, new VariantNames(union, Map.of(), config));
    }
  }
}

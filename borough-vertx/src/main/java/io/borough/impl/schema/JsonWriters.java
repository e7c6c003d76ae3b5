package io.borough.impl.schema;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import com.fasterxml.jackson.databind.ser.std.StaticListSerializerBase;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Asks Jackson how it writes types and fields. A field may be null. Needs jackson-databind. */
final class JsonWriters {
  private final SerializerProvider writing;
  private final SerializationConfig config;
  private final AnnotationIntrospector annotations;

  JsonWriters(SerializerProvider writing) {
    this.writing = writing;
    this.config = writing.getConfig();
    this.annotations = writing.getAnnotationIntrospector();
  }

  /** Returns the serializer of a field's type, or of a type within it; null if Jackson cannot write that. */
  JsonSerializer<?> of(JavaType type, BeanProperty field) {
    AnnotatedMember member = memberOf(field);
    try {
      if (member != null && (annotations.findSerializationConverter(member) != null
          || annotations.findSerializationContentConverter(member) != null)) {
        return null;
      }
      Object named = namedBy(field, type);
      return named != null ? writing.serializerInstance(member, named)
          : writing.findPrimaryPropertySerializer(bare(type), field);
    } catch (JsonMappingException e) {
      return null;
    }
  }

  /** Returns the serializer, or its class, that a field's annotations name for a type; or null. */
  Object namedBy(BeanProperty field, JavaType type) {
    AnnotatedMember member = memberOf(field);
    return member == null ? null
        : type == field.getType() ? annotations.findSerializer(member) : annotations.findContentSerializer(member);
  }

  /** The types within a container carry deserializers, which Jackson would take for serializers. */
  private JavaType bare(JavaType type) {
    return type.getContentType() == null ? type : writing.constructType(type.getRawClass());
  }

  private static AnnotatedMember memberOf(BeanProperty field) {
    return field == null ? null : field.getMember();
  }

  static boolean isCustom(JsonSerializer<?> writer) {
    return writer == null || !JsonShapes.isOfLibrary(writer.getClass()) || writer instanceof StdDelegatingSerializer;
  }

  /** Returns whether a collection, an array or a map is written as nothing but its items. */
  boolean writesItems(JsonSerializer<?> writer, JavaType type) {
    return (writer instanceof ContainerSerializer<?> || writer instanceof StaticListSerializerBase<?>)
        && typeIdsOf(type) == null;
  }

  /** Returns whether a list of one item is written as that item. */
  boolean unwrapsSingleItems(BeanProperty field) {
    return Objects.requireNonNullElse(
        formatOf(field).getFeature(JsonFormat.Feature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED),
        config.isEnabled(SerializationFeature.WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED));
  }

  JsonFormat.Value formatOf(BeanProperty field) {
    return field == null ? JsonFormat.Value.empty() : field.findPropertyFormat(config, field.getType().getRawClass());
  }

  /** Returns what writes the names of a class's subtypes, or null. */
  TypeSerializer typeIdsOf(JavaType type) {
    try {
      return writing.findTypeSerializer(bare(type));
    } catch (JsonMappingException e) {
      return null;
    }
  }

  /** Returns the type that a field is written as, which {@code @JsonSerialize(as = …)} may change. */
  JavaType typeOf(BeanPropertyWriter field) {
    try {
      return field.getMember() == null ? field.getType()
          : annotations.refineSerializationType(config, field.getMember(), field.getType());
    } catch (JsonMappingException e) {
      return field.getType();
    }
  }

  /** Returns what the annotations of a field change in a class that has a schema of its own, or "". */
  String variantOf(JavaType type, BeanProperty field) {
    JsonSerializer<?> writer = of(type, field);
    if (writer instanceof BeanSerializerBase bean && of(type, null) instanceof BeanSerializerBase plain) {
      return outlineOf(bean).equals(outlineOf(plain)) ? "" : outlineOf(bean);
    }
    JsonFormat.Value format = formatOf(field);
    return writer instanceof JsonValueSerializer && !type.isEnumType() && (format.hasShape() || format.hasPattern())
        ? format.getShape() + format.getPattern() : "";
  }

  private String outlineOf(BeanSerializerBase bean) {
    return fieldsOf(bean).stream().map(BeanPropertyWriter::getName).toList() + " " + bean.usesObjectId();
  }

  /** Returns the writers of the fields, without that of a {@code @JsonAnyGetter}. */
  List<BeanPropertyWriter> fieldsOf(BeanSerializerBase bean) {
    List<BeanPropertyWriter> fields = new ArrayList<>();
    bean.properties().forEachRemaining(each -> {
      if (each instanceof BeanPropertyWriter field
          && (field.getMember() == null || !Boolean.TRUE.equals(annotations.hasAnyGetter(field.getMember())))) {
        fields.add(field);
      }
    });
    return fields;
  }

  boolean isAlwaysWritten(BeanPropertyWriter field, JavaType owner) {
    BeanDescription bean = config.introspect(owner);
    JsonInclude.Include included = JsonInclude.Value.mergeAll(
        bean.findPropertyInclusion(config.getDefaultPropertyInclusion(owner.getRawClass())),
        config.getConfigOverride(field.getType().getRawClass()).getIncludeAsProperty(),
        field.getMember() == null ? null : annotations.findPropertyInclusion(field.getMember())).getValueInclusion();
    return annotations.findFilterId(bean.getClassInfo()) == null && switch (included) {
      case NON_NULL, NON_ABSENT -> field.getType().isPrimitive();
      case ALWAYS, USE_DEFAULTS -> !field.willSuppressNulls();
      default -> false;
    };
  }

  /** A getter may have other annotations than its setter, or than the method of a builder. */
  static boolean areAlike(BeanProperty read, BeanPropertyWriter written) {
    return read.getType().equals(written.getType()) && Stream.of(JsonFormat.class, JsonSerialize.class,
            JsonRawValue.class, JsonTypeInfo.class, JsonIdentityInfo.class, JsonIgnoreProperties.class,
            JsonIncludeProperties.class)
        .allMatch(each -> Objects.equals(read.getAnnotation(each), written.getAnnotation(each)));
  }
}

package io.borough.impl.schema;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyMetadata;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.borough.impl.schema.JsonShapes.Source;
import io.borough.impl.schema.SchemaComponents.Direction;
import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.schema.Shape.Constants;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Fields;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Ref;
import io.borough.impl.schema.Shape.Tuple;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Writes the shapes that {@link JsonShapes} finds as JSON Schema 2020-12. Shapes tell how types are read, so for a
 * result it also asks Jackson's serializers. Needs jackson-databind.
 */
final class JsonSchemas {
  private static final int MAX_UNWRAPPED = 10; // a class may unwrap itself
  private static final int MAX_TYPE_DEPTH = 10; // a generic type can contain ever larger forms of itself

  private final Map<String, Shape> types = new HashMap<>();
  private final JsonShapes shapes = new JsonShapes(types);
  private final ObjectMapper mapper = shapes.mapper();
  private final SerializerProvider writing = mapper.getSerializerProviderInstance();
  private final AnnotationIntrospector annotations = writing.getAnnotationIntrospector();
  private final SchemaComponents components;
  private final Set<String> warnings = new TreeSet<>();

  JsonSchemas(SchemaComponents components) {
    this.components = components;
  }

  /** Returns the schema of a type's values other than null. */
  JsonObject of(Type type, Direction direction) {
    return of(mapper.constructType(type), null, direction);
  }

  /** Returns one line for each type or field whose form is not known. */
  Set<String> warnings() {
    return warnings;
  }

  /** Returns a schema that also allows null. */
  static JsonObject orNull(JsonObject schema) {
    boolean formatted = schema.containsKey("format"); // some validators would apply the format to null
    if (!formatted && schema.getValue("type") instanceof String type) {
      return new JsonObject().mergeIn(schema).put("type", JsonArray.of(type, "null"));
    }
    return formatted || schema.containsKey("$ref") || schema.containsKey("anyOf")
        ? anyOf(List.of(schema, JsonObject.of("type", "null"))) : schema;
  }

  /** Returns the schema of what one of several schemas allows. */
  static JsonObject anyOf(List<JsonObject> schemas) {
    List<Object> all = new ArrayList<>();
    schemas.forEach(each -> each.getJsonArray("anyOf", JsonArray.of(each)).forEach(all::add));
    return schemas.size() == 1 ? schemas.get(0) : JsonObject.of("anyOf", new JsonArray(all));
  }

  /** Returns the schema of an array that has exactly these items. */
  static JsonObject tuple(List<JsonObject> items) {
    JsonObject array = JsonObject.of("type", "array", "minItems", items.size(), "maxItems", items.size());
    return items.isEmpty() ? array : array.put("prefixItems", new JsonArray(items));
  }

  private JsonObject of(JavaType type, BeanProperty field, Direction direction) {
    Shape shape = shapes.within(type, field);
    JsonSerializer<?> writer = writerOf(type, field);
    if (shape == Shape.CUSTOM || depthOf(type) > MAX_TYPE_DEPTH || direction == Direction.RESULT && isCustom(writer)) {
      return open(type, field);
    } else if (type.isReferenceType()) {
      return of(type.getContentType(), field, direction);
    } else if (shape instanceof Ref ref) {
      return components.refer(ref, type, direction, () -> named(ref, field, direction));
    } else if (shape instanceof Container) {
      return JsonObject.of("type", "array", "items", content(type, 0, field, direction));
    } else if (shape instanceof MapOf) {
      return JsonObject.of("type", "object", "additionalProperties", content(type, 1, field, direction));
    }
    JsonObject scalar = ScalarSchemas.of(type, isCustom(writer) ? writerOf(type, null) : writer, writing);
    return scalar != null ? scalar : open(type, field);
  }

  private static int depthOf(JavaType type) {
    return 1 + (type.isArrayType() ? depthOf(type.getContentType())
        : type.getBindings().getTypeParameters().stream().mapToInt(JsonSchemas::depthOf).max().orElse(0));
  }

  /** Returns the schema of a container's items, whose type may be one of its type arguments. */
  private JsonObject content(JavaType container, int argument, BeanProperty field, Direction direction) {
    JavaType type =
        container.isContainerType() ? container.getContentType() : container.containedTypeOrUnknown(argument);
    JsonObject schema = of(type, field, direction);
    return type.isPrimitive() || field != null && field.getMetadata().getContentNulls() == Nulls.FAIL ? schema
        : orNull(schema);
  }

  private JsonObject open(JavaType type, BeanProperty field) {
    warnings.add((field == null || field.getMember() == null ? type.getRawClass().getName()
        : field.getMember().getDeclaringClass().getName() + "." + field.getName())
        + " has a JSON form that cannot be derived, such as that of a custom serializer: its schema allows any value");
    return JsonObject.of("description", type.getRawClass().getSimpleName() + " in a form of its own");
  }

  /** Returns null for a type that Jackson cannot write. */
  private JsonSerializer<?> writerOf(JavaType type, BeanProperty field) {
    try {
      AnnotatedMember member = field == null ? null : field.getMember();
      Object named = member == null ? null : type == field.getType() ? annotations.findSerializer(member)
          : annotations.findContentSerializer(member);
      if (member != null && (annotations.findSerializationConverter(member) != null
          || annotations.findSerializationContentConverter(member) != null)) {
        return null;
      }
      // The types within a container carry deserializers, which Jackson would take for serializers.
      return named != null ? writing.serializerInstance(member, named) : writing.findPrimaryPropertySerializer(
          type.getContentType() == null ? type : mapper.constructType(type.getRawClass()), field);
    } catch (JsonMappingException e) {
      return null;
    }
  }

  private static boolean isCustom(JsonSerializer<?> writer) {
    return writer == null || !JsonShapes.isOfLibrary(writer.getClass()) || writer instanceof StdDelegatingSerializer;
  }

  private JsonObject named(Ref ref, BeanProperty field, Direction direction) {
    Source source = shapes.sourceOf(ref);
    Shape shape = types.get(ref.name());
    JsonSerializer<?> writer = writerOf(source.type(), field);
    if (source.marks() != null) {
      return cases(source, (Cases) shape, field, direction);
    } else if (direction == Direction.RESULT) {
      AnnotatedMember only = mapper.getSerializationConfig().introspect(source.type()).findJsonValueAccessor();
      if (isCustom(writer)) {
        return open(source.type(), null);
      } else if (writer instanceof ToStringSerializer) {
        return JsonObject.of("type", "string");
      } else if (writer instanceof BeanSerializerBase bean) {
        return written(bean, source, shape instanceof Tuple);
      } else if (!source.type().isEnumType()) {
        return only != null ? of(only.getType(), null, direction) : open(source.type(), null);
      }
    }
    if (source.content() != null) {
      return of(source.content(), null, direction);
    } else if (shape instanceof Constants) {
      return ScalarSchemas.ofEnum(source.type(), writer, mapper);
    } else if (shape instanceof Fields fields) {
      return read(source, fields);
    }
    return tuple(source.parts().values().stream().map(each -> field(each, direction)).toList());
  }

  private JsonObject field(BeanProperty field, Direction direction) {
    JsonObject schema = of(field.getType(), field, direction);
    return field.getType().isPrimitive() || refusesNull(field) ? schema : orNull(schema);
  }

  private static boolean refusesNull(BeanProperty field) {
    return Optional.ofNullable(field.getMetadata()).map(PropertyMetadata::getValueNulls).orElse(null) == Nulls.FAIL;
  }

  /** An argument may lack a field, unless Jackson insists on it. */
  private JsonObject read(Source source, Fields fields) {
    Map<String, Object> properties = new TreeMap<>();
    Set<String> required = new TreeSet<>(fields.required());
    source.parts().forEach((name, part) -> {
      properties.put(name, field(part, Direction.ARGUMENT));
      if (part instanceof CreatorProperty && refusesNull(part)) {
        required.add(name);
      }
    });
    return object(properties, required);
  }

  /** A result has every field, unless Jackson leaves out some of its values. */
  private JsonObject written(BeanSerializerBase bean, Source source, boolean asArray) {
    if (asArray) {
      return tuple(writersOf(bean).stream().map(each -> writtenField(each, each.getName(), source)).toList());
    } else if (bean.usesObjectId()) {
      return open(source.type(), null); // an object that occurs again is written as its id
    }
    Map<String, Object> properties = new TreeMap<>();
    Set<String> required = new TreeSet<>();
    addWritten(bean, source, NameTransformer.NOP, 0, properties);
    writersOf(bean).stream().filter(each -> !each.isUnwrapping() && isAlwaysWritten(each, source.type()))
        .map(BeanPropertyWriter::getName).filter(properties::containsKey).forEach(required::add);
    return object(properties, required);
  }

  private void addWritten(BeanSerializerBase bean, Source source, NameTransformer names, int depth,
      Map<String, Object> properties) {
    for (BeanPropertyWriter each : writersOf(bean)) {
      if (!each.isUnwrapping()) {
        String name = names.transform(each.getName());
        properties.put(name, writtenField(each, name, source));
      } else if (depth < MAX_UNWRAPPED && writerOf(each.getType(), null) instanceof BeanSerializerBase inner) {
        addWritten(inner, source, NameTransformer.chainedTransformer(names,
            annotations.findUnwrappingNameTransformer(each.getMember())), depth + 1, properties);
      }
    }
  }

  /** Prefers the field as it is read, whose type knows of the field's {@code @JsonTypeInfo}. */
  private JsonObject writtenField(BeanPropertyWriter written, String name, Source source) {
    BeanProperty read = source.parts().get(name);
    return field(read != null && read.getType().equals(written.getType()) ? read : written, Direction.RESULT);
  }

  /** Returns the writers of the fields, without that of a {@code @JsonAnyGetter}. */
  private List<BeanPropertyWriter> writersOf(BeanSerializerBase bean) {
    List<BeanPropertyWriter> writers = new ArrayList<>();
    bean.properties().forEachRemaining(each -> {
      if (each instanceof BeanPropertyWriter writer
          && (writer.getMember() == null || !Boolean.TRUE.equals(annotations.hasAnyGetter(writer.getMember())))) {
        writers.add(writer);
      }
    });
    return writers;
  }

  private boolean isAlwaysWritten(BeanPropertyWriter field, JavaType owner) {
    JsonInclude.Include included = JsonInclude.Value.mergeAll(
        mapper.getSerializationConfig().introspect(owner)
            .findPropertyInclusion(writing.getDefaultPropertyInclusion(owner.getRawClass())),
        field.findPropertyInclusion(writing.getConfig(), owner.getRawClass())).getValueInclusion();
    return !field.willSuppressNulls() || field.getType().isPrimitive()
        && (included == JsonInclude.Include.NON_NULL || included == JsonInclude.Include.NON_ABSENT);
  }

  private static JsonObject object(Map<String, Object> properties, Set<String> required) {
    JsonObject schema = JsonObject.of("type", "object", "properties", new JsonObject(properties));
    return required.isEmpty() ? schema : schema.put("required", new JsonArray(new ArrayList<>(required)));
  }

  private JsonObject cases(Source source, Cases cases, BeanProperty field, Direction direction) {
    TypeDeserializer marks = source.marks();
    JsonTypeInfo.Id kind = marks.getTypeIdResolver().getMechanism();
    boolean listed = kind == JsonTypeInfo.Id.NAME || kind == JsonTypeInfo.Id.SIMPLE_NAME
        || kind == JsonTypeInfo.Id.CLASS && source.type().getRawClass().isSealed();
    if (!listed || marks.getTypeInclusion() == JsonTypeInfo.As.EXTERNAL_PROPERTY || cases.cases().isEmpty()
        || !cases.cases().values().stream().allMatch(Ref.class::isInstance)) {
      return open(source.type(), field);
    }
    return anyOf(cases.cases().entrySet().stream().map(each -> {
      JsonObject body = named((Ref) each.getValue(), null, direction);
      return each.getKey().equals(Cases.UNMARKED) ? body : marked(body, each.getKey(), marks);
    }).toList());
  }

  private static JsonObject marked(JsonObject body, String id, TypeDeserializer marks) {
    JsonObject name = JsonObject.of("type", "string", "const", id);
    if (marks.getTypeInclusion() == JsonTypeInfo.As.WRAPPER_OBJECT) {
      return object(Map.of(id, body), Set.of(id));
    } else if (marks.getTypeInclusion() == JsonTypeInfo.As.WRAPPER_ARRAY || "array".equals(body.getValue("type"))
        || body.containsKey("enum")) {
      return tuple(List.of(name, body)); // also where a value has no fields for its name
    } else if (!body.containsKey("properties")) {
      return anyOf(List.of(object(Map.of(marks.getPropertyName(), name), Set.of(marks.getPropertyName())),
          tuple(List.of(name, body))));
    }
    body.getJsonObject("properties").put(marks.getPropertyName(), name);
    return body.put("required", new JsonArray(Stream.concat(Stream.of(marks.getPropertyName()),
        body.getJsonArray("required", new JsonArray()).stream()).distinct().toList()));
  }
}

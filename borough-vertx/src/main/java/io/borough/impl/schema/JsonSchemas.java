package io.borough.impl.schema;

import static io.borough.impl.schema.JsonWriters.isCustom;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyMetadata;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.impl.BeanAsArraySerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.RawSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import io.borough.impl.codec.fields.FieldNulls;
import io.borough.impl.codec.fields.NullRule;
import io.borough.impl.codec.sealed.SealedTypes;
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
import java.io.IOException;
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
 * result it also asks {@link JsonWriters}. Needs jackson-databind.
 */
final class JsonSchemas {
  private static final int MAX_UNWRAPPED = 10; // a class may unwrap itself
  private static final int MAX_TYPE_DEPTH = 10; // a generic type can contain ever larger forms of itself

  private final Map<String, Shape> types = new HashMap<>();
  private final JsonShapes shapes = new JsonShapes(types);
  private final ObjectMapper mapper = shapes.mapper();
  private final SerializerProvider writing = mapper.getSerializerProviderInstance();
  private final AnnotationIntrospector annotations = writing.getAnnotationIntrospector();
  private final JsonWriters writers = new JsonWriters(writing);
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
    if (!formatted && schema.getValue("type") instanceof String type && !type.equals("null")) {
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
    JsonSerializer<?> writer = writers.of(type, field);
    boolean written = direction == Direction.RESULT;
    if (written && writer instanceof RawSerializer<?>) {
      return new JsonObject();
    } else if (type.hasRawClass(Void.class)) { // a type argument that stands for no value
      return JsonObject.of("type", "null");
    } else if (shape == Shape.CUSTOM || depthOf(type) > MAX_TYPE_DEPTH || written && isCustom(writer)
        || hasUnseenTypeIds(type, field)) {
      return open(type, field);
    } else if (written && writers.namedBy(field, type) != null) {
      return writers.typeIdsOf(type) != null ? open(type, field) : scalar(type, field, writer);
    } else if (type.isReferenceType()) {
      return of(type.getContentType(), field, direction);
    } else if (shape instanceof Ref ref) {
      // A shape tells how a field is read, so a field that is only written otherwise needs another component.
      String variant = written && ref.equals(shapes.within(type, null)) ? writers.variantOf(type, field) : "";
      return components.refer(new Ref(ref.name() + variant), type, direction,
          () -> named(ref, type, field, direction));
    } else if (written && (shape instanceof Container || shape instanceof MapOf)
        && !writers.writesItems(writer, type)) {
      return open(type, field);
    } else if (shape instanceof Container) {
      JsonObject item = content(type, 0, field, direction);
      JsonObject array = JsonObject.of("type", "array", "items", item);
      return written && writers.unwrapsSingleItems(field) ? anyOf(List.of(array, item)) : array;
    } else if (shape instanceof MapOf) {
      return JsonObject.of("type", "object", "additionalProperties", content(type, 1, field, direction));
    }
    JsonObject scalar = ScalarSchemas.ofClass(type);
    return scalar != null ? scalar : scalar(type, field, isCustom(writer) ? writers.of(type, null) : writer);
  }

  private JsonObject scalar(JavaType type, BeanProperty field, JsonSerializer<?> writer) {
    JsonObject scalar = ScalarSchemas.of(type, writers.formatOf(field), writer, writing);
    return scalar != null ? scalar : open(type, field);
  }

  /** Shapes miss a field's own {@code @JsonTypeInfo} if the field is only written, or if it turns the names off. */
  private static boolean hasUnseenTypeIds(JavaType type, BeanProperty field) {
    JsonTypeInfo typeIds = field == null ? null : field.getAnnotation(JsonTypeInfo.class);
    return typeIds != null && type.getContentType() == null
        && (field instanceof BeanPropertyWriter || typeIds.use() == JsonTypeInfo.Id.NONE);
  }

  private static int depthOf(JavaType type) {
    return 1 + (type.isArrayType() ? depthOf(type.getContentType())
        : type.getBindings().getTypeParameters().stream().mapToInt(JsonSchemas::depthOf).max().orElse(0));
  }

  /** Returns the schema of a container's items, whose type may be one of its type arguments. */
  private JsonObject content(JavaType container, int argument, BeanProperty field, Direction direction) {
    JavaType type =
        container.isContainerType() ? container.getContentType() : container.containedTypeOrUnknown(argument);
    JsonObject schema = of(type, type.isPrimitive() ? null : field, direction); // a long[] ignores @JsonFormat
    return type.isPrimitive() || field != null && field.getMetadata().getContentNulls() == Nulls.FAIL ? schema
        : orNull(schema);
  }

  private JsonObject open(JavaType type, BeanProperty field) {
    warnings.add((field == null || field.getMember() == null ? type.getRawClass().getName()
        : field.getMember().getDeclaringClass().getName() + "." + field.getName())
        + " has a JSON form that cannot be derived, such as that of a custom serializer: its schema allows any value");
    return JsonObject.of("description", type.getRawClass().getSimpleName() + " in a form of its own");
  }

  private JsonObject named(Ref ref, JavaType declared, BeanProperty field, Direction direction) {
    Source source = shapes.sourceOf(ref);
    Shape shape = types.get(ref.name());
    // What is read may be the builder of the declared class.
    JavaType type = source.type().isTypeOrSubTypeOf(declared.getRawClass()) ? source.type() : declared;
    JsonSerializer<?> writer = writers.of(type, field);
    if (source.typeIds() != null) {
      return cases(ref, source, (Cases) shape, field, direction);
    } else if (direction == Direction.RESULT) {
      AnnotatedMember only = mapper.getSerializationConfig().introspect(type).findJsonValueAccessor();
      if (isCustom(writer)) {
        return open(type, null);
      } else if (writer instanceof ToStringSerializer) {
        return JsonObject.of("type", "string");
      } else if (writer instanceof BeanSerializerBase bean) {
        return written(bean, type, source, shape instanceof Tuple || bean instanceof BeanAsArraySerializer);
      } else if (!type.isEnumType()) {
        return only != null ? onlyValue(only, field) : open(type, null);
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

  /** A {@code @JsonValue} has the serializer that its accessor names, or else the format of the field that holds it. */
  private JsonObject onlyValue(AnnotatedMember only, BeanProperty holder) {
    JavaType type = only.getType();
    BeanProperty accessor =
        new BeanProperty.Std(PropertyName.construct(only.getName()), type, null, only, PropertyMetadata.STD_OPTIONAL);
    JsonFormat.Value format = writers.formatOf(holder);
    return of(type, writers.namedBy(accessor, type) != null ? accessor
        : format.hasShape() || format.hasPattern() ? holder : null, Direction.RESULT);
  }

  private JsonObject field(BeanProperty field, Direction direction) {
    JsonObject schema = of(field.getType(), field, direction);
    NullRule nulls = field.getMember() == null ? NullRule.NONE : FieldNulls.of(
        mapper.getDeserializationConfig().introspect(mapper.constructType(field.getMember().getDeclaringClass())),
        field);
    narrowItems(schema, nulls);
    return field.getType().isPrimitive() || refusesNull(field) || nulls.forbids(0) ? schema : orNull(schema);
  }

  /** Takes null from the items of a container's schema, at each level where a rule forbids it. */
  static void narrowItems(JsonObject schema, NullRule nulls) {
    JsonObject container = schema;
    for (int level = 1; container != null && !container.containsKey("properties"); level++) {
      String part = container.containsKey("items") ? "items" : "additionalProperties";
      JsonObject items = container.getValue(part) instanceof JsonObject found ? found : null;
      if (items != null && nulls.forbids(level)) {
        items = withoutNull(items);
        container.put(part, items);
      }
      container = items;
    }
  }

  /** Undoes {@link #orNull}. */
  private static JsonObject withoutNull(JsonObject schema) {
    if (schema.getValue("type") instanceof JsonArray types && types.size() == 2 && types.contains("null")) {
      return new JsonObject().mergeIn(schema).put("type", types.getValue(0));
    }
    return !schema.containsKey("anyOf") ? schema : anyOf(schema.getJsonArray("anyOf").stream()
        .map(JsonObject.class::cast).filter(each -> !"null".equals(each.getValue("type"))).toList());
  }

  private static boolean refusesNull(BeanProperty field) {
    return Optional.ofNullable(field.getMetadata()).map(PropertyMetadata::getValueNulls).orElse(null) == Nulls.FAIL;
  }

  /** An argument may lack a field, unless Jackson or Borough insists on it. */
  private JsonObject read(Source source, Fields fields) {
    Map<String, Object> properties = new TreeMap<>();
    Set<String> required = new TreeSet<>(fields.required());
    required.addAll(fields.demanded());
    source.parts().forEach((name, part) -> {
      properties.put(name, field(part, Direction.ARGUMENT));
      if (part instanceof CreatorProperty && refusesNull(part)) {
        required.add(name);
      }
    });
    return extended(object(properties, required),
        mapper.getDeserializationConfig().introspect(source.type()).findAnySetterAccessor() != null);
  }

  /** Any object allows further fields, but generators of types offer them only if the schema says so. */
  private static JsonObject extended(JsonObject object, boolean hasAnyFields) {
    return hasAnyFields ? object.put("additionalProperties", true) : object;
  }

  /** A result has every field, unless Jackson leaves out some of its values. */
  private JsonObject written(BeanSerializerBase bean, JavaType type, Source source, boolean asArray) {
    List<BeanPropertyWriter> fields = writers.fieldsOf(bean);
    if (asArray) {
      return tuple(fields.stream().map(each -> writtenField(each, each.getName(), source)).toList());
    } else if (bean.usesObjectId()) {
      return open(type, null); // an object that occurs again is written as its id
    }
    Map<String, Object> properties = new TreeMap<>();
    Set<String> required = new TreeSet<>();
    boolean hasAnyFields = addWritten(bean, source, NameTransformer.NOP, 0, properties);
    fields.stream().filter(each -> !each.isUnwrapping() && writers.isAlwaysWritten(each, type))
        .map(BeanPropertyWriter::getName).filter(properties::containsKey).forEach(required::add);
    return extended(object(properties, required), hasAnyFields);
  }

  /** Returns whether the class also writes fields that are not known. */
  private boolean addWritten(BeanSerializerBase bean, Source source, NameTransformer names, int depth,
      Map<String, Object> properties) {
    boolean hasAnyFields = writing.getConfig().introspect(writing.constructType(bean.handledType()))
        .findAnyGetter() != null;
    for (BeanPropertyWriter each : writers.fieldsOf(bean)) {
      if (!each.isUnwrapping()) {
        String name = names.transform(each.getName());
        properties.put(name, writtenField(each, name, source));
      } else if (depth < MAX_UNWRAPPED && writers.of(each.getType(), null) instanceof BeanSerializerBase inner) {
        hasAnyFields |= addWritten(inner, source, NameTransformer.chainedTransformer(names,
            annotations.findUnwrappingNameTransformer(each.getMember())), depth + 1, properties);
      } else {
        hasAnyFields = true;
      }
    }
    return hasAnyFields;
  }

  /** Prefers the field as it is read, whose type knows of the field's {@code @JsonTypeInfo}. */
  private JsonObject writtenField(BeanPropertyWriter written, String name, Source source) {
    JavaType type = writers.typeOf(written);
    if (written.getMember() != null && annotations.findNullSerializer(written.getMember()) != null) {
      return open(type, written);
    } else if (!type.equals(written.getType()) && writers.namedBy(written, written.getType()) == null) {
      return orNull(of(type, written, Direction.RESULT));
    }
    BeanProperty read = source.parts().get(name);
    return field(read != null && JsonWriters.areAlike(read, written) ? read : written, Direction.RESULT);
  }

  private static JsonObject object(Map<String, Object> properties, Set<String> required) {
    JsonObject schema = JsonObject.of("type", "object", "properties", new JsonObject(properties));
    return required.isEmpty() ? schema : schema.put("required", new JsonArray(new ArrayList<>(required)));
  }

  private JsonObject cases(Ref ref, Source source, Cases cases, BeanProperty field, Direction direction) {
    TypeDeserializer typeIds = source.typeIds();
    JsonTypeInfo.Id kind = typeIds.getTypeIdResolver().getMechanism();
    boolean listed = kind == JsonTypeInfo.Id.NAME || kind == JsonTypeInfo.Id.SIMPLE_NAME
        || kind == JsonTypeInfo.Id.CLASS && source.type().getRawClass().isSealed();
    if (!listed || typeIds.getTypeInclusion() == JsonTypeInfo.As.EXTERNAL_PROPERTY || cases.cases().isEmpty()
        || !cases.cases().values().stream().allMatch(Ref.class::isInstance)) {
      return open(source.type(), field);
    }
    if (SealedTypes.variantsOf(typeIds) != null && cases.cases().values().stream()
        .allMatch(each -> types.get(((Ref) each).name()) instanceof Fields)) {
      Map<String, JsonObject> references = new TreeMap<>();
      cases.cases().forEach((id, variant) -> references.put(id, components.referToVariant(ref, source.type(), id,
          direction, () -> subtype(id, (Ref) variant, typeIds, direction))));
      return components.oneOf(typeIds.getPropertyName(), references);
    }
    return anyOf(cases.cases().entrySet().stream()
        .map(each -> subtype(each.getKey(), (Ref) each.getValue(), typeIds, direction)).toList());
  }

  private JsonObject subtype(String id, Ref ref, TypeDeserializer typeIds, Direction direction) {
    JavaType type = shapes.sourceOf(ref).type();
    if (id.equals(Cases.UNMARKED)) {
      return named(ref, mapper.constructType(typeIds.getDefaultImpl()), null, direction);
    }
    JavaType found = typeNamed(id, typeIds);
    JsonObject body = named(ref, found != null ? found : type, null, direction);
    if (direction == Direction.RESULT && typeIds.getTypeInclusion() == JsonTypeInfo.As.EXISTING_PROPERTY
        && body.containsKey("properties") && !body.getJsonObject("properties").containsKey(typeIds.getPropertyName())) {
      return body;
    }
    // The shape of a field whose class is itself a subtype lacks the name that the base class gives it.
    TypeSerializer inherited = found == null ? writers.typeIdsOf(type) : null;
    return withTypeId(body,
        inherited == null ? id : inherited.getTypeIdResolver().idFromValueAndType(null, type.getRawClass()), typeIds);
  }

  /** Returns null for a name that Jackson does not know. */
  private JavaType typeNamed(String id, TypeDeserializer typeIds) {
    try {
      return typeIds.getTypeIdResolver().typeFromId(writing, id);
    } catch (IOException e) {
      return null;
    }
  }

  private static JsonObject withTypeId(JsonObject body, String id, TypeDeserializer typeIds) {
    JsonObject name = JsonObject.of("type", "string", "const", id);
    if (typeIds.getTypeInclusion() == JsonTypeInfo.As.WRAPPER_OBJECT) {
      return object(Map.of(id, body), Set.of(id));
    } else if (typeIds.getTypeInclusion() == JsonTypeInfo.As.WRAPPER_ARRAY || "array".equals(body.getValue("type"))
        || body.containsKey("enum")) {
      return tuple(List.of(name, body)); // also where a value has no fields for its name
    } else if (!body.containsKey("properties")) {
      return anyOf(List.of(object(Map.of(typeIds.getPropertyName(), name), Set.of(typeIds.getPropertyName())),
          tuple(List.of(name, body))));
    }
    body.getJsonObject("properties").put(typeIds.getPropertyName(), name);
    return body.put("required", new JsonArray(Stream.concat(Stream.of(typeIds.getPropertyName()),
        body.getJsonArray("required", new JsonArray()).stream()).distinct().toList()));
  }
}

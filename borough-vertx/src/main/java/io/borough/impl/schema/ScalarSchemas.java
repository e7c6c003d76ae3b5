package io.borough.impl.schema;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonBooleanFormatVisitor;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonIntegerFormatVisitor;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonNumberFormatVisitor;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonStringFormatVisitor;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.EnumSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;

/** The JSON Schemas of enums, and of the classes of Java, Vert.x and Jackson that have no parts with a type. */
final class ScalarSchemas {
  // The text of the other classes of java.time may lack the seconds, which the formats of JSON Schema require.
  private static final Map<Class<?>, String> TEXT_FORMATS =
      Map.of(Instant.class, "date-time", LocalDate.class, "date", UUID.class, "uuid", BigDecimal.class, "decimal");
  private static final Map<Class<?>, String> INTEGER_FORMATS = Map.of(Integer.class, "int32", OptionalInt.class,
      "int32", Short.class, "int32", Byte.class, "int32", Long.class, "int64", OptionalLong.class, "int64",
      Date.class, "int64");

  private ScalarSchemas() {}

  /** Returns the schema of a class that holds JSON or bytes, or null for any other. */
  static JsonObject ofClass(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (raw == Object.class || raw == JsonNode.class) {
      return new JsonObject();
    } else if (raw == JsonObject.class || raw == ObjectNode.class) {
      return anyObject();
    } else if (raw == JsonArray.class || raw == ArrayNode.class) {
      return JsonObject.of("type", "array", "items", new JsonObject());
    } else if (raw == byte[].class || raw == Buffer.class) {
      return JsonObject.of("type", "string", "contentEncoding", "base64url");
    }
    return null;
  }

  /** Returns the schema of the scalar that a serializer writes, or null for a form that is not known. */
  static JsonObject of(JavaType type, JsonFormat.Value asked, JsonSerializer<?> writer, SerializerProvider writing) {
    Class<?> raw = type.isPrimitive() ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
    String kind = writer instanceof ToStringSerializer ? "string" : kindOf(raw, writer, writing);
    if (kind == null) {
      return null;
    }
    JsonObject schema = JsonObject.of("type", kind);
    boolean usualText = kind.equals("string") && !asked.hasPattern() && asked.getShape() != JsonFormat.Shape.BINARY;
    String format = usualText ? TEXT_FORMATS.get(raw) : kind.equals("integer") ? INTEGER_FORMATS.get(raw) : null;
    if (kind.equals("number") && raw != BigDecimal.class) {
      return JsonSchemas.anyOf(List.of(schema,
          JsonObject.of("type", "string", "enum", JsonArray.of("NaN", "Infinity", "-Infinity"))));
    } else if (format == null && raw.getPackageName().equals("java.time")) {
      return schema.put("description", "A " + raw.getName());
    }
    return format == null ? schema : schema.put("format", format);
  }

  static JsonObject anyObject() {
    return JsonObject.of("type", "object", "additionalProperties", true);
  }

  static JsonObject ofEnum(JavaType type, JsonSerializer<?> writer, ObjectMapper mapper) {
    Object[] constants = type.getRawClass().getEnumConstants();
    boolean byIndex = writer instanceof EnumSerializer
        && "integer".equals(kindOf(type.getRawClass(), writer, mapper.getSerializerProviderInstance()));
    return JsonObject.of("enum", new JsonArray(IntStream.range(0, constants.length)
        .mapToObj(i -> byIndex ? i : mapper.convertValue(constants[i], Object.class)).distinct().toList()));
  }

  /** Asks the serializer, so that {@code @JsonFormat} and the settings of modules count. */
  private static String kindOf(Class<?> raw, JsonSerializer<?> writer, SerializerProvider writing) {
    if (raw == OptionalInt.class || raw == OptionalLong.class || raw == OptionalDouble.class) {
      return raw == OptionalDouble.class ? "number" : "integer";
    } else if (raw == char[].class || raw == CharSequence.class
        || raw == Instant.class && writer != null && writer.getClass().getName().startsWith("io.vertx.")) {
      return "string"; // their serializers do not tell
    }
    Kind kind = new Kind(writing);
    try {
      if (writer != null) {
        writer.acceptJsonFormatVisitor(kind, writing.constructType(raw));
      }
      return kind.name;
    } catch (JsonMappingException e) {
      return null;
    }
  }

  /** Notes which of JSON's scalars a serializer writes. */
  private static final class Kind extends JsonFormatVisitorWrapper.Base {
    private String name;

    Kind(SerializerProvider writing) {
      super(writing);
    }

    @Override
    public JsonStringFormatVisitor expectStringFormat(JavaType type) {
      return is("string");
    }

    @Override
    public JsonNumberFormatVisitor expectNumberFormat(JavaType type) {
      return is("number");
    }

    @Override
    public JsonIntegerFormatVisitor expectIntegerFormat(JavaType type) {
      return is("integer");
    }

    @Override
    public JsonBooleanFormatVisitor expectBooleanFormat(JavaType type) {
      return is("boolean");
    }

    private <T> T is(String kind) {
      name = kind;
      return null; // no visitor for details
    }
  }
}

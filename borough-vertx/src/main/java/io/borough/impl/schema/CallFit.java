package io.borough.impl.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.borough.Payload;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.schema.Shape.Constants;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Fields;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Ref;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Decides whether the code of a schema could take a call. What a schema does not show, such as the checks of a
 * constructor or the format of a date, counts as fitting. Pure.
 */
public final class CallFit {
  private static final Set<String> PRIMITIVES =
      Set.of("byte", "short", "int", "long", "float", "double", "boolean", "char");
  private static final Pattern WHOLE = Pattern.compile("(-?\\d{1,1000})(\\.0*)?");
  private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private final ActorSchema schema;

  private CallFit(ActorSchema schema) {
    this.schema = schema;
  }

  /** Returns the test whether a schema takes a call of a method, or null for a body that no service reads. */
  public static Predicate<ActorSchema> of(String method, Payload call) {
    Type[] types = new Type[Math.max(0, JsonValues.count(call.rawBody()))];
    Arrays.fill(types, JsonNode.class);
    ArrayNode arguments = JsonNodeFactory.instance.arrayNode();
    try {
      Arrays.stream(JsonValues.fromBody(call.rawBody(), types)).map(JsonNode.class::cast).forEach(arguments::add);
    } catch (IllegalArgumentException e) {
      return null;
    }
    return schema -> takes(schema, method, arguments);
  }

  /** Returns whether a schema has a method of a stored name for an array of arguments. */
  static boolean takes(ActorSchema schema, String method, JsonNode arguments) {
    return schema.methods().getOrDefault(method, List.of()).stream().anyMatch(each ->
        each.arguments().size() == arguments.size() && new CallFit(schema).fitsEach(each.arguments(), arguments));
  }

  /** Returns whether bytes are JSON that a reader certainly fails on. */
  static boolean refuses(Form reader, Buffer json) {
    JsonNode value = StoredJson.parse(json);
    return !value.isMissingNode() && !new CallFit(reader.schema()).fits(reader.shape(), value, value);
  }

  private boolean fitsEach(List<Shape> shapes, JsonNode array) {
    return array.isArray() && array.size() <= shapes.size()
        && IntStream.range(0, array.size()).allMatch(i -> fits(shapes.get(i), array.get(i), array));
  }

  private boolean fits(Shape given, JsonNode value, JsonNode parent) {
    Shape shape = schema.resolve(given);
    if (value.isNull()) {
      return !(shape instanceof Simple simple && PRIMITIVES.contains(simple.name()));
    }
    return switch (shape) {
      case Simple simple -> fitsSimple(simple.name(), value);
      case Constants constants -> constants.names().contains(value.asText())
          || constants.aliases().contains(value.asText())
          || constants.names().stream().anyMatch(name -> name.endsWith(" as " + value.asText()));
      case Container items ->
          value.isArray() && IntStream.range(0, value.size()).allMatch(i -> fits(items.item(), value.get(i), value));
      case MapOf map -> value.isObject() && value.properties().stream().allMatch(each ->
          fits(map.keys(), new TextNode(each.getKey()), value) && fits(map.values(), each.getValue(), value));
      case Fields fields -> value.isObject() && fitsFields(fields, value);
      case Tuple tuple -> fitsEach(tuple.components(), value);
      case Cases cases -> {
        Subtype subtype = subtypeOf(cases, value, parent);
        yield subtype.shape() != null && fits(subtype.shape(), subtype.content(), subtype.content());
      }
      case Ref ref -> throw new IllegalStateException("the type " + ref.name() + " is not resolved");
    };
  }

  private boolean fitsFields(Fields shape, JsonNode object) {
    Set<String> missing = new HashSet<>(shape.required());
    for (Map.Entry<String, JsonNode> each : object.properties()) {
      String field = shape.aliases().getOrDefault(each.getKey(), each.getKey());
      missing.remove(field);
      if (!fits(shape.fields().getOrDefault(field, Shape.ANY), each.getValue(), object)) {
        return false;
      }
    }
    return missing.isEmpty();
  }

  /** The content of a value that names its subtype. The shape is null when no subtype has that name. */
  record Subtype(Shape shape, JsonNode content) {}

  static Subtype subtypeOf(Cases shape, JsonNode value, JsonNode parent) {
    String discriminator = shape.discriminator();
    if (discriminator.startsWith(Cases.OUTER_FIELD)) {
      return named(shape, parent.path(discriminator.substring(Cases.OUTER_FIELD.length())).asText(), value);
    } else if (value.isArray()) { // Jackson also wraps a subtype that is no object in this way
      return named(shape, value.path(0).asText(), value.path(1));
    } else if (discriminator.startsWith(Cases.INNER_FIELD)) {
      return named(shape, value.path(discriminator.substring(Cases.INNER_FIELD.length())).asText(), value);
    }
    return value.properties().stream().map(only -> named(shape, only.getKey(), only.getValue())).findFirst()
        .orElse(new Subtype(null, value));
  }

  private static Subtype named(Cases shape, String name, JsonNode content) {
    Shape subtype = shape.cases().entrySet().stream()
        .filter(each -> each.getKey().equals(name) || name.startsWith(".") && each.getKey().endsWith(name))
        .map(Map.Entry::getValue).findFirst().orElse(shape.cases().get(Cases.UNMARKED));
    return new Subtype(subtype, content);
  }

  private static boolean fitsSimple(String type, JsonNode value) {
    return switch (type) {
      case "byte", "Byte" -> isWhole(value, Byte.SIZE);
      case "short", "Short" -> isWhole(value, Short.SIZE);
      case "int", "Integer" -> isWhole(value, Integer.SIZE);
      case "long", "Long" -> isWhole(value, Long.SIZE);
      case "BigInteger" -> isWhole(value, Integer.MAX_VALUE);
      case "float", "Float" -> value.isValueNode() && (value.isTextual() || Float.isFinite(value.floatValue()));
      case "char", "Character" -> value.asText().length() == 1;
      case "UUID" -> UUID.matcher(value.asText()).matches();
      case "String", "boolean", "Boolean", "double", "Double", "BigDecimal", "Number" -> value.isValueNode();
      default -> true;
    };
  }

  private static boolean isWhole(JsonNode value, int bits) {
    Matcher digits = WHOLE.matcher(value.asText());
    return digits.matches() && new BigInteger(digits.group(1)).bitLength() < bits;
  }
}

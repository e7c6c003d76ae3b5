package io.borough.impl.schema;

import io.borough.AddedParameter;
import io.borough.Shared;
import io.borough.impl.codec.OptionalTypes;
import io.borough.impl.codec.fields.NullRule;
import io.borough.impl.schema.SchemaComponents.Direction;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ActorCalls.ServedMethod;
import io.borough.impl.service.StreamTypes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Makes the OpenAPI document of a service. Needs jackson-databind. Thread: one that may block. */
public final class OpenApiDocument {
  private static final String JSON = "application/json";
  private static final String LINES = "application/x-ndjson";
  private static final String BYTES = "application/octet-stream";
  private static final String ERROR = "BoroughError";
  private static final String ERROR_SCHEMA = """
      {"type": "object", "required": ["code", "number", "message"], "properties": {
        "code": {"type": "string", "description": "The name of the error, or the reason of the service's refusal."},
        "number": {"type": "integer", "format": "int32", "description": "500 for a refusal of the service."},
        "message": {"type": ["string", "null"]},
        "status": {"type": "integer", "format": "int32", "description": "The status of a refusal."},
        "body": {"type": "object", "additionalProperties": true, "description": "The details of a refusal."},
        "storedBody": {"type": "string", "contentEncoding": "base64"}}}""";
  private static final String PARAMETERS = """
      {"partition": {"name": "partition", "in": "path", "required": true, "schema": {"type": "string", "minLength": 1},
        "description": "The partition's name, with each / as %2F."},
      "timeoutMs": {"name": "timeoutMs", "in": "query", "schema": {"type": "integer", "format": "int64", "minimum": 1},
        "description": "How long the gateway waits for the reply."},
      "idempotencyKey": {"name": "Idempotency-Key", "in": "header", "schema": {"type": "string", "minLength": 1},
        "description": "Calls with one key take effect once, and get the same reply."}}""";

  private final SchemaComponents components = new SchemaComponents();
  private final JsonSchemas schemas = new JsonSchemas(components);

  private OpenApiDocument() {}

  /**
   * Returns a new document.
   *
   * @param warnings is told of each type whose schema allows any value because its form is not known
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   */
  public static JsonObject of(Class<?> service, Consumer<String> warnings) {
    List<ServedMethod> methods = ActorCalls.methodsOf(service);
    OpenApiDocument document = new OpenApiDocument();
    JsonObject json = document.describe(service.getSimpleName(), methods);
    document.schemas.warnings().forEach(warnings);
    return new JsonObject(json.toBuffer()); // references are shared objects, and a copy would lose the order of maps
  }

  private JsonObject describe(String title, List<ServedMethod> methods) {
    JsonObject paths = new JsonObject();
    methods.stream().collect(Collectors.groupingBy(ServedMethod::name, TreeMap::new, Collectors.toList()))
        .forEach((name, overloads) ->
            paths.put("/partitions/{partition}/requests/" + name, JsonObject.of("post", operation(name, overloads))));
    return JsonObject.of("openapi", "3.1.0", "info", JsonObject.of("title", title, "version", "1"),
        "security", JsonArray.of(JsonObject.of("token", new JsonArray()), new JsonObject()), // if the gateway has any
        "paths", paths,
        "components", JsonObject.of("schemas", components.finish(Map.of(ERROR, new JsonObject(ERROR_SCHEMA))),
            "parameters", new JsonObject(PARAMETERS),
            "securitySchemes", JsonObject.of("token", JsonObject.of("type", "http", "scheme", "bearer"))));
  }

  private JsonObject operation(String name, List<ServedMethod> overloads) {
    JsonArray parameters = new JsonArray();
    new JsonObject(PARAMETERS).fieldNames()
        .forEach(each -> parameters.add(JsonObject.of("$ref", "#/components/parameters/" + each)));
    JsonObject operation = JsonObject.of("operationId", name, "parameters", parameters);
    if (overloads.stream().allMatch(each -> each.declaration().isAnnotationPresent(Shared.class))) {
      operation.put("description", "Only reads.");
    }
    List<JsonObject> bodies =
        overloads.stream().filter(each -> !each.arguments().isEmpty()).map(this::arguments).toList();
    if (!bodies.isEmpty()) {
      operation.put("requestBody", JsonObject.of("required", bodies.size() == overloads.size(), "content",
          content(JSON, bodies.size() == 1 ? bodies.get(0) : JsonObject.of("oneOf", new JsonArray(bodies)))));
    }
    return operation.put("responses", responses(overloads));
  }

  /** Offers null only where the interface suggests it: for an optional, nullable or added parameter. */
  private JsonObject arguments(ServedMethod method) {
    Parameter[] parameters = method.declaration().getParameters();
    List<JsonObject> items = new ArrayList<>();
    for (Type type : method.arguments()) {
      JsonObject schema = schemas.of(type, Direction.ARGUMENT);
      NullRule nulls = NullRule.of(parameters[items.size()], type);
      JsonSchemas.narrowItems(schema, nulls);
      boolean optional = OptionalTypes.includes(rawOf(type)) || nulls.isNullable()
          || parameters[items.size()].isAnnotationPresent(AddedParameter.class);
      items.add(optional ? JsonSchemas.orNull(schema) : schema);
    }
    return items.size() == 1 ? alone(items.get(0)) : JsonSchemas.tuple(items);
  }

  /** Returns the body that has one value: an object as it is, and any other value in an array. */
  private JsonObject alone(JsonObject schema) {
    List<JsonObject> alternatives = components.alternativesOf(schema);
    if (alternatives.stream().allMatch(each -> "object".equals(each.getValue("type")))) {
      return schema;
    }
    List<JsonObject> bodies = new ArrayList<>();
    for (JsonObject each : alternatives) {
      Object type = each.getValue("type") instanceof JsonArray orNull ? orNull.getValue(0) : each.getValue("type");
      if ("object".equals(type)) {
        bodies.add(new JsonObject().mergeIn(each).put("type", type));
      } else if (type == null && !each.containsKey("enum")) {
        bodies.add(ScalarSchemas.anyObject());
      }
    }
    bodies.add(JsonSchemas.tuple(List.of(schema)));
    return JsonSchemas.anyOf(bodies);
  }

  private JsonObject responses(List<ServedMethod> overloads) {
    Map<String, List<JsonObject>> bodies = new TreeMap<>();
    List<Type> results = overloads.stream().map(ServedMethod::result).distinct().toList();
    for (Type result : results) {
      if (StreamTypes.isStream(result)) {
        Type item = ((ParameterizedType) result).getActualTypeArguments()[0];
        bodies.computeIfAbsent(item == Buffer.class ? BYTES : LINES, type -> new ArrayList<>()).add(streamed(item));
      } else if (result != Void.class) {
        bodies.computeIfAbsent(JSON, type -> new ArrayList<>()).add(alone(schemas.of(result, Direction.RESULT)));
      }
    }
    JsonObject responses = new JsonObject();
    if (!bodies.isEmpty()) {
      JsonObject content = new JsonObject();
      bodies.forEach((type, each) -> content.mergeIn(content(type, JsonSchemas.anyOf(each))));
      responses.put("200", JsonObject.of("description",
          bodies.containsKey(LINES) ? "A stream with one item in each line." : "The result.", "content", content));
    }
    if (!results.stream().allMatch(result -> rawOf(result).isPrimitive())) {
      responses.put("204", JsonObject.of("description", bodies.isEmpty() ? "Done." : "The result is null or empty."));
    }
    return responses.put("default", JsonObject.of("description", "A refusal or an error.",
        "content", content(JSON, JsonObject.of("$ref", SchemaComponents.PATH + ERROR))));
  }

  private JsonObject streamed(Type item) {
    if (item == Buffer.class) {
      return JsonObject.of("type", "string", "format", "binary");
    }
    JsonObject schema = schemas.of(item, Direction.RESULT);
    return OptionalTypes.includes(rawOf(item)) ? JsonSchemas.orNull(schema) : schema;
  }

  private static JsonObject content(String type, JsonObject schema) {
    return JsonObject.of(type, JsonObject.of("schema", schema));
  }

  private static Class<?> rawOf(Type type) {
    return type instanceof ParameterizedType generic ? (Class<?>) generic.getRawType()
        : type instanceof Class<?> plain ? plain : Object[].class;
  }
}

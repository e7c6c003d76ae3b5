package io.borough.impl.client.service;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeBindings;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.borough.Shared;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.schema.OpenApiDocument;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.ActorCalls.ServedMethod;
import io.borough.impl.service.StreamTypes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The methods of a typed service as JSON, for callers without its interface. Needs jackson-databind. Thread: any. */
public final class ServiceDescription {
  private static final ClassValue<JsonObject> DESCRIPTIONS = new ClassValue<>() {
    @Override
    protected JsonObject computeValue(Class<?> service) {
      return new JsonObject().put("service", service.getSimpleName())
          .put("methods", new JsonArray(methodsOf(service).map(method -> describe(service, method)).toList()));
    }
  };

  private static final ClassValue<Buffer> DOCUMENTS = new ClassValue<>() {
    @Override
    protected Buffer computeValue(Class<?> service) {
      return openApi(service).toBuffer();
    }
  };

  private static final ClassValue<Map<String, Boolean>> SHARED = new ClassValue<>() {
    @Override
    protected Map<String, Boolean> computeValue(Class<?> service) {
      return ActorCalls.methodsOf(service).stream().collect(Collectors.toMap(ServedMethod::name,
          each -> each.declaration().isAnnotationPresent(Shared.class), Boolean::logicalAnd));
    }
  };

  private static final EscapingLog LOG = new EscapingLog(ServiceDescription.class);

  private ServiceDescription() {}

  /** Returns a new OpenAPI document of a service, and logs its warnings. Thread: one that may block. */
  public static JsonObject openApi(Class<?> service) {
    return OpenApiDocument.of(service, warning -> LOG.warn("OpenAPI of " + service.getName() + ": " + warning));
  }

  /** Returns the OpenAPI document of a deployed service, which callers share and must not change. */
  public static Future<Buffer> openApi(Vertx vertx, Class<?> service) {
    return vertx.executeBlocking(() -> DOCUMENTS.get(service), false);
  }

  /** Returns whether requests may call a method of a deployed service, and all of its overloads only read. */
  public static boolean isShared(Class<?> service, String method) {
    return SHARED.get(service).getOrDefault(method, false);
  }

  /**
   * Returns the fields {@code service} and {@code methods}, which callers share and must not change.
   *
   * @param service an interface that was deployed, and so has passed the checks of a service
   */
  public static Future<JsonObject> of(Vertx vertx, Class<?> service) {
    return vertx.executeBlocking(() -> DESCRIPTIONS.get(service), false); // the first call loads classes
  }

  /** Returns each method once, with all of its parameters. */
  private static Stream<ServedMethod> methodsOf(Class<?> service) {
    return ActorCalls.methodsOf(service).stream()
        .filter(each -> each.arguments().size() == each.declaration().getParameterCount());
  }

  private static JsonObject describe(Class<?> service, ServedMethod served) {
    Method method = served.declaration();
    TypeFactory types = TypeFactory.defaultInstance();
    TypeBindings bindings = types.constructType(service).findSuperType(method.getDeclaringClass()).getBindings();
    JsonArray parameters = new JsonArray();
    JsonArray values = new JsonArray();
    for (Parameter parameter : method.getParameters()) {
      JavaType type = types.resolveMemberType(parameter.getParameterizedType(), bindings);
      parameters.add(new JsonObject().put("name", parameter.getName()).put("type", nameOf(type)));
      values.add(ExampleValues.of(type));
    }
    JavaType returned = types.resolveMemberType(method.getGenericReturnType(), bindings);
    JavaType result = returned.hasRawClass(Future.class) ? returned.containedTypeOrUnknown(0) : returned;
    JsonObject json = new JsonObject().put("name", served.name())
        .put("read", method.isAnnotationPresent(Shared.class)).put("parameters", parameters)
        .put("returns", nameOf(result)).put("stream", StreamTypes.isStream(served.result()));
    if (!values.isEmpty()) {
      json.put("example", values.size() == 1 && values.getValue(0) instanceof JsonObject only ? only : values);
    }
    return json;
  }

  /** Returns a type as a programmer writes it, without packages and outer classes. */
  private static String nameOf(JavaType type) {
    if (type.isArrayType()) {
      return nameOf(type.getContentType()) + "[]";
    }
    String name = type.getRawClass().getSimpleName();
    return !type.hasGenericTypes() ? name : type.getBindings().getTypeParameters().stream()
        .map(ServiceDescription::nameOf).collect(Collectors.joining(", ", name + "<", ">"));
  }
}

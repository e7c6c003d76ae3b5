package io.borough.impl.client;

import io.borough.ServiceActor;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The methods of a typed service as JSON, for callers without its interface. Thread: any. */
public final class ServiceDescription {
  private static volatile Function<Class<?>, ServiceDescription> source; // keeps the reflection out of the public API

  private final Class<?> service;
  private final List<Signature> methods;
  private volatile JsonObject json; // null until somebody has asked

  /**
   * A method, with its types as they are at run time.
   *
   * @param read whether it only reads
   * @param result without the future around it
   */
  public record Signature(Method method, boolean read, List<Type> arguments, Type result) {}

  public ServiceDescription(Class<?> service, List<Signature> methods) {
    this.service = service;
    this.methods = methods;
  }

  /** Sets what describes interfaces. The class that inspects them calls this when it is loaded. */
  public static void setSource(Function<Class<?>, ServiceDescription> describer) {
    source = describer;
  }

  /**
   * Describes the service of an actor that is deployed by its class alone.
   *
   * @throws io.borough.error.RejectedException as {@link ServiceActor#serviceOf} does
   */
  public static ServiceDescription ofActor(Class<? extends ServiceActor> actor) {
    Class<?> served = ServiceActor.serviceOf(actor); // also sets the source
    return source.apply(served);
  }

  /** Returns the fields {@code service} and {@code methods}, which callers share and must not change. */
  public Future<JsonObject> get(Vertx vertx) {
    return json != null ? Future.succeededFuture(json) : vertx.executeBlocking(this::build, false); // loads classes
  }

  private JsonObject build() {
    json = new JsonObject().put("service", service.getSimpleName())
        .put("methods", new JsonArray(methods.stream().map(ServiceDescription::describe).toList()));
    return json;
  }

  private static JsonObject describe(Signature signature) {
    JsonArray parameters = new JsonArray();
    JsonArray values = new JsonArray();
    for (Type argument : signature.arguments()) {
      parameters.add(new JsonObject().put("name", signature.method().getParameters()[parameters.size()].getName())
          .put("type", nameOf(argument)));
      values.add(ExampleValues.of(argument));
    }
    JsonObject method = new JsonObject().put("name", signature.method().getName()).put("read", signature.read())
        .put("parameters", parameters).put("returns", nameOf(signature.result()))
        .put("stream", signature.result() instanceof ParameterizedType generic
            && generic.getRawType() == ReadStream.class);
    if (!values.isEmpty()) {
      method.put("example", values.size() == 1 && values.getValue(0) instanceof JsonObject only ? only : values);
    }
    return method;
  }

  /** Returns a type as a programmer writes it, without packages and outer classes. */
  private static String nameOf(Type type) {
    if (type instanceof ParameterizedType generic) {
      return Arrays.stream(generic.getActualTypeArguments()).map(ServiceDescription::nameOf)
          .collect(Collectors.joining(", ", nameOf(generic.getRawType()) + "<", ">"));
    } else if (type instanceof GenericArrayType array) {
      return nameOf(array.getGenericComponentType()) + "[]";
    }
    return type instanceof Class<?> plain ? plain.getSimpleName() : type.getTypeName();
  }
}

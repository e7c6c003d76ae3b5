package io.borough.impl.service;

import io.borough.Internal;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.error.HandlerException;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.ServiceExceptions;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

/** The serving side of a service: calls the method that a request names. Thread: that of the called object. */
public final class ServiceInvoker {
  static final String METHOD_WRITES = "METHOD_WRITES"; // callers of every version know it

  private static final Set<String> UNCALLABLE = Set.of("UNKNOWN_METHOD", "UNREADABLE_ARGUMENTS");

  private ServiceInvoker() {}

  /**
   * Calls the method that a request names. Throws nothing.
   *
   * @param read whether the method must not write
   * @param stored whether a message, a timer or a task makes the call, so that the method may be {@link Internal}
   */
  public static Future<Payload> call(ServiceInterface served, Object service, Payload request, boolean read,
      boolean stored) {
    if (!request.headers().contains(BusTypes.CALL)) {
      return call(served, service, request, read, stored, ServiceReplies::write);
    }
    Future<Payload> reply = callFromBus(served, service, request, read, stored);
    return GeneratedHandlers.existFor(served.type()) ? reply.andThen(done -> ServiceExceptions.noteAnswer(done.cause()))
        : reply;
  }

  private static Future<Payload> callFromBus(ServiceInterface served, Object service, Payload request, boolean read,
      boolean stored) {
    try {
      GeneratedCall generated = !read && asks(request, BusTypes.EXPOSED) ? generatedCall(served, request) : null;
      if (generated != null) {
        return generated.invoke(service);
      }
    } catch (HandlerException unreadable) {
      return Future.failedFuture(unreadable);
    }
    return call(served, service, request, read, stored,
        (operation, value) -> BusArguments.typed(ServiceReplies.write(operation, value), value));
  }

  private static boolean asks(Payload request, String form) {
    return request.headers().getAll(BusTypes.CALL).contains(form);
  }

  /** Returns the call that a generated handler reads, or null. */
  private static GeneratedCall generatedCall(ServiceInterface served, Payload request) {
    ProxyRefusals.problemOf(served.type()).ifPresent(problem -> { // the address's node may not know the service
      throw new HandlerException(501, "UNKNOWN_METHOD", problem);
    });
    String name = request.headers().get(ServiceActor.METHOD);
    return name == null || served.isInternal(name) ? null : served.overloadsOf(name).values().stream().distinct()
        .map(operation -> GeneratedCall.read(served.type(), operation, request)).filter(Objects::nonNull)
        .findFirst().orElse(null);
  }

  private static Future<Payload> call(ServiceInterface served, Object service, Payload request, boolean read,
      boolean stored, BiFunction<ServiceOperation, Object, Payload> reply) {
    Class<?> type = served.type();
    String name = request.headers().get(ServiceActor.METHOD);
    Map<Integer, ServiceOperation> overloads =
        name == null || !stored && served.isInternal(name) ? Map.of() : served.overloadsOf(name);
    boolean ofBus = request.headers().contains(BusTypes.CALL);
    if (overloads.isEmpty()) {
      String problem = ofBus && name == null ? " is called without an action" : " has no method " + name;
      return Future.failedFuture(new HandlerException(501, "UNKNOWN_METHOD", type.getSimpleName() + problem
          + "; the header " + (ofBus ? "action" : ServiceActor.METHOD) + " names one of "
          + served.methodNames().stream().filter(each -> !served.isInternal(each)).toList()));
    }
    ServiceOperation first = overloads.values().iterator().next();
    ServiceOperation operation;
    Object[] arguments;
    try {
      Object body = !ofBus ? request.rawBody() : BusArguments.of(request, overloads.entrySet().stream()
          .map(each -> new BusArguments.Overload(each.getValue().method(),
              List.of(each.getValue().arguments()).subList(0, each.getKey()))).toList());
      operation = overloads.size() == 1 ? first : overloads.getOrDefault(JsonValues.count(body), first);
      arguments = operation.read(body, stored);
    } catch (RuntimeException e) { // also whatever the constructor of an argument's class throws
      return Future.failedFuture(new HandlerException(400, "UNREADABLE_ARGUMENTS", type.getSimpleName() + "." + name
          + ": " + Failures.messageOfDecoding(e) + advice(request, overloads.keySet())));
    }
    if (read && !operation.shared()) {
      return Future.failedFuture(new HandlerException(400, METHOD_WRITES,
          type.getSimpleName() + "." + name + " is not marked @Shared: send the request without \"read\""));
    }
    try {
      Object returned = operation.method().invoke(service, arguments);
      Future<?> result = !operation.awaited() ? (Future<?>) returned
          : Future.succeededFuture(operation.isFluent() ? null : returned);
      return result == null ? Future.failedFuture(name + " returned a null future")
          : result.map(value -> reply.apply(operation, value));
    } catch (InvocationTargetException e) {
      return Future.failedFuture(e.getCause());
    } catch (IllegalAccessException e) {
      return Future.failedFuture(e); // cannot be: the method was made accessible
    }
  }

  /** Makes an attempt of a task. A result without a JSON form ends the task, because the method has had its effect. */
  public static Future<Payload> callTask(ServiceInterface served, Object implementation, Payload input) {
    return call(served, implementation, input, false, true, (operation, value) -> {
      try {
        return ServiceReplies.write(operation, value);
      } catch (RuntimeException e) { // whatever Jackson or a method of the result throws
        throw new HandlerException(500, TaskResult.UNUSABLE_RESULT, Failures.messageOf(e));
      }
    }).recover(cause -> Future.failedFuture(cause instanceof HandlerException own && UNCALLABLE.contains(own.reason())
        ? new IllegalArgumentException(own.getMessage()) : cause)); // is tried again: other code may have started it
  }

  /** Returns what a caller without the interface has to know of a body that does not have the arguments. */
  private static String advice(Payload request, Set<Integer> counts) {
    Object body = request.rawBody();
    if (body instanceof JsonText || body instanceof JsonObject || body instanceof JsonArray
        || request.headers().contains(BusTypes.CALL)) {
      return counts.size() > 1 ? "; its overloads take " + counts + " values" : "";
    }
    return "; the arguments are a JSON object or array, over HTTP of at most 1 MiB, with the content type"
        + " application/json, and the request has the content type " + request.headers().get(HttpHeaders.CONTENT_TYPE);
  }
}

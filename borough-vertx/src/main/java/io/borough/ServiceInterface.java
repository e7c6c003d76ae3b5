package io.borough;

import io.borough.codec.JsonValues;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.streams.ReadStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The methods of a service's interface as requests: the header {@link ServiceActor#METHOD} names the method, the body
 * is JSON with the arguments, and the reply's body is JSON with the result.
 *
 * <p>Thread: any.
 */
final class ServiceInterface {
  private static final String STREAM = "body"; // over HTTP the response's body

  private static final ClassValue<ServiceInterface> INTERFACES = new ClassValue<>() {
    @Override
    protected ServiceInterface computeValue(Class<?> type) {
      return new ServiceInterface(type);
    }
  };

  private static final String METHOD_WRITES = "METHOD_WRITES"; // callers of every version know it

  private final Class<?> type;
  private final Map<String, Operation> operations = new TreeMap<>();

  /** Sends requests: a node, or a turn. */
  interface Sender {
    Future<Payload> request(String partition, Payload request, RequestOptions options);
  }

  private record Operation(Method method, boolean shared, Type[] arguments, Type result) {
    boolean streams() {
      return raw(result) == ReadStream.class;
    }

    /** Returns the type of a stream's items. */
    Type item() {
      return ((ParameterizedType) result).getActualTypeArguments()[0];
    }
  }

  private ServiceInterface(Class<?> type) {
    this.type = type;
    if (!type.isInterface()) {
      throw refused("is not an interface");
    } else if (type.getTypeParameters().length > 0) {
      throw refused("has type parameters");
    }
    for (Method method : type.getMethods()) {
      if (Modifier.isAbstract(method.getModifiers())) {
        add(method);
      }
    }
    if (operations.isEmpty()) {
      throw refused("has no methods");
    }
  }

  /**
   * Returns the operations of an interface.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it cannot be served
   */
  static ServiceInterface of(Class<?> type) {
    if (type == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the service's interface is null");
    }
    return INTERFACES.get(type);
  }

  Class<?> type() {
    return type;
  }

  /**
   * Returns the operations of the only interface of an actor's class that can be a service. Others, such as {@link
   * AutoCloseable}, do not count.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when there is none, or more than one
   */
  static ServiceInterface ofActor(Class<? extends ServiceActor> actor) {
    Set<Class<?>> found = new LinkedHashSet<>();
    for (Class<?> each = actor; each != ServiceActor.class; each = each.getSuperclass()) {
      found.addAll(List.of(each.getInterfaces()));
    }
    List<ServiceInterface> services = new ArrayList<>();
    List<String> refusals = new ArrayList<>();
    for (Class<?> each : found) {
      try {
        services.add(of(each));
      } catch (RejectedException e) {
        refusals.add(e.getMessage());
      }
    }
    if (services.size() != 1) {
      throw ErrorCode.INVALID_ARGUMENT.failure(actor.getName() + " implements " + services.size()
          + " interfaces that can be services: " + (services.isEmpty() ? String.join("; ", refusals)
              : "deployService names the one that it serves"));
    }
    return services.get(0);
  }

  private void add(Method method) {
    String name = method.getName();
    if (!(method.getGenericReturnType() instanceof ParameterizedType future) || future.getRawType() != Future.class) {
      throw refused("has a method that does not return a Future of its result: " + name);
    }
    Type result = future.getActualTypeArguments()[0];
    for (Type each : method.getGenericParameterTypes()) {
      checkConcrete(each, name);
    }
    checkConcrete(result, name);
    checkStreams(method, result);
    try {
      method.setAccessible(true);
    } catch (RuntimeException e) { // a module that does not open its package
      throw refused("cannot be called: " + e.getMessage());
    }
    Operation former = operations.put(name, new Operation(method,
        method.isAnnotationPresent(Shared.class), method.getGenericParameterTypes(), result));
    if (former != null) {
      throw refused("has two methods of one name: " + name);
    }
  }

  private void checkConcrete(Type each, String method) {
    if (each instanceof ParameterizedType generic) {
      for (Type argument : generic.getActualTypeArguments()) {
        checkConcrete(argument, method);
      }
    } else if (!(each instanceof Class<?>)) {
      throw refused("has a method with a type that is not known at run time, " + each + ": " + method);
    }
  }

  private void checkStreams(Method method, Type result) {
    for (Class<?> each : method.getParameterTypes()) {
      if (ReadStream.class.isAssignableFrom(each)) {
        throw refused("has a method that takes a stream: " + method.getName());
      }
    }
    if (result == ReadStream.class) {
      throw refused("has a method whose stream has no element type: " + method.getName());
    }
  }

  private static Type raw(Type type) {
    return type instanceof ParameterizedType generic ? generic.getRawType() : type;
  }

  private RuntimeException refused(String why) {
    return ErrorCode.INVALID_ARGUMENT.failure(type.getName() + " cannot be a service: it " + why);
  }

  /**
   * Calls the method that a request names. Throws nothing.
   *
   * @param read whether the method must not write
   */
  Future<Payload> call(Object service, Payload request, boolean read) {
    String name = request.headers().get(ServiceActor.METHOD);
    Operation operation = name == null ? null : operations.get(name);
    if (operation == null) {
      return Future.failedFuture(new HandlerException(501, "UNKNOWN_METHOD", type.getSimpleName() + " has no method "
          + name + "; the header " + ServiceActor.METHOD + " names one of " + operations.keySet()));
    }
    if (read && !operation.shared()) {
      return Future.failedFuture(new HandlerException(400, METHOD_WRITES,
          type.getSimpleName() + "." + name + " is not marked @Shared: send the request without \"read\""));
    }
    Object[] arguments;
    try {
      arguments = JsonValues.fromBody(request.body(), operation.arguments());
    } catch (RuntimeException e) { // also whatever the constructor of an argument's class throws
      return Future.failedFuture(new HandlerException(400, "UNREADABLE_ARGUMENTS",
          type.getSimpleName() + "." + name + ": " + Failures.messageOf(e)));
    }
    try {
      Future<?> result = (Future<?>) operation.method().invoke(service, arguments);
      return result == null ? Future.failedFuture(name + " returned a null future")
          : result.map(value -> reply(operation, value));
    } catch (InvocationTargetException e) {
      return Future.failedFuture(e.getCause());
    } catch (IllegalAccessException e) {
      return Future.failedFuture(e); // cannot be: the method was made accessible
    }
  }

  @SuppressWarnings("unchecked") // the interface says that it is a stream of Buffers
  private static Payload reply(Operation operation, Object value) {
    if (!operation.streams() || value == null) {
      return Payload.of(JsonValues.toBody(value, operation.result()));
    } else if (operation.item() == Buffer.class) {
      return Payload.of(null).stream(STREAM, (ReadStream<Buffer>) value);
    }
    Payload reply = Payload.of(null).stream(STREAM, JsonLines.write((ReadStream<?>) value, operation.item()));
    reply.headers().set(HttpHeaders.CONTENT_TYPE, JsonLines.CONTENT_TYPE);
    return reply;
  }

  /** Returns an object whose methods send requests to a partition. */
  Object proxy(Sender sender, String partition, RequestOptions options) {
    RequestOptions copy = new RequestOptions(options);
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.getDeclaringClass() == Object.class) {
        return switch (method.getName()) {
          case "equals" -> proxy == arguments[0];
          case "hashCode" -> System.identityHashCode(proxy);
          default -> type.getSimpleName() + " of partition " + partition;
        };
      }
      return method.isDefault() ? callDefault(proxy, method, arguments)
          : send(sender, partition, copy, operations.get(method.getName()), arguments);
    };
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  /** Calls a default method also of an interface that is not public, which {@link InvocationHandler} refuses. */
  private static Object callDefault(Object proxy, Method method, Object[] arguments) throws Throwable {
    Class<?> declaring = method.getDeclaringClass();
    return MethodHandles.privateLookupIn(declaring, MethodHandles.lookup()).unreflectSpecial(method, declaring)
        .bindTo(proxy).invokeWithArguments(arguments == null ? new Object[0] : arguments);
  }

  private static Future<?> send(Sender sender, String partition, RequestOptions options, Operation operation,
      Object[] arguments) {
    Payload request;
    try {
      request = Payload.of(JsonValues.toBody(arguments, operation.arguments()));
    } catch (RuntimeException e) { // whatever Jackson or an argument's method throws
      return Future.failedFuture(ErrorCode.INVALID_ARGUMENT.failure(
          "the arguments of " + operation.method().getName() + " have no JSON form: " + Failures.messageOf(e), e));
    }
    request.headers().set(ServiceActor.METHOD, operation.method().getName());
    Future<Payload> reply = operation.shared()
        ? sender.request(partition, request, new RequestOptions(options).setRead(true)).recover(
            cause -> answersNoRead(cause) ? sender.request(partition, request, options) : Future.failedFuture(cause))
        : sender.request(partition, request, options);
    return reply.map(answer -> operation.streams() ? stream(operation, answer.stream(STREAM))
        : result(operation, answer.body()));
  }

  /** Returns whether the method has not been called, because it is not shared in the version that the node has. */
  private static boolean answersNoRead(Throwable cause) {
    return cause instanceof HandlerException refusal
        && (refusal.reason().equals(METHOD_WRITES) || refusal.reason().equals(ErrorCode.UNSUPPORTED.name()));
  }

  private static ReadStream<?> stream(Operation operation, ReadStream<Buffer> bytes) {
    return bytes == null || operation.item() == Buffer.class ? bytes
        : JsonLines.read(bytes, operation.item(), operation.method().getName());
  }

  private static Object result(Operation operation, Object body) {
    if (body == null) {
      return null;
    }
    try {
      return JsonValues.fromBody(body, operation.result())[0];
    } catch (RuntimeException e) { // the call has taken effect
      throw ErrorCode.INTERNAL.failure(
          "the result of " + operation.method().getName() + " cannot be read: " + Failures.messageOf(e), e);
    }
  }
}

package io.borough.impl.service;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.error.Failures;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The calling side of a service: objects of its interface whose methods send or record calls. Thread: any. */
public final class ServiceProxies {
  /** Sends requests: a node, or a turn. */
  public interface Sender {
    Future<Payload> request(String partition, Payload request, RequestOptions options);
  }

  /** The default methods of each interface, each with a receiver and an array as parameters. Finding one is slow. */
  private static final ClassValue<Map<Method, MethodHandle>> DEFAULTS = new ClassValue<>() {
    @Override
    protected Map<Method, MethodHandle> computeValue(Class<?> type) {
      return new ConcurrentHashMap<>(2);
    }
  };

  private ServiceProxies() {}

  /** Returns an object whose methods send requests to a partition. */
  public static Object sending(ServiceInterface served, Sender sender, String partition, RequestOptions options) {
    RequestOptions copy = new RequestOptions(options);
    return proxy(served, () -> served.type().getSimpleName() + " of partition " + partition, true,
        (operation, arguments) -> {
          Supplier<Payload> request = () -> operation.request(arguments, 0);
          return !operation.awaited() ? send(served, sender, partition, copy, operation, request)
              : AwaitedCalls.await(served.type().getSimpleName() + "." + operation.method().getName(),
                  () -> send(served, sender, partition, copy, operation, request).map(Object.class::cast));
        });
  }

  /** Returns an object whose methods pass their arguments to a function, and return its result. */
  public static Object recording(ServiceInterface served, BiFunction<Method, Object[], Object> record) {
    return proxy(served, () -> "a call of " + served.type().getSimpleName() + " for later", false,
        (operation, arguments) -> record.apply(operation.method(), arguments));
  }

  /** With {@code chains}, a fluent method returns the object itself. */
  private static Object proxy(ServiceInterface served, Supplier<String> description, boolean chains,
      BiFunction<ServiceOperation, Object[], Object> call) {
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.getDeclaringClass() == Object.class) {
        return switch (method.getName()) {
          case "equals" -> proxy == arguments[0];
          case "hashCode" -> System.identityHashCode(proxy);
          default -> description.get();
        };
      }
      if (method.isDefault()) {
        return callDefault(proxy, method, arguments);
      }
      ServiceOperation operation = served.operationOf(method);
      Object result = call.apply(operation, arguments);
      return chains && operation.isFluent() ? proxy : result;
    };
    return served.newProxy(handler);
  }

  /** Calls a default method also of an interface that is not public, which {@link InvocationHandler} refuses. */
  private static Object callDefault(Object proxy, Method method, Object[] arguments) throws Throwable {
    Class<?> declaring = method.getDeclaringClass();
    MethodHandle handle = DEFAULTS.get(declaring).get(method);
    if (handle == null) {
      handle = MethodHandles.privateLookupIn(declaring, MethodHandles.lookup()).unreflectSpecial(method, declaring)
          .asFixedArity().asSpreader(Object[].class, method.getParameterCount())
          .asType(MethodType.methodType(Object.class, Object.class, Object[].class));
      DEFAULTS.get(declaring).put(method, handle);
    }
    Object[] all = arguments == null ? new Object[0] : arguments;
    return (Object) handle.invokeExact(proxy, all);
  }

  /** Sends a call, and does not wait for it. Nobody may change the options afterwards. */
  public static Future<?> send(ServiceInterface served, Sender sender, String partition, RequestOptions options,
      ServiceOperation operation, Supplier<Payload> encoder) {
    Payload request;
    try {
      served.checkResult(operation); // the call would take effect, and its outcome would stay unknown
      request = encoder.get();
    } catch (RejectedException e) {
      return failed(served, operation, partition, e);
    }
    Future<Payload> reply = operation.shared()
        ? sender.request(partition, request, new RequestOptions(options).setRead(true)).recover(
            cause -> answersNoRead(cause) ? sender.request(partition, request, options) : Future.failedFuture(cause))
        : sender.request(partition, request, options);
    return reply.compose(answer -> {
      try {
        return Future.succeededFuture(ServiceReplies.read(operation, answer));
      } catch (BoroughException e) {
        return failed(served, operation, partition, e);
      }
    }, cause -> failed(served, operation, partition, cause));
  }

  private static Future<Object> failed(ServiceInterface served, ServiceOperation operation, String partition,
      Throwable cause) {
    return Future.failedFuture(cause instanceof BoroughException failure ? Failures.metIn(
        served.type().getSimpleName() + "." + operation.method().getName() + " of partition " + partition, failure)
        : cause);
  }

  /** Returns whether the method has not been called, because it is not shared in the version that the node has. */
  public static boolean answersNoRead(Throwable cause) {
    return cause instanceof HandlerException refusal && (refusal.reason().equals(ServiceInvoker.METHOD_WRITES)
        || refusal.reason().equals(ErrorCode.UNSUPPORTED.name()));
  }
}

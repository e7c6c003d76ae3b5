package io.borough.impl.service;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Finds the handlers that vertx-service-proxy has generated for an interface and its parents. Thread: any. */
final class GeneratedHandlers {
  private static final ClassValue<List<Generated>> HANDLERS = new ClassValue<>() {
    @Override
    protected List<Generated> computeValue(Class<?> type) {
      return Stream.concat(ownOf(type), Arrays.stream(type.getInterfaces()).flatMap(parent -> get(parent).stream()))
          .toList();
    }
  };

  /** A {@code @ProxyGen} interface, with the constructor of its handler. */
  record Generated(Class<?> type, Constructor<?> constructor) {
    /** Returns a new handler, whose service is a function. */
    @SuppressWarnings("unchecked") // every generated handler is a ProxyHandler
    Handler<Message<JsonObject>> handler(Vertx vertx, InvocationHandler service) {
      try {
        return (Handler<Message<JsonObject>>) constructor.newInstance(vertx,
            Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, service));
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(constructor.getName() + " cannot be created", e);
      }
    }
  }

  private GeneratedHandlers() {}

  private static Stream<Generated> ownOf(Class<?> type) {
    try {
      return Stream.of(new Generated(type, Class.forName(type.getName() + "VertxProxyHandler", false,
          type.getClassLoader()).getConstructor(Vertx.class, type)));
    } catch (ReflectiveOperationException | LinkageError none) {
      return Stream.empty();
    }
  }

  /** Returns whether a generated proxy sends the calls of a method. It leaves out those with {@code @GenIgnore}. */
  static boolean isSentByProxy(Class<?> service, Method method) {
    Generated generated = of(service, method);
    try {
      return generated != null && !Class.forName(generated.type.getName() + "VertxEBProxy", false,
          generated.type.getClassLoader()).getMethod(method.getName(), method.getParameterTypes()).isDefault();
    } catch (ReflectiveOperationException | LinkageError none) {
      return false;
    }
  }

  /** Returns whether an interface or one of its parents has a handler. */
  static boolean existFor(Class<?> service) {
    return !HANDLERS.get(service).isEmpty();
  }

  /** Returns the handler of an interface or of a parent that has a method, or null. */
  static Generated of(Class<?> service, Method method) {
    return HANDLERS.get(service).stream().filter(each -> Arrays.stream(each.type.getMethods()).anyMatch(own ->
        own.getName().equals(method.getName()) && Arrays.equals(own.getParameterTypes(), method.getParameterTypes())))
        .findFirst().orElse(null);
  }
}

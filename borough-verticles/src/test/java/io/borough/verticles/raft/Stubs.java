package io.borough.verticles.raft;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.Function;

/** Implements a few methods of a library's large interface. */
public final class Stubs {
  private Stubs() {}

  /**
   * Returns an object whose other methods have their default, or throw.
   *
   * @param methods by name; each returns the result for the arguments
   */
  public static <T> T stub(Class<T> type, Map<String, Function<Object[], Object>> methods) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
      if (methods.containsKey(method.getName())) {
        return methods.get(method.getName()).apply(arguments);
      } else if (method.isDefault()) {
        return InvocationHandler.invokeDefault(self, method, arguments);
      }
      return switch (method.getName()) {
        case "hashCode" -> System.identityHashCode(self);
        case "equals" -> self == arguments[0];
        case "toString" -> type.getSimpleName();
        default -> throw new AssertionError("not stubbed: " + method);
      };
    }));
  }
}

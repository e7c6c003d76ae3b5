package io.borough.cluster;

import io.borough.Borough;
import io.borough.Partition;
import java.lang.reflect.Proxy;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** A real node or client, of whose partitions one method is slow. */
final class Slowed {
  private Slowed() {}

  /** Returns a Borough that passes each result of a method of its partitions through {@code delay}. */
  static <T> Borough of(Borough borough, String method, Class<T> result, UnaryOperator<T> delay) {
    return proxy(Borough.class, borough, (called, returned) -> returned instanceof Partition partition
        ? proxy(Partition.class, partition, (name, value) -> name.equals(method) ? delay.apply(result.cast(value))
            : value)
        : returned);
  }

  private static <T> T proxy(Class<T> type, T target, BiFunction<String, Object, Object> after) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
        (self, method, arguments) -> after.apply(method.getName(), method.invoke(target, arguments))));
  }
}

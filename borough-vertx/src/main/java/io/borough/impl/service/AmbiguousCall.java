package io.borough.impl.service;

import io.borough.ReadTurn;
import io.borough.options.RequestOptions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Stands for a call where the code that uses it may belong to another principal's call. It does all that the call does,
 * but neither tells its principal nor passes it on.
 *
 * <p>Thread: the actor's.
 */
record AmbiguousCall(ReadTurn call) implements InvocationHandler {
  private static final Set<String> WITH_PRINCIPAL = Set.of("principal", "request", "service", "call", "run");

  /** All of them, because values and tables use interfaces of the node. */
  private static final ClassValue<Class<?>[]> INTERFACES = new ClassValue<>() {
    @Override
    protected Class<?>[] computeValue(Class<?> type) {
      return Stream.concat(Stream.<Class<?>>of(ReadTurn.class),
              Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                  .flatMap(each -> Stream.of(each.getInterfaces())))
          .filter(each -> Modifier.isPublic(each.getModifiers())).distinct().toArray(Class<?>[]::new);
    }
  };

  static ReadTurn of(ReadTurn call) {
    return (ReadTurn) Proxy.newProxyInstance(call.getClass().getClassLoader(), INTERFACES.get(call.getClass()),
        new AmbiguousCall(call));
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    if (WITH_PRINCIPAL.contains(method.getName()) && !namesPrincipal(arguments)) {
      throw new IllegalStateException("the principal is ambiguous here, because " + call.partition() + " has had calls"
          + " of several, and a future that they share continues on the context of one: take state() or turn() at the"
          + " method's start, and use that");
    }
    try {
      return method.invoke(call, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static boolean namesPrincipal(Object[] arguments) {
    return arguments != null && Stream.of(arguments)
        .anyMatch(each -> each instanceof RequestOptions options && !options.inheritsPrincipal());
  }
}

package io.borough.impl.service;

import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Makes the proxies of an interface where they can reach its classes. A proxy casts each result and catches each
 * declared exception, and Java puts that of a public interface into a package of its own. So if such a class is not
 * public, the proxy also implements an empty interface of that class's package, which puts it there.
 *
 * <p>Thread: any.
 */
final class ProxyInterfaces {
  private static final AtomicInteger MARKERS = new AtomicInteger();

  private final ClassLoader loader;
  private final Class<?>[] interfaces;

  /** Throws {@link IllegalArgumentException} with the rest of a sentence on the interface if no package will do. */
  ProxyInterfaces(Class<?> type) {
    Stream<Class<?>> used = Arrays.stream(type.getMethods()).filter(method -> !Modifier.isStatic(method.getModifiers()))
        .flatMap(method -> Stream.concat(Stream.of(method.getReturnType()), Stream.of(method.getExceptionTypes())));
    List<Class<?>> hidden = Stream.concat(Stream.of(type), used).filter(ProxyInterfaces::isHidden)
        .<Class<?>>map(ProxyInterfaces::elementOf).toList();
    Class<?> first = hidden.isEmpty() ? type : hidden.getFirst();
    for (Class<?> other : hidden) {
      if (other.getClassLoader() != type.getClassLoader()) {
        throw refused(other, "has another class loader");
      } else if (!other.getPackageName().equals(first.getPackageName())) {
        throw refused(other, "is in another package than " + first.getName() + ", which is not public either");
      }
    }
    loader = type.getClassLoader();
    interfaces = first == type ? new Class<?>[] {type} : new Class<?>[] {type, markerBeside(first)};
  }

  Object newProxy(InvocationHandler handler) {
    return Proxy.newProxyInstance(loader, interfaces, handler);
  }

  /** To the JVM a protected class is public. An array has the modifiers of its elements. */
  private static boolean isHidden(Class<?> type) {
    return (type.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0;
  }

  private static Class<?> elementOf(Class<?> type) {
    return type.isArray() ? elementOf(type.componentType()) : type;
  }

  private static Class<?> markerBeside(Class<?> hidden) {
    ClassDesc name = ClassDesc.of(hidden.getPackageName(), "$BoroughProxy" + MARKERS.incrementAndGet());
    try {
      return MethodHandles.privateLookupIn(hidden, MethodHandles.lookup()).defineClass(ClassFile.of().build(name,
          marker -> marker.withFlags(ClassFile.ACC_INTERFACE | ClassFile.ACC_ABSTRACT | ClassFile.ACC_SYNTHETIC)));
    } catch (IllegalAccessException | SecurityException e) {
      throw refused(hidden, "is in a package that is not open");
    }
  }

  private static IllegalArgumentException refused(Class<?> hidden, String why) {
    return new IllegalArgumentException("returns or throws " + hidden.getName() + ", which is not public and " + why
        + ": make " + hidden.getSimpleName() + " public");
  }
}

package io.borough.junit5;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.ResourceLocksProvider;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Keeps the tests that share a cluster on one thread in JUnit's parallel mode: JUnit runs all that is below the holder
 * of an exclusive lock on the holder's thread. Each cluster has a lock of its own, so other classes run beside it.
 */
final class ClusterLocks implements ResourceLocksProvider {
  @Override
  public Set<Lock> provideForClass(Class<?> type) {
    return AnnotationSupport.findAnnotation(type, BoroughTest.class).filter(settings -> !settings.perTest()).isPresent()
        ? lockOf(type.getName()) : Set.of();
  }

  @Override
  public Set<Lock> provideForNestedClass(List<Class<?>> enclosing, Class<?> type) {
    return provideForClass(type);
  }

  /** The dynamic tests of a factory always share a cluster. */
  @Override
  public Set<Lock> provideForMethod(List<Class<?>> enclosing, Class<?> type, Method method) {
    return AnnotationSupport.isAnnotated(method, TestFactory.class) ? lockOf(type.getName() + "#" + method.getName())
        : Set.of();
  }

  private static Set<Lock> lockOf(String owner) {
    return Set.of(new Lock("the Borough cluster of " + owner));
  }
}

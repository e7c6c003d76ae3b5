package io.borough.impl.service;

import io.borough.Internal;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.ServiceActor;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.error.Failures;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds by reflection what an actor's class offers: its service, its annotations, its migration. Thread: any. */
public final class ActorClasses {
  /** An actor that is deployed by its class alone looks for its interface at each activation. */
  private static final ClassValue<ServiceInterface> OF_ACTORS = new ClassValue<>() {
    @Override
    protected ServiceInterface computeValue(Class<?> actor) {
      return onlyServiceOf(actor);
    }
  };
  private static final ClassValue<List<String>> INTERNAL_IN_CLASS = new ClassValue<>() {
    @Override
    protected List<String> computeValue(Class<?> actor) {
      return Arrays.stream(actor.getMethods()).filter(method -> method.isAnnotationPresent(Internal.class))
          .map(Method::getName).toList();
    }
  };

  private static final List<String> PLATFORM = List.of("java.", "javax.", "jakarta.", "io.vertx.");

  private ActorClasses() {}

  /**
   * Returns the operations of the only interface of an actor's class that can be a service. Others, such as {@link
   * AutoCloseable}, do not count. Beside a plain interface, neither does one with overloads, wildcards or variables.
   * An interface with a method that returns no future counts only when no other does, and never one of the platform.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when there is none, or more than one
   */
  public static ServiceInterface serviceOf(Class<? extends ServiceActor> actor) {
    return OF_ACTORS.get(actor);
  }

  /** Returns what {@link #serviceOf} does, after checking the class's annotations and the interface's types. */
  public static ServiceInterface checkedServiceOf(Class<? extends ServiceActor> actor) {
    return checkInternal(actor, serviceOf(actor)).checkTypes();
  }

  private static ServiceInterface onlyServiceOf(Class<?> actor) {
    Set<Class<?>> found = new LinkedHashSet<>();
    for (Class<?> each = actor; each != ServiceActor.class; each = each.getSuperclass()) {
      found.addAll(List.of(each.getInterfaces()));
    }
    List<ServiceInterface> services = new ArrayList<>();
    List<String> refusals = new ArrayList<>();
    for (Class<?> each : found) {
      try {
        ServiceInterface service = ServiceInterface.of(each);
        if (service.hasPlainResults() && PLATFORM.stream().anyMatch(each.getName()::startsWith)) {
          throw service.refused("belongs to Java or Vert.x");
        }
        services.add(service);
      } catch (RejectedException e) {
        refusals.add(e.getMessage());
      }
    }
    if (!services.stream().allMatch(ServiceInterface::hasPlainResults)) {
      services.removeIf(ServiceInterface::hasPlainResults);
    }
    if (services.stream().anyMatch(ServiceInterface::isPlain)) {
      services.removeIf(service -> !service.isPlain());
    }
    if (services.size() != 1) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(actor.getName() + " implements " + services.size()
          + " interfaces that can be services: " + (services.isEmpty() ? String.join("; ", refusals)
              : "deployService names the one that it serves")));
    }
    return services.get(0);
  }

  /**
   * Checks that no method of an actor's class seems {@link Internal} while requests can call it.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method
   */
  public static ServiceInterface checkInternal(Class<?> actor, ServiceInterface served) {
    for (String annotated : INTERNAL_IN_CLASS.get(actor)) {
      if (served.takesRequestsFor(annotated)) {
        throw served.refused("lacks the @Internal that " + actor.getName() + " has on " + annotated
            + ", which counts only in the interface");
      }
    }
    return served;
  }

  /** Returns whether a class of actors implements an interface that may be meant as its service. */
  public static boolean hasInterfaces(Class<? extends ServiceActor> actor) {
    return Stream.<Class<?>>iterate(actor, type -> type != ServiceActor.class, Class::getSuperclass)
        .flatMap(type -> Stream.of(type.getInterfaces()))
        .anyMatch(each -> each.getMethods().length > 0 && PLATFORM.stream().noneMatch(each.getName()::startsWith));
  }

  /** Returns whether a class overrides {@link PartitionActor#migrateState}. */
  public static boolean migrates(Class<? extends PartitionActor> actor) {
    return Stream.<Class<?>>iterate(actor, type -> type != PartitionActor.class, Class::getSuperclass)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .anyMatch(method -> method.getName().equals("migrateState")
            && List.of(method.getParameterTypes()).equals(List.of(Migration.class)));
  }
}

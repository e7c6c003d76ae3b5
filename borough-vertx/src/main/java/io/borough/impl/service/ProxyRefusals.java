package io.borough.impl.service;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.NamePattern;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a {@code @ProxyGen} service at an exposed address if a proxy cannot call one of its methods.
 * A proxy sends the name in Java, also of a default method. Serving those would pass by the interceptors that know the
 * stored name, and let a default method reach the internal ones.
 *
 * <p>Thread: any.
 */
public final class ProxyRefusals {
  private static final ClassValue<Optional<String>> PROBLEMS = new ClassValue<>() {
    @Override
    protected Optional<String> computeValue(Class<?> type) {
      ServiceInterface served = ServiceInterface.of(type);
      return Arrays.stream(type.getMethods()).filter(method -> isUncallable(served, method))
          .map(method -> type.getName() + "." + method.getName() + " cannot be served to its proxies: it "
              + (method.isDefault() ? "is a default method. Make it abstract, or mark it @GenIgnore"
                  : "has another name by @MethodName, which a proxy does not send"))
          .sorted().findFirst();
    }
  };

  private ProxyRefusals() {}

  private static boolean isUncallable(ServiceInterface served, Method method) {
    ServiceOperation operation = served.operationOf(method);
    boolean isRenamed = operation != null && !operation.stored().internal()
        && !operation.stored().name().equals(method.getName());
    return (isRenamed || method.isDefault() && !method.isSynthetic())
        && GeneratedHandlers.isSentByProxy(served.type(), method);
  }

  /** Returns why a service is refused, with the method's name. */
  static Optional<String> problemOf(Class<?> service) {
    return PROBLEMS.get(service);
  }

  /** Returns whether the pattern of an address reaches a deployment, which is one of some. */
  public static boolean reaches(String exposed, String deployed, Collection<String> all) {
    return NamePattern.longest(List.of(exposed), deployed) != null
        || deployed.equals(NamePattern.longest(all, exposed));
  }

  /**
   * Checks the service of a supplier of actors, if it tells one.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} with the method
   */
  public static void check(DescribedActors actors) {
    Optional.<Class<?>>ofNullable(actors.service()).flatMap(ProxyRefusals::problemOf).ifPresent(problem -> {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(problem));
    });
  }
}

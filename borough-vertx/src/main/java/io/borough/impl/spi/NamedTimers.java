package io.borough.impl.spi;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The form of a named timer: that of a timer which calls a method of this name, with another value in the header {@link
 * Timer#CALLS_METHOD}. A node of feature level 11 would call that method, so the form needs level 12.
 *
 * <p>Thread: any.
 */
public final class NamedTimers {
  private static final String MARKER = "named";
  private static final Pattern NAME = Pattern.compile("[\\w-]{1,64}");

  private static volatile Function<ServiceActor, List<String>> declarations;

  private NamedTimers() {}

  /** Lets nodes read what a service has declared, without a public method. The class of services calls it once. */
  public static void readDeclarationsBy(Function<ServiceActor, List<String>> reader) {
    declarations = reader;
  }

  /** Returns the names that an actor has declared. */
  public static List<String> declaredBy(PartitionActor actor) {
    return actor instanceof ServiceActor service ? declarations.apply(service) : List.of();
  }

  /** Returns a valid name, or throws {@code INVALID_ARGUMENT}. */
  public static String checked(String name) {
    if (name == null || !NAME.matcher(name).matches()) {
      throw Failures.received(
          ErrorCode.INVALID_ARGUMENT.failure("the name of a timer has 1 to 64 ASCII letters, digits, _ and -"));
    }
    return name;
  }

  public static Payload payload(String name) {
    Payload payload = Payload.of(null);
    payload.headers().set(Timer.CALLS_METHOD, MARKER).set(ServiceActor.METHOD, checked(name));
    return payload;
  }

  public static boolean isNamed(Payload payload) {
    return MARKER.equals(payload.headers().get(Timer.CALLS_METHOD));
  }
}

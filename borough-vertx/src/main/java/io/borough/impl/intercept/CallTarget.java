package io.borough.impl.intercept;

import io.borough.Invocation.Kind;
import io.borough.ServiceActor;
import io.borough.impl.service.ActorCalls;
import io.vertx.core.MultiMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What a call is for.
 *
 * @param pattern null or empty for none, which becomes {@code *}
 * @param method as the caller names it, or null
 * @param known whether a service has the method. Callers can name any, so only a known one may label spans and metrics
 */
public record CallTarget(Kind kind, String partition, String pattern, String method, boolean known) {
  private static final int MAX_METHOD_CHARACTERS = 100; // in an attribute

  public CallTarget {
    pattern = pattern == null || pattern.isEmpty() ? "*" : pattern;
  }

  /** Returns the target of a call whose actor is not at hand: a method of any service of this process is known. */
  public static CallTarget of(Kind kind, String partition, String pattern, MultiMap headers) {
    String method = headers.get(ServiceActor.METHOD);
    return new CallTarget(kind, partition, pattern, method, method != null && ActorCalls.isMethodOfAnyService(method));
  }

  /** Returns a kind as spans and metrics write it. */
  public static String label(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  String spanName() {
    return pattern + " " + (known ? method : label(kind)) + (kind == Kind.TASK_RESULT ? " ended" : "");
  }

  /** Returns a new list of the attributes of the call's span. */
  List<Map.Entry<String, String>> attributes() {
    List<Map.Entry<String, String>> attributes = new ArrayList<>(List.of(Map.entry("rpc.system", "borough"),
        Map.entry("rpc.service", pattern), Map.entry("borough.kind", label(kind)),
        Map.entry("borough.partition", partition)));
    if (method != null) {
      attributes.add(Map.entry("rpc.method", method.substring(0, Math.min(method.length(), MAX_METHOD_CHARACTERS))));
    }
    return attributes;
  }
}

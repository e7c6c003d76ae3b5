package io.borough.verticles.actor;

import io.borough.Invocation.Kind;
import io.borough.verticles.metrics.MethodMeter;
import io.borough.verticles.metrics.MethodMeters;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/**
 * The meters that one runner has used, so that its turns find them without a lock or a new key.
 *
 * <p>Thread: the runner's context. Bound: the methods of its actors, for each kind of turn.
 */
final class RunnerMeters {
  private final MethodMeters ofNode;
  private final String pattern;
  private final Map<Kind, Map<String, MethodMeter>> used = new EnumMap<>(Kind.class);

  RunnerMeters(MethodMeters ofNode, String pattern) {
    this.ofNode = ofNode;
    this.pattern = pattern == null || pattern.isEmpty() ? "*" : pattern;
    for (Kind kind : Kind.values()) {
      used.put(kind, new HashMap<>());
    }
  }

  /** Returns the meter of any name if {@link #of} has returned it before, and otherwise null. */
  MethodMeter find(Kind kind, String method) {
    return used.get(kind).get(method);
  }

  /** Returns the meter of a method that the application has, or of a fixed name that stands for others. */
  MethodMeter of(Kind kind, String method) {
    MethodMeter meter = find(kind, method);
    if (meter == null) {
      meter = ofNode.ofTurns(pattern, method, kind);
      used.get(kind).put(method, meter);
    }
    return meter;
  }
}

package io.borough.impl.intercept;

import io.vertx.core.MultiMap;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps a {@code tracestate} together with the {@code traceparent} to which it belongs. Thread: any.
 *
 * @see <a href="https://www.w3.org/TR/trace-context/">W3C Trace Context</a>
 */
public final class TraceHeaders {
  private static final String PARENT = "traceparent";
  private static final String STATE = "tracestate";

  /** A version, two ids that are not zero, and flags. Only a version after 00 may have further fields. */
  private static final Pattern VALID_PARENT = Pattern.compile(
      "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-.*)?");

  private TraceHeaders() {}

  /** Copies the trace of an HTTP request if it has one valid parent. Joins the states, as tracers read one header. */
  public static void forward(MultiMap request, MultiMap target) {
    List<String> parents = request.getAll(PARENT);
    if (parents.size() == 1 && VALID_PARENT.matcher(parents.get(0)).matches()) {
      target.set(PARENT, parents.get(0));
      if (request.contains(STATE)) {
        target.set(STATE, String.join(",", request.getAll(STATE)));
      }
    }
  }

  /** Sets the headers that a tracer has made. A tracer writes no empty state, so the previous one is removed. */
  static void replace(MultiMap trace, MultiMap target) {
    if (trace.contains(PARENT)) {
      target.remove(STATE);
    }
    trace.forEach(header -> target.set(header.getKey(), header.getValue()));
  }
}

package io.borough.verticles.gateway.syntax;

import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.message.StatusMessages.FailedCall;
import io.borough.impl.message.StatusMessages.MethodFigures;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.verticles.access.Permission;
import io.borough.verticles.status.ClusterStatus;
import io.borough.verticles.status.ClusterStatus.NodeReport;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Writes what the nodes have reported of the application's methods and tasks. */
public final class CallsJson {
  private CallsJson() {}

  /** Returns the fields of {@code GET /calls}. */
  public static JsonObject figures(ClusterStatus status) {
    Stream<MethodFigures> all = reporting(status).stream().flatMap(node -> node.figures().calls().methods().stream());
    return JsonObject.of("periodMs", MethodFigures.PERIOD_MS, "missing", missing(status),
        "methods", new JsonArray(MethodFigures.ranked(all).limit(MethodFigures.MAX_NAMED).map(CallsJson::of).toList()));
  }

  /**
   * Returns the fields of {@code GET /calls/failures}.
   *
   * @param allows tells whether the client has a permission for a partition
   * @param causes gives what the client sees of the text of an exception
   */
  public static JsonObject failures(ClusterStatus status, BiPredicate<Permission, String> allows,
      UnaryOperator<String> causes) {
    return JsonObject.of("missing", missing(status),
        "failures", readable(status, allows, causes, figures -> figures.calls().failures()),
        "handlerFailures", readable(status, allows, causes,
            figures -> figures.traffic() == null ? List.of() : figures.traffic().lastFailures()));
  }

  private static JsonArray readable(ClusterStatus status, BiPredicate<Permission, String> allows,
      UnaryOperator<String> causes, Function<StatusReply, List<FailedCall>> failures) {
    return new JsonArray(reporting(status).stream()
        .flatMap(node -> failures.apply(node.figures()).stream().map(call -> Map.entry(node.nodeId(), call)))
        .filter(each -> allows.test(Permission.READ, each.getValue().partition()))
        .sorted(Comparator.comparingLong(each -> -each.getValue().timeMs()))
        .map(each -> of(each.getValue(), causes).put("node", each.getKey())).toList());
  }

  private static List<NodeReport> reporting(ClusterStatus status) {
    return status.answered().stream().filter(node -> node.figures().calls() != null).toList();
  }

  private static JsonArray missing(ClusterStatus status) {
    return new JsonArray(status.nodes().stream()
        .filter(node -> node.figures() == null || node.figures().calls() == null).map(NodeReport::nodeId).toList());
  }

  private static JsonObject of(MethodFigures figures) {
    return of(figures.method()).put("calls", figures.calls()).put("refusals", figures.refusals())
        .put("failures", figures.failures()).put("latency", StatusJson.of(figures.latency()));
  }

  private static JsonObject of(FailedCall call, UnaryOperator<String> causes) {
    return of(call.method()).put("partition", call.partition())
        .put("time", Instant.ofEpochMilli(call.timeMs()).toString()).put("exception", call.exception())
        .put("message", causes.apply(call.message())).put("at", call.place());
  }

  private static JsonObject of(CalledMethod method) {
    return JsonObject.of("pattern", method.pattern(), "method", method.name(), "kind", method.kind());
  }
}

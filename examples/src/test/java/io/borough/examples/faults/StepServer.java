package io.borough.examples.faults;

import static io.borough.testing.Futures.await;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Charges each id once, and stops orders at the points at which a test kills their node. Thread: any. */
final class StepServer {
  private final Set<Stop> stops = ConcurrentHashMap.newKeySet(); // those that no order has reached
  private final Map<Step, List<String>> charged = new ConcurrentHashMap<>(); // the ids
  private final Map<Step, Set<String>> seen = new ConcurrentHashMap<>(); // likewise, of all calls
  private final int port;

  /** Where in a step a call is left without an answer. */
  enum Point { BEFORE_THE_CHARGE, AFTER_THE_CHARGE, IN_THE_RESULTS_TURN }

  record Step(String order, int number) {}

  private record Stop(Step step, Point point) {}

  StepServer(Vertx vertx) {
    port = await(vertx.createHttpServer().requestHandler(this::answer).listen(0, "127.0.0.1")).actualPort();
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }

  /** Never answers the first call that reaches this point. */
  void stopAt(Step step, Point point) {
    stops.add(new Stop(step, point));
  }

  boolean allHaveStopped() {
    return stops.isEmpty();
  }

  List<String> charged(Step step) {
    return charged.get(step);
  }

  Set<String> seen(Step step) {
    return seen.get(step);
  }

  private void answer(HttpServerRequest request) {
    Step step = new Step(request.getParam("order"), Integer.parseInt(request.getParam("step")));
    String id = request.getParam("id");
    seen.computeIfAbsent(step, first -> ConcurrentHashMap.newKeySet()).add(id);
    if (request.path().equals("/ended")) {
      answerUnlessStopped(request, new Stop(step, Point.IN_THE_RESULTS_TURN), id);
    } else if (!stops.remove(new Stop(step, Point.BEFORE_THE_CHARGE))) {
      if (charged.values().stream().noneMatch(ids -> ids.contains(id))) {
        charged.computeIfAbsent(step, first -> new CopyOnWriteArrayList<>()).add(id);
      }
      answerUnlessStopped(request, new Stop(step, Point.AFTER_THE_CHARGE), id);
    }
  }

  private void answerUnlessStopped(HttpServerRequest request, Stop stop, String receipt) {
    if (!stops.remove(stop)) {
      request.response().end(receipt);
    }
  }
}

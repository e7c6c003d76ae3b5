package io.borough.verticles.gateway.route;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.admin.PartitionSearch;
import io.borough.impl.client.admin.SweepClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.error.Failures;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.borough.verticles.gateway.flow.HeldResponses;
import io.borough.verticles.gateway.syntax.QueryParameters;
import io.borough.verticles.gateway.syntax.RunJson;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;

/**
 * Lists the runs of workflows, and brings them an operator's orders. An order travels as a {@link SettleRoute
 * settlement} does.
 */
public final class RunRoutes {
  private static final List<String> STATES =
      List.of("RUNNING", "UNDOING", "BLOCKED", "SUCCEEDED", "FAILED", "CANCELLED");
  private static final int AT_ONCE = 16;
  private static final int MAX_PAGE_BYTES = 512 * 1_024; // of stored runs; the run that passes it is the last
  private static final long MAX_PAGE_MS = 2_000; // after which a page begins no further reads

  private final GatewayNode node;
  private final HeldResponses responses;

  /** What an operator does to a whole run. */
  enum Order {
    RETRY, RESTART, TERMINATE;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether a run's stored refusal, which may be null or another order's, can be one of this order. */
    boolean mayBeRefusedBy(JsonObject refusal) {
      return refusal != null && switch (refusal.getString("reason", "")) {
        case "NOT_RETRYABLE" -> this == RETRY;
        case "NOT_RESTARTABLE" -> this == RESTART;
        case "RUN_ENDED" -> this != RESTART;
        case "OTHER_RUN" -> false; // the ids tell that
        default -> true;
      };
    }
  }

  /** What follows an order. The run is read last, so it shows whether the steps are those of another round. */
  private record Stored(Buffer run, WaitingSteps steps) {}

  public RunRoutes(GatewayNode node, HeldResponses responses) {
    this.node = node;
    this.responses = responses;
  }

  /** Returns the beginning of the names that the parameter {@code pattern} matches. */
  static String prefixOf(QueryParameters parameters) {
    String pattern = parameters.text("pattern");
    if (pattern == null || !pattern.endsWith("*")) {
      throw ErrorCode.INVALID_ARGUMENT.failure("parameter \"pattern\": give a prefix followed by *, such as order/*");
    }
    return SweepClient.prefixOf(pattern);
  }

  void list(HttpExchange exchange, PartitionRoutes.Target target) {
    String state = target.parameters().text("state");
    if (state != null && !STATES.contains(state)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("parameter \"state\": must be one of " + STATES);
    }
    JsonArray runs = new JsonArray();
    new Page(exchange, target, state,
        (name, run) -> Future.succeededFuture(runs.add(shown(exchange, run).put("partition", name))))
        .walk().map(next -> withNext(JsonObject.of("runs", runs), next))
        .onSuccess(page -> {
          if (exchange.isOpen()) {
            responses.send(exchange, HttpResponses.JSON, page);
          }
        }).onFailure(exchange::fail);
  }

  private static JsonObject shown(HttpExchange exchange, JsonObject run) {
    for (String field : List.of("failure", "blockedBy")) {
      if (!exchange.isOperator() && run.getValue(field) instanceof JsonObject failure) {
        failure.put("message", RunJson.refusal(failure).toJson().getString("message"));
      }
    }
    return run;
  }

  void result(HttpExchange exchange, PartitionRoutes.Target target) {
    new RunResultWait(node, responses, exchange, idOf(target)).begin();
  }

  void order(HttpExchange exchange, PartitionRoutes.Target target, Order order) {
    requireWriter(exchange);
    String id = idOf(target);
    read(exchange, target.partition()).map(RunRoutes::required).compose(run -> {
      String present = run.getString("id");
      if (id != null && !(order == Order.RESTART ? id.equals(present) : RunJson.areRoundsOfOneRun(id, present))) {
        throw otherRun(run);
      }
      return give(exchange, target.partition(), order, run);
    }).onSuccess(taken -> {
      if (exchange.isOpen()) {
        HttpResponses.empty(exchange.request(), 204);
      }
    }).onFailure(exchange::fail);
  }

  /** Gives an order to one page of the runs in a state. */
  void orderAll(HttpExchange exchange, PartitionRoutes.Target target, Order order, String state) {
    requireWriter(exchange);
    JsonArray done = new JsonArray();
    JsonArray refused = new JsonArray();
    new Page(exchange, target, state, (name, run) -> give(exchange, name, order, run).map(taken -> done.add(name))
        .otherwise(cause -> refused.add(refusalOf(name, cause))))
        .walk().map(next -> withNext(JsonObject.of("done", done, "refused", refused), next))
        .onSuccess(page -> {
          if (exchange.isOpen()) {
            responses.sendReply(exchange, 200, HttpResponses.JSON, page);
          }
        }).onFailure(exchange::fail);
  }

  /** An order overrules the application, and its refusal may quote data. */
  private static void requireWriter(HttpExchange exchange) {
    if (!exchange.allows(Permission.WRITE)) {
      throw ErrorCode.FORBIDDEN.failure("an order to a run needs the roles operator and writer");
    }
  }

  /** Returns the route's only parameter, or null. */
  private static String idOf(PartitionRoutes.Target target) {
    String id = target.parameters().text("id");
    target.parameters().end();
    if (id != null && !id.matches("[0-9a-f]{32}")) {
      throw ErrorCode.INVALID_ARGUMENT.failure("parameter \"id\": a run's id has 32 hexadecimal digits");
    }
    return id;
  }

  private static Buffer withNext(JsonObject page, String next) {
    return (next == null ? page : page.put("next", next)).toBuffer();
  }

  private static JsonObject refusalOf(String partition, Throwable cause) {
    JsonObject error = Failures.toJsonWithMessage(Failures.of(cause)); // only operators give orders
    return JsonObject.of("partition", partition, "reason", error.getString("code"),
        "message", error.getString("message"));
  }

  private Partition partition(HttpExchange exchange, String name) {
    return node.partition(name, exchange.remainingMs());
  }

  private Future<Buffer> read(HttpExchange exchange, String name) {
    return partition(exchange, name).get(Buffer.buffer(RunJson.RUN_KEY));
  }

  private static JsonObject runOf(Buffer stored) {
    JsonObject run = stored == null ? null : RunJson.run(stored);
    return run != null && run.getValue("id") instanceof String ? run : null;
  }

  private static JsonObject required(Buffer stored) {
    JsonObject run = runOf(stored);
    if (run == null) {
      throw new HandlerException(404, "NO_RUN", "the partition has no run: none was started, or it has been cleared");
    }
    return run;
  }

  private static HandlerException otherRun(JsonObject run) {
    return new HandlerException(409, "OTHER_RUN", "the partition has the run " + run.getString("id") + " now");
  }

  private Future<Void> give(HttpExchange exchange, String name, Order order, JsonObject before) {
    String state = before.getString("state");
    if (order == Order.RESTART && !state.equals("FAILED")) { // its next round would seem a restart
      throw new HandlerException(409, "NOT_RESTARTABLE", "the run is " + state + ", and not FAILED");
    }
    String timer = "settle:" + order.word();
    boolean needsSteps = order == Order.RETRY && state.equals("BLOCKED");
    return (needsSteps ? WaitingSteps.read(partition(exchange, name)) : Future.succeededFuture(WaitingSteps.NONE))
        .compose(waiting -> {
          exchange.mayWrite();
          return partition(exchange, name)
              .setTimer(timer, Instant.EPOCH, Payload.of(JsonObject.of("run", before.getString("id")).encode()))
              .compose(set -> readAfterTimer(exchange, name, timer, waiting));
        }).map(after -> requireTaken(order, before, required(after.run()), after.steps()));
  }

  /** The order is stored, so a failure to read must not tell the client that nothing was done. */
  private Future<Stored> readAfterTimer(HttpExchange exchange, String name, String timer, WaitingSteps waiting) {
    return SettleRoute.awaitEnd(node, exchange, name, timer)
        .compose(ended -> waiting.readAgain(partition(exchange, name)))
        .compose(steps -> read(exchange, name).map(run -> new Stored(run, steps)))
        .recover(cause -> Future.failedFuture(ErrorCode.TIMEOUT.failure(
            "the order is stored, but its effect is not known: " + Failures.messageOf(cause))));
  }

  /** Judges by the order's effect where it can, because all orders and settlements share one stored refusal. */
  private static Void requireTaken(Order order, JsonObject before, JsonObject after, WaitingSteps steps) {
    JsonObject stored = after.getJsonObject("refusedSettlement");
    JsonObject why = order.mayBeRefusedBy(stored) ? stored : null;
    boolean isSameRound = after.getString("id").equals(before.getString("id"));
    boolean isTaken = switch (order) {
      case RETRY -> isSameRound && steps.haveBegunAgain()
          || why == null && after.getLong("number") > before.getLong("number") && !before.containsKey("ended")
              && !(isSameRound && steps.haveWaitedUntil(after.getString("ended")));
      case RESTART -> !isSameRound;
      case TERMINATE -> after.containsKey("ended")
          && "TERMINATED".equals(after.getJsonObject("failure", JsonObject.of()).getString("reason"));
    };
    if (!RunJson.areRoundsOfOneRun(before.getString("id"), after.getString("id"))) {
      throw otherRun(after);
    } else if (!isTaken) {
      throw why != null ? RunJson.refusal(why) : refusalByState(order, before.containsKey("ended") ? before : after);
    }
    return null;
  }

  /** Stands in for a stored refusal that another order has replaced. */
  private static HandlerException refusalByState(Order order, JsonObject run) {
    if (order == Order.RESTART) {
      return new HandlerException(409, "NOT_RESTARTABLE",
          "the run has refused the restart. Repeat the order to learn why");
    }
    return run.containsKey("ended")
        ? new HandlerException(409, "RUN_ENDED", "the run has ended as " + run.getString("state"))
        : order == Order.RETRY && run.getString("state").equals("BLOCKED")
            ? new HandlerException(409, "NOT_RETRYABLE",
                "the run has not taken the retry. Repeat the order to learn why")
        : new HandlerException(409, "INVALID_SETTLEMENT", "the run has not taken the order");
  }

  /** Visits the next runs of a pattern, within bounds of names, runs, bytes and time. Belongs to the event loop. */
  private final class Page {
    private final HttpExchange exchange;
    private final String state; // null for all
    private final BiFunction<String, JsonObject, Future<?>> visit; // its future does not fail
    private final String after;
    private final long pageMs; // leaves the last orders most of the request's time
    private int runsLeft;
    private int bytesLeft = MAX_PAGE_BYTES;
    private int examined; // of the found names

    Page(HttpExchange exchange, PartitionRoutes.Target target, String state,
        BiFunction<String, JsonObject, Future<?>> visit) {
      this.exchange = exchange;
      this.state = state;
      this.visit = visit;
      after = target.parameters().text("after");
      runsLeft = target.parameters().limit(SizeLimits.MAX_LISTED);
      target.parameters().end();
      pageMs = Math.min(MAX_PAGE_MS, exchange.remainingMs() / 4);
    }

    /** Completes with the cursor of the next page, or with null after the last. */
    Future<String> walk() {
      return node.cluster()
          .searchPartitions(exchange.partition(), after, SizeLimits.MAX_LISTED, 1 + pageMs / 2, exchange.remainingMs())
          .compose(this::goOn);
    }

    /** A failed read ends a page that has made progress. If the failure lasts, the next page fails with it. */
    private Future<String> goOn(PartitionSearch.Found found) {
      List<String> names = found.names();
      if (examined == names.size()) {
        return Future.succeededFuture(found.cursor());
      }
      String cursor = examined == 0 ? null : PartitionSearch.cursorAfter(names.get(examined - 1));
      if (cursor != null && (isFull() || exchange.elapsedNanos() / 1_000_000 > pageMs || !exchange.isOpen())) {
        return Future.succeededFuture(cursor);
      }
      List<String> batch = names.subList(examined, Math.min(names.size(), examined + AT_ONCE));
      return Future.all(batch.stream().map(name -> read(exchange, name)).toList()).compose(
          stored -> visitEach(batch, stored.list()).compose(visited -> goOn(found)),
          failure -> cursor == null ? Future.failedFuture(failure) : Future.succeededFuture(cursor));
    }

    private Future<?> visitEach(List<String> names, List<Buffer> stored) {
      List<Future<?>> visits = new ArrayList<>();
      for (int i = 0; i < names.size() && !isFull(); i++, examined++) {
        JsonObject run = exchange.allows(Permission.READ, names.get(i)) ? runOf(stored.get(i)) : null;
        if (run != null && (state == null || state.equals(run.getString("state")))) {
          runsLeft--;
          bytesLeft -= stored.get(i).length();
          visits.add(visit.apply(names.get(i), run));
        }
      }
      return Future.all(visits);
    }

    private boolean isFull() {
      return runsLeft == 0 || bytesLeft <= 0;
    }
  }
}

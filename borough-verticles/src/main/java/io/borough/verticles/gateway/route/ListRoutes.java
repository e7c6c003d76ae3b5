package io.borough.verticles.gateway.route;

import io.borough.Listing;
import io.borough.Timer;
import io.borough.impl.client.request.SizeLimits;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.borough.verticles.gateway.flow.BodyReader;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;

/** Lists the partitions, and the timers, the last writes and the service's methods of one. */
public final class ListRoutes {
  private static final String CURSOR = "Borough-Cursor";
  private static final String SEARCHED = "Borough-Searched";

  private final GatewayNode node;

  public ListRoutes(GatewayNode node) {
    this.node = node;
  }

  TaskRoutes tasks() {
    return new TaskRoutes(node);
  }

  SettleRoute settlements(BodyReader bodies) {
    return new SettleRoute(node, bodies);
  }

  PatternRoutes patterns() {
    return new PatternRoutes(node);
  }

  ScheduleRoutes schedules() {
    return new ScheduleRoutes(node);
  }

  ErasureRoutes erasures() {
    return new ErasureRoutes(node);
  }

  void partitions(HttpExchange exchange, PartitionRoutes.Target target) {
    long searchMs = target.parameters().searchMs();
    if (searchMs > 0) {
      search(exchange, target, searchMs);
    } else {
      String after = target.parameters().text("after");
      // A full page counts as cut: the search for one more name with the prefix could take as long as all pages.
      page(exchange, target, limit -> node.partitions(target.partition(), after, limit, exchange.remainingMs())
          .map(names -> new Listing<>(names, names.size() == limit)), Function.identity());
    }
  }

  private void search(HttpExchange exchange, PartitionRoutes.Target target, long searchMs) {
    String cursor = target.parameters().searchCursor();
    int limit = target.parameters().limit(SizeLimits.MAX_LISTED);
    target.parameters().end();
    long timeoutMs = exchange.remainingMs();
    node.cluster().searchPartitions(target.partition(), cursor, limit, searchMs, timeoutMs).onSuccess(found -> {
      if (exchange.isOpen()) {
        exchange.response().putHeader(HttpResponses.MORE, Boolean.toString(found.cursor() != null))
            .putHeader(SEARCHED, Double.toString(found.searched()));
        if (found.cursor() != null) {
          exchange.response().putHeader(CURSOR, found.cursor());
        }
        HttpResponses.json(exchange.request(), 200, new JsonArray(found.names()).toBuffer());
      }
    }).onFailure(exchange::fail);
  }

  void service(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    exchange.respond(200, node.service(target.partition()).map(JsonObject::toBuffer));
  }

  void openApi(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    exchange.respond(200, node.openApi(target.partition()));
  }

  void history(HttpExchange exchange, PartitionRoutes.Target target) {
    HistoryRoute.serve(node, exchange, target);
  }

  void timers(HttpExchange exchange, PartitionRoutes.Target target) {
    String after = target.parameters().text("after");
    page(exchange, target, limit -> node.partition(target.partition(), exchange.remainingMs()).timers(after, limit),
        timer -> json(timer, exchange));
  }

  /**
   * Responds with a page of a listing, and a header that says whether it was cut. The route has read all of its
   * parameters but {@code limit}.
   *
   * @param read returns a {@link Listing} of at most so many items
   */
  static <T> void page(HttpExchange exchange, PartitionRoutes.Target target, IntFunction<Future<List<T>>> read,
      Function<T, ?> json) {
    int limit = target.parameters().limit(SizeLimits.MAX_LISTED);
    target.parameters().end();
    read.apply(limit).map(items -> Listing.map(items, json)).onSuccess(page -> {
      if (exchange.isOpen()) {
        exchange.response().putHeader(HttpResponses.MORE, Boolean.toString(page.isCut()));
        HttpResponses.json(exchange.request(), 200, new JsonArray(page).toBuffer());
      }
    }).onFailure(exchange::fail);
  }

  private static JsonObject json(Timer timer, HttpExchange exchange) {
    JsonObject shown = new JsonObject().put("id", timer.id()).put("due", timer.due().toString());
    if (timer.every() != null) {
      shown.put("everyMs", timer.every().toMillis());
    } else if (timer.cron() != null) {
      shown.put("cron", timer.cron().expression()).put("zone", timer.cron().zone().getId());
    }
    return timer.failures() == 0 ? shown : shown.put("next", timer.next().toString()).put("failures", timer.failures())
        .put("lastFailure", exchange.shownCause(timer.lastFailure())).put("stuck", timer.isStuck());
  }
}

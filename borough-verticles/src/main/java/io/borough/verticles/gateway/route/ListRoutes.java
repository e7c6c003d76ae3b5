package io.borough.verticles.gateway.route;

import io.borough.Listing;
import io.borough.Timer;
import io.borough.verticles.gateway.exchange.HttpExchange;
import io.borough.verticles.gateway.exchange.HttpResponses;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Function;

/** Lists the partitions, and the timers and the service's methods of one. */
public final class ListRoutes {
  static final int MAX_LIMIT = 1_000;

  private static final String CURSOR = "Borough-Cursor";
  private static final String SEARCHED = "Borough-Searched";

  private final GatewayNode node;

  public ListRoutes(GatewayNode node) {
    this.node = node;
  }

  TaskRoutes tasks() {
    return new TaskRoutes(node);
  }

  PatternRoutes patterns() {
    return new PatternRoutes(node);
  }

  ErasureRoutes erasures() {
    return new ErasureRoutes(node);
  }

  void partitions(HttpExchange exchange, PartitionRoutes.Target target) {
    long searchMs = target.parameters().searchMs();
    if (searchMs > 0) {
      search(exchange, target, searchMs);
      return;
    }
    String after = target.parameters().text("after");
    int limit = target.parameters().limit(MAX_LIMIT);
    target.parameters().end();
    // A full page counts as cut: the search for one more name with the prefix could take as long as all pages.
    answer(exchange, node.partitions(target.partition(), after, limit, exchange.remainingMs())
        .map(names -> new Listing<>(names, names.size() == limit)), JsonArray::new);
  }

  private void search(HttpExchange exchange, PartitionRoutes.Target target, long searchMs) {
    String cursor = target.parameters().searchCursor();
    int limit = target.parameters().limit(MAX_LIMIT);
    target.parameters().end();
    node.searchPartitions(target.partition(), cursor, limit, searchMs, exchange.remainingMs()).onSuccess(found -> {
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
    node.service(target.partition()).onSuccess(json -> {
      if (exchange.isOpen()) {
        HttpResponses.json(exchange.request(), 200, json.toBuffer());
      }
    }).onFailure(exchange::fail);
  }

  void timers(HttpExchange exchange, PartitionRoutes.Target target) {
    String after = target.parameters().text("after");
    int limit = target.parameters().limit(MAX_LIMIT);
    target.parameters().end();
    answer(exchange,
        node.partition(target.partition(), exchange.remainingMs()).timers(after, limit), ListRoutes::json);
  }

  /** Responds with a list, and a header that says whether it was cut. */
  static <T> void answer(HttpExchange exchange, Future<List<T>> list, Function<List<T>, JsonArray> json) {
    list.onSuccess(all -> {
      if (exchange.isOpen()) {
        exchange.response().putHeader(HttpResponses.MORE, Boolean.toString(Listing.isCut(all)));
        HttpResponses.json(exchange.request(), 200, json.apply(all).toBuffer());
      }
    }).onFailure(exchange::fail);
  }

  private static JsonArray json(List<Timer> timers) {
    JsonArray all = new JsonArray();
    for (Timer timer : timers) {
      JsonObject shown = new JsonObject().put("id", timer.id()).put("due", timer.due().toString());
      if (timer.every() != null) {
        shown.put("everyMs", timer.every().toMillis());
      }
      if (timer.failures() > 0) {
        shown.put("next", timer.next().toString()).put("failures", timer.failures())
            .put("lastFailure", timer.lastFailure()).put("stuck", timer.isStuck());
      }
      all.add(shown);
    }
    return all;
  }
}

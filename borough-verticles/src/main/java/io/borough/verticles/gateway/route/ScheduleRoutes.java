package io.borough.verticles.gateway.route;

import io.borough.impl.topology.OwnPartitions;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.vertx.core.json.JsonObject;

/** Lists schedules, and removes those of the cluster. */
final class ScheduleRoutes {
  private final GatewayNode node;

  ScheduleRoutes(GatewayNode node) {
    this.node = node;
  }

  void list(HttpExchange exchange, PartitionRoutes.Target target) {
    String after = target.parameters().text("after");
    ListRoutes.page(exchange, target,
        limit -> node.cluster().schedules(exchange.remainingMs())
            .list(target.partition(), after, limit, exchange::isOpen),
        schedule -> {
          JsonObject json = schedule.toJson();
          if (!exchange.allows(Permission.READ)) { // a failure may quote stored values
            json.remove("failure");
          } else {
            json.put("failure", exchange.shownCause(schedule.failure()));
          }
          return json;
        });
  }

  void remove(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    String name = target.partition().substring(OwnPartitions.SCHEDULES.prefix().length());
    exchange.mayWrite();
    node.cluster().schedules(exchange.remainingMs()).remove(name)
        .onSuccess(revision -> EntryRoutes.written(exchange, revision))
        .onFailure(exchange::fail);
  }
}

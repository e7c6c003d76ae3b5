package io.borough.verticles.gateway.route;

import io.borough.Partition;
import io.borough.TaskInfo;
import io.borough.error.ErrorCode;
import io.borough.impl.spi.NamedTimers;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.syntax.RunJson;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/** Lists and cancels the durable tasks of a partition. */
final class TaskRoutes {
  private final GatewayNode node;

  TaskRoutes(GatewayNode node) {
    this.node = node;
  }

  void list(HttpExchange exchange, PartitionRoutes.Target target) {
    String after = target.parameters().text("after");
    ListRoutes.page(exchange, target,
        limit -> node.partition(target.partition(), exchange.remainingMs()).tasks(after, limit),
        task -> json(task, exchange));
  }

  void cancel(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    String key = target.key().toString();
    if (!Buffer.buffer(key).equals(target.key())) {
      throw ErrorCode.INVALID_ARGUMENT.failure("a task's key is UTF-8");
    }
    exchange.mayWrite();
    node.partition(target.partition(), exchange.remainingMs()).cancelTask(key)
        .compose(revision -> wakeRun(exchange, key).otherwiseEmpty().map(revision))
        .onSuccess(revision -> EntryRoutes.written(exchange, revision))
        .onFailure(exchange::fail);
  }

  /** Has a workflow's run notice now that a step has lost its task. If this fails, the run's next checkup does. */
  private Future<Long> wakeRun(HttpExchange exchange, String step) {
    Partition partition = node.partition(exchange.partition(), Math.max(1, exchange.remainingMs() / 3));
    return partition.get(Buffer.buffer(RunJson.RUN_KEY)).compose(stored -> {
      JsonObject run = stored == null ? null : RunJson.run(stored);
      if (run == null || !run.getJsonArray("open").contains(step)) {
        return Future.succeededFuture();
      }
      String checkup = RunJson.VERSION_TIMERS + run.getValue("version");
      return partition.setTimer(checkup, Instant.EPOCH, NamedTimers.payload(checkup));
    });
  }

  private static JsonObject json(TaskInfo task, HttpExchange exchange) {
    JsonObject shown = new JsonObject().put("key", task.key()).put("name", task.name()).put("id", task.id())
        .put("state", task.state().name()).put("started", task.started().toString());
    return task.failures() == 0 ? shown : shown.put("next", task.next().toString()).put("failures", task.failures())
        .put("lastFailure", exchange.shownCause(task.lastFailure())).put("stuck", task.isStuck());
  }
}

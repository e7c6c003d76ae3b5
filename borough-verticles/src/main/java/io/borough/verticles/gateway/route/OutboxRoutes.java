package io.borough.verticles.gateway.route;

import io.borough.DeadLetter;
import io.borough.Listing;
import io.borough.OutboxMessage;
import io.borough.OutboxSummary;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.encoding.BodyCodec;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.syntax.ByteEncoding;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.function.BiFunction;

/**
 * Lists outboxes and dead letters, and retries or drops a letter. The numbers of messages are JSON strings, because
 * they may exceed 2^53. A client that may not read the partition gets no payloads and no texts of failures.
 */
public final class OutboxRoutes {
  private final GatewayNode node;

  public OutboxRoutes(GatewayNode node) {
    this.node = node;
  }

  void outboxes(HttpExchange exchange, PartitionRoutes.Target target) {
    String after = target.parameters().text("after");
    boolean all = target.parameters().all();
    ListRoutes.page(exchange, target, limit -> node.cluster()
        .outboxes(target.partition(), all, after, limit, exchange.remainingMs())
        .map(found -> new Listing<>(found, found.size() == limit)), OutboxRoutes::json);
  }

  void outbox(HttpExchange exchange, PartitionRoutes.Target target) {
    String after = target.parameters().text("after");
    Long valueBytes = target.parameters().valueBytes(ByteEncoding.BASE64, true);
    ListRoutes.page(exchange, target, limit -> partition(exchange, target).outbox(after, limit),
        message -> json(message, exchange, valueBytes));
  }

  void deadLetters(HttpExchange exchange, PartitionRoutes.Target target) {
    long after = target.parameters().afterNumber();
    Long valueBytes = target.parameters().valueBytes(ByteEncoding.BASE64, true);
    ListRoutes.page(exchange, target, limit -> partition(exchange, target).deadLetters(after, limit),
        letter -> json(letter, exchange, valueBytes));
  }

  void retry(HttpExchange exchange, PartitionRoutes.Target target) {
    end(exchange, target, Partition::retryDeadLetter);
  }

  void drop(HttpExchange exchange, PartitionRoutes.Target target) {
    end(exchange, target, Partition::dropDeadLetter);
  }

  private void end(HttpExchange exchange, PartitionRoutes.Target target,
      BiFunction<Partition, Long, Future<Long>> write) {
    target.parameters().end();
    String digits = target.key().toString();
    if (!digits.matches("[0-9]{1,19}") || Long.parseUnsignedLong(digits) < 0) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the path has no number of a dead letter");
    }
    exchange.mayWrite();
    write.apply(partition(exchange, target), Long.parseLong(digits))
        .onSuccess(revision -> EntryRoutes.written(exchange, revision))
        .onFailure(exchange::fail);
  }

  private Partition partition(HttpExchange exchange, PartitionRoutes.Target target) {
    return node.partition(target.partition(), exchange.remainingMs());
  }

  private static JsonObject json(OutboxSummary outbox) {
    return new JsonObject().put("partition", outbox.partition()).put("size", outbox.size())
        .put("deadLetters", outbox.deadLetters()).put("stuckQueues", outbox.stuckQueues())
        .put("oldestMs", outbox.oldest().toMillis());
  }

  private static JsonObject json(OutboxMessage message, HttpExchange exchange, Long valueBytes) {
    boolean mayRead = exchange.allows(Permission.READ);
    JsonObject shown = new JsonObject().put("number", Long.toString(message.number()))
        .put("receiver", message.receiver()).put("cursor", message.cursor());
    if (message.due() != null) {
      shown.put("due", message.due().toString());
    } else {
      shown.put("ageMs", message.age().toMillis()).put("stuck", message.isStuck());
    }
    if (message.refusal() != null) {
      shown.put("refusal", json(message.refusal(), exchange));
    }
    if (message.failures() > 0) {
      shown.put("failures", message.failures()).put("next", message.next().toString());
    }
    if (message.failures() > 0 && mayRead) {
      shown.put("lastFailure", exchange.shownCause(message.lastFailure()));
    }
    return mayRead ? shown.put("message", json(message.message(), valueBytes)) : shown;
  }

  private static JsonObject json(DeadLetter letter, HttpExchange exchange, Long valueBytes) {
    boolean mayRead = exchange.allows(Permission.READ);
    JsonObject shown = new JsonObject().put("number", Long.toString(letter.number()))
        .put("receiver", letter.receiver()).put("refusal", json(letter.refusal(), exchange));
    if (mayRead) {
      shown.put("undoFailure", exchange.shownCause(letter.undoFailure()))
          .put("message", json(letter.message(), valueBytes));
    }
    return shown;
  }

  private static JsonObject json(HandlerException refusal, HttpExchange exchange) {
    JsonObject shown = new JsonObject().put("status", refusal.status()).put("reason", refusal.reason());
    return !exchange.allows(Permission.READ) ? shown
        : shown.put("text", exchange.isOperator() ? refusal.getMessage() : refusal.toJson().getString("message"));
  }

  /**
   * JSON stays text: its tree could take thirty times the memory, and its numbers would be rounded by clients.
   *
   * @param valueBytes the most bytes that are sent of the body, together with its size; null for the whole body
   */
  private static JsonObject json(Payload payload, Long valueBytes) {
    JsonObject headers = new JsonObject();
    payload.headers().names().forEach(name -> headers.put(name, String.join(", ", payload.headers().getAll(name))));
    JsonObject shown = new JsonObject().put("headers", headers);
    BodyCodec.Encoded body = BodyCodec.encode(payload.rawBody());
    if (valueBytes != null) {
      if (body.kind() == BodyCodec.KIND_NULL) {
        return shown.put("size", 0);
      }
      byte[] part = body.bytes().getBytes(0, (int) Math.min(valueBytes, body.bytes().length()));
      return shown.put("size", body.bytes().length()).put("base64", Base64.getEncoder().encodeToString(part));
    }
    return switch (body.kind()) {
      case BodyCodec.KIND_NULL -> shown;
      case BodyCodec.KIND_BUFFER, BodyCodec.KIND_TYPED ->
          shown.put("base64", Base64.getEncoder().encodeToString(body.bytes().getBytes()));
      default -> shown.put("text", body.bytes().toString());
    };
  }
}

package io.borough.verticles.gateway.route;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.syntax.JsonArrayReader;
import io.borough.verticles.gateway.syntax.RunJson;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Gives a step of a workflow's run its outcome by hand. A timer brings the settlement to the run's actor, which alone
 * can judge it. Once that timer has ended, the stored step shows whether the actor has accepted the settlement.
 */
final class SettleRoute {
  private static final int MAX_BYTES = 63 * 1_024; // a timer has 64 KiB, also for the step's name and revision
  private static final long POLL_MS = 50;
  private static final JsonFactory WITHOUT_DUPLICATES =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private final GatewayNode node;
  private final BodyReader bodies;

  /** A run and one of its steps, from one snapshot. */
  private record Stored(JsonObject run, JsonObject step, long stepRevision) {
    String name() {
      return step.getString("name");
    }

    /** The step of an undo, a sleep or a wait keeps no result. */
    boolean isSettledAs(JsonObject outcome) {
      JsonObject failure = step.getJsonObject("failure");
      if (!step.getBoolean("settled", false) || (failure != null) != outcome.containsKey("failure")) {
        return false;
      } else if (failure != null) {
        return List.of("status", "reason").stream().allMatch(
            field -> Objects.equals(failure.getValue(field), outcome.getJsonObject("failure").getValue(field)));
      }
      return !step.containsKey("result") || Objects.equals(step.getValue("result"), outcome.getValue("result"));
    }

    /** Returns why the step does not have an outcome that was asked for. */
    HandlerException refusal() {
      JsonObject refused = run.getJsonObject("refusedSettlement");
      return new HandlerException(409, "INVALID_SETTLEMENT",
          !RunJson.isOpen(step) ? "the step " + name() + " has already ended as " + step.getString("state")
              : refused == null ? "the run has not taken the settlement" : refused.getString("message", ""));
    }
  }

  SettleRoute(GatewayNode node, BodyReader bodies) {
    this.node = node;
    this.bodies = bodies;
  }

  /** Needs two roles: a settlement overrules the application, and its result is data. */
  void settle(HttpExchange exchange, PartitionRoutes.Target target) {
    if (!exchange.allows(Permission.WRITE)) {
      throw ErrorCode.FORBIDDEN.failure("a settlement needs the roles operator and writer for its partition");
    }
    Long revision = target.parameters().revision();
    target.parameters().end();
    JsonArrayReader.checkContentType(exchange.request());
    String number = target.key().toString();
    if (!number.matches("[0-9]{1,4}")) {
      throw ErrorCode.INVALID_ARGUMENT.failure("a step's number has 1 to 4 digits");
    }
    String key = "0".repeat(4 - number.length()) + number;
    bodies.read(exchange, MAX_BYTES, ErrorCode.PAYLOAD_TOO_LARGE, body -> settle(exchange, key, revision, body))
        .onSuccess(settled -> EntryRoutes.written(exchange, settled.stepRevision())).onFailure(exchange::fail);
  }

  private Future<Stored> settle(HttpExchange exchange, String key, Long revision, Buffer body) {
    JsonObject outcome = outcomeOf(body);
    return read(exchange, key).compose(before -> {
      long began = before.step().getLong("revision");
      if (revision != null && revision != began) {
        throw ErrorCode.REVISION_MISMATCH.failure("the step has the revision " + began + ", and not " + revision);
      } else if (!RunJson.isOpen(before.step())) {
        return Future.succeededFuture(before);
      }
      String step = JsonObject.of("step", before.name(), "revision", began).encode();
      String order = step.substring(0, step.length() - 1) + "," + body.toString().strip().substring(1);
      exchange.mayWrite();
      return partition(exchange).setTimer("settle:" + key, Instant.EPOCH, Payload.of(order))
          .compose(set -> readAfterTimer(exchange, key));
    }).compose(after -> after.isSettledAs(outcome) ? Future.succeededFuture(after)
        : Future.failedFuture(after.refusal()));
  }

  /** Refuses what the actor would read otherwise than this route, which would then report a settlement as refused. */
  private static JsonObject outcomeOf(Buffer body) {
    try (JsonParser parser = WITHOUT_DUPLICATES.createParser(body.getBytes())) {
      parser.nextToken();
      parser.skipChildren();
      JsonObject outcome = Codec.json().decode(body);
      boolean isFailure = outcome.getValue("failure") instanceof JsonObject failure
          && failure.getValue("status") instanceof Integer && failure.getValue("reason") instanceof String;
      if (outcome.size() == 1 && body.toString().strip().startsWith("{")
          && (outcome.containsKey("result") || isFailure)) {
        return outcome;
      }
    } catch (IOException | RuntimeException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the settlement is no JSON object: " + Failures.messageOf(e));
    }
    throw ErrorCode.INVALID_ARGUMENT.failure(
        "a settlement has one field: result, or failure with the integer status and the string reason");
  }

  private Partition partition(HttpExchange exchange) {
    return node.partition(exchange.partition(), exchange.remainingMs());
  }

  private Future<Stored> read(HttpExchange exchange, String key) {
    List<Buffer> keys = List.of(Buffer.buffer(RunJson.RUN_KEY), Buffer.buffer(RunJson.STEP_KEYS + key));
    return partition(exchange).getEntries(keys).map(entries -> {
      JsonObject run = entries.get(0) == null ? null : RunJson.run(entries.get(0).value());
      Entry row = entries.get(1);
      JsonObject step = run == null || row == null ? null : RunJson.step(row.value());
      if (step == null) {
        throw ErrorCode.NOT_FOUND.failure(run == null ? "the partition has no run" : "the run has no step " + key);
      }
      return new Stored(run, step, row.revision());
    });
  }

  /** The settlement is stored, so a failure to read must not tell the client that nothing was done. */
  private Future<Stored> readAfterTimer(HttpExchange exchange, String key) {
    return awaitEnd(node, exchange, exchange.partition(), "settle:" + key).compose(ended -> read(exchange, key))
        .recover(cause -> Future.failedFuture(ErrorCode.TIMEOUT.failure(
            "the settlement is stored, but its effect is not known: " + Failures.messageOf(cause))));
  }

  /** Waits until a timer of the named partition is gone, or fails shortly before the request's deadline. */
  static Future<Void> awaitEnd(GatewayNode node, HttpExchange exchange, String name, String timer) {
    String before = timer.substring(0, timer.length() - 1); // ten steps have timers that begin so
    return node.partition(name, exchange.remainingMs()).timers(before, 10).compose(timers -> {
      if (timers.stream().noneMatch(each -> each.id().equals(timer))) {
        return Future.succeededFuture();
      } else if (!exchange.isOpen() || exchange.remainingMs() <= 2 * POLL_MS) {
        return Future.failedFuture("its timer " + timer + " still waits for the run's actor");
      }
      long pauseMs = Math.max(POLL_MS, Math.min(exchange.elapsedNanos() / 4_000_000, exchange.remainingMs() / 2));
      return exchange.context().owner().timer(pauseMs).compose(paused -> awaitEnd(node, exchange, name, timer));
    });
  }
}

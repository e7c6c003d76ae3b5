package io.borough.verticles.gateway.route;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Subscription;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.request.FollowingStream;
import io.borough.impl.error.Failures;
import io.borough.impl.http.route.PassedHeaders;
import io.borough.impl.intercept.TraceHeaders;
import io.borough.options.RequestOptions;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.borough.verticles.gateway.flow.HeldResponses;
import io.borough.verticles.gateway.syntax.RunJson;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.RecordParser;
import io.vertx.core.streams.ReadStream;

/**
 * Answers a request with the result of a workflow's run. It follows the service's {@code watch} for the client, so the
 * application's checks of that method apply. Belongs to the event loop.
 */
final class RunResultWait {
  private static final String ONLY_FIRST_AND_LAST = "workflow-awaits-result"; // a header that asks for two statuses
  private static final int MAX_LINE_BYTES = 1_024 * 1_024;

  private final GatewayNode node;
  private final HeldResponses responses;
  private final HttpExchange exchange;
  private String id; // of the awaited run; null until the client or a status has named it
  private boolean isSeenOpen;
  private RecordParser lines; // of the present stream
  private long chunks;

  RunResultWait(GatewayNode node, HeldResponses responses, HttpExchange exchange, String id) {
    this.node = node;
    this.responses = responses;
    this.exchange = exchange;
    this.id = id;
  }

  void begin() {
    Vertx vertx = exchange.context().owner();
    Subscription<Buffer> statuses = new FollowingStream<Buffer, Long>(exchange.context(),
        (delayMs, task) -> vertx.setTimer(delayMs, fired -> task.run()), () -> !node.stopping(), 0L, after -> watch(),
        chunk -> ++chunks, exchange.ticker());
    long timer = vertx.setTimer(exchange.remainingMs(), fired -> timeIsUp());
    exchange.handOverDeadline();
    exchange.setEndless(); // the wait is no latency, and must not delay the node's stop
    exchange.onEnd(() -> {
      vertx.cancelTimer(timer);
      statuses.close();
    });
    statuses.exceptionHandler(cause -> responses.sendFailure(exchange, cause))
        .endHandler(ended -> exchange.fail(noResult("has ended before its run"))).handler(this::parse);
  }

  private Future<ReadStream<Buffer>> watch() {
    lines = RecordParser.newDelimited("\n", this::take).maxRecordSize(MAX_LINE_BYTES);
    Payload call = Payload.of(null);
    PassedHeaders.copy(exchange.request().headers(), call.headers());
    TraceHeaders.forward(exchange.request().headers(), call.headers());
    call.headers().set(ServiceActor.METHOD, "watch").set(ONLY_FIRST_AND_LAST, "true");
    RequestOptions options = new RequestOptions().setTimeoutMs(exchange.remainingMs()).setRead(true);
    return Future.succeededFuture(options.setPrincipal(exchange.client().principal()))
        .compose(ofClient -> node.request(exchange.partition(), call, ofClient))
        .compose(reply -> {
          ReadStream<Buffer> body = ReplyResponse.onlyBodyOf(reply);
          return body == null ? Future.failedFuture(noResult("is missing")) : Future.succeededFuture(body);
        }, cause -> Future.failedFuture(isRedeployment(cause) ? ErrorCode.UNAVAILABLE.failure("no actor") : cause));
  }

  /** A client that names the run has seen its actor before. */
  private boolean isRedeployment(Throwable cause) {
    return id != null && Failures.of(cause).code() == ErrorCode.NO_HANDLER;
  }

  private void parse(Buffer chunk) {
    try {
      lines.handle(chunk);
    } catch (RuntimeException e) { // any service may have a method of that name
      exchange.fail(noResult("has no status of a run: " + Failures.messageOf(e)));
    }
  }

  private void take(Buffer line) {
    RunJson.Status status = RunJson.status(line);
    id = id == null ? status.id() : id;
    if (!RunJson.areRoundsOfOneRun(id, status.id())) {
      exchange.fail(new HandlerException(404, "NO_RUN", "the awaited run has been cleared, and another has begun"));
    } else if (exchange.isOpen()) {
      switch (status.state()) {
        case "SUCCEEDED" -> send(status.result());
        case "FAILED", "CANCELLED" -> responses.sendFailure(exchange, RunJson.refusal(status.failure()));
        default -> isSeenOpen = true;
      }
    }
  }

  /** Sends a result in the form of a method's: an object as it is, and any other value in an array of one. */
  private void send(Buffer result) {
    if (result == null) {
      HttpResponses.empty(exchange.request(), 204);
    } else {
      responses.send(exchange, HttpResponses.JSON,
          result.getByte(0) == '{' ? result : Buffer.buffer("[").appendBuffer(result).appendString("]"));
    }
  }

  /** A run that goes on is no error, which a proxy or an alert would count. */
  private void timeIsUp() {
    if (isSeenOpen) {
      exchange.respond(202, Future.succeededFuture(JsonObject.of("id", id).toBuffer()));
    } else {
      exchange.fail(ErrorCode.READ_TIMEOUT.failure("the run's actor has not answered in time"));
    }
  }

  private static HandlerException noResult(String why) {
    return new HandlerException(500, "NO_RESULT", "the stream of watch() " + why);
  }
}

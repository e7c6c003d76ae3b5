package io.borough.verticles.gateway.route;

import io.borough.error.ErrorCode;
import io.borough.impl.client.request.SizeLimits;
import io.borough.info.ExportInfo;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.flow.RequestBodyStream;
import io.borough.verticles.gateway.flow.ResponseWriteStream;
import io.borough.verticles.gateway.flow.StreamMemory;
import io.borough.verticles.gateway.syntax.RequestHeaders;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;

/**
 * The routes that export and import a partition, of which neither has more than a part in memory.
 *
 * <p>The deadline of an import restarts with each part of its body, as that of a blob's upload does.
 */
public final class ExportRoutes {
  private static final String NDJSON = "application/x-ndjson";

  private final Vertx vertx;
  private final GatewayNode node;
  private final BodyReader bodies;
  private final StreamMemory uploads;
  private final StreamMemory responses;
  private final SizeLimits limits;

  public ExportRoutes(Vertx vertx, GatewayNode node, BodyReader bodies, StreamMemory uploads, StreamMemory responses,
      SizeLimits limits) {
    this.vertx = vertx;
    this.node = node;
    this.bodies = bodies;
    this.uploads = uploads;
    this.responses = responses;
    this.limits = limits;
  }

  /** After the response's head a failure resets the connection, and the export's last line is missing. */
  void export(HttpExchange exchange, PartitionRoutes.Target target) {
    boolean exact = target.parameters().exact();
    target.parameters().end();
    if (exact) {
      requireOperator(exchange, target, "an exact export shows principals");
    }
    StreamMemory.Room room = responses.of(exchange, limits.maxValueBytes());
    room.begin(() -> {
      ResponseWriteStream out = new ResponseWriteStream(exchange, NDJSON, room);
      Future<ExportInfo> exported = exact
          ? node.cluster().exportExactly(target.partition(), out, exchange.remainingMs())
          : node.partition(target.partition(), exchange.remainingMs()).exportTo(out);
      exchange.onEnd(() -> { // also when the client has disconnected
        out.wake();
        exported.onComplete(ended -> room.release());
      });
      exported.onFailure(cause -> {
        if (exchange.isOpen()) {
          exchange.fail(cause);
        } else {
          exchange.reset();
        }
      });
    });
  }

  void importBody(HttpExchange exchange, PartitionRoutes.Target target) {
    byte[] replaced = target.parameters().replaces();
    boolean force = target.parameters().force();
    target.parameters().end();
    checkContentType(exchange.request());
    RequestBodyStream body = bodies.stream(vertx.getOrCreateContext(), exchange, Buffer.buffer());
    // A room has three times these bytes: those of a batch and of a value, besides what an upload has for a line.
    StreamMemory.Room room = uploads.of(exchange, ((long) limits.maxBatchBytes() + limits.maxValueBytes()) / 3);
    room.receives(body);
    room.begin(() -> {
      exchange.releaseReadAhead(); // the reservation counts from now on
      exchange.renewDeadline();
      exchange.mayWrite();
      body.onProgress(exchange::renewDeadline);
      exchange.onStall(cause -> { // the import tells how far it came, and its writes have deadlines of their own
        if (body.isWaitingForClient()) {
          body.fail(cause.code() != ErrorCode.TIMEOUT ? cause
              : ErrorCode.READ_TIMEOUT.failure("no part of the body has come within the request's timeoutMs"));
        }
      });
      Future<ExportInfo> imported = node.cluster().importInto(target.partition(), replaced, force, body,
          exchange.remainingMs(), () -> requireOperator(exchange, target, "a stored timer may have a principal"));
      exchange.onEnd(() -> {
        body.abandon();
        imported.onComplete(ended -> room.release()); // a batch may still be on its way to the log
      });
      BodyReader.sendContinue(exchange.request());
      imported.onFailure(exchange::fail).onSuccess(info -> {
        if (exchange.isOpen()) {
          HttpResponses.json(exchange.request(), 200, info.toJson().toBuffer());
        }
      });
    });
  }

  private static void requireOperator(HttpExchange exchange, PartitionRoutes.Target target, String why) {
    if (!exchange.allows(Permission.OPERATE)) {
      throw ErrorCode.FORBIDDEN.failure(why + ", so the request also needs the role operator");
    }
    exchange.requirePermission(Permission.OPERATE, target.partition()); // for the audit log
  }

  /** A web page can send some types without a preflight request. Programs may name any type, as curl does. */
  private static void checkContentType(HttpServerRequest request) {
    List<String> types = request.headers().getAll(HttpHeaders.CONTENT_TYPE);
    if (RequestHeaders.isFromBrowser(request)
        && (types.size() != 1 || !types.get(0).split(";", 2)[0].strip().equalsIgnoreCase(NDJSON))) {
      throw ErrorCode.CONTENT_TYPE_REFUSED.failure("this path requires content-type: " + NDJSON);
    }
  }
}

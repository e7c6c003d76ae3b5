package io.borough.verticles.gateway.route;

import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewPage;
import io.borough.error.ErrorCode;
import io.borough.impl.view.Views;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.exchange.HttpExchange;
import io.borough.verticles.gateway.exchange.HttpResponses;
import io.borough.verticles.gateway.flow.HeldResponses;
import io.borough.verticles.gateway.flow.StreamMemory;
import io.borough.verticles.gateway.syntax.ByteEncoding;
import io.borough.verticles.gateway.syntax.QueryParameters;
import io.borough.verticles.gateway.syntax.RawPath;
import io.borough.verticles.gateway.syntax.ViewJson;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import java.time.Duration;

/**
 * Serves the state and the rows of views. The target's partition is the one that stores the view, so a token with
 * prefixes opens a view only when it could scan that partition.
 */
public final class ViewRoutes {
  private static final int PAGE_BYTES = 1 << 20;

  private final GatewayNode node;
  private final StreamMemory rooms;
  private final HeldResponses responses;

  /** Makes the routes, which reserve a page in the rooms while they read it. */
  public ViewRoutes(GatewayNode node, StreamMemory rooms, HeldResponses responses) {
    this.node = node;
    this.rooms = rooms;
    this.responses = responses;
  }

  /** Returns the partition of the view in a path, or the beginning of the partitions of the listed views. */
  static String partitionOf(RawPath path, QueryParameters parameters) {
    String name = path.size() == 1 ? parameters.prefix() : path.text(1);
    return Views.partitionOf(name == null ? "" : name);
  }

  private static String nameOf(PartitionRoutes.Target target) {
    return target.partition().substring(Views.partitionOf("").length());
  }

  private View viewOf(HttpExchange exchange, PartitionRoutes.Target target) {
    return node.views().view(nameOf(target), exchange.remainingMs());
  }

  void list(HttpExchange exchange, PartitionRoutes.Target target) {
    ByteEncoding encoding = target.parameters().encoding();
    target.parameters().end();
    answer(exchange, node.views().list(nameOf(target)).map(views -> new JsonArray(views.stream()
        .map(view -> ViewJson.of(view, encoding, exchange.allows(Permission.READ))).toList()).toBuffer()));
  }

  void info(HttpExchange exchange, PartitionRoutes.Target target) {
    ByteEncoding encoding = target.parameters().encoding();
    target.parameters().end();
    answer(exchange, viewOf(exchange, target).info()
        .map(view -> ViewJson.of(view, encoding, exchange.allows(Permission.READ)).toBuffer()));
  }

  private void answer(HttpExchange exchange, Future<Buffer> json) {
    json.onSuccess(body -> {
      if (exchange.isOpen()) {
        responses.send(exchange, HttpResponses.JSON, body);
      }
    }).onFailure(exchange::fail);
  }

  void rows(HttpExchange exchange, PartitionRoutes.Target target) {
    QueryParameters parameters = target.parameters();
    ByteEncoding encoding = parameters.encoding();
    ScanOptions options = new ScanOptions().setRange(parameters.range(encoding)).setReverse(parameters.reverse())
        .setLimit(parameters.limit(View.MAX_PAGE_ROWS));
    String cursor = parameters.text("cursor");
    boolean waits = parameters.waits();
    String partition = parameters.text("partition");
    Long revision = parameters.revision();
    parameters.end();
    if ((partition == null) != (revision == null) || waits && partition != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("give either wait, or both partition and revision");
    }
    View view = viewOf(exchange, target);
    Duration timeout = Duration.ofMillis(Math.max(1, exchange.remainingMs()));
    Future<Void> awaited = waits ? view.awaitCurrent(timeout)
        : partition != null ? view.awaitWrite(partition, revision, timeout) : Future.succeededFuture();
    awaited.onFailure(exchange::fail).onSuccess(current -> {
      if (exchange.isOpen()) {
        StreamMemory.Room room = rooms.of(exchange, PAGE_BYTES);
        room.begin(() -> viewOf(exchange, target).list(options, cursor)
            .onComplete(read -> room.release())
            .onSuccess(page -> send(exchange, page, encoding)).onFailure(exchange::fail));
      }
    });
  }

  private void send(HttpExchange exchange, ViewPage page, ByteEncoding encoding) {
    if (exchange.isOpen()) {
      long bytes = page.rows().stream().mapToLong(
          row -> row.key().length() + row.value().length() + row.partition().length() + row.sourceKey().length()).sum();
      responses.send(exchange, HttpResponses.JSON, bytes, ViewJson.pieces(page, encoding));
    }
  }
}

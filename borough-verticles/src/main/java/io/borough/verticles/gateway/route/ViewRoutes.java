package io.borough.verticles.gateway.route;

import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewGroups;
import io.borough.ViewPage;
import io.borough.ViewReading;
import io.borough.error.ErrorCode;
import io.borough.impl.view.KeyParts;
import io.borough.impl.view.Views;
import io.borough.info.ViewInfo;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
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
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Serves the state, the rows and the totals of views. The target's partition is the one that stores the view, so a
 * token with prefixes opens a view only when it could scan that partition.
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

  /** The key and the message of a failure may quote a value. */
  private static UnaryOperator<String> causesFor(HttpExchange exchange) {
    return exchange.allows(Permission.READ) ? exchange::shownCause : null;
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
        .map(view -> ViewJson.of(view, encoding, causesFor(exchange))).toList()).toBuffer()));
  }

  void info(HttpExchange exchange, PartitionRoutes.Target target) {
    ByteEncoding encoding = target.parameters().encoding();
    target.parameters().end();
    answer(exchange, viewOf(exchange, target).info()
        .map(view -> ViewJson.of(view, encoding, causesFor(exchange)).toBuffer()));
  }

  private void answer(HttpExchange exchange, Future<Buffer> json) {
    json.onSuccess(body -> {
      if (exchange.isOpen()) {
        responses.send(exchange, HttpResponses.JSON, body);
      }
    }).onFailure(exchange::fail);
  }

  void totals(HttpExchange exchange, PartitionRoutes.Target target) {
    List<String> group = Objects.requireNonNullElse(target.parameters().group(), List.of());
    afterWait(exchange, target, view -> view.totals(group),
        read -> answer(exchange, read.get().map(totals -> ViewJson.of(totals, ViewJson::of).toBuffer())));
  }

  void groups(HttpExchange exchange, PartitionRoutes.Target target) {
    QueryParameters parameters = target.parameters();
    List<String> group = Objects.requireNonNullElse(parameters.group(), List.of());
    ScanOptions options = pageOf(parameters);
    String cursor = parameters.text("cursor");
    afterWait(exchange, target, view -> groups(view, target, group, options, cursor), read -> inRoom(exchange, read,
        page -> responses.send(exchange, HttpResponses.JSON, ViewJson.of(page, ViewJson::of).toBuffer())));
  }

  /** A whole key has an empty page, because a client learns only from a page how many parts the key has. */
  private Future<ViewGroups> groups(View view, PartitionRoutes.Target target, List<String> group,
      ScanOptions options, String cursor) {
    return keysOf(target).compose(keys -> group.isEmpty() || group.size() != keys.names().size()
        ? view.groups(group, options, cursor)
        : view.totals(group).map(valid -> new ViewGroups(keys.names(), List.of(), false, null)));
  }

  void rows(HttpExchange exchange, PartitionRoutes.Target target) {
    QueryParameters parameters = target.parameters();
    ByteEncoding encoding = parameters.encoding();
    ScanOptions options = pageOf(parameters).setRange(parameters.range(encoding));
    String cursor = parameters.text("cursor");
    List<String> group = parameters.group();
    if (group != null && !group.isEmpty() && options.getPrefix() != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("give either group or prefix");
    }
    afterWait(exchange, target, view -> rows(view, target, group, options, cursor),
        read -> inRoom(exchange, read, rows -> send(exchange, rows, encoding)));
  }

  /** Reads a page, with the parts of its keys unless the group is null. */
  private Future<Rows> rows(View view, PartitionRoutes.Target target, List<String> group,
      ScanOptions options, String cursor) {
    Future<ScanOptions> narrowed = group == null || group.isEmpty() ? Future.succeededFuture(options)
        : view.totals(group).map(totals -> options.setPrefix(totals.key()));
    return narrowed.compose(range -> view.list(range, cursor))
        .compose(page -> (group == null ? Future.succeededFuture(KeyParts.UNKNOWN) : keysOf(target))
            .map(keys -> new Rows(page, keys)));
  }

  private record Rows(ViewPage page, KeyParts keys) {}

  private Future<KeyParts> keysOf(PartitionRoutes.Target target) {
    return node.views().keyParts(nameOf(target));
  }

  private static ScanOptions pageOf(QueryParameters parameters) {
    return new ScanOptions().setReverse(parameters.reverse()).setLimit(parameters.limit(View.MAX_PAGE_ROWS));
  }

  /**
   * Takes the last parameters, which say what writes the view is to have, and answers when it has them.
   *
   * @param answer takes the read, which also tells the age of its result
   */
  private <T> void afterWait(HttpExchange exchange, PartitionRoutes.Target target, Function<View, Future<T>> read,
      Consumer<Supplier<Future<ViewReading<T>>>> answer) {
    QueryParameters parameters = target.parameters();
    boolean waits = parameters.waits();
    boolean dated = parameters.dated();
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
        answer.accept(() -> {
          View plain = viewOf(exchange, target);
          return waits && !dated ? read.apply(plain).map(ViewRoutes::current)
              : plain.dated(inAnyState -> read.apply(dated ? inAnyState : plain));
        });
      }
    });
  }

  private static <T> ViewReading<T> current(T value) {
    return new ViewReading<>(value, ViewInfo.State.CURRENT, Duration.ZERO);
  }

  private <T> void inRoom(HttpExchange exchange, Supplier<Future<T>> read, Consumer<T> send) {
    StreamMemory.Room room = rooms.of(exchange, PAGE_BYTES);
    room.begin(() -> read.get().onComplete(ended -> room.release()).onFailure(exchange::fail).onSuccess(page -> {
      if (exchange.isOpen()) {
        send.accept(page);
      }
    }));
  }

  private void send(HttpExchange exchange, ViewReading<Rows> read, ByteEncoding encoding) {
    Rows rows = read.value();
    long bytes = rows.page.rows().stream().mapToLong(
        row -> row.key().length() + row.value().length() + row.partition().length() + row.sourceKey().length()).sum();
    responses.send(exchange, HttpResponses.JSON, bytes, ViewJson.pieces(rows.page, rows.keys, read, encoding));
  }
}

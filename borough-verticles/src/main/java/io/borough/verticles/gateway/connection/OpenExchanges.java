package io.borough.verticles.gateway.connection;

import io.borough.impl.async.Ticker;
import io.borough.impl.http.UnreadBodyDrain;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.metrics.HttpLoad;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The requests without a complete response. Belongs to the event loop. */
public final class OpenExchanges {
  /** 50 ms: clients are promised a response within the deadline plus 500 ms. */
  public static final long SWEEP_MS = 50;

  private final Vertx vertx;
  private final GatewayMetrics metrics;
  private final ConnectionTracker connections;
  private final AuditLog audit;
  private final HttpLoad load;
  private final Ticker ticker;
  private final Supplier<String> clusterId;
  private final Set<HttpExchange> open = new LinkedHashSet<>(); // GatewayHandler bounds the requests for partitions
  private long headBytes;

  public OpenExchanges(Vertx vertx, GatewayMetrics metrics, ConnectionTracker connections, AuditLog audit,
      HttpLoad load, Ticker ticker, Supplier<String> clusterId) {
    this.vertx = vertx;
    this.metrics = metrics;
    this.connections = connections;
    this.audit = audit;
    this.load = load;
    this.ticker = ticker;
    this.clusterId = clusterId;
  }

  String clusterId() {
    return clusterId.get();
  }

  public int size() {
    return open.size();
  }

  /** Returns the heap that the heads of the open requests take. */
  public long headBytes() {
    return headBytes;
  }

  public HttpExchange begin(HttpServerRequest request, long timeoutMs) {
    HeadSize head = HeadSize.of(request);
    HttpExchange exchange =
        new HttpExchange(this, request, head, !connections.tryKeep(request.connection(), head), timeoutMs, ticker);
    open.add(exchange);
    headBytes += head.openBytes();
    connections.requestBegan(request.connection());
    exchange.begin();
    return exchange;
  }

  void failed(Throwable cause) {
    load.failed(cause);
  }

  void ended(HttpExchange exchange) {
    open.remove(exchange);
    headBytes -= exchange.head().openBytes();
    HttpServerRequest request = exchange.request();
    connections.requestEnded(request.connection());
    HttpServerResponse response = request.response();
    long nanos = exchange.elapsedNanos();
    metrics.record(exchange.route(), request.method(), response, nanos);
    load.record(response.headWritten() ? response.getStatusCode() : 0, exchange.isEndless(), nanos);
    if (exchange.isOperatorCall()) {
      audit.record(AuditLog.Event.OPERATOR_CALL,
          exchange.auditDetails().put("path", request.path()).put("status", request.response().getStatusCode()));
    }
    if (request.response().ended()) { // otherwise the connection is closed or closing
      if (exchange.endsConnection() && !UnreadBodyDrain.isUnread(request)) {
        request.connection().close();
      } else {
        UnreadBodyDrain.start(vertx, request, exchange::isEndUnwritten);
      }
    }
  }

  /** Times out the exchanges whose deadline has passed. */
  public void sweep() {
    long now = ticker.nanos();
    List<HttpExchange> waiting = open.stream().filter(HttpExchange::isOpen).collect(Collectors.toList());
    waiting.forEach(exchange -> exchange.checkDeadline(now)); // removes it from the set
  }

  /** Breaks off the responses that may never end. */
  public void resetEndless() {
    open.stream().filter(HttpExchange::isEndless).toList().forEach(HttpExchange::reset);
  }

  /** Fails the exchanges without a response, because the gateway stops. */
  public void failStopped() {
    open.stream().filter(HttpExchange::isOpen).toList().forEach(HttpExchange::failStopped);
  }
}

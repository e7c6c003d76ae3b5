package io.borough.verticles.gateway.route;

import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.feed.DeclaredFeed;
import io.borough.impl.http.feed.ChangeFormat;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.verticles.access.LastingGrant;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.flow.StreamMemory;
import io.borough.verticles.gateway.syntax.ByteEncoding;
import io.borough.verticles.gateway.syntax.QueryParameters;
import io.vertx.core.http.HttpServerRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Serves the change feeds of a partition and of a prefix, and ends them when their credentials end or the gateway
 * stops. Belongs to the event loop.
 */
public final class FeedRoutes {
  /** What a {@link ChangeStream} reads ahead: a page for each shard, and smaller pages for many shards. */
  private static final long PAGE_BYTES = 256 * 1_024;
  private static final int MAX_PAGES = 24;

  private final GatewayNode node;
  private final StreamMemory rooms;
  private final Function<HttpServerRequest, LastingGrant> grants;
  private final int maxFeeds;
  private final Set<OpenFeed> open = new LinkedHashSet<>(); // at most maxFeeds
  private boolean stopped;

  /**
   * Creates the routes, whose owner calls {@link #tick} and {@link #stop}.
   *
   * @param grants follows the credentials of a request
   * @param maxFeeds how many feeds may be open
   */
  public FeedRoutes(GatewayNode node, StreamMemory rooms, Function<HttpServerRequest, LastingGrant> grants,
      int maxFeeds) {
    this.node = node;
    this.rooms = rooms;
    this.grants = grants;
    this.maxFeeds = maxFeeds;
  }

  void ofPartition(HttpExchange exchange, PartitionRoutes.Target target) {
    serve(exchange, target, false, 1,
        options -> node.partition(target.partition(), exchange.remainingMs()).changes(options));
  }

  void ofPrefix(HttpExchange exchange, PartitionRoutes.Target target) {
    serve(exchange, target, true, Math.min(MAX_PAGES, node.shards()),
        options -> node.cluster().changes(target.partition(), options));
  }

  /** Answers without a feed. An {@code EventSource} gets a failure that may pass as an event. */
  void refuse(HttpExchange exchange, BoroughException failure) {
    exchange.noteFailure(failure);
    new OpenFeed(exchange, ChangeFormat.stored(true, null), 0).response.fail(failure);
  }

  private void serve(HttpExchange exchange, PartitionRoutes.Target target, boolean byPrefix, int pages,
      Function<ChangeOptions, ChangeStream> opener) {
    QueryParameters parameters = target.parameters();
    String table = parameters.text("table");
    String value = parameters.text("value");
    boolean stored = table == null && value == null;
    ByteEncoding encoding = stored ? parameters.encoding() : ByteEncoding.BASE64;
    ChangeOptions options = parameters.changes(encoding, byPrefix ? "keyPrefix" : "prefix");
    Long valueBytes = stored ? parameters.valueBytes(encoding, options.isValues()) : null;
    parameters.end();
    ChangeFormat format;
    try {
      format = stored ? ChangeFormat.stored(encoding == ByteEncoding.BASE64, valueBytes)
          : declared(exchange, target.partition(), byPrefix, table, value);
    } catch (BoroughException e) {
      refuse(exchange, e);
      return;
    }
    if (parameters.text("timeoutMs") == null) {
      exchange.setTimeoutMs(FeedResponse.START_TIMEOUT_MS);
    }
    OpenFeed feed = new OpenFeed(exchange, format, pages * PAGE_BYTES);
    if (stopped) {
      feed.response.fail(stopping());
    } else if (open.size() >= maxFeeds) {
      BoroughException full = ErrorCode.OVERLOADED.failure(maxFeeds + " feeds of this gateway are open");
      exchange.noteFailure(full);
      feed.response.fail(full);
    } else if (!exchange.isEnded()) {
      open.add(feed);
      exchange.setEndless();
      feed.response.outcome().onComplete(ended -> open.remove(feed));
      exchange.onEnd(feed.response::clientLeft);
      exchange.onStall(feed.response::fail); // the deadline is for the head
      feed.response.begin(options, opener);
    }
  }

  private ChangeFormat declared(HttpExchange exchange, String partitions, boolean byPrefix, String table,
      String value) {
    if (table != null && value != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("table: contradicts value; a feed follows one of them");
    }
    return ChangeFormat.declared(
        DeclaredFeed.of(node.declaredState(partitions, byPrefix, table != null ? table : value, table != null)),
        exchange::shownCause);
  }

  /** Checks the credentials of each feed, and sends its heartbeat. Called every {@link FeedResponse#TICK_MS}. */
  public void tick() {
    List.copyOf(open).forEach(OpenFeed::tick);
  }

  /** Ends all feeds at once, and refuses further ones. */
  public void stop() {
    stopped = true;
    List.copyOf(open).forEach(feed -> feed.response.fail(stopping()));
  }

  /** Returns the number of open feeds. */
  public int size() {
    return open.size();
  }

  private static BoroughException stopping() {
    return ErrorCode.STOPPED.failure("the node stops; resume the feed at any node");
  }

  /** The response of one feed. */
  private final class OpenFeed extends LastingStream {
    private final FeedResponse response;

    OpenFeed(HttpExchange exchange, ChangeFormat format, long readAheadBytes) {
      super(exchange, rooms, grants.apply(exchange.request()), readAheadBytes);
      this.response = new FeedResponse(exchange.context(), exchange.request(), format, this);
    }

    void tick() {
      BoroughException lost = checkGrant(Permission.READ, "feed");
      if (lost != null) {
        response.fail(lost);
      } else {
        response.tick();
      }
    }
  }
}

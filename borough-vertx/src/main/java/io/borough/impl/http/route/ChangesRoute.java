package io.borough.impl.http.route;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.StateDeclaration;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.feed.DeclaredFeed;
import io.borough.impl.http.feed.ChangeFormat;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.impl.http.feed.JsonField;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Objects;

/**
 * Sends a partition's feed for requests to an application's own server. The path chooses the partition and the keys;
 * the rest of a request chooses only the framing and where the feed begins.
 */
public final class ChangesRoute {
  private static final String METHODS = "GET, HEAD";
  private static final ChangeFormat TEXT = ChangeFormat.stored(false, null);

  private final Borough borough;
  private final NameTemplate partitions;
  private final NameTemplate prefixes; // null when the options have the range
  private final ChangeOptions options;
  private final ChangeFormat format;

  private ChangesRoute(Borough borough, String partition, NameTemplate prefixes, ChangeOptions options,
      ChangeFormat format) {
    if (options.getAfter() != null) {
      throw new IllegalArgumentException("options: each client has its own cursor");
    }
    this.borough = Objects.requireNonNull(borough, "borough");
    this.partitions = new NameTemplate(partition);
    this.prefixes = prefixes;
    this.options = new ChangeOptions(options).setStartOver(true);
    this.format = new Anonymous(format);
  }

  /** Returns the route of keys and values as text. */
  public static ChangesRoute ofText(Borough borough, String partition, ChangeOptions options) {
    return new ChangesRoute(borough, partition, null, options, TEXT);
  }

  /** Returns the route of the keys with a prefix, which may have path parameters. */
  public static ChangesRoute ofPrefix(Borough borough, String partition, String prefix, ChangeOptions options) {
    NameTemplate prefixes = new NameTemplate(prefix);
    if (!prefixes.isPrefixFree()) {
      throw new IllegalArgumentException("\"" + prefix + "\" has parameters, so it must end with a slash");
    }
    return new ChangesRoute(borough, partition, prefixes, withoutRange(options), TEXT);
  }

  /** Returns the route of a typed partition. */
  public static ChangesRoute ofTyped(Borough borough, String partition, Codec<?> keys, Codec<?> values,
      ChangeOptions options) {
    return new ChangesRoute(borough, partition, null, options, ChangeFormat.declared(DeclaredFeed.of(keys, values)));
  }

  /** Returns the route of an actor's value or table. */
  public static ChangesRoute ofDeclared(Borough borough, String partition, StateDeclaration<?, ?> state,
      ChangeOptions options) {
    DeclaredFeed<?, ?> feed = DeclaredFeed.of(Objects.requireNonNull(state, "state"));
    return new ChangesRoute(borough, partition, null, feed.narrow(withoutRange(options)), ChangeFormat.declared(feed));
  }

  private static ChangeOptions withoutRange(ChangeOptions options) {
    if (!options.getRange().equals(KeyRange.all())) {
      throw new IllegalArgumentException("options: a prefix or a declaration takes no further range of keys");
    }
    return options;
  }

  /** Answers a request. Fails, or throws, with what the exchange has to answer. */
  public Future<Void> serve(RouteExchange exchange) {
    HttpServerRequest request = exchange.request();
    if (request.method() != HttpMethod.GET && request.method() != HttpMethod.HEAD) {
      request.response().putHeader(HttpHeaders.ALLOW, METHODS);
      throw ErrorCode.METHOD_NOT_ALLOWED.failure("this path allows " + METHODS);
    }
    Partition partition = borough.partition(partitions.partition(exchange.parameters()));
    ChangeOptions own = prefixes == null ? options
        : new ChangeOptions(options).setRange(KeyRange.prefix(Buffer.buffer(prefixes.fill(exchange.parameters()))));
    FeedResponse response = new FeedResponse(exchange.context(), request, format, new ExchangeHost());
    response.run(own, partition::changes);
    exchange.whenOver().onComplete(over -> response.clientLeft());
    return response.outcome();
  }

  /** Leaves failures to the exchange, which gets them as the response's outcome. */
  private static final class ExchangeHost implements FeedResponse.Host {
    @Override
    public void refuse(BoroughException failure) {
      // the exchange calls the router's failure handlers
    }

    @Override
    public void reset() {
      // the exchange resets a response that has begun
    }

    @Override
    public boolean forgivesCursors() {
      return true; // a page cannot make its EventSource forget a cursor
    }
  }

  /** Writes changes as another format does, without the ids of requests, for the range that the route has chosen. */
  private static final class Anonymous extends ChangeFormat {
    private final ChangeFormat format;

    Anonymous(ChangeFormat format) {
      this.format = format;
    }

    @Override
    public boolean showsRequestIds() {
      return false;
    }

    @Override
    public JsonField begin(Buffer out, Change change) {
      return format.begin(out, change);
    }
  }
}

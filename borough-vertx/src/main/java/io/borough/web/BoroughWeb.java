package io.borough.web;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ExposedAddress;
import io.borough.Principal;
import io.borough.StateDeclaration;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.bus.BridgeTickets;
import io.borough.impl.client.request.HandlerTraffic;
import io.borough.impl.client.request.RequestIds;
import io.borough.impl.error.Failures;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.http.PathEncoding;
import io.borough.impl.http.ServerShutdown;
import io.borough.impl.http.blob.EntityTags;
import io.borough.impl.http.memory.ClientLimit;
import io.borough.impl.http.route.BlobRoute;
import io.borough.impl.http.route.ChangesRoute;
import io.borough.impl.http.route.ClientRoute;
import io.borough.impl.http.route.HandlerCall;
import io.borough.impl.http.route.NameTemplate;
import io.borough.impl.http.route.RouteExchange;
import io.borough.impl.http.route.ServiceRoute;
import io.borough.impl.http.route.StreamRoute;
import io.borough.impl.http.socket.SocketRoute;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.auth.User;
import io.vertx.ext.bridge.BridgeEventType;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.sockjs.BridgeEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Handlers for the router of an application. Needs vertx-web. */
public final class BoroughWeb {
  private static final EscapingLog LOG = new EscapingLog(BoroughWeb.class);
  private static final LogLimiter BRIDGE_LINES = new LogLimiter(1, Duration.ofMinutes(1));
  private static final String REQUEST_ID = "Idempotency-Key";
  private static final String UPLOAD_LIMIT = "borough.uploadLimit"; // these three: in the data of a routing context
  private static final String USER = "borough.user";
  private static final String CLUSTER_ID = "borough.clusterId";
  private static final long STREAM_TIMEOUT_MS = 60_000; // as long as proxies usually wait
  private static final long MAX_CALL_BYTES = 1 << 20; // as much as the gateway reads of a call

  private BoroughWeb() {}

  /**
   * Returns a failure handler that answers a {@link BoroughException} as the gateway does: with its {@link
   * BoroughException#httpStatus() status}, its {@link BoroughException#httpHeaders() headers} and its {@link
   * BoroughException#toJson() JSON}, which has no text of an exception. Other headers that the route has set, such as
   * those of CORS, are kept.
   *
   * <pre>{@code
   * router.route().failureHandler(BoroughWeb.failureHandler());
   * }</pre>
   *
   * <p>Every other failure is passed to the next failure handler. When the response has begun, the handler resets it,
   * so that the client does not take a part for the whole.
   *
   * @return a handler that any number of routers may share
   */
  public static Handler<RoutingContext> failureHandler() {
    return routing -> answer(routing, routing.failure(), routing::next);
  }

  /**
   * Names the user of an HTTP request, after a login that leaves no {@code routing.user()} with a subject, or to give
   * the user claims. The calls of this class's handlers have this {@link io.borough.Call#principal principal}. A call
   * of your own has it only if it takes the {@link #requestOptions}.
   *
   * <pre>{@code
   * router.route().handler(routing -> {
   *   BoroughWeb.setUser(routing, Principal.of(sessions.userOf(routing)));
   *   routing.next();
   * });
   * }</pre>
   *
   * @param routing the request
   * @param user null for nobody
   */
  public static void setUser(RoutingContext routing, @Nullable Principal user) {
    routing.put(USER, Optional.ofNullable(user));
  }

  /**
   * Names the user of an HTTP request, without claims; otherwise as {@link #setUser(RoutingContext, Principal)}.
   *
   * @param routing the request
   * @param name as {@link Principal#of(String)} takes it; null for nobody
   */
  public static void setUser(RoutingContext routing, @Nullable String name) {
    setUser(routing, name == null ? null : Principal.of(name));
  }

  /**
   * Returns the options for the call that an HTTP request asks for. Their principal is the user that {@linkplain
   * #setUser(RoutingContext, Principal) was set}, or else the subject of {@code routing.user()}, or nobody. They have
   * the request's {@code Idempotency-Key}, if it has one, as their {@link RequestOptions#setRequestId id}: so they are
   * for one call of each partition. The key is read as the gateway reads it.
   *
   * @param routing the request
   * @return new options, which any thread may use
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the key is empty, or there are two;
   *     {@code UNAUTHORIZED} when the request's user has no subject
   */
  public static RequestOptions requestOptions(RoutingContext routing) {
    List<String> ids = routing.request().headers().getAll(REQUEST_ID).stream().distinct()
        .map(RequestIds::ofKey).toList();
    if (ids.size() > 1 || ids.contains("")) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(
          REQUEST_ID + (ids.size() > 1 ? ": is given twice, with different values" : ": is empty")));
    }
    return new RequestOptions().setRequestId(ids.isEmpty() ? null : ids.get(0)).setPrincipal(userOf(routing));
  }

  private static Principal userOf(RoutingContext routing) {
    Optional<Principal> named = routing.get(USER);
    if (named != null || routing.user() == null) {
      return named == null ? null : named.orElse(null);
    } else if (routing.user().subject() == null) { // as nobody, all such users would share their stored replies
      throw Failures.received(ErrorCode.UNAUTHORIZED.failure(
          "the login's user has no subject, so the application must name that user by BoroughWeb.setUser"));
    }
    return Principal.of(routing.user().subject());
  }

  /**
   * Returns a handler that calls the method which the path parameter {@code method} names, with the {@link
   * #requestOptions request's options}. Bodies and results are those of the gateway's route for a method.
   *
   * <pre>{@code
   * router.post("/wallet/:method").handler(BodyHandler.create(false).setBodyLimit(4_096))
   *     .handler(BoroughWeb.serviceHandler(borough, Wallet.class, routing -> "wallet/" + routing.user().subject()));
   * }</pre>
   *
   * <p>A request needs the content type {@code application/json} or an {@code Idempotency-Key}, which a form of another
   * site cannot send. A method that returns a stream is {@code UNSUPPORTED}. A null for a record is {@code
   * UNREADABLE_ARGUMENTS}, unless the parameter is an added one. Failures go to the {@link #failureHandler()}.
   *
   * @param borough any node or client
   * @param service has the methods that may be called, apart from internal ones. It may be a part of what the
   *     partition's actor serves, such as a parent of its interface
   * @param partition chooses the partition of a request
   * @return a handler for a POST route, after a {@code BodyHandler}
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   */
  public static Handler<RoutingContext> serviceHandler(Borough borough, Class<?> service,
      Function<RoutingContext, String> partition) {
    ServiceRoute route = new ServiceRoute(Objects.requireNonNull(borough, "borough"), service);
    Objects.requireNonNull(partition, "partition");
    return routing -> {
      String method = routing.pathParam("method");
      if (method == null || !routing.body().available() || routing.request().method() != HttpMethod.POST) {
        throw new IllegalStateException("a service's route needs POST, the path parameter :method, and a BodyHandler");
      }
      PathEncoding.requireUtf8(routing.request().path(), routing.pathParams());
      route.call(routing.request(), partition.apply(routing), method, routing.body().buffer(), requestOptions(routing))
          .onFailure(routing::fail);
    };
  }

  /**
   * Returns a handler that serves Borough's client for pages, as an ES module that a browser imports without a build.
   * The client calls the routes of {@code serviceHandler}, and follows their streams and those of {@code
   * changesHandler}.
   *
   * <pre>{@code
   * router.get("/borough.js").handler(BoroughWeb.clientHandler());
   * }</pre>
   *
   * <p>A browser revalidates its copy by the entity tag, so it gets the client of each new version. A path that ends
   * with {@code .d.ts} gets the client's types for TypeScript.
   *
   * @return a handler for GET and HEAD, which any number of routers may share
   */
  public static Handler<RoutingContext> clientHandler() {
    ClientRoute route = new ClientRoute();
    return routing -> route.serve(routing.request());
  }

  /**
   * Returns a handler through which a page calls a service, and reads the streams that its methods return. <b>Whoever
   * reaches the route may call each method of the interface</b>, so check the user before it.
   *
   * <pre>{@code
   * router.post("/rooms/:room/:method").handler(BoroughWeb.serviceHandler(borough, Room.class, "room/:room"));
   * }</pre>
   *
   * <p>Calls are those of {@link #serviceHandler(Borough, Class, Function)}. A stream of items is sent as
   * server-sent events if the request accepts them, and then breaks off when the server shuts down.
   *
   * <p>The handler answers Borough's failures itself, as the {@link #failureHandler()} does. While the node has not
   * started, or the service is not deployed, the failure is {@code UNAVAILABLE}, so that a client repeats its call.
   *
   * @param borough any node or client
   * @param service has the methods that may be called, apart from internal ones. It may be a part of what the
   *     partition's actor serves, such as a parent of its interface
   * @param partition as for {@link #blobHandler}
   * @return a handler for a route with the path parameter {@code :method}, or whose path ends with {@code /*}. Without
   *     a {@code BodyHandler} before it, it takes a body of at most 1 MiB, which an {@link #uploadLimitHandler} can
   *     only lower
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   * @throws IllegalArgumentException when the template has an asterisk or a brace, which stand for no parameter
   */
  public static Handler<RoutingContext> serviceHandler(Borough borough, Class<?> service, String partition) {
    if (partition.chars().anyMatch(c -> c == '*' || c == '{' || c == '}')) {
      throw new IllegalArgumentException("the template \"" + partition + "\" has *, { or }, which stand for no path"
          + " parameter; write a parameter with a colon, as in \"room/:room\"");
    }
    NameTemplate partitions = new NameTemplate(partition);
    return streamingServiceHandler(borough, service, routing -> partitions.partition(routing.pathParams()));
  }

  /**
   * Does what {@link #serviceHandler(Borough, Class, String)} does, for a partition that the path does not name, such
   * as the user's own.
   *
   * @param borough any node or client
   * @param service has the methods that may be called
   * @param partition chooses the partition of a request. What it throws goes to the router's failure handlers, unless
   *     it is a {@link BoroughException}
   * @return a handler for a route with the path parameter {@code :method}, or whose path ends with {@code /*}
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the interface cannot be a service
   */
  public static Handler<RoutingContext> streamingServiceHandler(Borough borough, Class<?> service,
      Function<RoutingContext, String> partition) {
    ServiceRoute route = new ServiceRoute(Objects.requireNonNull(borough, "borough"), service);
    Objects.requireNonNull(partition, "partition");
    return routing -> {
      String method = routing.pathParams().getOrDefault("method", routing.pathParam("*"));
      if (method == null) {
        throw new IllegalStateException("a service's route needs the path parameter :method, or ends with /*");
      }
      exchangeOf(routing, routing.body().available() ? Long.MAX_VALUE : MAX_CALL_BYTES,
          cause -> answer(routing, cause, () -> routing.fail(cause)))
          .serve(exchange -> route.serve(exchange, partition.apply(routing), method, requestOptions(routing)));
    };
  }

  /**
   * Returns a handler that serves blobs: GET and HEAD with ranges, PUT and DELETE, all with conditions on the entity
   * tag. <b>Whoever reaches the route may use each of its methods</b>, so check the user before it.
   *
   * <pre>{@code
   * router.route("/media/:camera/:name").handler(BoroughWeb.blobHandler(borough, "media/:camera", ":name"));
   * }</pre>
   *
   * <p>The key's extension gives the content type of audio, video, pictures and plain text. No blob runs as a page. An
   * asynchronous handler before this one must pause the request. Failures go to the {@link #failureHandler()}.
   *
   * @param borough any node or client
   * @param partition the partition's name, in which {@code :name} stands for that path parameter. A parameter that is
   *     not UTF-8, or has a slash or a control character, is refused with {@code NAME_INVALID}
   * @param key the blob's key, in the same form
   * @return a handler that needs no {@code BodyHandler}
   * @throws IllegalArgumentException when a name is empty, or nothing separates two of its parameters
   */
  public static Handler<RoutingContext> blobHandler(Borough borough, String partition, String key) {
    BlobRoute route = new BlobRoute(borough, partition, key);
    return routing -> exchangeOf(routing)
        .serve(exchange -> route.serve(exchange, clusterId -> routing.put(CLUSTER_ID, clusterId)));
  }

  /**
   * Returns a handler that sends a partition's changes to an {@code EventSource}, from now on, with keys and values as
   * text. <b>Whoever reaches the route may read every entry of the partition</b>, so check the user before it.
   *
   * <pre>{@code
   * router.get("/rooms/:room/changes").handler(BoroughWeb.changesHandler(borough, "room/:room"));
   * }</pre>
   *
   * <p>The events are those of {@link FeedResponses}, without the ids of requests. The response continues when the
   * partition's leader changes, and a client that reconnects continues after its {@code Last-Event-ID}. If that cursor
   * is too old or invalid, the client gets the event {@code snapshot} and the present entries.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @return a handler for a GET route
   */
  public static Handler<RoutingContext> changesHandler(Borough borough, String partition) {
    return changesHandler(borough, partition, new ChangeOptions());
  }

  /**
   * Does what {@link #changesHandler(Borough, String)} does, for a range of keys, or beginning with a snapshot.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @param options of every feed, which always {@linkplain ChangeOptions#setStartOver starts over}; are copied
   * @return a handler for a GET route
   * @throws IllegalArgumentException when the options have a cursor
   */
  public static Handler<RoutingContext> changesHandler(Borough borough, String partition, ChangeOptions options) {
    return changesHandler(ChangesRoute.ofText(borough, partition, options));
  }

  /**
   * Does what {@link #changesHandler(Borough, String, ChangeOptions)} does, for the keys with a prefix.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @param keyPrefix in the same form, such as {@code "inbox/:user/"}
   * @param options of every feed; are copied
   * @return a handler for a GET route
   * @throws IllegalArgumentException when the options have a cursor or a range, or a prefix with parameters does not
   *     end with a slash: the prefix of user 1 would include the keys of user 12
   */
  public static Handler<RoutingContext> changesHandler(Borough borough, String partition, String keyPrefix,
      ChangeOptions options) {
    return changesHandler(ChangesRoute.ofPrefix(borough, partition, keyPrefix, options));
  }

  /**
   * Does what {@link #changesHandler(Borough, String, ChangeOptions)} does, for a {@link io.borough.TypedPartition}.
   * Keys and values are decoded, and sent as JSON like the rows of a table. Needs jackson-databind.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @param keys decodes the keys
   * @param values decodes the values
   * @param options of every feed; are copied
   * @return a handler for a GET route
   * @throws IllegalArgumentException when the options have a cursor
   */
  public static Handler<RoutingContext> changesHandler(Borough borough, String partition, Codec<?> keys,
      Codec<?> values, ChangeOptions options) {
    return changesHandler(ChangesRoute.ofTyped(borough, partition, keys, values, options));
  }

  /**
   * Does what {@link #changesHandler(Borough, String, ChangeOptions)} does, for one value or table of an actor, and no
   * other entry. Keys and values are decoded, and sent as JSON. Needs jackson-databind.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @param state the declaration that the partition's actor has
   * @param options of every feed; are copied
   * @return a handler for a GET route
   * @throws IllegalArgumentException when the options have a cursor or a range
   */
  public static Handler<RoutingContext> changesHandler(Borough borough, String partition, StateDeclaration<?, ?> state,
      ChangeOptions options) {
    return changesHandler(ChangesRoute.ofDeclared(borough, partition, state, options));
  }

  private static Handler<RoutingContext> changesHandler(ChangesRoute route) {
    return routing -> exchangeOf(routing).serve(route::serve);
  }

  /**
   * Returns a handler that passes a request's body to a partition's handler as the stream {@code "body"}, and answers
   * with the reply's stream of that name, or else with its body. Both streams flow at once, and fail after a minute
   * without progress. The reply to a GET must begin within a minute, and may then be silent for any time. Behind a
   * proxy, the reply to a long upload of a known length waits in memory until that upload has ended.
   *
   * <pre>{@code
   * router.post("/logs/:camera").handler(BoroughWeb.streamHandler(borough, "log/:camera"));
   * }</pre>
   *
   * <p>The call has the {@link #requestOptions request's principal and id}. Its headers are the content type, {@code
   * X-*}, {@code Borough-Query}, and {@code Borough-Param-NAME} for each path parameter. The parameter {@code :action}
   * also gives the header {@code action}. A page of another origin is refused unless a {@code CorsHandler} names it.
   * Failures are treated as by {@link #send}.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @return a handler that needs no {@code BodyHandler}
   */
  public static Handler<RoutingContext> streamHandler(Borough borough, String partition) {
    return streamHandler(borough, partition, new RequestOptions(),
        new RequestOptions().setIdleTimeoutMs(STREAM_TIMEOUT_MS));
  }

  /**
   * Does what {@link #streamHandler(Borough, String)} does, with other timeouts or further headers. Without a timeout
   * in the options, the reply must begin within a minute. The streams have an idle timeout only if the options do.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @param options of every call; are copied
   * @return a handler that needs no {@code BodyHandler}
   * @throws IllegalArgumentException when the options have an id or a principal, or are those of a read
   */
  public static Handler<RoutingContext> streamHandler(Borough borough, String partition, RequestOptions options) {
    return streamHandler(borough, partition, options, options);
  }

  private static Handler<RoutingContext> streamHandler(Borough borough, String partition, RequestOptions ofDownloads,
      RequestOptions ofUploads) {
    Handler<RoutingContext> downloads = callHandler(borough, partition, patient(ofDownloads), StreamRoute::serve);
    Handler<RoutingContext> uploads = callHandler(borough, partition,
        ofUploads.getIdleTimeoutMs() > 0 ? ofUploads : patient(ofUploads), StreamRoute::serve);
    return routing -> (routing.request().method() == HttpMethod.GET ? downloads : uploads).handle(routing);
  }

  /** Returns options that have a minute, unless they have a timeout of their own. */
  private static RequestOptions patient(RequestOptions options) {
    return options.hasTimeout() ? options : new RequestOptions(options).setTimeoutMs(STREAM_TIMEOUT_MS);
  }

  /**
   * Returns a handler that connects a WebSocket with a partition's handler, with backpressure in both directions;
   * otherwise as {@link #streamHandler(Borough, String)}. The partition's handler replies within a minute, and the
   * socket may then be silent for any time.
   *
   * <pre>{@code
   * router.get("/logs/:camera/socket").handler(BoroughWeb.uploadSocketHandler(borough, "log/:camera"));
   * }</pre>
   *
   * <p>Each text message is a line of the request's stream, and so one item. A reply of items or text is sent as one
   * text message for each line. Binary messages are bytes without boundaries. The socket closes with 1000 at the
   * reply's end, after a failure with 4000 plus its HTTP status, and with 1001 when its server goes away.
   *
   * <p>The request's stream ends normally only if the client closes with 1000. At 1001, which a browser sends when its
   * page is closed, the stream fails after the messages that have arrived.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @return a handler for a GET route
   */
  public static Handler<RoutingContext> uploadSocketHandler(Borough borough, String partition) {
    return uploadSocketHandler(borough, partition, new RequestOptions());
  }

  /**
   * Does what {@link #uploadSocketHandler(Borough, String)} does, with other timeouts or further headers.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @param options of every call; are copied
   * @return a handler for a GET route
   * @throws IllegalArgumentException when the options have an id or a principal, or are those of a read
   */
  public static Handler<RoutingContext> uploadSocketHandler(Borough borough, String partition, RequestOptions options) {
    return callHandler(borough, partition, patient(options), SocketRoute::serve);
  }

  /**
   * Returns a handler that connects a WebSocket with an {@link io.borough.Exchange}, so that the socket stays open when
   * the partition's leader moves, stops or dies, while the socket's own process lives; otherwise as {@link
   * #uploadSocketHandler(Borough, String)}.
   *
   * <pre>{@code
   * router.get("/logs/:camera/socket").handler(BoroughWeb.exchangeHandler(borough, "log/:camera"));
   * }</pre>
   *
   * <p>Each text message is one item, and each answer is one text message. The socket closes with 4504 when an answer
   * is awaited for 30 seconds. A binary or blank message closes it with 4400, after the answers to the earlier ones.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @return a handler for a GET route
   */
  public static Handler<RoutingContext> exchangeHandler(Borough borough, String partition) {
    return exchangeHandler(borough, partition, new RequestOptions());
  }

  /**
   * Does what {@link #exchangeHandler(Borough, String)} does, with another timeout or further headers.
   *
   * @param borough any node or client
   * @param partition as for {@link #blobHandler}
   * @param options of every exchange; are copied
   * @return a handler for a GET route
   * @throws IllegalArgumentException when the options have an id or a principal, or are those of a read
   */
  public static Handler<RoutingContext> exchangeHandler(Borough borough, String partition, RequestOptions options) {
    return callHandler(borough, partition, options, SocketRoute::serveExchange);
  }

  /**
   * Returns a handler that limits the bodies which a later {@link #blobHandler} or {@link #streamHandler} takes. A
   * longer body fails with {@code PAYLOAD_TOO_LARGE}, before any of it is read if it has a {@code Content-Length}.
   *
   * @param maxBytes replaces the limit of an earlier such handler
   * @return a handler that any number of routers may share
   * @throws IllegalArgumentException when the limit is negative
   */
  public static Handler<RoutingContext> uploadLimitHandler(long maxBytes) {
    if (maxBytes < 0) {
      throw new IllegalArgumentException("maxBytes: " + maxBytes + " is negative");
    }
    return routing -> routing.put(UPLOAD_LIMIT, maxBytes).next();
  }

  /**
   * Returns a handler that lets a request pass only while fewer than {@code maxClients} requests and WebSockets are
   * open that have passed a limit of this name on this Vert.x. So all instances of a verticle share one count.
   *
   * <pre>{@code
   * router.route("/logs/*").handler(BoroughWeb.clientLimitHandler(borough, "logs", 2_000));
   * }</pre>
   *
   * <p>A further client fails at once with {@code OVERLOADED}, and so with 429 before any upgrade. A request should
   * pass only one limit of a name, since each counts it.
   *
   * @param borough the node whose log and status show the refusals
   * @param name of the count
   * @param maxClients 1 or more
   * @return a handler that any number of routers may share
   * @throws IllegalArgumentException when the limit is less than 1
   */
  public static Handler<RoutingContext> clientLimitHandler(Borough borough, String name, int maxClients) {
    if (maxClients < 1) {
      throw new IllegalArgumentException("maxClients: " + maxClients + " is less than 1");
    }
    HandlerTraffic traffic = HandlerTraffic.of(Objects.requireNonNull(borough, "borough"));
    ClientLimit limit = new ClientLimit(Objects.requireNonNull(name, "name"), maxClients);
    return routing -> {
      Runnable ended = limit.admit(routing.vertx(), routing.request());
      if (ended == null) {
        BoroughException refusal =
            ErrorCode.OVERLOADED.failure("the limit of " + maxClients + " clients for \"" + name + "\" is reached");
        traffic.refused("clientLimitHandler", refusal);
        exchangeOf(routing).serve(exchange -> Future.failedFuture(refusal));
      } else {
        whenEnded(routing, ended);
        routing.next();
      }
    };
  }

  /**
   * Returns a handler that declares the responses of a route endless, such as live updates. They are broken off as soon
   * as their server shuts down, which otherwise waits for them for all of its grace time. Feeds and the event streams
   * of a service need no such handler.
   *
   * <pre>{@code
   * router.get("/logs/:camera/live").handler(BoroughWeb.endlessHandler())
   *     .handler(BoroughWeb.streamHandler(borough, "log/:camera"));
   * }</pre>
   *
   * @return a handler that any number of routers may share, also before a route of your own
   */
  public static Handler<RoutingContext> endlessHandler() {
    return routing -> {
      Promise<Void> over = Promise.promise();
      whenEnded(routing, over::tryComplete);
      ServerShutdown.breakOff(Contexts.of(routing.request()), routing.request(), over.future());
      routing.next();
    };
  }

  /**
   * Sends a stream as the response, as fast as the client reads. Unlike {@code response.send(stream)}, it resets the
   * response when the stream fails, so that the client does not take a part for the whole. A failure before the
   * response has begun goes to the {@link #failureHandler()}. When the client leaves, a stream of Borough's is closed.
   *
   * @param routing a request whose response has its status and headers
   * @param body the bytes
   * @return completes when the stream is no longer read, so that a file can be closed; a failure needs no answer
   */
  public static Future<@Nullable Void> send(RoutingContext routing, ReadStream<Buffer> body) {
    return exchangeOf(routing).send(Objects.requireNonNull(body, "body"));
  }

  private static Handler<RoutingContext> callHandler(Borough borough, String partition, RequestOptions options,
      BiFunction<RouteExchange, HandlerCall, Future<Void>> route) {
    Objects.requireNonNull(borough, "borough");
    NameTemplate partitions = new NameTemplate(partition);
    RequestOptions common = new RequestOptions(options);
    if (!common.getRequestId().isEmpty() || common.getPrincipal() != null || common.isRead()) {
      throw new IllegalArgumentException("each request has its own id and principal, and a read takes no stream");
    }
    return routing -> exchangeOf(routing).serve(exchange -> {
      RequestOptions own = requestOptions(routing);
      return route.apply(exchange, new HandlerCall(borough, partitions, exchange,
          new RequestOptions(common).setRequestId(own.getRequestId()).setPrincipal(own.getPrincipal())));
    });
  }

  private static RouteExchange exchangeOf(RoutingContext routing) {
    return exchangeOf(routing, Long.MAX_VALUE, cause -> routing.fail(Failures.of(cause).httpStatus(), cause));
  }

  private static RouteExchange exchangeOf(RoutingContext routing, long maxBodyBytes, Handler<Throwable> failed) {
    RouteExchange exchange = new RouteExchange(routing.request(), routing.pathParams(), routing.body().buffer(),
        Math.min(routing.get(UPLOAD_LIMIT, Long.MAX_VALUE), maxBodyBytes), failed);
    whenEnded(routing, exchange::end);
    return exchange;
  }

  private static void whenEnded(RoutingContext routing, Runnable task) {
    if (routing.response().ended() || routing.response().closed()) {
      task.run();
    } else {
      routing.addEndHandler(over -> task.run());
    }
  }

  /**
   * Returns the handler of a SockJS bridge's events that guards exposed addresses. It rejects a browser's message to
   * one of them unless its partition is permitted, and makes the subject of the socket's user the call's principal. It
   * lets every other event pass. The bridge's options must permit the addresses too.
   *
   * @param permitted is given the socket's user, or null for nobody, and the partition's name
   * @param addresses exposed on the bridge's Vert.x; at least one
   * @return a handler for {@code SockJSHandler.bridge}, which completes each event
   */
  public static Handler<BridgeEvent> bridgeHandler(BiPredicate<@Nullable User, String> permitted,
      ExposedAddress... addresses) {
    Objects.requireNonNull(permitted, "permitted");
    if (addresses.length == 0) {
      throw new IllegalArgumentException("addresses: there is none to guard");
    }
    Map<String, ExposedAddress> guarded = new HashMap<>();
    List.of(addresses).forEach(each -> guarded.put(each.address(), each));
    return event -> {
      JsonObject message = event.getRawMessage();
      ExposedAddress to = message == null ? null : guarded.get(message.getString("address"));
      event.complete(to == null || admit(event, to, permitted));
    };
  }

  private static boolean admit(BridgeEvent event, ExposedAddress to, BiPredicate<User, String> permitted) {
    if (event.type() != BridgeEventType.SEND && event.type() != BridgeEventType.PUBLISH) {
      return event.type() != BridgeEventType.REGISTER; // the browser would get the messages of other users
    }
    User user = event.socket().webUser();
    try {
      return BridgeTickets.admit(event.getRawMessage(), to, user == null ? null : Principal.of(user.subject()),
          partition -> permitted.test(user, partition));
    } catch (RuntimeException e) { // the application's predicate, or a user without a subject
      if (BRIDGE_LINES.allows()) {
        LOG.warn("A browser's message to " + to.address() + " is rejected, because its check has failed", e);
      }
      return false;
    }
  }

  private static void answer(RoutingContext routing, Throwable cause, Runnable ifForeign) {
    HttpServerResponse response = routing.response();
    if (!(BoroughException.unwrap(cause) instanceof BoroughException failure)) {
      ifForeign.run();
      return;
    }
    if (failure.code() == ErrorCode.INTERNAL || failure.code() == ErrorCode.UNREADABLE_REPLY) {
      LOG.warn("A request failed with an unexpected exception", failure);
    }
    if (response.ended() || response.closed()) {
      return;
    }
    if (response.headWritten()) {
      ErrorResponse.reset(routing.request());
      return;
    }
    ErrorResponse.send(response, failure, EntityTags.headersOf(failure, routing.get(CLUSTER_ID)));
  }
}

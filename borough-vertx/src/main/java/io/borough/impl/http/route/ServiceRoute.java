package io.borough.impl.http.route;

import io.borough.AddedParameter;
import io.borough.Borough;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.service.ServiceDescription;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.JsonLimits;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.Sources;
import io.borough.impl.http.feed.FeedFraming;
import io.borough.impl.http.memory.StreamCopy;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.payload.JsonLines;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.StreamTypes;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonArray;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Calls the methods of one interface for requests to an application's own server, with the gateway's bodies. */
public final class ServiceRoute {
  private static final EscapingLog LOG = new EscapingLog(ServiceRoute.class);
  private static final String JSON = "application/json";
  private static final String STREAM = "body";
  private static final Pattern MILLISECONDS = Pattern.compile("[1-9][0-9]{0,17}");
  /** A minute, as long as proxies usually wait. The timeout also decides how long a reply is stored. */
  private static final long MAX_TIMEOUT_MS = 60_000;

  private final Borough borough;
  private final Class<?> service;
  private final Map<String, List<ActorCalls.ServedMethod>> methods;
  private final LogLimiter missingServiceLines = new LogLimiter(1, Duration.ofMinutes(1));

  /** Creates the route; throws {@code INVALID_ARGUMENT} when the interface cannot be a service. */
  public ServiceRoute(Borough borough, Class<?> service) {
    this.borough = borough;
    this.service = service;
    this.methods = ActorCalls.methodsOf(service).stream()
        .collect(Collectors.groupingBy(ActorCalls.ServedMethod::name, TreeMap::new, Collectors.toList()));
  }

  /**
   * Makes the call, and sends its result.
   *
   * @param body null or empty for no arguments
   * @return fails, as the method throws, with what the caller has to send as the response
   */
  public Future<Void> call(HttpServerRequest request, String partition, String method, Buffer body,
      RequestOptions options) {
    check(request, method, options);
    JsonText arguments = arguments(body);
    ActorCalls.ServedMethod chosen = choose(methods.get(method), arguments);
    if (StreamTypes.isStream(chosen.result())) {
      throw ErrorCode.UNSUPPORTED.failure("the method " + method + " returns a stream, and needs a route of its own");
    }
    return request(partition, chosen, arguments, options).compose(reply -> send(request.response(), reply));
  }

  /**
   * Answers a request for any method, also for one that returns a stream. Fails, or throws, with what the exchange has
   * to answer.
   *
   * @param options of this request alone, which get its timeout
   */
  public Future<Void> serve(RouteExchange exchange, String partition, String method, RequestOptions options) {
    HttpServerRequest request = exchange.request();
    if (request.method() != HttpMethod.POST) {
      request.response().putHeader(HttpHeaders.ALLOW, "POST");
      throw ErrorCode.METHOD_NOT_ALLOWED.failure("this path allows POST");
    }
    check(request, method, options);
    heedTimeout(request, options);
    Buffer body = Buffer.buffer();
    return StreamCopy.start(exchange.context(), exchange.body(), chunk -> {
      body.appendBuffer(chunk);
      return Future.succeededFuture();
    }, exchange.whenOver()).compose(bytes -> {
      JsonText arguments = arguments(body);
      return request(partition, choose(methods.get(method), arguments), arguments, options);
    }).compose(reply -> answer(exchange, reply), cause -> {
      warnOfMissingService(partition, cause);
      return Future.failedFuture(repeatable(cause));
    });
  }

  /** A client repeats such a call for minutes, so only the log shows a misspelled template in time. */
  private void warnOfMissingService(String partition, Throwable cause) {
    if (cause instanceof BoroughException failure && failure.code() == ErrorCode.NO_HANDLER) {
      missingServiceLines.write(omitted -> LOG.warn("The route of " + service.getName()
          + " finds no service for partition " + partition + ": " + failure.getMessage() + omitted));
    }
  }

  private static void heedTimeout(HttpServerRequest request, RequestOptions options) {
    String given;
    try {
      given = request.getParam("timeoutMs");
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the query is malformed");
    }
    if (given != null && !MILLISECONDS.matcher(given).matches()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("timeoutMs: is not a positive number of milliseconds");
    } else if (given != null) {
      options.setTimeoutMs(Math.min(Long.parseLong(given), MAX_TIMEOUT_MS));
    }
  }

  /** A process that starts passes through both states, and a client repeats only what is unavailable. */
  private static Throwable repeatable(Throwable cause) {
    return cause instanceof BoroughException failure
        && (failure.code() == ErrorCode.NOT_STARTED || failure.code() == ErrorCode.NO_HANDLER)
        ? ErrorCode.UNAVAILABLE.failure(failure.code() + ": " + failure.getMessage(), failure) : cause;
  }

  private static Future<Void> answer(RouteExchange exchange, Payload reply) {
    HttpServerRequest request = exchange.request();
    reply.streamNames().stream().filter(name -> !name.equals(STREAM) || !exchange.isOpen())
        .forEach(name -> Sources.release(reply.stream(name), StreamCopy.clientLeft()));
    ReadStream<Buffer> stream = reply.stream(STREAM);
    if (stream == null || !exchange.isOpen()) {
      return send(request.response(), reply);
    }
    boolean items = JsonLines.CONTENT_TYPE.equals(reply.headers().get(HttpHeaders.CONTENT_TYPE));
    if (items && FeedFraming.EVENTS.isNamedIn(request.headers().getAll(HttpHeaders.ACCEPT))) {
      return ItemEvents.send(exchange, stream);
    }
    return StreamRoute.stream(exchange, new HandlerCall.Reply(MultiMap.caseInsensitiveMultiMap(),
        items ? JsonLines.CONTENT_TYPE : BrowserRules.OCTET_STREAM, stream, null, Future.succeededFuture()));
  }

  /** Throws why a request is refused, whatever its body is. */
  private void check(HttpServerRequest request, String method, RequestOptions options) {
    if (!methods.containsKey(method)) {
      throw new HandlerException(501, "UNKNOWN_METHOD", "the path names none of the methods " + methods.keySet());
    }
    String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
    // A page of another origin can send a visitor's cookies, but neither of these headers.
    if (options.getRequestId().isEmpty() && (type == null || !type.split(";", 2)[0].strip().equalsIgnoreCase(JSON))) {
      throw ErrorCode.INVALID_ARGUMENT.failure("a call needs Content-Type: " + JSON + ", or an Idempotency-Key");
    } else if (type != null && type.strip().toLowerCase(Locale.ROOT).startsWith("multipart/")) { // its body is not kept
      throw ErrorCode.INVALID_ARGUMENT.failure("the body is multipart, and not JSON");
    }
  }

  private Future<Payload> request(String partition, ActorCalls.ServedMethod chosen, JsonText arguments,
      RequestOptions options) {
    String method = chosen.name();
    requireRecords(chosen, arguments);
    Payload call = Payload.of(chosen.arguments().isEmpty() ? null : arguments); // an actor may take {} as an argument
    call.headers().set(ServiceActor.METHOD, method).set(BusTypes.OUTSIDE, "true");
    boolean shared = ServiceDescription.isShared(service, method);
    return borough.request(partition, call, new RequestOptions(options).setRead(shared))
        .recover(cause -> shared && ActorCalls.answersNoRead(cause)
            ? borough.request(partition, call, options) : Future.failedFuture(cause));
  }

  /** The actor chooses by the number of values too, but also among overloads that this interface lacks. */
  private ActorCalls.ServedMethod choose(List<ActorCalls.ServedMethod> overloads, JsonText arguments) {
    List<Integer> counts = overloads.stream().map(each -> each.arguments().size()).toList();
    int count = JsonValues.count(arguments);
    if (counts.contains(count)) {
      return overloads.get(counts.indexOf(count));
    } else if (counts.contains(0) && arguments.size() == 0) {
      return overloads.get(counts.indexOf(0));
    }
    throw unreadable(overloads.get(0), "takes " + counts + " values as a JSON array, and got " + count);
  }

  /** Refuses a null in the place of a record, whose constructor checks all else that a caller may send. */
  private void requireRecords(ActorCalls.ServedMethod method, JsonText arguments) {
    if (arguments == null || !arguments.isArray()
        || method.arguments().stream().noneMatch(type -> rawOf(type).isRecord())) {
      return;
    }
    JsonArray values = (JsonArray) arguments.tree();
    for (int i = 0; i < values.size(); i++) {
      Class<?> type = rawOf(method.arguments().get(i));
      if (type.isRecord() && values.hasNull(i)
          && !method.declaration().getParameters()[i].isAnnotationPresent(AddedParameter.class)) {
        throw unreadable(method, "value " + (i + 1) + ": null is no " + type.getSimpleName());
      }
    }
  }

  private HandlerException unreadable(ActorCalls.ServedMethod method, String why) {
    return new HandlerException(400, "UNREADABLE_ARGUMENTS",
        service.getSimpleName() + "." + method.name() + ": " + why);
  }

  private static Class<?> rawOf(Type type) {
    return type instanceof ParameterizedType generic ? rawOf(generic.getRawType())
        : type instanceof Class<?> plain ? plain : Object.class;
  }

  private static JsonText arguments(Buffer body) {
    if (body == null || body.length() == 0) {
      return null;
    }
    JsonText json;
    try {
      json = JsonText.compact(body);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "the body " + JsonLimits.problem(e, "is not JSON: " + Failures.messageOf(e)));
    }
    if (!json.isObject() && !json.isArray()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the body is neither a JSON object nor an array of the arguments");
    }
    return json;
  }

  private static Future<Void> send(HttpServerResponse response, Payload reply) {
    if (response.ended() || response.closed()) {
      return Future.succeededFuture();
    }
    return reply.rawBody() == null ? response.setStatusCode(204).end()
        : response.putHeader(HttpHeaders.CONTENT_TYPE, JSON).end(BodyCodec.encode(reply.rawBody()).bytes());
  }
}

package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.web.BoroughWeb;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.junit5.VertxExtension;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Options without a timeout leave each call its own default, which the handler sees as its deadline. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 45)
@ExtendWith(VertxExtension.class)
class DefaultTimeoutsTest {
  private static final Map<String, Promise<Instant>> DEADLINES = new ConcurrentHashMap<>(); // by the partition
  private static final AtomicInteger CALLS = new AtomicInteger();

  private Borough borough;
  private Router router;
  private int port;
  private HttpClient http;
  private WebSocketClient sockets;

  /** The service of a sink. */
  public interface Log {
    Future<Void> append(List<Integer> lines);
  }

  private static final class LogActor extends ServiceActor implements Log {
    @Override
    public Future<Void> append(List<Integer> lines) {
      DEADLINES.get(turn().partition()).tryComplete(turn().deadline());
      return Future.succeededFuture();
    }
  }

  private interface Route {
    Handler<RoutingContext> of(Borough borough, String partition, RequestOptions options);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(node.deployService("service/*", Log.class, LogActor::new, new DeploymentOptions()),
        node.deploy("handler/*", () -> new RequestVerticle() {
          @Override
          protected Future<Payload> handle(Request request) {
            DEADLINES.get(request.partition().name()).tryComplete(request.deadline());
            return Future.succeededFuture(request.exchange() == null ? Payload.of("done")
                : Payload.of(null).stream("body", request.payload().stream("body")));
          }
        }, new DeploymentOptions()));
  }

  @BeforeEach
  void serve(Vertx vertx, Borough given) {
    borough = given;
    router = Router.router(vertx);
    port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
    http = vertx.createHttpClient();
    sockets = vertx.createWebSocketClient();
  }

  private static void assertDefault(int seconds, String prefix, BiConsumer<String, RequestOptions> call) {
    RequestOptions headed = new RequestOptions().addHeader("x-camera", "door");
    assertTimeout(seconds, prefix, headed, call);
    assertTimeout(5, prefix, headed.setTimeoutMs(RequestOptions.DEFAULT_TIMEOUT_MS), call);
  }

  private static void assertTimeout(int seconds, String prefix, RequestOptions options,
      BiConsumer<String, RequestOptions> call) {
    String partition = prefix + CALLS.incrementAndGet();
    DEADLINES.put(partition, Promise.promise());
    Instant before = Instant.now();
    call.accept(partition, options);
    assertThat(await(DEADLINES.get(partition).future()))
        .isBetween(before.plusSeconds(seconds - 1), Instant.now().plusSeconds(seconds + 1));
  }

  private BiConsumer<String, RequestOptions> bySocket(Route route) {
    return (partition, options) -> {
      router.get("/" + partition).handler(route.of(borough, partition, options));
      sockets.connect(port, "127.0.0.1", "/" + partition).onSuccess(socket -> socket.writeTextMessage("1"));
    };
  }

  private BiConsumer<String, RequestOptions> byStreamRoute(HttpMethod method) {
    return (partition, options) -> {
      router.route("/" + partition).handler(BoroughWeb.streamHandler(borough, partition, options));
      await(http.request(method, port, "127.0.0.1", "/" + partition).compose(HttpClientRequest::send));
    };
  }

  @Test
  void anExchangeASinkAndASenderHaveThirtySeconds() {
    assertDefault(30, "handler/", (partition, options) ->
        await(borough.exchange(partition, Long.class, Long.class, options).handler(answer -> { }).end(1L)));
    assertDefault(30, "service/", (partition, options) ->
        await(borough.<Log, Integer>sink(Log.class, partition, options, Log::append).end(1)));
    assertDefault(30, "handler/", (partition, options) -> await(borough.sender(partition, options).write("line")));
  }

  @Test
  void eachRouteHasTheTimeoutThatItHasWithoutOptions() {
    assertDefault(30, "handler/", bySocket(BoroughWeb::exchangeHandler));
    assertDefault(60, "handler/", bySocket(BoroughWeb::uploadSocketHandler));
    assertDefault(60, "handler/", byStreamRoute(HttpMethod.GET));
    assertDefault(60, "handler/", byStreamRoute(HttpMethod.POST));
  }

  @Test
  void anUploadWithAnIdleTimeoutHasOnlyThatOne() {
    assertTimeout(20, "handler/", new RequestOptions().setIdleTimeoutMs(20_000), byStreamRoute(HttpMethod.POST));
  }

  @Test
  void theCallsOfTheTestKitHaveItsCallSeconds() {
    assertDefault(45, "handler/", (partition, options) -> await(borough.request(partition, Payload.of(1), options)));
    assertDefault(45, "service/", (partition, options) ->
        await(borough.service(Log.class, partition, options).append(List.of(1))));
  }

  @Test
  void copiesAndJsonKeepWhetherTheTimeoutWasSet() {
    BiConsumer<String, RequestOptions> send = (name, options) -> await(borough.sender(name, options).write("line"));
    assertTimeout(30, "handler/", new RequestOptions(new RequestOptions(JsonObject.of("idempotent", true))), send);
    assertTimeout(5, "handler/", new RequestOptions(new RequestOptions(JsonObject.of("timeoutMs", 5_000))), send);
    assertThat(new RequestOptions().getTimeoutMs()).isEqualTo(new RequestOptions().toJson().getLong("timeoutMs"))
        .isEqualTo(5_000);
  }
}

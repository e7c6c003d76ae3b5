package io.borough.web;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.UnitTest;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.healthchecks.HealthChecks;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.healthchecks.HealthCheckHandler;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class BoroughWebTest {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static HttpResponse<String> ask(Vertx vertx, Handler<RoutingContext> route) throws Exception {
    Router router = Router.router(vertx);
    router.route().handler(route).failureHandler(BoroughWeb.failureHandler())
        .failureHandler(routing -> routing.response().setStatusCode(418).end());
    int port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
    return HTTP.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
        .timeout(Duration.ofSeconds(30)).build(), BodyHandlers.ofString());
  }

  @Test
  void aFailureHasTheStatusHeadersAndBodyOfTheGateway(Vertx vertx) throws Exception {
    HttpResponse<String> overloaded = ask(vertx, routing -> {
      routing.response().setChunked(true).putHeader("x-kept", "1").putHeader("cache-control", "max-age=60");
      routing.fail(new CompletionException(ErrorCode.OVERLOADED.failure("later")));
    });
    assertThat(overloaded.statusCode()).isEqualTo(429);
    assertThat(overloaded.headers().map()).containsKeys("retry-after", "x-kept").doesNotContainKey("cache-control");
    assertThat(overloaded.headers().firstValue("content-type")).hasValue("application/json");
    assertThat(new JsonObject(overloaded.body())).isEqualTo(
        JsonObject.of("code", "OVERLOADED", "number", ErrorCode.OVERLOADED.number(), "message", "later"));

    HttpResponse<String> changed = ask(vertx, routing -> routing.fail(ErrorCode.mismatch(7, "changed")));
    assertThat(changed.statusCode()).isEqualTo(412);
    assertThat(changed.headers().firstValue("etag")).hasValue("\"7\"");
    assertThat(ask(vertx, routing -> routing.fail(ErrorCode.TURN_FAILED.failure("bug"))).statusCode()).isEqualTo(500);

    HttpResponse<String> refused = ask(vertx, routing -> routing.fail(new HandlerException(402, "NO_FUNDS", "none")));
    assertThat(refused.statusCode()).isEqualTo(402);
    assertThat(new JsonObject(refused.body()).getString("code")).isEqualTo("NO_FUNDS");
  }

  @Test
  void otherFailuresGoToTheNextHandler(Vertx vertx) throws Exception {
    assertThat(ask(vertx, routing -> routing.fail(new IllegalArgumentException())).statusCode()).isEqualTo(418);
    assertThat(ask(vertx, routing -> routing.fail(401)).statusCode()).isEqualTo(418);
  }

  @Test
  void aResponseThatHasBegunIsReset(Vertx vertx) {
    assertThatThrownBy(() -> ask(vertx, routing -> routing.response().setChunked(true).write("a part")
        .onComplete(written -> routing.fail(ErrorCode.TIMEOUT.failure("late"))))).isInstanceOf(IOException.class);
  }

  @Test
  void aNodeThatIsNotReadyFailsTheApplicationsCheckAndSaysWhy(Vertx vertx) throws Exception {
    Borough notStarted = Borough.create(vertx, new BoroughOptions().setRole(Role.CLIENT));
    HttpResponse<String> answer = ask(vertx,
        HealthCheckHandler.createWithHealthChecks(BoroughHealth.register(HealthChecks.create(vertx), notStarted)));
    assertThat(answer.statusCode()).isEqualTo(503);
    assertThat(answer.body()).contains("the node is not running");
  }
}

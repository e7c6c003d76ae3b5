package io.borough.examples.identity;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Principal;
import io.borough.Shared;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.web.BoroughWeb;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.auth.User;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The code of docs/guide/identity.md. */
@NodeTest
@SmokeTest
@BoroughTest(callSeconds = 60)
class SeatTest {
  @Deploy
  static Future<?> deploy(Borough node) {
    return SeatApplication.deploy(node);
  }

  @Test
  void aHoldNamesItsUserUntilItLapses(BoroughCluster cluster) {
    // snippet: identity-test
    Seat seat = cluster.as("ada").service(Seat.class, "seat/7");
    // end
    await(seat.hold());
    assertThat(await(seat.holder())).isEqualTo("ada");
    assertThat(await(seat.lapse().map("lapsed").otherwise(Throwable::getMessage))).contains("has no method lapse");
    cluster.clock().advance(Duration.ofMinutes(11));
    cluster.awaitDrained();
    assertThat(await(seat.holder())).isEmpty();
  }

  @Test
  void optionsNameTheUser(Borough borough) {
    // snippet: identity-options
    Principal ada = Principal.of("ada", JsonObject.of("tenant", "acme"));
    Seat seat = borough.service(Seat.class, "seat/8", new RequestOptions().setPrincipal(ada));
    // end
    Seat anonymous = borough.service(Seat.class, "seat/8");
    assertThat(await(anonymous.hold().map("held").otherwise(Throwable::getMessage))).isEqualTo("log in first");
    await(seat.hold());
    assertThat(await(anonymous.holder())).isEqualTo("ada");
  }

  @Test
  void aRouteNamesItsUserAndTakesAnOptionalKey(BoroughCluster cluster) throws Exception {
    Vertx vertx = cluster.node(0).vertx();
    SimpleAuthenticationHandler login = SimpleAuthenticationHandler.create()
        .authenticate(routing -> Future.succeededFuture(User.fromName(routing.request().getHeader("User"))));
    int port = await(vertx.createHttpServer().requestHandler(SeatApplication.router(vertx, cluster.borough(), login))
        .listen(0, "127.0.0.1")).actualPort();

    assertThat(hold(port, "User", "ada", "Idempotency-Key", "k").statusCode()).isEqualTo(204);
    assertThat(hold(port, "User", "ada", "Idempotency-Key", "\"k\"").statusCode()).isEqualTo(204);
    assertThat(hold(port, "User", "ada").statusCode()).isEqualTo(409);
    assertThat(hold(port, "User", "eve", "Idempotency-Key", "k").body()).contains("REQUEST_ID_REUSED");
    assertThat(hold(port, "User", "ada", "Idempotency-Key", "\"\"").body()).contains("is empty");
    assertThat(hold(port, "User", "ada", "Idempotency-Key", "a", "Idempotency-Key", "b").body()).contains("twice");
    assertThat(await(cluster.borough().service(Seat.class, "seat/9").holder())).isEqualTo("ada");
  }

  /** A part of the seats' interface. */
  interface Holder {
    @Shared
    Future<String> holder();

    Future<ReadStream<String>> holders();
  }

  @Test
  void oneRouteServesThePublicMethodsOfAnInterface(BoroughCluster cluster) throws Exception {
    Vertx vertx = cluster.node(0).vertx();
    Router router = SeatApplication.router(vertx, cluster.borough(),
        SimpleAuthenticationHandler.create().authenticate(routing -> Future.succeededFuture(User.fromName("bob"))));
    router.post("/part/:method").handler(BoroughWeb.serviceHandler(cluster.borough(), Holder.class, web -> "seat/10"));
    String server = "http://127.0.0.1:"
        + await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
    String seat = server + "/api/seats/10/";
    String[] json = {"Content-Type", "application/json; charset=utf-8"};

    assertThat(post(seat + "hold", "", "Content-Type", "text/plain")).startsWith("400").contains("Idempotency-Key");
    assertThat(post(server + "/part/hold", "", json)).startsWith("501").contains("[holder, holders]");
    assertThat(post(server + "/part/holders", "", json)).contains("UNSUPPORTED", "a stream");
    assertThat(post(seat + "hold", "7", json)).startsWith("400").contains("an array of the arguments");
    assertThat(post(seat + "hold", "[", json)).startsWith("400").contains("not JSON");
    assertThat(post(seat + "hold", "[7]", json)).startsWith("400").contains("UNREADABLE_ARGUMENTS");

    assertThat(post(seat + "hold", "", "Idempotency-Key", "k")).isEqualTo("204 ");
    assertThat(post(seat + "hold", "", "Idempotency-Key", "k")).isEqualTo("204 ");
    assertThat(post(seat + "hold", "[]", json)).startsWith("409").contains("HELD");
    assertThat(post(seat + "lapse", "", json)).startsWith("501").doesNotContain("lapse");
    assertThat(post(server + "/part/holder", "", json)).isEqualTo("200 [\"bob\"]");
  }

  private static String post(String url, String body, String... headers) throws Exception {
    HttpResponse<String> response = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build().send(
        HttpRequest.newBuilder(URI.create(url)).headers(headers).POST(HttpRequest.BodyPublishers.ofString(body))
            .build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private static HttpResponse<String> hold(int port, String... headers) throws Exception {
    return HttpClient.newHttpClient().send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port
        + "/seats/9/hold")).headers(headers).POST(HttpRequest.BodyPublishers.noBody()).build(),
        HttpResponse.BodyHandlers.ofString());
  }
}

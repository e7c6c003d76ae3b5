package io.borough.examples.identity;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.AddedParameter;
import io.borough.Borough;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.web.BoroughWeb;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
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
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The code of docs/guide/identity.md. */
@NodeTest
@SmokeTest
@BoroughTest(callSeconds = 60)
class SeatTest {
  private static final String[] JSON = {"Content-Type", "application/json; charset=utf-8"};

  @Deploy
  static Future<?> deploy(Borough node) {
    return Future.all(SeatApplication.deploy(node),
        node.deployService("till/*", Till.class, TillActor::new, new DeploymentOptions()));
  }

  @Test
  void aHoldNamesItsUserUntilItLapses(BoroughCluster cluster) {
    // snippet: identity-test
    Seat seat = cluster.as("ada").service(Seat.class, "seat/7");
    // end
    seat.hold();
    assertThat(seat.holder()).isEqualTo("ada");
    assertThatThrownBy(seat::lapse).hasMessageContaining("has no method lapse");
    cluster.clock().advance(Duration.ofMinutes(11));
    cluster.awaitDrained();
    assertThat(seat.holder()).isEmpty();
  }

  @Test
  void optionsNameTheUser(Borough borough) {
    // snippet: identity-options
    Principal ada = Principal.of("ada", JsonObject.of("tenant", "acme"));
    Seat seat = borough.service(Seat.class, "seat/8", new RequestOptions().setPrincipal(ada));
    // end
    Seat anonymous = borough.service(Seat.class, "seat/8");
    assertThatThrownBy(anonymous::hold).hasMessage("log in first");
    seat.hold();
    assertThat(seat.holder()).isEqualTo("ada");
    assertThatThrownBy(anonymous::holder).hasMessage("log in first");
  }

  /** The timer stores no claims, so the rule would refuse it. */
  @Test
  void aRuleGuardsRequestsAndReadsAndLetsTimersPass(Borough borough, BoroughCluster cluster) {
    Seat other = cluster.as("ada").service(Seat.class, "seat/staff-1");
    Seat own = borough.service(Seat.class, "seat/staff-1",
        new RequestOptions().setPrincipal(Principal.of("cy", JsonObject.of("staff", true))));

    assertThatThrownBy(other::hold).hasMessageContaining("may not");
    own.hold();
    assertThatThrownBy(other::holder).hasMessageContaining("may not");
    cluster.clock().advance(Duration.ofMinutes(11));
    cluster.awaitDrained();
    assertThat(own.holder()).isEmpty();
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
    assertThat(cluster.as("bob").service(Seat.class, "seat/9").holder()).isEqualTo("ada");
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

    assertThat(post(seat + "hold", "", "Content-Type", "text/plain")).startsWith("400").contains("Idempotency-Key");
    assertThat(post(server + "/part/hold", "", JSON)).startsWith("501").contains("[holder, holders]");
    assertThat(post(server + "/part/holders", "", JSON)).contains("UNSUPPORTED", "a stream");
    assertThat(post(seat + "hold", "7", JSON)).startsWith("400").contains("an array of the arguments");
    assertThat(post(seat + "hold", "[", JSON)).startsWith("400").contains("not JSON");
    assertThat(post(seat + "hold", "[".repeat(1_001), JSON)).startsWith("400").contains("a limit of the JSON parser");
    assertThat(post(seat + "hold", "[7]", JSON)).startsWith("400").contains("UNREADABLE_ARGUMENTS");

    assertThat(post(seat + "hold", "", "Idempotency-Key", "k")).isEqualTo("204 ");
    assertThat(post(seat + "hold", "", "Idempotency-Key", "k")).isEqualTo("204 ");
    assertThat(post(seat + "hold", "[]", JSON)).startsWith("409").contains("HELD");
    assertThat(post(seat + "lapse", "", JSON)).startsWith("501").doesNotContain("lapse");
    assertThat(post(server + "/part/holder", "", JSON)).isEqualTo("200 [\"bob\"]");
  }

  record Item(String name) {}

  /** What customers may call of a till. */
  interface Customer {
    Future<String> buy(Item item);

    Future<String> buy(Item item, Item another, @AddedParameter Item gift);

    Future<String> clear();
  }

  interface Till extends Customer {
    Future<String> buy(Item item, Item another, Item gift, long cents);

    Future<String> clear(Item item);
  }

  static final class TillActor extends ServiceActor implements Till {
    @Override
    public Future<String> buy(Item item) {
      return Future.succeededFuture(turn().principal().name() + " buys " + item.name());
    }

    @Override
    public Future<String> buy(Item item, Item another, Item gift) {
      return buy(gift == null ? another : gift);
    }

    @Override
    public Future<String> buy(Item item, Item another, Item gift, long cents) {
      return Future.succeededFuture("at the caller's price");
    }

    @Override
    public Future<String> clear() {
      return Future.succeededFuture("all");
    }

    @Override
    public Future<String> clear(Item item) {
      return Future.succeededFuture("one");
    }
  }

  /** Returns the path of a till's methods, behind a login that knows everybody as bob. */
  private static String till(BoroughCluster cluster, Supplier<Future<?>> lookUp) {
    Vertx vertx = cluster.node(0).vertx();
    Router router = SeatApplication.router(vertx, cluster.borough(),
        SimpleAuthenticationHandler.create().authenticate(routing -> lookUp.get().map(User.fromName("bob"))));
    router.post("/till/:method").handler(BoroughWeb.serviceHandler(cluster.borough(), Customer.class, web -> "till/1"));
    return "http://127.0.0.1:"
        + await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort() + "/till/";
  }

  @Test
  void anOverloadThatTheServedPartLacksIsNotReached(BoroughCluster cluster) throws Exception {
    String till = till(cluster, Future::succeededFuture);

    assertThat(post(till + "buy", "[{},{},{},1]", JSON)).startsWith("400").contains("UNREADABLE_ARGUMENTS");
    assertThat(post(till + "clear", "{\"name\":\"tea\"}", JSON)).startsWith("400").contains("UNREADABLE_ARGUMENTS");
    assertThat(post(till + "clear", "{}", JSON)).isEqualTo("200 [\"all\"]");
  }

  @Test
  void aRecordIsNullOnlyWhereTheDocumentOffersThat(BoroughCluster cluster) throws Exception {
    String till = till(cluster, Future::succeededFuture);

    assertThat(post(till + "buy", "[null]", JSON)).startsWith("400").contains("UNREADABLE_ARGUMENTS", "is no Item");
    assertThat(post(till + "buy", "[{},{\"name\":\"tea\"},null]", JSON)).isEqualTo("200 [\"bob buys tea\"]");
  }

  /** A BodyHandler keeps no such body, so the call would run without it. */
  @Test
  void aMultipartBodyIsRefused(BoroughCluster cluster) throws Exception {
    assertThat(post(till(cluster, Future::succeededFuture) + "clear",
        "--b\r\nContent-Disposition: form-data; name=\"name\"\r\n\r\ntea\r\n--b--\r\n",
        "Content-Type", "multipart/form-data; boundary=b", "Idempotency-Key", "form")).startsWith("400");
  }

  @Test
  void aLoginMayCompleteOnAnotherContext(BoroughCluster cluster) throws Exception {
    Context ofDatabase = cluster.node(0).vertx().getOrCreateContext();
    String till = till(cluster, () -> ofDatabase.executeBlocking(() -> "bob"));

    assertThat(post(till + "buy", "{\"name\":\"tea\"}", JSON)).isEqualTo("200 [\"bob buys tea\"]");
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

package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.TestClock;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import io.vertx.ext.auth.User;
import io.vertx.ext.auth.authorization.RoleBasedAuthorization;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.handler.SessionHandler;
import io.vertx.ext.web.handler.SimpleAuthenticationHandler;
import io.vertx.ext.web.sstore.ClusteredSessionStore;
import io.vertx.ext.web.sstore.SessionStore;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The sessions of vertx-web on members of a cluster, as a browser meets them. */
@NodeTest
@BoroughTest(callSeconds = 60)
class ClusteredSessionsTest {
  private static final AtomicInteger CARTS_MADE = new AtomicInteger();
  private static final Map<String, Object> VALUES = Map.of("text", "é", "int", 1, "long", 2L, "real", 0.5, "truth",
      true, "buffer", Buffer.buffer("b"), "object", JsonObject.of("a", 1), "array", JsonArray.of("x"));

  private final String name = UUID.randomUUID().toString();
  private final List<Vertx> instances = new ArrayList<>();
  private final CookieManager cookies = new CookieManager();
  private final HttpClient browser =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).cookieHandler(cookies).build();
  private Borough borough;

  private record Site(int port, SessionStore store) {}

  /** A class of the application. */
  public static final class Cart implements ClusterSerializable {
    public Cart() {
      CARTS_MADE.incrementAndGet();
    }

    @Override
    public void writeToBuffer(Buffer buffer) {}

    @Override
    public int readFromBuffer(int position, Buffer buffer) {
      return position;
    }
  }

  @BeforeEach
  void connect(Borough client) {
    borough = client;
  }

  @AfterEach
  void close() {
    instances.forEach(vertx -> await(vertx.close()));
  }

  @Test
  void aSessionIsSharedUntilItExpires(TestClock clock) throws Exception {
    Site one = site(new SharedDataOptions());
    Site other = site(new SharedDataOptions());
    get(one, "/fill");
    String id = sessionId();
    eventually(() -> await(other.store().get(id)) != null);
    assertThat(get(other, "/filled")).isEqualTo("true");

    clock.advance(Duration.ofMinutes(29));
    assertThat(await(one.store().get(id)).data()).isEqualTo(VALUES);
    clock.advance(Duration.ofMinutes(2));
    assertThat(get(one, "/filled")).isEqualTo("false");
    assertThat(sessionId()).isNotEqualTo(id);
  }

  @Test
  void aLoginGivesANewIdAndHoldsOnEveryMemberUntilTheLogout() throws Exception {
    Site one = site(new SharedDataOptions());
    Site other = site(new SharedDataOptions());
    get(one, "/fill");
    String anonymous = sessionId();
    eventually(() -> await(other.store().get(anonymous)) != null);

    get(other, "/login");
    String id = sessionId();
    assertThat(id).isNotEqualTo(anonymous);
    eventually(() -> await(one.store().get(id)) != null);
    assertThat(await(one.store().get(anonymous))).isNull();
    for (Site site : List.of(one, other, one)) {
      assertThat(get(site, "/user")).isEqualTo("ada true");
      assertThat(get(site, "/filled")).isEqualTo("true");
    }

    get(one, "/logout");
    eventually(() -> await(other.store().size()) == 0);
    assertThat(get(other, "/user")).isEqualTo("nobody");
  }

  /** A session loads the classes of its values by itself. */
  @Test
  void aSessionInstantiatesOnlyAllowedClasses() {
    SessionStore allowing = site(new SharedDataOptions().allowClass(Cart.class)).store();
    SessionStore plain = site(new SharedDataOptions()).store();
    Session session = allowing.createSession(3_600_000).put("cart", new Cart());
    await(allowing.put(session));
    assertThat(await(allowing.get(session.id())).<Object>get("cart")).isInstanceOf(Cart.class);

    Session unstored = plain.createSession(3_600_000).put("cart", new Cart());
    int made = CARTS_MADE.get();
    assertThat(failure(plain.get(session.id()))).hasMessageContaining("$Cart is not allowed; see allowClass");
    assertThat(failure(plain.put(unstored))).hasMessageContaining("$Cart is not allowed; see allowClass");
    assertThat(CARTS_MADE).hasValue(made);

    SessionStore trusting = site(new SharedDataOptions().allowClass(session.getClass())).store();
    assertThat(await(trusting.get(session.id())).<Object>get("cart")).isInstanceOf(Cart.class);
  }

  /** A session allocates what its lengths ask for before it reads, so each of these would take gigabytes. */
  @Test
  void aDamagedSessionIsRefusedBeforeItsLengthsAreAllocated() {
    SessionStore store = site(new SharedDataOptions()).store();
    Session session = store.createSession(3_600_000).put("k", "v");
    await(store.put(session));
    Partition map = borough.partition(".shared/" + name + "/map/" + ClusteredSessionStore.DEFAULT_SESSION_MAP_NAME);
    Buffer key = Buffer.buffer("\1T" + session.id());
    Buffer whole = await(map.get(key));
    int textLength = whole.length() - 5;
    int valueCount = textLength - 10;

    for (int field : List.of(textLength, valueCount)) {
      assertThat(whole.getInt(field)).isOne();
      await(map.put(key, whole.copy().setInt(field, Integer.MAX_VALUE - 1_000)));
      assertThat(failure(store.get(session.id()))).hasMessageContaining("more than its bytes can fill");
    }
    await(store.clear());
    Session nested = store.createSession(3_600_000).put("inner", session);
    assertThat(failure(store.put(nested))).hasMessageContaining("a session within a session");
  }

  private Site site(SharedDataOptions options) {
    Vertx vertx = await(Vertx.builder()
        .with(new VertxOptions().setEventBusOptions(new EventBusOptions().setHost("127.0.0.1")))
        .withClusterManager(new BoroughClusterManager(borough, name, options)).buildClustered());
    instances.add(vertx);
    SessionStore store = ClusteredSessionStore.create(vertx, 1);
    SessionHandler sessions = SessionHandler.create(store);
    Router router = Router.router(vertx);
    router.route().handler(sessions);
    router.get("/login").handler(SimpleAuthenticationHandler.create().authenticate(request -> {
      User ada = User.fromName("ada");
      ada.authorizations().put("roles", RoleBasedAuthorization.create("buyer"));
      return Future.succeededFuture(ada);
    })).handler(RoutingContext::end);
    router.get("/fill").handler(ending(request -> VALUES.forEach(request.session()::put)));
    router.get("/logout").handler(ending(request -> request.session().destroy()));
    // these two await their write, so that it cannot follow a later step of the test
    router.get("/filled").handler(request -> sessions.flush(request).onFailure(request::fail).onSuccess(stored ->
        request.end("" + request.session().data().entrySet().containsAll(VALUES.entrySet()))));
    router.get("/user").handler(request -> sessions.flush(request).onFailure(request::fail).onSuccess(stored ->
        request.end(request.user() == null ? "nobody"
            : request.user().subject() + " " + RoleBasedAuthorization.create("buyer").match(request.user()))));
    return new Site(await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort(), store);
  }

  private static Handler<RoutingContext> ending(Handler<RoutingContext> handler) {
    return request -> {
      handler.handle(request);
      request.end();
    };
  }

  private String get(Site site, String path) throws IOException, InterruptedException {
    HttpResponse<String> response = browser.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port() + path)).build(),
        HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).isEqualTo(200);
    return response.body();
  }

  private String sessionId() {
    return cookies.getCookieStore().getCookies().get(0).getValue();
  }

  private static void eventually(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
  }
}

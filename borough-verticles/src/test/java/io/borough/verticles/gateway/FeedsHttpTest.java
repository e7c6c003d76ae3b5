package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static io.borough.verticles.gateway.FeedClient.EVENTS;
import static io.vertx.core.buffer.Buffer.buffer;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.ForcedClose;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.http.feed.ChangeFormat;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.impl.topology.PartitionHash;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.kit.LocalCluster;
import io.borough.web.FeedResponses;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.parsetools.RecordParser;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Change feeds of a real node: at its gateway, and piped into the responses of an application's server. */
@NodeTest
class FeedsHttpTest {
  private static final String TOKEN = "Authorization: Bearer a-token-that-opens-everything";
  private static final JsonObject JWT_KEY = JsonObject.of("kty", "oct", "alg", "HS256", "k", "A".repeat(43));
  /** Its text has 6 MB, so that a few of them fill the buffers of a socket. */
  private static final Buffer LARGE = Buffer.buffer(new byte[1_000_000]);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir
  private static Path folder;
  private static LocalCluster cluster;
  private static Borough node;
  private static Vertx vertx;
  private static int port;

  @BeforeAll
  static void start() throws IOException {
    cluster = new LocalCluster(folder).withShards(2);
    BoroughOptions options = cluster.options(0).setHttpPort(0).setSecurity(new SecurityOptions()
        .setHttpToken(TOKEN.substring(TOKEN.lastIndexOf(' ') + 1))
        .setTokensPath(Files.writeString(folder.resolve("tokens"), "").toString())
        .setJwtKeys(Files.writeString(folder.resolve("keys"), "{\"keys\":[" + JWT_KEY + "]}").toString())
        .setJwtIssuer("provider"));
    options.getFeed().setWindowBytes(4 << 20);
    node = cluster.add(options);
    vertx = Vertx.vertx();
  }

  /** One test stops the node. */
  @BeforeEach
  void startNode() {
    await(node.start());
    cluster.awaitSettled();
    port = await(node.ring()).nodes().get(0).httpPort();
  }

  @AfterAll
  static void stop() {
    try {
      cluster.close();
    } finally {
      await(vertx.close());
    }
  }

  private static long put(String partition, String key, String value) {
    return await(node.partition(partition).put(buffer(key), buffer(value)));
  }

  private static List<Long> putLarge(String partition, int count) {
    return IntStream.range(0, count).mapToObj(i -> await(node.partition(partition).put(buffer("k" + i), LARGE)))
        .toList();
  }

  private static JsonObject change(JsonObject write) {
    return write.getJsonArray("changes").getJsonObject(0);
  }

  private static double metric(String name) {
    return RawHttp.ask(port, "GET", "/metrics", TOKEN).text().lines().filter(line -> line.matches(name + "[ {].*"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).findFirst().orElseThrow();
  }

  private static void eventually(Callable<Boolean> condition) {
    Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
  }

  private static HttpServer application(Handler<HttpServerRequest> handler) {
    return await(vertx.createHttpServer().requestHandler(handler).listen(0, "127.0.0.1"));
  }

  @Test
  void eachWriteIsOneLineWithItsChangesAndItsCursor() throws IOException {
    Partition fruit = node.partition("fruit");
    put("fruit", "before", "the feed");
    try (FeedClient feed = new FeedClient(port, "/partitions/fruit/changes?encoding=utf8", TOKEN)) {
      assertThat(feed.header("Content-Type")).isEqualTo("application/x-ndjson");
      assertThat(feed.line()).matches("\\{\"type\":\"progress\",\"cursor\":\"[\\w-]+\"}");
      long revision = await(fruit.batch().put(buffer("apple"), buffer("red")).delete(buffer("kiwi"))
          .clear(KeyRange.prefix(buffer("b"))).put(buffer("empty"), buffer("")).write());
      await(fruit.put(buffer("fig"), buffer("ripe"), Duration.ofMillis(1)));

      JsonObject batch = feed.next();
      assertThat(batch.encode()).isEqualTo("{\"type\":\"write\",\"partition\":\"fruit\",\"revision\":" + revision
          + ",\"time\":\"" + Instant.parse(batch.getString("time")) + "\",\"changes\":["
          + "{\"kind\":\"put\",\"key\":\"apple\",\"value\":\"red\"},{\"kind\":\"delete\",\"key\":\"kiwi\"},"
          + "{\"kind\":\"clear\",\"gte\":\"b\",\"lt\":\"c\"},{\"kind\":\"put\",\"key\":\"empty\",\"value\":\"\"}],"
          + "\"cursor\":\"" + batch.getString("cursor") + "\"}");
      assertThat(ChangeCursor.parse(batch.getString("cursor")).includes("fruit", revision)).isTrue();
      assertThat(change(feed.next()).fieldNames()).containsExactly("kind", "key", "expires", "value");
      assertThat(change(feed.next())).isEqualTo(JsonObject.of("kind", "expired", "key", "fig"));
      await(fruit.drop());
      assertThat(change(feed.next())).isEqualTo(JsonObject.of("kind", "dropped"));
    }
    eventually(() -> metric("borough_http_feeds") == 0);
  }

  @Test
  void aPrefixHasItsPartitionsAndTheKeysOfItsRange() throws IOException {
    put("cart/1", "a1", "in the snapshot");
    put("cart/1", "b", "beyond the range");
    try (FeedClient feed =
        new FeedClient(port, "/changes?prefix=cart/&snapshot&keyPrefix=YQ&values=false&progress", TOKEN)) {
      assertThat(feed.next().getString("type")).isEqualTo("snapshot");
      assertThat(change(feed.next())).isEqualTo(JsonObject.of("kind", "put", "key", "YTE="));
      assertThat(feed.next().getString("type")).isEqualTo("snapshot-end");
      assertThat(feed.next().getString("type")).isEqualTo("caught-up");
      put("car", "a2", "of another name");
      put("cart/2", "a3", "v");
      JsonObject write = feed.next();
      while (write.getString("type").equals("caught-up")) {
        write = feed.next();
      }
      assertThat(write.getString("partition")).isEqualTo("cart/2");
    }
  }

  @Test
  void aResponseAndTheIdOfAnEventFromBeforeASplitContinueInTheNewShard() throws IOException {
    String moves = IntStream.range(0, 100).mapToObj(i -> "split/" + i)
        .filter(name -> PartitionHash.of(name) >>> 62 == 3).findFirst().orElseThrow();
    String target = "/changes?prefix=split/";
    try (FeedClient running = new FeedClient(port, target, TOKEN, EVENTS)) {
      String id = running.event().id();
      long before = put(moves, "k", "before");
      Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreException(UnavailableException.class) // after a stall
          .until(() -> await(node.admin().split(2)) > 0);
      long after = put(moves, "k", "after");
      try (FeedClient resumed = new FeedClient(port, target, TOKEN, EVENTS, "Last-Event-ID: " + id)) {
        for (FeedClient feed : List.of(running, resumed)) {
          assertThat(List.of(feed.nextEvent(), feed.nextEvent())).map(event -> event.json().getLong("revision"))
              .containsExactly(before, after);
        }
      }
    }
  }

  @Test
  void valueBytesLimitsEachValueAndAddsItsSize() throws IOException {
    putLarge("preview", 1);
    for (String target : List.of("/partitions/preview/changes?", "/changes?prefix=preview&")) {
      try (FeedClient feed = new FeedClient(port, target + "snapshot&lte=azA&gte=azA&valueBytes=0", TOKEN)) {
        assertThat(feed.next().getString("type")).isEqualTo("snapshot");
        assertThat(change(feed.next()).encode())
            .isEqualTo("{\"kind\":\"put\",\"key\":\"azA=\",\"size\":1000000,\"value\":\"\"}");
      }
      try (FeedClient feed = new FeedClient(port, target + "valueBytes=3", TOKEN)) {
        await(node.partition("preview").batch().put(buffer("a"), buffer("abcde")).put(buffer("b"), buffer("x"))
            .delete(buffer("c")).write());
        assertThat(feed.next().getJsonArray("changes")).isEqualTo(JsonArray.of(
            JsonObject.of("kind", "put", "key", "YQ==", "size", 5, "value", "YWJj"),
            JsonObject.of("kind", "put", "key", "Yg==", "size", 1, "value", "eA=="),
            JsonObject.of("kind", "delete", "key", "Yw==")));
      }
      assertThat(List.of("3&encoding=utf8", "3&values=false", "3&valueOffset=1", "-1"))
          .map(query -> RawHttp.ask(port, "GET", target + "valueBytes=" + query, TOKEN).code())
          .containsOnly("INVALID_ARGUMENT");
    }
  }

  /** The entries that a shard lets expire at once share a revision, and an event names one partition. */
  @Test
  void anExpiryOfSeveralPartitionsIsAnEventForEach() throws IOException {
    List<String> names = IntStream.range(0, 8).mapToObj(i -> "lease/" + i).toList();
    try (FeedClient feed = new FeedClient(port, "/changes?prefix=lease/&encoding=utf8", TOKEN)) {
      await(Future.all(names.stream()
          .map(name -> node.partition(name).put(buffer(name), buffer(""), Duration.ofMillis(50))).toList()));
      List<String> expired = new ArrayList<>();
      while (expired.size() < names.size()) {
        JsonObject write = feed.next();
        assertThat(write.getJsonArray("changes")).hasSize(1);
        assertThat(change(write).getString("key")).isEqualTo(write.getString("partition"));
        assertThat(write.getBoolean("more", false)).as("whether the cursor is still before %s", write)
            .isNotEqualTo(ChangeCursor.parse(write.getString("cursor"))
                .includes(write.getString("partition"), write.getLong("revision")));
        if (change(write).getString("kind").equals("expired")) {
          expired.add(write.getString("partition"));
        }
      }
      assertThat(expired).containsExactlyInAnyOrderElementsOf(names);
    }
  }

  /** A browser asks again with the first URL, whose parameters must then not count. */
  @Test
  void anEventSourceResumesBeforeItsFirstChangeAndWithinASnapshot() throws IOException {
    String now = "/partitions/resumed/changes?encoding=utf8";
    String idle;
    try (FeedClient feed = new FeedClient(port, now, TOKEN, EVENTS)) {
      assertThat(feed.header("Content-Type")).isEqualTo("text/event-stream");
      idle = feed.event().id();
    }
    put("resumed", "a", "1");
    FeedClient.Event first;
    try (FeedClient feed = new FeedClient(port, now, TOKEN, EVENTS, "Last-Event-ID: " + idle)) {
      first = feed.nextEvent();
      assertThat(first.type()).isEqualTo("message");
      assertThat(first.json().fieldNames()).containsExactly("partition", "revision", "time", "changes");
      assertThat(change(first.json()).getString("key")).isEqualTo("a");
    }
    put("resumed", "b", "2");
    for (String query : List.of("&after=" + idle, "&snapshot")) {
      try (FeedClient feed = new FeedClient(port, now + query, TOKEN, EVENTS, "Last-Event-ID: " + first.id())) {
        assertThat(change(feed.nextEvent().json()).getString("key")).as(query).isEqualTo("b");
      }
    }

    String within;
    try (FeedClient feed = new FeedClient(port, now + "&snapshot", TOKEN, EVENTS)) {
      assertThat(feed.nextEvent().type()).isEqualTo("snapshot");
      within = feed.nextEvent().id();
    }
    try (FeedClient feed = new FeedClient(port, now + "&snapshot", TOKEN, EVENTS, "Last-Event-ID: " + within)) {
      assertThat(List.of(feed.nextEvent(), feed.nextEvent(), feed.nextEvent(), feed.nextEvent()))
          .map(FeedClient.Event::type).containsExactly("snapshot", "message", "message", "snapshot-end");
    }
  }

  @Test
  void usersTextNeverBreaksTheFramingAndLosesNoByte() throws IOException {
    String text = "\r\n\nevent: failure\ndata: \"}\\\nid: x\0\u0085\u2028\u2029é😀";
    String name = "odd/" + text.replace("\0", "");
    String longText = "a" + "€😀\u2028".repeat(5_000); // its slices end within characters
    Buffer binary = Buffer.buffer(new byte[] {(byte) 0xff, (byte) 0xe2});
    try (FeedClient feed = new FeedClient(port, "/changes?prefix=odd/&encoding=utf8", TOKEN, EVENTS);
        FeedClient base64 = new FeedClient(port, "/changes?prefix=odd/", TOKEN)) {
      await(node.partition(name).batch().put(buffer(text), buffer(longText)).put(binary, binary).write());

      FeedClient.Event event = feed.nextEvent();
      assertThat(event.data()).doesNotContainPattern("\\R");
      assertThat(event.json().getString("partition")).isEqualTo(name);
      assertThat(event.json().getJsonArray("changes")).isEqualTo(JsonArray.of(
          JsonObject.of("kind", "put", "key", text, "value", longText),
          JsonObject.of("kind", "put", "keyBase64", "/+I=", "valueBase64", "/+I=")));
      assertThat(Base64.getDecoder().decode(change(base64.next()).getString("value")))
          .isEqualTo(buffer(longText).getBytes());
    }
  }

  @Test
  void badRequestsAreRefusedBeforeTheHead() throws IOException {
    String foreign;
    try (FeedClient feed = new FeedClient(port, "/partitions/other/changes", TOKEN)) {
      foreign = new JsonObject(feed.line()).getString("cursor");
    }
    for (String target : List.of("/partitions/p/changes", "/changes")) {
      for (String cursor : List.of(foreign, "nonsense", "A".repeat(12 * 1_024 + 40))) { // as long as of 1,024 shards
        assertThat(List.of(RawHttp.ask(port, "GET", target + "?after=" + cursor, TOKEN),
            RawHttp.ask(port, "GET", target, TOKEN, EVENTS, "Last-Event-ID: " + cursor)))
            .allMatch(answer -> answer.status() == 400 && answer.code().equals("INVALID_CURSOR"));
      }
      assertThat(RawHttp.ask(port, "GET", target, TOKEN, "Last-Event-ID: a", "Last-Event-ID: b").code())
          .isEqualTo("INVALID_ARGUMENT");
      assertThat(RawHttp.ask(port, "GET", target + "?reverse", TOKEN).code()).isEqualTo("INVALID_ARGUMENT");
      assertThat(RawHttp.ask(port, "GET", target + "?access_token=" + TOKEN.substring(22)).status()).isEqualTo(401);
      assertThat(RawHttp.ask(port, "GET", target, TOKEN, "Origin: http://site.example").code())
          .isEqualTo("ORIGIN_REFUSED");
    }
  }

  @Test
  void aStalledReaderIsCountedAndLearnsThatItHasLostItsCursor() throws IOException {
    String target = "/partitions/stalled/changes?encoding=utf8";
    String lost;
    try (FeedClient feed = new FeedClient(port, target + "&lt=l", TOKEN)) {
      List<Long> revisions = new ArrayList<>();
      while (metric("borough_http_held_bytes") == 0) { // until the buffers of the socket are full
        revisions.addAll(putLarge("stalled", 1));
        assertThat(revisions).hasSizeLessThan(100);
      }
      revisions.addAll(putLarge("stalled", 10));
      assertThat(metric("borough_http_held_bytes")).isLessThan(2_000_000);

      JsonObject line = feed.next();
      for (int i = 0; line.getString("type").equals("write"); i++, line = feed.next()) {
        assertThat(line.getLong("revision")).isEqualTo(revisions.get(i));
        assertThat(buffer(change(line).getString("value")).equals(LARGE)).isTrue();
      }
      assertThat(line.getMap()).containsEntry("type", "failure").containsEntry("code", "COMPACTED");
      assertThat(feed.line()).isNull();
      lost = line.getString("cursor");
    }
    eventually(() -> metric("borough_http_held_bytes") == 0);

    RawHttp.Answer gone = RawHttp.ask(port, "GET", target, TOKEN, EVENTS, "Last-Event-ID: " + lost);
    assertThat(gone.status() + " " + gone.code()).isEqualTo("410 COMPACTED");
    try (FeedClient feed = new FeedClient(port, target + "&startOver&after=" + lost, TOKEN)) {
      assertThat(feed.next().getString("type")).isEqualTo("snapshot");
      eventually(() -> metric("borough_http_held_bytes") > 0);
    }
    eventually(() -> metric("borough_http_held_bytes") == 0 && metric("borough_http_feeds") == 0);
  }

  @Test
  void aGatewayRefusesTheFeedBeyondItsLimitAndServesOtherRequests() throws IOException {
    int maxFeeds = 2_048;
    String target = "/partitions/crowd/changes?timeoutMs=60000";
    List<RawHttp> clients = new ArrayList<>();
    String cursor;
    try (FeedClient first = new FeedClient(port, target, TOKEN, EVENTS)) {
      cursor = first.event().id();
    }
    eventually(() -> metric("borough_http_feeds") == 0);
    try {
      for (int i = 0; i < maxFeeds; i++) {
        clients.add(new RawHttp(port).request("GET", target, null, TOKEN));
      }
      for (RawHttp client : clients) {
        assertThat(client.readHead().status()).isEqualTo(200);
      }

      try (FeedClient refused = new FeedClient(port, target, TOKEN)) {
        assertThat(refused.status()).isEqualTo(429);
      }
      assertThat(RawHttp.ask(port, "GET", "/changes", TOKEN, EVENTS).text())
          .contains("event: failure", "OVERLOADED", maxFeeds + " feeds");
      try (FeedClient resumed = new FeedClient(port, target, TOKEN, EVENTS, "Last-Event-ID: " + cursor)) {
        assertThat(resumed.event()).extracting(FeedClient.Event::type, FeedClient.Event::id)
            .containsExactly("failure", cursor);
      }
      assertThat(RawHttp.ask(port, "GET", target, TOKEN, EVENTS, "Last-Event-ID: ?").status()).isEqualTo(400);
      assertThat(RawHttp.ask(port, "GET", "/partitions/crowd/entries/k", TOKEN).status()).isEqualTo(404);

      clients.get(0).close();
      eventually(() -> metric("borough_http_feeds") == maxFeeds - 1);
      try (FeedClient admitted = new FeedClient(port, target, TOKEN)) {
        assertThat(admitted.status()).isEqualTo(200);
      }
    } finally {
      clients.forEach(RawHttp::close);
    }
    eventually(() -> metric("borough_http_feeds") == 0);
  }

  /** One test, because each of these takes a second or two of waiting. */
  @Test
  void aFeedEndsWithItsTokenAndOthersGoOnWithMovingCursors() throws IOException {
    String withdrawn = Tokens.create();
    String narrowed = Tokens.create();
    Grant reader = new Grant("reader", EnumSet.of(AccessRole.READER), List.of("guarded"));
    Path file = folder.resolve("tokens");
    Files.write(file, List.of(Tokens.line(withdrawn, reader), Tokens.line(narrowed, reader)));
    eventually(() -> RawHttp.ask(port, "GET", "/ring", "Authorization: Bearer " + narrowed).status() == 200);
    JWTAuth provider = JWTAuth.create(vertx, new JWTAuthOptions().addJwk(JWT_KEY));
    LongFunction<String> jwt = seconds -> "Authorization: Bearer " + provider.generateToken(JsonObject.of(
        "iss", "provider", "aud", "borough", "exp", Instant.now().getEpochSecond() + seconds,
        "borough", JsonObject.of("roles", JsonArray.of("reader"))));

    String target = "/partitions/guarded/changes?prefix=eg";
    try (FeedClient first = new FeedClient(port, target, "Authorization: Bearer " + withdrawn);
        FeedClient second = new FeedClient(port, target, "Authorization: Bearer " + narrowed);
        FeedClient lasting = new FeedClient(port, target, jwt.apply(3_600), EVENTS);
        FeedClient expiring = Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO) // clocks may differ by 10 s
            .until(() -> new FeedClient(port, target, jwt.apply(-8)), it -> it.header("WWW-Authenticate") == null)) {
      Files.move(Files.writeString(folder.resolve("next"),
          Tokens.line(narrowed, new Grant("reader", reader.roles(), List.of("elsewhere")))), file, ATOMIC_MOVE);
      long unmatched = put("guarded", "a", "beyond the range");

      assertThat(first.next().getString("code")).isEqualTo("UNAUTHORIZED");
      assertThat(first.line()).isNull();
      assertThat(second.next().getString("code")).isEqualTo("FORBIDDEN");
      assertThat(expiring.next().getString("code")).isEqualTo("UNAUTHORIZED");
      FeedClient.Event progress = lasting.event();
      while (!ChangeCursor.parse(progress.id()).includes("guarded", unmatched)) {
        progress = lasting.event();
      }
      assertThat(progress.type()).isEqualTo("progress");
      put("guarded", "z", "within the range");
      assertThat(lasting.nextEvent().type()).isEqualTo("message");
    }
  }

  @Test
  void anApplicationPipesAFeedAndClosesItWhenTheClientLeaves() throws IOException {
    BlockingQueue<Future<Void>> piped = new LinkedBlockingQueue<>();
    AtomicInteger closed = new AtomicInteger();
    Function<ChangeOptions, ChangeStream> counting = options -> {
      ChangeStream feed = node.partition("piped").changes(options);
      return (ChangeStream) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ChangeStream.class},
          (proxy, method, arguments) -> {
            closed.addAndGet(method.getName().equals("close") ? 1 : 0);
            return method.invoke(feed, arguments);
          });
    };
    ChangeOptions options = new ChangeOptions().setSnapshot(true);
    int own = application(request -> piped.add(request.path().equals("/base64")
        ? FeedResponses.pipeBase64(request, options, counting) : FeedResponses.pipe(request, options, counting)))
        .actualPort();
    put("piped", "a", "1");

    String id;
    try (FeedClient feed = new FeedClient(own, "/", EVENTS)) {
      assertThat(feed.header("Cache-Control")).isEqualTo("no-cache");
      assertThat(feed.nextEvent().type()).isEqualTo("snapshot");
      assertThat(change(feed.nextEvent().json())).isEqualTo(JsonObject.of("kind", "put", "key", "a", "value", "1"));
      id = feed.nextEvent().id();
    }
    eventually(() -> !piped.isEmpty());
    await(piped.remove());
    assertThat(closed).hasValue(1);

    put("piped", "b", "2");
    try (FeedClient feed = new FeedClient(own, "/base64", "Last-Event-ID: " + id)) {
      assertThat(change(feed.next())).isEqualTo(JsonObject.of("kind", "put", "key", "Yg==", "value", "Mg=="));
    }
    assertThat(RawHttp.ask(own, "HEAD", "/", EVENTS).header("Content-Type")).isEqualTo("text/event-stream");
    RawHttp.Answer refused = RawHttp.ask(own, "GET", "/", EVENTS, "Last-Event-ID: nonsense");
    assertThat(refused.status() + " " + refused.code()).isEqualTo("400 INVALID_CURSOR");
    eventually(() -> piped.size() == 3);
    assertThat(failureCode(List.copyOf(piped).get(2))).isEqualTo(ErrorCode.INVALID_CURSOR);
    assertThat(options.getAfter()).isNull();
  }

  /** The futures of a response complete on the server's context, and a reset of HTTP/2 closes no connection. */
  @Test
  void aWorkerPipesOverHttp2UntilItResetsTheResponse() {
    Promise<Context> worker = Promise.promise();
    await(vertx.deployVerticle(context -> {
      worker.complete(context);
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    Promise<HttpServerRequest> received = Promise.promise();
    Promise<Void> piped = Promise.promise();
    int own = application(request -> worker.future().result().runOnContext(now -> {
      FeedResponses.pipeBase64(request, new ChangeOptions().setSnapshot(true), node.partition("h2")::changes)
          .onComplete(piped);
      received.complete(request);
    })).actualPort();
    putLarge("h2", 1); // more than the window of a stream
    HttpClient client = vertx.createHttpClient(
        new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
    BlockingQueue<JsonObject> lines = new LinkedBlockingQueue<>();
    vertx.runOnContext(now -> client.request(HttpMethod.GET, own, "127.0.0.1", "/").compose(HttpClientRequest::send)
        .onSuccess(response -> RecordParser.newDelimited("\n", response).exceptionHandler(reset -> { })
            .handler(line -> lines.add(new JsonObject(line)))));

    eventually(() -> lines.size() >= 3);
    assertThat(lines).map(line -> line.getString("type")).startsWith("snapshot", "write", "snapshot-end");
    HttpServerRequest request = await(received.future());
    assertThat(request.version()).isEqualTo(HttpVersion.HTTP_2);
    request.response().reset();
    await(piped.future());
    await(client.close());
  }

  @Test
  void anErrorOfTheFunctionThatOpensAFeedIsAnErrorResponse() {
    int own = application(request -> FeedResponses.pipe(request, new ChangeOptions(), options -> {
      throw new AssertionError("planted");
    })).actualPort();
    assertThat(RawHttp.ask(own, "GET", "/").code()).isEqualTo("INTERNAL");
  }

  /** An EventSource gives up for good when the status is not 200. */
  @Test
  void aFailureThatMayPassIsAnEventForAnEventSource() throws IOException {
    Borough notStarted = Borough.create(vertx, new BoroughOptions().setDataDir(folder.resolve("unused").toString()));
    int own = application(request ->
        FeedResponses.pipe(request, new ChangeOptions(), options -> notStarted.changes("", options))).actualPort();

    assertThat(RawHttp.ask(own, "GET", "/").code()).isEqualTo("NOT_STARTED");
    try (RawHttp old = new RawHttp(own)) { // without chunks, only a close ends the response
      assertThat(old.send("GET / HTTP/1.0\r\n" + EVENTS + "\r\n\r\n").read().text()).endsWith("}\n\n");
    }
    assertThat(RawHttp.ask(own, "GET", "/", "Accept: text/event-stream;q=0, */*").code())
        .isEqualTo("NOT_STARTED");
    try (FeedClient feed = new FeedClient(own, "/", "Accept: text/html, Text/Event-Stream;q=0.5")) {
      FeedClient.Event event = feed.event();
      assertThat(event.type() + " " + event.json().getString("code")).isEqualTo("failure NOT_STARTED");
      assertThat(event.id()).isNull();
    }
  }

  /** A response whose seconds the test counts. */
  private static final class Ticked implements FeedResponse.Host {
    private final AtomicLong held = new AtomicLong();
    private final boolean hasMemory;
    private final int port;
    private volatile HttpServerRequest request;
    private volatile Context context;
    private volatile FeedResponse response;

    Ticked(String partition, ChangeOptions options, boolean hasMemory) {
      this.hasMemory = hasMemory;
      port = application(received -> {
        request = received;
        context = Vertx.currentContext();
        response = new FeedResponse(context, request, ChangeFormat.stored(false, null), this);
        response.begin(options, node.partition(partition)::changes);
      }).actualPort();
    }

    void pass(long seconds) {
      Promise<Void> passed = Promise.promise();
      context.runOnContext(now -> {
        LongStream.range(0, seconds).forEach(second -> response.tick());
        passed.complete();
      });
      await(passed.future());
    }

    @Override
    public void refuse(BoroughException failure) {
      ErrorResponse.send(request.response(), failure);
    }

    @Override
    public void reset() {
      ForcedClose.now(request.connection());
    }

    @Override
    public boolean hold(long bytes) {
      held.set(bytes);
      return hasMemory;
    }

    @Override
    public void release() {
      held.set(0);
    }
  }

  @Test
  void aQuietFeedHasAHeartbeatEveryFifteenSeconds() throws IOException {
    Ticked ticked = new Ticked("quiet", new ChangeOptions(), true);
    try (FeedClient feed = new FeedClient(ticked.port, "/")) {
      ticked.pass(45);
      put("quiet", "k", "v");
      int progress = 0;
      while (new JsonObject(feed.line()).getString("type").equals("progress")) {
        progress++;
      }
      assertThat(progress).as("the first cursor, three heartbeats, and a cursor that has moved").isBetween(4, 5);
    }
  }

  @Test
  void aClientThatReadsNothingIsResetAfterTenMinutesOrWithoutMemory() throws IOException {
    putLarge("unread", 6);
    Ticked patient = new Ticked("unread", new ChangeOptions().setSnapshot(true), true);
    Ticked full = new Ticked("unread", new ChangeOptions().setSnapshot(true), false);
    try (FeedClient stalled = new FeedClient(patient.port, "/"); FeedClient unheld = new FeedClient(full.port, "/")) {
      assertThat(failureCode(full.response.outcome())).isEqualTo(ErrorCode.OVERLOADED);
      eventually(() -> patient.held.get() > 0);
      patient.pass(500);
      assertThat(patient.response.outcome().isComplete()).isFalse();
      eventually(() -> {
        patient.pass(600);
        return patient.response.outcome().isComplete();
      });
      assertThat(failureCode(patient.response.outcome())).isEqualTo(ErrorCode.STREAM_RESET);
      assertThat(patient.held).hasValue(0);
      for (FeedClient feed : List.of(stalled, unheld)) {
        assertThatThrownBy(() -> readAll(feed)).isInstanceOf(IOException.class)
            .isNotInstanceOf(SocketTimeoutException.class);
      }
    }
  }

  private static void readAll(FeedClient feed) throws IOException {
    while (feed.line() != null) {
      continue;
    }
  }

  @Test
  void aStopEndsEveryFeedWithoutWaitingForItsClient() throws IOException {
    putLarge("last", 6);
    try (FeedClient idle = new FeedClient(port, "/changes?prefix=none", TOKEN, EVENTS);
        FeedClient stalled = new FeedClient(port, "/partitions/last/changes?snapshot&encoding=utf8", TOKEN)) {
      eventually(() -> metric("borough_http_held_bytes") > 0);
      await(node.stop());

      FeedClient.Event last = idle.nextEvent();
      assertThat(last.type()).isEqualTo("failure");
      assertThat(last.json().getString("code")).isEqualTo("STOPPED");
      assertThat(last.json().getString("message")).as("of the gateway, which stops first").contains("resume");
      assertThat(idle.line()).isNull();
      assertThatThrownBy(() -> readAll(stalled)).isInstanceOf(IOException.class)
          .isNotInstanceOf(SocketTimeoutException.class);
    }
  }
}

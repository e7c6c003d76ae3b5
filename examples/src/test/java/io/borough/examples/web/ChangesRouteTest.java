package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.TableDeclaration;
import io.borough.codec.Codec;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.gateway.RawHttp;
import io.borough.web.BoroughWeb;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What a client of {@code changesHandler} gets, and what it cannot reach. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class ChangesRouteTest {
  private static final int WINDOW_BYTES = 4 << 20;
  private static final TableDeclaration<Long, String> SEATS = TableDeclaration.of("seats", Long.class, String.class);

  private final Promise<Void> over = Promise.promise();
  private Borough borough;
  private int port;

  /** An event; {@code text} is the name of a mark, or the kind, key and value, or the bounds, of a write's change. */
  record Event(String text, String id, JsonObject data) {}

  @Configure
  static void configure(BoroughOptions options) {
    options.getFeed().setWindowBytes(WINDOW_BYTES);
  }

  @BeforeEach
  void listen(Vertx vertx, Borough node) {
    borough = node;
    Router router = Router.router(vertx);
    router.route().handler(routing -> {
      routing.addEndHandler(end -> over.tryComplete());
      routing.next();
    });
    router.route("/all/:room").handler(BoroughWeb.changesHandler(node, "room/:room"));
    router.get("/inbox/:room/:user")
        .handler(BoroughWeb.changesHandler(node, "room/:room", "in/:user/", new ChangeOptions().setSnapshot(true)));
    router.get("/typed/:room").handler(BoroughWeb.changesHandler(node, "room/:room", Codec.int64(), Codec.json(),
        new ChangeOptions().setRange(KeyRange.all().gte(Codec.int64().encode(5L)))));
    router.get("/seats/:room").handler(BoroughWeb.changesHandler(node, "room/:room", SEATS, new ChangeOptions()));
    router.route().failureHandler(BoroughWeb.failureHandler());
    port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();
  }

  static HttpURLConnection connect(int port, String path) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout((int) Futures.PATIENCE.toMillis());
    return connection;
  }

  static BufferedReader follow(int port, String path, String lastEventId) throws IOException {
    HttpURLConnection connection = connect(port, path);
    connection.setRequestProperty("Accept", "text/event-stream");
    connection.setRequestProperty("Last-Event-ID", Objects.requireNonNullElse(lastEventId, ""));
    return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
  }

  /** Returns the next event that is not {@code progress}. */
  static Event next(BufferedReader events) throws IOException {
    JsonObject fields = new JsonObject();
    for (String line = events.readLine(); !line.isEmpty(); line = events.readLine()) {
      fields.put(line.split(": ", 2)[0], line.split(": ", 2)[1]);
    }
    JsonObject data = new JsonObject(fields.getString("data"));
    String text = fields.getString("event");
    if (text == null) {
      text = Stream.of("kind", "key", "value", "gte", "lt").map(data.getJsonArray("changes").getJsonObject(0)::getValue)
          .filter(Objects::nonNull).map(Object::toString).collect(Collectors.joining(" "));
    }
    return text.equals("progress") ? next(events) : new Event(text, fields.getString("id"), data);
  }

  private static void expect(BufferedReader events, String... texts) throws IOException {
    for (String text : texts) {
      assertThat(next(events).text()).isEqualTo(text);
    }
  }

  private void put(String room, String... keys) {
    for (String key : keys) {
      await(borough.partition("room/" + room).put(Buffer.buffer(key), Buffer.buffer("v")));
    }
  }

  @Test
  void aClientBeginsNowAndContinuesAfterItsLastEvent() throws IOException {
    put("a", "old");
    String last;
    try (BufferedReader events = follow(port, "/all/a", null)) {
      put("a", "1", "2");
      last = next(events).id();
    }
    await(over.future()); // the application's own end handlers see the client leave
    put("a", "3");

    try (BufferedReader events = follow(port, "/all/a", last)) {
      expect(events, "put 2 v", "put 3 v");
    }
  }

  @Test
  void aCursorThatCannotBeContinuedGivesASnapshotOfTheRoutesOwnPartition() throws IOException {
    put("b", "mine");
    String foreign;
    try (BufferedReader events = follow(port, "/all/other", null)) {
      put("other", "first", "secret");
      foreign = next(events).id();
    }

    for (String cursor : List.of("nonsense", foreign)) {
      try (BufferedReader events = follow(port, "/all/b", cursor)) {
        expect(events, "snapshot", "put mine v", "snapshot-end");
      }
    }
    assertThatIllegalArgumentException().isThrownBy(() ->
        BoroughWeb.changesHandler(borough, "room/b", new ChangeOptions().setAfter(ChangeCursor.parse(foreign))));
  }

  @Test
  void aCursorBeforeTheHistoryOrBeyondTheLastWriteGivesASnapshot() throws IOException {
    String old;
    try (BufferedReader events = follow(port, "/all/e", null)) {
      put("e", "kept");
      old = next(events).id();
    }
    Partition room = borough.partition("room/e");
    for (int i = 0; i < 32; i++) {
      await(room.put(Buffer.buffer("large"), Buffer.buffer(new byte[WINDOW_BYTES / 16])));
    }
    await(room.delete(Buffer.buffer("large")));

    for (String cursor : List.of(old, farAhead(old))) {
      try (BufferedReader events = follow(port, "/all/e", cursor)) {
        expect(events, "snapshot", "put kept v", "snapshot-end");
      }
    }
  }

  /** Returns a cursor with another revision, which follows 21 bytes, and with its checksum. */
  private static String farAhead(String cursor) {
    Buffer bytes = Buffer.buffer(Base64.getUrlDecoder().decode(cursor)).getBuffer(0, 21).appendInt(0xffffff7f);
    CRC32 checksum = new CRC32();
    checksum.update(bytes.getBytes());
    String text = Base64.getUrlEncoder().withoutPadding()
        .encodeToString(bytes.appendInt((int) checksum.getValue()).getBytes());
    return ChangeCursor.parse(text).toString();
  }

  @Test
  void aClientSeesNoKeyOutsideItsPrefixNotEvenAsTheBoundOfAClear() throws IOException {
    Partition room = borough.partition("room/c");
    put("c", "in/1/a", "in/12/a", "secret");

    try (BufferedReader events = follow(port, "/inbox/c/1?prefix=&gte=&user=12&room=other", null);
        BufferedReader star = follow(port, "/inbox/c/*", null)) {
      expect(star, "snapshot", "snapshot-end");
      expect(events, "snapshot", "put in/1/a v", "snapshot-end");
      put("c", "in/12/b", "in/1/b");
      await(room.clear(KeyRange.all().gte(Buffer.buffer("in/0/secret")).lt(Buffer.buffer("in/1/b"))));
      await(room.clear(KeyRange.all().gte(Buffer.buffer("in/1/b")).lt(Buffer.buffer("secret"))));
      expect(events, "put in/1/b v", "clear in/1/ in/1/b", "clear in/1/b in/10");
    }
  }

  @Test
  void aWriteOfATurnHasNoRequestId() throws IOException {
    borough.turns("room/f", turn -> {
      turn.as(Codec.string(), Codec.string()).put("k", "v");
      return Future.succeededFuture(Payload.of(null));
    });

    try (BufferedReader events = follow(port, "/all/f", null)) {
      await(borough.request("room/f", Payload.of(null), new RequestOptions().setRequestId("private")));
      Event write = next(events);
      assertThat(write.text()).isEqualTo("put k v");
      assertThat(write.data().encode()).doesNotContain("requestId", "private");
    }
  }

  @Test
  void aPathOrAPrefixThatCouldReachOtherKeysIsRefused() {
    for (String path : List.of("/all/a%2Fb", "/inbox/c/1%2Fa", "/inbox/c/1%00", "/all/%FF")) {
      assertThat(RawHttp.ask(port, "GET", path).status()).as(path).isEqualTo(400);
    }
    assertThat(RawHttp.ask(port, "DELETE", "/all/a").status()).isEqualTo(405);
    for (String prefix : List.of("in/:user", "in/:user-")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> BoroughWeb.changesHandler(borough, "room/a", prefix, new ChangeOptions()));
    }
    assertThatIllegalArgumentException().isThrownBy(() -> BoroughWeb.changesHandler(borough, "room/a", "in/",
        new ChangeOptions().setRange(KeyRange.prefix(Buffer.buffer("out/")))));
  }

  @Test
  void typedKeysAndValuesAreJsonAndATableHasNoOtherEntry() throws IOException {
    Partition room = borough.partition("room/d");
    try (BufferedReader typed = follow(port, "/typed/d", null); BufferedReader seats = follow(port, "/seats/d", null)) {
      await(room.as(Codec.int64(), Codec.json()).put(4L, JsonObject.of("n", 4)));
      await(room.as(Codec.int64(), Codec.json()).put(7L, JsonObject.of("n", 7)));
      await(room.clear(KeyRange.all()));

      JsonObject put = next(typed).data().getJsonArray("changes").getJsonObject(0);
      assertThat(put.getValue("key")).isEqualTo(7);
      assertThat(put.getValue("value")).isEqualTo(JsonObject.of("n", 7));
      expect(typed, "clear 8000000000000005");
      expect(seats, "clear ");
    }
  }
}

package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static io.borough.verticles.gateway.FeedClient.EVENTS;
import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.Turn;
import io.borough.TypedChange;
import io.borough.TypedChangeStream;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.impl.schema.ActorSchemas;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.SharedNode;
import io.borough.web.FeedResponses;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The feeds of declared values and tables: in Java, at the gateway, and from an application's server. */
@NodeTest
public class DeclaredFeedsTest {
  private static final TableDeclaration<Long, Seat> SEATS = TableDeclaration.of("seats", Long.class, Seat.class);
  private static final ValueDeclaration<Long> SOLD = ValueDeclaration.of("sold", Long.class, 0L);
  private static final TableDeclaration<Slot, BigDecimal> PRICES =
      TableDeclaration.of("prices", Slot.class, BigDecimal.class);
  private static final ValueDeclaration<Fee> FEE = ValueDeclaration.of("fee", new FeeCodec(), null);
  private static final TableDeclaration<String, String> NOTES =
      TableDeclaration.of("notes", String.class, Codec.string());
  private static final Map<String, Consumer<Event>> TURNS = new ConcurrentHashMap<>();
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;
  private static Vertx vertx;
  private static int gateway;
  private static int application;

  enum Seat { HELD, SOLD }

  record Slot(LocalDate day, long row) {}

  record Fee(BigDecimal amount) {}

  private static final class FeeCodec implements Codec<Fee> {
    @Override
    public Buffer encode(Fee fee) {
      return buffer("EUR " + fee.amount());
    }

    @Override
    public Fee decode(Buffer bytes) {
      return new Fee(new BigDecimal(bytes.toString().substring(4)));
    }
  }

  /** Has neighbours whose stored keys begin as those of the followed declarations do. */
  private static final class Event extends PartitionActor {
    final Table<Long, Seat> seats = declareTable(SEATS);
    final Value<Long> sold = declareValue(SOLD);
    final Table<Slot, BigDecimal> prices = declareTable(PRICES);
    final Value<Fee> fee = declareValue(FEE);
    final Table<String, String> notes = declareTable(NOTES);
    final Value<String> afterSeats = declareValue("seats0", String.class, null);
    final Table<Long, String> beforeSeats = declareTable("seats.", Long.class, String.class);
    final Value<String> afterSold = declareValue("soldTo", String.class, null);

    @Override
    public Future<Payload> turn(Turn turn) {
      afterSeats.set("private");
      beforeSeats.put(1L, "private");
      afterSold.set("private");
      TURNS.get(turn.payload().<String>body()).accept(this);
      return Future.succeededFuture(Payload.of("done"));
    }
  }

  private static final class Declaring extends PartitionActor {
    Declaring(Class<?> seat) {
      declareTable("seats", Long.class, seat);
      declareValue("sold", Long.class, 0L);
    }

    Declaring() {
      declareTable(SEATS);
      declareValue(SOLD);
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture();
    }
  }

  @BeforeAll
  static void start() {
    node = shared.borough();
    await(node.deployActor("event/*", Event::new, new DeploymentOptions()));
    await(node.deployActor("eventually/*", () -> new Declaring(String.class), new DeploymentOptions()));
    gateway = shared.httpPort();
    vertx = Vertx.vertx();
    application = await(vertx.createHttpServer().requestHandler(request -> FeedResponses.pipe(request,
        node.partition(request.path().substring(1)), SEATS, snapshot())).listen(0, "127.0.0.1")).actualPort();
  }

  @AfterAll
  static void stop() {
    await(vertx.close());
  }

  @Test
  void aTablesFeedHasEveryKindOfChangeAndNoOtherEntry() throws Exception {
    turn("event/1", event -> event.seats.put(7L, Seat.HELD));
    BlockingQueue<TypedChange<Long, Seat>> items = new LinkedBlockingQueue<>();
    TypedChangeStream<Long, Seat> feed = node.partition("event/1").changes(SEATS, snapshot()).handler(items::add);
    assertThat(take(items, 3)).containsExactly("SNAPSHOT_BEGIN null null", "PUT 7 HELD", "SNAPSHOT_END null null");

    turn("event/10", event -> event.seats.put(1L, Seat.SOLD));
    turn("event/1", event -> event.beforeSeats.clear());
    turn("event/1", event -> event.seats.put(-1L, Seat.HELD, Duration.ofMillis(1)));
    assertThat(take(items, 2)).containsExactly("PUT -1 HELD", "EXPIRED -1 null");
    turn("event/1", event -> event.seats.delete(7L));
    assertThat(take(items, 1)).containsExactly("DELETE 7 null");

    turn("event/1", event -> event.seats.after(2L).through(4L).clear());
    TypedChange<Long, Seat> some = items.poll(1, TimeUnit.MINUTES);
    assertThat(LongStream.range(-5, 9).filter(seat -> SEATS.isCleared(some, seat))).containsExactly(3L, 4L);
    await(node.partition("event/1").batch().clear(KeyRange.all()).write());
    TypedChange<Long, Seat> all = items.poll(1, TimeUnit.MINUTES);
    assertThat(List.of(Long.MIN_VALUE, Long.MAX_VALUE)).allMatch(seat -> SEATS.isCleared(all, seat));
    await(node.partition("event/1").drop());
    assertThat(take(items, 1)).containsExactly("DROPPED null null");
    await(feed.close());
  }

  @Test
  void aValueIsFollowedOverAPrefixAndResumedAndAClearDeletesIt() throws Exception {
    BlockingQueue<TypedChange<Void, Long>> items = new LinkedBlockingQueue<>();
    TypedChangeStream<Void, Long> feed = node.changes("event/v", SOLD, new ChangeOptions()).handler(items::add);
    await(feed.started());
    turn("event/v1", event -> event.sold.set(1L));
    assertThat(take(items, 1)).containsExactly("PUT null 1");
    await(feed.close());

    turn("event/v2", event -> event.sold.set(2L));
    await(node.partition("event/v2").batch().clear(KeyRange.all()).write());
    TypedChangeStream<Void, Long> resumed =
        node.changes("event/v", SOLD, new ChangeOptions().setAfter(feed.cursor())).handler(items::add);
    assertThat(take(items, 2)).containsExactly("PUT null 2", "DELETE null null");
    await(resumed.close());
  }

  @Test
  void anUndecodableRowFailsAJavaFeedBeforeItsWrite() {
    Partition event = node.partition("event/bad");
    Promise<Void> ended = Promise.promise();
    TypedChangeStream<Long, Seat> feed =
        event.changes(SEATS, new ChangeOptions()).exceptionHandler(ended::fail).handler(item -> { });
    await(feed.started());
    long revision = await(event.put(buffer(":seats/").appendBuffer(Codec.int64().encode(7L)), buffer("\"LOST\"")));

    assertThat(failureCode(ended.future())).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(ended.future().cause()).hasMessageContainingAll("the table seats", "event/bad", "the key 7");
    ChangeCursor cursor = feed.cursor();
    assertThat(cursor.includes("event/bad", revision)).isFalse();
  }

  @Test
  void badArgumentsAreRefused() {
    ChangeOptions ranged = new ChangeOptions().setRange(KeyRange.prefix(buffer(":soldTo")));
    assertThat(failure(node.changes("event/", SOLD, ranged).started())).hasMessageContaining("takes no range");
    assertThat(failureCode(node.changes("event/", null, snapshot()).started())).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(node.changes("event/", SOLD, null).started())).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThatThrownBy(() -> TableDeclaration.of("a/b", Long.class, Long.class)).hasMessageContaining("a/b");
    assertThatThrownBy(() -> TableDeclaration.of("a", (Class<Long>) null, Long.class)).hasMessageContaining("null");
    assertThatThrownBy(() -> ValueDeclaration.of("a", List.class, null)).hasMessageContaining("type arguments");
  }

  @Test
  void theSchemaAndAViewSeeAConstantAsTheyDoAName() {
    assertThat(ActorSchemas.of(new Declaring(), new DeploymentOptions()))
        .isEqualTo(ActorSchemas.of(new Declaring(Seat.class), new DeploymentOptions()))
        .isNotEqualTo(ActorSchemas.of(new Declaring(String.class), new DeploymentOptions()));
    View view = node.view("seats", 1, "event/viewed",
        ViewFunction.ofTable(SEATS, (partition, row) -> List.of(ViewRow.of(row.key(), row.value()))));
    turn("event/viewed", event -> event.seats.put(3L, Seat.SOLD));
    await(view.awaitCurrent(Duration.ofMinutes(1)));
    assertThat(await(view.list(new ScanOptions())).rows())
        .map(row -> row.keyAs(Long.class) + " " + row.valueAs(Seat.class)).containsExactly("3 SOLD");
    await(view.remove()); // its keeper would outlast this class
  }

  @Test
  void anApplicationSendsDecodedRowsAndResumesAfterTheLastEvent() throws IOException {
    turn("event/web", event -> event.seats.put(7L, Seat.HELD));
    String last;
    try (FeedClient page = new FeedClient(application, "/event/web", EVENTS)) {
      assertThat(page.nextEvent().type()).isEqualTo("snapshot");
      assertThat(page.nextEvent().data())
          .endsWith(json("'changes':[{'kind':'put','sortKey':'8000000000000007','key':7,'value':'HELD'}]}"));
      last = page.nextEvent().id();
    }
    turn("event/web", event -> event.seats.after(2L).through(4L).clear());
    await(node.partition("event/web").batch().clear(KeyRange.all()).write());
    await(node.partition("event/web").drop());
    try (FeedClient page = new FeedClient(application, "/event/web", "Last-Event-ID: " + last)) {
      assertThat(changes(page))
          .isEqualTo(json("{'kind':'clear','gte':'800000000000000200','lt':'800000000000000400'}"));
      assertThat(changes(page)).isEqualTo(json("{'kind':'clear','gte':''}"));
      assertThat(changes(page)).isEqualTo(json("{'kind':'dropped'}"));
      TURNS.put("own", event -> event.seats.put(8L, Seat.HELD));
      await(node.request("event/web", Payload.of("own"), new RequestOptions(PATIENT).setRequestId("private")));
      assertThat(page.next().encode()).contains("\"key\":8").doesNotContain("private");
    }
  }

  @Test
  void aResponseNamesAnUnreadableRowAndGoesOn() throws IOException {
    try (FeedClient page = new FeedClient(gateway, "/partitions/event%2Fodd/changes?table=seats")) {
      await(node.partition("event/odd").batch()
          .put(buffer(":seats/").appendBuffer(Codec.int64().encode(7L)), buffer("\"LOST\""))
          .put(buffer(":seats/x"), buffer("\"HELD\"")).write());
      assertThat(page.next().getJsonArray("changes")).map(JsonObject.class::cast)
          .allMatch(change -> change.getString("message").contains("the table seats") && !change.containsKey("value"))
          .map(change -> change.getString("kind") + " " + change.getString("sortKey") + " " + change.getValue("key"))
          .containsExactlyInAnyOrder("unreadable 8000000000000007 7", "unreadable 78 null");
      await(node.partition("event/odd").delete(buffer(":seats/x")));
      assertThat(changes(page)).startsWith(json("{'kind':'delete','sortKey':'78'"));
    }
  }

  @Test
  void theGatewaySendsKeysAndValuesAsAServiceDoes() throws IOException {
    String note = "\"\\\n\u2028é😀".repeat(9_000); // several slices
    turn("event/json", event -> {
      event.prices.put(new Slot(LocalDate.of(2030, 1, 2), (1L << 53) + 1), new BigDecimal("12.30"));
      event.sold.set(Long.MAX_VALUE);
      event.fee.set(new Fee(new BigDecimal("0.10")));
      event.notes.put("\u2028", note);
    });

    assertThat(firstEntry("table=prices"))
        .contains(json("'key':{'day':'2030-01-02','row':9007199254740993},'value':'12.30'}]"));
    assertThat(firstEntry("value=sold")).contains(json("[{'kind':'put','value':9223372036854775807}]"));
    assertThat(firstEntry("value=fee")).contains(json("[{'kind':'put','value':{'amount':'0.10'}}]"));
    assertThat(firstEntry("value=fee&values=false")).contains(json("[{'kind':'put'}]"));
    String line = firstEntry("table=notes");
    assertThat(line).doesNotContain("\u2028");
    assertThat(new JsonObject(line).getJsonArray("changes").getJsonObject(0).getMap())
        .containsEntry("key", "\u2028").containsEntry("value", note);
  }

  @Test
  void theGatewayRefusesWhatItCannotDecode() throws IOException {
    String one = "/partitions/event%2F1/changes?";
    assertThat(refusal(one + "table=sold")).contains("INVALID_ARGUMENT", "declare the table sold", "the value sold");
    assertThat(refusal(one + "table=seats&value=sold")).contains("INVALID_ARGUMENT", "contradicts");
    assertThat(refusal(one + "table=seats&encoding=utf8")).contains("INVALID_ARGUMENT", "encoding");
    assertThat(refusal(one + "table=seats&prefix=YQ")).contains("INVALID_ARGUMENT", "takes no range");
    assertThat(refusal("/partitions/other/changes?table=seats")).contains("UNSUPPORTED", "no actors for other");
    assertThat(refusal("/changes?prefix=event&table=seats")).contains("INVALID_ARGUMENT", "different types");
    try (FeedClient agreed = new FeedClient(gateway, "/changes?prefix=event&value=sold")) {
      assertThat(agreed.status()).as("also of actors that have had no turn").isEqualTo(200);
    }
  }

  private static ChangeOptions snapshot() {
    return new ChangeOptions().setSnapshot(true);
  }

  private static void turn(String partition, Consumer<Event> writes) {
    String id = UUID.randomUUID().toString();
    TURNS.put(id, writes);
    await(node.request(partition, Payload.of(id), PATIENT));
  }

  private static <K, V> List<String> take(BlockingQueue<TypedChange<K, V>> items, int count) throws Exception {
    List<String> taken = new ArrayList<>();
    while (taken.size() < count) {
      TypedChange<K, V> item = items.poll(1, TimeUnit.MINUTES);
      assertThat(item).as("the item after %s", taken).isNotNull();
      taken.add(item.kind() + " " + item.key() + " " + item.value());
    }
    return taken;
  }

  private static String json(String withApostrophes) {
    return withApostrophes.replace('\'', '"');
  }

  private static String changes(FeedClient page) throws IOException {
    String array = page.next().getJsonArray("changes").encode();
    return array.substring(1, array.length() - 1);
  }

  private static String firstEntry(String query) throws IOException {
    try (FeedClient lines = new FeedClient(gateway, "/changes?prefix=event/json&snapshot=true&" + query)) {
      assertThat(lines.next().getString("type")).isEqualTo("snapshot");
      String line = lines.line();
      while (line.startsWith(json("{'type':'progress'"))) {
        line = lines.line();
      }
      return line;
    }
  }

  private static String refusal(String target) {
    return RawHttp.ask(gateway, "GET", target).text();
  }
}

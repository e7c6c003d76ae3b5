package io.borough.verticles;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Table;
import io.borough.Transaction;
import io.borough.Turn;
import io.borough.Value;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewGroups;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.view.ViewHost;
import io.borough.impl.view.Views;
import io.borough.info.ViewInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.history.Tallies;
import io.borough.verticles.kit.history.ViewWorkload;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Views through the Java API and HTTP, on one node with small batches and a short history. */
@NodeTest
class ViewsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Buffer KEY = Buffer.buffer("k");
  private static final int BATCH_BYTES = 128 * 1_024;
  private static final int WINDOW_BYTES = 4 << 20;
  private static final ViewFunction BY_VALUE = (partition, entry) -> List.of(new ViewRow(entry.value(), entry.key()));

  @TempDir
  private static Path folder;

  private static LocalCluster cluster;
  private static Borough node;
  private static HttpApi http;

  private final List<Borough> clients = new ArrayList<>();
  private final Deque<Runnable> closers = new ArrayDeque<>();

  enum Status { OPEN, PAID }

  record Order(Status status, long cents) {}

  record ByStatus(Status status, long cents) {}

  record OfStatus(Status status) {}

  record Sale(String shop, LocalDate day) {}

  record Shop(String shop) {}

  /** Stores the order that it is sent. */
  public static final class OrderActor extends PartitionActor {
    private final Value<Order> order = declareValue("order", Order.class, null);
    private final Table<Long, String> items = declareTable("items", Long.class, String.class);

    @Override
    public Future<Payload> turn(Turn turn) {
      JsonObject sent = turn.payload().body();
      order.set(new Order(Status.valueOf(sent.getString("status")), sent.getLong("cents")));
      items.put(sent.getLong("cents"), "tea");
      return Future.succeededFuture(Payload.of("done"));
    }
  }

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(folder).withShards(2);
    BoroughOptions options = small(cluster.options(0)).setHttpPort(0);
    options.getFeed().setWindowBytes(WINDOW_BYTES);
    node = cluster.add(options);
    http = new HttpApi("http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort());
  }

  private static BoroughOptions small(BoroughOptions options) {
    return options.setMaxValueBytes(BATCH_BYTES / 2).setMaxBatchBytes(BATCH_BYTES).setRequestTimeoutMs(20_000);
  }

  @AfterEach
  void clean() {
    closers.forEach(Runnable::run);
    clients.forEach(client -> await(client.stop()));
    await(node.views()).forEach(view -> await(node.view(view.name()).remove()));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private Borough client() {
    return client(small(cluster.options(1)));
  }

  private Borough client(BoroughOptions options) {
    Borough client = Borough.create(options.setRole(Role.CLIENT));
    clients.add(client);
    await(client.start());
    return client;
  }

  /** Keeps views as a node does, with calls and a time that the test can watch or change. */
  private Views keeper(Function<String, Partition> partitions, BiFunction<String, ChangeOptions, ChangeStream> changes,
      Ticker ticker) {
    Vertx vertx = Vertx.vertx();
    Views views = new Views(new ViewHost(partitions, changes, small(new BoroughOptions()), ticker, NodeClock.SYSTEM));
    views.open(vertx);
    closers.push(() -> await(vertx.close()));
    closers.push(views::close);
    return views;
  }

  private ByteArrayOutputStream captureLog() {
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream stderr = System.err;
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    closers.push(() -> System.setErr(stderr));
    return log;
  }

  private static long put(String partition, String key, String value) {
    return await(node.partition(partition).put(Buffer.buffer(key), Buffer.buffer(value)));
  }

  private static List<String> keys(View view, ScanOptions options) {
    return ViewWorkload.all(view, options).stream().map(row -> row.key().toString()).toList();
  }

  private static List<String> currentKeys(View view) {
    await(view.awaitCurrent(LIMIT));
    return keys(view, new ScanOptions());
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20)).atMost(LIMIT)
        .ignoreExceptionsInstanceOf(RejectedException.class).untilAsserted(assertion);
  }

  private static Entry headOf(String view) {
    return await(node.partition(".view/" + view).getEntry(Buffer.buffer("h")));
  }

  @Test
  void rowsAreListedByPrefixAndRangeInBothDirectionsAndInPages() {
    List<String> sorted = List.of("", "a", "a", "a\0", "a\0b", "a\1", "ab", "b", "\u00e9");
    IntStream.range(0, sorted.size()).forEach(i -> put("range/" + i, "k", sorted.get(i)));
    put("ranges", "k", "of another partition");
    View view = node.view("range", 1, "range/*", BY_VALUE);

    assertThat(keys(view, new ScanOptions().setLimit(2))).isEqualTo(sorted);
    assertThat(keys(view, new ScanOptions().setLimit(1).setReverse(true).setPrefix(Buffer.buffer("a"))))
        .containsExactly("ab", "a\1", "a\0b", "a\0", "a", "a");
    assertThat(keys(view, new ScanOptions().setGt(Buffer.buffer("a")).setLte(Buffer.buffer("a\0b"))))
        .containsExactly("a\0", "a\0b");
    ViewPage equal = await(client().view("range").list(
        new ScanOptions().setGte(Buffer.buffer("a")).setLte(Buffer.buffer("a")).setLimit(2)));
    assertThat(equal.more()).isFalse();
    assertThat(equal.rows()).containsExactlyInAnyOrder(new ViewPage.Row(Buffer.buffer("a"), KEY, "range/1", KEY),
        new ViewPage.Row(Buffer.buffer("a"), KEY, "range/2", KEY));
    assertThat(await(view.list(new ScanOptions().setPrefix(Buffer.buffer("b")), equal.cursor())).rows())
        .as("a cursor does not lead out of the range").hasSize(1);
  }

  @Test
  void declaredStateIsFoundAsSoonAsItsRequestIsAwaited() {
    await(node.deployActor("order/*", OrderActor::new, new DeploymentOptions()));
    View byStatus = node.view("by-status", 1, "order/*", ViewFunction.ofValue("order", Order.class,
        (partition, order) -> List.of(ViewRow.of(new ByStatus(order.status(), order.cents()), order))));
    View byItem = node.view("by-item", 1, "order/*", ViewFunction.ofTable("items", Long.class, String.class,
        (partition, item) -> List.of(ViewRow.of(item.value(), item.key()))));
    await(byStatus.awaitCurrent(LIMIT));

    await(node.request("order/1", Payload.of(JsonObject.of("status", "OPEN", "cents", 300))));
    await(node.request("order/2", Payload.of(JsonObject.of("status", "OPEN", "cents", -5))));
    await(node.request("order/3", Payload.of(JsonObject.of("status", "OPEN", "cents", 7))));
    await(node.request("order/3", Payload.of(JsonObject.of("status", "PAID", "cents", 7))));
    await(byStatus.awaitCurrent(LIMIT));

    List<ViewPage.Row> open =
        await(byStatus.list(new ScanOptions().setPrefix(ViewRow.keyOf(new OfStatus(Status.OPEN))))).rows();
    assertThat(open).map(ViewPage.Row::partition).containsExactly("order/2", "order/1");
    assertThat(open.get(0).valueAs(Order.class)).isEqualTo(new Order(Status.OPEN, -5));
    assertThat(open.get(0).keyAs(ByStatus.class)).isEqualTo(new ByStatus(Status.OPEN, -5));
    await(byItem.awaitCurrent(LIMIT));
    assertThat(await(byItem.list(new ScanOptions())).rows()).map(row -> row.valueAs(Long.class))
        .containsExactlyInAnyOrder(300L, -5L, 7L);
    assertThat(await(node.views())).extracting(ViewInfo::name, ViewInfo::state, ViewInfo::lag).containsExactly(
        tuple("by-item", ViewInfo.State.CURRENT, Duration.ZERO),
        tuple("by-status", ViewInfo.State.CURRENT, Duration.ZERO));
  }

  /** The rows of the write and of its drop exceed a batch many times, and a node stops between two batches. */
  @Test
  void aLargeWriteAndItsDropTakeSeveralBatchesAndSurviveAStop() throws InterruptedException {
    CountDownLatch halfway = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    Borough follower = client();
    View view = follower.view("large", 1, "large/*", (partition, entry) -> {
      if (entry.key().toString().equals("600") && halfway.getCount() > 0) {
        halfway.countDown();
        block(stopped);
      }
      return List.of(ViewRow.of("x".repeat(500) + entry.key(), ""));
    });
    await(view.awaitCurrent(LIMIT));
    WriteBatch batch = node.partition("large/" + "n".repeat(506)).batch().put(Buffer.buffer(new byte[1_024]), KEY);
    IntStream.range(0, 1_200).forEach(i -> batch.put(Buffer.buffer(Integer.toString(i)), KEY));
    await(batch.delete(Buffer.buffer(new byte[1_024])).write());

    assertThat(halfway.await(60, TimeUnit.SECONDS)).isTrue();
    assertThat(keys(node.view("large"), new ScanOptions())).hasSizeBetween(1, 600);
    Future<Void> stopping = follower.stop();
    eventually(() -> assertThat(view.info().cause()).isNotNull());
    stopped.countDown();
    await(stopping.compose(done -> follower.start()));
    assertThat(currentKeys(view)).hasSize(1_200).doesNotHaveDuplicates();

    await(node.partition("large/" + "n".repeat(506)).drop());
    assertThat(currentKeys(view)).isEmpty();
    assertThat(await(node.partition(".view/large").list(new ScanOptions().setPrefix(Buffer.buffer("g"))))).isEmpty();
  }

  private static void block(CountDownLatch latch) {
    try {
      assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @ParameterizedTest
  @CsvSource({"throws, no rows today", "null, returned null", "key, maxKeyBytes", "value, quarter of maxBatchBytes"})
  void aBadResultMakesTheViewStuckUntilItsEntryIsCorrected(String fault, String message) {
    String name = "stuck-" + fault;
    View view = node.view(name, 1, name + "/*", (partition, entry) -> switch (entry.value().toString()) {
      case "throws" -> throw new AssertionError("no rows today");
      case "null" -> null;
      case "key" -> List.of(ViewRow.of("x".repeat(995), ""));
      case "value" -> List.of(ViewRow.of("x", "x".repeat(BATCH_BYTES / 4)));
      default -> BY_VALUE.rows(partition, entry);
    });
    put(name + "/1", "before", "good");
    assertThat(currentKeys(view)).containsExactly("good");

    put(name + "/1", "k", fault);
    eventually(() -> assertThat(await(view.info()).failure()).matches(now -> now != null && now.attempts() > 1));
    ViewInfo info = await(view.info());
    assertThat(info.state()).isEqualTo(ViewInfo.State.STUCK);
    assertThat(info.lag()).isPositive();
    assertThat(info.failure()).extracting(ViewInfo.Failure::partition, ViewInfo.Failure::key)
        .containsExactly(name + "/1", KEY);
    assertThat(info.failure().message()).contains(message);
    assertThat(failureCode(view.awaitCurrent(Duration.ofMillis(20)))).isEqualTo(ErrorCode.VIEW_BEHIND);
    assertThat(failure(view.list(new ScanOptions()))).returns(ErrorCode.VIEW_BEHIND, BoroughException::code)
        .hasMessageContainingAll("stuck at an entry of " + name + "/1", message, "dated");
    assertThat(await(view.dated(old -> old.list(new ScanOptions()))).value().rows())
        .map(row -> row.key().toString()).containsExactly("good");

    await(view.awaitWrite(name + "/1", put(name + "/1", "k", "fixed"), LIMIT));
    assertThat(keys(view, new ScanOptions())).containsExactly("fixed", "good");
    assertThat(await(view.info()).failure()).isNull();
  }

  private static void putOrder(String partition, String status) {
    put(partition, ":order", JsonObject.of("status", status, "cents", 5).encode());
  }

  private static long currentlySkipped(View view) {
    await(view.awaitCurrent(LIMIT));
    return await(view.info()).skipped();
  }

  @Test
  void aSkippingViewCountsEachUnreadableEntryUntilItIsCorrectedOrRemoved() {
    IntStream.range(0, 4).forEach(i -> putOrder("skip/" + i, "LAPSED"));
    putOrder("skip/good", "OPEN");
    put("skip/good", "other", "is not in the function's range");
    View view = node.view("skip", 1, "skip/*", ViewFunction.ofValue("order", Order.class,
        (partition, order) -> List.of(ViewRow.of(partition, ""))).skippingUnreadable());
    assertThat(currentKeys(view)).containsExactly("skip/good");
    assertThat(currentlySkipped(view)).isEqualTo(4);

    putOrder("skip/0", "LOST");
    putOrder("skip/good", "VOID");
    assertThat(currentKeys(view)).as("the rows of a value that is gone").isEmpty();
    assertThat(get("/views/skip").getMap()).containsEntry("state", "CURRENT").containsEntry("skipped", 5);
    putOrder("skip/good", "VOID");
    assertThat(currentlySkipped(view)).isEqualTo(5);
    assertThat(get("/views/skip?encoding=utf8").getJsonObject("lastSkipped").encode())
        .contains("\"partition\":\"skip/good\",\"key\":\":order\"", "VOID");
    eventually(() -> assertThat(http.send("GET", "/metrics", null).body())
        .containsPattern("borough_views_skipped_entries\\S* 5"));

    putOrder("skip/0", "PAID");
    await(node.partition("skip/1").delete(Buffer.buffer(":order")));
    await(node.partition("skip/2").drop());
    assertThat(currentKeys(view)).containsExactly("skip/0");
    assertThat(currentlySkipped(view)).isEqualTo(2);

    node.view("skip", 2, "skip/*", BY_VALUE.skippingUnreadable());
    assertThat(currentlySkipped(view)).as("a version that reads all").isZero();
    assertThat(await(view.info()).lastSkipped()).isNull();
  }

  @Test
  void aSkippingViewIsStuckAtAnError() {
    put("level/1", "k", "exception");
    ViewFunction failing = (partition, entry) -> {
      if (entry.value().toString().equals("error")) {
        throw new NoClassDefFoundError("Order");
      }
      throw new IllegalArgumentException("unreadable");
    };
    View view = keeper(node::partition, node::changes, Ticker.SYSTEM)
        .declare("level", 1, "level/*", failing.skippingUnreadable(), () -> "keeper");
    assertThat(currentlySkipped(view)).isEqualTo(1);

    put("level/2", "k", "error");
    eventually(() -> assertThat(await(view.info()).failure()).asString().contains("NoClassDefFoundError"));
  }

  /** Reads values such as "still 2 450": a shop, a day of January 2030, and the cents. */
  private static ViewFunction sales() {
    return (partition, entry) -> {
      String[] words = entry.value().toString().split(" ");
      return List.of(ViewRow.of(new Sale(words[0], LocalDate.of(2030, 1, Integer.parseInt(words[1]))),
          words.length > 2 ? words[2] : ""));
    };
  }

  private static List<String> groups(View view, List<String> prefix, ScanOptions options) {
    await(view.awaitCurrent(LIMIT));
    List<String> found = new ArrayList<>();
    for (ViewGroups page = null; page == null || page.more();) {
      page = await(view.groups(prefix, options, page == null ? null : page.cursor()));
      page.groups().forEach(group -> found.add(group.parts() + " " + group.count() + " " + group.sums()));
    }
    return found;
  }

  @Test
  void totalsFollowTheRowsAndNameASumOnlyWhileItOverflows() {
    View view = node.view("sales", 1, "sales/*", sales().withTotals(Sale.class, String.class,
        Map.of("cents", Long::parseLong)));
    assertThat(await(view.totals(Buffer.buffer())).sum("cents")).isZero();
    put("sales/1", "a", "still 1 100");
    put("sales/1", "b", "still 2 20");
    put("sales/2", "a", "still 2 3");
    put("sales/3", "a", "stiller 1 " + Long.MAX_VALUE);
    assertThat(groups(view, List.of("still"), new ScanOptions().setLimit(1).setReverse(true)))
        .containsExactly("[still, 2030-01-02] 2 {cents=23}", "[still, 2030-01-01] 1 {cents=100}");
    Buffer second = ViewRow.keyOf(new Sale("still", LocalDate.of(2030, 1, 2)));
    assertThat(groups(view, List.of("still"), new ScanOptions().setRange(KeyRange.all().gte(second)))).hasSize(1);
    assertThat(groups(view, List.of("still"), new ScanOptions().setRange(KeyRange.all().lt(second)))).hasSize(1);
    assertThat(groups(view, List.of("stiller"), new ScanOptions().setRange(KeyRange.all().lt(second)))).isEmpty();
    assertThat(await(view.totals(List.of("still", "2030-01-02")))).isEqualTo(await(view.totals(second)));
    assertThatThrownBy(() -> await(view.totals(List.of())).sum("cents")).isInstanceOf(ArithmeticException.class)
        .hasMessage("the sum cents of the group [] overflows a long: it is 9223372036854775930");

    put("sales/1", "b", "still 2 -3");
    await(node.partition("sales/1").delete(Buffer.buffer("a")));
    assertThat(groups(view, List.of("still"), new ScanOptions())).containsExactly("[still, 2030-01-02] 2 {cents=0}");
    assertThat(await(view.totals(List.of())).sum("cents")).isEqualTo(Long.MAX_VALUE);
    assertThat(await(view.totals(ViewRow.keyOf(new Shop("still")))).keyAs(Shop.class)).isEqualTo(new Shop("still"));

    ScanOptions all = new ScanOptions();
    String ofShops = await(view.groups(List.of(), all, null)).cursor();
    assertThat(List.<Future<?>>of(view.totals(ViewRow.keyOf("still")), view.totals(second.slice(0, 9)),
        view.totals(ViewRow.keyOf(new Shop("still")).appendBuffer(ViewRow.keyOf(new Shop("monday")))),
        view.totals(List.of("still", "monday")), view.totals(List.of("still", "2030-01-02", "noon")),
        view.totals((Buffer) null), view.groups(second, all, null), view.groups(List.of("still"), all, ofShops)))
        .map(Futures::failureCode).containsOnly(ErrorCode.INVALID_ARGUMENT);

    put("sales/2", "a", "still 2");
    eventually(() -> assertThat(await(view.info()).failure()).asString().contains("sum cents", "NumberFormat"));
  }

  @Test
  void totalsComeAndGoWithVersions() {
    put("roll/1", "k", "still 1");
    View view = node.view("roll", 1, "roll/*", sales());
    assertThat(Futures.failureCode(view.totals(List.of()))).isEqualTo(ErrorCode.NO_TOTALS);
    assertThatThrownBy(() -> node.view("roll", 1, "roll/*", sales().withTotals(Sale.class)))
        .hasMessageContaining("needs a higher version");

    View rolled = keeper(node::partition, node::changes, Ticker.SYSTEM)
        .declare("roll", 2, "roll/*", sales().withTotals(Sale.class).skippingUnreadable(), () -> "keeper");
    assertThat(await(rolled.totals(List.of("still"))).count()).isOne();
    assertThat(await(view.totals(List.of("still"))).count()).isOne();
    await(node.view("roll", 3, "roll/*", Tallies.of(BY_VALUE)).awaitCurrent(LIMIT));
    assertThat(await(view.totals(List.of("00", "true"))).count()).as("a prefix that only the new key has").isZero();
    await(node.view("roll", 4, "roll/*", sales()).awaitCurrent(LIMIT));
    assertThat(Futures.failureCode(view.totals(List.of()))).isEqualTo(ErrorCode.NO_TOTALS);
  }

  @Test
  void onlyARefusedSchemaKeepsANodeFromItsView() {
    put("held/1", "k", "a");
    Views views = keeper(node::partition, node::changes, Ticker.SYSTEM);
    views.holdUntil(() -> Future.failedFuture(ErrorCode.INCOMPATIBLE_SCHEMA.failure("a field is renamed")));
    View view = views.declare("held", 1, "held/*", BY_VALUE, () -> "keeper");
    eventually(() -> assertThat(views.kept()).isEmpty());
    assertThat(headOf("held")).isNull();

    views.holdUntil(() -> Future.failedFuture("a verticle has not started"));
    views.declare("held", 1, "held/*", BY_VALUE, () -> "keeper");
    assertThat(currentKeys(view)).containsExactly("a");
  }

  private static List<String> unkept() {
    return new JsonObject(http.send("GET", "/status", null).body()).getJsonArray("attention").stream()
        .map(JsonObject.class::cast).filter(item -> item.getString("kind").equals("UNKEPT_VIEW"))
        .map(item -> item.getString("partition")).toList();
  }

  @Test
  void theStatusNamesTheViewsWhoseVersionNoNodeHasDeclared() {
    Borough newer = client();
    Stream.of(node.view("kept", 1, "back/*", BY_VALUE), node.view("back", 1, "back/*", BY_VALUE),
        newer.view("back", 2, "back/*", BY_VALUE), newer.view("added", 1, "back/*", BY_VALUE))
        .forEach(view -> await(view.awaitCurrent(LIMIT)));

    await(newer.stop());
    eventually(() -> assertThat(unkept()).containsExactly(".view/added", ".view/back"));

    node.view("back", 3, "back/*", BY_VALUE);
    await(node.view("added").remove());
    eventually(() -> assertThat(unkept()).isEmpty());
  }

  @Test
  void aNewVersionIsBuiltBesideTheServedRowsAndAnOlderNodeNeverGoesBack() {
    put("version/1", "k", "a");
    View old = node.view("version", 1, "version/*", BY_VALUE);
    assertThat(currentKeys(old)).containsExactly("a");

    CountDownLatch slow = new CountDownLatch(1);
    Borough newer = client();
    View view = newer.view("version", 2, "version/*", (partition, entry) -> {
      block(slow);
      return List.of(ViewRow.of("new " + entry.value(), ""));
    });
    eventually(() -> assertThat(await(old.info())).extracting(ViewInfo::state, ViewInfo::version,
        ViewInfo::servedVersion, ViewInfo::node).containsExactly(ViewInfo.State.BUILDING, 2, 1, newer.nodeId()));
    put("version/2", "k", "b");
    assertThat(keys(view, new ScanOptions())).as("a blocked function blocks no call").containsExactly("a");
    slow.countDown();

    assertThat(currentKeys(view)).containsExactly("new a", "new b");
    assertThat(await(node.partition(".view/version").list(new ScanOptions().setPrefix(Buffer.buffer("g")))))
        .as("two rows and two sources").hasSize(4);
    await(newer.stop());
    node.view("version", 1, "version/*", BY_VALUE);
    put("version/3", "k", "c");
    eventually(() -> assertThat(await(old.info()).state()).isEqualTo(ViewInfo.State.BEHIND));
    assertThat(await(old.info()).version()).isEqualTo(2);
    assertThat(keys(old, new ScanOptions())).containsExactly("new a", "new b");
  }

  @Test
  void aViewIsBuiltAgainOnlyWhenItsCursorIsLost() {
    AtomicInteger calls = new AtomicInteger();
    Borough follower = client();
    put("lost/1", "k", "a");
    View view = follower.view("lost", 1, "lost/*", (partition, entry) -> {
      calls.addAndGet(partition.equals("lost/1") ? 1 : 0);
      return BY_VALUE.rows(partition, entry);
    });
    await(view.awaitCurrent(LIMIT));

    whileStopped(follower, () -> put("lost/2", "k", "b"));
    assertThat(currentKeys(view)).containsExactly("a", "b");
    assertThat(calls).as("after a restart").hasValue(1);

    whileStopped(follower, () -> {
      await(node.partition("lost/2").drop());
      Buffer large = Buffer.buffer(new byte[BATCH_BYTES / 2]);
      for (int bytes = 0; bytes <= WINDOW_BYTES; bytes += large.length()) {
        await(node.partition("lost/2").batch().put(KEY, large).delete(KEY).write());
      }
    });
    assertThat(currentKeys(view)).containsExactly("a");
    assertThat(calls).as("past the history").hasValue(2);

    whileStopped(follower, () -> {
      ChangeStream other = node.changes("other/", new ChangeOptions());
      await(other.started().eventually(other::close));
      put(".view/lost", "h", headOf("lost").value().toJsonObject().put("cursor", other.cursor().toString()).encode());
    });
    assertThat(currentKeys(view)).containsExactly("a");
    assertThat(calls).as("with a foreign cursor").hasValue(3);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 64 << 20})
  void aViewGoesOnAfterAStopOfAllNodes(long historyBytes, @TempDir Path other) {
    try (LocalCluster alone = new LocalCluster(other).withShards(1)) {
      BoroughOptions options = alone.options(0).setRequestTimeoutMs(20_000);
      options.getFeed().setHistoryBytes(historyBytes);
      Borough only = alone.add(options);
      await(only.partition("kept/1").put(KEY, Buffer.buffer("a")));
      List<String> calls = new CopyOnWriteArrayList<>();
      AtomicBoolean restarted = new AtomicBoolean();
      View view = only.view("kept", 1, "kept/*", (partition, entry) -> {
        calls.add(partition);
        return partition.equals("kept/1") || restarted.get() ? BY_VALUE.rows(partition, entry) : null;
      });
      await(view.awaitCurrent(LIMIT));
      await(only.partition("kept/2").put(KEY, Buffer.buffer("b"))); // which the view lacks when the node stops

      whileStopped(only, () -> restarted.set(true));

      assertThat(currentKeys(view)).containsExactly("a", "b");
      assertThat(calls).containsOnlyOnce("kept/1");
    }
  }

  @Test
  void aViewThatIsLargerThanTheHistoryIsBuiltOnce(@TempDir Path other) {
    try (LocalCluster alone = new LocalCluster(other).withShards(1)) {
      BoroughOptions options = alone.options(0).setRequestTimeoutMs(20_000);
      options.getFeed().setWindowBytes(256 << 10);
      Borough only = alone.add(options);
      WriteBatch batch = only.partition("many/1").batch();
      IntStream.range(0, 4_000).forEach(i -> batch.put(Buffer.buffer(Integer.toString(i)), KEY));
      await(batch.write());

      AtomicInteger builds = new AtomicInteger();
      View view = only.view("many", 1, "many/*", (partition, entry) -> {
        builds.addAndGet(entry.key().toString().equals("0") ? 1 : 0); // the first key of a snapshot
        return List.of(ViewRow.of(entry.key(), "x".repeat(400)));
      });
      await(view.awaitCurrent(LIMIT));
      await(only.partition("many/2").put(KEY, KEY));

      assertThat(currentKeys(view)).hasSize(4_001);
      assertThat(builds).hasValue(1);
    }
  }

  /** Writes that are sent together share entries of the log. */
  @Test
  void feedsAndTheirHistoryLeaveOutThePartitionsOfViews() {
    Buffer large = Buffer.buffer(new byte[BATCH_BYTES / 8]);
    int writes = 2 * WINDOW_BYTES / large.length();
    ChangeStream now = node.changes(".", new ChangeOptions());
    await(now.started().eventually(now::close));
    await(Future.all(IntStream.range(0, writes).boxed().flatMap(i -> Stream.of(
        node.partition(".view/raw" + i % 4).put(KEY, large),
        node.partition(".beside/" + i).put(KEY, Buffer.buffer(".beside/" + i)))).toList()));

    for (ChangeOptions options : List.of(new ChangeOptions().setAfter(now.cursor()),
        new ChangeOptions().setSnapshot(true))) {
      List<Change> seen = new CopyOnWriteArrayList<>();
      ChangeStream feed = node.changes(".", options.setProgress(true)).handler(seen::add);
      eventually(() -> assertThat(seen).anyMatch(change -> change.kind() == Change.Kind.CAUGHT_UP));
      await(feed.close());
      assertThat(seen).filteredOn(change -> !change.isMark()).hasSize(writes)
          .allMatch(change -> change.partition().equals(change.value().toString()));
    }
    assertThat(Stream.of(node.changes(".view/", new ChangeOptions()),
        node.partition(".view/raw0").changes(new ChangeOptions())))
        .map(feed -> failureCode(feed.started())).containsOnly(ErrorCode.INVALID_ARGUMENT);
  }

  /** The stored cursor lies before the write that has stored it, which is older than the restarted node. */
  @Test
  void anIdleViewOfAClientIsCurrentAfterARestartOfTheDataNodes(@TempDir Path other) {
    try (LocalCluster alone = new LocalCluster(other).withShards(1)) {
      Borough data = alone.add(alone.options(0).setRequestTimeoutMs(20_000));
      Borough client = alone.add(alone.options(1).setRequestTimeoutMs(20_000).setRole(Role.CLIENT));
      View view = client.view("idle", 1, "idle/*", BY_VALUE);
      await(view.awaitCurrent(LIMIT));
      await(view.awaitWrite("idle/1", await(data.partition("idle/1").put(KEY, Buffer.buffer("a"))), LIMIT));

      whileStopped(data, () -> { });

      assertThat(currentKeys(view)).containsExactly("a");
    }
  }

  @Test
  void aFunctionThatHangsDoesNotHoldUpTheStopOfItsNode() {
    CountDownLatch called = new CountDownLatch(1);
    CountDownLatch stopped = new CountDownLatch(1);
    put("hangs/1", "k", "a");
    Borough follower = client();
    follower.view("hangs", 1, "hangs/*", (partition, entry) -> {
      called.countDown();
      block(stopped);
      return List.of();
    });
    block(called);

    try {
      await(follower.stop());
    } finally {
      stopped.countDown();
    }
  }

  private static void whileStopped(Borough follower, Runnable work) {
    await(follower.stop());
    work.run();
    await(follower.start());
  }

  @Test
  void idleViewsWriteNothingButStoreTheirCursorsInABusyCluster() {
    Set<String> probed = ConcurrentHashMap.newKeySet(); // the prefixes of the feeds that were opened
    AtomicLong skippedNanos = new AtomicLong();
    Views views = keeper(node::partition, (prefix, options) -> {
      probed.add(prefix);
      return node.changes(prefix, options);
    }, () -> System.nanoTime() + skippedNanos.get());
    List<String> seen = new CopyOnWriteArrayList<>();
    views.declare("everything", 1, "*", (partition, entry) -> {
      seen.add(partition);
      return List.of();
    }, () -> "keeper");
    views.declare("quiet", 1, "quiet", BY_VALUE, () -> "keeper");
    eventually(() -> assertThat(await(node.views())).hasSize(2));
    View everything = node.view("everything");
    View quiet = node.view("quiet");
    put("quiet", "k", "a");
    put("quieter", "k", "b");
    assertThat(currentKeys(quiet)).containsExactly("a");
    await(everything.awaitCurrent(LIMIT));
    List<Entry> heads = List.of(headOf("everything"), headOf("quiet"));
    skippedNanos.set(TimeUnit.SECONDS.toNanos(2)); // longer than the pause between checkpoints
    probed.clear();
    // A view checks its stored cursor against the history only after it has decided against a checkpoint.
    eventually(() -> assertThat(probed).contains("", "quiet"));
    assertThat(List.of(headOf("everything"), headOf("quiet"))).isEqualTo(heads);
    assertThat(seen).contains("quiet").noneMatch(partition -> partition.startsWith(".view/"));

    await(Future.all(IntStream.range(0, 100).mapToObj(i -> node.partition("busy").put(KEY, KEY)).toList()));
    eventually(() -> assertThat(headOf("quiet").revision()).isGreaterThan(heads.get(1).revision()));

    await(everything.remove());
    Entry head = headOf("quiet");
    Buffer large = Buffer.buffer(new byte[BATCH_BYTES * 2 / 5]);
    for (int bytes = 0; bytes <= WINDOW_BYTES; bytes += 2 * large.length()) { // too few to count as many revisions
      await(node.partition("busy").batch().put(KEY, large).put(KEY, large).delete(KEY).write());
    }
    await(quiet.awaitCurrent(LIMIT.dividedBy(2)));
    assertThat(headOf("quiet").revision()).isGreaterThan(head.revision());
  }

  @Test
  void aViewWhoseFeedIsRefusedAsOverloadLogsThatAndIsBuiltLater() {
    BoroughOptions options = small(cluster.options(1));
    options.getStream().setMaxPendingCalls(32);
    Borough client = client(options);
    List<ChangeStream> feeds = Stream.generate(() -> client.changes("none/", new ChangeOptions())).limit(8).toList();
    feeds.forEach(feed -> await(feed.started())); // of two shards each, which is all that the client may follow
    put("unfed/1", "k", "a");
    ByteArrayOutputStream log = captureLog();

    client.view("unfed", 1, "unfed/*", BY_VALUE);

    eventually(() -> assertThat(log.toString(StandardCharsets.UTF_8))
        .contains("the view unfed is not kept for now: the feeds of this node may follow 16 shards"));
    feeds.forEach(feed -> await(feed.close()));
    eventually(() -> assertThat(currentKeys(node.view("unfed"))).containsExactly("a"));
  }

  @Test
  void aViewWhoseWritesAreRefusedAsOverloadLogsOneLineAndGoesOnLater() {
    AtomicBoolean overloaded = new AtomicBoolean();
    AtomicInteger refusals = new AtomicInteger();
    UnaryOperator<WriteBatch> refusing = batch -> proxy(WriteBatch.class, (self, method, arguments) -> {
      if (method.getName().equals("write") && overloaded.get()) {
        refusals.incrementAndGet();
        return Future.failedFuture(ErrorCode.OVERLOADED.failure("refused on purpose"));
      }
      Object result = method.invoke(batch, arguments);
      return result == batch ? self : result;
    });
    keeper(name -> proxy(Partition.class, (self, method, arguments) -> method.getName().equals("batch")
        ? refusing.apply(node.partition(name).batch()) : method.invoke(node.partition(name), arguments)),
        node::changes, Ticker.SYSTEM).declare("refused", 1, "refused/*", BY_VALUE, () -> "keeper");
    View view = node.view("refused");
    eventually(() -> assertThat(currentKeys(view)).isEmpty());
    ByteArrayOutputStream log = captureLog();

    overloaded.set(true);
    put("refused/1", "k", "a");
    eventually(() -> assertThat(refusals).hasValueGreaterThanOrEqualTo(3));
    eventually(() -> assertThat(log.toString(StandardCharsets.UTF_8)).contains("refused on purpose"));
    overloaded.set(false);

    assertThat(currentKeys(view)).containsExactly("a");
    assertThat(log.toString(StandardCharsets.UTF_8))
        .containsOnlyOnce("the view refused is not kept for now: refused on purpose");
  }

  /** Another node creates the view, or the catalog, between two reads of this one, which may fail to check them. */
  @ParameterizedTest
  @CsvSource({".view/raced, false", ".view/, false", ".view/raced, true", ".view/, true"})
  @SuppressWarnings("unchecked")
  void aViewThatAnotherNodeCreatesMeanwhileIsNoForeignEntry(String raced, boolean stops) {
    await(node.partition(".view/").drop());
    Borough slow = client();
    Promise<Void> listing = Promise.promise();
    Promise<Void> created = Promise.promise();
    Promise<Throwable> outcome = Promise.promise();
    UnaryOperator<Transaction> delaying = real -> proxy(Transaction.class, (self, method, arguments) ->
        method.getName().equals("list") && listing.tryComplete()
            ? CallerContext.returning(created.future()).compose(now -> real.list((ScanOptions) arguments[0]))
                .eventually(() -> stops ? slow.stop() : Future.succeededFuture())
            : method.invoke(real, arguments));
    Partition racing = proxy(Partition.class, (self, method, arguments) -> method.getName().equals("transact")
        ? slow.partition(raced).transact(((Function<Transaction, Future<Object>>) arguments[0]).compose(delaying))
            .onComplete(done -> outcome.tryComplete(done.cause()))
        : method.invoke(node.partition(raced), arguments));
    keeper(name -> name.equals(raced) ? racing : node.partition(name), node::changes, Ticker.SYSTEM)
        .declare("raced", 1, "raced/*", BY_VALUE, () -> "keeper");
    await(listing.future());
    client().view("raced", 1, "raced/*", BY_VALUE); // the node's keeper of an earlier case would not write the catalog
    eventually(() -> assertThat(await(node.views())).hasSize(1));

    created.complete();

    assertThat(String.valueOf(await(outcome.future()))).doesNotContain("no view has written");
  }

  @Test
  void aViewOfStateThatNoActorDeclaresIsLoggedOnce() {
    ByteArrayOutputStream log = captureLog();
    Function<String, ViewFunction> ofValue = name -> ViewFunction.ofValue(name, Order.class, (of, order) -> List.of());
    Function<String, ViewFunction> ofTable =
        name -> ViewFunction.ofTable(name, Long.class, String.class, (of, row) -> List.of());
    List<View> views = new ArrayList<>(List.of(node.view("early", 1, "typo/*", ofValue.apply("odrer"))));
    await(node.deployActor("typo/*", OrderActor::new, new DeploymentOptions()));
    await(node.request("typo/1", Payload.of(JsonObject.of("status", "OPEN", "cents", 1))));
    views.addAll(List.of(node.view("late", 1, "typo/1", ofTable.apply("order")),
        node.view("late", 1, "typo/1", ofTable.apply("order")), node.view("value", 1, "ty*", ofValue.apply("order")),
        node.view("table", 1, "typo/*", ofTable.apply("items")),
        node.view("raw", 1, "typo/*", (of, entry) -> List.of()),
        node.view("elsewhere", 1, "without-actors/*", ofValue.apply("odrer"))));
    views.forEach(view -> await(view.awaitCurrent(LIMIT)));

    assertThat(log.toString(StandardCharsets.UTF_8).lines().filter(line -> line.contains("do not declare")))
        .satisfiesExactly(line -> assertThat(line).contains("view early", "the value odrer", "the value order"),
            line -> assertThat(line).contains("view late", "the table order", "the table items"));
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void aRemovedViewIsGoneUntilItIsDeclaredAgain() {
    put("removed/1", "k", "a");
    View view = node.view("removed", 1, "removed/*", BY_VALUE);
    await(view.awaitCurrent(LIMIT));

    await(view.remove());
    put("removed/2", "k", "b");
    assertThat(failureCode(view.list(new ScanOptions()), LIMIT)).isEqualTo(ErrorCode.NO_SUCH_VIEW);
    assertThat(await(node.partition(".view/removed").list(new ScanOptions()))).isEmpty();
    assertThat(await(node.views())).isEmpty();
    await(view.remove());

    assertThat(currentKeys(node.view("removed", 1, "removed/*", BY_VALUE))).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"h", "mine"})
  void aPartitionOfTheApplicationIsNeverOverwritten(String key) {
    long revision = put(".view/taken-" + key, key, "{}");
    View view = node.view("taken-" + key, 1, "taken/*", BY_VALUE);

    assertThat(Stream.of(view.awaitCurrent(LIMIT), view.info(), view.list(new ScanOptions()), view.remove()))
        .map(Futures::failureCode).containsOnly(ErrorCode.VIEW_NAME_TAKEN);
    await(node.view("free-" + key, 1, "taken/*", BY_VALUE).awaitCurrent(LIMIT)); // declared later, on the same context
    assertThat(await(node.partition(".view/taken-" + key).list(new ScanOptions())))
        .containsExactly(new Entry(Buffer.buffer(key), Buffer.buffer("{}"), revision));
  }

  @Test
  void badArgumentsAreRefused() {
    View view = node.view("strict", 2, "strict/*", BY_VALUE);
    List<ThrowableAssert.ThrowingCallable> declarations = List.of(() -> node.view(null), () -> node.view("a/b"),
        () -> node.view("v", 0, "*", BY_VALUE), () -> node.view("v", 1, "a*b", BY_VALUE),
        () -> node.view("v", 1, ".view/*", BY_VALUE), () -> node.view("v", 1, "*", null),
        () -> node.view("strict", 1, "strict/*", BY_VALUE), () -> node.view("strict", 2, "other/*", BY_VALUE));
    declarations.forEach(call -> assertThatThrownBy(call).isInstanceOfSatisfying(RejectedException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT)));

    assertThat(Stream.of(view.list(null), view.list(new ScanOptions().setLimit(0)),
        view.list(new ScanOptions().setLimit(1_001)), view.list(new ScanOptions().setValues(false)),
        view.list(new ScanOptions(), "no cursor"), view.list(new ScanOptions(), "AAAA"), view.awaitCurrent(null),
        view.awaitCurrent(Duration.ZERO), view.awaitWrite("other/1", 1, LIMIT), view.awaitWrite("strict/1", 0, LIMIT),
        view.awaitWrite("strict/1", Long.MAX_VALUE, LIMIT)))
        .map(Futures::failureCode).containsOnly(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(node.view("unknown").info())).isEqualTo(ErrorCode.NO_SUCH_VIEW);
    assertThat(failureCode(Borough.create(new BoroughOptions().setRole(Role.CLIENT)).view("strict").info()))
        .isEqualTo(ErrorCode.NOT_STARTED);
  }

  @Test
  void theGatewayServesRowsAndStates() {
    node.view("web", 1, "web/*", (partition, entry) -> List.of(ViewRow.of(entry.value().toString().substring(0, 3),
        entry.value())));
    put("web/1", "k", "one \"1\"");
    put("web/2", "k", "two");
    JsonObject first = get("/views/web/rows?wait&encoding=utf8&limit=1&reverse");
    assertThat(first.getBoolean("more")).isTrue();
    assertThat(first.getJsonArray("rows")).containsExactly(
        JsonObject.of("key", "two", "value", "two", "partition", "web/2", "sourceKey", "k"));
    JsonObject second = get("/views/web/rows?encoding=utf8&reverse&cursor=" + first.getString("cursor"));
    assertThat(second.getBoolean("more")).isFalse();
    assertThat(second.getJsonArray("rows").getJsonObject(0).getString("value")).isEqualTo("one \"1\"");
    assertThat(get("/views/web/rows?prefix=c2l4&partition=web%2F6&revision=" + put("web/6", "k", "six"))
        .getJsonArray("rows")).containsExactly(
            JsonObject.of("key", "c2l4", "value", "c2l4", "partition", "web/6", "sourceKey", "aw=="));
    assertThat(get("/views/web/rows?wait&prefix=eg").encode())
        .isEqualTo("{\"rows\":[],\"more\":false,\"cursor\":null}");
    assertThat(new JsonArray(http.send("GET", "/views", null).body())).containsExactly(JsonObject.of("name", "web",
        "version", 1, "servedVersion", 1, "partitions", "web/*", "state", "CURRENT", "lagMs", 0,
        "node", node.nodeId()));

    put("web/7", "short", "x");
    eventually(() -> assertThat(get("/views/web").getString("state")).isEqualTo("STUCK"));
    assertThat(get("/views/web?encoding=utf8").getJsonObject("failure").getMap())
        .containsEntry("partition", "web/7").containsEntry("key", "short");
    eventually(() -> assertThat(http.send("GET", "/metrics", null).body())
        .containsPattern("borough_views_stuck\\S* 1")
        .containsPattern("borough_views_lag_seconds\\S* \\d+\\.0*[1-9]"));
    eventually(() -> assertThat(http.send("GET", "/views/web/rows?wait&timeoutMs=100", null))
        .matches(answer -> answer.status() == 503 && answer.body().contains("VIEW_BEHIND")
            && answer.body().contains("stuck at an entry of web/7")));
    Map.of("/views/none", 404, "/views/none/rows", 404, "/views/web/x", 404,
        "/views/a%20b", 400, "/views/web/rows?revision=1", 400, "/views/web/rows?cursor=!", 400,
        "/views/web/rows?limit=0", 400, "/views/web/rows?keys=false", 400)
        .forEach((path, status) -> assertThat(http.send("GET", path, null).status()).as(path).isEqualTo(status));
  }

  private static JsonObject get(String path) {
    HttpApi.Answer answer = http.send("GET", path + (path.contains("?") ? "&" : "?") + "timeoutMs=60000", null);
    assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    return new JsonObject(answer.body());
  }

  /** A node that stops writes nothing more for its views, so for them it is as if it were killed. */
  @Test
  void aViewEqualsItsFunctionOverAScanAfterRandomWritesAndTheLossOfItsNode() {
    ViewWorkload load = new ViewWorkload(node, "random", Seeds.forTest());
    load.write(40);
    Borough first = client();
    View view = load.declare(first);
    load.write(200);
    load.verify();

    Borough second = client();
    load.declare(second);
    load.write(100);
    Borough lost = await(view.info()).node().equals(first.nodeId()) ? first : second;
    Future<Void> stopping = lost.stop();
    load.write(200);
    await(stopping);
    load.verify();
    assertThat(await(node.view("random").info()).node()).isNotEqualTo(lost.nodeId());

    await(lost.start());
    load.write(200);
    load.verify();
  }
}

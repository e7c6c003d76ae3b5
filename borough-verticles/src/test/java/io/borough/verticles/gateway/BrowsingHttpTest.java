package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.borough.Borough;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The routes with which a client looks into a node bit by bit: searches, parts of values, and services' methods. */
@NodeTest
class BrowsingHttpTest {
  private static final int PARTITIONS = 300;

  @TempDir
  private static Path folder;

  private static LocalCluster cluster;
  private static Borough node;
  private static int port;

  enum Size { SMALL, LARGE }

  record Item(@JsonProperty("sku") String product, int count, Size size, Optional<Instant> due, List<Item> parts) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
  interface Payment {}

  record Card(UUID id, BigDecimal amount) implements Payment {}

  interface Cancellable<R> {
    Future<Void> cancel(R reason);
  }

  interface Order extends Cancellable<String> {
    Future<Item> add(Item item);

    Future<Void> add(String product, Map<String, Long> counts);

    Future<Void> pay(Payment payment);

    @Shared
    Future<List<Item>> items();
  }

  static final class OrderActor extends ServiceActor implements Order {
    @Override
    public Future<Item> add(Item item) {
      return Future.succeededFuture(item);
    }

    @Override
    public Future<Void> add(String product, Map<String, Long> counts) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> cancel(String reason) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> pay(Payment payment) {
      return payment instanceof Card ? Future.succeededFuture() : Future.failedFuture("no card");
    }

    @Override
    public Future<List<Item>> items() {
      return Future.succeededFuture(List.of());
    }
  }

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(folder);
    node = cluster.add(cluster.options(0).setHttpPort(0));
    await(node.deployService("order/*", Order.class, OrderActor::new, new DeploymentOptions()));
    node.turns("plain/*", turn -> Future.succeededFuture(Payload.of(null)));
    cluster.awaitSettled();
    port = await(node.ring()).nodes().get(0).httpPort();
    await(Future.all(IntStream.range(0, PARTITIONS).mapToObj(i ->
        node.partition((i % 10 == 0 ? "cart/ä" : "other/") + i).put(Buffer.buffer("k"), Buffer.buffer("v"))).toList()));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static RawHttp.Answer get(String target) {
    return RawHttp.ask(port, "GET", target);
  }

  @ParameterizedTest
  @CsvSource({"cart/, 7, 1, 30", "cart/, 7, 4000, 30", "other/, 50, 1, 270", "none, 50, 1, 0"})
  void searchesFindTheNamesOfTheListInItsOrder(String prefix, int limit, int searchMs, int count) {
    JsonArray names = new JsonArray();
    double searched = 0;
    String cursor = null;
    do {
      RawHttp.Answer page = get("/partitions?prefix=" + prefix + "&limit=" + limit + "&searchMs=" + searchMs
          + (cursor == null ? "" : "&cursor=" + cursor));
      assertThat(page.array()).hasSizeLessThanOrEqualTo(limit);
      names.addAll(page.array());
      assertThat(page.header("Borough-Cursor")).isNotEqualTo(cursor == null ? "" : cursor);
      cursor = page.header("Borough-Cursor");
      assertThat(page.header("Borough-More")).isEqualTo(String.valueOf(cursor != null));
      double next = Double.parseDouble(page.header("Borough-Searched"));
      assertThat(next).isBetween(searched, cursor == null ? 1 : 0.999);
      searched = next;
    } while (cursor != null);
    assertThat(searched).isEqualTo(1);
    RawHttp.Answer list = get("/partitions?prefix=" + prefix);
    assertThat(names).hasSize(count).isEqualTo(list.array());
    assertThat(list.headers()).doesNotContainKeys("borough-cursor", "borough-searched");
  }

  @Test
  void aSearchBeginsAfterAName() {
    JsonArray all = get("/partitions?prefix=other/").array();
    assertThat(get("/partitions?prefix=other/&limit=1&searchMs=4000&after=" + all.getString(5)).array())
        .containsExactly(all.getString(6));
  }

  @Test
  void aScanSendsAPartOfEachValueWithItsSize() {
    Buffer large = Buffer.buffer(new byte[100_000]).setString(99_997, "end");
    long revision = await(node.partition("values").put(Buffer.buffer("a"), large));
    await(node.partition("values").put(Buffer.buffer("b"), Buffer.buffer("abcd")));

    assertThat(get("/partitions/values/entries?valueBytes=3&limit=1").text())
        .isEqualTo("{\"key\":\"YQ==\",\"value\":\"AAAA\",\"size\":100000,\"revision\":" + revision + "}\n");
    assertThat(parts("valueBytes=2&valueOffset=1")).containsExactly("\0\0 of 100000", "bc of 4");
    assertThat(parts("valueBytes=" + Long.MAX_VALUE + "&valueOffset=99997")).containsExactly("end of 100000", " of 4");
    assertThat(parts("valueBytes=0")).containsExactly(" of 100000", " of 4");
    assertThat(parts("valueBytes=9&valueOffset=" + Long.MAX_VALUE)).containsExactly(" of 100000", " of 4");
    assertThat(get("/partitions/values/entries").text()).doesNotContain("size");
  }

  private static List<String> parts(String query) {
    return get("/partitions/values/entries?" + query).text().lines().map(JsonObject::new).map(line ->
        Buffer.buffer(Base64.getDecoder().decode(line.getString("value"))) + " of " + line.getInteger("size")).toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"?searchMs=0", "?searchMs=50&timeoutMs=50", "?cursor=p0000000000000000",
      "?searchMs=9&cursor=", "?searchMs=9&cursor=p1", "?searchMs=9&cursor=n_w", "?searchMs=9&cursor=xYQ",
      "?searchMs=9&cursor=nYQ&after=a", "/p/entries?valueOffset=1", "/p/entries?valueBytes=-1",
      "/p/entries?valueBytes=1&encoding=utf8", "/p/entries?valueBytes=1&values=false"})
  void malformedAndContradictoryParametersAreRefused(String target) {
    assertThat(get("/partitions" + target).code()).isEqualTo("INVALID_ARGUMENT");
  }

  @Test
  void aServiceIsDescribedWithBodiesThatItsMethodsAccept() {
    JsonObject service = get("/partitions/order%2F7/service").json();
    assertThat(service.getString("pattern")).isEqualTo("order/*");
    assertThat(service.getString("service")).isEqualTo("Order");
    JsonArray methods = service.getJsonArray("methods");
    assertThat(methods).hasSize(5).contains(new JsonObject("""
        {"name":"add","read":false,"parameters":[{"name":"item","type":"Item"}],"returns":"Item","stream":false,
         "example":{"sku":"text","count":1,"size":"SMALL","due":"2030-01-01T00:00:00Z","parts":[]}}"""),
        new JsonObject("""
        {"name":"items","read":true,"parameters":[],"returns":"List<Item>","stream":false}"""));
    for (int i = 0; i < methods.size(); i++) {
      JsonObject method = methods.getJsonObject(i);
      byte[] body = Json.encodeToBuffer(method.getValue("example", new JsonArray())).getBytes();
      RawHttp.Answer reply = RawHttp.ask(port, "POST", "/partitions/order%2F7/requests", body,
          "Content-Type: application/json", "Borough-Method: " + method.getString("name"),
          "Borough-Read: " + method.getBoolean("read"), "Sec-Fetch-Site: same-origin");
      assertThat(reply.status()).as(method + ": " + reply.text()).isEqualTo(200);
    }
  }

  @Test
  void aPartitionWithoutATypedServiceHasNoMethods() {
    assertThat(get("/partitions/plain%2F1/service").text())
        .isEqualTo("{\"pattern\":\"plain/*\",\"service\":null,\"methods\":[]}");
    assertThat(get("/partitions/unknown/service").text())
        .isEqualTo("{\"pattern\":null,\"service\":null,\"methods\":[]}");
  }
}

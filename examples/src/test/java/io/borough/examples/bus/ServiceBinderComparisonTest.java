package io.borough.examples.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.borough.Borough;
import io.borough.ExposedAddress;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.serviceproxy.ServiceBinder;
import io.vertx.serviceproxy.ServiceException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Serves one class by Vert.x's {@link ServiceBinder} and by {@code expose}, and compares what its proxy gets. */
@NodeTest
@BoroughTest(callSeconds = 60)
class ServiceBinderComparisonTest {
  private static final Set<String> SERVED = new HashSet<>();
  private static URLClassLoader classes;

  private Borough node;
  private Vertx vertx;

  private record Call(String method, Object... arguments) {}

  @Configure
  static void configure(BoroughOptions options, TestNode node) {
    options.setHttpPort(0);
  }

  @BeforeAll
  static void compile(@TempDir Path folder) throws IOException {
    classes = ProxiedServices.compile(folder, "-parameters");
  }

  @AfterAll
  static void close() throws IOException {
    classes.close();
    SERVED.clear();
  }

  @BeforeEach
  void findNode(BoroughCluster cluster) {
    node = cluster.node(0).borough();
    vertx = cluster.node(0).vertx();
  }

  @Test
  void everyTypeOfTheGeneratorArrivesAsByServiceBinder() {
    serve("Echo");
    JsonObject json = JsonObject.of("a", JsonArray.of(1, "b"), "c", null);
    Buffer bytes = Buffer.buffer(new byte[] {-5, -1, 0});
    List<Call> calls = List.of(new Call("text", "ä\""), new Call("tiny", (byte) -7), new Call("small", (short) 7),
        new Call("large", 7L), new Call("large", Long.MAX_VALUE), new Call("single", 1.1f), new Call("real", 0.1),
        new Call("real", Double.NaN), new Call("real", -0.0), new Call("flag", true), new Call("letter", '7'),
        new Call("size", type("Size").getEnumConstants()[0]), new Call("bytes", bytes), new Call("object", json),
        new Call("array", JsonArray.of(json)), new Call("price", price(250)),
        new Call("basket", dataObject("Basket", JsonObject.of("top", JsonObject.of("unit_price", 250)))),
        new Call("longList", List.of(7L, 1L << 40)), new Call("longList", List.of()), new Call("longSet", Set.of(7L)),
        new Call("longMap", Map.of("a", 7L)), new Call("shorts", List.of((short) 7)),
        new Call("floats", List.of(1.1f, Float.NaN)), new Call("reals", Set.of(2.0)),
        new Call("letters", List.of('a', '7')), new Call("letterMap", Map.of("a", 'b')),
        new Call("texts", Arrays.asList("a", null)), new Call("objects", Arrays.asList(null, json, null)),
        new Call("arrayMap", Map.of("a", JsonArray.of(1))), new Call("buffers", List.of(bytes)),
        new Call("prices", Arrays.asList(price(250), null)), new Call("priceMap", Map.of("fig", price(250))));

    assertThat(calls).extracting(Call::method).containsAll(ProxiedServices.ECHOED.keySet());
    assertSameAnswers("Echo", "proxies", calls);
    assertSameAnswers("Echo", "proxies", ProxiedServices.ECHOED.entrySet().stream()
        .filter(each -> !each.getValue().contains("<")).map(each -> new Call(each.getKey(), (Object) null)).toList());
  }

  @Test
  void failuresArriveAsByServiceBinderButWithoutTheTextOfAForeignException() {
    serve("Echo");
    assertSameAnswers("Echo", "proxies", List.of(new Call("refuse", 404), new Call("refuse", -3)));
    String hidden = " the server's log has the cause under the id \\w+ with \\{}";
    assertThat(answer(proxy("Echo", "proxies"), new Call("fail", "password=hunter2"))).matches("-1" + hidden);
    assertThat(answer(proxy("Echo", "proxies"), new Call("fail", (Object) null))).matches("-1" + hidden);
    assertThat(answer(proxy("Echo", "proxies"), new Call("raise", "password=hunter2"))).matches("500" + hidden);
  }

  @Test
  void aCallWithoutAPrimitiveArgumentIsRefusedByName() {
    serve("Echo");
    DeliveryOptions refuse = new DeliveryOptions().addHeader("action", "refuse");

    assertThat(refusalOf(vertx.eventBus().request("Echoproxies", JsonObject.of("status", 404), refuse)))
        .contains("400", "field code");
  }

  @Test
  void aDataObjectWithoutAPrimitiveFieldIsRefusedByName() {
    serve("Echo");
    JsonObject misspelt = JsonObject.of("price", 500);

    Map.of("price", misspelt, "basket", JsonObject.of("top", misspelt), "prices", JsonArray.of(misspelt),
        "priceMap", JsonObject.of("a", JsonObject.of())).forEach((action, value) -> assertThat(refusalOf(
            vertx.eventBus().request("Echoproxies", JsonObject.of("value", value),
                new DeliveryOptions().addHeader("action", action)))).contains("400", "field unit_price"));
  }

  @Test
  void noProxyReachesAnInternalMethod() {
    serve("Echo");
    for (Call call : List.of(new Call("wipe"), new Call("reset"))) {
      assertThat(answer(proxy("Echo", "proxies"), call)).startsWith("501").contains("no method wipe");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Defaulted", "Renamed"})
  void aMethodThatNoProxyCanCallIsRefusedByName(String service, BoroughCluster cluster) {
    ExposedAddress early = await(node.expose(service + "early", service + "/1"));
    assertThat(refusalOf(deployOdd(service))).contains(service + ".odd");
    await(early.close());

    await(deployOdd(service));
    for (String pattern : List.of(service + "/1", service + "/*", service + "*")) {
      assertThat(refusalOf(node.expose(service + "late", pattern))).contains(service + ".odd");
    }

    Borough client = cluster.borough(); // which does not know the interface
    await(vertx.deployVerticle(context -> client.expose(service + "client", service + "/1")));
    assertThat(answer(proxy(service, "client"), new Call("odd"))).startsWith("501").contains(service + ".odd");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Nested", "Mapped"})
  void aResultThatIsAProxyOrThatOnlyAMapperConvertsIsRefusedByName(String service) {
    assertThat(refusalOf(deployOdd(service))).contains("both." + service, "method odd");
  }

  @Test
  void aMapperConvertsWhatJacksonCanReadToo() {
    serve("Jar");
    Object spot = reflect(() -> type("Spot").getMethod("read", String.class).invoke(null, "#7"));
    assertSameAnswers("Jar", "proxies", List.of(new Call("spot", spot)));
  }

  @Test
  void anotherInterfaceDoesNotChangeHowAnArgumentIsRead() {
    await(node.deployService("tips", type("Tips"), () -> actor("Jar"), new DeploymentOptions()));
    await(node.expose("tips", "tips"));
    Future<String> other = deployOdd("Tipped");

    assertThat(await(vertx.eventBus().request("tips", JsonObject.of("cents", 30),
        new DeliveryOptions().addHeader("action", "give"))).body()).isEqualTo(30);
    assertThat(refusalOf(other)).contains("method last");
  }

  @Test
  void noOtherCallerPassesForAnExposedAddress(BoroughCluster cluster) throws IOException {
    serve("Echo");
    HttpURLConnection post = (HttpURLConnection) URI.create("http://127.0.0.1:" + cluster.node(0).httpPort()
        + "/partitions/Echo/requests").toURL().openConnection();
    post.setDoOutput(true);
    post.setRequestProperty("Content-Type", "application/json");
    post.setRequestProperty(ServiceActor.METHOD, "refuse");
    post.setRequestProperty("borough-bus-call", "exposed");
    post.getOutputStream().write("[404]".getBytes(StandardCharsets.UTF_8));
    assertThat(post.getResponseCode()).isEqualTo(500);
    String overHttp = new String(post.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    post.disconnect();

    assertThat(overHttp).contains("no fig").doesNotContain("debugInfo");
  }

  @Test
  void everyCallerReadsWhatAProxyHasStoredAndARefusalStoresNothing() {
    serve("Echo");
    Object proxy = proxy("Echo", "proxies");
    answer(proxy, new Call("store", price(250), false));

    assertThat(answer(proxy, new Call("store", price(1), true))).contains("409");
    assertThat(answer(node.service(type("Echo"), "Echo"), new Call("stored")))
        .isEqualTo("String price 250, refusals 0");
    assertThat(await(node.partition("Echo").scan(new ScanOptions()).collect(Collectors.toList()))).singleElement()
        .satisfies(entry -> assertThat(entry.value().toJsonObject()).isEqualTo(JsonObject.of("unitPrice", 250)));
  }

  @Test
  void fluentMethodsAndDataObjectsWithOnlyTheirOwnJsonServeEveryCaller() {
    serve("Desk");
    Object coupon = dataObject("Coupon", JsonObject.of("cents_off", 30));
    List<Call> calls = List.of(new Call("coupon", coupon), new Call("coupons", List.of(coupon)));
    assertSameAnswers("Desk", "proxies", calls);
    Object typed = node.service(type("Desk"), "Desk");
    calls.forEach(call -> assertThat(answer(typed, call)).isEqualTo(answer(proxy("Desk", "bound"), call)));

    for (Object caller : List.of(proxy("Desk", "proxies"), typed)) {
      assertThat(invoke(caller, new Call("note", "a"))).isSameAs(caller);
      answer(caller, new Call("notes"));
    }
    invoke(proxy("Desk", "proxies"), new Call("close"));
    assertThat(answer(proxy("Desk", "proxies"), new Call("notes"))).isEqualTo("String aa");
  }

  @Test
  void aProxyNeedsNoNamesOfParameters(@TempDir Path folder) throws IOException {
    URLClassLoader named = classes;
    try (URLClassLoader nameless = ProxiedServices.compile(folder)) {
      classes = nameless;
      await(node.deployService("nameless", type("Echo"), () -> actor("Echo"), new DeploymentOptions()));
      await(node.expose("Echonameless", "nameless"));

      assertThat(answer(proxy("Echo", "nameless"), new Call("show", price(250), List.of(price(3)))))
          .isEqualTo("String price 250 [price 3]");
    } finally {
      classes = named;
    }
  }

  /** Serves an interface at two addresses: its name followed by "bound" and "proxies". */
  private void serve(String service) {
    if (!SERVED.contains(service)) {
      await(node.deployService(service, type(service), () -> actor(service), new DeploymentOptions()));
      await(node.expose(service + "proxies", service));
      new ServiceBinder(vertx).setAddress(service + "bound").register(type(service), actor(service));
      SERVED.add(service);
    }
  }

  private Future<String> deployOdd(String service) {
    return node.deployService(service + "/*", type(service), () -> actor("Odd"), new DeploymentOptions());
  }

  private static String refusalOf(Future<?> outcome) {
    return await(outcome.map("accepted").otherwise(Throwable::getMessage));
  }

  private void assertSameAnswers(String service, String address, List<Call> calls) {
    assertSoftly(softly -> calls.forEach(call -> softly.assertThat(answer(proxy(service, address), call))
        .as(call.method()).isEqualTo(answer(proxy(service, "bound"), call))));
  }

  private static String answer(Object caller, Call call) {
    return await(((Future<?>) invoke(caller, call)).map(ServiceBinderComparisonTest::describe)
        .otherwise(ServiceBinderComparisonTest::describe));
  }

  /** Returns a value with its class, and with those of its elements. */
  private static String describe(Object value) {
    if (value instanceof Collection<?> items) {
      return (value instanceof Set<?> ? "set " : "list ")
          + items.stream().map(ServiceBinderComparisonTest::describe).toList();
    } else if (value instanceof Map<?, ?> map) {
      Map<Object, String> described = new TreeMap<>();
      map.forEach((key, item) -> described.put(key, describe(item)));
      return described.toString();
    } else if (value instanceof ReplyException failure) {
      return failure.failureCode() + " " + failure.getMessage()
          + (failure instanceof ServiceException own ? " with " + own.getDebugInfo() : "");
    }
    return value == null ? "null"
        : value.getClass().getSimpleName() + " " + (value instanceof Buffer bytes ? bytes.toJson() : value);
  }

  private static Object invoke(Object caller, Call call) {
    Method method = Arrays.stream(caller.getClass().getInterfaces()[0].getMethods())
        .filter(each -> each.getName().equals(call.method())).findAny().orElseThrow();
    return reflect(() -> method.invoke(caller, call.arguments()));
  }

  private Object proxy(String service, String address) {
    return reflect(() -> type(service + "VertxEBProxy").getConstructor(Vertx.class, String.class)
        .newInstance(vertx, service + address));
  }

  private static ServiceActor actor(String service) {
    return (ServiceActor) reflect(() -> type(service + "Actor").getConstructor().newInstance());
  }

  private static Object price(int cents) {
    return dataObject("Price", JsonObject.of("unit_price", cents));
  }

  private static Object dataObject(String name, JsonObject json) {
    return reflect(() -> type(name).getConstructor(JsonObject.class).newInstance(json));
  }

  @SuppressWarnings("unchecked") // the classes do not exist when this test is compiled
  private static Class<Object> type(String name) {
    return (Class<Object>) reflect(() -> classes.loadClass("both." + name));
  }

  private static <T> T reflect(Callable<T> step) {
    try {
      return step.call();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}

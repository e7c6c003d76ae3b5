package io.borough.examples.shop;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.Polling;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.shop.Order.Status;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.WindowType;

/**
 * The shop's page in Chromium. Two nodes run in this JVM, and the third is a process, which one test kills and no other
 * needs. Each test's orders end in a status of their own, so that its searches find no others.
 */
@ProcessTest
@NeedsBrowser
class ShopPageTest {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Promise<Boolean> SLOW_APPROVAL = Promise.promise();

  /** Lists the changes of orders as the shop's page does, from the gateway's own route. */
  private static final String WATCH_GATEWAY = """
      document.body.innerHTML = '<p id="connection"></p><table id="changes"></table>'
      const feed = new EventSource('/changes?prefix=order/&value=summary')
      feed.onopen = () => connection.textContent = 'Live'
      feed.onerror = () => connection.textContent = feed.readyState === EventSource.CLOSED ? 'Closed' : 'Reconnecting'
      feed.onmessage = event => {
        const write = JSON.parse(event.data)
        for (const change of write.changes) {
          const row = changes.insertRow(0)
          row.insertCell().textContent = write.partition.slice('order/'.length)
          row.insertCell().textContent = change.value.status.toLowerCase()
        }
      }""";

  @AutoClose
  private static Browser browser;
  @AutoClose
  private static LocalCluster cluster;
  @AutoClose
  private static ForkedNode doomed;
  private static Vertx vertx;
  private static Borough survivor;
  private static int survivorsPage;

  @BeforeAll
  static void start(@TempDir Path folder) {
    vertx = Vertx.vertx();
    URI provider = await(new PaymentProvider(card -> card.equals("slow") ? SLOW_APPROVAL.future()
        : Future.succeededFuture(card.equals("good"))).listen(vertx));
    cluster = new LocalCluster(folder.resolve("local")).withShards(3);
    survivor = addNode(provider);
    doomed = new ForkedCluster(folder.resolve("forked"), "--shards", "3").onSockets()
        .make("--actor", "order/*=" + OrderActor.class.getName(), "--actor", "stock/*=" + StockActor.class.getName())
        .withMain(ShopNode.class)
        .given(Map.of(ShopNode.PROVIDER, provider.toString())).launch("--base", cluster.options(1).getBase().get(0));
    addNode(provider);
    survivorsPage = await(new ShopServer(vertx, PatientCalls.of(survivor)).listen(0)).actualPort();
    browser = Browser.start();
    doomed.awaitReady();
    Awaitility.await().atMost(2, TimeUnit.MINUTES)
        .until(() -> await(survivor.ring()), ring -> ring.nodes().size() == 3 && ring.isSettled());
    await(survivor.service(Stock.class, "stock/tea", PATIENT).add(100));
  }

  private static Borough addNode(URI provider) {
    BoroughOptions options = cluster.options(cluster.nodes().size()).setHttpPort(0).setRequestTimeoutMs(60_000);
    Borough node = Borough.create(options);
    cluster.nodes().add(node);
    await(node.start(() -> ShopExample.deploy(node, provider)));
    return node;
  }

  @AfterAll
  static void stop() {
    await(vertx.close());
  }

  @Test
  void anOrderIsPlacedByTheFormAndItsReferenceStaysText() {
    String reference = "<img src=x onerror=alert(1)> & \"é\"/%2F";
    openShop("http://127.0.0.1:" + survivorsPage);
    browser.click("#filter [value=SOLD_OUT]");
    browser.type("[name=reference]", reference);
    browser.type("[name=count]", "2");
    browser.click("[name=product] :last-child"); // nobody has delivered cocoa
    browser.click("#place");

    String row = reference + "\t2 × cocoa\t10.40\t";
    browser.awaitTexts("#changes tr", List.of(row + "sold out", row + "reserving"));
    browser.awaitTexts("#orders tr", List.of(row + "sold out"));
    assertThat(browser.texts("img")).isEmpty();
    assertThat(scriptErrors()).isEmpty();

    browser.click("#place");
    browser.awaitText("#refusal", "the order was placed before");
  }

  @Test
  void badRequestsAreRefusedAndTheFeedHasNoCard() {
    openShop("http://127.0.0.1:" + survivorsPage);
    String status = "return fetch(arguments[0], arguments[1] ? { method: 'POST', body: arguments[1], headers: "
        + "{ 'Content-Type': 'application/json' } } : {}).then(response => response.status)";
    for (String query : List.of("", "status=PAYING", "status=PAID&cursor=*")) {
      assertThat(browser.script(status, Long.class, "/orders?" + query)).as(query).isEqualTo(400);
    }
    String order = "/partitions/order%2Fa/requests/";
    String choice = "{\"product\":\"tea\",\"count\":1,\"card\":\"good\"}";
    for (String bad : List.of("{}", choice.replace("tea", "gold"), choice.replace("1", "1.5"),
        choice.replace("1", "1000"), choice.replace("good", "no good"))) {
      assertThat(browser.script(status, Long.class, order + "buy", bad)).as(bad).isEqualTo(400);
    }
    assertThat(browser.script(status, Long.class, "/partitions/order%2Fa%0Ab/requests/buy", choice)).isEqualTo(400);
    assertThat(browser.script(status, Long.class, "/partitions/order%2F/requests/buy", choice)).isEqualTo(404);
    assertThat(browser.script(status, Long.class, "/partitions/stock%2Ftea/requests/add", "[1]")).isEqualTo(404);
    assertThat(browser.script(status, Long.class, order + "start",
        choice.replace("}", ",\"cents\":1}"))).as("an own price").isEqualTo(501);

    browser.script("return new Promise(open => Object.assign(new EventSource('/changes'), "
        + "{ onopen: () => open(), onmessage: event => document.querySelector('h1').append(event.data) }))",
        Void.class);
    await(place("secret", "bad"));
    browser.awaitText("h1", "DECLINED");
    assertThat(browser.texts("h1")).singleElement().asString().contains("RESERVING").doesNotContain("card");
  }

  @Test
  void openOrdersAreFoundInPagesUntilTheyAreDecided() {
    List<String> references = references("Breakfast", 12);
    openShop("http://127.0.0.1:" + survivorsPage);
    await(Future.all(references.stream().map(reference -> place(reference, "slow")).toList()));

    browser.awaitTexts("#orders tr", rows(references.subList(0, 10), "paying"));
    browser.screenshot("shop");
    browser.click("#next");
    browser.awaitTexts("#orders tr", rows(references.subList(10, 12), "paying"));
    assertThat(browser.texts("#next:disabled")).hasSize(1);
    browser.click("#previous");
    browser.awaitTexts("#orders tr", rows(references.subList(0, 10), "paying"));

    SLOW_APPROVAL.complete(false);
    browser.awaitTexts("#orders tr", List.of());
    browser.click("#filter [value=DECLINED]");
    browser.awaitTexts("#orders tr", rows(references.subList(0, 10), "declined"));
    assertThat(scriptErrors()).isEmpty();
  }

  /** One kill serves both feeds. Each browser tab resumes by itself, at its address, on another node. */
  @Test
  void thePageAndTheGatewaysRouteShowEachChangeOnceAndInOrderAcrossAKilledNode() {
    FrontDoor toGateway = new FrontDoor(vertx, doomed.httpPort());
    FrontDoor toShop = new FrontDoor(vertx, Integer.parseInt(Pattern.compile(ShopNode.PORT_LINE + "(\\d+)")
        .matcher(doomed.errors()).results().findFirst().orElseThrow().group(1)));
    String shopTab = browser.driver().getWindowHandle();
    openShop(toShop.url());
    browser.click("#filter [value=PAID]");
    String gatewayTab = browser.driver().switchTo().newWindow(WindowType.TAB).getWindowHandle();
    browser.open(toGateway.url() + "/ring"); // any document of the gateway's origin
    browser.script(WATCH_GATEWAY, Void.class);
    browser.awaitText("#connection", "Live");
    List<String> tabs = List.of(gatewayTab, shopTab);
    List<String> orders = references("Lunch", 10);

    await(buy(orders.subList(0, 2)));
    inEach(tabs, () -> assertShownOnceAndInOrder(orders.subList(0, 2)));
    browser.awaitTexts("#board tr", board(2, "9.00"));

    List.of(toGateway, toShop).forEach(FrontDoor::refuseNewConnections);
    Future<?> underway = buy(orders.subList(2, 6));
    browser.awaitText("#changes tr", orders.get(2));
    doomed.kill();
    inEach(tabs, () -> browser.awaitText("#connection", "Reconnecting"));
    await(Future.all(underway, buy(orders.subList(6, 9)))); // no tab is connected to any node

    toShop.leadTo(survivorsPage);
    toGateway.leadTo(await(survivor.ring()).nodes().stream()
        .filter(node -> node.nodeId().equals(survivor.nodeId())).findFirst().orElseThrow().httpPort());
    inEach(tabs, () -> browser.awaitText("#connection", "Live"));
    await(buy(orders.subList(9, 10)));

    inEach(tabs, () -> assertShownOnceAndInOrder(orders));
    browser.awaitTexts("#orders tr", rows(orders, "paid"));
    browser.awaitTexts("#board tr", board(10, "45.00"));
    browser.screenshot("shop-board");
    assertThat(scriptErrors()).isEmpty();
    browser.driver().switchTo().window(gatewayTab).close();
    browser.driver().switchTo().window(shopTab);
  }

  private static void openShop(String url) {
    browser.open(url);
    browser.awaitText("#connection", "Live");
  }

  private static void inEach(List<String> tabs, Runnable step) {
    for (String tab : tabs) {
      browser.driver().switchTo().window(tab);
      step.run();
    }
  }

  /** Waits for the last change of each order, and compares the changes of each: orders have no common sequence. */
  private static void assertShownOnceAndInOrder(List<String> orders) {
    Awaitility.await().pollInSameThread().atMost(1, TimeUnit.MINUTES).untilAsserted(() -> assertThat(shownChanges())
        .containsOnlyKeys(orders).allSatisfy((order, statuses) -> assertThat(statuses).contains("paid")));
    assertThat(shownChanges())
        .allSatisfy((order, statuses) -> assertThat(statuses).as(order).containsExactly("reserving", "paying", "paid"));
  }

  private static Map<String, List<String>> shownChanges() {
    List<String> rows = new ArrayList<>(browser.texts("#changes tr"));
    Collections.reverse(rows); // the newest change is at the top
    return rows.stream().map(row -> row.split("\t")).collect(Collectors.groupingBy(cells -> cells[0],
        Collectors.mapping(cells -> cells[cells.length - 1], Collectors.toList())));
  }

  /** A request may fail, on purpose or on a busy machine, and the page then says so or tries again. */
  private static List<String> scriptErrors() {
    return browser.takeConsoleErrors().stream().filter(error -> !error.contains("Failed to load resource")).toList();
  }

  private static Future<Void> place(String reference, String card) {
    return survivor.service(Order.class, "order/" + reference, new RequestOptions(PATIENT).setRequestId("place"))
        .start(new Purchase("tea", 1, card, 450));
  }

  /** Places orders, and completes when they are paid. */
  private static Future<?> buy(List<String> references) {
    return Future.all(references.stream().map(reference -> place(reference, "good").compose(placed ->
        Polling.until(survivor.service(Order.class, "order/" + reference, PATIENT)::status,
            run -> Status.of(run) == Status.PAID))).toList());
  }

  private static List<String> references(String name, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(number -> name + (number < 10 ? " 0" : " ") + number).toList();
  }

  private static List<String> board(int orders, String revenue) {
    String figures = "\torders: " + orders + "\tpieces: " + orders + "\t" + revenue;
    return List.of("tea" + figures, "all products" + figures);
  }

  private static List<String> rows(List<String> references, String status) {
    return references.stream().map(reference -> reference + "\t1 × tea\t4.50\t" + status).toList();
  }
}

package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.examples.shop.Checkout.Choice;
import io.borough.examples.shop.HttpPayments;
import io.borough.examples.shop.Order;
import io.borough.examples.shop.OrderActor;
import io.borough.examples.shop.PaymentProvider;
import io.borough.examples.shop.Payments;
import io.borough.examples.shop.Releases;
import io.borough.examples.shop.Stock;
import io.borough.examples.shop.StockActor;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays the incident of docs/operating/repair.md, and compares its output but for times, revisions and ids. */
@NodeTest
class RepairRecipeTest {
  static final Pattern COMMAND = Pattern.compile("(?m)^\\$ borough (.+)\n((?:[^$`].*\n)*)");
  private static final Pattern TIME = Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z)(  \\d+)?");
  private static final Pattern RECEIPT = Pattern.compile("\"id\":\"[^\"]+\"");
  private static final List<String> PRODUCTS = List.of("tea", "coffee", "cocoa");
  private static final List<String> ORDERS = List.of("order/17", "order/18");

  private final Vertx vertx = Vertx.vertx();
  private final PaymentProvider provider = new PaymentProvider(card -> Future.succeededFuture(true));
  private final Map<String, String> deployments = new HashMap<>(); // by pattern
  private final Map<String, String> actual = new HashMap<>(); // of the page's times and files
  private Borough node;
  private Map<String, String> environment;

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void theStocksAreRewoundAndThePaidOrdersAreCompensated(@TempDir Path folder) throws IOException {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      openShop(cluster, folder);
      sellWithTheBug();
      assertThatTheFailuresShow();
      deploy("stock/*", Stock.class, StockActor::new);

      String page = Files.readString(Pages.DOCS.resolve("operating/repair.md"));
      String incident = page.substring(0, page.indexOf("## Blocked runs")); // BlockedRunTest plays the rest
      COMMAND.matcher(incident).results().forEach(command -> {
        if (command.group(1).contains("writeOff")) {
          assertThatARewindOfAnOrderIsRefused();
          deploy("stock/*", Releases.MendedStock.class, Releases.MendedStockActor::new);
          deploy("order/*", Releases.MendedOrder.class, Releases.MendedOrderActor::new);
          actual.put("1m", await(node.admin().backupLog()).toString());
        }
        check(command.group(1), command.group(2));
        awaitOrders();
      });

      assertThat(provider.taken("good")).isZero();
      assertThat(PRODUCTS).map(product -> await(stock(product).left())).containsExactly(5L, 5L, 5L);
      check("import stock/cocoa wrong.jsonl", "entries: 1, timers: 0");
      assertThat(await(stock("cocoa").left())).isEqualTo(20);
    }
  }

  private void openShop(LocalCluster cluster, Path folder) {
    String target = folder.resolve("backups").toString();
    BoroughOptions options = cluster.options(0).setHttpPort(0);
    options.getBackup().setTo(target).setLogEveryMs(60_000);
    node = cluster.add(vertx, options);
    environment = Map.of("BOROUGH_FROM", target, "BOROUGH_TIMEOUT_MS", "60000",
        "BOROUGH_URL", "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort());
    Stream.of("repair", "wrong.jsonl").forEach(file -> actual.put(file, folder.resolve(file).toString()));
    URI bank = await(provider.listen(vertx));
    node.tasks(Payments.class, task -> new HttpPayments(bank, task.id()), new TaskOptions());
    deploy("order/*", Order.class, OrderActor::new);
    deploy("stock/*", Stock.class, StockActor::new);
    PRODUCTS.forEach(product -> await(stock(product).add(2)));
    await(node.admin().backup());
    actual.put("1h", await(node.admin().backupLog()).toString());
  }

  private <A extends ServiceActor> void deploy(String pattern, Class<? super A> service, Supplier<A> actor) {
    if (deployments.containsKey(pattern)) {
      await(vertx.undeploy(deployments.get(pattern)));
    }
    deployments.put(pattern, await(node.deployService(pattern, service, actor, new ActorOptions())));
  }

  private void sellWithTheBug() {
    deploy("stock/*", Stock.class, Releases.FaultyStockActor::new);
    await(node.admin().backupLog()); // keeps the first wrong write out of the millisecond of --since
    PRODUCTS.forEach(product -> await(stock(product).add(3)));
    assertThatThrownBy(() -> await(stock("sugar").add(3)));
    Map<String, Integer> counts = Map.of("order/17", 10, "order/18", 20);
    for (String name : ORDERS) {
      Order order = node.service(Order.class, name);
      await(order.buy(new Choice("tea", counts.get(name), "good")));
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> await(order.status()).state().hasEnded());
    }
    awaitOrders();
    assertThat(provider.taken("good")).isEqualTo(30 * 450);
  }

  /** Reads the series that the alert's rule divides, and the routes of the console's table and its failures. */
  private void assertThatTheFailuresShow() throws IOException {
    assertThat(get("/metrics").lines().filter(line -> line.startsWith("borough_calls_total")))
        .anySatisfy(line -> assertThat(line).contains("method=\"add\",outcome=\"failed\",pattern=\"stock/*\"")
            .matches(".* 1(\\.0)?"));
    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() ->
        assertThat(new JsonObject(get("/calls")).getJsonArray("methods").getJsonObject(0).getMap())
            .containsAllEntriesOf(Map.of("pattern", "stock/*", "method", "add", "failures", 1)));
    assertThat(get("/calls/failures")).contains("stock/sugar", "NullPointerException", "FaultyStockActor.add");
  }

  private void assertThatARewindOfAnOrderIsRefused() {
    InProcessCommand refused = run("rewind order/18 --at 1h");

    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.out())
        .containsSubsequence("cancel-timer clear", "cannot undo:", "send to stock/tea", "start-task", "end-task");
  }

  private void awaitOrders() {
    Awaitility.await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).until(() ->
        Stream.concat(ORDERS.stream(), Stream.of("stock/tea")).map(node::partition)
            .allMatch(each -> await(each.tasks(null, 1)).isEmpty() && await(each.outbox(null, 1)).isEmpty()));
  }

  private Stock stock(String product) {
    return node.service(Stock.class, "stock/" + product);
  }

  private String get(String path) throws IOException {
    try (InputStream body = URI.create(environment.get("BOROUGH_URL") + path).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private InProcessCommand run(String command) {
    return InProcessCommand.run(environment,
        Stream.of(command.replace("'", "").split(" ")).map(word -> actual.getOrDefault(word, word)).toList());
  }

  private void check(String command, String shown) {
    InProcessCommand run = run(command.startsWith("history") ? command + " --fields" : command); // as on a terminal
    String out = run.out().replace(actual.get("wrong.jsonl"), "wrong.jsonl");

    assertThat(comparable(out)).as(command).isEqualTo(comparable(shown));
    assertThat(run.exitCode()).as(command).isEqualTo(command.startsWith("rewinds undo") ? 1 : 0);
    Iterator<MatchResult> times = TIME.matcher(out).results().iterator();
    TIME.matcher(shown).results().forEach(time -> actual.put(time.group(1), times.next().group(1)));
  }

  private static String comparable(String output) {
    return RECEIPT.matcher(TIME.matcher(output.strip()).replaceAll("T")).replaceAll("R");
  }
}

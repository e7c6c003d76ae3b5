package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.shop.Order;
import io.borough.examples.shop.OrderActor;
import io.borough.examples.shop.OrderSearch;
import io.borough.examples.shop.Payments;
import io.borough.examples.shop.Payments.Receipt;
import io.borough.examples.shop.Stock;
import io.borough.examples.shop.StockActor;
import io.borough.info.ErasureInfo;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.RandomMarkers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code and the commands of docs/operating/erasing.md, in their order. */
@NodeTest
class ErasingRecipeTest {
  private static final String PROMPT = "$ borough ";

  private final RandomMarkers markers = new RandomMarkers();
  private final Promise<Void> cancellation = Promise.promise();
  private Iterator<String> commands;
  private Map<String, String> environment;

  @Test
  void anOrderGivesItsPiecesBackAndItsCardLeavesTheNodeAndThenTheBackups(@TempDir Path data, @TempDir Path target)
      throws IOException {
    commands = Files.readAllLines(Pages.DOCS.resolve("operating/erasing.md")).stream()
        .filter(line -> line.startsWith(PROMPT)).iterator();
    try (LocalCluster cluster = new LocalCluster(data).withRequestTimeoutMs(60_000)) {
      Borough borough = startShop(cluster, target);
      OrderSearch search = new OrderSearch(borough);
      await(borough.service(Stock.class, "stock/tea", new RequestOptions().setRequestId("delivery")).add(5));
      await(borough.service(Order.class, "order/17", new RequestOptions().setRequestId("click"))
          .start(new Order.Purchase("tea", 2, markers.of("card"), 900)));
      Order order = borough.service(Order.class, "order/17");
      until(() -> Order.Status.of(await(order.status())) == Order.Status.PAYING);
      String backup = await(borough.admin().backup()).id();

      next("request", 0);
      assertThat(next("tasks", 0)).contains("Payments.cancel");
      next("outbox", 0);
      cancellation.complete();
      until(() -> await(order.status()).state().hasEnded()
          && await(borough.partition("order/17").tasks(null, 1)).isEmpty()
          && await(borough.partition("order/17").outbox(null, 1)).isEmpty());
      assertThat(await(search.find("LAPSED", null)).hits()).hasSize(1);
      assertThat(markers.in(data)).isNotEmpty();

      // snippet: erase
      Future<ErasureInfo> erased = borough.admin().erase("order/18"); // completes when the cluster has no copy
      // end
      assertThat(next("erase", 0)).contains("bytes in the backups", backup);
      assertThat(markers.in(data)).isEmpty();
      assertThat(await(erased).isComplete()).isTrue();
      assertThat(await(search.find("LAPSED", null)).hits()).isEmpty();
      assertThat(await(borough.service(Stock.class, "stock/tea").left())).isEqualTo(5);
      next("request", 2);

      assertThat(markers.in(target)).isNotEmpty();
      next("backup", 0);
      until(() -> List.of().equals(await(borough.admin().erasures("order/17")).get(0).backups()));
      assertThat(markers.in(target)).isEmpty();
      assertThat(next("erasures", 0)).contains("nothing");
      assertThat(commands).isExhausted();
    }
  }

  private Borough startShop(LocalCluster cluster, Path target) {
    BoroughOptions options = cluster.options(0).setHttpPort(0);
    options.getBackup().setTo(target.toString()).setKeep(1).setLogEveryMs(60_000);
    options.getFeed().setHistoryBytes(64 << 20);
    options.getRaft().setReclaimMs(100);
    Borough borough = cluster.add(options);
    await(borough.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
    await(borough.deployService("stock/*", Stock.class, StockActor::new, new ActorOptions()));
    borough.tasks(Payments.class, task -> new Payments() {
      @Override
      public Future<Receipt> charge(String card, long cents) {
        return Promise.<Receipt>promise().future(); // the bank never answers
      }

      @Override
      public Future<Receipt> charge(String card, long cents, String reference) {
        return charge(card, cents);
      }

      @Override
      public Future<Void> cancel(String reference) {
        return cancellation.future();
      }

      @Override
      public Future<Receipt> refund(Receipt paid) {
        return Future.failedFuture("nothing is refunded");
      }
    }, new TaskOptions());
    environment = Map.of("BOROUGH_TIMEOUT_MS", "60000",
        "BOROUGH_URL", "http://127.0.0.1:" + await(borough.ring()).nodes().get(0).httpPort());
    return borough;
  }

  /** Runs the page's next command, and returns what it prints. */
  private String next(String name, int exitCode) {
    String line = commands.next();
    List<String> arguments = List.of(line.substring(PROMPT.length()).split(" "));
    assertThat(arguments).startsWith(name);
    InProcessCommand run = InProcessCommand.run(environment, arguments);
    System.out.println(line + "\n" + run.out());
    assertThat(run.exitCode()).as(line).isEqualTo(exitCode);
    return run.out();
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
  }
}

package io.borough.verticles.console;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's table of services and tasks. */
@ProcessTest
@NeedsBrowser
class ConsoleCallsTest {
  private static final String MARKUP = "<b>no card</b>";

  /** The service of {@code order/*}. */
  public interface Order {
    Future<Void> place();

    Future<Void> remind();

    Future<Void> pay(String card);
  }

  /** Serves an order. */
  public static final class OrderActor extends ServiceActor implements Order {
    @Override
    public Future<Void> place() {
      turn().setTimer("remind", Duration.ZERO, Order.class, Order::remind);
      turn().send(Order.class, "order/next", Order::remind);
      turn().startTask("receipt", "mail", null);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> remind() {
      return Future.succeededFuture();
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> pay(String card) {
      throw card.isEmpty() ? new HandlerException(402, "NO_CARD", "no card") : new IllegalStateException(card);
    }
  }

  /** Only the first node has a gateway, and the last one stops. */
  @Test
  void theFirstPageCountsTheCallsOfAllNodesAndLeadsToTheirFailures(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(3).withRequestTimeoutMs(60_000);
        Browser browser = Browser.start()) {
      List<Borough> nodes = List.of(cluster.add(cluster.options(0).setHttpPort(0)), cluster.add(cluster.options(1)),
          cluster.add(cluster.options(2)));
      for (Borough each : nodes) {
        each.task("mail", new TaskOptions().setMaxAttempts(1), task -> Future.failedFuture("no mail server"));
        await(each.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
      }
      cluster.awaitSettled();
      Borough node = nodes.get(0);
      await(node.service(Order.class, "order/0").place());
      failure(node.service(Order.class, "order/0").pay(""));
      for (int i = 0; i < 8; i++) {
        failure(node.service(Order.class, "order/" + i).pay(MARKUP + "\u202e"));
      }
      ConsoleUser user = new ConsoleUser(browser);
      int port = await(node.ring()).nodes().stream().mapToInt(each -> each.httpPort()).max().orElseThrow();
      browser.open("http://127.0.0.1:" + port + "/console/");
      user.await(() -> browser.texts("#calls [data-label=Kind]")
          .containsAll(List.of("request", "timer", "message", "attempt", "task’s result")));
      assertThat(browser.texts("#calls tbody tr:first-child > *")).startsWith("pay", "order/*", "request");
      assertThat(Integer.parseInt(browser.texts("#calls [data-label=Failures]").get(0)))
          .isGreaterThanOrEqualTo(8); // an election may fail a turn, which is then repeated
      assertThat(PageAudit.flaws(browser, user, "calls")).isEmpty();

      browser.click("#calls a[href*='method=pay']");
      browser.awaitText("[data-label=Exception]", "IllegalStateException");
      assertThat(browser.texts("tbody th")).contains("order/7");
      assertThat(browser.texts("tbody").get(0)).contains(MARKUP + "\\u202e", "OrderActor.pay(");
      assertThat(PageAudit.flaws(browser, user, "call-failures")).isEmpty();

      user.visit("calls?pattern=&method=mail&kind=task");
      browser.awaitText("[data-label=Exception]", "no mail server");

      String stopped = nodes.get(2).nodeId();
      await(nodes.get(2).stop());
      user.visit("calls");
      browser.awaitText("#calls .notice", stopped);
      assertThat(user.takeScriptErrors()).isEmpty();
    }
  }
}

package io.borough.verticles.console;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.ProcessTest;
import io.borough.testing.SilentSource;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.browser.Browser;
import io.borough.verticles.kit.browser.NeedsBrowser;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The console's tables of services and tasks, and of handlers and addresses. */
@ProcessTest
@NeedsBrowser
@ExtendWith(VertxExtension.class)
class ConsoleCallsTest {
  private static final String MARKUP = "<b>no card</b>";
  private static final long HELD_MS = 600_000;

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

  /** Fails "fail", and keeps any other request open until the test lets it go. */
  private static final class RoomHandler extends RequestVerticle {
    private final Future<Payload> held;

    RoomHandler(Future<Payload> held) {
      this.held = held;
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return "fail".equals(request.payload().body()) ? Future.failedFuture("the room has a bug") : held;
    }
  }

  /** Only the first node has a gateway, and the last one stops. */
  @Test
  void theFirstPageCountsTheCallsOfAllNodesAndLeadsToTheirFailures(@TempDir Path folder, Vertx vertx) {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(3).withRequestTimeoutMs(60_000);
        Browser browser = Browser.start()) {
      List<Borough> nodes = List.of(cluster.add(vertx, cluster.options(0).setHttpPort(0)),
          cluster.add(cluster.options(1)), cluster.add(cluster.options(2)));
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
      showsHandlersAndTheBus(nodes, vertx.eventBus(), browser, user);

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
      user.visit("");
      browser.awaitText("#handlers .notice", stopped);
      browser.awaitTexts("#handlers dd", List.of("not known", "not known", "at least 2"));
      assertThat(user.takeScriptErrors()).isEmpty();
    }
  }

  private static void showsHandlersAndTheBus(List<Borough> nodes, EventBus bus, Browser browser, ConsoleUser user) {
    browser.awaitText("#handlers", "The data nodes have no request handler and no exposed address.");
    assertThat(browser.texts("#handlers dd")).containsExactly("0", "0", "0");

    Borough node = nodes.get(0);
    Promise<Payload> held = Promise.promise();
    for (Borough each : nodes) {
      await(each.deploy("room/*", () -> new RoomHandler(held.future()), new DeploymentOptions().setInstances(2)));
    }
    await(FunctionHandler.deploy(node, request -> Future.succeededFuture()));
    await(node.expose(MARKUP, "room/*", new BusOptions().setTimeoutMs(HELD_MS)));
    RequestOptions patient = new RequestOptions().setTimeoutMs(HELD_MS);
    DeliveryOptions toRoom = new DeliveryOptions().addHeader("partition", "room/1");
    List.of("fail", "fail", "wait", "wait", "wait").forEach(body -> bus.send(MARKUP, body, toRoom));
    Future<Payload> streaming =
        node.request("room/2", Payload.of("wait").stream("lines", new SilentSource()), patient);

    String rooms = "#handlers [data-key*=RoomHandler] > :not([data-label='Requests/s'])";
    browser.awaitTexts(rooms, List.of("room/*", "ConsoleCallsTest$RoomHandler", "all 3", "6", "4", "2"));
    browser.awaitTexts("[aria-label='Exposed addresses'] tbody tr > *", List.of(MARKUP, "room/*", node.nodeId(), "3"));
    browser.awaitTexts("#handlers dd", List.of("1", "1", "2"));
    assertThat(browser.texts("[aria-label='Request handlers'] tbody tr:first-child > *"))
        .startsWith("any other partition", "FunctionHandler", node.nodeId(), "1");
    browser.awaitText("[aria-label='Recently lost sends']", "HANDLER_FAILED");
    browser.awaitText("#attention", node.nodeId() + " has lost 2 sends to the address " + MARKUP);
    assertThat(PageAudit.flaws(browser, user, "handlers")).isEmpty();

    held.complete(Payload.of(null));
    await(streaming);
    browser.awaitTexts("[data-label='Queued sends']", List.of("0"));
    user.await(() -> {
      await(node.request("room/2", Payload.of("again"), patient));
      return browser.texts("[data-key*=RoomHandler] [data-label='Requests/s']").get(0).matches(".*[1-9].*");
    });

    IntStream.range(0, 11).forEach(number -> await(node.expose("room." + number, "room/" + number)));
    browser.click("#handlers a[href$=handlers]");
    browser.awaitText("h1", "Handlers and the event bus");
    assertThat(browser.texts("[aria-label='Exposed addresses'] tbody tr")).hasSize(12);
    user.visit("");
    assertThat(browser.texts("[aria-label='Exposed addresses'] tbody tr")).hasSize(10);
  }
}

package io.borough.examples.shop;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.error.HandlerException;
import io.borough.examples.OneNode;
import io.borough.examples.shop.Order.Purchase;
import io.borough.examples.shop.Order.Status;
import io.borough.web.BoroughWeb;
import io.borough.web.FeedResponses;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The shop's page, which places orders, searches them and shows their changes. It has no login: add one first. */
public final class ShopServer {
  private static final Map<String, Long> CENTS = Map.of("tea", 450L, "coffee", 790L, "cocoa", 520L);
  private static final String GROUPS =
      Stream.of(Status.values()).map(OrderSearch::groupOf).distinct().collect(Collectors.joining("|"));

  private final Borough borough;
  private final OrderSearch search;

  private ShopServer(Borough borough) {
    this.borough = borough;
    this.search = new OrderSearch(borough);
  }

  /** Serves a shop with 100 pieces of each product at http://127.0.0.1:8080 until the process ends. */
  public static void main(String[] arguments) throws IOException {
    Vertx vertx = Vertx.vertx();
    URI provider = new PaymentProvider(card -> card.equals("slow") ? vertx.timer(15_000).map(true)
        : Future.succeededFuture(card.equals("good"))).listen(vertx).await();
    try {
      OneNode.run(borough -> ShopExample.deploy(borough, provider)
          .compose(deployed -> Future.all(CENTS.keySet().stream()
              .map(product -> borough.service(Stock.class, "stock/" + product).add(100)).toList()))
          .compose(stocked -> listen(vertx, borough, 8080))
          .onSuccess(server -> System.out.println("The shop is open at http://127.0.0.1:" + server.actualPort()))
          .compose(server -> Promise.promise().future()));
    } finally {
      vertx.close().await();
    }
  }

  /** Serves the page at a port of this machine, or at a free one for 0. */
  public static Future<HttpServer> listen(Vertx vertx, Borough borough, int port) {
    ShopServer shop = new ShopServer(borough);
    Router router = Router.router(vertx);
    router.get("/").handler(web -> web.response().sendFile("shop.html"));
    router.post("/orders").handler(BodyHandler.create(false).setBodyLimit(1_024)).respond(shop::place);
    router.get("/orders").respond(web ->
        shop.search.find(field(web.queryParams(), "status", GROUPS), web.queryParams().get("cursor")));
    // snippet: shop-feed
    router.get("/changes").handler(web ->
        FeedResponses.pipe(web.request(), borough, "order/", Order.SUMMARY, new ChangeOptions()));
    // end
    router.route().failureHandler(BoroughWeb.failureHandler());
    return vertx.createHttpServer().requestHandler(router).listen(port, "127.0.0.1");
  }

  private Future<Void> place(RoutingContext web) {
    MultiMap form = web.request().formAttributes();
    String product = field(form, "product", String.join("|", CENTS.keySet()));
    int count = Integer.parseInt(field(form, "count", "[1-9][0-9]{0,2}"));
    String card = field(form, "card", "\\w{1,20}");
    String partition = "order/" + field(form, "reference", "\\P{Cc}{1,40}");
    return borough.service(Order.class, partition, BoroughWeb.requestOptions(web))
        .place(new Purchase(product, count, card, count * CENTS.get(product), Duration.ofMinutes(15)));
  }

  private static String field(MultiMap fields, String name, String pattern) {
    String value = fields.get(name);
    if (value == null || !value.matches(pattern)) {
      throw new HandlerException(400, "BAD_FIELD", "the field " + name + " must match " + pattern);
    }
    return value;
  }
}

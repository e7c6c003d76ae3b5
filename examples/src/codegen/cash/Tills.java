package cash;

import io.borough.Borough;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;

/** Serves the tills at an address, and calls one by its generated proxy. */
public final class Tills {
  private Tills() {}

  public static Future<Long> serveAndAdd(Borough borough, Vertx vertx) {
    // snippet: proxy-call
    Till till = new TillVertxEBProxy(vertx, "tills", new DeliveryOptions().addHeader("partition", "cash/7"));
    return borough.deployService("cash/*", Till.class, TillActor::new)
        .compose(deployed -> borough.expose("tills", "cash/*"))
        .compose(exposed -> till.add(250));
    // end
  }
}

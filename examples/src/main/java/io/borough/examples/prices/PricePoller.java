package io.borough.examples.prices;

import io.borough.cluster.BoroughSharedData;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.function.Supplier;

/** Copies a supplier's price every second, on one node of the cluster. */
public final class PricePoller extends VerticleBase {
  private final long token;
  private final Supplier<Future<Long>> supplier;
  private final Prices prices;

  private PricePoller(long token, Supplier<Future<Long>> supplier, Prices prices) {
    this.token = token;
    this.supplier = supplier;
    this.prices = prices;
  }

  /** Lets this node stand for the poller. */
  public static Future<String> stand(BoroughSharedData shared, Supplier<Future<Long>> supplier, Prices prices) {
    // snippet: singleton
    return shared.singleton("poller", token -> new PricePoller(token, supplier, prices), new DeploymentOptions());
    // end
  }

  // snippet: singleton-verticle
  @Override
  public Future<?> start() {
    vertx.setPeriodic(0, 1_000, timer -> supplier.get().compose(cents -> prices.set(token, "tea", cents)));
    return Future.succeededFuture();
  }
  // end
}

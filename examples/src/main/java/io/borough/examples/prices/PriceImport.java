package io.borough.examples.prices;

import io.borough.cluster.BoroughSharedData;
import io.vertx.core.Future;
import java.time.Duration;

/** An import of which one runs at a time. */
public final class PriceImport {
  private PriceImport() {}

  /** Imports a price under the lock. */
  public static Future<Void> run(BoroughSharedData shared, Prices prices) {
    // snippet: fenced-lock
    return shared.fencedLock("import", Duration.ofSeconds(30))
        .compose(lock -> prices.set(lock.token(), "tea", 450).eventually(lock::unlock));
    // end
  }
}

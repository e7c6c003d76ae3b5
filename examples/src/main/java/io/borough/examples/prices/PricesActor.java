package io.borough.examples.prices;

import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.cluster.Fences;
import io.vertx.core.Future;

/** Keeps prices behind a fence. */
public class PricesActor extends ServiceActor implements Prices {
  // snippet: fenced-actor
  private final Table<String, Long> prices = declareTable("prices", String.class, Long.class);

  @Override
  public Future<Void> set(long token, String article, long cents) {
    return Fences.check(turn(), "writer", token).onSuccess(passed -> prices.put(article, cents));
  }
  // end

  @Override
  public Future<Long> get(String article) {
    return prices.get(article);
  }
}

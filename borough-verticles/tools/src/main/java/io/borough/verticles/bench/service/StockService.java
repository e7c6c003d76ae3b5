package io.borough.verticles.bench.service;

import io.borough.ServiceActor;
import io.borough.Table;
import io.vertx.core.Future;

/** A warehouse with a table that has a row for each product. */
public interface StockService {
  String PREFIX = "bench-stock/";

  /** Gets a product's row, puts it with more pieces, and returns the new number of pieces. */
  Future<Long> add(String product, long pieces);

  /** The row of a product. */
  record Stock(String product, long pieces) {}

  /** A warehouse in its partition. */
  final class Actor extends ServiceActor implements StockService {
    private final Table<String, Stock> stocks = declareTable("stocks", String.class, Stock.class);

    @Override
    public Future<Long> add(String product, long pieces) {
      return stocks.get(product).map(previous -> {
        Stock stock = new Stock(product, previous == null ? pieces : previous.pieces() + pieces);
        stocks.put(product, stock);
        return stock.pieces();
      });
    }
  }
}

package io.borough.verticles.bench.service;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.verticles.bench.service.CartService.Content;
import io.borough.verticles.bench.service.CartService.Item;
import io.vertx.core.Future;
import java.util.Map;

/** The cart of {@link CartService} with a future as its result, so that it runs on an event loop. */
public interface LoopCartService {
  String PREFIX = "bench-loop-cart/";

  /** Adds an item, and returns what the cart has now. */
  Future<Content> add(Item item);

  /** A cart in its partition. */
  final class Actor extends ServiceActor implements LoopCartService {
    private final Value<Content> content = declareValue("content", Content.class, new Content(Map.of()));

    @Override
    public Future<Content> add(Item item) {
      content.set(content.get().plus(item));
      return Future.succeededFuture(content.get());
    }
  }
}

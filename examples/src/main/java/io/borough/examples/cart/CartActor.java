package io.borough.examples.cart;

import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

// snippet: cart
/** A cart in its partition. */
public final class CartActor extends ServiceActor implements Cart {
  private static final int MAX_PRODUCTS = 100;

  private final Value<Content> content = declareValue("content", Content.class, new Content(Map.of()));
  private final Table<String, Order> orders = declareTable("orders", String.class, Order.class);

  @Override
  public Content add(Item item) {
    Map<String, Integer> items = new TreeMap<>(content.get().items());
    items.merge(item.product(), item.count(), Integer::sum);
    if (items.size() > MAX_PRODUCTS) {
      throw new HandlerException(409, "CART_FULL", "a cart has at most " + MAX_PRODUCTS + " products");
    }
    content.set(new Content(items));
    turn().setTimer("abandoned", Duration.ofDays(1), Cart.class, Cart::abandon); // replaces the last call's timer
    return content();
  }

  @Override
  public Content content() {
    return content.get();
  }

  @Override
  public Outcome checkOut(String orderId) {
    Order previous = orders.get(orderId).await();
    if (previous != null) {
      return previous; // asked for again
    } else if (content.get().items().isEmpty()) {
      return new Empty();
    }
    Order order = new Order(orderId, content.get().items());
    orders.put(orderId, order);
    content.delete();
    return order;
  }
  // end

  // snippet: timer
  @Override
  public void abandon() { // a day after the last item
    content.delete();
  }
  // end
}

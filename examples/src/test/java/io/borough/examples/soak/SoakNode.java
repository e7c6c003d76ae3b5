package io.borough.examples.soak;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Value;
import io.borough.examples.shop.HttpPayments;
import io.borough.examples.shop.Order;
import io.borough.examples.shop.OrderActor;
import io.borough.examples.shop.OrderSearch;
import io.borough.examples.shop.Payments;
import io.borough.examples.shop.SalesBoard;
import io.borough.examples.shop.Stock;
import io.borough.examples.shop.StockActor;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.cli.node.PreparedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.net.URI;
import java.time.Duration;

/** A node of the shop with its two views, and with carts. It keeps orders, carts and pictures for half a minute. */
public final class SoakNode {
  static final String PROVIDER = "PAYMENT_PROVIDER";
  static final Duration KEEP_FOR = Duration.ofSeconds(30);
  static final String TILL = "till/main";
  static final Buffer PICTURE = Buffer.buffer("picture");

  private SoakNode() {}

  /** A customer's cart. It tells the till when it opens, and when its timer has removed it. */
  public interface Cart {
    void fill(String content);

    @Internal
    void abandon();
  }

  /** Counts the messages of all carts. */
  public interface Till {
    @Internal
    void count(long opened, long reminded, long closed);

    @Shared
    Counts counts();
  }

  /** Each cart adds one to each of these counts. */
  public record Counts(long opened, long reminded, long closed) {}

  /** A cart in its partition, which may also have a blob. */
  public static final class CartActor extends ServiceActor implements Cart {
    private final Value<String> content = declareValue("content", String.class, "");

    @Override
    public void fill(String text) {
      content.set(text);
      turn().send(Till.class, TILL, till -> till.count(1, 0, 0));
      turn().sendAfter(KEEP_FOR.dividedBy(3), Till.class, TILL, till -> till.count(0, 1, 0));
      turn().setTimer("abandoned", KEEP_FOR, Cart.class, Cart::abandon);
    }

    @Override
    public void abandon() {
      content.delete();
      turn().deleteBlob(PICTURE);
      turn().send(Till.class, TILL, till -> till.count(0, 0, 1));
    }
  }

  /** The till in its partition. */
  public static final class TillActor extends ServiceActor implements Till {
    private final Value<Counts> counts = declareValue("counts", Counts.class, new Counts(0, 0, 0));

    @Override
    public void count(long opened, long reminded, long closed) {
      counts.update(sum -> new Counts(sum.opened() + opened, sum.reminded() + reminded, sum.closed() + closed));
    }

    @Override
    public Counts counts() {
      return counts.get();
    }
  }

  public static void main(String[] arguments) {
    PreparedNode.runDeploying(SoakNode::deploy, arguments);
  }

  private static Future<?> deploy(Borough node) {
    node.tasks(Payments.class, task -> new HttpPayments(URI.create(System.getenv(PROVIDER)), task.id()),
        new TaskOptions().setMaxAttempts(Integer.MAX_VALUE));
    new OrderSearch(node);
    new SalesBoard(node);
    return Future.all(node.deployService("order/*", Order.class, () -> new OrderActor(KEEP_FOR), new ActorOptions()),
        node.deployService("stock/*", Stock.class, StockActor::new, new ActorOptions()),
        node.deployService("cart/*", Cart.class, CartActor::new, new ActorOptions()),
        node.deployService("till/*", Till.class, TillActor::new, new ActorOptions()));
  }
}

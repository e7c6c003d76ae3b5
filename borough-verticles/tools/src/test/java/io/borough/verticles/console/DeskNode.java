package io.borough.verticles.console;

import io.borough.Internal;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.options.TaskOptions;
import io.borough.verticles.cli.node.PreparedNode;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.stream.IntStream;

/** A node with a service that leaves something to see in each part of a partition's page. */
public final class DeskNode {
  private DeskNode() {}

  /** The service of {@code desk/*}. */
  public interface Desk {
    Future<Long> add(long amount);

    @Shared
    Future<Long> total();

    /** Leaves a timer, a failing task, a delayed message and a dead letter, each with this text. */
    Future<Void> clutter(String text);

    Future<Void> refuse(String text);

    @Internal
    Future<Void> undo(String text);

    /** Stores an order with a status, and so many lines. */
    Future<Void> order(String status, int count);

    /** Has a timer send a message, which adds to the total. */
    Future<Void> remind();

    Future<Void> send();
  }

  /** A value whose last field lies far behind its beginning. */
  public record Order(long id, String note, String status) {}

  /** The key of a row. */
  public record Line(String product, int number) {}

  /** Serves a desk. */
  public static final class DeskActor extends ServiceActor implements Desk {
    private final Value<Long> total = declareValue("total", Long.class, 0L);
    private final Value<Order> order = declareValue("order", Order.class, new Order(0, "", ""));
    private final Table<Line, Integer> lines = declareTable("lines", Line.class, Integer.class);

    @Override
    public Future<Long> add(long amount) {
      total.set(total.get() + amount);
      return total();
    }

    @Override
    public Future<Long> total() {
      return Future.succeededFuture(total.get());
    }

    @Override
    public Future<Void> clutter(String text) {
      turn().setTimer(text, Duration.ofDays(1), Desk.class, me -> me.add(1));
      turn().startTask(text, "fail", Payload.of(text));
      turn().sendAfter(Duration.ofDays(1), Desk.class, "desk/" + text, other -> other.refuse(text));
      turn().send(Desk.class, "desk/" + text + "!", other -> other.refuse(text))
          .onRefusal(Desk.class, me -> me.undo(text));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> undo(String text) {
      return refuse(text);
    }

    @Override
    public Future<Void> refuse(String text) {
      throw new HandlerException(409, "REFUSED", text);
    }

    @Override
    public Future<Void> order(String status, int count) {
      order.set(new Order(9_007_199_254_740_993L, "Leave it at the door. ".repeat(20), status));
      IntStream.range(0, count).forEach(number -> lines.put(new Line("tea", number), number));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> remind() {
      turn().setTimer("reminder", Duration.ZERO, Desk.class, Desk::send);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> send() {
      turn().send(Desk.class, turn().partition(), me -> me.add(1));
      return add(1).mapEmpty();
    }
  }

  public static void main(String[] arguments) {
    PreparedNode.run(node ->
        node.task("fail", new TaskOptions(), task -> Future.failedFuture(task.payload().<String>body())), arguments);
  }
}

package io.borough.examples.tickets;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.borough.Borough;
import io.borough.Internal;
import io.borough.MethodName;
import io.borough.Migration;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.TaskResult;
import io.borough.Value;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.error.HandlerException;
import io.borough.examples.tickets.FirstShop.Debit;
import io.borough.examples.tickets.FirstShop.Status;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/**
 * The release after {@link FirstShop}. It renames a field, a method and the task, and gives points for tickets: a new
 * field of the ticket, a new method of the wallet, and another form of its balance.
 */
public record SecondShop(Payments payments) implements Shop {
  static final long WELCOME_POINTS = 100;

  @Override
  public Future<?> deploy(Borough node) {
    node.task("payOrganizer", new TaskOptions().setStoredName("payout"),
        task -> payments.charge(task.id(), Long.parseLong(task.payload().body())).map(Payload::of));
    node.view("my-tickets", 2, "order/*", ViewFunction.ofValue("ticket", Ticket.class,
        (partition, ticket) -> List.of(ViewRow.of(ticket.buyer(), ticket.status() + " +" + ticket.points()))));
    // snippet: evolve-version
    return Future.all(
        node.deployService("order/*", Order.class, OrderActor::new, new ActorOptions().setVersion(1)),
        node.deployService("wallet/*", Wallet.class, WalletActor::new, new ActorOptions().setVersion(1)));
    // end
  }

  // snippet: evolve-names
  /** What an order stores. */
  public record Ticket(String buyer, long seat, @JsonProperty("cents") long priceCents, Status status, long points) {}

  /** The purchase of one seat. */
  public interface Order {
    @MethodName("lapse")
    Future<Void> expire();
    // end

    Future<Void> hold(String buyer, long seat, long price, Duration time);

    Future<Void> pay(Duration delay);

    Future<Void> debited();

    @Internal
    Future<Void> noFunds();

    Future<Boolean> admit();

    @Shared
    Future<Ticket> ticket();
  }

  /** What a wallet stores. */
  public record Funds(long cents, long points) {}

  /** A buyer's money and points. */
  public interface Wallet extends FirstShop.Wallet {
    Future<Void> reward(long earned);

    @Shared
    Future<Long> points();
  }

  static final class OrderActor extends ServiceActor implements Order {
    private final Value<Ticket> ticket = declareValue("ticket", Ticket.class, null);

    @Override
    public Future<Void> hold(String buyer, long seat, long price, Duration time) {
      ticket.set(new Ticket(buyer, seat, price, Status.HELD, 0));
      turn().setTimer("hold", time, Order.class, Order::expire);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> expire() {
      return become(Status.LAPSED);
    }

    @Override
    public Future<Void> pay(Duration delay) {
      Ticket held = ticket.get();
      if (held.status() != Status.HELD) {
        throw new HandlerException(409, "NOT_HELD", "the ticket is " + held.status());
      }
      Debit request = new Debit(held.seat(), held.priceCents());
      turn().cancelTimer("hold").sendAfter(delay, Wallet.class, "wallet/" + held.buyer(), to -> to.debit(request))
          .onRefusal(Order.class, Order::noFunds);
      return become(Status.PAYING);
    }

    @Override
    public Future<Void> debited() {
      Ticket paid = ticket.update(
          was -> new Ticket(was.buyer(), was.seat(), was.priceCents(), was.status(), was.priceCents() / 100));
      turn().send(Wallet.class, turn().sender(), wallet -> wallet.reward(paid.points()));
      turn().startTask("payment", "payOrganizer", Payload.of(Long.toString(paid.priceCents())));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> noFunds() {
      return become(Status.CANCELLED);
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      return result.succeeded() ? become(Status.PAID) : Future.failedFuture(result.failure());
    }

    @Override
    public Future<Boolean> admit() {
      return ticket.get().status() == Status.PAID ? become(Status.USED).map(true) : Future.succeededFuture(false);
    }

    @Override
    public Future<Ticket> ticket() {
      return Future.succeededFuture(ticket.get());
    }

    private Future<Void> become(Status status) {
      ticket.update(was -> new Ticket(was.buyer(), was.seat(), was.priceCents(), status, was.points()));
      return Future.succeededFuture();
    }
  }

  static final class WalletActor extends ServiceActor implements Wallet {
    private final Table<Long, Long> seats = declareTable("seats", Long.class, Long.class);
    // snippet: evolve-migrate
    private final Value<Funds> balance = declareValue("balance", Funds.class, new Funds(0, 0));

    @Override
    protected Future<Boolean> migrateState(Migration migration) { // from version 0, whose balance is a number
      return migration.takeValue("balance", Long.class, cents -> balance.set(new Funds(cents, WELCOME_POINTS)));
    }
    // end

    @Override
    public Future<Void> deposit(long sum) {
      balance.update(was -> new Funds(was.cents() + sum, was.points()));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> debit(Debit request) {
      if (balance.get().cents() < request.amount()) {
        throw new HandlerException(402, "NO_FUNDS", "the balance is " + balance.get().cents());
      }
      seats.put(request.seat(), request.amount());
      turn().send(Order.class, turn().sender(), Order::debited);
      return deposit(-request.amount());
    }

    @Override
    public Future<Void> reward(long earned) {
      balance.update(was -> new Funds(was.cents(), was.points() + earned));
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> balance() {
      return Future.succeededFuture(balance.get().cents());
    }

    @Override
    public Future<Long> points() {
      return Future.succeededFuture(balance.get().points());
    }

    @Override
    public Future<Long> paidFor(long seat) {
      return seats.get(seat);
    }
  }
}

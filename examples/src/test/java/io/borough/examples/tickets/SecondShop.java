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
    void expire();
    // end

    void hold(String buyer, long seat, long price, Duration time);

    void pay(Duration delay);

    void debited();

    @Internal
    void noFunds();

    boolean admit();

    @Shared
    Ticket ticket();
  }

  /** What a wallet stores. */
  public record Funds(long cents, long points) {}

  /** A buyer's money and points. */
  public interface Wallet extends FirstShop.Wallet {
    void reward(long earned);

    @Shared
    long points();
  }

  static final class OrderActor extends ServiceActor implements Order {
    private final Value<Ticket> ticket = declareValue("ticket", Ticket.class, null);

    @Override
    public void hold(String buyer, long seat, long price, Duration time) {
      ticket.set(new Ticket(buyer, seat, price, Status.HELD, 0));
      turn().setTimer("hold", time, Order.class, Order::expire);
    }

    @Override
    public void expire() {
      become(Status.LAPSED);
    }

    @Override
    public void pay(Duration delay) {
      Ticket held = ticket.get();
      if (held.status() != Status.HELD) {
        throw new HandlerException(409, "NOT_HELD", "the ticket is " + held.status());
      }
      Debit request = new Debit(held.seat(), held.priceCents());
      turn().cancelTimer("hold").sendAfter(delay, Wallet.class, "wallet/" + held.buyer(), to -> to.debit(request))
          .onRefusal(Order.class, Order::noFunds);
      become(Status.PAYING);
    }

    @Override
    public void debited() {
      Ticket paid = ticket.update(
          was -> new Ticket(was.buyer(), was.seat(), was.priceCents(), was.status(), was.priceCents() / 100));
      turn().send(Wallet.class, turn().sender(), wallet -> wallet.reward(paid.points()));
      turn().startTask("payment", "payOrganizer", Payload.of(Long.toString(paid.priceCents())));
    }

    @Override
    public void noFunds() {
      become(Status.CANCELLED);
    }

    @Override
    protected Future<Void> taskEnded(TaskResult result) {
      if (!result.succeeded()) {
        return Future.failedFuture(result.failure());
      }
      become(Status.PAID);
      return Future.succeededFuture();
    }

    @Override
    public boolean admit() {
      boolean isValid = ticket.get().status() == Status.PAID;
      if (isValid) {
        become(Status.USED);
      }
      return isValid;
    }

    @Override
    public Ticket ticket() {
      return ticket.get();
    }

    private void become(Status status) {
      ticket.update(was -> new Ticket(was.buyer(), was.seat(), was.priceCents(), status, was.points()));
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
    public void deposit(long sum) {
      balance.update(was -> new Funds(was.cents() + sum, was.points()));
    }

    @Override
    public void debit(Debit request) {
      if (balance.get().cents() < request.amount()) {
        throw new HandlerException(402, "NO_FUNDS", "the balance is " + balance.get().cents());
      }
      seats.put(request.seat(), request.amount());
      turn().send(Order.class, turn().sender(), Order::debited);
      deposit(-request.amount());
    }

    @Override
    public void reward(long earned) {
      balance.update(was -> new Funds(was.cents(), was.points() + earned));
    }

    @Override
    public long balance() {
      return balance.get().cents();
    }

    @Override
    public long points() {
      return balance.get().points();
    }

    @Override
    public Long paidFor(long seat) {
      return seats.get(seat).await();
    }
  }
}

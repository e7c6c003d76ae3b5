package io.borough.examples.tickets;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.TaskResult;
import io.borough.Value;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** A ticket shop's first release. An order holds a seat, debits a wallet, and pays the organizer by a task. */
public record FirstShop(Payments payments) implements Shop {
  @Override
  public Future<?> deploy(Borough node) {
    registerPayouts(node);
    declareView(node, 1);
    return Future.all(
        node.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()),
        node.deployService("wallet/*", Wallet.class, WalletActor::new, new ActorOptions()));
  }

  void registerPayouts(Borough node) {
    node.task("payout", new TaskOptions(),
        task -> payments.charge(task.id(), Long.parseLong(task.payload().body())).map(Payload::of));
  }

  static void declareView(Borough node, int version) {
    node.view("my-tickets", version, "order/*", ViewFunction.ofValue("ticket", Ticket.class,
        (partition, ticket) -> List.of(ViewRow.of(ticket.buyer(), ticket.status().name()))));
  }

  /** The steps of an order. */
  public enum Status { HELD, PAYING, PAID, USED, CANCELLED, LAPSED }

  /** What an order stores. */
  public record Ticket(String buyer, long seat, long cents, Status status) {}

  /** What an order asks of a wallet. */
  public record Debit(long seat, long amount) {}

  /** The purchase of one seat. */
  public interface Order {
    void hold(String buyer, long seat, long price, Duration time);

    void lapse();

    void pay(Duration delay);

    void debited();

    @Internal
    void noFunds();

    /** Uses the ticket, and returns whether it was valid. */
    boolean admit();

    @Shared
    Ticket ticket();
  }

  /** A buyer's money. */
  public interface Wallet {
    void deposit(long sum);

    void debit(Debit request);

    @Shared
    long balance();

    /** Returns what was paid for a seat, or null. */
    @Shared
    Long paidFor(long seat);
  }

  static class OrderActor extends ServiceActor implements Order {
    final Value<Ticket> ticket = declareValue("ticket", Ticket.class, null);

    @Override
    public void hold(String buyer, long seat, long price, Duration time) {
      ticket.set(new Ticket(buyer, seat, price, Status.HELD));
      turn().setTimer("hold", time, Order.class, order -> order.lapse());
    }

    @Override
    public void lapse() {
      become(Status.LAPSED);
    }

    @Override
    public void pay(Duration delay) {
      Ticket held = ticket.get();
      if (held.status() != Status.HELD) {
        throw new HandlerException(409, "NOT_HELD", "the ticket is " + held.status());
      }
      Debit request = new Debit(held.seat(), held.cents());
      turn().cancelTimer("hold").sendAfter(delay, Wallet.class, "wallet/" + held.buyer(), to -> to.debit(request))
          .onRefusal(Order.class, Order::noFunds);
      become(Status.PAYING);
    }

    @Override
    public void debited() {
      turn().startTask("payment", "payout", Payload.of(Long.toString(ticket.get().cents())));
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
      ticket.update(was -> new Ticket(was.buyer(), was.seat(), was.cents(), status));
    }
  }

  static class WalletActor extends ServiceActor implements Wallet {
    final Value<Long> balance = declareValue("balance", Long.class, 0L);
    private final Table<Long, Long> seats = declareTable("seats", Long.class, Long.class);

    @Override
    public void deposit(long sum) {
      balance.update(was -> was + sum);
    }

    @Override
    public void debit(Debit request) {
      if (balance.get() < request.amount()) {
        throw new HandlerException(402, "NO_FUNDS", "the balance is " + balance.get());
      }
      seats.put(request.seat(), request.amount());
      turn().send(Order.class, turn().sender(), Order::debited);
      deposit(-request.amount());
    }

    @Override
    public long balance() {
      return balance.get();
    }

    @Override
    public Long paidFor(long seat) {
      return seats.get(seat).await();
    }
  }
}

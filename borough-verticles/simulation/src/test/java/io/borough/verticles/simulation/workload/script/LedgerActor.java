package io.borough.verticles.simulation.workload.script;

import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.LongSupplier;

/** Keeps a journal of the scripts' calls. It has no defence of its own against repeated ones. */
final class LedgerActor extends ServiceActor implements Ledger {
  static final String PREFIX = "script-ledger/";
  static final List<String> ALL = List.of(PREFIX + "a", PREFIX + "b");

  private final Table<Long, Line> journal = declareTable("journal", Long.class, Line.class);
  private final Users users;
  private final LongSupplier ticks;

  LedgerActor(Users users, LongSupplier ticks) {
    this.users = users;
    this.ticks = ticks;
  }

  @Override
  public Future<Integer> book(Booking booking, String token) {
    int receipt = booking.receipt();
    return note(booking, false).map(receipt);
  }

  @Override
  public Future<Void> reverse(Booking booking, int receipt) {
    booking.checkReceipt(receipt);
    return note(booking, true);
  }

  private Future<Void> note(Booking booking, boolean reverses) {
    long tick = ticks.getAsLong();
    journal.put(tick, new Line(tick, booking, reverses));
    return users.perhapsLater(Future.succeededFuture());
  }

  @Override
  public Future<Page<Long, Line>> journal(String cursor) {
    return journal.page(cursor, 1_000);
  }
}

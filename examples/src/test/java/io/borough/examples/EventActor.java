package io.borough.examples;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.vertx.core.Future;

/** The seats of an event, which the guides of state and of feeds show. */
public final class EventActor extends ServiceActor implements Event {
  // snippet: seats-declaration
  static final TableDeclaration<Long, Seat> SEATS = TableDeclaration.of("seats", Long.class, Seat.class);

  private final Table<Long, Seat> seats = declareTable(SEATS);
  // end

  static Future<String> deploy(Borough borough) {
    return borough.deployService("event/*", Event.class, EventActor::new);
  }

  @Override
  public void hold(long seat) {
    seats.put(seat, Seat.HELD);
  }

  @Override
  public void free(long first, long last) {
    seats.from(first).through(last).clear();
  }
}

package io.borough.verticles.simulation.workload.script;

import io.borough.Task;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Books outside the cluster, which no fault or restore touches. They remove duplicates by the task's id alone. */
final class OutsideBooks {
  private final Map<String, Line> linesById = new LinkedHashMap<>();
  private final Users users;
  private final LongSupplier ticks;

  OutsideBooks(Users users, LongSupplier ticks) {
    this.users = users;
    this.ticks = ticks;
  }

  Books attempt(Task task) {
    return new Books() {
      @Override
      public Future<Integer> book(Booking booking, String token) {
        int receipt = booking.receipt();
        return note(task, booking, false).map(receipt);
      }

      @Override
      public Future<Void> reverse(Booking booking, int receipt) {
        booking.checkReceipt(receipt);
        return note(task, booking, true);
      }
    };
  }

  private Future<Void> note(Task task, Booking booking, boolean reverses) {
    linesById.putIfAbsent(task.id(), new Line(ticks.getAsLong(), booking, reverses));
    boolean losesReply = task.attempt() == 1 && users.random().nextInt(6) == 0;
    return users.perhapsLater(losesReply ? Future.failedFuture("the reply is lost") : Future.succeededFuture());
  }

  Collection<Line> journal() {
    return linesById.values();
  }
}

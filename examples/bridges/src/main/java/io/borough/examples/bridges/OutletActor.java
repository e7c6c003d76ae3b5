package io.borough.examples.bridges;

import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.vertx.core.Future;

/** An outlet. It has one task while events wait, and they wait in a table, so that no limit of tasks is reached. */
public final class OutletActor extends ServiceActor implements Outlet {
  private static final int PAGE_ROWS = 50; // an event has at most 64 KiB, and a page 4 MiB

  private final Value<Long> first = declareValue("first", Long.class, 0L); // the number of the oldest waiting event
  private final Value<Long> next = declareValue("next", Long.class, 0L);
  private final Table<Long, Event> events = declareTable("events", Long.class, Event.class);
  private final Table<Long, Event> tooLarge = declareTable("tooLarge", Long.class, Event.class);

  @Override
  public void append(String json) {
    long number = next.get();
    events.put(number, new Event(turn().id(), turn().sender(), json));
    next.set(number + 1);
    if (number == first.get()) { // otherwise the task is open
      resume();
    }
  }

  @Override
  public void resume() {
    if (first.get() < next.get()) {
      turn().callTask("publish", Publisher.class, Publisher::publish)
          .onSuccess(Outlet.class, Outlet::published)
          .onFailure(Outlet.class, Outlet::failed);
    }
  }

  @Override
  public void failed() {
    resume();
  }

  @Override
  public Future<Void> published(Published result) {
    return Future.all(result.tooLarge().stream().map(this::setAside).toList()).map(kept -> {
      events.from(first.get()).before(result.next()).clear();
      first.set(result.next());
      resume();
      return null;
    });
  }

  @Override
  public Future<Page<Long, Event>> waiting() {
    return events.from(first.get()).page(PAGE_ROWS);
  }

  @Override
  public Future<Page<Long, Event>> tooLarge(String cursor, int limit) {
    return tooLarge.page(cursor, limit);
  }

  private Future<Void> setAside(long number) {
    return events.get(number).map(event -> {
      tooLarge.put(number, event);
      return null;
    });
  }
}

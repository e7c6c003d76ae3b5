package io.borough.verticles.simulation.workload.actor;

import io.borough.Borough;
import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Value;
import io.borough.options.ActorOptions;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * Actors count in a declared value, which their nodes cache, and some turns last longer than an election. Their
 * calls pass the checks of {@link Increments}.
 */
public final class Counts implements Workload {

  private final Increments increments = new Increments();

  /** A count, and the id of the increment that has reached it. */
  public record Tally(int count, String id) {}

  /** The service. */
  public interface Counter {

    /** Returns the tally that the increment has replaced. */
    Future<Tally> increment(long id, long sleepMs);

    @Shared
    Future<Tally> get();

    /** Returns the ids of all increments, in their order. */
    @Shared
    Future<List<Long>> increments();
  }

  private static final class Actor extends ServiceActor implements Counter {

    private final Value<Tally> tally = declareValue("tally", Tally.class, new Tally(0, null));
    private final Table<Integer, Long> ids = declareTable("ids", Integer.class, Long.class);

    @Override
    public Future<Tally> increment(long id, long sleepMs) {
      Tally before = tally.get();
      tally.set(new Tally(before.count() + 1, Long.toString(id)));
      ids.put(before.count(), id);
      return sleepMs == 0 ? Future.succeededFuture(before) : Vertx.currentContext().owner().timer(sleepMs).map(before);
    }

    @Override
    public Future<Tally> get() {
      return Future.succeededFuture(tally.get());
    }

    @Override
    public Future<List<Long>> increments() {
      return ids.page(null, 1_000).map(Page::values);
    }
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return node.deployService("count/*", Counter.class, Actor::new, new ActorOptions().setIdleMs(1_000));
  }

  @Override
  public void start(Users users) {
    users.repeat("increment", 120, (node, id) -> {
      String name = "count/" + increments.choose(users);
      long sleepMs = users.random().nextInt(20) == 0 ? users.random().nextInt(3_000) : 0;
      return increments.increment(name, id,
          () -> node.service(Counter.class, name, users.deadline()).increment(id, sleepMs));
    });
    users.repeat("count", 100, (node, id) -> {
      String name = "count/" + increments.choose(users);
      return increments.read(name, node.service(Counter.class, name)::get);
    });
  }

  @Override
  public String verify(Users users) {
    return increments.verify(name -> users.await(node -> node.service(Counter.class, name).increments()));
  }
}

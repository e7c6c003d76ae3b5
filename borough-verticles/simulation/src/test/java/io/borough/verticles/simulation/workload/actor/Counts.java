package io.borough.verticles.simulation.workload.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Page;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Value;
import io.borough.options.ActorOptions;
import io.borough.verticles.kit.history.History;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Operation;
import io.borough.verticles.kit.history.Operation.Kind;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Actors count in a declared value, which their nodes cache, and some turns last longer than an election. Each
 * increment takes effect once and gets its own count as the reply, and increments and reads are linearizable.
 */
public final class Counts implements Workload {

  private static final int COUNTERS = 3;

  private final Outcomes outcomes = new Outcomes();
  private final History history = new History(); // a count is named by the id of the increment that has reached it
  private final Map<Long, Tally> replies = new TreeMap<>();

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
      String name = choose(users);
      long sleepMs = users.random().nextInt(20) == 0 ? users.random().nextInt(3_000) : 0;
      return history.write(name, Kind.PUT, null, Long.toString(id), () ->
          outcomes.note(id, node.service(Counter.class, name, users.deadline()).increment(id, sleepMs))
              .map(before -> replies.put(id, before)).map(true)).map(done -> name + " had " + replies.get(id));
    });
    users.repeat("count", 100, (node, id) -> {
      String name = choose(users);
      return history.read(name, node.service(Counter.class, name)::get, Tally::id).map(seen -> name + " has " + seen);
    });
  }

  /** Moves on to new counters, so that the increments of each fit into one page. */
  private String choose(Users users) {
    return "count/" + (replies.size() / 200 + users.random().nextInt(COUNTERS));
  }

  @Override
  public String verify(Users users) {
    List<Long> found = new ArrayList<>();
    Map<Long, Tally> replaced = new HashMap<>();
    history.operations().stream().map(Operation::key).distinct().forEach(name -> {
      Tally tally = new Tally(0, null);
      for (long id : users.await(node -> node.service(Counter.class, name).increments())) {
        found.add(id);
        replaced.put(id, tally);
        tally = new Tally(tally.count() + 1, Long.toString(id));
      }
    });
    outcomes.check("increments", found);
    replies.forEach((id, reply) -> assertThat(reply).as("the reply to increment %d", id).isEqualTo(replaced.get(id)));
    Linearizability.require(history.operations().stream().flatMap(each -> each.kind() == Kind.READ ? Stream.of(each)
        : Stream.ofNullable(replaced.get(Long.valueOf(each.value()))).map(before -> new Operation(each.key(),
            Kind.COMPARE, before.id(), each.value(), true, each.invoked(), each.returned()))).toList());
    return found.size() + " increments among " + history.operations().size() + " operations";
  }
}

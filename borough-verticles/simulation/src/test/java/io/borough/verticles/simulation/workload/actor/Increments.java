package io.borough.verticles.simulation.workload.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.kit.history.History;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Operation;
import io.borough.verticles.kit.history.Operation.Kind;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.actor.Counts.Tally;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The calls of some counters. Each increment must take effect once and get the tally that it has replaced as the reply,
 * and increments and reads must be linearizable.
 */
final class Increments {

  private static final int COUNTERS = 3;

  private final Outcomes outcomes = new Outcomes();
  private final History history = new History(); // a count is named by the id of the increment that has reached it
  private final Map<Long, Tally> replies = new TreeMap<>();

  /** Returns a counter's number. It moves on to new counters, so that the increments of each fit into one page. */
  int choose(Users users) {
    return replies.size() / 200 + users.random().nextInt(COUNTERS);
  }

  Future<String> increment(String name, long id, Supplier<Future<Tally>> call) {
    return history.write(name, Kind.PUT, null, Long.toString(id), () ->
        outcomes.note(id, call.get()).map(before -> replies.put(id, before)).map(true))
        .map(done -> name + " had " + replies.get(id));
  }

  Future<String> read(String name, Supplier<Future<Tally>> call) {
    return history.read(name, call, Tally::id).map(seen -> name + " has " + seen);
  }

  /** Checks the calls against the ids that each counter has stored, in their order. */
  String verify(Function<String, List<Long>> stored) {
    List<Long> found = new ArrayList<>();
    Map<Long, Tally> replaced = new HashMap<>();
    history.operations().stream().map(Operation::key).distinct().forEach(name -> {
      Tally tally = new Tally(0, null);
      for (long id : stored.apply(name)) {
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

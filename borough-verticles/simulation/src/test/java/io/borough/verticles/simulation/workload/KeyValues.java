package io.borough.verticles.simulation.workload;

import io.borough.Borough;
import io.borough.options.ActorOptions;
import io.borough.verticles.kit.history.History;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Register;
import io.borough.verticles.kit.history.RegisterActor;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Random;
import java.util.stream.IntStream;

/** Keys are read, put, compared and deleted, directly and by an actor's memory. Their history is linearizable. */
final class KeyValues implements Workload {

  private static final int PARTITIONS = 5;
  private static final int HOT_KEYS = 4;
  private static final int USES = 40; // of one key: few enough for the checker, although many have no answer

  private final History history = new History();
  private int calls;

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return node.deployActor("keys/*", RegisterActor::new, new ActorOptions());
  }

  @Override
  public void start(Users users) {
    Random random = users.random();
    users.repeat("key", 60, (node, id) -> {
      Register register = register(node, calls++ / USES + random.nextInt(HOT_KEYS));
      return (random.nextInt(3) == 0 ? register.useByActor(random, "v" + id) : register.useDirectly(random, "v" + id))
          .map(answer -> register.key() + " of " + register.partition() + " answers " + answer);
    });
  }

  private Register register(Borough node, int key) {
    return new Register(node, "keys/" + key % PARTITIONS, "k" + key, history);
  }

  @Override
  public String verify(Users users) {
    IntStream.range(0, calls / USES + HOT_KEYS).forEach(key -> users.await(node -> register(node, key).read()));
    Linearizability.require(history.operations());
    return history.operations().size() + " operations on keys, " + history.unknown() + " without an answer";
  }
}

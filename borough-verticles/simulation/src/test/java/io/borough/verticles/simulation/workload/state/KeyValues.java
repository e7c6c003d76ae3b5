package io.borough.verticles.simulation.workload.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.verticles.kit.history.History;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Register;
import io.borough.verticles.kit.history.RegisterActor;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Keys are read, put, compared and deleted, directly and by an actor's memory. Their history is linearizable. A drop
 * leaves no entry, also for the conditions of the next write.
 */
public final class KeyValues implements Workload {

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
    users.repeat("drop", 1_500, (node, id) -> drop(node.partition("dropped/" + id)));
  }

  /** Drops a partition beside a write that expects its entry. The calls often share an entry of the log. */
  private static Future<String> drop(Partition partition) {
    Buffer key = Buffer.buffer("k");
    return partition.put(key, key).compose(revision -> {
      Future<Long> dropped = partition.drop();
      Future<Long> compared = partition.compareAndPut(key, key, revision).recover(cause ->
          Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH ? Future.succeededFuture(0L)
              : Future.failedFuture(cause));
      return Future.all(dropped, compared).compose(both -> partition.list(new ScanOptions())).map(left -> {
        assertThat(compared.result()).as("the revision of a write that expects a dropped entry")
            .isLessThan(dropped.result());
        assertThat(left).as("the entries of %s", partition.name()).isEmpty();
        return partition.name();
      });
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

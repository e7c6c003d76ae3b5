package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Entries have a time to live. None is removed early, none returns after a reader has missed it, and all expire. */
final class Expiries implements Workload {

  private static final int PARTITIONS = 3;

  private final List<Put> acknowledged = new ArrayList<>();
  private final Set<Put> missed = new HashSet<>();

  private record Put(long id, long begunMs, long ttlMs) {

    Buffer key() {
      return Buffer.buffer("k" + id);
    }
  }

  @Override
  public void start(Users users) {
    users.repeat("expiring put", 300, (node, id) -> {
      Put put = new Put(id, users.nowMs(), 1 + users.random().nextInt(3_000));
      return partition(node, id).put(put.key(), put.key(), Duration.ofMillis(put.ttlMs()))
          .map(revision -> acknowledged.add(put)).map(put);
    });
    users.repeat("expiring get", 100, (node, id) ->
        acknowledged.isEmpty() ? Future.succeededFuture() : get(users, node, users.recent(acknowledged)));
  }

  private Future<String> get(Users users, Borough node, Put put) {
    boolean wasMissed = missed.contains(put);
    return partition(node, put.id()).get(put.key()).map(value -> {
      if (value != null) {
        assertThat(wasMissed).as("%s has returned", put).isFalse();
        return put.id() + " is present";
      }
      missed.add(put);
      assertThat(users.nowMs() - put.begunMs()).as("the life of %s", put)
          .isGreaterThanOrEqualTo(put.ttlMs() * 99 / 100);
      return put.id() + " has expired";
    });
  }

  private static Partition partition(Borough node, long id) {
    return node.partition("brief/" + id % PARTITIONS);
  }

  @Override
  public String verify(Users users) {
    IntStream.range(0, PARTITIONS).forEach(number -> users.eventually(() ->
        assertThat(users.await(node -> partition(node, number).list(new ScanOptions())).stream())
            .as("the entries that do not expire").isEmpty()));
    return acknowledged.size() + " expiring entries, " + missed.size() + " seen to be gone";
  }
}

package io.borough.verticles.simulation.workload.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Entries have a time to live, which a second write may begin, change or end. None is removed early, none returns after
 * a reader has missed it, not even from an actor's cache, and all expire. Without faults they expire promptly.
 */
public final class Expiries implements Workload {
  private static final int PARTITIONS = 3; // only turns write to the first, so that its actor stays
  private static final long PERMANENT = 0;
  private static final int PROMPT_MS = 130; // the pause after another removal, and an entry of the log

  private final List<Put> acknowledged = new ArrayList<>();
  private final Set<Put> missed = new HashSet<>();
  private final Set<Buffer> mayStay = new HashSet<>();

  /** The last write of a key. */
  private record Put(long id, long begunMs, long ttlMs) {
    Buffer key() {
      return Buffer.buffer("k" + id);
    }
  }

  /** Writes and reads the key that a request names. */
  private static final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      Buffer key = turn.payload().body();
      long ttlMs = Long.parseLong(turn.payload().headers().get("ttl"));
      if (ttlMs == PERMANENT) {
        turn.put(key, key);
      } else {
        turn.put(key, key, Duration.ofMillis(ttlMs));
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return read.get(read.payload().body()).map(Payload::of);
    }
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return node.deployActor("brief/*", Actor::new, new ActorOptions());
  }

  @Override
  public void start(Users users) {
    users.repeat("expiring put", 300, (node, id) ->
        (users.random().nextBoolean() ? put(users, node, id) : Future.succeededFuture())
            .compose(first -> put(users, node, id)).onSuccess(last -> {
              acknowledged.add(last);
              if (last.ttlMs() != PERMANENT) {
                mayStay.remove(last.key());
              }
            }));
    users.repeat("expiring get", 100, (node, id) -> acknowledged.isEmpty() ? Future.succeededFuture()
        : get(users, node, users.recent(acknowledged)), ErrorCode.TURN_FAILED);
  }

  private Future<Put> put(Users users, Borough node, long id) {
    Random random = users.random();
    Put put = new Put(id, users.nowMs(), random.nextInt(4) == 0 ? PERMANENT : 1 + random.nextInt(2_000));
    Partition partition = partition(node, id);
    if (put.ttlMs() == PERMANENT) {
      mayStay.add(put.key());
    }
    if (id % PARTITIONS == 0) {
      RequestOptions options = new RequestOptions().addHeader("ttl", Long.toString(put.ttlMs()));
      return node.request(partition.name(), Payload.of(put.key()), options).map(put);
    }
    WriteBatch batch = partition.batch();
    switch (random.nextInt(8)) {
      case 0 -> batch.clear(KeyRange.all().gte(put.key()).lte(put.key()));
      case 1 -> batch.delete(put.key());
      case 2 -> batch.put(put.key(), put.key(), Duration.ofMillis(1));
      case 3 -> IntStream.range(0, 12) // a backlog
          .forEach(each -> batch.put(put.key().appendString("/" + each), put.key(), Duration.ofMillis(1)));
      default -> { }
    }
    return (put.ttlMs() == PERMANENT ? batch.put(put.key(), put.key())
        : batch.put(put.key(), put.key(), Duration.ofMillis(put.ttlMs()))).write().map(put);
  }

  private Future<String> get(Users users, Borough node, Put put) {
    boolean wasMissed = missed.contains(put);
    Partition partition = partition(node, put.id());
    Future<Buffer> read = users.random().nextBoolean() ? partition.get(put.key())
        : node.request(partition.name(), Payload.of(put.key()), new RequestOptions().setRead(true)).map(Payload::body);
    return read.map(value -> {
      if (value != null) {
        assertThat(wasMissed).as("%s has returned", put).isFalse();
        return put.id() + " is present";
      }
      missed.add(put);
      assertThat(users.nowMs() - put.begunMs()).as("the life of %s", put)
          .isGreaterThanOrEqualTo(put.ttlMs() == PERMANENT ? Long.MAX_VALUE : put.ttlMs() * 99 / 100);
      return put.id() + " has expired";
    });
  }

  private static Partition partition(Borough node, long id) {
    return node.partition("brief/" + id % PARTITIONS);
  }

  @Override
  public String verify(Users users) {
    users.eventually(() -> assertThat(keys(users)).as("the entries that do not expire").isSubsetOf(mayStay));
    assertThat(keys(users)).as("the permanent entries")
        .containsAll(acknowledged.stream().filter(put -> put.ttlMs() == PERMANENT).map(Put::key).toList());
    assertThat(IntStream.range(0, 6).anyMatch(attempt -> isPrompt(users))).as("a prompt expiry").isTrue();
    return acknowledged.size() + " entries, " + missed.size() + " seen to be gone";
  }

  private static List<Buffer> keys(Users users) {
    return IntStream.range(0, PARTITIONS).boxed()
        .flatMap(number -> users.await(node -> partition(node, number).list(new ScanOptions())).stream())
        .map(Entry::key).toList();
  }

  /** Returns whether an entry is gone just after its time. A leader that moves may delay one attempt. */
  private static boolean isPrompt(Users users) {
    Buffer key = Buffer.buffer("prompt");
    int ttlMs = users.random().nextInt(300, 600);
    users.await(node -> partition(node, 1).put(key, key, Duration.ofMillis(ttlMs)));
    users.cluster().runFor(Duration.ofMillis(ttlMs + PROMPT_MS));
    return users.await(node -> partition(node, 1).get(key)) == null;
  }
}

package io.borough.verticles.simulation.workload.actor;

import static io.borough.verticles.simulation.workload.actor.WatchedActors.GET;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.set;
import static io.borough.verticles.simulation.workload.actor.WatchedActors.slow;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.KeyRange;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.impl.node.AbstractNode;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.actor.ActorDrill.Held;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Bursts of direct writes fill a shard's queue, wait behind turns, and outlast their deadlines. Each takes effect once
 * if it is acknowledged, and never if it is refused. A full queue refuses the partition that has most of it. An actor's
 * cache returns its memory.
 */
public final class Floods implements Workload {
  private static final int PARTITIONS = 6;
  private static final int BURST = 24; // more than the smallest queue holds
  private static final String WRITTEN = "written";

  private final Outcomes outcomes = new Outcomes();
  private WatchedActors actors;
  private int maxQueued;
  private long ids;

  @Override
  public void prepare(Users users) {
    actors = new WatchedActors(users, "flood/", new ActorOptions());
  }

  @Override
  public void configure(BoroughOptions options) {
    maxQueued = options.getRaft().getMaxQueuedCommands();
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return actors.deploy(node, vertx);
  }

  @Override
  public void start(Users users) {
    Random random = users.random();
    users.repeat("flood", 1_500, (node, id) -> {
      int busy = random.nextInt(PARTITIONS);
      if (random.nextBoolean()) {
        actors.ask(node, "flood/" + busy, users.deadline(), slow(random.nextInt(600), set("turn " + id)));
      }
      return Vertx.currentContext().owner().timer(random.nextInt(1, 10)).compose(later -> {
        List<Future<Long>> burst = IntStream.range(0, BURST + PARTITIONS).mapToObj(each -> {
          String partition = "flood/" + (each < BURST ? busy : random.nextInt(PARTITIONS));
          long write = ++ids;
          return outcomes.note(write, create(node, partition, "" + write, 80L << random.nextInt(7)));
        }).toList();
        return Future.join(burst).transform(ended -> burst.stream().map(Future::cause)
            .filter(RejectedException.class::isInstance).findFirst().map(Future::<Long>failedFuture)
            .orElse(Future.succeededFuture(burst.stream().filter(Future::succeeded).count())));
      });
    });
  }

  /** Writes a new key within a deadline. A second application would be a mismatch. */
  private static Future<Long> create(Borough node, String partition, String key, long timeoutMs) {
    PartitionCalls calls = ((AbstractNode) node).cluster().callsOf(partition);
    return Future.succeededFuture().compose(now -> new PartitionClient(calls.until(calls.deadlineAfter(timeoutMs)))
        .compareAndPut(Buffer.buffer(key), Buffer.buffer(key), 0));
  }

  @Override
  public String verify(Users users) {
    ActorDrill.run(users, actors, "held", this::writesWaitBehindATurnWithinBounds);
    ActorDrill.run(users, actors, "cache", Floods::aCacheReturnsItsMemory);
    List<Long> found = new ArrayList<>();
    IntStream.range(0, PARTITIONS).forEach(each -> actors.stored("flood/" + each).keySet().stream()
        .filter(key -> !key.equals(WatchedActors.KEY.toString())).forEach(key -> found.add(Long.valueOf(key))));
    outcomes.check("direct writes", found);
    return found.size() + " of " + ids + " writes took effect";
  }

  private void writesWaitBehindATurnWithinBounds(ActorDrill drill) {
    ActorDrill neighbour = drill.neighbours(1).get(0);
    drill.expect(neighbour.put("registers the session"), WRITTEN);
    Held turn = new Held(set("turn"));
    drill.open(turn);
    Future<String> late = drill.call(node -> create(node, drill.partition(), "late", 300).map(WRITTEN));
    drill.expectOpen(late, 150);
    drill.within(150 + ActorDrill.PROMPT_MS, "a write behind a turn ends at its deadline", late::isComplete);
    assertThat(late.result()).isEqualTo(ErrorCode.NO_QUORUM.name());
    List<Future<String>> writes = IntStream.range(0, BURST)
        .mapToObj(each -> drill.call(node -> create(node, drill.partition(), "" + each, 5_000).map(WRITTEN))).toList();
    drill.pass(ActorDrill.PROMPT_MS);
    long waiting = waiting(writes);
    assertThat(waiting).as("the writes behind a turn").isBetween(1L, (long) maxQueued);
    drill.expect(neighbour.turn(set("passes")), "registers the session");
    assertThat(waiting(writes)).as("the writes behind a turn, after another partition's turn").isEqualTo(waiting);
    drill.expect(neighbour.put("passes too"), WRITTEN);
    long left = Math.min(waiting, maxQueued - 1);
    assertThat(waiting(writes)).as("the writes behind a turn, after another partition's write").isEqualTo(left);
    turn.release();
    drill.within(1_000, "the writes follow the turn", () -> waiting(writes) == 0);
    assertThat(writes).map(Future::result).isSubsetOf(WRITTEN, ErrorCode.OVERLOADED.name());
    assertThat(actors.stored(drill.partition())).as("the turn's entry and those behind it").hasSize(1 + (int) left);
  }

  private static long waiting(List<Future<String>> writes) {
    return writes.stream().filter(write -> !write.isComplete()).count();
  }

  private static void aCacheReturnsItsMemory(ActorDrill drill) {
    drill.expect(drill.put("1"), WRITTEN);
    drill.expect(drill.read(GET), "1");
    boolean isCached = drill.rise("actors.cache.bytes") > 0; // other actors may have all of the node's capacity
    drill.expect(drill.read((actor, read) -> read.get(WatchedActors.KEY).map(Buffer::toString).map(Payload::of)), "1");
    drill.expectRise("actors.cache.hits.total", isCached ? 1 : 0);
    long bytes = drill.rise("actors.cache.bytes"); // only now, since the first read may have evicted one of them
    drill.expect(drill.turn((actor, call) -> {
      Turn turn = (Turn) call;
      IntStream.range(0, 12).forEach(each -> turn.put(Buffer.buffer("k" + each % 8), Buffer.buffer(new byte[each])));
      turn.put(Buffer.buffer("k3"), Buffer.buffer(), Duration.ofMillis(1)).delete(Buffer.buffer("k2"))
          .clear(KeyRange.prefix(Buffer.buffer("k1")));
      return GET.run(actor, call);
    }), "1");
    drill.expect(drill.put("2"), WRITTEN);
    drill.expect(drill.read(GET), "2");
    assertThat(drill.rise("actors.cache.bytes")).as("the cached bytes of a new actor").isEqualTo(bytes);
  }
}

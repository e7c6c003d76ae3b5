package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.UnavailableException;
import io.borough.impl.error.Failures;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.topology.ShardId;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Turns, reads, timers and direct writes of one key, with a fault every few milliseconds: each counts once, though
 * entries and replies are lost and leaders change between any two of their steps.
 */
@NodeTest
class TurnsWalkTest {
  private static final Buffer KEY = Buffer.buffer("count");
  private static final Buffer OUT_OF_ORDER = Buffer.buffer("out of order");
  private static final int CALLERS = 4;
  private static final int BUSY_CALLERS = 12;
  private static final int REQUESTS = 6; // of each caller in a walk
  private static final int WALKS = 25; // on one cluster
  private static final int FAULTY_STEPS = 150; // afterwards everything ends
  private static final long DUE_MS = 1_000; // of every timer
  private static final long TIMEOUT_MS = 100_000; // so that every outcome becomes known

  private final List<Vertx> pausing = new ArrayList<>(); // the node of each long turn
  private boolean busy;
  private boolean longTurns;
  private int readsBeside;

  /** Counts in a field and in the store, and answers with both as they were before. */
  private final class Counter extends PartitionActor {
    private long count;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(KEY).map(stored -> {
        count = numberOf(stored);
        return null;
      });
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      String asked = turn.payload().body();
      return turn.get(KEY).compose(stored -> {
        Payload reply = Payload.of(count + " " + numberOf(stored));
        if (!asked.equals("look")) {
          turn.put(KEY, Buffer.buffer(Long.toString(++count)));
        }
        if (asked.startsWith("timer")) {
          timersOf(asked).forEach(id -> turn.setTimer(id, Instant.ofEpochMilli(DUE_MS), null));
        }
        return asked.equals("refuse") ? Future.failedFuture(new HandlerException(409, "REFUSED", "on purpose"))
            : pause().map(reply);
      });
    }

    private Future<Void> pause() {
      if (!longTurns || count % 3 != 0) {
        return Future.succeededFuture();
      }
      Vertx vertx = Vertx.currentContext().owner();
      pausing.add(vertx);
      return vertx.timer(20).andThen(over -> pausing.remove(vertx));
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      readsBeside += Collections.frequency(pausing, Vertx.currentContext().owner());
      return read.get(KEY).map(stored -> Payload.of(count + " " + numberOf(stored)));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      Buffer request = Buffer.buffer(timer.id().split("/")[0]); // the key that counts its timers
      return turn.get(KEY).compose(stored -> turn.get(request)).map(stored -> {
        int before = (int) numberOf(stored);
        if (timersOf(request.toString()).indexOf(timer.id()) != before) {
          turn.put(OUT_OF_ORDER, Buffer.buffer(timer.id()));
        }
        turn.put(request, Buffer.buffer(Integer.toString(before + 1))).put(KEY, Buffer.buffer(Long.toString(++count)));
        return null;
      });
    }
  }

  private static long numberOf(Buffer stored) {
    return stored == null ? 0 : Long.parseLong(stored.toString());
  }

  private static List<String> timersOf(String request) {
    return List.of(request + "/0", request + "/1", request + "/2");
  }

  @Test
  void everyRequestCountsOnceWhateverHappensBetweenItsSteps() {
    walk(WALKS);
  }

  @Test
  void readsBesideLongTurnsSeeTheAppliedState() {
    longTurns = true;
    walk(Integer.getInteger("borough.walks", WALKS));

    assertThat(readsBeside).isPositive();
  }

  /** The pipeline of so many callers stays open between their requests. */
  @Test
  void everyRequestOfABusyPartitionCountsOnce() {
    busy = true;
    walk(Integer.getInteger("borough.walks", WALKS));
  }

  /** Some faults need a chance of one in a thousand. */
  @Test
  @LongTest
  void everyRequestCountsOnceInThousandsOfSequences() {
    walk(Integer.getInteger("borough.walks", 5_000));
  }

  private void walk(int walks) {
    ActorOptions actors = new ActorOptions().setReadWaitMs(longTurns ? 1 : 60_000);
    long seed = Seeds.forTest();
    for (int done = 0; done < (Seeds.isRepetition() ? 1 : walks); done += WALKS) {
      Simulation.run("TurnsWalkTest", seed + done, cluster -> {
        cluster.options(options -> options.setShards(1).setRequestTimeoutMs(TIMEOUT_MS))
            .onStart(node -> node.borough().deployActor("walk/*", Counter::new, actors)).start(3);
        cluster.await(cluster.addClient().started());
        IntStream.range(0, WALKS).forEach(i -> new Walk(cluster, "walk/" + i, busy).run());
        cluster.nodes().forEach(node -> cluster.await(node.started()));
        new CalmPhase(cluster).verify();
      });
    }
  }

  /** One sequence, on a partition of its own. */
  private static final class Walk {
    private final SimulatedCluster cluster;
    private final String partition;
    private final boolean busy; // with more callers, most of whose requests only count
    private final RandomGenerator random;
    private final List<SimulatedNode> callers; // these never crash
    private final Map<String, Long> replies = new TreeMap<>(); // the value before each request that has counted
    private final List<String> named = new ArrayList<>(); // requests that others may send again
    private int requests;
    private int timers;
    private long acknowledged; // the highest value that a caller knows of

    Walk(SimulatedCluster cluster, String partition, boolean busy) {
      this.busy = busy;
      this.cluster = cluster;
      this.partition = partition;
      this.random = cluster.world().fork();
      this.callers = List.of(cluster.clients().get(0), cluster.node(0));
    }

    void run() {
      callers.forEach(node -> node.messenger().loseReplies(reply ->
          (reply instanceof HandlerReply || reply instanceof WriteReply) && random.nextInt(10) == 0));
      cluster.logs().setRefusals(0.1);
      Future<?> calls = Future.all(Stream.generate(() -> any(callers).call(node -> call(node, REQUESTS)))
          .limit(busy ? BUSY_CALLERS : CALLERS).toList());
      for (int step = 0; step < FAULTY_STEPS && !calls.isComplete(); step++) {
        disturb(any(cluster.nodes()), Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(60) : 0));
        cluster.runFor(Duration.ofMillis(random.nextInt(20)));
      }
      cluster.network().calm();
      cluster.logs().calm();
      callers.forEach(node -> node.messenger().loseReplies(reply -> false));
      cluster.await(calls);

      long untilMs = cluster.world().nowMs() + TIMEOUT_MS;
      while (!read(stored -> stored.timers(null, 1)).isEmpty()) {
        assertThat(cluster.world().nowMs()).as("the time by which all timers have fired").isLessThan(untilMs);
        cluster.runFor(Duration.ofMillis(100));
      }
      cluster.runFor(Duration.ofMillis(200)); // late attempts end too
      assertThat(numberOf(read(stored -> stored.get(KEY)))).as("the value after %s and %d timers", replies, timers)
          .isEqualTo(replies.size() + timers);
      assertThat(this.<Buffer>read(stored -> stored.get(OUT_OF_ORDER))).as("a timer before an older one").isNull();
    }

    private void disturb(SimulatedNode node, Duration delay) {
      switch (random.nextInt(6)) {
        case 0 -> cluster.elect(cluster.shardOf(partition), node);
        case 1 -> cluster.logs().slowSubmit(node.nodeId(), delay);
        case 2 -> cluster.logs().slowApply(node.nodeId(), delay);
        case 3 -> cluster.network().slow(any(callers), node, delay);
        default -> cluster.network().slow(node, any(cluster.nodes()), delay);
      }
      if (random.nextInt(8) == 0 && node == cluster.leaderOf(partition)) {
        holdUpBeyondItsTerm(node);
      } else if (random.nextInt(1_000) == 0 && !callers.contains(node)) {
        node.crash();
        node.start();
      }
    }

    /** Has a leader's next entries reach its log when another node has led, and it leads again. */
    private void holdUpBeyondItsTerm(SimulatedNode leader) {
      ShardId shard = cluster.shardOf(partition);
      cluster.network().calm();
      cluster.logs().slowSubmit(leader.nodeId(), Duration.ofMillis(500));
      cluster.runFor(Duration.ofMillis(50));
      cluster.logs().slowSubmit(leader.nodeId(), Duration.ZERO);
      cluster.elect(shard, any(cluster.nodes().stream().filter(other -> other != leader).toList()));
      cluster.runFor(Duration.ofMillis(random.nextInt(300)));
      cluster.elect(shard, leader);
    }

    /** Makes so many requests, one after another. */
    private Future<Void> call(Borough node, int left) {
      if (left == 0) {
        return Future.succeededFuture();
      }
      String id = "request " + ++requests;
      RequestOptions options = new RequestOptions().setTimeoutMs(TIMEOUT_MS)
          .setRequestId(random.nextInt(3) == 0 ? id : RequestOptions.DEFAULT_REQUEST_ID);
      Future<?> answered = switch (random.nextInt(busy ? 100 : 13)) {
        case 0 -> ask(node, "look", options, acknowledged);
        case 1, 2 -> ask(node, "look", new RequestOptions().setTimeoutMs(TIMEOUT_MS).setRead(true), acknowledged);
        case 3 -> ask(node, "refuse", options, 0).transform(ended ->
            Future.succeededFuture(assertThat(ended.cause()).isInstanceOf(HandlerException.class)));
        case 4, 5 -> {
          timers += timersOf(id).size();
          yield ask(node, "timer " + id, options, acknowledged).map(before -> count(id, before));
        }
        case 6, 7 -> compareAndPut(node.partition(partition), acknowledged).map(before -> count(id, before));
        case 8 -> {
          String again = named.isEmpty() ? id : any(named);
          yield ask(node, "count", options.setRequestId(again), 0).map(before -> count(again, before));
        }
        default -> {
          if (options.getRequestId().equals(id)) {
            named.add(id);
          }
          yield ask(node, "count", options, acknowledged).map(before -> count(id, before));
        }
      };
      return answered.compose(done -> call(node, left - 1));
    }

    /** Returns the value before a request, which must not be less than a known one. */
    private Future<Long> ask(Borough node, String asks, RequestOptions options, long known) {
      return node.request(partition, Payload.of(asks), options).compose(reply -> {
        String[] values = reply.<String>body().split(" ");
        assertThat(values[0]).as("the actor's field, and the store").isEqualTo(values[1]);
        return Future.succeededFuture(seen(Long.parseLong(values[1]), known));
      }, cause -> isRefusal(cause) ? ask(node, asks, options, known) : Future.failedFuture(cause));
    }

    private Future<Long> compareAndPut(Partition stored, long known) {
      return stored.getEntry(KEY).compose(entry -> {
        long before = seen(entry == null ? 0 : numberOf(entry.value()), known);
        return stored.compareAndPut(KEY, Buffer.buffer(Long.toString(before + 1)), entry == null ? 0 : entry.revision())
            .map(before);
      }).recover(cause -> isRefusal(cause) || Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH
          ? compareAndPut(stored, acknowledged) : Future.failedFuture(cause));
    }

    private static boolean isRefusal(Throwable cause) {
      return cause instanceof UnavailableException;
    }

    private long seen(long value, long known) {
      assertThat(value).as("the value of %s", partition).isGreaterThanOrEqualTo(known);
      acknowledged = Math.max(acknowledged, value);
      return value;
    }

    private long count(String request, long before) {
      replies.putIfAbsent(request, before);
      assertThat(replies).as("the replies of %s", partition).containsEntry(request, before);
      assertThat(replies.values()).as("the replies of %s", partition).doesNotHaveDuplicates();
      return seen(before + 1, 0);
    }

    private <T> T read(Function<Partition, Future<T>> read) {
      return cluster.await(callers.get(0).call(node -> read.apply(node.partition(partition))));
    }

    private <T> T any(List<T> all) {
      return all.get(random.nextInt(all.size()));
    }
  }
}

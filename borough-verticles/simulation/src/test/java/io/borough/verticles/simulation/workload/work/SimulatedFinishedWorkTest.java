package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.impl.topology.RingShard;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.storage.StoredRecords;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.workflows.Flow;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Counts all records of the data shards after work has finished. */
@NodeTest
class SimulatedFinishedWorkTest {
  private static final Duration SWEEPS = Duration.ofSeconds(40); // three rounds of each shard
  private static final Duration YEAR = Duration.ofDays(365);
  private static final WorkflowDeclaration<String, Integer> ORDER =
      WorkflowDeclaration.named(String.class, Integer.class, SimulatedFinishedWorkTest::order)
          .deadline(YEAR).keepFor(Duration.ofSeconds(1));

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Set<String> failing = new TreeSet<>(); // the partitions whose turns of messages fail
  private final Set<String> refusing = new TreeSet<>();
  private SimulatedCluster cluster;

  interface Order extends Workflow<String, Integer> {}

  interface Bank {
    Future<Void> book();
  }

  interface Counter {
    Future<Integer> add();

    Future<Integer> total();

    Future<Void> addTo(String receiver);

    Future<Void> addInAYear();
  }

  private static final class OrderActor extends WorkflowActor<String, Integer> implements Order {
    OrderActor() {
      super(ORDER);
    }
  }

  private final class CounterActor extends ServiceActor implements Counter {
    private final Value<Integer> total = declareValue("total", Integer.class, 0);

    @Override
    public Future<Integer> add() {
      if (failing.contains(state().partition())) {
        return Future.failedFuture("the counter is closed");
      } else if (refusing.contains(state().partition())) {
        throw new HandlerException(409, "FULL", "the counter is full");
      }
      total.set(total.get() + 1);
      return total();
    }

    @Override
    public Future<Integer> total() {
      return Future.succeededFuture(total.get());
    }

    @Override
    public Future<Void> addTo(String receiver) {
      turn().send(Counter.class, receiver, Counter::add);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> addInAYear() {
      turn().setTimer("add", YEAR, Counter.class, Counter::add);
      return Future.succeededFuture();
    }
  }

  private static Integer order(Flow flow, String counter) {
    flow.callTask("pay", Bank.class, Bank::book).await();
    return flow.call("count", Counter.class, counter, Counter::add).await();
  }

  @BeforeEach
  void start() {
    cluster = scenario.cluster().options(options -> options.setShards(3)).onStart(node -> {
      node.borough().tasks(Bank.class, task -> Future::succeededFuture, new TaskOptions());
      return Future.all(node.borough().deployService("counter/*", Counter.class, CounterActor::new, new ActorOptions()),
          node.borough().deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
    }).start(1);
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.node(0).call(call));
  }

  private void callEach(int count, BiFunction<Borough, Integer, Future<?>> call) {
    for (int from = 0; from < count; from += 100) {
      IntStream some = IntStream.range(from, Math.min(count, from + 100));
      call(node -> Future.all(some.mapToObj(i -> call.apply(node, i)).toList()));
    }
  }

  private void send(int senders, String receiver) {
    callEach(senders, (node, i) -> node.service(Counter.class, "counter/" + i).addTo(receiver));
  }

  private int total(String counter) {
    return call(node -> node.service(Counter.class, counter).total());
  }

  private List<RingShard> dataShards() {
    return cluster.ring().shards().stream().filter(row -> !row.shard().isSystem()).toList();
  }

  /** Leaves out what a shard has once for itself, and once for each node that writes to it. */
  private Map<KeySpace, Long> records() {
    Map<KeySpace, Long> all = new EnumMap<>(KeySpace.class);
    for (RingShard row : dataShards()) {
      Map<KeySpace, Long> counts = StoredRecords.count(cluster.node(0).stores(), row.shard());
      assertThat(counts.remove(KeySpace.METADATA)).isLessThan(12);
      assertThat(counts.getOrDefault(KeySpace.SESSION, 0L)).isLessThan(5);
      counts.remove(KeySpace.SESSION);
      counts.forEach((space, count) -> all.merge(space, count, Long::sum));
    }
    return all;
  }

  private long held() {
    List<Long> values = new ArrayList<>();
    cluster.node(0).shards().registerMetrics((name, description, value) -> {
      if (name.equals("borough.messages.marks.held")) {
        values.add(value.getAsLong());
      }
    });
    return values.get(0);
  }

  private List<Long> logIndexes() {
    return dataShards().stream().map(row -> cluster.node(0).shards().replicas().of(row.groupId()).appliedIndex())
        .toList();
  }

  private void clearedRunsLeaveNothing(int runs) {
    Map<KeySpace, Long> before = records();
    callEach(runs, (node, i) -> node.service(Order.class, "order/" + i).start("counter/stock"));
    scenario.until(Duration.ofMinutes(5), () -> total("counter/stock") == runs);
    assertThat(records()).containsKey(KeySpace.MARK);
    call(node -> node.partition("counter/stock").drop());
    cluster.runFor(SWEEPS);
    assertThat(records()).isEqualTo(before);
  }

  @Test
  void clearedRunsLeaveNothing() {
    clearedRunsLeaveNothing(50);
  }

  @Test
  @LongTest
  void tenThousandClearedRunsLeaveNothing() {
    clearedRunsLeaveNothing(10_000);
  }

  @Test
  void droppedPartitionsAndTheirMessagesLeaveNothingAndTheLogsRest() {
    Map<KeySpace, Long> before = records();
    send(20, "counter/sum");
    callEach(20, (node, i) -> node.service(Counter.class, "counter/" + i).addInAYear());
    scenario.until(SWEEPS, () -> total("counter/sum") == 20);
    callEach(20, (node, i) -> node.partition("counter/" + i).drop());
    call(node -> node.partition("counter/sum").drop());
    cluster.runFor(SWEEPS);
    assertThat(records()).isEqualTo(before);

    List<Long> indexes = logIndexes();
    cluster.runFor(SWEEPS);
    assertThat(logIndexes()).isEqualTo(indexes);
  }

  @Test
  void aStuckQueueHoldsBackNoMarkAndItsMessagesArriveOnceAcrossASplit() {
    failing.add("counter/late");
    send(20, "counter/late");
    IntStream.range(0, 10).forEach(i -> send(20, "counter/sum-" + i));
    cluster.runFor(SWEEPS);
    assertThat(records()).containsEntry(KeySpace.MESSAGE, 20L).doesNotContainKey(KeySpace.MARK);

    dataShards().forEach(row -> {
      cluster.await(cluster.split(row.shard()));
      cluster.awaitSettled();
    });
    send(20, "counter/late");
    IntStream.range(0, 10).forEach(i -> send(20, "counter/sum-" + i));
    cluster.runFor(SWEEPS);
    failing.clear();
    scenario.until(Duration.ofMinutes(10), () -> total("counter/late") >= 40);
    cluster.runFor(SWEEPS);
    assertThat(total("counter/late")).isEqualTo(40);
    assertThat(IntStream.range(0, 10).map(i -> total("counter/sum-" + i))).containsOnly(40);
    assertThat(records()).doesNotContainKeys(KeySpace.MESSAGE, KeySpace.MARK);
  }

  @Test
  void marksThatMoreStuckQueuesHoldBackAreCountedUntilTheyAreSwept() {
    failing.add("counter/late");
    send(300, "counter/late");
    String neighbour = IntStream.range(0, 99).mapToObj(i -> "counter/sum-" + i)
        .filter(name -> cluster.shardOf(name).equals(cluster.shardOf("counter/late"))).findFirst().orElseThrow();
    send(20, neighbour);
    cluster.runFor(SWEEPS);
    assertThat(held()).isEqualTo(20).isEqualTo(records().get(KeySpace.MARK));

    failing.clear();
    scenario.until(Duration.ofMinutes(10), () -> total("counter/late") >= 300);
    cluster.runFor(SWEEPS);
    assertThat(held()).isZero();
    assertThat(total("counter/late")).isEqualTo(300);
    assertThat(records()).doesNotContainKey(KeySpace.MARK);
  }

  @Test
  void aDeadLetterThatIsRetriedAfterTheSweepArrivesOnce() {
    refusing.add("counter/sum");
    send(1, "counter/sum");
    cluster.runFor(SWEEPS);
    assertThat(records()).containsKey(KeySpace.DEAD_LETTER).doesNotContainKey(KeySpace.MARK);

    refusing.clear();
    long number = call(node -> node.partition("counter/0").deadLetters(0, 1)).get(0).number();
    call(node -> node.partition("counter/0").retryDeadLetter(number));
    cluster.runFor(SWEEPS);
    assertThat(total("counter/sum")).isEqualTo(1);
    assertThat(records()).doesNotContainKeys(KeySpace.DEAD_LETTER, KeySpace.MARK);
  }
}

package io.borough.verticles.cluster;

import static io.borough.verticles.cluster.BlobUploadsTest.KEY;
import static io.borough.verticles.cluster.BlobUploadsTest.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard splits while requests to its handlers are open. They get their results, and delay no short call. */
@NodeTest
class SimulatedSplitRequestsTest {
  private static final ShardId PARENT = ShardId.of(1);
  private static final int ENDLESS = -1;
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(RequestOptions.MAX_TIMEOUT_MS);

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final List<Partition> kept = new ArrayList<>(); // of the requests that never end
  private SimulatedCluster cluster;
  private SimulatedNode caller;
  private Borough client;
  private boolean ending;
  private long longestShortMs;

  private void start(int nodes) {
    cluster = scenario.cluster().options(options -> options.setShards(1).setRedundancy(2))
        .onStart(node -> FunctionHandler.deploy(node.borough(), this::handle)).start(nodes);
    caller = cluster.addClient();
    client = scenario.borough(caller);
  }

  /** Reads a count, waits for the body's milliseconds or for the end of a stream, and writes the next count. */
  private Future<Payload> handle(Request request) {
    Partition own = request.partition();
    String body = request.payload().body();
    if (body.equals(Integer.toString(ENDLESS))) {
      kept.add(own);
      return Promise.<Payload>promise().future();
    }
    Future<?> waited = body.isEmpty() ? request.payload().stream("in").collect(Collectors.counting())
        : Vertx.currentContext().owner().timer(Integer.parseInt(body));
    return own.get(KEY).compose(stored -> waited.compose(now ->
        own.put(KEY, Buffer.buffer().appendLong(countOf(stored) + 1)))).map(Payload.of(null));
  }

  private static long countOf(Buffer stored) {
    return stored == null ? 0 : stored.getLong(0);
  }

  private long stored(String partition) {
    return countOf(scenario.await(client.partition(partition).get(KEY)));
  }

  private static String nameIn(String prefix, int eighth) {
    return IntStream.iterate(0, i -> i + 1).mapToObj(i -> prefix + i)
        .filter(name -> PartitionHash.of(name) >>> 61 == eighth).findFirst().orElseThrow();
  }

  private Future<Payload> ask(String partition, int ms) {
    return client.request(partition, Payload.of(Integer.toString(ms)), PATIENT);
  }

  /** Sends one request after another until the test ends. Completes with their number. */
  private Future<Long> repeat(String partition, IntSupplier duration, long number) {
    long beganMs = cluster.world().nowMs();
    int ms = duration.getAsInt();
    return ask(partition, ms).compose(reply -> {
      longestShortMs = Math.max(longestShortMs, ms > 1 ? 0 : cluster.world().nowMs() - beganMs);
      return ending ? Future.succeededFuture(number)
          : caller.vertx().timer(10).compose(paused -> repeat(partition, duration, number + 1));
    });
  }

  private void split(ShardId shard) {
    assertThat(cluster.await(cluster.split(shard)).failure()).isEmpty();
  }

  /** On three nodes the split is followed by the transfer of one half's leadership, which waits for long requests. */
  @ParameterizedTest
  @CsvSource({"1, 0", "1, 8", "3, 0", "3, 8"})
  void requestsOfSecondsTakeEffectOnceAndDelayNoShortOne(int nodes, int longCallers) {
    start(nodes);
    List<String> names = new ArrayList<>(List.of(nameIn("short/", 0), nameIn("short/", 7)));
    IntStream.range(0, longCallers).forEach(eighth -> names.add(nameIn("long/", eighth)));
    List<Future<Long>> counts = names.stream().map(name -> caller.call(node ->
        repeat(name, () -> name.startsWith("short/") ? 1 : cluster.world().random().nextInt(3_000, 6_000), 1)))
        .toList();
    cluster.runFor(Duration.ofSeconds(3));
    longestShortMs = 0;

    RingSplit split = cluster.await(cluster.split(PARENT));
    cluster.runFor(Duration.ofSeconds(1));
    cluster.awaitSettled();
    ending = true;
    scenario.await(Future.all(counts));

    System.out.printf("%d nodes, %d long callers: the longest short request took %d ms%n", nodes, longCallers,
        longestShortMs);
    assertThat(split.failure()).isEmpty();
    assertThat(names).map(this::stored).isEqualTo(counts.stream().map(Future::result).toList());
    assertThat(longestShortMs).isLessThan(1_000);
    assertThat(cluster.leaderOf(PARENT) == cluster.leaderOf(split.child())).isEqualTo(nodes == 1);
  }

  /** Begins a request of five seconds, and then a transfer, which waits for that request. */
  private Future<Void> transferBehindALongRequest() {
    start(3);
    cluster.awaitSettled();
    cluster.world().setSteady(true);
    scenario.await(ask("long", 1));
    ask("long", 5_000);
    cluster.runFor(Duration.ofMillis(200));
    SimulatedNode leader = cluster.leaderOf(PARENT);
    SimulatedNode next = cluster.node((cluster.nodes().indexOf(leader) + 1) % 3);
    TransferLeader transfer = new TransferLeader(PARENT, next.nodeId());
    // Placement may give the leadership back before the former leader has seen its successor.
    return leader.call(node -> leader.messenger().<Ack>request(leader.messenger().busId(), transfer, 15_000)
        .transform(ended -> ended.failed() && !ended.cause().getMessage().contains("has not taken the leadership over")
            ? Future.<Void>failedFuture(ended.cause()) : Future.<Void>succeededFuture()));
  }

  @Test
  void aRequestThatHasStalledDuringATransferDelaysNoneAfterItsEnd() {
    Future<Void> transfer = transferBehindALongRequest();
    cluster.runFor(Duration.ofSeconds(1));
    scenario.await(ask("stalled", 300));

    scenario.await(Future.all(ask("stalled", 1), ask("other", 1)));
    assertThat(stored("long")).as("the ended requests of the long one's partition").isEqualTo(1);
    cluster.await(transfer);
  }

  @Test
  void aCallerWhoseRequestsTakeUnderASecondDelaysNoOtherPartitionDuringATransfer() {
    Future<Void> transfer = transferBehindALongRequest();
    Future<Long> slow = caller.call(node -> repeat("slow", () -> 700, 1));
    Future<Long> quick = caller.call(node -> repeat("quick", () -> 1, 1));
    cluster.runFor(Duration.ofSeconds(3));

    assertThat(longestShortMs).isLessThan(400);
    ending = true;
    cluster.await(Future.all(slow, quick, transfer));
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 3_000})
  void longRequestsToEverNewPartitionsDoNotPreventATransfer(int ms) {
    Future<Void> transfer = transferBehindALongRequest();
    for (int number = 0; !transfer.isComplete(); number++) {
      ask("new/" + number, ms);
      cluster.runFor(Duration.ofMillis(90));
    }
    cluster.await(transfer);
  }

  @Test
  void aRequestWithAStreamOutlivesSeveralSplits() {
    start(1);
    String name = nameIn("stream/", 5);
    ByteSource source = new ByteSource(caller.vertx(), 2 * MIB, 65_536);
    source.holdAt(MIB);
    Future<Payload> reply = client.request(name, Payload.of("").stream("in", source), PATIENT);
    cluster.runFor(Duration.ofSeconds(1));
    for (int splits = 0; splits < 3; splits++) { // into the child, within the parent, and into a child again
      split(cluster.shardOf(name));
    }
    assertThat(reply.isComplete()).isFalse();

    source.holdAt(Long.MAX_VALUE);
    scenario.await(reply);
    assertThat(stored(name)).isEqualTo(1);
  }

  @Test
  void aRequestThatNeverEndsWritesAfterASplitUntilAnotherNodeHasLed() {
    start(3);
    List<String> names = List.of(nameIn("endless/", 0), nameIn("endless/", 7));
    names.forEach(name -> ask(name, ENDLESS));
    scenario.until(() -> kept.size() == 2);
    SimulatedNode first = cluster.leaderOf(PARENT);
    split(PARENT);
    kept.forEach(own -> cluster.await(first.call(node -> own.put(KEY, Buffer.buffer().appendLong(7)))));

    first.pause();
    cluster.runFor(Duration.ofSeconds(5));
    names.forEach(name -> scenario.await(ask(name, 1)));
    first.resume();
    cluster.awaitSettled(); // the first node leads one half again

    for (Partition own : kept) {
      Future<ErrorCode> refusal = first.call(node -> own.put(KEY, KEY)
          .transform(ended -> Future.succeededFuture(ended.failed() ? Failures.of(ended.cause()).code() : null)));
      assertThat(cluster.await(refusal)).isIn(ErrorCode.NOT_LEADER, ErrorCode.LEADERSHIP_LOST);
    }
    assertThat(names).map(this::stored).containsOnly(8L);
  }
}

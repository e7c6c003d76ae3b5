package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.AddedParameter;
import io.borough.Borough;
import io.borough.Internal;
import io.borough.MethodName;
import io.borough.Page;
import io.borough.Principal;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Value;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.topology.PartitionHash;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a sink's service gets is a prefix of what was written, and has every write that has completed. */
@NodeTest
class SimulatedSinksTest {
  /** Moves to the new shard in a split. */
  private static final String LOG = IntStream.iterate(0, i -> i + 1).mapToObj(i -> "log/" + i)
      .filter(name -> PartitionHash.of(name) < 0).findFirst().orElseThrow();

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final List<Integer> batches = new ArrayList<>(); // their sizes
  private final List<String> noted = new ArrayList<>();
  private SimulatedCluster cluster;
  private SimulatedNode caller;
  private Borough client;

  record Line(int number, String text) {}

  interface Log {
    Future<Long> append(List<Line> lines);

    @MethodName("stored")
    int note(Line first, Collection<Buffer> parts, int last, @AddedParameter String added);

    @Shared
    Future<List<Integer>> numbers(List<Line> unused);

    @Internal
    void own(List<Line> lines);

    ReadStream<Line> echo(List<Line> lines);
  }

  private final class LogActor extends ServiceActor implements Log {
    private final Value<Long> count = declareValue("count", Long.class, 0L);
    private final Table<Long, Integer> rows = declareTable("rows", Long.class, Integer.class);

    @Override
    public Future<Long> append(List<Line> lines) {
      batches.add(lines.size());
      for (Line line : lines) {
        if (line.text().equals("bad")) {
          throw new HandlerException(422, "BAD_LINE", "line " + line.number());
        }
        rows.put(count.update(before -> before + 1), line.number());
      }
      return Vertx.currentContext().owner().timer(100).map(count.get());
    }

    @Override
    public int note(Line first, Collection<Buffer> parts, int last, String added) {
      noted.add(first.text() + parts + last + added + " " + turn().principal().name() + " "
          + turn().payload().headers().get("tenant"));
      return 0;
    }

    @Override
    public Future<List<Integer>> numbers(List<Line> unused) {
      return rows.page(Table.MAX_PAGE_ROWS).map(Page::values);
    }

    @Override
    public void own(List<Line> lines) {}

    @Override
    public ReadStream<Line> echo(List<Line> lines) {
      return new ListStream<>(lines, null);
    }
  }

  private void start(int nodes) {
    cluster = scenario.cluster().options(options -> options.setShards(1).setRedundancy(2)).onStart(node ->
        node.borough().deployService("log/*", Log.class, LogActor::new, new ActorOptions().setMaxQueued(2)))
        .start(nodes);
    caller = cluster.addClient();
    client = scenario.borough(caller);
    cluster.awaitSettled();
  }

  private static List<Line> lines(int count, int bytes) {
    return IntStream.range(0, count).mapToObj(number -> new Line(number, "x".repeat(bytes))).toList();
  }

  private List<Integer> stored() {
    return scenario.await(client.service(Log.class, LOG).numbers(null));
  }

  private BoroughException failure(Future<?> future) {
    scenario.await(future.otherwiseEmpty());
    assertThat(future.failed()).isTrue();
    return Failures.of(future.cause());
  }

  @Test
  void aPipeTakesEffectOnceAndInOrderAcrossASplitAndTheCrashOfALeaderThatHasNotReplied() {
    start(3);
    Future<Void> piped = caller.call(node ->
        new ListStream<>(lines(600, 10), null).pipeTo(node.sink(Log.class, LOG, Log::append).setWriteQueueMaxSize(4)));
    cluster.runUntil("a batch", () -> !batches.isEmpty());
    assertThat(cluster.await(cluster.split(cluster.shardOf(LOG))).failure()).isEmpty();
    cluster.awaitSettled();
    List<Object> lost = new ArrayList<>();
    caller.messenger().loseReplies(reply -> reply instanceof HandlerReply && lost.isEmpty() && lost.add(reply));
    cluster.runUntil("a lost reply", () -> !lost.isEmpty());
    cluster.leaderOf(LOG).crash();

    assertThat(piped.isComplete()).isFalse();
    scenario.await(piped);
    assertThat(stored()).isEqualTo(IntStream.range(0, 600).boxed().toList());
    assertThat(batches).as("the source has paused").allMatch(size -> size <= 5); // a pipe begins by resuming it
  }

  @Test
  void aSinkThatCanBorrowNothingSendsSmallBatchesAndReturnsAllThatItHasBorrowed() {
    start(1);
    ByteBudget.Account share = caller.messenger().budget().writeQueues();
    share.reserve(share.maxBytes());
    scenario.await(caller.call(node ->
        new ListStream<>(lines(50, 2_000), null).pipeTo(node.sink(Log.class, LOG, Log::append))));
    assertThat(batches).allMatch(size -> size <= 5);
    assertThat(stored()).hasSize(50);
    share.release(share.maxBytes());

    WriteStream<Line> failing = client.sink(Log.class, LOG, Log::append);
    failing.write(new Line(0, "bad"));
    lines(200, 2_000).forEach(failing::write);
    assertThat(share.reserved()).isPositive();
    failure(failing.end());
    assertThat(share.reserved()).isZero();
  }

  @Test
  void aBatchIsBoundedInItemsAndInBytesAndSoIsTheQueue() {
    start(1);
    WriteStream<Line> sink = client.sink(Log.class, LOG, Log::append);
    scenario.await(Future.all(lines(1_001, 1).stream().map(sink::write).toList()));
    lines(5, 100_000).forEach(sink::write);
    assertThat(sink.writeQueueFull()).isFalse();
    sink.write(new Line(0, "x".repeat(600_000)));
    assertThat(sink.writeQueueFull()).isTrue();
    scenario.await(Future.<Void>future(drained -> sink.drainHandler(drained::tryComplete)));
    scenario.await(sink.end());
    assertThat(batches).containsExactly(1_000, 1, 2, 2, 1, 1);
    assertThat(failure(sink.write(new Line(0, "")))).hasMessageContaining("after its end");

    WriteStream<Line> flooded = client.sink(Log.class, LOG, Log::append);
    List<Future<Void>> writes = lines(8, 5 << 20).stream().map(flooded::write).toList();
    assertThat(failure(writes.get(7)).code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(failure(writes.get(0)).code()).isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE);
  }

  @Test
  void nothingTakesEffectAfterARefusedBatchOrItem() {
    start(1);
    List<Throwable> told = new ArrayList<>();
    WriteStream<Line> sink = client.sink(Log.class, LOG, Log::append).exceptionHandler(told::add);
    scenario.await(sink.write(new Line(1, "")));
    Future<Void> bad = sink.write(new Line(2, "bad"));
    Future<Void> queued = sink.write(new Line(3, "x".repeat(300_000)));
    assertThat(failure(bad)).isInstanceOf(HandlerException.class).hasMessageContaining("line 2");
    for (Future<Void> later : List.of(queued, sink.write(new Line(4, "")), sink.end())) {
      assertThat(failure(later)).hasMessageContaining("line 2");
    }
    assertThat(told).hasSize(1);

    WriteStream<Line> second = client.sink(Log.class, LOG, Log::append);
    Future<Void> before = second.write(new Line(5, ""));
    for (Future<Void> later : List.of(second.write(null), second.write(new Line(6, "")), second.end())) {
      assertThat(failure(later)).hasMessageContaining("an item for Log.append is null");
    }
    assertThat(before.succeeded()).isTrue();
    cluster.runFor(Duration.ofSeconds(1));
    assertThat(stored()).containsExactly(1, 5);
  }

  @Test
  void aFullQueueOfTheActorSlowsSinksDownAndDoesNotFailThem() {
    start(1);
    scenario.await(Future.all(lines(8, 1).stream().map(line -> client.sink(Log.class, LOG, Log::append).end(line))
        .toList()));
    assertThat(stored()).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
  }

  @Test
  void everyBatchHasTheOtherArgumentsAndTheOptionsAndItsItemsAsTheyWereWritten() {
    start(1);
    RequestOptions options = new RequestOptions().setPrincipal(Principal.of("ada")).addHeader("tenant", "t");
    WriteStream<Buffer> sink =
        client.sink(Log.class, LOG, options, (log, parts) -> log.note(new Line(0, "head"), parts, 7, null));
    options.setPrincipal(Principal.of("eve"));
    Buffer reused = Buffer.buffer("a");
    sink.write(reused);
    scenario.await(sink.write(reused.appendString("b")));
    scenario.await(sink.end(Buffer.buffer("c")));
    assertThat(noted).containsExactly("head[a, ab]7null ada t", "head[c]7null ada t");
  }

  @Test
  void whatCannotBeASinkIsRefusedAtOnce() {
    start(1);
    assertRefused(new RequestOptions(), Log::numbers, "@Shared");
    assertRefused(new RequestOptions(), Log::own, "@Internal");
    assertRefused(new RequestOptions(), Log::echo, "returns a stream");
    assertRefused(new RequestOptions(), (log, lines) -> log.append(List.copyOf(lines)), "only pass its list");
    assertRefused(new RequestOptions(), (log, lines) -> log.append(List.of()), "only pass its list");
    assertRefused(new RequestOptions(), (log, lines) -> { }, "must call one method");
    assertRefused(new RequestOptions().setRequestId("one"), Log::append, "requestId");
    assertRefused(new RequestOptions().setRead(true), Log::append, "read");
    assertRefused(null, Log::append, "null");
    assertThatThrownBy(() -> client.sink(Log.class, "", Log::append)).isInstanceOfSatisfying(BoroughException.class,
        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.NAME_INVALID));
  }

  private void assertRefused(RequestOptions options, BiConsumer<Log, List<Line>> call, String why) {
    assertThatThrownBy(() -> client.sink(Log.class, LOG, options, call)).hasMessageContaining(why)
        .extracting(thrown -> Failures.of(thrown).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }
}

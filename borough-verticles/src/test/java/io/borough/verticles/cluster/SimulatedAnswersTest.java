package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.TypedEntry;
import io.borough.TypedPartition;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A handler that answers by {@link Request#answerBatches} stores a prefix of its items, and names its faults. */
@NodeTest
class SimulatedAnswersTest {
  private static final ShardId SHARD = ShardId.of(1);

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final List<List<Long>> batches = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final List<Long> answers = new ArrayList<>();
  private Function<Request, Future<Payload>> handler;
  private SimulatedCluster cluster;
  private SimulatedNode client;

  private void start(int nodes, Consumer<BoroughOptions> change) {
    cluster = scenario.cluster().options(options -> change.accept(options.setShards(1)))
        .onStart(node -> node.borough().deploy("log/*", () -> new RequestVerticle() {
          @Override
          protected Future<Payload> handle(Request request) {
            requests.add(request);
            return handler.apply(request);
          }
        }, new DeploymentOptions().setInstances(2))).start(nodes);
    client = cluster.addClient();
    scenario.await(scenario.borough(client).partition("any").get(Buffer.buffer("key")));
  }

  private void start() {
    start(1, options -> { });
  }

  private void answerBy(Function<List<Long>, Future<List<Long>>> function) {
    handler = request -> request.answerBatches(Long.class, Long.class, items -> {
      batches.add(items);
      return function.apply(items);
    });
  }

  private static TypedPartition<Long, Long> log(Request request) {
    return request.partition().as(Codec.int64(), Codec.int64());
  }

  private static List<Long> upTo(long last) {
    return LongStream.rangeClosed(1, last).boxed().toList();
  }

  private void run(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }

  private <I> Exchange<I, Long> open(String partition, Class<I> itemType) {
    return scenario.await(client.call(node -> Future.succeededFuture(node.exchange(partition, itemType, Long.class))));
  }

  private Future<Void> read(ItemStream<Long> stream) {
    Promise<Void> end = Promise.promise();
    answers.clear();
    stream.exceptionHandler(end::fail).endHandler(end::complete).handler(answers::add);
    return end.future();
  }

  private Future<Void> readReply(Payload request) {
    return client.call(node -> node.request("log/plain", request))
        .compose(reply -> read(reply.items("body", Long.class)));
  }

  private BoroughException failureOf(Future<?> future) {
    long beganMs = cluster.world().nowMs();
    cluster.runUntil("the failure", future::isComplete);
    assertThat(future.failed()).as("%s has failed", future).isTrue();
    assertThat(cluster.world().nowMs() - beganMs).as("the time until %s", future).isLessThan(1_000);
    return Failures.of(future.cause());
  }

  private List<Long> stored(String partition) {
    return scenario.await(client.call(node -> node.partition(partition).as(Codec.int64(), Codec.int64())
        .scan(new ScanOptions()).collect(Collectors.mapping(TypedEntry::key, Collectors.toList()))));
  }

  @Test
  void theLogIsAlwaysAPrefixAndIsWholeAfterTheLeaderHasCrashed() {
    List<String> misnumbered = new ArrayList<>();
    handler = request -> {
      AtomicLong next = new AtomicLong(request.exchange().firstItem());
      return request.answerBatches(Long.class, Long.class, items -> {
        if (items.get(0) != next.getAndAdd(items.size())) {
          misnumbered.add(items.get(0) + " in " + request.exchange());
        }
        return log(request).putAll(items, item -> item).map(items);
      });
    };
    start(3, options -> { });
    Exchange<Long, Long> exchange = open("log/one", Long.class);
    Future<Void> read = read(exchange);
    exchange.writeAll(new ListStream<>(upTo(6_000), null));
    cluster.runUntil("some answers", () -> answers.size() > 1_000);
    cluster.leaderOf(SHARD).crash();
    assertThat(answers).hasSizeLessThan(4_000);

    while (!read.isComplete()) {
      int answered = answers.size();
      List<Long> stored = stored("log/one");
      assertThat(stored).hasSizeGreaterThanOrEqualTo(answered).isEqualTo(upTo(stored.size()));
      run(200);
    }
    scenario.await(read);
    assertThat(answers).isEqualTo(upTo(6_000)).isEqualTo(stored("log/one"));
    assertThat(requests).hasSizeGreaterThan(1);
    assertThat(misnumbered).isEmpty();
  }

  @Test
  void aBatchHasWhatCameTogetherOrDuringTheLastCall() {
    Promise<Void> first = Promise.promise();
    answerBy(items -> first.future().map(items));
    start();
    Exchange<Long, Long> exchange = open("log/one", Long.class);
    Future<Void> read = read(exchange);
    upTo(100).forEach(exchange::write);
    for (long item = 101; item <= 120; item++) {
      run(50);
      exchange.write(item);
    }
    exchange.end();
    run(50);
    assertThat(batches).hasSize(1);

    first.complete();
    scenario.await(read);
    assertThat(batches).map(List::size).containsExactly(100, 20);
    assertThat(answers).isEqualTo(upTo(120));
  }

  /** Lines of one byte take many times that in a write, and a long line must not join a batch that is nearly full. */
  @Test
  void aBatchFitsOneWriteOfANodeWithTheLeastLimit() {
    AtomicLong keys = new AtomicLong();
    handler = request -> request.answerBatches(String.class, Long.class, lines -> request.partition()
        .as(Codec.int64(), Codec.string()).putAll(lines, line -> keys.incrementAndGet())
        .map(lines.stream().map(line -> (long) line.length()).toList()));
    start(1, options -> options.setMaxKeyBytes(64).setMaxValueBytes(1_024).setMaxBatchBytes(1_024));
    List<Long> lengths = upTo(300).stream().map(number -> number % 50 == 0 ? 1_020L : 0L).toList();
    Exchange<String, Long> exchange = open("log/one", String.class);
    Future<Void> read = read(exchange);
    lengths.forEach(length -> exchange.write("x".repeat(length.intValue())));
    exchange.end();
    scenario.await(read);
    assertThat(answers).isEqualTo(lengths);
  }

  @Test
  void aFaultOfTheFunctionFailsAnExchangeAndAPlainRequestAtOnceAfterTheEarlierAnswers() {
    Map<Function<List<Long>, Future<List<Long>>>, ErrorCode> faults = new LinkedHashMap<>();
    faults.put(items -> Future.succeededFuture(items.subList(1, items.size())), ErrorCode.ANSWER_MISMATCH);
    faults.put(items -> Future.succeededFuture(upTo(items.size() + 1)), ErrorCode.ANSWER_MISMATCH);
    faults.put(items -> Future.succeededFuture(), ErrorCode.ANSWER_MISMATCH);
    faults.put(items -> Future.succeededFuture(Arrays.asList(new Long[items.size()])), ErrorCode.ANSWER_MISMATCH);
    faults.put(items -> null, ErrorCode.HANDLER_FAILED);
    faults.put(items -> Future.succeededFuture(List.of(items.remove(0))), ErrorCode.HANDLER_FAILED);
    faults.put(items -> Future.failedFuture("a bug"), ErrorCode.HANDLER_FAILED);
    faults.put(items -> Future.failedFuture(ErrorCode.ANSWER_MISMATCH.failure("of another")), ErrorCode.HANDLER_FAILED);
    faults.put(items -> Future.failedFuture(new HandlerException(409, "CLOSED", "no")), ErrorCode.HANDLER_REFUSED);
    start();
    cluster.world().expectError("HandlerFailureLog: .* failed a request");
    faults.forEach((fault, code) -> {
      answerBy(items -> items.get(0) == 1 ? Future.succeededFuture(items) : fault.apply(items));
      requests.clear();
      batches.clear();
      Exchange<Long, Long> exchange = open("log/one", Long.class);
      Future<Void> read = read(exchange);
      upTo(1_000).forEach(exchange::write); // and no end
      assertThat(failureOf(read).code()).isEqualTo(code);
      assertThat(answers).isEqualTo(batches.get(0));
      assertThat(batches).hasSize(2);
      assertThat(requests).hasSize(1);

      batches.clear();
      Payload plain = Payload.of(null).items("body", Long.class, new ListStream<>(upTo(1_000), null));
      assertThat(failureOf(readReply(plain)).code()).isEqualTo(code);
      assertThat(answers).isEqualTo(batches.get(0));
    });
    run(100);
    assertThat(cluster.node(0).streams().stats().receiving()).isZero();
  }

  @Test
  void aFailureOfTheClusterThatTheFunctionPassesOnIsABreak() {
    answerBy(items -> batches.size() == 2 ? Future.failedFuture(ErrorCode.NO_QUORUM.failure("of another partition"))
        : Future.succeededFuture(items));
    start();
    Exchange<Long, Long> exchange = open("log/one", Long.class);
    Future<Void> read = read(exchange);
    exchange.writeAll(new ListStream<>(upTo(1_000), null));
    scenario.await(read);
    assertThat(answers).isEqualTo(upTo(1_000));
    assertThat(requests).map(request -> request.exchange().firstItem()).containsExactly(1L, batches.get(1).get(0));
  }

  @Test
  void theFunctionIsNotCalledAfterItsCallerHasLeft() {
    Promise<Void> first = Promise.promise();
    answerBy(items -> first.future().map(items));
    start();
    Exchange<Long, Long> exchange = open("log/one", Long.class);
    upTo(1_000).forEach(exchange::write);
    run(100);
    exchange.close();
    run(100);
    first.complete();
    run(100);
    assertThat(batches).hasSize(1);
    assertThat(cluster.node(0).streams().stats().unreadBytes()).isZero();
  }

  @Test
  void aBadLineAndACutStreamFailAfterTheLinesBeforeThemWereAnswered() {
    answerBy(Future::succeededFuture);
    start();
    Payload bad = Payload.of(null).stream("body", new ListStream<>(List.of(Buffer.buffer("1\n2\n{\n4\n")), null));
    assertThat(failureOf(readReply(bad))).hasMessageContaining("item 3 of the stream body")
        .isInstanceOfSatisfying(HandlerException.class, e -> assertThat(e.reason()).isEqualTo("UNREADABLE_ITEM"));
    assertThat(answers).isEqualTo(upTo(2));

    Channel<Buffer> cut = Channel.create();
    cut.write(Buffer.buffer("1\n2\n3"));
    cut.fail(new IllegalStateException("the disk is gone"));
    assertThat(failureOf(readReply(Payload.of(null).stream("body", cut.reader()))).code())
        .isEqualTo(ErrorCode.STREAM_RESET);
    assertThat(answers).isEqualTo(upTo(2));
  }

  @Test
  void aCallerThatReadsNoAnswersStopsTheFunction() {
    answerBy(Future::succeededFuture);
    start(1, options -> options.getStream().setWindowBytes(16_384).setMaxFrameBytes(4_096));
    Buffer lines = Buffer.buffer("1\n".repeat(200_000));
    Payload reply = scenario.await(client.call(
        node -> node.request("log/plain", Payload.of(null).stream("body", new ListStream<>(List.of(lines), null)))));
    run(2_000);
    assertThat(batches.stream().mapToInt(List::size).sum()).as("the items of one window of the client")
        .isBetween(1, 140_000);
    scenario.await(read(reply.items("body", Long.class)));
    assertThat(answers).isEqualTo(Collections.nCopies(200_000, 1L));
  }

  @Test
  void stuckBatchesHoldOnlyTheirShareOfTheBudgetAndLeaveAnotherExchangeSmallBatches() {
    int lineBytes = 8_000;
    long[] heldBytes = {0};
    handler = request -> request.answerBatches(String.class, Long.class, lines -> {
      if (request.partition().name().equals("log/healthy")) {
        return Future.succeededFuture(lines.stream().map(Long::valueOf).toList());
      }
      heldBytes[0] += (lines.size() - 1L) * lineBytes; // the last line is in memory before the budget is asked
      return Promise.<List<Long>>promise().future();
    });
    start();
    ByteBudget budget = cluster.node(0).messenger().budget();
    long shareBytes = (long) (budget.maxBytes() * MemoryPlan.ANSWERED_BATCHES_SHARE);
    Buffer lines = Buffer.buffer(('"' + "x".repeat(lineBytes) + "\"\n").repeat(30));
    List<Payload> replies = new ArrayList<>();
    while ((long) replies.size() * lines.length() < 1.5 * shareBytes) {
      replies.add(scenario.await(cluster.node(0).call(node ->
          node.request("log/stuck", Payload.of(null).stream("body", new ListStream<>(List.of(lines), null))))));
    }
    run(100);
    assertThat(heldBytes[0]).isBetween(shareBytes / 2, shareBytes + replies.size() * 4_096L);

    Exchange<String, Long> healthy = open("log/healthy", String.class);
    Future<Void> read = read(healthy);
    healthy.writeAll(new ListStream<>(upTo(2_000).stream().map(Long::toUnsignedString).toList(), null));
    scenario.await(read);
    assertThat(answers).isEqualTo(upTo(2_000));

    replies.forEach(reply -> ItemStream.of(reply.stream("body")).close());
    run(1_000);
    assertThat(budget.reserved()).isZero();
  }

  @Test
  void eachItemIsAnsweredAfterTheOneBeforeIt() {
    List<String> events = new ArrayList<>();
    handler = request -> request.answerEach(Long.class, Long.class, item -> {
      events.add("begin " + item);
      return Vertx.currentContext().owner().timer(10).onSuccess(fired -> events.add("end " + item))
          .map(item == 3 ? null : item);
    });
    start();
    Exchange<Long, Long> exchange = open("log/one", Long.class);
    Future<Void> read = read(exchange);
    upTo(5).forEach(exchange::write);
    assertThat(failureOf(read).code()).isEqualTo(ErrorCode.ANSWER_MISMATCH);
    assertThat(answers).isEqualTo(upTo(2));
    assertThat(events).containsExactly("begin 1", "end 1", "begin 2", "end 2", "begin 3", "end 3");
  }
}

package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.ShardId;
import io.borough.options.RequestOptions;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An exchange gives each answer once and in order through the cluster's faults, and names its handler's faults. */
@NodeTest
class SimulatedExchangesTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final long UNREAD_TIMEOUT_MS = 20_000;
  private static final RequestOptions HASTY = new RequestOptions().setTimeoutMs(2_000);

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final Map<SimulatedNode, String> deployments = new LinkedHashMap<>();
  private final List<Writer> writers = new ArrayList<>();
  private final List<Request> requests = new ArrayList<>();
  private final List<String> misnumbered = new ArrayList<>();
  private Function<Request, Future<Payload>> handler = this::store;
  private SimulatedCluster cluster;
  private SimulatedNode client;
  private long handled;

  /** Writes the next number every 20 ms. */
  private final class Writer {
    private final String partition = "log/" + writers.size();
    private final List<Long> answers = new ArrayList<>();
    private final Promise<Void> read = Promise.promise();
    private Exchange<Long, Long> exchange;
    private long written;
    private long answeredMs = cluster.world().nowMs();
    private long longestPauseMs;
    private boolean ends;

    Future<Void> open(Borough borough) {
      exchange = writers.size() % 2 == 0 ? borough.exchange(partition, Long.class, Long.class)
          : borough.exchange(partition, Long.class, Long.class,
              new RequestOptions().setTimeoutMs(30_000).setIdempotent(true));
      exchange.exceptionHandler(read::fail).endHandler(read::complete).handler(answer -> {
        answers.add(answer);
        longestPauseMs = Math.max(longestPauseMs, cluster.world().nowMs() - answeredMs);
        answeredMs = cluster.world().nowMs();
      });
      Vertx vertx = Vertx.currentContext().owner();
      vertx.setPeriodic(20, timer -> {
        if (ends) {
          vertx.cancelTimer(timer);
          exchange.end();
        } else if (!exchange.writeQueueFull()) {
          exchange.write(++written);
        }
      });
      return Future.succeededFuture();
    }
  }

  /** Does what the guide's logbook does. Each item is its own number. */
  private Future<Payload> store(Request request) {
    ItemStream<Long> lines = request.payload().items("body", Long.class);
    Channel<Long> acks = request.channel();
    long[] number = {request.exchange().firstItem()};
    lines.exceptionHandler(acks::fail).endHandler(end -> acks.end()).handler(line -> {
      if (line != number[0]++) {
        misnumbered.add(line + " in " + request.exchange());
      }
      lines.pause();
      request.partition().put(Buffer.buffer("line " + line), Buffer.buffer())
          .compose(stored -> acks.write(line))
          .onComplete(taken -> lines.resume(), acks::fail);
    });
    return Future.succeededFuture(Payload.of(null).items("body", Long.class, acks.reader()));
  }

  private void answerBy(BiConsumer<Long, Channel<Long>> answer) {
    handler = request -> {
      Channel<Long> acks = Channel.create();
      ItemStream<Long> lines = request.payload().items("body", Long.class);
      lines.exceptionHandler(acks::fail).endHandler(end -> acks.end()).handler(line -> {
        handled++;
        answer.accept(line, acks);
        if (acks.writeQueueFull()) {
          lines.pause();
          acks.drainHandler(room -> lines.resume());
        }
      });
      return Future.succeededFuture(Payload.of(null).items("body", Long.class, acks.reader()));
    };
  }

  private Future<String> deploy(SimulatedNode node) {
    return node.borough().deploy("log/*", () -> new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        requests.add(request);
        return handler.apply(request);
      }
    }, new DeploymentOptions()).onSuccess(id -> deployments.put(node, id));
  }

  private void start(int nodes) {
    cluster = scenario.cluster().options(options -> options.setShards(1).getStream().setWindowBytes(16_384)
        .setMaxFrameBytes(4_096).setUnreadTimeoutMs(UNREAD_TIMEOUT_MS)).onStart(this::deploy).start(nodes);
    client = cluster.addClient();
    scenario.await(scenario.borough(client).partition("any").get(Buffer.buffer("key")));
  }

  /** Starts three nodes, and writers on the client and on a node that does not lead. Returns the leader. */
  private SimulatedNode startWriters() {
    start(3);
    for (SimulatedNode caller : List.of(client, client, follower(), follower())) {
      Writer writer = new Writer();
      writers.add(writer);
      scenario.await(caller.call(writer::open));
    }
    run(500);
    return cluster.leaderOf(SHARD);
  }

  private SimulatedNode follower() {
    return cluster.running().stream().filter(node -> node != cluster.leaderOf(SHARD)).findFirst().orElseThrow();
  }

  private void run(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }

  /** Ends the writers, and returns the longest time between two answers of one of them. */
  private long verifyWriters(String fault) {
    run(1_000);
    writers.forEach(writer -> writer.ends = true);
    for (Writer writer : writers) {
      scenario.await(writer.read.future());
      assertThat(writer.answers).isEqualTo(upTo(writer.written));
      long stored = scenario.await(client.call(node -> node.partition(writer.partition).scan(new ScanOptions())
          .collect(Collectors.counting())));
      assertThat(stored).isEqualTo(writer.written);
    }
    assertThat(misnumbered).isEmpty();
    assertThat(requests.stream().map(request -> request.exchange().id()).distinct()).hasSameSizeAs(writers);
    assertNoStreamIsOpen(client);
    long pauseMs = writers.stream().mapToLong(writer -> writer.longestPauseMs).max().orElseThrow();
    System.out.println("The longest pause at " + fault + ": " + pauseMs + " ms, " + requests.size() + " requests");
    return pauseMs;
  }

  private static List<Long> upTo(long last) {
    return LongStream.rangeClosed(1, last).boxed().toList();
  }

  private void assertNoStreamIsOpen(SimulatedNode node) {
    run(100);
    StreamTransport.Stats stats = node.streams().stats();
    assertThat(stats).as(node.name()).isEqualTo(new StreamTransport.Stats(0, 0, stats.receivedBytes(), 0));
  }

  private Exchange<Long, Long> open(RequestOptions options) {
    return scenario.await(
        client.call(node -> Future.succeededFuture(node.exchange("log/one", Long.class, Long.class, options))));
  }

  private BoroughException failureOf(Future<?> future) {
    cluster.runUntil("the failure", future::isComplete);
    assertThat(future.failed()).as("%s has failed", future).isTrue();
    return Failures.of(future.cause());
  }

  /** Sends three items and the end, and returns the failure, which both the reader and the writer must get. */
  private BoroughException failureOfThreeItems() {
    Exchange<Long, Long> exchange = open(HASTY);
    Future<List<Long>> answers = exchange.collect(Collectors.toList());
    upTo(3).forEach(exchange::write);
    BoroughException failure = failureOf(exchange.end());
    assertThat(failureOf(answers)).isSameAs(failure);
    Stream.of(client, cluster.node(0)).forEach(this::assertNoStreamIsOpen);
    return failure;
  }

  @Test
  void whileNothingCanBeBorrowedQueuesAreFullSoonAndAWriterMayStillReadOnlyAfterwards() {
    List<Channel<Long>> channels = new ArrayList<>();
    handler = request -> {
      channels.add(request.channel());
      return store(request);
    };
    start(1);
    List<ByteBudget.Account> shares =
        Stream.of(client, cluster.nodes().get(0)).map(node -> node.messenger().budget().writeQueues()).toList();
    shares.forEach(share -> share.reserve(share.maxBytes()));
    Exchange<Long, Long> exchange = scenario.borough(client).exchange("log/a", Long.class, Long.class);
    List<Future<Void>> writes = new ArrayList<>();
    while (!exchange.writeQueueFull()) {
      writes.add(exchange.write(writes.size() + 1L));
    }
    assertThat(writes).hasSize(32);
    LongStream.rangeClosed(33, 1_000).forEach(number -> writes.add(exchange.write(number)));
    scenario.await(Future.all(writes));
    LongStream.range(0, 9).forEach(channels.get(0)::write);
    assertThat(channels.get(0).writeQueueFull()).isTrue();

    shares.forEach(share -> share.release(share.maxBytes()));
    channels.get(0).write(9L);
    assertThat(shares.get(1).reserved()).isPositive();
    exchange.end();
    assertThat(scenario.await(exchange.collect(Collectors.counting()))).isEqualTo(1_000);
    scenario.until(() -> shares.stream().allMatch(share -> share.reserved() == 0));
  }

  @Test
  void anExchangeContinuesAfterItsLeaderIsKilled() {
    startWriters().crash();
    run(15_000); // its connections may only fall silent, and then its streams end when it counts as lost
    assertThat(verifyWriters("a kill")).isLessThan(2_000);
  }

  @Test
  void anExchangeContinuesSoonAfterItsLeaderHasStopped() {
    scenario.await(startWriters().stop());
    assertThat(verifyWriters("a stop")).isLessThan(500);
  }

  @Test
  void anExchangeFollowsEachMoveOfItsLeaderSoon() {
    startWriters();
    for (int move = 0; move < 4; move++) {
      SimulatedNode former = cluster.leaderOf(SHARD);
      cluster.elect(SHARD, follower());
      run(20);
      if (cluster.leaderOf(SHARD) == null) { // a candidate whose log is behind loses, which is no move
        cluster.elect(SHARD, former);
      }
      run(680);
    }
    assertThat(requests).hasSizeGreaterThan(writers.size());
    assertThat(verifyWriters("a move")).isLessThan(500);
    cluster.running().forEach(this::assertNoStreamIsOpen);
  }

  @Test
  void anExchangeContinuesThroughAJoinAndASplit() {
    startWriters();
    cluster.join();
    cluster.awaitSettled();
    scenario.await(client.call(node -> node.admin().split(SHARD.number())));
    cluster.awaitSettled();
    assertThat(verifyWriters("a join and a split")).isLessThan(500);
  }

  @Test
  void anExchangeLeavesALeaderThatHangs() {
    SimulatedNode leader = startWriters();
    leader.pause();
    run(4_000);
    leader.resume();
    assertThat(verifyWriters("a hang")).isLessThan(3_000);
    cluster.running().forEach(this::assertNoStreamIsOpen);
  }

  @Test
  void anExchangeLeavesALeaderThatIsCutOffFromItsReplicas() {
    SimulatedNode leader = startWriters();
    cluster.network().cutLogs(leader);
    run(4_000);
    assertThat(verifyWriters("a cut")).isLessThan(3_000);
  }

  @Test
  void anExchangeWaitsForItsHandlerToBeDeployedAgain() {
    startWriters();
    for (SimulatedNode node : cluster.running()) {
      scenario.await(node.call(borough -> node.vertx().undeploy(deployments.get(node))));
      run(1_000);
      scenario.await(node.call(borough -> deploy(node)));
      run(500);
    }
    assertThat(verifyWriters("a second without a handler")).isBetween(1_000L, 1_500L);
  }

  /** The handler writes nothing, so only its node can end its streams. */
  @Test
  void anIdleExchangeLeavesNoStreamOnAFormerLeaderAndLastsWithoutARequest() {
    answerBy((line, acks) -> acks.write(line));
    start(3);
    Exchange<Long, Long> exchange = open(new RequestOptions(HASTY).setPrincipal(Principal.of("ada")));
    Future<List<Long>> answers = exchange.collect(Collectors.toList());
    scenario.await(exchange.write(1L));
    SimulatedNode former = cluster.leaderOf(SHARD);
    cluster.elect(SHARD, follower());
    run(5_000);
    assertNoStreamIsOpen(former);
    assertThat(requests).hasSize(1);

    scenario.await(exchange.end(2L));
    assertThat(scenario.await(answers)).isEqualTo(upTo(2));
    assertThat(requests).map(request -> request.principal().name() + " " + request.exchange().firstItem())
        .containsExactly("ada 1", "ada 2");
  }

  @Test
  void aPausedReaderStopsTheHandlerAndTheWriterForAnyTime() {
    answerBy((line, acks) -> acks.write(line));
    start(1);
    Exchange<Long, Long> exchange = open(HASTY).pause();
    long[] written = {0};
    Runnable fill = () -> {
      while (!exchange.writeQueueFull() && written[0] < 5_000) {
        exchange.write(++written[0]);
      }
      if (written[0] == 5_000) {
        exchange.end();
      }
    };
    exchange.drainHandler(room -> fill.run());
    fill.run();
    run(3 * UNREAD_TIMEOUT_MS);
    assertThat(written[0]).isBetween(1_024L, 2_048L);
    assertThat(requests).hasSize(1);
    assertNoStreamIsOpen(client);

    Future<List<Long>> answers = exchange.collect(Collectors.toList());
    exchange.resume();
    assertThat(scenario.await(answers)).isEqualTo(upTo(5_000));
    assertThat(requests).hasSize(2);
  }

  @Test
  void aHandlersOwnFailureEndsTheExchangeAndNothingIsSentAgain() {
    start(1);
    cluster.world().expectError("HandlerFailureLog: .* failed a request");
    answerBy((line, acks) -> acks.fail(new HandlerException(409, "CLOSED", "the log is closed")));
    assertThat(failureOfThreeItems()).isInstanceOfSatisfying(HandlerException.class,
        refusal -> assertThat(refusal.reason()).isEqualTo("CLOSED"));
    answerBy((line, acks) -> acks.fail(new IllegalStateException("NOT_LEADER, says a bug")));
    assertThat(failureOfThreeItems()).hasMessageContaining("says a bug").extracting("code")
        .isEqualTo(ErrorCode.HANDLER_FAILED);
    answerBy((line, acks) -> {
      throw new ArithmeticException("thrown");
    });
    assertThat(failureOfThreeItems()).hasMessageContaining("thrown").extracting("code")
        .isEqualTo(ErrorCode.HANDLER_FAILED);
    handler = request -> Future.failedFuture("before the reply");
    assertThat(failureOfThreeItems().code()).isEqualTo(ErrorCode.HANDLER_FAILED);
    assertThat(requests).hasSize(4);
  }

  @Test
  void theStreamOfAPlainRequestStillFailsAsAReset() {
    start(1);
    answerBy((line, acks) -> acks.fail(new IllegalStateException("a bug")));
    Channel<Long> lines = Channel.create();
    lines.write(1L);
    assertThat(failureOf(client.call(node -> node.request("log/one", Payload.of(null).items("body", Long.class,
        lines.reader())).compose(reply -> reply.items("body", Long.class).collect(Collectors.toList())))).code())
        .isEqualTo(ErrorCode.STREAM_RESET);
    assertThat(requests.get(0).exchange()).isNull();
  }

  @Test
  void aHandlerThatAnswersTooOftenTooRarelyOrNeverFailsItsExchangeByName() {
    start(1);
    answerBy((line, acks) -> List.of(line, line).forEach(acks::write));
    assertThat(failureOfThreeItems()).hasMessageContaining("more answers than the 3 items").extracting("code")
        .isEqualTo(ErrorCode.ANSWER_MISMATCH);
    answerBy((line, acks) -> Stream.of(line).filter(each -> each != 2).forEach(acks::write));
    assertThat(failureOfThreeItems()).hasMessageContaining("without an answer to item 3").extracting("code")
        .isEqualTo(ErrorCode.ANSWER_MISMATCH);
    handler = request -> Future.succeededFuture(Payload.of("thanks"));
    assertThat(failureOfThreeItems()).hasMessageContaining("without the stream").extracting("code")
        .isEqualTo(ErrorCode.ANSWER_MISMATCH);
    handler = request -> Future.succeededFuture(
        Payload.of(null).items("body", Long.class, Channel.<Long>create().reader()));
    assertThat(failureOfThreeItems()).hasMessageContaining("no answer to item 1 for 2000 ms").extracting("code")
        .isEqualTo(ErrorCode.TIMEOUT);
    assertThat(requests).hasSize(4);
  }

  @Test
  void breaksBeforeTheReplyAreRetriedUntilTheTimeoutWhichNamesTheLast() {
    start(1);
    handler = request -> Future.failedFuture(ErrorCode.NO_QUORUM.failure("on purpose"));
    assertThat(failureOfThreeItems()).hasMessageContaining("on purpose").extracting("code")
        .isEqualTo(ErrorCode.TIMEOUT);
    assertThat(requests).hasSizeBetween(5, 40);
  }

  @Test
  void aBreakThatTheHandlerHasWrappedIsStillABreak() {
    start(1);
    Throwable wrapped = new IllegalStateException("not stored", ErrorCode.NOT_LEADER.failure("on purpose"));
    answerBy((line, acks) -> {
      if (requests.size() == 2) {
        acks.fail(wrapped);
      } else {
        acks.write(line);
      }
    });
    Function<Request, Future<Payload>> answering = handler;
    handler = request -> requests.size() == 1 ? Future.failedFuture(wrapped) : answering.apply(request);
    Exchange<Long, Long> exchange = open(HASTY);
    Future<List<Long>> answers = exchange.collect(Collectors.toList());
    exchange.end(1L);
    assertThat(scenario.await(answers)).containsExactly(1L);
    assertThat(requests).hasSize(3);
  }

  @Test
  void aBreakBeforeTheReplyFailsTheChannelsOfItsRequest() {
    start(1);
    List<Future<Void>> writes = new ArrayList<>();
    handler = request -> {
      writes.add(request.<Long>channel().write(1L));
      return Future.failedFuture(ErrorCode.NO_QUORUM.failure("on purpose"));
    };
    failureOfThreeItems();
    assertThat(writes).isNotEmpty().allMatch(Future::failed);
  }

  @Test
  void aMiscountFailsAlsoAWriterThatAwaitsEachAnswer() {
    start(1);
    for (int copies : List.of(0, 2)) {
      answerBy((line, acks) -> LongStream.range(0, line == 2 ? copies : 1).forEach(copy -> acks.write(line)));
      Exchange<Long, Long> exchange = open(HASTY).exceptionHandler(cause -> { }).handler(answer -> { });
      assertThat(failureOf(exchange.write(1L).compose(first -> exchange.write(2L))
          .compose(second -> exchange.end(3L))).code())
          .isEqualTo(copies == 0 ? ErrorCode.TIMEOUT : ErrorCode.ANSWER_MISMATCH);
    }
  }

  @Test
  void aHandlerThatAnswersInBatchesNeedsAQueueThatHoldsTwo() {
    start(1);
    assertThat(scenario.await(pipeToBatchesOf(100, 1_024))).isEqualTo(upTo(5_000));
    assertThat(failureOf(pipeToBatchesOf(1_250, 1_024)).code()).isEqualTo(ErrorCode.TIMEOUT);
    assertThat(scenario.await(pipeToBatchesOf(1_250, 2_500))).isEqualTo(upTo(5_000));
  }

  private Future<List<Long>> pipeToBatchesOf(int batch, int queue) {
    answerBy((line, acks) -> LongStream.rangeClosed(line - batch + 1, line % batch == 0 ? line : -batch)
        .forEach(acks::write));
    Exchange<Long, Long> exchange = open(HASTY).setWriteQueueMaxSize(queue);
    return client.call(node -> {
      new ListStream<>(upTo(5_000), null).pipeTo(exchange);
      return exchange.collect(Collectors.toList());
    });
  }

  @Test
  void aSlowHandlerThatMakesProgressNeverFails() {
    start(1);
    answerBy((line, acks) -> Vertx.currentContext().owner().setTimer(1_500 * line, late -> acks.write(line)));
    Exchange<Long, Long> exchange = open(HASTY).handler(answer -> { });
    scenario.await(Future.all(upTo(5).stream().map(exchange::write).toList()));
    assertThat(handled).isEqualTo(5);

    scenario.await(exchange.close());
    Stream.of(client, cluster.node(0)).forEach(this::assertNoStreamIsOpen);
  }

  @Test
  void anExchangeEndsWithItsNodeAlsoWithoutARequest() {
    start(1);
    Future<List<Long>> answers = open(HASTY).collect(Collectors.toList());
    scenario.await(client.call(Borough::stop));
    assertThat(failureOf(answers).code()).isEqualTo(ErrorCode.STOPPED);
  }

  @Test
  void anExchangeEndsWithItsVerticle() {
    start(1);
    answerBy((line, acks) -> { });
    List<Future<Void>> writes = new ArrayList<>();
    String id = scenario.await(client.call(node -> client.vertx().deployVerticle(context -> {
      writes.add(node.exchange("log/one", Long.class, Long.class).write(1L));
      return Future.succeededFuture();
    })));
    cluster.runUntil("the item", () -> handled == 1);
    scenario.await(client.call(node -> client.vertx().undeploy(id)));
    assertThat(failureOf(writes.get(0)).code()).isEqualTo(ErrorCode.STOPPED);
    Stream.of(client, cluster.node(0)).forEach(this::assertNoStreamIsOpen);
  }

  @Test
  void whatCannotBeAnExchangeIsRefusedAtOnce() {
    start(1);
    Borough node = scenario.borough(cluster.node(0));
    scenario.await(node.deployActor("actor/*", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        return Future.succeededFuture();
      }
    }, new DeploymentOptions()));
    run(100);
    assertThatThrownBy(() -> node.exchange("actor/1", Long.class, Long.class)).hasMessageContaining("actors serve");
    assertThatThrownBy(() -> node.exchange("log/1", Buffer.class, Long.class)).hasMessageContaining("no boundaries");
    assertThatThrownBy(() -> node.exchange("log/1", Long.class, Long.class, new RequestOptions().setRead(true)))
        .hasMessageContaining("read");
    assertThatThrownBy(() -> node.exchange("log/1", Long.class, Long.class, new RequestOptions().setRequestId("1")))
        .hasMessageContaining("requestId");
    assertThat(failureOf(node.exchange("nobody", Long.class, Long.class).exceptionHandler(cause -> { }).write(1L))
        .code()).isEqualTo(ErrorCode.NO_HANDLER);
  }
}
